// @ts-check
// Loads the messages that replies quote, where no window has them.

import { quotedAt } from '../state/quotes.js';

/** @import { Call, Store } from '../types.js' */

/**
 * Returns `request(seq)`.
 * @param {Store} store
 * @param {Call} call
 * @param {string} room
 */
export function createQuoteLoader(store, call, room) {
  /** @type {Set<number>} */
  const loading = new Set();
  /** @type {Set<string>} Expired, refused, or not on the device. Their quotes stay "Earlier message". */
  const missing = new Set();
  const keyOf = (/** @type {number} */ seq) => `${seq} ${store.state.connection.state === 'online'}`;

  /** One is loaded at a time. */
  let queue = Promise.resolve();

  /** @param {number} seq */
  async function load(seq) {
    const page = await call('history', { room, after: seq - 1, limit: 1 }).catch(() => null);
    const message = page?.events.find((event) => event.seq === seq && event.kind === 'message');
    loading.delete(seq);
    if (message !== undefined) return store.dispatch({ type: 'quote_loaded', message });
    missing.add(keyOf(seq));
  }

  return (/** @type {number} */ seq) => {
    const isKnown = loading.has(seq) || missing.has(keyOf(seq)) || quotedAt(store.state, room, seq) !== undefined;
    if (isKnown || store.state.connection.state === 'connecting') return;
    loading.add(seq);
    queue = queue.then(() => load(seq));
  };
}
