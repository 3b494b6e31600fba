// @ts-check
// The database of secret rooms, as far as the page needs it without their code: at the end of a session. A key begins with
// its user's id and a slash.

import { secretRoomIds } from './browser-storage.js';
import { openTable } from './database.js';
import { isWiped, outlivesKeys, outlivesWipe } from './sdk.js';

/** @import { BaseClient, MadangError } from './sdk.js' */

export const SECRET_DATABASE = 'madang.secret';

const attempt = openTable(SECRET_DATABASE, 'records');
const under = (/** @type {string} */ prefix) => IDBKeyRange.bound(prefix, `${prefix}\uffff`);

/** @type {(prefix: string, stays: (key: string) => boolean) => Promise<unknown>} False if it has failed. */
const erase = (prefix, stays) =>
  attempt('readwrite', (/** @type {IDBObjectStore} */ table) => {
    const keys = table.getAllKeys(under(prefix));
    keys.onsuccess = () => {
      for (const key of keys.result) if (!stays(String(key).replace(/^[^/]*\//, ''))) table.delete(key);
    };
  });

/** Nobody is logged in. Each user's history waits for their next login. */
export function eraseSecretKeys() {
  secretRoomIds.forget();
  void erase('', outlivesKeys);
}

/** @param {string} user Has chosen it in this browser. */
export const eraseSecrets = (user) => erase(`${user}/`, () => false);

/** @type {(client: BaseClient, error: MadangError) => Promise<void>} The user may have chosen it on another device. */
export async function wipeIfAsked(client, error) {
  const prefix = `${client.lastUser}/`;
  if ((await countSecrets(prefix)) && (await isWiped(client, error))) await erase(prefix, outlivesWipe);
}

/** @type {(prefix: string) => Promise<number | false>} */
export const countSecrets = (prefix) =>
  attempt('readonly', (/** @type {IDBObjectStore} */ table) => table.count(under(prefix)));
