// Keeps a device's secrets in the browser, for all its tabs.

import { database } from '../indexed-db.js';
import { refusal } from './errors.js';
import { asJson, fromJson, guardFailed, type SecretStorage } from './storage.js';

const STORE = 'records';

/**
 * `name` is that of the database. Applications of one origin that speak to different clusters need different names.
 * Throws `unsupported` without IndexedDB or Web Locks, as on a page that is not served by HTTPS.
 */
export function indexedDbSecrets(name = 'madang-secret'): SecretStorage {
  const locks = globalThis.navigator?.locks;
  if (locks === undefined || globalThis.indexedDB === undefined)
    throw refusal('unsupported', 'secret rooms need IndexedDB and Web Locks: use a current browser, and HTTPS');
  const withDatabase = database(name, (db) => db.createObjectStore(STORE));

  /** `work` makes the requests of one transaction. What it returns is called when that is complete. */
  const attempt = <T>(mode: IDBTransactionMode, work: (store: IDBObjectStore) => () => T): Promise<T> =>
    withDatabase(async (db) => {
      // Without `strict` a power cut could bring back a key that was used.
      const transaction = db.transaction(STORE, mode, { durability: 'strict' });
      const result = work(transaction.objectStore(STORE));
      await new Promise((resolve, reject) => {
        transaction.oncomplete = resolve;
        transaction.onabort = () => reject(transaction.error ?? new Error('the transaction was aborted'));
      });
      return result();
    });

  return {
    get: (key) =>
      attempt('readonly', (store) => {
        const found = store.get(key);
        return () => fromJson(found.result);
      }),
    list: (prefix) =>
      attempt('readonly', (store) => {
        const range = IDBKeyRange.bound(prefix, `${prefix}\uffff`);
        const [keys, values] = [store.getAllKeys(range), store.getAll(range)];
        return () => keys.result.map((key, at): [string, unknown] => [String(key), fromJson(values.result[at])]);
      }),
    async write(changes, guard) {
      const texts = asJson(changes);
      const isWritten = await attempt('readwrite', (store) => {
        const found = store.get(guard?.[0] ?? '');
        const holds = () => guard === undefined || fromJson(found.result) === guard[1];
        // An exception in a handler aborts the transaction.
        found.onsuccess = () => {
          if (!holds()) return;
          for (const [key, json] of texts) {
            if (json === null) store.delete(key);
            else store.put(json, key);
          }
        };
        return holds;
      });
      if (!isWritten) throw guardFailed();
    },
    lock: async (lock, work) => await locks.request(`${name} ${lock}`, () => work()),
  };
}
