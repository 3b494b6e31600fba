// @ts-check
// The history of secret rooms on this device: pages without a connection, and changes that come without an event.

import { MadangError } from '../sdk.js';
import { isSecretRoom, withFile } from '../state/secret.js';
import { shownMessages } from '../state/secret-history.js';

/** @import { Event, LogPage, PageQuery } from '../sdk.js' */
/** @import { SecretRooms } from '../sdk-secret.js' */
/** @import { Store } from '../types.js' */

/**
 * @param {Store} store
 * @param {{ open(): Promise<SecretRooms> }} device
 * @param {(room: string, events: Event[]) => Promise<Event[]>} reveal
 */
export function createSecretHistory(store, device, reveal) {
  const kept = async () => (await device.open()).kept;
  /** @type {Map<string, number>} Room → the seq that could not be stored. Older ones can be read all the same. */
  const failed = new Map();

  /** @type {(query: PageQuery) => Promise<LogPage | null>} */
  async function stored(query) {
    const { events, more } = await (await kept()).page(query);
    const last = events.at(-1);
    return last ? { events: events.map(withFile), more, stored_seq: last.seq } : null;
  }

  /** @type {(room: string, events: Event[], error: unknown) => void} After each try to decrypt. */
  function noteStorage(room, events, error) {
    const seq = events.at(-1)?.seq ?? 0;
    if (error instanceof MadangError && error.name === 'storage_failed') failed.set(room, seq);
    else if (error === null && seq >= (failed.get(room) ?? Infinity)) failed.clear();
    if (failed.size > 0 !== (store.state.secretStorage === 'failed'))
      store.dispatch({ type: 'secret_storage_changed', problem: failed.size > 0 ? 'failed' : null });
  }

  /** @param {string} room */
  async function revealAgain(room) {
    const before = shownMessages(store.state, room);
    const after = before.length > 0 ? await reveal(room, before) : [];
    const changed = before.flatMap((old, at) =>
      JSON.stringify(old) === JSON.stringify(after[at]) ? [] : [[old, after[at]]],
    );
    if (changed.length > 0) store.dispatch({ type: 'secret_messages_changed', room, changed });
  }

  /** @param {string} room */
  async function countLost(room) {
    const { length } = await (await kept()).lost(room);
    if (room === store.state.open && length !== (store.state.lostMessages.get(room) ?? 0))
      store.dispatch({ type: 'lost_messages_counted', room, length });
  }

  /** The list that the browser has stored has nothing decrypted. The device has it, until the server sends a new list. */
  async function revealStoredList() {
    for (const { room, secret, last } of store.state.rooms.values()) {
      if (!secret || !last || store.state.savedAt_ms === null) continue;
      const [message] = (await stored({ room, after: last.seq - 1, limit: 1 }))?.events ?? [];
      if (message && store.state.savedAt_ms !== null)
        store.dispatch({ type: 'secret_room_known', room, last: message });
    }
  }

  store.subscribe((state, { type, room }) => {
    if (type === 'state_restored') revealStoredList().catch(() => {});
    if (type === 'session_ended') failed.clear();
    if (type === 'secret_history_changed') revealAgain(String(room)).catch(() => {});
    if (type === 'secrets_wanted')
      for (const id of state.rooms.keys()) if (isSecretRoom(state, id)) revealAgain(id).catch(() => {});
    const isDue = type === 'secret_history_changed' || type === 'room_opened' || type === 'secret_status_heard';
    if (isDue && room === state.open && isSecretRoom(state, state.open)) countLost(String(room)).catch(() => {});
  });

  return { kept, stored, noteStorage };
}
