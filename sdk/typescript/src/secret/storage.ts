// Where a device keeps its keys and what it has decrypted.

import { refusal } from './errors.js';

/** Records by key. Values are JSON, and bytes in them are base64. One storage is one device: never copy it. */
export interface SecretStorage {
  /** `undefined` if there is no such record. */
  get(key: string): Promise<unknown>;
  /** The records whose keys begin with `prefix`, in the order of their keys. */
  list(prefix: string): Promise<[string, unknown][]>;
  /** All or nothing, durable when it resolves. `null` deletes. With `guard`, rejects unless that key has that string. */
  write(changes: [string, unknown][], guard?: [string, string]): Promise<void>;
  /** Exclusive among all users of this storage, also in other tabs. Not reentrant. */
  lock<T>(name: string, work: () => Promise<T>): Promise<T>;
  /** Each `SecretRooms` calls it at first, and its result at `close`. For a storage that keeps other processes out. */
  hold?(): () => Promise<void>;
}

/** What a write rejects with if its guard does not hold. */
export const guardFailed = () => refusal('no_device', "this device's keys were erased or replaced meanwhile");

/** Locks within one process, given in the order of the requests. */
export function localLocks(): SecretStorage['lock'] {
  const last = new Map<string, Promise<unknown>>();
  return (name, work) => {
    const done = (last.get(name) ?? Promise.resolve()).then(() => work());
    const free: Promise<unknown> = done.catch(() => {}).then(() => last.get(name) === free && last.delete(name));
    last.set(name, free);
    return done;
  };
}

export const keysUnder = (prefix: string, keys: Iterable<string>): string[] =>
  [...keys].filter((key) => key.startsWith(prefix)).sort();

/** The changes with their values as JSON, and `null` for a deletion. Later changes of the values do not reach them. */
export const asJson = (changes: [string, unknown][]): [string, string | null][] =>
  changes.map(([key, value]) => [key, value === null || value === undefined ? null : JSON.stringify(value)]);

export const fromJson = (json: string | undefined): unknown => (json === undefined ? undefined : JSON.parse(json));

/** Keeps nothing beyond the process: each start is a new device, which cannot read earlier messages. */
export function memorySecrets(): SecretStorage {
  const records = new Map<string, string>();
  return {
    get: async (key) => fromJson(records.get(key)),
    list: async (prefix) => keysUnder(prefix, records.keys()).map((key) => [key, fromJson(records.get(key))]),
    async write(changes, guard) {
      if (guard && fromJson(records.get(guard[0])) !== guard[1]) throw guardFailed();
      for (const [key, json] of asJson(changes)) {
        if (json === null) records.delete(key);
        else records.set(key, json);
      }
    },
    lock: localLocks(),
  };
}
