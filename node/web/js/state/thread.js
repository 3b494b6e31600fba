// The open thread: its root message and a window over its replies.

import { applyToEvents, newsAt } from './messages.js';
import { messageRights } from './permissions.js';
import { AT_END, atFirstUnread } from './reading.js';

/** The window holds this many replies. What grows at one end is cut at the other. */
export const THREAD_WINDOW = 400;

/** As in a room's timeline, the window has all replies from `from` through `through`. Both are 0 before the first page. */
const START = {
  events: [],
  from: 0,
  through: 0,
  sought: null,
  older: false,
  newest: true,
  loading: null,
  error: null,
  behind: false,
  ...AT_END,
};

const isOf = (thread, room, seq) => thread !== null && thread.room === room && thread.seq === seq;
const closed = (state) => (state.thread === null ? state : { ...state, thread: null });
const changed = (state, { room, seq }, fields) =>
  isOf(state.thread, room, seq) ? { ...state, thread: { ...state.thread, ...fields } } : state;

/**
 * Whether a message stands only in its thread. One that also answers the root message stands in the room too. The server
 * counts unread messages by the same rule.
 * @param {{ seq?: number, thread?: number, reply?: number }} event
 */
export const isOnlyInThread = ({ thread, reply }) => thread !== undefined && reply !== thread;

/** Finds a message of a room in the timeline or in the open thread. */
export function messageAt(state, room, seq) {
  const known = state.timelines.get(room)?.events.find((event) => event.seq === seq);
  if (known !== undefined || state.thread?.room !== room) return known;
  return [state.thread.root, ...state.thread.events].find((event) => event?.seq === seq);
}

/** The newest message that the user may edit, of the thread with this root or, if it is null, of the room. */
export function lastEditable(state, id, root) {
  const room = state.rooms.get(id);
  const events =
    root === null
      ? (state.timelines.get(id)?.events ?? []).filter((event) => event.thread === undefined)
      : (state.thread?.events ?? []);
  const isEditable = (event) =>
    event.kind === 'message' && messageRights(room, event, state.me?.user, state.me?.may_not).edit;
  return room && events.findLast(isEditable);
}

export const thread = {
  thread_opened: (state, { room, seq }) => ({
    ...state,
    thread: { room, seq, root: messageAt(state, room, seq) ?? null, ...START },
  }),
  /** The user looks for a reply. `sought` is a new object each time, even for the same reply. */
  thread_reply_sought: (state, input) => changed(state, input, { sought: { seq: input.target } }),
  thread_closed: closed,
  room_opened: (state, { room }) => (state.thread?.room === room ? state : closed(state)),
  room_removed: (state, { room }) => (state.thread?.room === room ? closed(state) : state),

  thread_root_loaded: (state, { root }) => changed(state, { room: root.room, seq: root.seq }, { root }),
  /** The `first` and the `newest` page replace the window. */
  thread_page_requested(state, input) {
    const { skipped } = state.thread ?? START;
    const emptied = { first: { ...START, sought: state.thread?.sought }, newest: { ...START, skipped } }[input.where];
    return changed(state, input, { ...emptied, loading: input.where, error: null });
  },
  thread_page_failed: (state, input) => changed(state, input, { loading: null, error: input.error }),

  thread_page_loaded(state, input) {
    const { thread } = state;
    if (!isOf(thread, input.room, input.seq)) return state;
    const reading = input.where === 'first' && atFirstUnread(state, { room: thread.room, thread: thread.seq });
    const next = { ...thread, loading: null, error: null, ...reading, ...PAGES[input.where](thread, input) };
    return { ...state, thread: withBounds(next, thread, input.after) };
  },

  /** No page arrives after a lost connection. */
  connection_lost: (state) =>
    state.thread?.loading ? { ...state, thread: { ...state.thread, loading: null } } : state,

  /** What the timeline has missed, the thread has missed too. */
  page_loaded: (state, { room, events }) =>
    events
      .filter(({ kind }) => kind === 'deleted' || kind === 'expired')
      .reduce((next, event) => thread.event_heard(next, { event: { room, ...event } }), state),

  event_heard(state, { event }) {
    const { thread } = state;
    if (thread === null || event.room !== thread.room) return state;
    const me = state.me?.user;
    const next = {
      root: applyToEvents(thread.root ? [thread.root] : [], event, me)[0] ?? null,
      ...withReply(thread, applyToEvents(thread.events, event, me), event),
    };
    return Object.keys(next).every((name) => next[name] === thread[name])
      ? state
      : {
          ...state,
          thread: thread.through === 0 ? { ...thread, ...next } : withBounds({ ...thread, ...next }, thread),
        };
  },
};

/** Replies are numbered, so a gap shows that a push is missing. */
function withReply(thread, events, event) {
  const last = events.at(-1);
  if (event.kind !== 'message' || event.thread !== thread.seq || !thread.newest || event.seq <= (last?.seq ?? 0))
    return { events };
  const expected = (last?.thread_number ?? 0) + 1;
  const hole = event.thread_number > expected && thread.through > 0 && thread.loading !== 'missed';
  if (hole) return { events, behind: true };
  return withNext(thread, [...events, event]);
}

/** A window that is full stays at the end, unless that would cut what the user is looking at or has yet to look at. */
function withNext({ following, unseen }, all) {
  if (all.length <= THREAD_WINDOW) return { events: all };
  if (following && !unseen) return { events: all.slice(-THREAD_WINDOW), older: true };
  return { events: all.slice(0, THREAD_WINDOW), newest: false };
}

/** Adds `from` and `through` to a window that was `before`, or was loaded `after` a seq. */
function withBounds(thread, before, after) {
  const { events, seq, newest } = thread;
  const first = events[0]?.seq ?? seq + 1;
  const from =
    after !== undefined ? after + 1 : before.through > 0 && first === before.events[0]?.seq ? before.from : first;
  return { ...thread, from, through: Math.max(seq, ...(newest ? events.map(newsAt) : [events.at(-1)?.seq ?? 0])) };
}

/** Keeps the replies that were pushed while the page was loading. */
function withNewest(thread, { events, more }) {
  const last = events.at(-1)?.seq ?? 0;
  const later = thread.newest ? thread.events.filter((event) => event.seq > last) : [];
  return { events: [...events, ...later].slice(-THREAD_WINDOW), older: more, newest: true, behind: false };
}

/** The newest page, or the one `after` the marker. */
const withFirst = (thread, page) =>
  page.after === undefined
    ? withNewest(thread, page)
    : {
        ...(page.more ? { events: page.events, newest: false, following: false } : withNewest(thread, page)),
        older: page.events[0]?.thread_number > 1,
      };

/** The newest page again. The replies before it stay. If some are missing between them, newer pages bring those. */
function withMissed(thread, page) {
  const [first] = page.events;
  const earlier = thread.events.filter((event) => event.seq < first?.seq);
  if (!page.more) return withNewest(thread, page);
  if (first.thread_number > (earlier.at(-1)?.thread_number ?? Infinity) + 1 || thread.events.length === 0)
    return { newest: false, following: false, behind: false };
  const all = [...earlier, ...withNewest(thread, page).events];
  return {
    older: all[0].thread_number > 1 && (thread.older || earlier.length === 0),
    behind: false,
    ...withNext(thread, all),
  };
}

/** The page that ends with the reply that the user looks for. */
const withSought = (_, { events, more }) => ({ events, older: more, newest: false, following: false, unseen: false });

function withNewer(thread, { events, more }) {
  const all = [...thread.events, ...events.filter((event) => event.seq > thread.through)];
  return { ...withNext(AT_END, all), newest: !more, behind: false };
}

function withOlder(thread, { events, more }) {
  const first = thread.events[0]?.seq ?? Infinity;
  const all = [...events.filter((event) => event.seq < first), ...thread.events];
  return all.length <= THREAD_WINDOW
    ? { events: all, older: more }
    : { events: all.slice(0, THREAD_WINDOW), older: more, newest: false, following: false };
}

const PAGES = {
  first: withFirst,
  newest: withNewest,
  missed: withMissed,
  older: withOlder,
  newer: withNewer,
  sought: withSought,
};
