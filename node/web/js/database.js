// Access to the browser's database (IndexedDB), for the page and its worker. Where the browser has none, and on a
// shared computer, every call returns its fallback.

import { host } from './host.js';

/** The key in `sessionStorage` of the choice that nothing outlives the tab. */
export const SHARED_COMPUTER = 'madang-shared';

export function isSharedComputer() {
  if (host) return true;
  try {
    return sessionStorage.getItem(SHARED_COMPUTER) === 'true';
  } catch {
    return false;
  }
}

/** Whether nothing may get into the browser's own files, such as its cache. A product's frame leaves that to the product. */
export const avoidsDisk = () => !host && isSharedComputer();

/**
 * Opens one table of a database, with keys in `keyPath` or beside the values. Returns `attempt(mode, use, otherwise)`:
 * it runs `use(table)` in a transaction and resolves with the result, `true` if that is empty, or `otherwise` on
 * failure.
 */
export function openTable(name, table, keyPath = null) {
  let opened = null;

  function open() {
    opened ??= new Promise((resolve, reject) => {
      const request = indexedDB.open(name, 1);
      request.onupgradeneeded = () => request.result.createObjectStore(table, keyPath === null ? {} : { keyPath });
      request.onerror = () => reject(request.error);
      request.onsuccess = () => {
        request.result.onclose = request.result.onversionchange = forget;
        resolve(request.result);
      };
    });
    return opened;
  }

  function forget() {
    void opened?.then((database) => database.close()).catch(() => {});
    opened = null;
  }

  async function once(mode, use) {
    const database = await open();
    return new Promise((resolve, reject) => {
      const transaction = database.transaction(table, mode);
      const request = use(transaction.objectStore(table));
      transaction.oncomplete = () => resolve(request?.result ?? true);
      transaction.onabort = transaction.onerror = () => reject(transaction.error);
    });
  }

  return async function attempt(mode, use, otherwise = false) {
    if (isSharedComputer()) return otherwise;
    try {
      return await once(mode, use);
    } catch {
      // Safari cuts the connection of a page in the background. Every later call fails until it is opened again.
      forget();
      return once(mode, use).catch(() => otherwise);
    }
  };
}

/** Deletes the values of a cursor's request that are `unwanted(value)`. Returns the request. */
export function deleteWhere(all, unwanted) {
  all.onsuccess = () => {
    if (all.result === null) return;
    if (unwanted(all.result.value)) all.result.delete();
    all.result.continue();
  };
  return all;
}
