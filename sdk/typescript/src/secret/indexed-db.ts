// Keeps a device's secrets in the browser, for all its tabs.

import { MadangError } from '../errors.js';
import { asJson, fromJson, guardFailed, type SecretStorage } from './storage.js';

const STORE = 'records';

/**
 * `name` is that of the database. Applications of one origin that speak to different clusters need different names.
 * Throws `unsupported` without IndexedDB or Web Locks, as on a page that is not served by HTTPS.
 */
export function indexedDbSecrets(name = 'madang-secret'): SecretStorage {
  const locks = globalThis.navigator?.locks;
  if (locks === undefined || globalThis.indexedDB === undefined) {
    const message = 'secret rooms need IndexedDB and Web Locks: use a current browser, and HTTPS';
    throw new MadangError({ name: 'unsupported', message });
  }
  let opened: Promise<IDBDatabase> | undefined;

  function open(): Promise<IDBDatabase> {
    const connection = openDatabase(name).then((db) => {
      // An open connection would hold up the deletion of the database.
      db.onclose = db.onversionchange = () => drop(connection);
      return db;
    });
    return connection;
  }

  function drop(connection: Promise<IDBDatabase>): void {
    if (opened === connection) opened = undefined;
    connection.then((db) => db.close()).catch(() => {});
  }

  /** `work` makes the requests of one transaction. What it returns is called when that is complete. */
  async function once<T>(mode: IDBTransactionMode, work: (store: IDBObjectStore) => () => T): Promise<T> {
    opened ??= open();
    const connection = opened;
    try {
      // Without `strict` a power cut could bring back a key that was used.
      const transaction = (await connection).transaction(STORE, mode, { durability: 'strict' });
      const result = work(transaction.objectStore(STORE));
      await new Promise((resolve, reject) => {
        transaction.oncomplete = resolve;
        transaction.onabort = () => reject(transaction.error ?? new Error('the transaction was aborted'));
      });
      return result();
    } catch (error) {
      drop(connection);
      throw error;
    }
  }

  /** Safari cuts the connection of a page in the background. All that uses it fails then, until it is opened again. */
  const attempt: typeof once = (mode, work) => once(mode, work).catch(() => once(mode, work));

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

function openDatabase(name: string): Promise<IDBDatabase> {
  return new Promise((resolve, reject) => {
    const request = indexedDB.open(name, 1);
    request.onupgradeneeded = () => request.result.createObjectStore(STORE);
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}
