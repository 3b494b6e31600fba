// This SDK passes sdk/client-cases.json, whose expected values are also checked against the node.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { test } from '../../../tests/browser/harness.mjs';
import { binary } from '../../../tests/browser/node.mjs';
import { CASES } from '../cases/play.mjs';

test('the SDK passes all cases', async () => {
  binary();
  const runner = join(import.meta.dirname, '../cases/run.mjs');
  const driver = join(import.meta.dirname, 'case-driver.mjs');
  const { stdout } = await promisify(execFile)(process.execPath, [runner, '--', process.execPath, driver]).catch(
    (error) => assert.fail(`${error.message}\n${error.stdout}`),
  );
  assert.ok(stdout.endsWith(`${CASES.length} passed, 0 failed, 0 skipped\n`), stdout);
});
