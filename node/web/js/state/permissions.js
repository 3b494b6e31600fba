// What each role may do in a room. This repeats the table of the protocol, so that the page hides buttons that the
// server would refuse.

import { isWriting } from './messages.js';

const RANK = { member: 0, moderator: 1, admin: 2, owner: 3 };
/** Actions whose least role is a setting of the room, with the defaults. */
const SETTABLE = {
  send: 'member',
  invite: 'member',
  pin: 'member',
  describe: 'admin',
  mention_room: 'member',
  delete_others: 'moderator',
};
/** Actions whose least role is the same in every room. */
const FIXED = {
  moderate: 'moderator',
  roles: 'admin',
  links: 'admin',
  configure: 'admin',
  archive: 'admin',
  hand_over: 'owner',
  delete_room: 'owner',
};
/** Actions that an archived room still allows. */
const IN_ARCHIVE = new Set(['delete_others', 'moderate', 'roles', 'links', 'archive', 'hand_over', 'delete_room']);
/** Actions in a direct room. It has no moderation. */
const IN_DIRECT = new Set(['send', 'pin', 'mention_room']);
/** What a mute takes away. */
const SPEAKING = new Set(['send', 'invite', 'pin', 'describe', 'mention_room', 'configure']);

export const RIGHTS = Object.keys(SETTABLE);
export const ROLES = Object.keys(RANK);

export const rankOf = (role) => RANK[role] ?? 0;

export const isMuted = (room, now_ms = Date.now()) => room?.my?.muted_until_ms > now_ms;

/** Whether the room is frozen for this user. */
export const isFrozen = (room) => room?.frozen === true && rankOf(room.my?.role) < RANK.moderator;

export function may(room, what, now_ms = Date.now()) {
  const { my, kind, archived, rights } = room;
  if (my?.state !== 'joined' || (SPEAKING.has(what) && isMuted(room, now_ms))) return false;
  if (what === 'send' && isFrozen(room)) return false;
  if (kind === 'direct') return IN_DIRECT.has(what) && !room.closed;
  if (archived && !IN_ARCHIVE.has(what)) return false;
  return rankOf(my.role) >= rankOf(FIXED[what] ?? rights?.[what] ?? SETTABLE[what]);
}

/** Whether the user reads this room without having joined it. They change nothing there, and get no files. */
export function isPreviewed(state, id) {
  const { my, features, archived } = state.rooms.get(id) ?? {};
  return my?.state !== 'joined' && features?.preview === true && !archived && findsRooms(state);
}

export const mayRead = (state, id) => state.rooms.get(id)?.my?.state === 'joined' || isPreviewed(state, id);

/** Why this member cannot write, and until when if that ends by itself. Null if they can write. */
export function readOnlyReason(room, now_ms) {
  if (room.my?.state !== 'joined') return null;
  if (room.archived) return { why: 'archived' };
  if (room.closed) return { why: room.closed };
  const { muted_until_ms } = room.my;
  if (isMuted(room, now_ms))
    return muted_until_ms < Number.MAX_SAFE_INTEGER
      ? { why: 'muted', until_ms: muted_until_ms }
      : { why: 'mutedForGood' };
  if (isFrozen(room)) return { why: 'frozen' };
  return may(room, 'send', now_ms) ? null : { why: 'role' };
}

/** Moderating a member needs a higher role than theirs. */
export const mayActOn = (room, what, role) => may(room, what) && rankOf(room.my.role) > rankOf(role);

/**
 * Whether the user `me` may ask to stop a live message: its sender, moderators, and those whom its `stop_by` names. Without
 * that list it is who is answered: the author of the message `answered`. It is everybody in a direct room, or if nobody is answered.
 */
export function mayStop(room, message, me, answered) {
  if (!isWriting(message) || room === undefined || !may(room, 'send')) return false;
  if (message.user === me || may(room, 'moderate')) return true;
  const isForAll = room.kind === 'direct' || (message.reply ?? message.thread) === undefined;
  return message.stop_by?.includes(me) ?? (isForAll || answered?.user === me);
}

/** What the user `me` may do with a message. `may_not` is that of their profile. */
export function messageRights(room, message, me, may_not) {
  const own = message.user === me;
  const mayChange = (what) => isMember && own && !message.server && !may_not?.includes(what);
  const isMember = room.my?.state === 'joined';
  const talk = may(room, 'send') && !message.deleted;
  const kind = message.content?.type ?? 'text';
  return {
    reply: talk,
    react: talk && room.features?.reactions !== false,
    thread:
      !room.secret &&
      (message.thread !== undefined || message.replies !== undefined || (talk && room.features?.threads !== false)),
    edit:
      talk &&
      mayChange('edit_messages') &&
      ['text', 'image', 'voice', 'file'].includes(kind) &&
      !message.forward &&
      !isWriting(message),
    forward:
      isMember &&
      !room.secret &&
      !message.deleted &&
      !isWriting(message) &&
      !['opaque', 'system', 'poll'].includes(kind),
    edits: !room.secret && message.edited !== undefined && !message.deleted && may(room, 'moderate'),
    pin: !message.deleted && may(room, 'pin'),
    delete: !message.deleted && ((mayChange('delete_messages') && !room.archived) || may(room, 'delete_others')),
    report: isMember && !message.deleted && !own,
  };
}

/**
 * Whether the server lets the user do this at all. Only on a closed server the profile has a list.
 * @param {{ me: { may?: string[] } | null }} state
 * @param {'find_people' | 'find_rooms' | 'create_rooms' | 'rename' | 'leave_rooms' | 'create_bots'} what
 */
export const allows = ({ me }, what) => me?.may?.includes(what) ?? true;

export const findsRooms = (state) => allows(state, 'find_rooms') || allows(state, 'find_people');

/**
 * Whether a closed server has taken this from the user.
 * @param {{ me: { may_not?: string[] } | null }} state
 * @param {'delete_account' | 'set_picture' | 'set_status' | 'upload_files'} what
 */
export const lacks = ({ me }, what) => me?.may_not?.includes(what) ?? false;

export const mayUpload = (state) => state.limits?.file_bytes_max > 0 && !lacks(state, 'upload_files');

/** The plain one. A pair may also have a secret room. */
export const directRoomWith = ({ rooms }, user) =>
  [...rooms.values()].find((room) => room.kind === 'direct' && !room.secret && room.my && room.peer?.user === user);

/** Who may make no rooms still has the direct rooms that are there. */
export const mayWriteTo = (state, user) =>
  !state.deletedUsers.has(user) && (allows(state, 'create_rooms') || directRoomWith(state, user) !== undefined);
