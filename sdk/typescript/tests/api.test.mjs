// Whether the package fits what the node says today.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from '../../../tests/browser/harness.mjs';
import { apiTypes } from '../scripts/api-types.mjs';
import { pagingCases } from './paging-cases.mjs';
import { nodeFor } from './people.mjs';
import { fakeNode } from './unit/fake-node.mjs';

test('the version, the pages and the types are those of the node', async (t) => {
  const { url } = await nodeFor(t);
  const document = await (await fetch(`${url}/v1/openapi.json`)).json();
  const { version } = JSON.parse(await readFile(new URL('../package.json', import.meta.url), 'utf8'));
  assert.equal(version, document.info.version, 'set the version in both package.json and in package-lock.json');

  const fake = fakeNode({ cache: true });
  const client = await fake.connect(fake.client(t));
  for (const { operation, path, requests, pages } of pagingCases(document)) {
    const [asked, got, expected] = [[], [], requests.map((request) => ({ ...path, ...request }))];
    fake.operations[operation] = (request) => pages[asked.push(request) - 1];
    for await (const page of client.pages(operation, expected[0])) got.push(page);
    assert.deepEqual({ operation, asked, got }, { operation, asked: expected, got: pages });
  }
  fake.operations.commands = () => ({ commands: [], more: true });
  await assert.rejects(client.pages('commands', { room: 'r' }).next(), /cannot be read in pages/);

  const written = await readFile(new URL('../src/api.ts', import.meta.url), 'utf8');
  assert.ok(written === apiTypes(document), 'src/api.ts is old: run `npm run types` and commit it');
});
