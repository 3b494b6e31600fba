// The real generators make clients of a running node's OpenAPI document, without warnings, and these clients chat.

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { copyFile, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from '../browser/harness.mjs';
import { startNode } from '../browser/node.mjs';
import { picture } from '../browser/samples.mjs';
import { needs } from '../browser/skip.mjs';
import { generatePython, MODULES, runner } from './programs.mjs';

/** What each client says: what it has read in the history, what it has heard, and the error of a wrong token. */
const SAID = { read: ['봐요', 'a.png', 32], heard: ['봐요', 'a.png', 32], refused: 'unauthenticated' };

let node;
let folder;
let run;
before(async () => {
  node = await startNode();
  folder = await mkdtemp(join(tmpdir(), 'madang-generated-'));
  run = runner(folder);
  await writeFile(join(folder, 'a.png'), picture('a.png', { width: 32, height: 24 }).buffer);
});
after(async () => {
  await node?.stop();
  if (folder) await rm(folder, { recursive: true, force: true });
});

test('a client of openapi-python-client signs up, sends a picture, reads history and hears by polling', async () => {
  await generatePython(run, node.url);
  await copyFile(join(import.meta.dirname, 'chat.py'), join(folder, 'chat.py'));
  assert.deepEqual(JSON.parse(await run('python', 'chat.py', node.url)), SAID);
});

test('a client of openapi-typescript signs up, sends a picture, reads history and hears by polling', async () => {
  needs(existsSync(join(MODULES, 'openapi-typescript')), 'openapi-typescript (deploy/setup.sh test)');
  await run('openapi-typescript', `${node.url}/v1/openapi.json`, '--output', 'madang.ts');
  await symlink(MODULES, join(folder, 'node_modules'));
  await copyFile(join(import.meta.dirname, 'chat.mts'), join(folder, 'chat.mts'));
  await run(
    'tsc',
    '--strict',
    '--skipLibCheck',
    '--module',
    'nodenext',
    '--lib',
    'es2022',
    '--types',
    'node',
    'chat.mts',
  );
  assert.deepEqual(JSON.parse(await run(process.execPath, 'chat.mjs', node.url)), SAID);
});
