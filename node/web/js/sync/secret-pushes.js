// @ts-check
// Holds the pushes of a secret room until its events are decrypted, so that they keep their order. Other rooms do not wait.

/** @import { Event } from '../sdk.js' */
/** @import { Store } from '../types.js' */
/** @typedef {{ name: string, body: unknown }} Push */

/** Beyond this many waiting pushes, events are dropped. The page then finds a gap, and reads it from the history. */
export const HELD_MAX = 1_000;
const RETRY_MS = 1_500;

/**
 * Returns the function that takes each push.
 * @param {Store} store
 * @param {{ isEncrypted(event: Event): boolean, reveal(room: string, events: Event[]): Promise<Event[]>,
 *   deliver(name: string, body: unknown): void }} parts
 */
export function createOrderedPushes(store, { isEncrypted, reveal, deliver }) {
  /** @type {Map<string, Push[]>} */
  const held = new Map();

  /** @type {(room: string, queue: Push[]) => Promise<void>} */
  async function drain(room, queue) {
    while (held.get(room) === queue && queue.length > 0) {
      const batch = [...queue];
      const events = batch.filter(({ name }) => name === 'event').map(({ body }) => /** @type {Event} */ (body));
      const shown = events.length === 0 ? [] : await reveal(room, events).catch(() => null);
      if (shown === null) await new Promise((done) => setTimeout(done, RETRY_MS));
      else if (held.get(room) === queue)
        for (const { name, body } of queue.splice(0, batch.length)) pass(name, name === 'event' ? shown.shift() : body);
    }
    if (held.get(room) === queue) held.delete(room);
  }

  /** @type {(name: string, body: unknown) => void} A handler that fails must not stop the room. */
  function pass(name, body) {
    try {
      deliver(name, body);
    } catch (error) {
      reportError(error);
    }
  }

  store.subscribe((_, { type }) => {
    if (type === 'session_started' || type === 'session_ended') held.clear();
  });

  return (/** @type {string} */ name, /** @type {unknown} */ body) => {
    const { room = '', seq = 0 } = /** @type {Partial<Event>} */ (body ?? {});
    // Nothing of a room that is gone needs to be read.
    if (name === 'room_removed') held.delete(room);
    const queue = held.get(room);
    if (queue === undefined) {
      if (name !== 'event' || !isEncrypted(/** @type {Event} */ (body))) return deliver(name, body);
      const first = [{ name, body }];
      held.set(room, first);
      return void drain(room, first);
    }
    if (queue.length < HELD_MAX) queue.push({ name, body });
    else if (name === 'event') queue[HELD_MAX] = { name: 'head', body: { room, last_seq: seq } };
    else deliver(name, body);
  };
}
