// Starts the example in sdk/examples/support-desk, and nodes for it. All of that ends with the test.

import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { environment, folderFor, needsPython, ROOT } from '../../generated/programs.mjs';
import { recordOutput } from '../failures.mjs';
import { binary, startNodes } from '../node.mjs';
import { until } from '../person.mjs';
import { freePorts } from '../ports.mjs';

export const DESK = join(ROOT, 'sdk/examples/support-desk');
export const SECRET = 'a secret of at least 32 bytes, or more';
const SCOPES = 'users,rooms,send,read,write,moderate,bots,webhook';
/** `start.sh` installs packages. */
const START_LIMIT_MS = 150_000;

/** Resolves with `{ child, said(), end() }` once the program has printed `ready`. */
export async function startProgram(t, ready, env, program, ...words) {
  // In a process group of its own, as in a terminal.
  const child = spawn(program, words, { cwd: DESK, env, detached: true });
  const closed = once(child, 'close');
  const said = recordOutput(child, 'desk');
  const end = () => {
    process.off('exit', end);
    if (child.exitCode === null && child.signalCode === null) process.kill(-child.pid, 'SIGTERM');
    return closed;
  };
  process.on('exit', end);
  t.after(end);
  await until(`${program} starts`, () => ready.test(said()) || child.exitCode !== null, START_LIMIT_MS);
  assert.equal(child.exitCode, null, said());
  return { child, said, end };
}

/** Returns `{ nodes, key, url, site, startWorker(variables) }`. `url` and `site` are the desk's. */
export async function nodesForDesk(t, count, settings = []) {
  needsPython();
  const secretFile = join(await folderFor(t), 'secret');
  await writeFile(secretFile, SECRET);
  const [port] = await freePorts(1);
  const url = `http://127.0.0.1:${port}`;
  // For a browser this is another site than that of the nodes, and not only another origin.
  const site = `http://localhost:${port}`;
  const nodes = await startNodes(count, {
    settings: [
      'product.closed=true',
      'product.name=Desk',
      `http.allowed_origins=${site}`,
      `safety.private_hosts=127.0.0.1:${port}`,
      'jwt.issuer=https://desk.example',
      'jwt.audience=madang',
      `jwt.secret_file=${secretFile}`,
      ...settings,
    ],
  });
  t.after(() => nodes.stop());
  await nodes.isWhole();
  const create = ['key', 'create', 'desk', '--scopes', SCOPES, '--json', '--node', nodes.peers[0]];
  const { key } = JSON.parse((await promisify(execFile)(binary(), create)).stdout);
  const startWorker = (variables) => {
    const env = environment({ DESK_PORT: port, DESK_KEY: key, DESK_SECRET: SECRET, ...variables });
    return startProgram(t, /The desk is open/, env, 'python', '-u', 'server.py');
  };
  return { nodes, key, url, site, startWorker };
}
