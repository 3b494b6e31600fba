// The Python package passes sdk/client-cases.json. It has no outbox, and counts nothing as unread.

import assert from 'node:assert/strict';
import { test } from '../browser/harness.mjs';
import { binary } from '../browser/node.mjs';
import { needsPython, ROOT, runner } from './programs.mjs';

test('the Python package passes the cases of framing, resuming, gaps, restarts and retries', async () => {
  needsPython();
  binary();
  const cases = ['sdk/typescript/cases/run.mjs', '--without', 'outbox:', '--without', 'unread:'];
  const said = await runner(ROOT)(process.execPath, ...cases, '--', 'python', 'sdk/python/tests/case_driver.py');
  assert.match(said, /^[1-9]\d* passed, 0 failed/m);
});
