// Whether the files that wait in a tab would outlive it.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createUnsentFiles } from '../../../node/web/js/unsent-files.js';

/** A table that has room for small files only. */
const table = {
  put({ blob }) {
    if (blob.size > 5) throw new DOMException('full', 'QuotaExceededError');
  },
  delete() {},
};

function firing(handler, target) {
  queueMicrotask(() => target[handler]?.());
  return target;
}

const database = { transaction: () => firing('oncomplete', { objectStore: () => table }), close() {} };
globalThis.indexedDB = { open: () => firing('onsuccess', { result: database }) };

test('a file that is stored does not hide that one before it was too large', async () => {
  const reports = [];
  const files = createUnsentFiles((kept) => reports.push(kept));
  await files.put('video', new Blob(['a long video']));
  await files.put('note', new Blob(['short']));
  files.keepOnly(new Set(['note']));
  await files.put('another', new Blob(['short']));
  assert.deepEqual(reports, [false, false, true]);
});
