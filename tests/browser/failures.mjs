// What a failed test leaves behind. Nodes, proxies and browsers register here, and `harness.mjs` saves on a failure.

import { mkdir, mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Missing } from './skip.mjs';

/** A page that hangs must not keep the failure from being reported. */
const SAVE_LIMIT_MS = 10_000;
const NAME_LENGTH_MAX = 80;

const recordings = new Set();
const reported = new WeakSet();
let logs = 0;

/** `save(folder)` is called on each failure. Returns a function that ends this. */
export function record(save) {
  recordings.add(save);
  return () => recordings.delete(save);
}

/** Records what a child process prints, as `NUMBER-name.log`. Returns a function that gives the text so far. */
export function recordOutput(child, name) {
  const file = `${++logs}-${name}.log`;
  const parts = [];
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (part) => parts.push(part));
  const said = () => Buffer.concat(parts).toString();
  // It is kept after the process has ended, which may be why a later test fails.
  record((folder) => writeFile(path.join(folder, file), said()));
  return said;
}

/** Saves all recordings in a new folder that is named after the test, and resolves with its path. */
export async function saveFailure(test) {
  const parent = path.resolve(process.env.MADANG_FAILURES || path.join(tmpdir(), 'madang-failures'));
  await mkdir(parent, { recursive: true });
  const name = `${path.basename(process.argv[1], '.test.mjs')} ${test}`.replace(/\W+/g, '-').slice(0, NAME_LENGTH_MAX);
  const folder = await mkdtemp(path.join(parent, `${name}-`));
  const saved = [...recordings].map((save) =>
    save(folder).catch((error) => console.error(`not saved in ${folder}: ${error.message}`)),
  );
  await Promise.race([Promise.all(saved), new Promise((resolve) => setTimeout(resolve, SAVE_LIMIT_MS).unref())]);
  return folder;
}

/** Saves all recordings, once for each error, and names the folder in the error. Returns the error. */
export async function withRecordings(error, test) {
  if (!(error instanceof Error) || error instanceof Missing || recordings.size === 0 || reported.has(error))
    return error;
  reported.add(error);
  const folder = await saveFailure(test);
  await writeFile(path.join(folder, 'error.txt'), `${error.stack}\n`);
  const note = `\nlogs and traces: ${folder}`;
  // One reporter prints the stack, another the message. The message of a DOMException has no setter.
  error.stack += note;
  Object.defineProperty(error, 'message', { value: error.message + note });
  return error;
}
