// The outbox and the store of events on a storage that has only single reads and writes. The app may be killed between any two.

import { keyOf, type UnsentMessage } from '../outbox/outbox.js';
import type { OutboxStorage } from '../outbox/storage.js';
import type { EventStorage } from '../store/storage.js';

/** The part of AsyncStorage that all its versions have, and `expo-sqlite/kv-store` too. */
export interface KeyValueStorage {
  getItem(key: string): Promise<string | null>;
  setItem(key: string, value: string): Promise<unknown>;
  removeItem(key: string): Promise<unknown>;
  getAllKeys(): Promise<readonly string[]>;
}

/** Null removes the key. */
type Change = [key: string, text: string | null];

/** In the place of the changes of a transaction: all is being removed. */
const CLEARING = 'clearing';

/** Returns a function that runs each work after the one before. */
function queue() {
  let last: Promise<unknown> = Promise.resolve();
  return <T>(work: () => Promise<T>): Promise<T> => {
    const result = last.then(work);
    last = result.catch(() => {});
    return result;
  };
}

const keysWith = async (items: KeyValueStorage, prefix: string) =>
  (await items.getAllKeys()).filter((key) => key.startsWith(prefix));

/** Each message has a key of its own, and a number that keeps the order. */
export function keyValueOutbox(items: KeyValueStorage, prefix: string): OutboxStorage {
  const inOrder = queue();
  const key = (user: string, message: UnsentMessage) => `${prefix}${user}/${keyOf(message)}`;
  let newest = 0;
  return {
    read: (user) =>
      inOrder(async () => {
        const texts = await Promise.all((await keysWith(items, `${prefix}${user}/`)).map((key) => items.getItem(key)));
        const rows = texts.flatMap((text) => (text ? [JSON.parse(text) as { n: number; message: UnsentMessage }] : []));
        rows.sort((one, other) => one.n - other.n);
        newest = Math.max(newest, rows.at(-1)?.n ?? 0);
        return rows.map(({ message }) => message);
      }),
    add: (user, message) =>
      inOrder(async () => {
        if (await items.getItem(key(user, message))) return;
        // The time counts if the earlier ones could not be read.
        newest = Math.max(newest + 1, Date.now());
        await items.setItem(key(user, message), JSON.stringify({ n: newest, message }));
      }),
    remove: (user, message) => inOrder(async () => void (await items.removeItem(key(user, message)))),
  };
}

/**
 * A transaction first writes all its changes under one key, the journal, from which the next start finishes it. If a write
 * fails, all is removed: the server has everything.
 */
export function keyValueEvents(items: KeyValueStorage, prefix: string): EventStorage {
  const inOrder = queue();
  const journal = `${prefix}.journal`;
  let mayHaveJournal = true;

  async function clear(): Promise<void> {
    // A full storage must be cleared too.
    await items.setItem(journal, CLEARING).catch(() => {});
    for (const key of await keysWith(items, prefix)) if (key !== journal) await items.removeItem(key);
    await items.removeItem(journal);
  }

  async function apply(changes: Change[]): Promise<void> {
    for (const [key, text] of changes)
      await (text === null ? items.removeItem(prefix + key) : items.setItem(prefix + key, text));
    await items.removeItem(journal);
  }

  async function recover(): Promise<void> {
    const text = await items.getItem(journal);
    if (text) await (text === CLEARING ? clear() : apply(JSON.parse(text) as Change[]));
  }

  async function commit(changes: Change[]): Promise<void> {
    try {
      await items.setItem(journal, JSON.stringify(changes));
      await apply(changes);
    } catch (error) {
      await clear();
      // Android passes on SQLite's "database or disk is full".
      throw /\bfull\b/i.test(String(error)) ? Object.assign(new Error(String(error)), FULL) : error;
    }
  }

  return {
    transact: (work) =>
      inOrder(async () => {
        if (mayHaveJournal) await recover().catch(clear);
        mayHaveJournal = false;
        const changes = new Map<string, string | null>();
        let isCleared = false;
        const result = await work({
          get: (key) => (isCleared || changes.has(key) ? changes.get(key) : items.getItem(prefix + key)),
          set: (key, text) => changes.set(key, text),
          delete: (key) => changes.set(key, null),
          clear() {
            isCleared = true;
            changes.clear();
          },
        });
        mayHaveJournal = true;
        if (isCleared) await clear();
        if (changes.size > 0) await commit([...changes]);
        mayHaveJournal = false;
        return result;
      }),
  };
}

const FULL = { name: 'QuotaExceededError' };
