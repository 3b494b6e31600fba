// What the page hears from its client.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BaseClient } from '../../../node/web/js/sdk.js';
import { createCall, createUserCall } from '../../../node/web/js/sync/client.js';
import { fakeSockets, turns } from '../../../sdk/typescript/tests/unit/fake-socket.mjs';

test('whatever ended the connection for good, calls say that there is none', async () => {
  const { FakeSocket, last } = fakeSockets();
  const client = new BaseClient('http://node', { WebSocket: FakeSocket });
  const call = createCall(client);
  client.connect({ user: 'minji', token: 'md1.x' }).catch(() => {});
  await last().welcome();
  const asked = call('me');
  last().onclose({ code: 4500 });
  assert.equal(client.state.error.name, 'refused');
  await assert.rejects(asked, { name: 'offline', temporary: true });
  await assert.rejects(call('me'), { name: 'offline', temporary: true });
});

/** A client that is online, in simulated time. `comeBack()` lets it connect again after a break. */
async function online(t) {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  const { FakeSocket, last } = fakeSockets();
  const client = new BaseClient('http://node', { WebSocket: FakeSocket });
  t.after(() => client.close());
  client.connect({ user: 'minji', token: 'md1.x' }).catch(() => {});
  await last().welcome();
  async function comeBack() {
    await turns();
    client.check();
    await last().welcome();
    await turns();
  }
  return { client, call: createUserCall(client), last, comeBack };
}

test('a read of the user waits for the connection, and is repeated after a break', async (t) => {
  const { call, last, comeBack } = await online(t);
  last().onclose({ code: 4003 });
  const asked = call('open_rooms');
  await comeBack();
  assert.ok('open_rooms' in last().sent.at(-1));
  last().onclose({ code: 4003 });
  await comeBack();
  last().say({ id: last().sent.at(-1).id, open_rooms: { rooms: [] } });
  assert.deepEqual(await asked, { rooms: [] });
});

test('a read of the user fails if the connection stays away', async (t) => {
  const { call, last } = await online(t);
  last().onclose({ code: 4003 });
  const asked = call('open_rooms');
  await turns();
  t.mock.timers.tick(15_000);
  await assert.rejects(asked, { name: 'offline' });
});

test('a read of the user does not go on in the next session', async (t) => {
  const { client, call, last } = await online(t);
  last().onclose({ code: 4003 });
  const refused = assert.rejects(call('open_rooms'), { name: 'offline' });
  await turns();
  client.connect({ user: 'haru', token: 'md1.y' }).catch(() => {});
  await last().welcome({ user: 'haru' });
  assert.ok(!last().sent.some((sent) => 'open_rooms' in sent));
  await refused;
});

test('a change of the user is not repeated, and fails at once without a connection', async (t) => {
  const { call, last } = await online(t);
  const asked = call('join', { room: 'yard' });
  last().onclose({ code: 4003 });
  await assert.rejects(asked, { name: 'offline' });
  await assert.rejects(call('join', { room: 'yard' }), { name: 'offline' });
});

const OVERLOADED = { name: 'overloaded', message: 'busy', temporary: true, retry_after_ms: 5_000 };
const idle = () => new Promise(setImmediate);

/** Refuses the newest command so many times, and each time lets the wait pass. */
async function refuse(t, socket, times) {
  for (let n = 0; n < times; n++) {
    await idle();
    socket.say({ id: socket.sent.at(-1).id, error: OVERLOADED });
    await idle();
    t.mock.timers.tick(OVERLOADED.retry_after_ms);
  }
  await idle();
}

test('an edit outlasts an overload, and the next one does not overtake it', async (t) => {
  const { call, last } = await online(t);
  const edits = ['a', 'b'].map((cid) => call('edit', { room: 'yard', seq: 1, text: cid, cid }));
  await refuse(t, last(), 60);
  for (const edit of edits) {
    last().say({ id: last().sent.at(-1).id, edit: {} });
    await Promise.all([edit, idle()]);
  }
  const cids = last().sent.map(({ edit }) => edit?.cid);
  assert.equal(cids.join(''), `${'a'.repeat(61)}b`);
});

test('refused forwards do not go on in the next session', async (t) => {
  const { client, call, last } = await online(t);
  const ends = ['a', 'b'].map((cid) => assert.rejects(call('forward', { room: 'yard', cid }), { name: 'offline' }));
  await idle();
  last().say({ id: last().sent.at(-1).id, error: OVERLOADED });
  await idle();
  client.connect({ user: 'haru', token: 'md1.y' }).catch(() => {});
  await Promise.all(ends);
});

test('a refused read of the user is repeated, but not for ever', async (t) => {
  const { call, last } = await online(t);
  await Promise.all([assert.rejects(call('open_rooms'), { name: 'overloaded' }), refuse(t, last(), 4)]);
  assert.equal(last().sent.filter((sent) => 'open_rooms' in sent).length, 4);
});

test('an edit that waits out an overload can be taken back, and then holds up no other', async (t) => {
  const { client, last } = await online(t);
  let takenBack = '';
  const call = createUserCall(client, (_, { cid }) => cid === takenBack);
  const edit = (cid) => call('edit', { room: 'r', seq: 1, text: cid, cid });
  const refused = assert.rejects(edit('old'), { name: 'discarded' });
  await turns();
  last().say({ id: last().sent.at(-1).id, error: { name: 'overloaded', temporary: true, retry_after_ms: 500 } });
  await turns();
  takenBack = 'old';
  edit('new').catch(() => {});
  t.mock.timers.tick(500);
  await turns();
  assert.deepEqual(
    last().sent.flatMap((frame) => frame.edit?.cid ?? []),
    ['old', 'new'],
  );
  await refused;
});
