// Modules that the page loads when it needs them.

import assert from 'node:assert/strict';
import { readdir, readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { onDemand } from '../../../node/web/js/on-demand.js';

test('a module is loaded once, and never from an address that has failed', async () => {
  const queries = [];
  const load = onDemand(async () => {
    if (queries.push(globalThis.MADANG_AGAIN) < 5) throw new Error('404');
    return 'module';
  });
  await assert.rejects(load(), /404/);
  assert.deepEqual([...(await Promise.all([load(), load()])), await load()], ['module', 'module', 'module']);
  assert.deepEqual([queries[0], queries.length, new Set(queries).size], ['', 5, 5]);
  assert.equal(await onDemand(async () => globalThis.MADANG_AGAIN)(), '', 'another module keeps its cached address');
});

test('no module exports a variable, of which the bundled views of the chat would see only the first value', async () => {
  const folder = new URL('../../../node/web/js/', import.meta.url);
  for (const file of await readdir(folder, { recursive: true }))
    if (file.endsWith('.js')) assert.doesNotMatch(await readFile(new URL(file, folder), 'utf8'), /^export let /m, file);
});
