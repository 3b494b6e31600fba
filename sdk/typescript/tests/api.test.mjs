// Whether src/api.ts is what the node says today.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from '../../../tests/browser/harness.mjs';
import { apiTypes } from '../scripts/api-types.mjs';
import { nodeFor } from './people.mjs';

test('the types are those of the node', async (t) => {
  const { url } = await nodeFor(t);
  const document = await (await fetch(`${url}/v1/openapi.json`)).json();
  const written = await readFile(new URL('../src/api.ts', import.meta.url), 'utf8');
  assert.ok(written === apiTypes(document), 'src/api.ts is old: run `npm run types` and commit it');
});
