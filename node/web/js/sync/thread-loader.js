// @ts-check
// Loads the open thread: the page with its first unread reply, pages at both ends, and what it has missed.

import { markerOf, unreadAt } from '../state/reading.js';

/** @import { Call, Store, Thread } from '../types.js' */

const PAGE = 50;

/**
 * @param {Store} store
 * @param {Call} call
 */
export function createThreadLoader(store, call) {
  /** Only the response to the newest request counts. */
  let requests = 0;

  /**
   * @param {string} room
   * @param {number} seq
   * @param {number | null} target A reply to show.
   * @param {{ unasked?: boolean }} how `unasked`: the page opens it by itself.
   */
  async function open(room, seq, target = null, how = {}) {
    const isOpen = store.state.thread?.room === room && store.state.thread.seq === seq;
    if (!isOpen) store.dispatch({ type: 'thread_opened', room, seq, ...how });
    if (target !== null) store.dispatch({ type: 'thread_reply_sought', room, seq, target });
    if (!isOpen) await read('first');
    const { thread } = store.state;
    if (thread?.sought?.seq === target && !thread.events.some((event) => event.seq === target)) await read('sought');
  }

  /**
   * The root message may lie outside the room's window.
   * @param {Thread} thread
   */
  async function readRoot({ room, seq }) {
    const { events } = await call('history', { room, around: seq, limit: 3 });
    const root = events.find((event) => event.seq === seq);
    if (root) store.dispatch({ type: 'thread_root_loaded', root });
  }

  /**
   * @param {Thread} thread
   * @param {NonNullable<Thread['loading']>} where
   */
  async function pageOf({ room, seq, events, through, sought }, where) {
    const page = (bounds = {}) => call('thread', { room, seq, limit: PAGE, ...bounds });
    if (where === 'older') return page({ before: events[0]?.seq });
    if (where === 'newer') return page({ after: through });
    if (where === 'sought') return page({ before: (sought?.seq ?? 0) + 1 });
    const newest = await page();
    const place = { room, thread: seq };
    const after = markerOf(store.state.rooms.get(room)?.my, place);
    const lacksUnread = newest.more && unreadAt(store.state, place) > 0 && (newest.events[0]?.seq ?? 0) > after;
    return where === 'first' && lacksUnread ? { ...(await page({ after })), after } : newest;
  }

  /** @param {NonNullable<Thread['loading']>} where */
  async function read(where) {
    const { thread } = store.state;
    if (thread === null || thread.loading === where) return;
    const { room, seq } = thread;
    const request = ++requests;
    store.dispatch({ type: 'thread_page_requested', room, seq, where });
    try {
      const [page] = await Promise.all([pageOf(thread, where), thread.root === null && readRoot(thread)]);
      if (request === requests) store.dispatch({ type: 'thread_page_loaded', room, seq, where, ...page });
    } catch (error) {
      if (request === requests) store.dispatch({ type: 'thread_page_failed', room, seq, error });
    }
  }

  /** Loads what the window lacks, and keeps the user's place in it. */
  function refresh() {
    const { thread } = store.state;
    return read(thread?.through === 0 ? 'first' : thread?.newest ? 'missed' : 'newer');
  }

  store.subscribe(({ thread, connection }, { type }) => {
    if (thread === null || connection.state !== 'online') return;
    if (type === 'connection_changed' || (thread.behind && thread.loading === null && thread.error === null))
      void refresh();
  });

  return { open, close: () => store.dispatch({ type: 'thread_closed' }), read, refresh };
}
