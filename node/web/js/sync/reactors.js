// @ts-check
// Finds out which of the reactions that are drawn come from blocked people (state/without-blocked.js). A message has only totals.

import { blockedCount, REACTORS_MAX } from '../state/without-blocked.js';
import { despiteOverload } from './overload.js';

/** @import { EventMessage, ReactionCount } from '../sdk.js' */
/** @import { Call, Store } from '../types.js' */

/**
 * Returns `request(message)`.
 * @param {Store} store
 * @param {Call} call
 */
export function createReactorLoader(store, call) {
  /** @type {Set<string>} */
  const loading = new Set();
  /** One is loaded at a time. */
  let queue = Promise.resolve();

  /** @type {(message: EventMessage, reaction: ReactionCount) => Promise<void>} */
  async function load({ room, seq }, { emoji, count }) {
    if (store.state.open !== room) return;
    const { reactions } = await despiteOverload(() => call('reactions', { room, seq, emoji, limit: REACTORS_MAX }));
    const users = reactions.map((/** @type {{ user: string }} */ { user }) => user);
    store.dispatch({ type: 'reactors_loaded', room, seq, emoji, count, users });
  }

  return (/** @type {EventMessage} */ message) => {
    const { state } = store;
    if (state.connection.state !== 'online' || state.rooms.get(message.room)?.my?.state !== 'joined') return;
    for (const reaction of message.reactions ?? []) {
      const key = `${message.seq} ${reaction.emoji}`;
      if (loading.has(key) || blockedCount(state, message, reaction) !== undefined) continue;
      loading.add(key);
      // After a failure the next drawing asks again.
      queue = queue.then(() => load(message, reaction).catch(() => {})).then(() => void loading.delete(key));
    }
  };
}
