// @ts-check
// The people whom the user has blocked, and which reactions and pins are theirs. without-blocked.js leaves these out.

/** @import { Event } from '../sdk.js' */
/** @import { State } from '../types.js' */
/** @typedef {{ room: string, seq: number }} Target */

/** Beyond this many the oldest is dropped. It is loaded again when it is drawn. */
const REACTIONS_KEPT = 2_000;

/** @type {(message: Target, emoji?: string) => string} */
export const keyOf = ({ room, seq }, emoji = '') => `${room} ${seq} ${emoji}`;

/** @type {(state: State) => State} Whatever shows messages draws them again when `names` is another map. */
const redrawn = (state) => ({ ...state, names: new Map(state.names) });

/** @type {(state: State, blocks: Set<string>) => State} */
function withBlocks(state, blocks) {
  if (blocks.size === state.blocks.size && [...blocks].every((user) => state.blocks.has(user))) return state;
  const notices = new Map(state.open === null ? [] : [[state.open, { message: null, outdated: {} }]]);
  return withPeerMarks({ ...redrawn(state), blocks, notices, blockedReactions: new Map(), blockedPins: new Set() });
}

/** @type {(state: State) => State} A direct room says whether its peer is blocked or deleted, so that rights follow from it alone. */
function withPeerMarks(state) {
  const changed = [...state.rooms].flatMap(([id, room]) => {
    const { peer } = room;
    const closed = peer && (state.deletedUsers.has(peer.user) ? 'deleted' : state.blocks.has(peer.user) && 'blocked');
    return (closed || undefined) === room.closed
      ? []
      : [/** @type {const} */ ([id, { ...room, closed: closed || undefined }])];
  });
  return changed.length === 0 ? state : { ...state, rooms: new Map([...state.rooms, ...changed]) };
}

/** @type {(state: State, input: Target & { emoji: string, count: number, users: string[] }) => State} */
function withReactors(state, { emoji, count, users, ...message }) {
  const blockedUsers = users.filter((user) => state.blocks.has(user));
  const all = new Map(state.blockedReactions).set(keyOf(message, emoji), { count, users: blockedUsers });
  return { ...state, blockedReactions: all.size > REACTIONS_KEPT ? new Map([...all].slice(1)) : all };
}

/** @type {(state: State, input: { event: Event }) => State} */
function heard(state, { event }) {
  if (state.blocks.size === 0 || (event.kind !== 'pinned' && event.kind !== 'reacted')) return state;
  const message = { room: event.room, seq: event.target };
  if (event.kind === 'pinned') {
    const blockedPins = new Set(state.blockedPins);
    if (event.on && state.blocks.has(event.user)) blockedPins.add(keyOf(message));
    else blockedPins.delete(keyOf(message));
    return { ...state, blockedPins };
  }
  const { emoji, count, on, user } = event;
  const countBefore = on ? count - 1 : count + 1;
  const known = countBefore === 0 ? { count: 0, users: [] } : state.blockedReactions.get(keyOf(message, emoji));
  if (known?.count !== countBefore) return state;
  const others = known.users.filter((each) => each !== user);
  return withReactors(state, { ...message, emoji, count, users: on ? [...others, user] : others });
}

export const blocked = {
  /** @type {(state: State, input: { blocks: { user: string }[], first: boolean }) => State} */
  blocks_loaded: (state, { blocks, first }) =>
    withBlocks(state, new Set([...(first ? [] : state.blocks), ...blocks.map(({ user }) => user)])),
  /** @type {(state: State, input: { user: string, blocked: boolean }) => State} */
  block_heard: (state, { user, blocked }) =>
    withBlocks(state, new Set(blocked ? [...state.blocks, user] : [...state.blocks].filter((each) => each !== user))),
  /** @type {(state: State, message: Target) => State} */
  blocked_message_shown: (state, message) => ({
    ...redrawn(state),
    shownBlocked: new Set(state.shownBlocked).add(keyOf(message)),
  }),
  reactors_loaded: withReactors,
  event_heard: heard,
  /** @type {(state: State, input: { room: string, pins?: { user: string, event: Event }[] }) => State} */
  notice_loaded(state, { room, pins = [] }) {
    if (state.blocks.size === 0) return state;
    const elsewhere = [...state.blockedPins].filter((key) => !key.startsWith(room));
    const here = pins.filter(({ user }) => state.blocks.has(user)).map(({ event }) => keyOf(event));
    return { ...state, blockedPins: new Set([...elsewhere, ...here]) };
  },
  rooms_loaded: withPeerMarks,
  room_loaded: withPeerMarks,
  members_loaded: withPeerMarks,
  names_loaded: withPeerMarks,
};

/** @type {(state: State) => (act: { user: string }) => boolean} Sifts a list of reactions, votes or pins. */
export const notByBlocked = (state) => (act) => !state.blocks.has(act.user);
