// @ts-check
// Starts the services that only the views of rooms need, so that the login form loads without them.

import { keepLiveTexts } from './live.js';
import { keepNotice } from './notice.js';
import { keepWriterNames } from './writer-names.js';

/**
 * Returns the handler of their pushes.
 * @param {import('../types.js').Store} store
 * @param {import('../types.js').Call} call
 */
export function keepRoomsCurrent(store, call) {
  keepNotice(store, call);
  const receiveProfile = keepWriterNames(store, call);
  const receivePart = keepLiveTexts(store, call);
  return (/** @type {string} */ name, /** @type {never} */ body) => {
    if (name === 'part') receivePart(body);
    if (name === 'profile_changed') void receiveProfile(body);
  };
}
