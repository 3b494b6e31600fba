// The timeline of a room: a window over its log, without gaps in `seq`. Its size is bounded, so what grows at one end
// is cut at the other. It keeps only events that make a row, because thousands of reactions may lie between two
// messages.

import { roomReadSeq } from '../sdk.js';
import { applyToEvents, newsAt, withNotes } from './messages.js';
import { AT_END } from './reading.js';
import { unreadInRoom } from './rooms.js';
import { changesDevices } from './secret.js';
import { isOnlyInThread } from './thread.js';

export const WINDOW = 400;
export const PAGE = 100;
/** The number of rooms whose window stays in memory, so that they open at once. */
export const ROOMS_KEPT = 12;

/** Room events that are shown as a sentence (views/messages/event-text.js). */
const SHOWN_EVENTS = new Set([
  'created',
  'joined',
  'left',
  'invited',
  'kicked',
  'role',
  'changed',
  'pinned',
  'poll_ended',
  'banned',
  'unbanned',
  'muted',
  'unmuted',
  'archived',
  'unarchived',
  'listening',
]);

const FIELDS_OF_ALL = new Set(['room', 'seq', 'at_ms', 'user', 'kind']);

/** A room's `custom` is for programs. */
const changesOnlyCustom = (event) =>
  event.kind === 'changed' &&
  Object.keys(event).every((name) => name === 'custom' || FIELDS_OF_ALL.has(name)) &&
  'custom' in event;

/** Unknown kinds make no row, and neither do events that only change a message. */
export const makesRow = (event) =>
  event.kind === 'message' ||
  (event.kind === 'commit' ? changesDevices(event) : SHOWN_EVENTS.has(event.kind) && !changesOnlyCustom(event));
/** Replies that stand only in their thread are not part of the window, because a busy thread would fill it. */
const standsHere = (event) => makesRow(event) && !isOnlyInThread(event);

/**
 * A timeline before its first page.
 * - `events` are the rows of the log from `from` through `through`. Both are 0 before the first page.
 * - `applied` is the seq of the last event whose effects the messages show. A page of history includes all effects.
 * - `opensAt`: the first page is the one around the read mark (`unread`), or the newest (`end`).
 * - `restored`: the browser kept the window from earlier (state/restored.js). The first page replaces it.
 */
export const START = {
  events: [],
  from: 0,
  through: 0,
  applied: 0,
  older: true,
  newest: true,
  loading: null,
  ...AT_END,
  opensAt: 'unread',
  restored: false,
};

const get = (state, room) => state.timelines.get(room);
const put = (state, room, timeline) => ({ ...state, timelines: new Map(state.timelines).set(room, timeline) });
const change = (state, room, fields) =>
  get(state, room) === undefined ? state : put(state, room, { ...get(state, room), ...fields });

const lastOf = (events) => events.at(-1)?.seq ?? 0;
export const dividerAt = (my) =>
  unreadInRoom(my) > 0 ? { divider: roomReadSeq(my), unseen: true } : { divider: null, unseen: false };

export const timelines = {
  /** A room opens where the user left it, or else at the read mark. A window that begins after that is loaded again. */
  room_opened(state, { room }) {
    if (room === null || state.open === room) return state;
    const my = state.rooms.get(room)?.my;
    const known = get(state, room);
    // Without a connection an incomplete window is better than none.
    const holds = known?.newest && (state.connection.state !== 'online' || reachesUnread(known, my));
    const timelines = new Map(state.timelines);
    timelines.delete(room);
    const isAway = known?.position && !known.following && !known.restored;
    const opened = isAway ? { ...known, unseen: false } : { ...(holds ? known : START), ...AT_END, ...dividerAt(my) };
    timelines.set(room, opened);
    // The map is in the order of opening, so its first entry is the oldest.
    if (timelines.size > ROOMS_KEPT) timelines.delete(timelines.keys().next().value);
    return { ...state, timelines };
  },

  page_requested: (state, { room, where }) => change(state, room, { loading: where }),
  page_failed: (state, { room }) => change(state, room, { loading: null }),

  /** No page arrives after a lost connection. Nothing tells a window amid the log what it misses, so it is not shown again. */
  connection_lost(state) {
    const timelines = new Map();
    for (const [room, timeline] of state.timelines)
      timelines.set(room, { ...timeline, loading: null, position: timeline.newest ? timeline.position : null });
    return { ...state, timelines };
  },

  /**
   * Adds a page of history. `where` says how it relates to the window:
   * - `first`: the page at which the room opens (sync/first-page.js). `newest` is true if the log ends with it.
   * - `newest` and `around`: the page replaces the window.
   * - `missed`: the events that a window at the end of the log lacks.
   * - `older` and `newer`: the next page at either end.
   */
  page_loaded(state, { room, where, events, more, newest = false }) {
    const timeline = get(state, room);
    if (timeline === undefined) return state;
    const rows = withNotes(events, state.me?.user).filter(standsHere);
    const page = { events: rows, from: events[0]?.seq ?? 0, through: lastOf(events) };
    const known =
      where === 'missed' || where === 'newer' ? withMissedEvents(timeline, events, state.me?.user) : timeline;
    const { my, last_seq = 0 } = state.rooms.get(room) ?? {};
    const next = {
      ...timeline,
      loading: null,
      restored: false,
      ...PAGES[where](known, { ...page, more }, { my, newest: newest || page.through >= last_seq }),
    };
    return put(state, room, { ...next, applied: Math.max(where === 'around' ? 0 : next.applied, page.through) });
  },

  /** Takes only the next event of the log. `isBehind` notices a gap, and the missing part is loaded. */
  event_heard(state, { event }) {
    const timeline = get(state, event.room);
    if (timeline?.newest === false && ['edited', 'deleted', 'expired'].includes(event.kind))
      return change(state, event.room, { events: applyToEvents(timeline.events, event, state.me?.user) });
    if (!timeline?.newest || timeline.through === 0 || event.seq !== timeline.through + 1) return state;
    const changed = applyToEvents(timeline.events, event, state.me?.user);
    const next = withNext(
      { ...timeline, events: changed },
      { events: standsHere(event) ? [event] : [], through: event.seq },
    );
    return put(state, event.room, { ...timeline, events: changed, applied: event.seq, ...next });
  },

  /** The user wants to see the newest message. */
  newest_requested(state, { room }) {
    const timeline = get(state, room);
    if (timeline === undefined) return state;
    return put(
      state,
      room,
      timeline.newest
        ? { ...timeline, following: true, unseen: false }
        : { ...START, opensAt: 'end', skipped: timeline.skipped },
    );
  },

  /** The user wants to see the first unread message, which the window lacks. */
  first_unread_requested: (state, { room }) => change(state, room, START),
};

/** How a page changes the window, by `where`. */
const PAGES = {
  first: ({ opensAt }, { more, ...page }, { my, newest }) => ({
    ...page,
    older: more,
    newest,
    following: newest,
    ...dividerAt(opensAt === 'unread' ? my : null),
  }),
  newest: (_, { more, ...page }) => ({ ...page, older: more, newest: true }),
  /** The user jumped to a message. */
  around: (_, { more, ...page }, { newest }) => ({
    ...page,
    older: more,
    newest,
    following: false,
    divider: null,
    unseen: false,
  }),
  older: withOlder,
  newer: withNewer,
  missed: withNext,
};

/** Applies the events of a page to the messages that were in the window before it. */
function withMissedEvents(timeline, page, me) {
  const missed = page.filter((event) => event.seq > timeline.applied);
  return { ...timeline, events: missed.reduce((events, event) => applyToEvents(events, event, me), timeline.events) };
}

function withOlder(timeline, { events, from, more }) {
  const all = [...events.filter((event) => event.seq < timeline.from), ...timeline.events];
  const start = { from: from === 0 ? timeline.from : Math.min(from, timeline.from), older: more };
  if (all.length <= WINDOW) return { ...start, events: all };
  const kept = all.slice(0, WINDOW);
  return { ...start, events: kept, through: lastOf(kept), newest: false, following: false };
}

function withNewer(timeline, { events, through, more }) {
  const all = [...timeline.events, ...events.filter((event) => event.seq > timeline.through)];
  return { ...cutBefore(all), through: Math.max(through, timeline.through), newest: !more };
}

/**
 * Adds the next events to a window at the end of the log. The window stays at the end, unless that would cut the
 * messages that the user is looking at or has yet to look at.
 */
function withNext(timeline, { events, through }) {
  const all = [...timeline.events, ...events.filter((event) => event.seq > timeline.through)];
  if (all.length <= WINDOW || (timeline.following && !timeline.unseen))
    return { ...cutBefore(all), through: Math.max(through, timeline.through) };
  const kept = all.slice(0, WINDOW);
  return { events: kept, through: lastOf(kept), newest: false };
}

function cutBefore(all) {
  const events = all.slice(-WINDOW);
  return events.length === all.length ? { events } : { events, from: events[0].seq, older: true };
}

/** Whether a timeline has nothing from this connection's server yet. */
export const lacksFirstPage = (timeline) => timeline?.through === 0 || timeline?.restored === true;

/** Whether the log is longer than a window at its end, after a reconnect or a dropped push. */
export function isBehind(state, room) {
  const timeline = get(state, room);
  if (!timeline?.newest || lacksFirstPage(timeline)) return false;
  return timeline.through < (state.rooms.get(room)?.last_seq ?? 0);
}

/**
 * Whether a window or page at the end of the log includes the first unread message. It may begin long after the read
 * mark, because only messages count as unread: then it must include as many as are unread.
 */
export function reachesUnread({ events, from, older }, my) {
  const unread = unreadInRoom(my);
  if (!older || unread === 0 || from <= roomReadSeq(my) + 1) return true;
  const after = events.filter((event) => event.kind === 'message' && newsAt(event) > roomReadSeq(my));
  // An older server does not say how many unread messages stand only in threads.
  return after.length === my.unread || after.filter((event) => isUnread(event, my)).length === unread;
}

/** Whether the room shows it as a new message. */
export const isUnread = (event, my) =>
  event.kind === 'message' && newsAt(event) > roomReadSeq(my) && !isOnlyInThread(event);
