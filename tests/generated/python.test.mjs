// The Python package against a real node.

import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pagingCases } from '../../sdk/typescript/tests/paging-cases.mjs';
import { after, before, test } from '../browser/harness.mjs';
import { OWN_NODE, startNode } from '../browser/node.mjs';
import { needs } from '../browser/skip.mjs';
import { needsPython, PYTHON_SDK, runner } from './programs.mjs';
import { PYTHON_API, pythonApi } from './python-api.mjs';

const SECRET = 'a secret of at least 32 bytes, or more';

let node;
let folder;
before(async () => {
  folder = await mkdtemp(join(tmpdir(), 'madang-python-'));
  await writeFile(join(folder, 'secret'), SECRET);
  const jwt = ['jwt.issuer=https://shop.example', 'jwt.audience=chat', `jwt.secret_file=${join(folder, 'secret')}`];
  node = await startNode({ settings: [...jwt, 'product.closed=true', 'safety.private_hosts=["127.0.0.1"]'] });
});
after(async () => {
  await node?.stop();
  if (folder) await rm(folder, { recursive: true, force: true });
});

test('the calls of the Python package are those of the node', async () => {
  const document = await (await fetch(`${node.url}/v1/openapi.json`)).json();
  assert.ok((await readFile(PYTHON_API, 'utf8')) === pythonApi(document), 'api.py is out of date: run `make docs`');
});

test('the Python package acts for users, pages, resumes, streams, answers and verifies webhooks', async () => {
  needsPython();
  needs(node.canRestart, OWN_NODE);
  const scopes = 'users,rooms,send,webhook,read,write,moderate,bots';
  const { key } = JSON.parse(await node.operate('key', 'create', 'tests', '--scopes', scopes, '--json'));
  const TEST_PAGING = JSON.stringify(pagingCases(await (await fetch(`${node.url}/v1/openapi.json`)).json()));
  const run = runner(PYTHON_SDK, { TEST_URL: node.url, TEST_KEY: key, TEST_SECRET: SECRET, TEST_PAGING });
  await run('pytest', '--quiet', 'tests/with_node.py');
});
