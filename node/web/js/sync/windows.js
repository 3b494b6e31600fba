// @ts-check
// Loads the windows of rooms and threads (state/timeline.js): their first page, pages at both ends, and what they have
// missed. Without a connection the pages are those of the device.

import { fetchPage, MadangError, pageAsOf } from '../sdk.js';
import { placeKey, placesIn, windowOf } from '../state/reading.js';
import { isOnlyInThread } from '../state/thread.js';
import { lacksFirstPage, missedBy, PAGE, WINDOW } from '../state/timeline.js';
import { firstPage, firstReplies, pastVotes } from './first-page.js';

/** @import { PageQuery } from '../sdk.js' */
/** @import { Call, Device, Place, Store, Thread, Timeline } from '../types.js' */
/** @typedef {NonNullable<Timeline['loading']>} Where */

const THREAD_PAGE = 50;

/**
 * @param {Store} store
 * @param {object} parts
 * @param {Device} parts.device
 * @param {Call} parts.call
 * @param {Call} parts.userCall
 * @param {(room: string) => void} parts.foundStale
 * @param {(error: MadangError, action: () => unknown, first?: () => unknown) => void} parts.retryLater
 */
export function createWindows(store, { device, call, userCall, foundStale, retryLater }) {
  /** @type {Map<string, object>} Only the response to the newest request of a place counts. */
  const requests = new Map();
  /** @type {Set<string>} Rooms that catch up, or wait for the time that the server has named. */
  const filling = new Set();
  /** @type {WeakMap<object, Where[]>} Rows → the ends at which the device was asked for more. */
  const tried = new WeakMap();
  const isOnline = () => store.state.connection.state === 'online';

  /** @type {Device['page']} */
  async function current(query) {
    try {
      const page = await pastVotes(device.page, async () => (await call('room', { room: query.room })).last, query);
      if (page.stale) foundStale(query.room);
      return page;
    } catch (error) {
      if (error instanceof MadangError && error.name === 'unavailable') foundStale(query.room);
      throw error;
    }
  }

  /** @type {Device['page']} */
  const stored = (query) => pastVotes(device.stored, async () => store.state.rooms.get(query.room)?.last, query);

  /** @type {(place: Place, source: Device['page']) => import('./first-page.js').Read} */
  const reader = (place, source) => async (bounds) => {
    const query = { ...place, limit: place.thread === undefined ? PAGE : THREAD_PAGE, ...bounds };
    const end = store.state.rooms.get(place.room)?.last_seq ?? 0;
    const page = await source(query);
    return { ...page, asOf: pageAsOf(query, page, end) };
  };

  /** @type {(place: Place, log: Timeline | Thread, where: Where, source: Device['page']) => Promise<object>} */
  async function pageAt(place, log, where, source) {
    const read = reader(place, source);
    if (where === 'older') return read({ before: log.from });
    if (where === 'newer') return read({ after: log.through });
    const my = (where === 'first' && log.opensAt === 'unread' && store.state.rooms.get(place.room)?.my) || null;
    if (!('root' in log)) return where === 'again' ? rowsAgain(read, log) : firstPage(read, my);
    const before = (log.sought?.seq ?? 0) + 1;
    // The root may lie outside the room's window.
    const hasRoot = log.root !== null && log.through === 0;
    const [page, ofRoot] = await Promise.all([
      where === 'again' ? rowsAgain(read, log) : where === 'around' ? read({ before }) : firstReplies(read, my, place),
      hasRoot ? null : reader({ room: place.room }, source)({ after: log.seq - 1, limit: 1 }),
    ]);
    if (ofRoot === null) return page;
    const root = ofRoot.events.find(({ seq }) => seq === log.seq) ?? null;
    return { ...page, root, asOf: Math.min(page.asOf, ofRoot.asOf) };
  }

  /** @type {(place: Place, where?: Where) => Promise<void>} Shows what the device has, without a request. */
  async function restore(place, where = 'first') {
    const log = windowOf(store.state, place);
    if (!log || (where === 'first' && log.through > 0) || !store.state.rooms.has(place.room)) return;
    if (where === 'older' || where === 'newer') {
      if (tried.get(log.events)?.includes(where)) return;
      tried.set(log.events, [...(tried.get(log.events) ?? []), where]);
    }
    const read = (/** @type {Where} */ at) => pageAt(place, log, at, stored).catch(() => null);
    const page = (await read(where)) ?? (where === 'first' ? await read('newest') : null);
    if (page !== null && hasSameEnd(windowOf(store.state, place), log, where))
      store.dispatch({ type: 'page_loaded', ...place, where, ...page, restored: true });
  }

  /** @type {(place: Place, where: Where) => Promise<boolean>} Resolves with whether the window has taken a page. */
  async function request(place, where) {
    const log = windowOf(store.state, place);
    if (log === undefined) return false;
    const [key, own] = [placeKey(place), {}];
    requests.set(key, own);
    const isWanted = () => requests.get(key) === own && windowOf(store.state, place)?.loading === where;
    const failed = (/** @type {unknown} */ error) =>
      isWanted() && store.dispatch({ type: 'page_failed', place, error });
    store.dispatch({ type: 'page_requested', place, where });
    try {
      const page = await pageAt(place, log, where, current);
      const isReplaced = where === 'first' || where === 'newest' || where === 'around';
      if (!isReplaced && !hasSameEnd(windowOf(store.state, place), log, where)) failed(null);
      if (!isWanted()) return false;
      requests.delete(key);
      store.dispatch({ type: 'page_loaded', ...place, where, ...page });
      void fillGap(place.room);
      return true;
    } catch (error) {
      // A room's page counts as loading until the retry, so that scrolling does not ask again.
      const waits = place.thread === undefined && (where === 'older' || where === 'newer');
      if (waits && error instanceof MadangError) retryLater(error, () => failed(error));
      else failed(error);
      if (error instanceof MadangError && error.temporary) await restore(place);
      throw error;
    }
  }

  /** @param {Place} place Loads its first page, unless it has one of this connection's server. */
  async function open(place) {
    if (!isOnline()) return restore(place);
    store.dispatch({ type: 'window_checked', place });
    const log = windowOf(store.state, place);
    if (log?.loading !== 'first' && lacksFirstPage(log)) await request(place, 'first');
  }

  /** @type {(place: Place, where: 'older' | 'newer') => Promise<unknown>} */
  async function extend(place, where) {
    const log = windowOf(store.state, place);
    if (!log?.through || log.loading !== null) return;
    return isOnline() && !log.restored ? request(place, where).catch(() => {}) : restore(place, where);
  }

  /** @type {(room: string, seq: number, target?: number | null, how?: object) => Promise<void>} `target` is a reply to show. */
  async function openThread(room, seq, target = null, how = {}) {
    const place = { room, thread: seq };
    if (windowOf(store.state, place) === undefined) store.dispatch({ type: 'thread_opened', room, seq, ...how });
    if (target !== null) store.dispatch({ type: 'thread_reply_sought', room, seq, target });
    await open(place).catch(() => {});
    const { thread } = store.state;
    if (thread?.sought?.seq === target && !thread.events.some((event) => event.seq === target))
      await (isOnline() ? request : restore)(place, 'around').catch(() => {});
  }

  /**
   * Replaces the window by a page around one message. If it stands only in its thread, this returns it instead.
   * @param {string} room
   * @param {number} seq
   */
  async function loadAround(room, seq) {
    const offline = (/** @type {PageQuery} */ query) =>
      device.stored(query).catch(() => fetchPage(/** @type {never} */ (userCall), query));
    const page = await reader({ room }, (query) =>
      current(query).catch((error) => (error.name === 'offline' ? offline(query) : Promise.reject(error))),
    )({ around: seq });
    const message = page.events.find((event) => event.seq === seq);
    if (message?.kind === 'message' && isOnlyInThread(message)) return message;
    store.dispatch({ type: 'page_loaded', room, where: 'around', ...page, restored: !isOnline() });
    void fillGap(room);
    return null;
  }

  /** @type {(room: string, force?: boolean) => Promise<void>} Loads the events that the windows of a room have missed. */
  async function fillGap(room, force = false) {
    if (filling.has(room)) return;
    filling.add(room);
    try {
      for (; ; force = false) {
        const place = placesIn(store.state, room).find((each) => force || missedBy(store.state, each) > 0);
        if (place === undefined || !(await catchUp(place))) break;
      }
    } catch (error) {
      // Otherwise the connection is lost, or the user is no longer a member. The next connect comes back here if need be.
      if (error instanceof MadangError && error.temporary && error.name !== 'offline')
        return retryLater(
          error,
          () => fillGap(room),
          () => filling.delete(room),
        );
    }
    filling.delete(room);
  }

  /** @param {Place} place Takes one step, and resolves with whether that has brought something. */
  async function catchUp(place) {
    const log = windowOf(store.state, place);
    if (log === undefined || lacksFirstPage(log)) return false;
    // After a long absence a user at the end gets the newest page. Others keep their place.
    if (missedBy(store.state, place) > WINDOW) {
      const isAtEnd = log.newest && log.following && !log.unseen;
      if (isAtEnd || !log.newest || 'root' in log)
        return (
          (await request(place, isAtEnd ? 'newest' : 'again')) && windowOf(store.state, place)?.applied !== log.applied
        );
    }
    const { events } = await current({ room: place.room, after: log.applied, limit: PAGE });
    store.dispatch({ type: 'page_loaded', room: place.room, where: 'missed', after: log.applied, events });
    return events.length > 0;
  }

  return { restore, open, extend, openThread, loadAround, fillGap };
}

/** @type {(now: Timeline | undefined, before: Timeline, where: Where) => boolean} Whether a page still fits its window. */
const hasSameEnd = (now, before, where) =>
  now?.opensAt === before.opensAt &&
  (where === 'newer' || now.from === before.from) &&
  (where === 'older' || now.through === before.through);

/**
 * The rows of a window as they are now.
 * @param {import('./first-page.js').Read} read
 * @param {Timeline} log
 */
async function rowsAgain(read, { events: rows, from }) {
  const page = await read({ after: from - 1 });
  for (const { seq } of rows)
    if (page.more && seq > (page.events.at(-1)?.seq ?? 0)) {
      const next = await read({ after: seq - 1 });
      [page.events, page.more] = [[...page.events, ...next.events], next.more];
    }
  return page;
}
