// @ts-check
// The database of secret rooms, as far as the page needs it without their code: at the end of a session. A key begins with
// its user's id and a slash.

import { secretRoomIds } from './browser-storage.js';
import { openTable } from './database.js';
import { outlivesKeys, outlivesWipe } from './sdk.js';

export const SECRET_DATABASE = 'madang.secret';

const attempt = openTable(SECRET_DATABASE, 'records');
const under = (/** @type {string} */ prefix) => IDBKeyRange.bound(prefix, `${prefix}\uffff`);

/** @type {(prefix: string, stays: (key: string, user: string) => boolean) => Promise<unknown>} False if it has failed. */
const erase = (prefix, stays) =>
  attempt('readwrite', (/** @type {IDBObjectStore} */ table) => {
    const keys = table.getAllKeys(under(prefix));
    keys.onsuccess = () => {
      for (const key of keys.result) {
        const [user = '', ...rest] = String(key).split('/');
        if (!stays(rest.join('/'), user)) table.delete(key);
      }
    };
  });

/**
 * Nobody is logged in. Each user's history waits for their next login.
 * @param {(user: string) => boolean} stays Whether their keys do too.
 */
export function eraseSecretKeys(stays) {
  secretRoomIds.forget();
  void erase('', (key, user) => stays(user) || outlivesKeys(key));
}

/** @param {string} user Has chosen it in this browser. */
export const eraseSecrets = (user) => erase(`${user}/`, () => false);

/** @param {string} user Has chosen it on another device. */
export const wipeSecrets = (user) => erase(`${user}/`, outlivesWipe);

/** @type {(prefix: string) => Promise<number | false>} */
export const countSecrets = (prefix) =>
  attempt('readonly', (/** @type {IDBObjectStore} */ table) => table.count(under(prefix)));
