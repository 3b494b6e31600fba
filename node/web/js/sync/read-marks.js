// Reports what the user has read, so that all devices know and the room opens there. Read is what was on a screen that
// somebody attended. Also keeps the unread counts of the state current.

import { roomReadSeq, UnreadCounter } from '../sdk.js';
import { followedThread, unreadInRoom } from '../state/rooms.js';
import { isOnlyInThread } from '../state/thread.js';
import { isBehind, lacksFirstPage, PAGE } from '../state/timeline.js';

/** While the user scrolls through older messages, the mark moves this often. The server writes each move to disk. */
const REPORT_EVERY_MS = 1_500;

/** A place is the room itself, `null`, or the root of one of its threads. */
const markerOf = (my, place) => (place === null ? roomReadSeq(my) : followedThread(my, place)?.read_seq);

/**
 * `isOutdated()` is true while the state is older than the connection, after a reconnect. `sees(part)` tells whether
 * somebody sees the open 'room' or 'thread' now. `onStale()` reports that counts may be outdated.
 */
export function createReadMarks(store, call, { isOutdated, sees, onStale }) {
  /** Room id → the last message that was seen, until it is reported. */
  const pending = new Map();
  /** Of the open room: place → the last message in view, and the last that was reported. */
  let inView = new Map();
  let reported = new Map();
  /** Places of the open room that were marked as unread. They stay so until the user comes back to them, or writes. */
  let held = new Set();
  let reporting = Promise.resolve();
  /** Room id → its counts, as the counter told them last. */
  const known = new Map();
  let { open, blocks } = store.state;

  const counter = new UnreadCounter({
    call,
    me: () => store.state.me?.user,
    isBlocked: (user) => store.state.blocks.has(user),
    onStale,
    onCounts(room, counts) {
      if (room === open && known.has(room)) holdWhatWentBack(known.get(room), counts);
      known.set(room, counts);
      store.dispatch({ type: 'read_moved', ...counts, room });
    },
  });

  const unsubscribe = store.subscribe((state, input) => {
    if (state.open !== open) [open, inView, reported, held] = [state.open, new Map(), new Map(), new Set()];
    if (input.type === 'thread_opened' || input.type === 'thread_closed') forgetThreads();
    if (input.type === 'room_loaded') loaded(input.room);
    if (input.type === 'rooms_loaded') input.rooms.forEach(loaded);
    if (input.type === 'room_removed') counter.forget(input.room);
    if (input.type === 'connection_lost') counter.pause();
    if (state.blocks !== blocks) blocksChanged(state.blocks);
  });

  /** The state may have kept a newer room than a stale one. */
  function loaded(room) {
    const kept = store.state.rooms.get(room.room);
    if (kept !== undefined) counter.loaded(room.stale ? kept : room);
  }

  /** Each session has its own read marks. */
  function stop() {
    counter.forget();
    unsubscribe();
  }

  function blocksChanged(now) {
    const isSame = now.size === blocks.size && [...now].every((user) => blocks.has(user));
    blocks = now;
    if (!isSame) counter.recountAll('always').catch(() => {});
  }

  function forgetThreads() {
    for (const places of [inView, reported, held])
      for (const place of places.keys()) if (place !== null) places.delete(place);
  }

  /** On any device. A thread that was not followed had the room's marker. */
  function holdWhatWentBack(before, now) {
    for (const place of [null, store.state.thread?.seq ?? null]) {
      const [from, to] = [markerOf(before, place) ?? roomReadSeq(before), markerOf(now, place)];
      if (to < from) hold(place, to);
      else if (to > from && place === null && to >= (store.state.rooms.get(open)?.last?.seq ?? 0)) held.delete(null);
    }
  }

  function hold(place, read_seq) {
    held.add(place);
    reported.delete(place);
    if (place !== null) return;
    pending.delete(open);
    store.dispatch({ type: 'unread_marked', room: open, read_seq });
  }

  /** Reports what is in view of the open room and thread, if somebody sees it. */
  function markRead() {
    const { connection, timelines, thread } = store.state;
    if (open === null || isOutdated() || connection.state !== 'online') return;
    if (thread !== null && inView.has(thread.seq) && !held.has(thread.seq) && sees('thread'))
      report(open, thread.seq, inView.get(thread.seq));
    const timeline = timelines.get(open);
    if (timeline === undefined || lacksFirstPage(timeline) || held.has(null) || !sees('room')) return;
    if (!timeline.newest || !timeline.following) return reportSoon(open);
    if (timeline.unseen && !isBehind(store.state, open)) store.dispatch({ type: 'end_seen', room: open });
    report(open, null, timeline.through);
  }

  /** The open room, or with `root` its thread, shows the messages up to `seq`. */
  function shown(seq, root = null) {
    inView.set(root, seq);
    markRead();
  }

  function reportSoon(room) {
    if (!inView.has(null)) return;
    const scheduled = pending.has(room);
    pending.set(room, Math.max(inView.get(null), pending.get(room) ?? 0));
    inView.delete(null);
    if (scheduled) return;
    setTimeout(() => {
      if (pending.has(room) && store.state.connection.state === 'online') report(room, null, pending.get(room));
      pending.delete(room);
    }, REPORT_EVERY_MS);
  }

  /** The user jumped past these messages and did not read them. */
  function cancelReadMark(room) {
    pending.delete(room);
    inView.delete(null);
  }

  function report(room, place, seq) {
    const { my, last } = store.state.rooms.get(room) ?? {};
    const sent = room === open ? reported : new Map();
    if (my?.state !== 'joined' || sent.get(place) >= seq) return;
    // Before the upgrade is finished no marker has a version, and threads are read with their room.
    if (place !== null && !known.get(room)?.read_version) return;
    const marker = markerOf(my, place) ?? roomReadSeq(my);
    // Messages that count for nothing are passed too, so that the server need not look at them again and again.
    if (seq <= marker || (my.unread === 0 && !(last?.seq > marker) && !hasEndAfter(room, place, marker))) return;
    sent.set(place, seq);
    const answer = place === null ? readRoom(room, seq) : call('mark_read', { room, seq, thread: place });
    const done = answer.then(
      (mark) => counter.marked(room, mark),
      ({ temporary }) => temporary && sent.delete(place),
    );
    reporting = Promise.all([reporting, done]).then(() => {});
  }

  /** Whether a live message has ended since the marker was set, which may have passed its opening. */
  function hasEndAfter(room, place, marker) {
    const { events = [] } = (place === null ? store.state.timelines.get(room) : store.state.thread) ?? {};
    return events.some(({ live_end_seq }) => live_end_seq > marker);
  }

  /** A node of an older release knows no `scope`, and no threads to leave unread. */
  const readRoom = (room, seq) =>
    call('mark_read', { room, seq, scope: 'room' }).catch((error) => {
      if (error.name !== 'bad_request') throw error;
      return call('mark_read', { room, seq });
    });

  /** Makes a message unread again, with what follows it. */
  async function markUnread(message) {
    const { room, seq } = message;
    const place = isOnlyInThread(message) ? message.thread : null;
    const places = room === open ? held : new Set();
    places.add(place);
    pending.delete(room);
    try {
      await reporting;
      counter.marked(room, await call('mark_unread', { room, seq }));
    } catch (error) {
      places.delete(place);
      throw error;
    }
  }

  /** The same with the newest message of others in a room. Resolves with whether there is one. */
  async function markRoomUnread(room) {
    const { me, blocks: blocked, rooms } = store.state;
    if (unreadInRoom(rooms.get(room)?.my) > 0) return true;
    const counts = (event) =>
      event.kind === 'message' &&
      !(event.deleted || event.imported || isOnlyInThread(event) || event.user === me.user || blocked.has(event.user));
    const message = (await call('history', { room, limit: PAGE })).events.findLast(counts);
    if (message !== undefined) await markUnread(message);
    return message !== undefined;
  }

  /** Reads a room and its threads without looking. */
  async function markAllRead({ room, last_seq }) {
    counter.marked(room, await call('mark_read', { room, seq: last_seq }));
  }

  /** The next connection has begun. What it says of markers is no news unless it has `resumed`. */
  function connected(resumed) {
    reported.clear();
    if (resumed) return void counter.recountAll('if totals differ').catch(() => {});
    counter.forget();
    known.clear();
  }

  return { counter, markRead, shown, cancelReadMark, markUnread, markRoomUnread, markAllRead, connected, stop };
}
