// @ts-check
// For what would wait unseen for a connection: the user must learn at once that it is not done.

import { MadangError } from '../sdk.js';

/** @import { Store } from '../types.js' */

/**
 * Rejects with `offline` unless the page is connected. It waits for the outcome of a try that is under way.
 * @param {Store} store
 */
export async function requireConnection(store) {
  if (store.state.connection.state === 'connecting') await endOfTry(store);
  if (store.state.connection.state !== 'online')
    throw new MadangError({ name: 'offline', message: 'there is no connection', temporary: true });
}

/** After the end of a session, the next connection may be another user's. @type {(store: Store) => Promise<void>} */
const endOfTry = (store) =>
  new Promise((resolve) => {
    const stop = store.subscribe(({ connection }, { type }) => {
      if (connection.state === 'connecting' && type !== 'session_ended') return;
      stop();
      resolve();
    });
  });
