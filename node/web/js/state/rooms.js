// The room list: each room as the server last sent it, with later events applied.

import { t } from '../i18n/index.js';
import { applyToRoom, mergeRoom, statusOf, withCounts, withStaleOf } from '../sdk.js';
import { notifyOf } from './notify.js';
import { withProfiles } from './profiles.js';

const changed = (state, id, room) => ({ ...state, rooms: new Map(state.rooms).set(id, room) });

/** The profiles of the peers in these rooms. A stale room may show its peer by the id. */
function withPeers(state, loaded) {
  const peers = loaded.flatMap(({ peer }) => peer ?? []);
  return { ...state, ...withProfiles(state, peers, { partial: loaded.some(({ stale }) => stale) }) };
}

/**
 * The known rooms that stay when the first page replaces the list. Others the user may have left meanwhile, but only a
 * current list shows that.
 */
function keptRooms(state, { next, stale, before = state.rooms }) {
  const isAdded = (id) => !before.has(id);
  const kept = [...state.rooms].filter(([id]) => stale || id === state.open || isAdded(id));
  // Nothing is known of the rooms on later pages, or of one that the user looks at from outside.
  const isMissing = (id, room) => stale && !next && room.my && !isAdded(id);
  return kept.map(([id, room]) => [id, isMissing(id, room) ? { ...room, stale: true } : room]);
}

export const rooms = {
  /** `before` are the rooms when a repeated read began. What was pushed since then is newer than its response. */
  rooms_loaded(state, input) {
    const { rooms: loaded, next, first, before } = input;
    const all = new Map(first ? [] : state.rooms);
    for (const room of loaded) {
      const known = state.rooms.get(room.room);
      if (known === undefined && before?.has(room.room)) continue;
      const isOvertaken = before && known !== before.get(room.room) && known.last_seq > room.last_seq;
      all.set(room.room, isOvertaken ? withStaleOf(room, known) : mergeRoom(known, room));
    }
    if (first) for (const [id, room] of keptRooms(state, input)) if (!all.has(id)) all.set(id, room);
    const isWorse = input.partial || state.roomsStatus === 'current';
    const roomsStatus = first || isWorse ? statusOf(input) : state.roomsStatus;
    return withPeers({ ...state, rooms: all, nextRooms: next, roomsStatus }, loaded);
  },

  room_loaded(state, { room }) {
    const next = changed(state, room.room, mergeRoom(state.rooms.get(room.room), room));
    return room.peer ? withPeers(next, [room]) : next;
  },

  /** These events came before a response that may lack them. The counts include them already (sync/read-marks.js). */
  rooms_overtaken: (state, { events }) =>
    events.reduce((all, event) => {
      const room = all.rooms.get(event.room);
      if (room === undefined || event.seq <= room.last_seq) return all;
      const next = applyToRoom(room, event, all.me?.user);
      return changed(all, event.room, room.my ? { ...next, my: withCounts(next.my, room.my) } : next);
    }, state),

  /** Its history was stale, or could not be read. */
  room_found_stale(state, { room: id }) {
    const room = state.rooms.get(id);
    return room && !room.stale ? changed(state, id, { ...room, stale: true }) : state;
  },

  room_removed(state, { room }) {
    const without = (map) => {
      const copy = new Map(map);
      copy.delete(room);
      return copy;
    };
    return {
      ...state,
      rooms: without(state.rooms),
      timelines: without(state.timelines),
      members: without(state.members),
      outbox: without(state.outbox),
      open: state.open === room ? null : state.open,
    };
  },

  room_hidden: (state, { room }) => ({
    ...state,
    hidden: new Map(state.hidden).set(room, state.rooms.get(room)?.last?.seq ?? 0),
  }),
  /** What was hidden before the page was loaded. */
  hidden_rooms_read: (state, { hidden }) => ({ ...state, hidden: new Map([...hidden, ...state.hidden]) }),

  room_opened: (state, { room }) => (state.open === room ? state : { ...state, open: room }),

  /** The current markers and counts of a room (sync/read-marks.js). */
  read_moved(state, { room: id, ...counts }) {
    const room = state.rooms.get(id);
    const my = room?.my && withCounts(room.my, counts);
    return my && my !== room.my ? changed(state, id, { ...room, my }) : state;
  },

  my_room_heard(state, { room: id, quiet_until_ms, pinned, notify, notify_all }) {
    const room = state.rooms.get(id);
    const my = room?.my && { ...room.my, quiet_until_ms, pinned, notify, notify_all };
    return my ? changed(state, id, { ...room, my }) : state;
  },

  /** The log is longer than what the server pushed. `isBehind` notices it, and the missing part is loaded. */
  head_heard(state, { room: id, last_seq }) {
    const room = state.rooms.get(id);
    return room && last_seq > room.last_seq ? changed(state, id, { ...room, last_seq }) : state;
  },

  size_heard(state, { room: id, members }) {
    const room = state.rooms.get(id);
    return room ? changed(state, id, { ...room, members }) : state;
  },

  event_heard(state, { event }) {
    const room = state.rooms.get(event.room);
    if (room === undefined || event.seq <= room.last_seq) return state;
    return changed(state, event.room, applyToRoom(room, event, state.me?.user));
  },
};

/**
 * The number of unread messages that the room shows. Replies that stand only in their thread are unread too, but whoever
 * opens the room would not find them.
 */
export const unreadInRoom = (my) => (my?.unread ?? 0) - (my?.unread_in_threads ?? 0);

/**
 * The number on the badge of a room. A reply in a thread counts if it is for the user: because it mentions them, or
 * because nobody else is there.
 */
export const unreadForUser = ({ kind, my }) =>
  kind === 'direct' ? (my?.unread ?? 0) : Math.max(unreadInRoom(my), my?.mentions ?? 0);

/** Whether the server has confirmed that the user is in no room. */
export const hasNoRooms = (state) =>
  state.nextRooms !== undefined && state.roomsStatus === 'current' && state.rooms.size === 0;

/** Whether a room may be outdated, or is not known since its shard may be unavailable. */
export function isRoomStale(state, id) {
  // The connection status covers what the browser kept from earlier.
  if (state.savedAt_ms !== null) return false;
  return state.rooms.has(id) ? state.rooms.get(id).stale === true : state.roomsStatus === 'partial';
}

/** Sorts rooms: invitations first, then pinned rooms, then by newest activity. */
export function sortedRooms(state) {
  const pinned = (room) => (room.my?.pinned ? 1 : 0);
  const at = (room) => Math.max(room.created_ms, room.last?.at_ms ?? 0);
  const invited = (room) => (room.my?.state === 'invited' ? 1 : 0);
  return [...state.rooms.values()]
    .filter((room) => room.my)
    .sort((a, b) => invited(b) - invited(a) || pinned(b) - pinned(a) || at(b) - at(a));
}

/**
 * The rooms in the list. A direct room appears with its first message or draft, so that nobody sees an empty chat that
 * another user has only opened. A hidden one appears again with the next message.
 */
export function listedRooms(state) {
  return sortedRooms(state).filter(
    ({ room, kind, last }) =>
      kind !== 'direct' ||
      room === state.open ||
      (last === null ? state.drafts.has(room) : last.seq > (state.hidden.get(room) ?? 0)),
  );
}

/** The end of a room's do-not-disturb time, or 0 if there is none. */
export function mutedUntil(room, now_ms) {
  const until_ms = room.my?.quiet_until_ms ?? 0;
  return until_ms > now_ms ? until_ms : 0;
}

/** Whether it is the user's chat with themselves. A direct room that the other user has left has one member too. */
export const isSelfChat = ({ me }, { kind, members, peer }) =>
  kind === 'direct' && members === 1 && (!peer || peer.user === me?.user);

/**
 * The name of a room, wherever it is shown. A direct room has the name of the other user, a group without a title those
 * of its members. Null if there is none.
 */
export function roomName(state, room) {
  if (room.kind !== 'direct') return room.title || room.default_title || null;
  if (isSelfChat(state, room)) return t('self.title');
  return room.peer ? (state.names.get(room.peer.user) ?? room.peer.display_name) : null;
}

/** The number in the page's title. Where not all messages notify, only mentions count. */
export function unreadTotal(state, now_ms = Date.now()) {
  let total = 0;
  for (const room of state.rooms.values()) {
    if (!room.my) continue;
    const isSilenced = notifyOf(state, room) !== 'all' || mutedUntil(room, now_ms) > 0;
    total += room.my.state === 'invited' ? 1 : isSilenced ? (room.my.mentions ?? 0) : unreadForUser(room);
  }
  return total;
}

/** The marker and counts of a thread, if the user follows it. */
export const followedThread = (my, root) => my?.threads?.find(({ thread }) => thread === root);

/** The number of unread replies in a thread that the user follows. */
export const unreadInThread = (state, room, root) => followedThread(state.rooms.get(room)?.my, root)?.unread ?? 0;

/** The number of followed threads with unread replies. */
export function threadsTotal(state) {
  let total = 0;
  for (const { my } of state.rooms.values()) total += my?.threads?.filter(({ unread }) => unread > 0).length ?? 0;
  return total;
}
