// Keeps events in the browser, for all its tabs.

import { database, done } from '../indexed-db.js';
import type { EventStorage } from './storage.js';

const STORE = 'records';

/** `name` is that of the database. It holds the events of one user of one cluster. */
export function indexedDbEvents(name = 'madang.events'): EventStorage {
  const attempt = database(name, (db) => db.createObjectStore(STORE));
  return {
    transact: (work) =>
      attempt(async (db) => {
        // What a power cut loses is fetched again.
        const transaction = db.transaction(STORE, 'readwrite', { durability: 'relaxed' });
        const store = transaction.objectStore(STORE);
        const committed = new Promise((resolve, reject) => {
          transaction.oncomplete = resolve;
          transaction.onabort = () => reject(transaction.error);
        });
        const result = work({
          get: (key) => done(store.get(key)),
          set: (key, value) => store.put(value, key),
          delete: (key) => store.delete(key),
          clear: () => store.clear(),
        });
        result.catch(() => transaction.abort()).catch(() => {});
        return (await Promise.all([result, committed]))[0];
      }),
  };
}
