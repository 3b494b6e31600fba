// @ts-check
// Reports what the user has read, so that all devices know and the room opens there. Also keeps the unread counts of the
// state current.
//
// One rule holds for rooms and threads: read is what was on a screen that somebody attended, without a gap from the
// marker on. Who goes to the end reads all, unless the page has taken them there (`skipped`).

import { unreadMarks } from '../browser-storage.js';
import { host } from '../host.js';
import { UnreadCounter } from '../sdk.js';
import { isPreviewed } from '../state/permissions.js';
import { markerOf, openPlaces, placeKey, unreadAt, windowOf } from '../state/reading.js';
import { followedThread } from '../state/rooms.js';
import { isOnlyInThread } from '../state/thread.js';
import { isBehind, PAGE } from '../state/timeline.js';

/** @import { Call, Input, Place, State, Store } from '../types.js' */
/** @import { Event, EventMessage, MadangError, ReadMark, Room } from '../sdk.js' */

/**
 * What a view shows: the messages up to `through`. `above` is the last message of others that has passed its upper edge.
 * @typedef {{ above: number, through: number, isEnd: boolean }} Sight
 */
/**
 * `seen` is how far the user has read, and `sent` how far the server was told. `waits` while a timer holds that back.
 * @typedef {{ place: Place, seen: number, sent: number, sight: Sight | null, waits: boolean }} Progress
 */

/** While the user scrolls through older messages, the marker moves this often. The server writes each move to disk. */
const REPORT_EVERY_MS = 1_500;

/**
 * @param {Store} store
 * @param {Call} call Its changes of markers wait for the connection, and keep their order (sync/waiting.js).
 * @param {object} options
 * @param {() => boolean} options.isOutdated Whether the state is older than the connection, after a reconnect.
 * @param {(part: 'room' | 'thread') => boolean} options.sees Whether somebody sees that part now.
 * @param {() => void} options.onStale Counts may be outdated.
 * @param {(room: string) => void} options.onUnlisted A room that the page has not loaded has unread messages.
 */
export function createReadMarks(store, call, { isOutdated, sees, onStale, onUnlisted }) {
  /** @type {Map<string, Progress>} Of the open places, and of those that are yet to be reported. */
  const progress = new Map();
  /** @type {Set<string>} Places that are being marked as unread. */
  const marking = new Set();
  /** @type {Map<string, ReadMark>} Room id → its counts, as the counter told them last. */
  const known = new Map();
  let before = store.state;

  const counter = new UnreadCounter({
    call: /** @type {ConstructorParameters<typeof UnreadCounter>[0]['call']} */ (call),
    me: () => store.state.me?.user ?? '',
    isBlocked: (user) => store.state.blocks.has(user),
    onStale,
    onUnlisted,
    onCounts(room, counts) {
      // On any device.
      for (const place of openPlaces(store.state).filter((open) => open.room === room)) {
        if (isMarkedUnread(place, known.get(room), counts)) hold(place, markerOf(counts, place));
        else moveLine(place, markerOf(counts, place));
      }
      known.set(room, counts);
      store.dispatch({ type: 'read_moved', ...counts, room });
    },
  });

  const unsubscribe = store.subscribe((state, input) => {
    const old = before;
    before = state;
    if (input.type === 'room_loaded') loaded(/** @type {Room} */ (input.room));
    if (input.type === 'rooms_loaded') /** @type {Room[]} */ (input.rooms).forEach(loaded);
    if (input.type === 'room_removed') counter.forget(String(input.room));
    if (input.type === 'connection_lost') counter.pause();
    if (input.type === 'room_chosen') release({ room: String(input.room) });
    if (input.type === 'session_ended') unreadMarks.forget();
    if (state.blocks !== old.blocks && !isSame(state.blocks, old.blocks)) recount('always');
    for (const place of openPlaces(state)) follow(place, old, input);
  });

  /** @param {'always' | 'after a break'} when */
  function recount(when) {
    // Without a connection, the next one counts.
    counter
      .recountAll(when)
      .catch((/** @type {MadangError} */ { temporary, name }) => temporary && name !== 'offline' && onStale());
  }

  /** @type {(place: Place) => boolean} */
  const isSeen = (place) => sees(place.thread === undefined ? 'room' : 'thread');
  /** @type {(place: Place) => number} */
  const marker = (place) => markerOf(store.state.rooms.get(place.room)?.my, place);
  /** @type {(place: Place) => number} The marker, as it will be when the server has heard all. */
  const readSeq = (place) => Math.max(marker(place), progress.get(placeKey(place))?.seen ?? 0);

  /** @param {Place} place */
  function progressOf(place) {
    const own = progress.get(placeKey(place)) ?? { place, seen: 0, sent: 0, sight: null, waits: false };
    progress.set(placeKey(place), own);
    return own;
  }

  /**
   * The state may have kept a newer room than a stale one.
   * @param {Room} room
   */
  function loaded(room) {
    const kept = store.state.rooms.get(room.room);
    if (kept !== undefined) counter.loaded(room.stale ? kept : room);
  }

  /**
   * Notices that the user has chosen an open place, and messages that arrive there while nobody looks.
   * @param {Place} place
   * @param {State} old
   * @param {Input} input
   */
  function follow(place, old, input) {
    if (!openPlaces(old).some((each) => placeKey(each) === placeKey(place))) {
      cancel(place);
      // Before the user is known, the page opens what its address names.
      if (!input.unasked && old.me !== null) release(place);
      return;
    }
    const [known, log] = [windowOf(old, place), windowOf(store.state, place)];
    if (!known?.through || !log?.following || log.through <= known.through || input.where === 'first') return;
    const isNews = (/** @type {Event} */ event) => event.seq > known.through && isOfOthers(event);
    const isOffScreen = host?.band ? !(host.isInSight && progressOf(place).sight?.isEnd) : false;
    if (!log.events.some(isNews) || (isSeen(place) && !isOffScreen) || isPreviewed(store.state, place.room)) return;
    // A page in sight follows the end, as on a second screen. A hidden one waits at the first new message.
    const divider = log.unseen ? log.divider : readSeq(place);
    store.dispatch({ type: 'unread_skipped', place, divider, unseen: document.hidden || isOffScreen });
  }

  /** @type {(event: Event) => boolean} */
  const isOfOthers = (event) => event.kind === 'message' && event.user !== store.state.me?.user;

  /**
   * What was marked as unread stays so until the user chooses its place, writes there, or reads it on another device.
   * @param {Place} place
   */
  const isHeld = (place) => marking.has(placeKey(place)) || unreadMarks.read(placeKey(place)) === marker(place);

  /** @param {Place} place */
  function release(place) {
    if (unreadMarks.read(placeKey(place)) !== null) unreadMarks.write(placeKey(place), null);
  }

  /**
   * @param {Place} place
   * @param {number} divider
   */
  function hold(place, divider) {
    unreadMarks.write(placeKey(place), divider);
    Object.assign(progressOf(place), { seen: 0, sent: 0 });
    store.dispatch({ type: 'unread_marked', place, divider });
  }

  /**
   * The line above messages that nobody has seen here follows what another device reads.
   * @param {Place} place
   * @param {number} divider
   */
  function moveLine(place, divider) {
    const log = windowOf(store.state, place);
    if (log === undefined || log.divider === null) return;
    // At the end all is seen, and the marker also moves by what the user sends.
    if (log.following && !log.unseen && !log.skipped) return;
    if (divider > Math.max(log.divider, progressOf(place).seen))
      store.dispatch({ type: 'unread_marked', place, divider });
  }

  /** Reads what is in view of the open room and thread, and tells the server all that it has yet to hear. */
  function markRead() {
    const open = openPlaces(store.state);
    for (const place of open) look(place);
    if (isOutdated() && store.state.connection.state === 'online') return;
    for (const [key, own] of progress) {
      if (own.seen > own.sent && !own.waits) report(own);
      else if (!own.waits && !open.some((place) => placeKey(place) === key)) progress.delete(key);
    }
  }

  /** @param {Place} place */
  function look(place) {
    const { state } = store;
    const log = windowOf(state, place);
    // What the browser has kept is read only if nothing newer can come.
    if (!log?.through || ('restored' in log && log.restored && state.connection.state !== 'waiting')) return;
    const own = progressOf(place);
    const { sight } = own;
    const readsAll = log.newest && log.following && !log.skipped && !log.unseen && !host?.band;
    if (!readsAll && (sight === null || sight.above > readSeq(place))) return;
    const isEnd = readsAll || sight?.isEnd === true;
    const through = readsAll ? log.through : (sight?.through ?? 0);
    const hasNews = through > own.seen || (isEnd && (own.waits || !readsAll));
    if (!hasNews || isHeld(place) || !isSeen(place)) return;
    own.seen = Math.max(own.seen, through);
    if (isEnd) own.waits = false;
    else wait(own);
    const isCurrent = state.connection.state === 'online' && !isOutdated() && !isBehind(state, place.room);
    if (isEnd && isCurrent && through >= log.through) store.dispatch({ type: 'end_seen', place });
  }

  /** @param {Progress} own */
  function wait(own) {
    if (own.waits) return;
    own.waits = true;
    setTimeout(() => {
      own.waits = false;
      markRead();
    }, REPORT_EVERY_MS);
  }

  /**
   * @param {Place} place
   * @param {Sight | null} sight
   */
  function shown(place, sight) {
    progressOf(place).sight = sight;
    markRead();
  }

  /**
   * The view has only passed through what it showed last.
   * @param {Place} place
   */
  function cancel(place) {
    const own = progressOf(place);
    own.sight = null;
    if (own.waits && store.state.connection.state === 'online') own.seen = own.sent;
  }

  /**
   * The page is about to move the view, past whatever is unread. Returns whether there is any that was not shown.
   * @param {Place} place
   */
  function skip(place) {
    const log = windowOf(store.state, place);
    const divider = readSeq(place);
    const isAtEnd = log?.newest && log.following && !log.skipped && !host?.band;
    const isAllSeen = log?.newest && log.through > 0 && log.through <= divider;
    if (unreadAt(store.state, place) === 0 || isAtEnd || isAllSeen) return false;
    progressOf(place).sight = null;
    store.dispatch({ type: 'unread_skipped', place, divider });
    return true;
  }

  /**
   * The user writes. Returns the fields of `send` that keep unread what was not shown, or may come before it is sent.
   * @param {string} room
   * @param {{ thread?: number, reply?: number }} fields
   */
  function sending(room, { thread, reply }) {
    const place = thread === undefined ? { room } : { room, thread };
    release(place);
    const passesRoom = thread !== undefined && reply === thread && unreadAt(store.state, { room }) > 0;
    const keeps = skip(place) || passesRoom || store.state.connection.state !== 'online';
    // Nodes from before sections refuse the field, and a refusal would disturb the order of the messages.
    return keeps && store.state.sections !== null ? { keep_unread: true } : {};
  }

  /**
   * The user does without the unread messages of a place.
   * @param {Place} place
   */
  function readAll(place) {
    release(place);
    const own = progressOf(place);
    own.seen = Math.max(own.seen, store.state.rooms.get(place.room)?.last_seq ?? 0);
    own.waits = false;
    store.dispatch({ type: 'end_seen', place });
    markRead();
  }

  /** @param {Progress} own */
  function report(own) {
    const { place, seen: seq, sent } = own;
    const { room, thread } = place;
    const { my, last } = store.state.rooms.get(room) ?? {};
    const canMark = my?.state === 'joined';
    const from = marker(place);
    // Messages that count for nothing are passed too, so that the server need not look at them again and again.
    const isNeeded = seq > from && (my?.unread !== 0 || (last?.seq ?? 0) > from || hasEndAfter(place, from));
    if (!canMark || !isNeeded) {
      if (windowOf(store.state, place) === undefined || room !== store.state.open) own.sent = seq;
      return;
    }
    own.sent = seq;
    call('mark_read', thread === undefined ? { room, seq, scope: 'room' } : { room, seq, thread }).then(
      (mark) => counter.marked(room, mark),
      (/** @type {MadangError} */ { temporary }) => {
        if (!temporary || own.seen < seq) return;
        own.sent = sent;
        if (!progress.has(placeKey(place))) progress.set(placeKey(place), own);
      },
    );
  }

  /** @type {(place: Place, seq: number) => boolean} Whether a live message has ended since the marker passed its opening. */
  const hasEndAfter = (place, seq) =>
    windowOf(store.state, place)?.events.some((event) => event.kind === 'message' && (event.live_end_seq ?? 0) > seq) ??
    false;

  /**
   * Makes a message unread again, with what follows it.
   * @param {EventMessage} message
   */
  async function markUnread(message) {
    const { room, seq, thread } = message;
    const place = thread !== undefined && isOnlyInThread(message) ? { room, thread } : { room };
    marking.add(placeKey(place));
    Object.assign(progressOf(place), { seen: 0, sent: 0 });
    try {
      counter.marked(room, await call('mark_unread', { room, seq }));
      hold(place, marker(place));
    } finally {
      marking.delete(placeKey(place));
    }
  }

  /**
   * The same with the newest message of others in a room. Resolves with whether there is one.
   * @param {string} room
   */
  async function markRoomUnread(room) {
    if (unreadAt(store.state, { room }) > 0) return true;
    const message = (await call('history', { room, limit: PAGE })).events
      .filter((event) => event.kind === 'message')
      .filter((event) => !(event.deleted || event.imported || store.state.blocks.has(event.user)))
      .findLast((event) => isOfOthers(event) && !isOnlyInThread(event));
    if (message !== undefined) await markUnread(message);
    return message !== undefined;
  }

  /**
   * Reads a room and its threads without looking.
   * @param {Room} room
   */
  async function markAllRead({ room, last_seq }) {
    counter.marked(room, await call('mark_read', { room, seq: last_seq }));
  }

  /** @type {(room: string, seq: number, follows: boolean) => Promise<void>} */
  async function setFollowed(room, seq, follows) {
    counter.marked(room, await call(follows ? 'follow_thread' : 'unfollow_thread', { room, seq }));
  }

  /**
   * The next connection has begun. What it says of markers is no news unless it has `resumed`.
   * @param {boolean} resumed
   */
  function connected(resumed) {
    if (resumed) return recount('after a break');
    counter.forget();
    known.clear();
  }

  /** Each session has its own read marks. */
  function stop() {
    progress.clear();
    counter.forget();
    unsubscribe();
  }

  return {
    counter,
    markRead,
    shown,
    readSeq,
    skip,
    sending,
    readAll,
    isHeld,
    release,
    cancelReadMark: (/** @type {string} */ room) => cancel({ room }),
    markUnread,
    markRoomUnread,
    markAllRead,
    setFollowed,
    connected,
    stop,
  };
}

/**
 * Whether the marker of a place has moved back. An unfollowed thread only falls back to the room's marker.
 * @param {Place} place
 * @param {ReadMark | undefined} before
 * @param {ReadMark} now
 */
function isMarkedUnread(place, before, now) {
  const isUnfollowed = followedThread(before, place.thread) && !followedThread(now, place.thread);
  return !isUnfollowed && markerOf(now, place) < markerOf(before, place);
}

/** @type {(a: ReadonlySet<string>, b: ReadonlySet<string>) => boolean} */
const isSame = (a, b) => a.size === b.size && [...a].every((each) => b.has(each));
