// Keeps unsent messages in the browser, for all its tabs.

import { database } from '../indexed-db.js';
import type { UnsentMessage } from './outbox.js';
import type { OutboxStorage } from './storage.js';

interface Row {
  user: string;
  message: UnsentMessage;
}

type Work<T> = (store: IDBObjectStore) => IDBRequest<T>;

const STORE = 'unsent';
const BY_CID = 'cid';
const KEY = ['user', 'message.room', 'message.cid'];

/** `name` is that of the database. Applications of one origin that speak to different clusters need different names. */
export function indexedDbStorage(name = 'madang'): OutboxStorage {
  // Keys count up, which keeps the order.
  const use = database(name, (db) => db.createObjectStore(STORE, { autoIncrement: true }).createIndex(BY_CID, KEY));
  const attempt = <T>(mode: IDBTransactionMode, work: Work<T>) => use((db) => run(db, mode, work));

  return {
    sharedAs: `madang-outbox-${name}`,
    async read(user) {
      const rows = await attempt<Row[]>('readonly', (store) => store.getAll());
      return rows.filter((row) => row.user === user).map(({ message }) => message);
    },
    async add(user, message) {
      await attempt('readwrite', (store) => {
        const known = store.index(BY_CID).getKey([user, message.room, message.cid]);
        // A connection may break after it has stored the message.
        known.onsuccess = () => {
          if (known.result === undefined) store.add({ user, message } satisfies Row);
        };
        return known;
      });
    },
    async remove(user, { room, cid }) {
      await attempt('readwrite', (store) => {
        const key = store.index(BY_CID).getKey([user, room, cid]);
        key.onsuccess = () => {
          if (key.result !== undefined) store.delete(key.result);
        };
        return key;
      });
    },
  };
}

async function run<T>(db: IDBDatabase, mode: IDBTransactionMode, work: Work<T>): Promise<T> {
  const transaction = db.transaction(STORE, mode);
  const request = work(transaction.objectStore(STORE));
  await new Promise<void>((resolve, reject) => {
    transaction.oncomplete = () => resolve();
    transaction.onabort = transaction.onerror = () => reject(transaction.error ?? request.error);
  });
  return request.result;
}
