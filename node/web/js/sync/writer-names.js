// @ts-check
// No push tells of a new name or picture. So the page reads the profile of who writes in the open room again.

import { SYSTEM } from '../state/profiles.js';

/** @import { Event } from '../sdk.js' */
/** @import { Call, Store } from '../types.js' */

/** A profile is read at most this often. */
const FRESH_MS = 60_000;
/** All members of a room ask, so each waits this long for each member between two reads. */
const PAUSE_PER_MEMBER_MS = 100;

/**
 * @param {Store} store
 * @param {Call} call
 */
export function keepWriterNames(store, call) {
  /** Who has written since their profile was read. @type {Set<string>} */
  const due = new Set();
  /** Whose profile was read a short time ago. @type {Set<string>} */
  const fresh = new Set();
  let isPausing = false;

  function readNext() {
    const user = isPausing ? undefined : [...due].find((writer) => !fresh.has(writer));
    if (user === undefined) return;
    const { open, rooms } = store.state;
    const pause_ms = (rooms.get(open ?? '')?.members ?? 1) * PAUSE_PER_MEMBER_MS;
    const delay_ms = pause_ms * Math.random();
    isPausing = true;
    setTimeout(() => due.delete(user) && read(user).catch(() => {}), delay_ms);
    setTimeout(() => {
      isPausing = false;
      readNext();
    }, pause_ms);
  }

  /** @param {string} user */
  async function read(user) {
    fresh.add(user);
    setTimeout(() => {
      fresh.delete(user);
      readNext();
    }, FRESH_MS);
    const profile = await call('profile', { user });
    const { names, pictures } = store.state;
    // Other names draw all rows again.
    const isSame = names.get(user) === profile.display_name && pictures.get(user) === (profile.picture ?? undefined);
    if (names.has(user) && !isSame) store.dispatch({ type: 'names_loaded', profiles: [profile] });
  }

  store.subscribe(({ open, names, me }, input) => {
    // A room that opens loads its members.
    if (input.type === 'room_opened' || input.type === 'session_ended') due.clear();
    if (input.type !== 'event_heard') return;
    const { kind, room, user } = /** @type {Event} */ (input.event);
    if (kind !== 'message' || room !== open || !names.has(user) || user === SYSTEM || user === me?.user) return;
    due.add(user);
    readNext();
  });
}
