// Keeps a device's secrets in a folder, for Node.js. A record is a file, named by the hash of its key. A write goes to
// the file `redo` first, so that the next process completes it after a crash.

import { createHash } from 'node:crypto';
import { chmod, mkdir, open, readdir, readFile, realpath, rename, rm, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { refusal } from './errors.js';
import { asJson, fromJson, guardFailed, keysUnder, localLocks, type SecretStorage } from './storage.js';

const RECORD = /^[0-9a-f]{64}$/;
const OWNER = /^pid-(\d+)$/;

/** Real path → the one storage of this process for it. */
const storages = new Map<string, Required<SecretStorage>>();

/**
 * Only the owner can read the folder; its files are not encrypted. One process, and one thread of it, uses the folder at
 * a time: another process gets `storage_in_use`. Never copy it, or bring it back from a backup.
 */
export function folderSecrets(path: string): SecretStorage {
  const absolute = resolve(path);
  let found: Required<SecretStorage> | undefined;

  async function storage(): Promise<Required<SecretStorage>> {
    if (found !== undefined) return found;
    await mkdir(absolute, { recursive: true, mode: 0o700 });
    const folder = await realpath(absolute);
    found = storages.get(folder) ?? storageIn(folder);
    storages.set(folder, found);
    return found;
  }

  // Requests keep their order while the folder is looked up.
  const inTurn = localLocks();
  const shared = () => inTurn('', storage);
  return {
    get: async (key) => (await shared()).get(key),
    list: async (prefix) => (await shared()).list(prefix),
    write: async (changes, guard) => (await shared()).write(changes, guard),
    lock: async (name, work) => (await shared()).lock(name, work),
    hold() {
      // A folder that cannot be opened fails the first read.
      const held = shared().then(
        (each) => each.hold(),
        () => {},
      );
      return async () => (await held)?.();
    },
  };
}

function storageIn(folder: string): Required<SecretStorage> {
  const redo = join(folder, 'redo');
  const fileOf = (key: string) => join(folder, createHash('sha256').update(key).digest('hex'));
  const inTurn = localLocks();
  /** Unknown at first and after a write that failed. */
  let known: Set<string> | undefined;
  const holders = new Set<object>();
  /** The last holder has gone, so this process owns the folder only for a step at a time. */
  let isReleased = false;

  async function read(key: string): Promise<unknown> {
    return (fromJson(await textOf(fileOf(key))) as [string, unknown] | undefined)?.[1];
  }

  async function apply(changes: [string, string | null][]): Promise<void> {
    for (const [key, json] of changes) {
      if (json === null) await rm(fileOf(key), { force: true });
      else await writeDurably(fileOf(key), `[${JSON.stringify(key)},${json}]`);
    }
    await syncFolder(folder);
    // If a power cut brings it back, it is still the last write, and doing that again changes nothing.
    await rm(redo);
  }

  async function recover(): Promise<Set<string>> {
    await chmod(folder, 0o700);
    await own(folder);
    await rm(`${redo}.new`, { force: true });
    const unfinished = await textOf(redo);
    if (unfinished !== undefined) await apply(JSON.parse(unfinished));
    const keys = new Set<string>();
    for (const name of await readdir(folder))
      if (RECORD.test(name)) keys.add(JSON.parse(await readFile(join(folder, name), 'utf8'))[0]);
    return keys;
  }

  const step = <T>(work: (keys: Set<string>) => Promise<T>) =>
    inTurn('', async () => {
      try {
        known ??= await recover();
        return await work(known);
      } finally {
        await leaveIfReleased();
      }
    });

  async function leaveIfReleased(): Promise<void> {
    if (!isReleased) return;
    known = undefined;
    await rm(markIn(folder), { force: true });
  }

  return {
    get: (key) => step(() => read(key)),
    list: (prefix) =>
      step(async (keys) => {
        const records: [string, unknown][] = [];
        for (const key of keysUnder(prefix, keys)) records.push([key, await read(key)]);
        return records;
      }),
    async write(changes, guard) {
      const texts = asJson(changes);
      await step(async (keys) => {
        if (guard && (await read(guard[0])) !== guard[1]) throw guardFailed();
        known = undefined;
        await writeDurably(`${redo}.new`, JSON.stringify(texts));
        await rename(`${redo}.new`, redo);
        await syncFolder(folder);
        await apply(texts);
        for (const [key, json] of texts) {
          if (json === null) keys.delete(key);
          else keys.add(key);
        }
        known = keys;
      });
    },
    lock: localLocks(),
    hold() {
      const holder = {};
      holders.add(holder);
      isReleased = false;
      return () => {
        holders.delete(holder);
        isReleased = holders.size === 0;
        return inTurn('', leaveIfReleased);
      };
    },
  };
}

const markIn = (folder: string) => join(folder, `pid-${process.pid}`);

/** Each process leaves its mark before it looks for others, so of two that start at once at most one goes on. */
async function own(folder: string): Promise<void> {
  const mark = markIn(folder);
  await writeFile(mark, '', { mode: 0o600 });
  for (const name of await readdir(folder)) {
    const pid = Number(OWNER.exec(name)?.[1] ?? process.pid);
    if (pid === process.pid) continue;
    const isAlive = isRunning(pid);
    await rm(isAlive ? mark : join(folder, name), { force: true });
    if (!isAlive) continue;
    const message = `process ${pid} uses ${folder}: end it, or delete ${name} there if that is another program`;
    throw refusal('storage_in_use', message);
  }
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

const textOf = (file: string) =>
  readFile(file, 'utf8').catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return undefined;
    throw error;
  });

async function writeDurably(file: string, text: string): Promise<void> {
  const handle = await open(file, 'w', 0o600);
  try {
    await handle.writeFile(text);
    await handle.sync();
  } finally {
    await handle.close();
  }
}

async function syncFolder(folder: string): Promise<void> {
  // Windows cannot sync a folder.
  if (process.platform === 'win32') return;
  const handle = await open(folder, 'r');
  await handle.sync().finally(() => handle.close());
}
