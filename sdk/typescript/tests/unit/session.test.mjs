// What was asked for in one session does not go on in the next one.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Client } from '../../dist/esm/index.js';
import { fakeNode, until } from './fake-node.mjs';
import { fakeSockets, turns } from './fake-socket.mjs';

async function online(t) {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  const { FakeSocket, last } = fakeSockets();
  const client = new Client('http://a:1', { WebSocket: FakeSocket });
  t.after(() => client.close());
  const connect = async (user) => {
    client.connect({ user, token: `token-${user}` }).catch(() => {});
    await last().welcome({ user });
  };
  await connect('minji');
  return { client, connect, last };
}

test('a call without an answer is not repeated for the next user', async (t) => {
  const { client, connect, last } = await online(t);
  const calls = Array.from({ length: 20 }, () => client.call('search', { text: 'madang' }));
  const outcomes = Promise.allSettled(calls);
  await turns();
  const searches = () => last().sent.filter((command) => 'search' in command).length;
  assert.equal(searches(), 20);
  await connect('jun');
  for (let second = 0; second < 30; second++) {
    t.mock.timers.tick(1_000);
    await turns();
  }
  assert.equal(searches(), 0);
  for (const { reason } of await outcomes) assert.equal(reason?.name, 'closed');
});

test('an upload does not go on with the token of the next user', async (t) => {
  const tokens = [];
  t.mock.method(globalThis, 'fetch', async (_url, { headers, signal }) => {
    tokens.push(headers.authorization);
    if (tokens.length === 1) return new Response(null, { status: 201, headers: { location: '/v1/files/u1' } });
    // The first slice is on its way.
    return new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
  });
  const { client, connect } = await online(t);
  const upload = client.upload('room', new Blob([new Uint8Array(5_000_000)]));
  const outcome = Promise.allSettled([upload]);
  await turns();
  assert.equal(tokens.length, 2);
  await connect('jun');
  t.mock.timers.tick(60_000);
  await turns();
  assert.deepEqual(new Set(tokens), new Set(['Bearer token-minji']));
  assert.equal((await outcome)[0].reason?.name, 'closed');
});

test('a call that is wanted now or never fails without a connection, and others wait', async (t) => {
  const { client, last } = await online(t);
  last().onclose({ code: 1006 });
  const request = { kind: 'group', title: 'madang' };
  await assert.rejects(client.call('create_room', request, { once: true }), { name: 'offline' });
  const created = client.call('create_room', request);
  t.mock.timers.tick(1_000);
  await last().welcome();
  await turns();
  const { id } = last().sent.find((command) => 'create_room' in command);
  last().say({ id, create_room: { room: 'r', my: null } });
  assert.equal((await created).room, 'r');
});

test('an upload that is cancelled while there is no connection ends at once', async (t) => {
  const { client, last } = await online(t);
  last().onclose({ code: 1006 });
  const cancelled = new AbortController();
  const upload = client.upload('room', new Blob(['hello']), { signal: cancelled.signal });
  await turns();
  cancelled.abort();
  await assert.rejects(upload, { name: 'AbortError' });
});

/** A storage with the unsent messages and the positions of each user. */
function storageOf(unsent, delivered = {}) {
  return {
    read: async (user) => [...(unsent[user] ?? [])],
    add: async (user, message) => void Object.assign(unsent, { [user]: [...(unsent[user] ?? []), message] }),
    remove: async (user, { cid }) =>
      void unsent[user].splice(
        unsent[user].findIndex((each) => each.cid === cid),
        1,
      ),
    readDelivered: async (user) => delivered[user] ?? null,
    writeDelivered: async (user, changes) =>
      void Object.assign(delivered, { [user]: { ...delivered[user], ...changes } }),
  };
}

test('after a refused token, a connect with `client.user` sends what waited and hears what was missed', async (t) => {
  const node = fakeNode();
  const client = await node.connect(node.client(t, { storage: storageOf({}) }));
  const heard = [];
  client.on('message', ({ text }) => heard.push(text));
  node.refuse = (name) => name === 'connect' && 'unauthenticated';
  node.hangUp();
  await assert.rejects(client.send('r', 'waited'), { name: 'unauthenticated' });
  node.log({ text: 'missed' });
  node.refuse = () => {};
  await client.connect({ user: client.user, token: 'new' });
  await until(() => heard.length === 2);
  assert.deepEqual(heard, ['missed', 'waited']);
});

test('what is sent or opened before the server has named the user belongs to that user', async (t) => {
  const node = fakeNode();
  const unsent = { minji: [{ room: 'r', cid: 'c', text: 'stored' }], jun: [{ room: 'r', cid: 'j', text: 'of jun' }] };
  const storage = storageOf(unsent);
  const added = t.mock.method(storage, 'add');
  const client = node.client(t, { storage });
  const connected = client.connect({ token: 't' });
  const [early, opened] = [client.send('r', 'early'), client.open('r')];
  client.on('state', ({ state }) => state === 'online' && client.send('r', 'at once'));
  assert.equal(client.unsent[0].text, 'early');
  const [timeline] = await Promise.all([opened, connected, early]);
  await until(() => timeline.messages.length === 3);
  assert.equal(timeline.messages.map(({ text }) => text).join(), 'stored,early,at once');
  assert.equal(added.mock.calls.map((call) => call.arguments[0]).join(), 'minji,minji');
  assert.equal(client.rooms.get('r').my.unread, 0);
});

test("without a `user`, one user's unsent message does not go out with the token of the next", async (t) => {
  const node = fakeNode();
  const unsent = {};
  const client = node.client(t, { storage: storageOf(unsent) });
  await client.connect({ token: 't' });
  const { connect } = node.operations;
  node.operations.connect = () => ({ ...connect(), user: 'jun' });
  node.hangUp();
  await assert.rejects(client.send('r', 'of minji'), { name: 'closed' });
  await client.send('r', 'of jun');
  assert.deepEqual([node.named('send').map(({ text }) => text), unsent.minji.length], [['of jun'], 1]);
});

test('the rooms and open timelines outlive `close` and `connect` of the same user', async (t) => {
  const node = fakeNode();
  const client = await node.connect(node.client(t));
  const [timeline, left] = [await client.open('r'), await client.open('s')];
  client.close();
  node.log({ text: 'meanwhile' });
  delete node.logs.s;
  const connected = node.connect(client);
  assert.deepEqual([client.rooms.list().map(({ stale }) => stale), client.rooms.status], [[true, true], 'partial']);
  assert.equal((await client.open('r')).messages.length, 1);
  await connected;
  node.log({ text: 'afterwards' });
  await until(() => timeline.messages.length === 2);
  assert.deepEqual(
    [client.rooms.list().map(({ room, stale }) => [room, stale]), left.events],
    [[['r', undefined]], []],
  );
  client.connect({ user: 'jun', token: 't' }).catch(() => {});
  assert.deepEqual(client.rooms.list(), []);
});

test('a room that was kept gives way to the list, also where a backup has made its log shorter', async (t) => {
  const node = fakeNode();
  node.log({ text: 'lost' });
  const client = await node.connect(node.client(t));
  node.logs.r.pop();
  await node.connect(client);
  assert.equal(client.rooms.get('r').last_seq, 1);
});
