// @ts-check
// Reads profiles again: those that the server says have changed, and of who writes in the open room or leaves it, since large
// rooms get no such push.

import { SYSTEM } from '../state/profiles.js';

/** @import { Event } from '../sdk.js' */
/** @import { Call, Store } from '../types.js' */

/** A profile is read at most this often. */
const FRESH_MS = 60_000;
/** All members of a room ask, so each waits this long for each member between two reads. */
const PAUSE_PER_MEMBER_MS = 100;

/**
 * Returns the handler of the push `profile_changed`.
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
    if (names.has(user) && (!isSame || profile.deleted)) store.dispatch({ type: 'names_loaded', profiles: [profile] });
  }

  async function readOwn() {
    const [profile, { me }] = [await call('me'), store.state];
    const isSame = profile.display_name === me?.display_name && profile.picture === me.picture;
    if (profile.user === me?.user && !isSame) store.dispatch({ type: 'me_loaded', profile });
  }

  store.subscribe(({ open, rooms, names, me }, input) => {
    // The push that the other user of a direct room has deleted the account can be lost.
    const peer = input.type === 'send_failed' && rooms.get(/** @type {string} */ (input.room))?.peer;
    if (peer) read(peer.user).catch(() => {});
    // A room that opens loads its members.
    if (input.type === 'room_opened' || input.type === 'session_ended') due.clear();
    if (input.type !== 'event_heard') return;
    const { kind, room, user } = /** @type {Event} */ (input.event);
    if (room !== open || !names.has(user) || user === SYSTEM || user === me?.user) return;
    // A deleted account leaves its rooms.
    if (kind === 'left') fresh.delete(user);
    else if (kind !== 'message') return;
    due.add(user);
    readNext();
  });

  /** Whose profile has changed. They are read one at a time. @type {Set<string>} */
  const changed = new Set();
  let isReading = false;

  return async (/** @type {{ user: string }} */ push) => {
    if (store.state.names.has(push.user)) changed.add(push.user);
    if (isReading) return;
    isReading = true;
    for (const user of changed) {
      changed.delete(user);
      await (user === store.state.me?.user ? readOwn() : read(user)).catch(() => {});
    }
    isReading = false;
  };
}
