// Runs the scenario against a node of its own, and records one request and response of each operation.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startMailbox } from '../../browser/mailbox.mjs';
import { OWN_NODE, startNode } from '../../browser/node.mjs';
import { needs } from '../../browser/skip.mjs';
import { httpRequest, isOperation, JSON_TYPE, routesOf } from './document.mjs';
import { runScenario } from './scenario.mjs';
import { stabilise } from './stabilise.mjs';

const WAIT_LIMIT_MS = 30_000;
const PAGE = '<title>Our menu</title><meta name="description" content="Noodles and rice, every day.">';

/** Resolves with the node's OpenAPI `document`, and `examples`: `{ caller, request, response }` by operation. */
export async function record() {
  needs(!process.env.MADANG_URL, OWN_NODE);
  const folder = await mkdtemp(join(tmpdir(), 'madang-reference-'));
  // The web page of a link, and the receiver of webhooks.
  const server = createServer((_, response) => response.setHeader('content-type', 'text/html').end(PAGE));
  const mailbox = await startMailbox();
  let node;
  try {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const site = `http://127.0.0.1:${server.address().port}`;
    node = await startNode({ settings: [...(await settings(folder)), ...mailbox.settings] });
    const document = await (await fetch(`${node.url}/v1/openapi.json`)).json();
    const routes = routesOf(document).filter(isOperation);
    const examples = {};
    await runScenario({ ...recorder(node.url, routes, examples), mailbox }, node, site);
    const missing = routes.map(({ operationId }) => operationId).filter((name) => !examples[name]);
    assert.deepEqual(missing, [], 'each operation needs a `show` in tests/generated/reference/scenario.mjs');
    return { document, examples: stabilise(examples, { node: node.url, site }) };
  } finally {
    await node?.stop();
    mailbox.stop();
    server.close().closeAllConnections();
    await rm(folder, { recursive: true, force: true });
  }
}

async function settings(folder) {
  await writeFile(join(folder, 'secret'), 'the secret of the tokens of a product');
  return [
    'jwt.issuer=https://example.org',
    'jwt.audience=chat',
    `jwt.secret_file=${join(folder, 'secret')}`,
    'safety.private_hosts=127.0.0.1',
    'safety.private_previews=true',
    'safety.web_previews=true',
    'limits.searches_per_minute=0',
    // The examples show the default limits.
    'limits.sends_per_second=50',
    'limits.sends_burst=500',
    'notifications.focus_ms=30000',
  ];
}

/** A caller is `{ user, token }`, without `user` for a server key, or null for a request without a token. */
export function recorder(url, routes, examples) {
  async function send(caller, method, target, body, type) {
    const headers = { 'content-type': type, ...(caller && { authorization: `Bearer ${caller.token}` }) };
    const response = await fetch(url + target, { method, headers, body });
    const text = await response.text();
    assert.ok(response.ok, `${method} ${target}: ${text}`);
    return JSON.parse(text);
  }
  /** For what the node does in the background, repeats the request until `isReady` accepts the response. */
  async function call(caller, name, request = {}, isReady = () => true) {
    const route = routes.find(({ operationId }) => operationId === name);
    const { target, body } = httpRequest(route, request);
    const limit = Date.now() + WAIT_LIMIT_MS;
    for (;;) {
      const response = await send(caller, route.method, target, JSON.stringify(body), JSON_TYPE);
      if (isReady(response)) return response;
      assert.ok(Date.now() < limit, `${name} still returns ${JSON.stringify(response)}`);
      await sleep(50);
    }
  }
  async function show(caller, name, request = {}, isReady = undefined) {
    assert.ok(!examples[name], `${name} has an example already`);
    const response = await call(caller, name, request, isReady);
    examples[name] = { caller: caller && (caller.user ? `token of ${caller.user}` : 'server key'), request, response };
    return response;
  }
  const upload = (caller, room, name, text) =>
    send(caller, 'POST', `/v1/rooms/${room}/files?name=${name}`, text, 'text/plain');
  return { call, show, upload };
}
