// What a client does in a cluster with regions and gateways.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Connection } from '../../dist/esm/connection/connection.js';
import { fakeNode } from './fake-node.mjs';
import { fakeSockets, turns } from './fake-socket.mjs';

const NODES = ['http://b:1', 'http://c:1'];

/**
 * A connection to `a`. `trips` are the round trips to the nodes in milliseconds, or lists with one for each request.
 * A node without one is not ready.
 */
async function connectedToA(t, trips, welcome = { regions: true }) {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  t.mock.method(Math, 'random', () => 0);
  const fetched = t.mock.method(globalThis, 'fetch', async (url) => {
    const trip = trips[new URL(url).hostname];
    const ms = Array.isArray(trip) ? trip.shift() : trip;
    await new Promise((resolve) => setTimeout(resolve, ms ?? 1));
    return { ok: ms !== undefined, status: ms === undefined ? 503 : 200, json: async () => null };
  });
  const { FakeSocket, sockets, last } = fakeSockets();
  const connection = new Connection({ urls: ['http://a:1'], WebSocket: FakeSocket, onState() {}, onPush() {} });
  connection.start('minji', 'token');
  const pass = async () => {
    for (let ms = 0; ms < 700; ms++) {
      t.mock.timers.tick(1);
      await turns();
    }
  };
  const accept = () => last().welcome({ nodes: NODES, ...welcome });
  await accept();
  const hosts = () => sockets.map(({ url }) => new URL(url).hostname).join(' ');
  return { connection, last, pass, accept, hosts, requests: () => fetched.mock.callCount() };
}

test('it resumes at the node that responds fastest, and stays there', async (t) => {
  const trips = { a: 150, b: 70, c: 10 };
  const { last, pass, accept, hosts, requests } = await connectedToA(t, trips);
  await pass();
  await accept();
  assert.deepEqual(last().sent[0].connect, { token: 'token', cursor: 'c1' });
  trips.c = 200;
  last().onclose({ code: 1006 });
  await pass();
  await accept();
  await pass();
  assert.deepEqual([hosts(), requests()], ['a c c', 12]);
});

for (const slow of [0, 1, 2, 3]) {
  const noisy = () => [10, 10, 10, 10].with(slow, 300);
  for (const [whose, trips, visited] of [
    ['its own node', { a: noisy(), b: 70, c: 70 }, 'a'],
    ['the nearest node', { a: 150, b: 70, c: noisy() }, 'a c'],
  ])
    test(`a delay of probe ${slow + 1} of ${whose} changes nothing`, async (t) => {
      const { pass, hosts } = await connectedToA(t, trips);
      await pass();
      assert.equal(hosts(), visited);
    });
}

for (const [why, trips, welcome] of [
  ['the gain is small', { a: 39, b: 10, c: 10 }],
  ['no other node is ready', { a: 150 }],
  ['its own node cannot be measured', { b: 10, c: 10 }],
  ['the cluster has no regions', { a: 150, b: 10, c: 10 }, {}],
])
  test(`it stays if ${why}`, async (t) => {
    const { pass, hosts } = await connectedToA(t, trips, welcome);
    await pass();
    assert.equal(hosts(), 'a');
  });

test('it moves only when no command waits for its response', async (t) => {
  const { connection, last, pass, hosts } = await connectedToA(t, { a: 150, c: 10 });
  const command = connection.command('create_room', {}, 10_000);
  await pass();
  assert.equal(hosts(), 'a');
  last().say({ id: last().sent.at(-1).id, create_room: { room: 'r' } });
  assert.deepEqual(await command, { room: 'r' });
  assert.equal(hosts(), 'a c');
});

test('it does not try again a winner that refuses it', async (t) => {
  const { last, pass, accept, hosts } = await connectedToA(t, { a: 150, c: 10 });
  await pass();
  last().onclose({ code: 1013 });
  await pass();
  await accept();
  await pass();
  assert.equal(hosts(), 'a c a');
});

test('it looks again after a drain has sent it elsewhere', async (t) => {
  const trips = { a: 10, b: 150, c: 70 };
  const { last, pass, accept, hosts } = await connectedToA(t, trips);
  await pass();
  trips.a = undefined;
  last().say({ drain: { reconnect_after_ms: 0, nodes: NODES } });
  last().onclose({ code: 4000 });
  await pass();
  await accept();
  await pass();
  assert.equal(hosts(), 'a b c');
});

for (const cache of [true, undefined])
  test(`\`cached\` is ${cache ? 'sent to a node with' : 'kept from a node without'} a cache`, async (t) => {
    const { connection, last } = await connectedToA(t, {}, { cache });
    void connection.command('history', { room: 'r', cached: true }, 1_000);
    assert.deepEqual(last().sent.at(-1).history, { room: 'r', ...(cache && { cached: true }) });
  });

test('a timeline permits a cached first page, and a call of the application does not', async (t) => {
  const node = fakeNode({ cache: true });
  const client = await node.connect(node.client(t));
  await client.open('r');
  await client.call('history', { room: 's', limit: 1 });
  assert.deepEqual(
    node.named('history').map(({ room, cached }) => [room, cached]),
    [
      ['r', true],
      ['s', undefined],
    ],
  );
});
