// The client as an app uses it, among the globals of React Native 0.86. tests/release/phone.test.mjs runs the real ones.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { asyncStorage, phone } from '../phone-modules.mjs';

const { Response } = globalThis;
for (const name of ['crypto', 'structuredClone', 'TextDecoder', 'DOMException', 'BroadcastChannel'])
  delete globalThis[name];
// Node.js needs its own signals, so these take only their names.
globalThis.AbortSignal = class extends EventTarget {
  aborted = false;
};
globalThis.AbortController = class {
  signal = new AbortSignal();
  abort() {
    if (this.signal.aborted) return;
    this.signal.aborted = true;
    this.signal.dispatchEvent(new Event('abort'));
  }
};

const { Client, notificationTarget, reactNative, registerPush, withPart } = await import('madang');
const { useTimeline } = await import('madang/react');
const { renderHook } = await import('../render.mjs');
const { fakeNode, texts, until } = await import('./fake-node.mjs');
const { fakeSockets, turns } = await import('./fake-socket.mjs');

const appOf = (t, node, device = phone(), options = {}) =>
  node.client(t, { platform: reactNative(device.modules), ...options });
const textsIn = ({ messages }) => messages.map(({ text }) => text);
const settled = () => new Promise(setImmediate);

/** Makes the timers the test's. Returns a function that lets seconds pass. */
function fakeTime(t) {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  return async (seconds) => {
    for (let step = 0; step < 20 * seconds; step++) await settled().then(() => t.mock.timers.tick(50));
  };
}

/** Starts an app that has no network. */
function startOffline(t, storage, user = 'minji') {
  const platform = reactNative(phone(storage).modules);
  const client = new Client('http://127.0.0.1:1', { WebSocket: fakeSockets().FakeSocket, platform });
  t.after(() => client.close());
  client.connect({ user, token: 't' }).catch(() => {});
  return client;
}

test('an app logs in, sends, writes live and is closed without the globals of a browser', async (t) => {
  t.mock.method(globalThis, 'fetch', async () => new Response('{"user":"minji","token":"t"}'));
  const node = fakeNode();
  const client = appOf(t, node);
  await client.logIn({ user: 'minji', password: 'correct-horse' });
  const timeline = await client.open('r');
  await Promise.all([client.send('r', 'one'), client.send('r', 'two')]);
  await client.stream('r', texts('\ufeff안', '녕 🙂'));
  assert.deepEqual(textsIn(timeline), ['one', 'two', '\ufeff안녕 🙂']);
  assert.equal(withPart('안녕하세요', { offset: 3, text: '녕' }), '안녕하세요');
  const asked = client.call('me', {});
  client.close();
  await assert.rejects(asked, { name: 'closed' });
});

test('nothing is marked as read in the background, and all that is shown after the return', async (t) => {
  const [node, device, pass] = [fakeNode(), phone(), fakeTime(t)];
  const client = await node.connect(appOf(t, node, device));
  const view = renderHook(t, () => useTimeline(client, 'r', { markRead: true }));
  const marked = () => node.named('mark_read').map(({ seq }) => seq);
  await pass(5);
  for (const state of ['inactive', 'background']) {
    device.show(state);
    node.log({ text: state });
    await pass(5);
  }
  assert.deepEqual([textsIn(view.now), marked()], [['inactive', 'background'], [1]]);
  device.show('active');
  await pass(5);
  assert.deepEqual(marked(), [1, 3]);
});

test('the client follows the network, asks nothing for a weaker signal, and stops listening when it is closed', async (t) => {
  const [node, device] = [fakeNode(), phone()];
  const client = await node.connect(appOf(t, node, device));
  for (const strength of [90, 50, 20]) {
    device.network({ details: { strength } });
    await settled().then(settled);
  }
  assert.equal(node.named('nodes').length, 1);
  device.network({ type: 'none', isConnected: false });
  assert.equal(client.state.state, 'waiting');
  device.network({ type: 'cellular' });
  assert.equal(client.state.state, 'connecting');
  client.close();
  assert.equal(device.listeners(), 0);
});

test('an app that was killed starts offline with its rooms, messages and unsent ones, and sends those once', async (t) => {
  const [node, device] = [fakeNode(), phone()];
  const first = await node.connect(appOf(t, node, device));
  await first.open('r').then(settled);
  node.log({ text: 'hello' });
  await settled();
  device.show('background');
  await settled();
  const storage = asyncStorage(new Map(device.modules.AsyncStorage.items));
  const second = startOffline(t, storage);
  await until(() => second.rooms.list().length === 2);
  const { last, stale, my } = second.rooms.get('r');
  assert.deepEqual([last.text, my.unread, stale, second.rooms.status], ['hello', 1, true, 'partial']);
  assert.deepEqual(textsIn(await second.open('r')), ['hello']);
  const written = Array.from({ length: 12 }, (_, n) => `offline ${n}`);
  for (const text of written) second.send('r', text).catch(() => {});
  await until(() => second.unsent.length === written.length).then(settled);

  delete node.logs.s;
  const lastStorage = asyncStorage(new Map(storage.items));
  const third = await node.connect(appOf(t, node, phone(lastStorage)));
  await until(() => node.written().length === written.length && third.unsent.length === 0);
  assert.deepEqual(textsIn({ messages: node.written() }), written);
  assert.deepEqual([third.rooms.list().length, third.rooms.get('r').stale], [1, undefined]);
  t.mock.method(globalThis, 'fetch', async () => new Response('{}'));
  await third.logOut();
  assert.deepEqual([...lastStorage.items], []);
});

test('the stored list has no secret room, no expired words, a limited size, and nothing for another user', async (t) => {
  const storage = asyncStorage();
  const last = (room) => ({ kind: 'message', text: `in ${room}`, at_ms: 1 });
  /** Resolves with what an offline start shows of these rooms. */
  async function kept(rooms, user) {
    const node = fakeNode();
    node.operations.rooms = () => ({ rooms: rooms.map((room) => ({ my: node.my, last: last(room.room), ...room })) });
    (await node.connect(appOf(t, node, phone(storage)))).close();
    await settled();
    const client = startOffline(t, storage, user);
    await settled();
    return client.rooms.list();
  }
  const some = await kept([
    { room: 'secret', secret: true },
    { room: 'brief', retention: { days: 1 } },
    { room: 'plain' },
  ]);
  assert.equal(some.map(({ room, last }) => `${room}: ${last?.text}`).join(), 'brief: undefined,plain: in plain');
  assert.doesNotMatch([...storage.items].join(), /secret|in brief/);
  const many = (fields) => Array.from({ length: 300 }, (_, n) => ({ room: `r${n}`, ...fields }));
  assert.equal((await kept(many())).length, 200);
  assert.equal((await kept(many({ topic: 'x'.repeat(10_000) }))).length, 25);
  assert.deepEqual([await kept(many(), 'jun'), [...storage.items]], [[], []]);
});

test('deleted words leave the stored list within seconds, and at once with the end of the session', async (t) => {
  const [node, storage, pass] = [fakeNode(), asyncStorage(), fakeTime(t)];
  await node.connect(appOf(t, node, phone(storage)));
  const has = () => [...storage.items].join().includes('regretted');
  const { seq } = node.log({ text: 'regretted' });
  await pass(6);
  assert.ok(has());
  node.log({ kind: 'deleted', target: seq });
  await pass(6);
  assert.ok(!has());
  node.log({ text: 'regretted' });
  node.refuse = (name) => name === 'connect' && 'unauthenticated';
  node.hangUp();
  await pass(1);
  assert.deepEqual([...storage.items], []);
});

test('wherever an app is killed or a write fails, the storage has all of a transaction, none of it, or nothing', async () => {
  const open = (storage) => reactNative(phone(storage).modules).store.storage;
  const shown = (storage) =>
    open(storage).transact(async (table) => [await table.get('a'), await table.get('b'), await table.get('c')].join());
  const works = {
    '2,,2': (table) => [table.set('a', '2'), table.delete('b'), table.set('c', '2')],
    ',,': (table) => table.clear(),
  };
  for (const [after, work] of Object.entries(works))
    for (const isKilled of [true, false])
      for (let writes = 0; writes < 7; writes++) {
        const storage = asyncStorage(new Map([['of the app', 'stays']]));
        await open(storage).transact(async (table) => [table.set('a', '1'), table.set('b', '1')]);
        let left = writes;
        storage.beforeWrite = () => {
          if (isKilled ? left-- <= 0 : left-- === 0) throw new Error('database or disk is full (code 13 SQLITE_FULL)');
        };
        const failure = await open(storage)
          .transact(async (table) => void work(table))
          .catch((error) => error);
        const found = await shown(asyncStorage(storage.items));
        const allowed = failure === undefined ? [after] : ['1,1,', after, ...(isKilled ? [] : [',,'])];
        assert.ok(allowed.includes(found), `${found} after ${writes} writes`);
        if (failure && !isKilled && after !== ',,') assert.equal(failure.name, 'QuotaExceededError');
        assert.equal(storage.items.get('of the app'), 'stays');
      }
});

test("a picker's file is read from its address, and each body has the type of its request", async (t) => {
  const files = {
    'file:///cache/a.jpg': new Blob(['small'], { type: 'image/jpeg' }),
    'content://7': new Blob([new Uint8Array(3e6)]),
  };
  globalThis.XMLHttpRequest = class {
    status = 200;
    open(_, uri) {
      this.response = files[uri];
    }
    send = () => setImmediate(() => (this.response ? this.onload() : this.onerror()));
  };
  t.after(() => delete globalThis.XMLHttpRequest);
  const asked = [];
  t.mock.method(globalThis, 'fetch', async (url, { headers, body }) => {
    asked.push([url.split('/').at(-1), headers['upload-metadata'] ?? `${body.size} ${body.type}`]);
    return new Response('{}', { headers: { location: '/u1', 'upload-offset': '3000000', 'madang-file': '{}' } });
  });
  const node = fakeNode();
  const client = await node.connect(appOf(t, node));
  await client.upload('r', { uri: 'file:///cache/a.jpg', type: 'image', fileName: null });
  await client.upload('r', { uri: 'content://7', name: 'b.pdf', mimeType: 'application/pdf' });
  assert.deepEqual(asked, [
    ['files?name=a.jpg', '5 image/jpeg'],
    ['uploads', `filename ${btoa('b.pdf')},filetype ${btoa('application/pdf')}`],
    ['u1', '3000000 application/offset+octet-stream'],
  ]);
  await assert.rejects(client.upload('r', { uri: 'file:///gone' }), { name: 'file_unreadable' });
  const cancelled = new AbortController();
  cancelled.abort();
  await assert.rejects(client.upload('r', new Blob(['a']), { signal: cancelled.signal }), { name: 'AbortError' });
});

test('a token is registered however long the network is away, and a newer one stays', async (t) => {
  const pass = fakeTime(t);
  const { FakeSocket, last } = fakeSockets();
  const client = new Client('http://127.0.0.1:1', { WebSocket: FakeSocket });
  t.after(() => client.close());
  client.connect({ user: 'minji', token: 't' }).catch(() => {});
  const registered = ['old', 'new'].map((token) => registerPush(client, { type: 'fcm', token }));
  // In the middle of the fifth call: each waits 20 s.
  await pass(90);
  client.check();
  await last().welcome();
  await pass(2);
  const [{ id, subscribe }, ...more] = last().sent.filter((command) => 'subscribe' in command);
  assert.deepEqual([subscribe.token, more], ['new', []]);
  last().say({ id, subscribe: {} });
  await Promise.all(registered);
  const refused = registerPush(client, { type: 'apns', token: 'no' });
  await turns();
  last().say({ id: last().sent.at(-1).id, error: { name: 'bad_request', message: 'no token of Apple' } });
  await assert.rejects(refused, { name: 'bad_request' });
  const ended = registerPush(client, { type: 'fcm', token: 'late' });
  client.close();
  await assert.rejects(ended, { name: 'closed' });
});

test('a notification names its room in every form, only to its user, and whatever its text is', () => {
  const apns = { to: 'minji', room: 'r', seq: 7, thread: 3, aps: {} };
  const fcm = { to: 'minji', room: 'r', seq: '7', thread: '3' };
  const forged = { to: 'minji', room: 'elsewhere' };
  for (const notification of [
    apns,
    { data: fcm },
    { request: { content: { data: null }, trigger: { type: 'push', payload: apns } } },
    { request: { content: { data: forged }, trigger: { type: 'push', remoteMessage: { data: fcm } } } },
    { request: { content: { data: apns }, trigger: null } },
  ]) {
    assert.deepEqual(notificationTarget(notification, 'minji'), { room: 'r', seq: 7, thread: 3 });
    assert.equal(notificationTarget(notification, 'jun'), null);
  }
  assert.deepEqual(notificationTarget({ to: 'minji', room: 'r' }, 'minji'), { room: 'r' });
  for (const other of [null, undefined, 'text', { to: 'minji' }])
    assert.equal(notificationTarget(other, 'minji'), null);
});

test('an error in the program ends `connect`, and is reported and not retried in the background', async (t) => {
  const reported = t.mock.method(console, 'error', () => {});
  const [node, pass] = [fakeNode(), fakeTime(t)];
  const { rooms } = node.operations;
  node.operations.rooms = () => ({ rooms: null });
  const client = node.client(t);
  await assert.rejects(node.connect(client), (error) => error.name === 'internal' && error.cause instanceof TypeError);
  assert.deepEqual([client.state.state, node.named('rooms').length, reported.mock.callCount()], ['closed', 1, 1]);

  node.operations.rooms = rooms;
  await node.connect(client);
  node.operations.history = () => ({ events: null });
  node.push({ head: { room: 'r', last_seq: 5 } });
  await pass(60);
  assert.deepEqual([node.named('history').length, reported.mock.callCount()], [1, 2]);
});

test("an error in the application's storages is reported", async (t) => {
  const reported = t.mock.method(console, 'error', () => {});
  const node = fakeNode();
  const client = await node.connect(appOf(t, node, phone({ default: asyncStorage() })));
  await client.open('r');
  await assert.rejects(client.send('r', 'one'), { name: 'storage_failed', message: /getItem is not a function/ });
  const said = new Set(reported.mock.calls.map((call) => call.arguments[1].message));
  assert.deepEqual([...said].sort(), ['items.getAllKeys is not a function', 'items.setItem is not a function']);
});
