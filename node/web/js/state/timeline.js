// The windows of the rooms and of the open thread (`LogWindow` of the SDK), and where they open. sync/windows.js loads them.

import {
  applyToRows,
  EMPTY_WINDOW,
  openWindow,
  roomReadSeq,
  withNewer,
  withNext,
  withOlder,
  withOwnVote,
} from '../sdk.js';
import { isWriting, newsAt, withPresses } from './messages.js';
import { AT_END, atFirstUnread, markerOf, openPlaces, placesIn, unreadAt, windowOf, withWindow } from './reading.js';
import { unreadInRoom } from './rooms.js';
import { changesDevices } from './secret.js';
import { isOnlyInThread, messageAt } from './thread.js';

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
  'named',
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

const changesOnly = (event, field) =>
  event.kind === 'changed' &&
  Object.keys(event).every((name) => name === field || FIELDS_OF_ALL.has(name)) &&
  field in event;

/** `create_room` takes no features, so the page switches the preview of a new open room on with its second event. */
const completesCreation = (event) =>
  event.seq === 2 && changesOnly(event, 'features') && Object.keys(event.features).join() === 'preview';

/** A room's `custom` is for programs. */
const isSilentChange = (event) => changesOnly(event, 'custom') || completesCreation(event);

/** Unknown kinds make no row, and neither do events that only change a message. */
export const makesRow = (event) =>
  event.kind === 'message' ||
  (event.kind === 'secret_change' && event.notice === true) ||
  (event.kind === 'commit' ? changesDevices(event) : SHOWN_EVENTS.has(event.kind) && !isSilentChange(event));
/** Replies that stand only in their thread are not part of the window, because a busy thread would fill it. */
const standsHere = (event) => makesRow(event) && !isOnlyInThread(event);

/**
 * A window before its first page.
 * - `opensAt`: the first page is the one around the read mark (`unread`), or the newest (`end`).
 * - `restored`: it is from the device, and the server has not confirmed it.
 */
const START = { ...EMPTY_WINDOW, ...AT_END, loading: null, opensAt: 'unread', restored: false };

/** A full window stays at the end, unless that would cut what the user is looking at or has yet to look at. */
const rulesOf = (state, { seq: thread, following, unseen }) => ({
  me: state.me?.user,
  thread,
  isRow: thread === undefined ? standsHere : (event) => event.kind === 'message' && event.thread === thread,
  rowsMax: WINDOW,
  keepsStart: !following || unseen,
});

const inWindows = (state, places, fieldsOf) =>
  places.reduce(
    (next, place) => withWindow(next, place, windowOf(next, place) && fieldsOf(windowOf(next, place))),
    state,
  );
/** Only a thread shows why it lacks a page. A room tries again by itself. */
const errorAt = ({ thread }, error) => thread !== undefined && { error };
const withoutThread = (state) => (state.thread === null ? state : { ...state, thread: null });

/** Changes one message wherever it is shown. */
const withMessage = (state, { room, seq }, changed) =>
  inWindows(state, placesIn(state, room), ({ events, root }) => {
    const at = events.findLastIndex((event) => event.seq === seq);
    return at >= 0 ? { events: events.with(at, changed(events[at])) } : root?.seq === seq && { root: changed(root) };
  });

/** Events that follow the seq `after`. Behind a gap they only change messages, and `isBehind` says that more is due. */
const withEvents = (state, room, events, after) =>
  inWindows(state, placesIn(state, room), (log) => {
    const rules = rulesOf(state, log);
    const fresh = events.filter(({ seq }) => seq > log.applied);
    const applied = (rows, some) =>
      some.reduce((all, event) => applyToRows(all, event, rules.me), withPresses(rows, fresh, rules.me));
    // The root may be older than the replies, since it is taken from the room's window.
    const root = log.root && { root: applied([log.root], events)[0] ?? null };
    if (log.through === 0 || after > log.applied) return { events: applied(log.events, fresh), ...root };
    const next = withNext({ ...log, events: applied(log.events, []) }, withPresses(fresh, fresh, rules.me), rules);
    return { ...next, ...root };
  });

export const timelines = {
  /**
   * A room opens where the user left it, unless they have read on elsewhere. Otherwise it opens at the read mark, and a
   * window that begins after that is loaded again.
   */
  room_opened(before, { room }) {
    const state = before.thread?.room === room ? before : withoutThread(before);
    if (room === null || state.open === room) return state;
    const isOnline = state.connection.state === 'online';
    const timelines = new Map(state.timelines);
    const known = isOnline && timelines.get(room)?.restored ? undefined : timelines.get(room);
    const my = state.rooms.get(room)?.my;
    // Without a connection an incomplete window is better than none.
    const holds = known?.newest && (!isOnline || reachesUnread(known, my));
    const isAway = known?.position && !known.following && markerOf(my, { room }) <= known.position.readSeq;
    const fresh = atFirstUnread(state, { room });
    const opened = isAway
      ? { ...known, divider: fresh.divider, unseen: false }
      : { ...(holds ? known : START), ...fresh };
    // The map is in the order of opening, so its first entry is the oldest.
    timelines.delete(room);
    timelines.set(room, opened);
    if (timelines.size > ROOMS_KEPT) timelines.delete(timelines.keys().next().value);
    return { ...state, timelines };
  },

  thread_opened: (state, { room, seq }) => ({
    ...state,
    thread: { ...START, older: false, room, seq, root: messageAt(state, room, seq) ?? null, sought: null, error: null },
  }),
  /** The user looks for a reply. `sought` is a new object each time, even for the same reply. */
  thread_reply_sought: (state, { room, seq, target }) =>
    withWindow(state, { room, thread: seq }, { sought: { seq: target } }),
  thread_closed: withoutThread,
  room_removed: (state, { room }) => (state.thread?.room === room ? withoutThread(state) : state),

  page_requested: (state, { place, where }) => withWindow(state, place, { loading: where, ...errorAt(place, null) }),
  page_failed: (state, { place, error }) => withWindow(state, place, { loading: null, ...errorAt(place, error) }),
  /** No page arrives after a lost connection. */
  connection_lost(state) {
    const places = [...openPlaces(state), ...[...state.timelines.keys()].map((room) => ({ room }))];
    return inWindows(state, places, () => ({ loading: null }));
  },

  /** A window from the device stays if nothing has happened since, or if the user has scrolled in it. */
  window_checked: (state, { place }) =>
    inWindows(state, [place], ({ restored, applied, following, divider }) => {
      const stays = applied === state.rooms.get(place.room)?.last_seq || (!following && divider === null);
      // Of a secret room the device has only the messages that it could read.
      const isWhole = !state.rooms.get(place.room)?.secret;
      return { restored: restored && !(stays && isWhole && state.savedAt_ms === null), ...errorAt(place, null) };
    }),

  /**
   * Adds a page to the window of a room, or of its `thread`. `where` says how it relates to the window:
   * - `first`: the page at which it opens (sync/first-page.js). `newest` is true if the log ends with it.
   * - `newest` and `around`: the page replaces the window.
   * - `older` and `newer`: the next page at either end.
   * - `again`: the window's rows as they are now.
   * - `missed`: the events of the room `after` a seq, for all its windows.
   */
  page_loaded(state, { room, thread, where, events, more, after = 0, restored = false, root, ...input }) {
    if (where === 'missed') return withEvents(state, room, events, after);
    const last = events.at(-1)?.seq ?? 0;
    const page = { events: withPresses(events, events, state.me?.user), more, asOf: input.asOf ?? last };
    const newest = where === 'newest' || input.newest || last >= (state.rooms.get(room)?.last_seq ?? 0);
    const changed = (log, rules) => {
      if (where === 'newer') return withNewer(log, page, rules);
      if (where === 'older') {
        const next = withOlder(log, page, rules);
        return { ...next, following: log.following && next.newest };
      }
      if (where === 'again') {
        const rows = page.events.filter((event) => event.seq <= log.through && rules.isRow(event));
        return { events: rows, applied: page.asOf, newest: false, following: false };
      }
      const opened = { ...openWindow(page, newest, rules), restored, ...(after > 0 && { from: after + 1 }) };
      if (where === 'newest') return opened;
      const isAtUnread = where === 'first' && log.opensAt === 'unread';
      const { divider, unseen } = isAtUnread ? atFirstUnread(state, { room, thread }) : AT_END;
      // A view that has drawn no page yet opens this one at its end, which must not mark everything as read.
      const skipped = log.skipped || (where === 'around' && unreadAt(state, { room, thread }) > 0);
      return { ...opened, divider, unseen, skipped, following: where === 'first' && newest };
    };
    return inWindows(state, [{ room, thread }], (log) => ({
      ...changed(log, rulesOf(state, log)),
      ...(!restored && { loading: null }),
      ...(root !== undefined && { root }),
    }));
  },

  event_heard: (state, { event }) => withEvents(state, event.room, [event], event.seq - 1),
  /** A watched room has events that watchers do not get. */
  events_skipped: (state, { room, after, through }) =>
    inWindows(state, placesIn(state, room), (log) => {
      if (lacksFirstPage(log) || log.applied < after || log.applied >= through) return false;
      return { applied: through, ...(log.newest && !('root' in log) && { through }) };
    }),
  /** The server has taken a vote of the user, or has told it. */
  own_vote_known: (state, input) => withMessage(state, input, (poll) => withOwnVote(poll, input.answers)),
  /** A message that is being written has this text now (sync/live.js). */
  live_text_grew: (state, input) =>
    withMessage(state, input, (row) => (isWriting(row) ? { ...row, text: input.text } : row)),

  /** The user wants to see the newest message. */
  newest_requested: (state, { place }) =>
    inWindows(state, [place], ({ newest, skipped }) =>
      newest ? { following: true, unseen: false } : { ...START, opensAt: 'end', skipped },
    ),
  /** The user wants to see the first unread message, which the window lacks. */
  first_unread_requested: (state, { place }) => withWindow(state, place, START),
};

/** Whether a window has nothing from this connection's server yet. */
export const lacksFirstPage = (log) => log?.through === 0 || log?.restored === true;

/** How many events a window has missed. One amid the log of another room catches up when that is opened. */
export function missedBy(state, place) {
  const log = windowOf(state, place);
  if (lacksFirstPage(log) || !(log.newest || state.open === place.room)) return 0;
  return (state.rooms.get(place.room)?.last_seq ?? 0) - log.applied;
}

export const isBehind = (state, room) => placesIn(state, room).some((place) => missedBy(state, place) > 0);

/**
 * Whether a window or page at the end of the log includes the first unread message. It may begin long after the read
 * mark, because only messages count as unread: then it must include as many as are unread.
 */
export function reachesUnread({ events, from, older }, my) {
  const unread = unreadInRoom(my);
  if (!older || unread === 0 || from <= roomReadSeq(my) + 1) return true;
  return events.filter((event) => isUnread(event, my)).length === unread;
}

/** Whether the room shows it as a new message. */
export const isUnread = (event, my) =>
  event.kind === 'message' && newsAt(event) > roomReadSeq(my) && !isOnlyInThread(event);
