// The bytes of files that are not sent yet. They wait in the browser's database, so that a reload loses nothing. Where
// the browser has none, they stay in memory and the page says so.

import { deleteWhere, openTable } from './database.js';

const attempt = openTable('madang.files', 'files', 'id');
/** Tabs that were closed leave files behind. After this time nobody comes back for them. */
const AGE_MAX_MS = 14 * 86_400_000;
/** The page shows this many of its own pictures from memory after they were sent. */
const URLS_MAX = 100;

/**
 * Keeps files by id: the cid of their message. `onKept(kept)` tells whether all of them would outlive a reload.
 */
export function createUnsentFiles(onKept = () => {}) {
  const here = new Map();
  const notStored = new WeakSet();
  /** File id → object URL. After the upload the server's id leads to the same one. */
  const urls = new Map();
  let user = null;
  /** The ids that the state refers to. */
  let wanted = new Set();

  async function put(id, blob) {
    here.set(id, blob);
    const stored = await attempt('readwrite', (table) => table.put({ id, user, at_ms: Date.now(), blob }));
    if (stored === false) notStored.add(blob);
    onKept(![...here.values()].some((file) => notStored.has(file)));
  }

  /** Resolves with the bytes, or with null if they are lost. */
  async function get(id) {
    if (!here.has(id)) {
      const record = await attempt('readonly', (table) => table.get(id), null);
      if (record?.blob) here.set(id, record.blob);
    }
    return here.get(id) ?? null;
  }

  /** The object URL of a picture that is in memory, or null. */
  function urlOf(id) {
    if (id === undefined) return null;
    if (!urls.has(id) && here.has(id)) {
      urls.set(id, URL.createObjectURL(here.get(id)));
      if (urls.size > URLS_MAX) forgetUrl(urls.keys().next().value);
    }
    return urls.get(id) ?? null;
  }

  function forgetUrl(id) {
    const url = urls.get(id);
    urls.delete(id);
    if (url !== undefined && ![...urls.values()].includes(url)) URL.revokeObjectURL(url);
  }

  /** The server has the file under the id `file` now. */
  function uploaded(id, file) {
    if (urls.has(id)) urls.set(file, urls.get(id));
  }

  /** Deletes the files of this tab that nothing refers to any more. */
  function keepOnly(ids) {
    const gone = [...new Set([...here.keys(), ...wanted])].filter((id) => !ids.has(id));
    wanted = ids;
    for (const id of gone) {
      here.delete(id);
      forgetUrl(id);
      void attempt('readwrite', (table) => table.delete(id));
    }
  }

  /** The files are this user's from now on, or nobody's. Those of the user before leave the memory. */
  function open(newUser) {
    if (user === newUser) return;
    user = newUser;
    here.clear();
    wanted = new Set();
    for (const id of [...urls.keys()]) forgetUrl(id);
  }

  return { put, get, urlOf, forgetUrl, uploaded, keepOnly, open };
}

/** Deletes what old tabs have left, and the files of each user of whom `stays(user)` is false. */
export function forgetUnsentFiles(stays) {
  const oldest_ms = Date.now() - AGE_MAX_MS;
  return attempt('readwrite', (table) =>
    deleteWhere(table.openCursor(), ({ user, at_ms }) => !stays(user) || at_ms < oldest_ms),
  );
}
