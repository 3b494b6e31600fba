// What the page and its worker both need: the session, what the page last showed, what is not sent yet, and where a
// notification leads. It ends with the session, except for what is not sent (session-end.js).
//
// The token is also in `localStorage`. The worker can read only IndexedDB, and during an upgrade the page of the
// previous release reads only `localStorage`.

import { deleteWhere, openTable } from './database.js';

const attempt = openTable('madang', 'values');

/** The keys. What a tab has not sent is under `unsent.` and the tab's id. */
export const SESSION = 'session';
export const LAST_STATE = 'state';
export const TARGET = 'target';
export const UNSENT = 'unsent.';

export const read = async (key) => {
  const value = await attempt('readonly', (table) => table.get(key), null);
  // `true` stands for an empty result.
  return value === true ? null : value;
};

/** The page may be gone before the transaction would end by itself. */
export const write = (key, value) =>
  attempt('readwrite', (table) => {
    const request = table.put(value, key);
    table.transaction.commit?.();
    return request;
  });

export const forget = (key) => attempt('readwrite', (table) => table.delete(key));

/** What tabs have not sent stays. */
export const clear = () =>
  attempt('readwrite', (table) => {
    table.delete(IDBKeyRange.upperBound(UNSENT, true));
    return table.delete(IDBKeyRange.lowerBound(`${UNSENT}\uffff`));
  });

/** Deletes what tabs have not sent, for each user of whom `stays(user)` is false. */
export const forgetUnsentCopies = (stays) =>
  attempt('readwrite', (table) =>
    deleteWhere(table.openCursor(IDBKeyRange.bound(UNSENT, `${UNSENT}\uffff`)), ({ user }) => !stays(user)),
  );

/** All entries whose key begins with `prefix`, as a map from the rest of the key. */
export async function readAll(prefix) {
  const found = new Map();
  await attempt('readonly', (table) => {
    const all = table.openCursor(IDBKeyRange.bound(prefix, `${prefix}\uffff`));
    all.onsuccess = () => {
      if (all.result === null) return;
      found.set(all.result.key.slice(prefix.length), all.result.value);
      all.result.continue();
    };
    return all;
  });
  return found;
}
