// The Python package against a real node.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { after, before, test } from '../browser/harness.mjs';
import { OWN_NODE, startNode } from '../browser/node.mjs';
import { needs } from '../browser/skip.mjs';
import { needsPython, PYTHON_SDK, runner } from './programs.mjs';
import { PYTHON_API, pythonApi } from './python-api.mjs';

let node;
before(async () => {
  node = await startNode({ settings: ['product.closed=true', 'safety.private_hosts=["127.0.0.1"]'] });
});
after(() => node?.stop());

test('the calls of the Python package are those of the node', async () => {
  const document = await (await fetch(`${node.url}/v1/openapi.json`)).json();
  assert.ok((await readFile(PYTHON_API, 'utf8')) === pythonApi(document), 'api.py is out of date: run `make docs`');
});

test('the Python package acts for users, resumes, streams, answers and verifies webhooks', async () => {
  needsPython();
  needs(node.canRestart, OWN_NODE);
  const scopes = 'users,rooms,send,webhook,read,write,moderate,bots';
  const { key } = JSON.parse(await node.operate('key', 'create', 'tests', '--scopes', scopes, '--json'));
  await runner(PYTHON_SDK, { TEST_URL: node.url, TEST_KEY: key })('pytest', '--quiet', 'tests/with_node.py');
});
