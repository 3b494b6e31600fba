// @ts-check
// Where the user is in a room or in a thread. Both have a window of events with the fields of `Reading`, and every input
// here names its `place`.

import { roomReadSeq } from '../sdk.js';
import { followedThread, unreadInRoom } from './rooms.js';

/** @import { Place, Reading, State, Thread, Timeline } from '../types.js' */
/** @import { ReadMark } from '../sdk.js' */

/** @type {Reading} */
export const AT_END = { following: true, divider: null, unseen: false, skipped: false, position: null };

/** @param {Place} place */
export const placeKey = ({ room, thread }) => (thread === undefined ? room : `${room}/${thread}`);

/**
 * The open room and the open thread.
 * @param {State} state
 * @returns {Place[]}
 */
export const openPlaces = ({ open, thread }) => [
  ...(open === null ? [] : [{ room: open }]),
  ...(thread === null ? [] : [{ room: thread.room, thread: thread.seq }]),
];

/**
 * @param {State} state
 * @param {Place} place
 * @returns {Timeline | Thread | undefined}
 */
export function windowOf(state, { room, thread }) {
  if (thread === undefined) return state.timelines.get(room);
  return state.thread?.room === room && state.thread.seq === thread ? state.thread : undefined;
}

/** @type {(state: State, room: string) => Place[]} The places of a room that have a window. */
export const placesIn = ({ timelines, thread }, room) => [
  ...(timelines.has(room) ? [{ room }] : []),
  ...(thread?.room === room ? [{ room, thread: thread.seq }] : []),
];

/**
 * How far a place is read. A thread that the user does not follow has the marker of its room.
 * @param {ReadMark | null | undefined} my
 * @param {Place} place
 * @returns {number}
 */
export const markerOf = (my, { thread }) => (my ? (followedThread(my, thread)?.read_seq ?? roomReadSeq(my)) : 0);

/**
 * @param {State} state
 * @param {Place} place
 * @returns {number}
 */
export function unreadAt({ rooms }, { room, thread }) {
  const my = rooms.get(room)?.my;
  return thread === undefined ? unreadInRoom(my) : (followedThread(my, thread)?.unread ?? 0);
}

/**
 * A place opens at the line "New messages", if it has any.
 * @param {State} state
 * @param {Place} place
 * @returns {Reading}
 */
export function atFirstUnread(state, place) {
  if (unreadAt(state, place) === 0) return AT_END;
  return { ...AT_END, divider: markerOf(state.rooms.get(place.room)?.my, place), unseen: true };
}

/**
 * @param {State} state
 * @param {Place} place
 * @param {Partial<Thread>} fields
 * @returns {State}
 */
export function withWindow(state, place, fields) {
  const { thread, timelines } = state;
  const known = windowOf(state, place);
  if (known === undefined || Object.entries(fields).every(([name, value]) => Reflect.get(known, name) === value))
    return state;
  if (place.thread !== undefined) return { ...state, thread: thread && { ...thread, ...fields } };
  const timeline = timelines.get(place.room);
  return timeline ? { ...state, timelines: new Map(timelines).set(place.room, { ...timeline, ...fields }) } : state;
}

/**
 * Nobody sees what comes from now on, so views that are at the end stop at the line "New messages".
 * @param {State} state
 */
const stopAtEnd = (state) =>
  openPlaces(state).reduce((next, place) => {
    const log = windowOf(next, place);
    if (!log?.newest || !log.following || log.unseen || log.skipped || log.through === 0) return next;
    return withWindow(next, place, { divider: log.through, unseen: true });
  }, state);

/** @template [Fields={}] @typedef {(state: State, input: { place: Place } & Fields) => State} Reducer */

export const reading = {
  connection_lost: stopAtEnd,
  page_hidden: stopAtEnd,
  /** @type {(state: State) => State} The user chose the open room again. Subscribers hear only of a new state. */
  room_chosen: (state) => ({ ...state }),

  /** @type {Reducer<{ atEnd: boolean }>} The user scrolled to the end of the window, or away from it. */
  scrolled: (state, { place, atEnd }) =>
    windowOf(state, place)?.following === atEnd ? state : withWindow(state, place, { following: atEnd, unseen: false }),

  /** @type {Reducer<{ divider: number, unseen?: boolean }>} The view passes what follows `divider`, and nobody sees it. */
  unread_skipped: (state, { place, divider, unseen = false }) =>
    withWindow(state, place, { divider, unseen, skipped: true }),

  /** @type {Reducer<{ divider: number }>} */
  unread_marked: (state, { place, divider }) => withWindow(state, place, { divider }),

  /** @type {Reducer} All new messages were shown, or the user does without them. */
  end_seen: (state, { place }) => withWindow(state, place, { unseen: false, skipped: false }),

  /** @type {Reducer<Pick<Reading, 'position'>>} The view has closed. `position` is null if it was at the end. */
  place_left: (state, { place, position }) => withWindow(state, place, { position }),
};
