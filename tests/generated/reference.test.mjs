// Whether the API reference and its examples are what the node says and does today.

import assert from 'node:assert/strict';
import { readdir, readFile } from 'node:fs/promises';
import { test } from '../browser/harness.mjs';
import { ROOT, referenceFiles } from './reference/pages.mjs';
import { record } from './reference/record.mjs';

test('the API reference has a real example of every operation, and is up to date', async () => {
  const files = await referenceFiles(await record());
  for (const [path, text] of files) {
    const committed = (await readFile(new URL(path, ROOT), 'utf8')).split('\n');
    const lines = text.split('\n');
    for (let at = 0; at < Math.max(lines.length, committed.length); at++) {
      assert.ok(committed[at] === lines[at], `run \`make docs\`: ${path}:${at + 1} should be\n${lines[at]}`);
    }
  }
  const pages = (await readdir(new URL('docs/api', ROOT))).map((name) => `docs/api/${name}`);
  const left = pages.filter((path) => !files.has(path));
  assert.deepEqual(left, [], 'the table of operations has no chapter for these pages');
});
