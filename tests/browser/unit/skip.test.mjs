import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { Missing, skip } from '../skip.mjs';

function fakeTest(name) {
  const reasons = [];
  return { name, reasons, skip: (reason) => reasons.push(reason) };
}

test('a test that cannot run is skipped, and listed in one line with what is missing', async (t) => {
  const folder = await mkdtemp(path.join(tmpdir(), 'madang-skipped-'));
  t.after(() => rm(folder, { recursive: true }));
  const env = { CI: '', MADANG_SKIPPED: path.join(folder, 'list') };
  const first = fakeTest('it pushes');
  skip(first, new Missing('Firefox:\nnot found'), env);
  skip(fakeTest('it proxies'), new Missing('nginx'), env);
  assert.deepEqual(first.reasons, ['needs Firefox: not found']);
  const list = await readFile(env.MADANG_SKIPPED, 'utf8');
  assert.equal(list, 'it pushes: needs Firefox: not found\nit proxies: needs nginx\n');
});

test('in CI it fails', () => {
  const failing = fakeTest('it pushes');
  assert.throws(() => skip(failing, new Missing('Firefox'), { CI: 'true' }), {
    message: 'it pushes cannot run, and CI is set: it needs Firefox',
  });
  assert.deepEqual(failing.reasons, []);
});
