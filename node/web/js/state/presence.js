// Presence, typing and read receipts of other users, and the user's own presence. Times come with the inputs, so
// nothing here reads a clock.

import { t } from '../i18n/index.js';
import { countNotRead } from '../sdk.js';

/** A typing notice expires after this time unless it is repeated. */
export const TYPING_MS = 6_000;

const with_ = (map, key, value) => new Map(map).set(key, value);

export const presence = {
  /** The server reports the user's own presence only to devices that set it. */
  my_presence_heard: (state, { invisible, status = null }) => ({ ...state, ownPresence: { invisible, status } }),

  presence_heard: (state, { user, state: shown, status, last_active_ms }) => ({
    ...state,
    presence: with_(state.presence, user, { state: shown, status, last_active_ms }),
  }),

  presences_loaded(state, { users }) {
    const all = new Map(state.presence);
    for (const { user, ...shown } of users) all.set(user, shown);
    return { ...state, presence: all };
  },

  members_loaded(state, { members }) {
    const all = new Map(state.presence);
    for (const { user, online, presence: shown } of members) {
      const now = shown ?? (online ? 'online' : 'offline');
      if (all.get(user)?.state !== now) all.set(user, { ...all.get(user), state: now });
    }
    return { ...state, presence: all };
  },

  typing_heard: (state, { room, user, on, at_ms }) => typing(state, room, user, on ? at_ms + TYPING_MS : null),

  /** A message ends the typing notice of its author. */
  event_heard: (state, { event }) => (event.kind === 'message' ? typing(state, event.room, event.user, null) : state),

  typing_aged(state, { at_ms }) {
    let next = state;
    for (const [room, users] of state.typing)
      for (const [user, until_ms] of users) if (until_ms <= at_ms) next = typing(next, room, user, null);
    return next;
  },

  /** Only those of the open room are kept true (sync/receipts.js), so there are no others. */
  receipts_loaded: (state, { room, receipts }) => ({
    ...state,
    receipts: new Map([[room, new Map(receipts.map((receipt) => [receipt.user, receipt]))]]),
  }),
  receipts_dropped: (state, { room }) => (state.receipts.has(room) ? { ...state, receipts: new Map() } : state),
  room_opened: (state, { room }) =>
    state.receipts.size === 0 || state.receipts.has(room) ? state : { ...state, receipts: new Map() },

  receipt_heard(state, { room, user, read_seq, received_seq }) {
    const known = state.receipts.get(room)?.get(user);
    // A push may come after its member has left.
    if (known === undefined) return state;
    const mark = {
      ...known,
      read_seq: Math.max(known.read_seq, read_seq),
      received_seq: Math.max(known.received_seq, received_seq),
    };
    return { ...state, receipts: with_(state.receipts, room, with_(state.receipts.get(room), user, mark)) };
  },
};

function typing(state, room, user, until_ms) {
  const users = state.typing.get(room);
  if (until_ms === null && !users?.has(user)) return state;
  const next = new Map(users);
  if (until_ms === null) next.delete(user);
  else next.set(user, until_ms);
  return { ...state, typing: with_(state.typing, room, next) };
}

/** `online`, `idle` or `offline`. */
export const presenceOf = (state, user) => state.presence.get(user)?.state ?? 'offline';

/** The same in words. Without a connection the page does not know it, and says nothing. */
export const presenceText = (state, user) =>
  state.connection.state === 'online' ? t(`presence.${presenceOf(state, user)}`) : '';

export const isOnline = (state, user) => presenceOf(state, user) !== 'offline';

/** The status text of a user, or an empty string if there is none, it has expired or the user is blocked. */
export function statusOf(state, user, now_ms) {
  const status = state.presence.get(user)?.status;
  if (!status || status.expires_ms <= now_ms || state.blocks.has(user)) return '';
  return [status.emoji, status.text].filter(Boolean).join(' ');
}

/** The user's own status, or null if it is empty or expired. */
export function ownStatus(state, now_ms) {
  const status = state.ownPresence?.status;
  return status && !(status.expires_ms <= now_ms) && (status.text || status.emoji) ? status : null;
}

/** Whether the page shows what this user does. */
const isOther = ({ me, blocks }, user) => user !== me?.user && !blocks.has(user);

/** Other users who are typing in a room. */
export const typingIn = (state, room) =>
  [...(state.typing.get(room)?.keys() ?? [])].filter((user) => isOther(state, user));

/**
 * Other users who have read a message, and those who have only received it. Who came later is neither.
 * @param {string[]} [lacking] They could not decrypt it, wherever their markers are.
 */
export function receiptsAt(state, room, seq, lacking = []) {
  const wasThere = ([user, { since = 0 }]) => isOther(state, user) && since < seq && !lacking.includes(user);
  const others = [...(state.receipts.get(room) ?? [])].filter(wasThere);
  const read = others.filter(([, mark]) => mark.read_seq >= seq).map(([user]) => user);
  const received = others.filter(([, mark]) => mark.read_seq < seq && mark.received_seq >= seq).map(([user]) => user);
  return { read, received };
}

/** Seq → how many people besides the user have not read that message of the room. Empty if that is not known. */
export function notReadIn({ receipts, bots, blocks, me }, room, events) {
  return receipts.has(room)
    ? countNotRead(events, receipts.get(room).values(), [me?.user, ...bots, ...blocks])
    : new Map();
}
