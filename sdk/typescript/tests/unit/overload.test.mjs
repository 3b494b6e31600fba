// A server that says `overloaded` for minutes makes the client slow. No message fails, and none overtakes another.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Reread } from '../../dist/esm/connection/reread.js';
import { BaseClient, Client, MadangError } from '../../dist/esm/index.js';
import { upload } from '../../dist/esm/upload.js';
import { fakeSockets } from './fake-socket.mjs';
import { next, talking } from './secret-people.mjs';

const OVERLOADED = { name: 'overloaded', code: 1009, message: 'busy', temporary: true, retry_after_ms: 5_000 };
const refusal = () => Response.json({ ...OVERLOADED, title: 'overloaded' }, { status: 503 });
const idle = () => new Promise(setImmediate);

/** Returns a function that lets seconds pass. */
function clock(t) {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  return async (seconds) => {
    for (let second = 0; second < seconds; second++) {
      await idle();
      t.mock.timers.tick(1_000);
    }
    await idle();
  };
}

/** A client that has begun to connect. `respond` responds to all new commands of one operation, and returns them. */
function start(t, Class = BaseClient, options = {}) {
  const pass = clock(t);
  const { FakeSocket, sockets, last } = fakeSockets();
  const client = new Class(['http://a:1', 'http://b:1'], { WebSocket: FakeSocket, ...options });
  t.after(() => client.close());
  client.connect({ user: 'minji', token: 'token' }).catch(() => {});
  function respond(operation, response = { error: OVERLOADED }) {
    const asked = last().sent.filter((command) => operation in command);
    last().sent = last().sent.filter((command) => !asked.includes(command));
    for (const { id } of asked) last().say({ id, ...response });
    return asked.map((command) => command[operation]);
  }
  return { client, sockets, last, pass, respond };
}

test('the outbox tries one message at a time, the rooms in turn, and speeds up again in order', async (t) => {
  const { client, sockets, last, pass, respond } = start(t);
  await last().welcome();
  const texts = [...'0123456789'];
  const sent = Promise.all(['yard', 'roof'].flatMap((room) => texts.map((text) => client.send(room, text))));
  await pass(0);
  assert.equal(respond('send').length, 20);
  for (let round = 0; round < 60; round++) {
    await pass(4);
    assert.deepEqual(respond('send'), []);
    await pass(1);
    const tried = respond('send').map(({ room, text }) => `${room} ${text}`);
    assert.deepEqual(tried, [round % 2 ? 'roof 0' : 'yard 0']);
  }
  const batches = [];
  for (let round = 0; round < 5; round++) {
    await pass(5);
    batches.push(respond('send', { send: { seq: 1 } }).map(({ text }) => text));
  }
  assert.equal(batches.map((batch) => batch.join('')).join(' '), '0 12 3456 78901234 56789');
  await sent;
  assert.equal(sockets.length, 1);
});

test('a `sendTries` that the application has set counts refusals too', async (t) => {
  const { client, last, pass, respond } = start(t, BaseClient, { sendTries: 2 });
  await last().welcome();
  const ends = [];
  for (const text of 'ab') client.send('yard', text).catch(({ name }) => ends.push(name));
  await pass(0);
  respond('send');
  await pass(5);
  assert.deepEqual(ends, []);
  respond('send');
  await pass(0);
  assert.deepEqual(ends, ['overloaded', 'overloaded']);
});

test('a refused connect is repeated on its socket a few times, and then at the next node', async (t) => {
  const { client, sockets, last, pass, respond } = start(t);
  last().onopen();
  for (let round = 0; round < 4; round++) {
    assert.equal(respond('connect').length, 1);
    await pass(4);
    assert.deepEqual(last().sent, []);
    await pass(1);
  }
  assert.deepEqual([sockets.length, last().url], [2, 'ws://b:1/v1/ws']);
  last().onopen();
  respond('connect');
  await pass(1);
  // An older node does not begin its deadline anew.
  last().onclose({ code: 3501 });
  await pass(1);
  await last().welcome();
  await pass(10);
  assert.deepEqual([client.state.state, sockets[1].sent], ['online', []]);
});

test('the first list of rooms is read again when the server has said', async (t) => {
  const { last, pass, respond } = start(t, Client);
  const refuse = () => [...respond('blocks'), ...respond('rooms')].length;
  await last().welcome();
  await pass(0);
  for (let round = 0; round < 20; round++) {
    assert.ok(refuse() > 0);
    await pass(4);
    assert.equal(refuse(), 0);
    await pass(1);
  }
});

test('what was stale is read again no sooner than the server has said', async (t) => {
  const pass = clock(t);
  const read = t.mock.fn(() => Promise.reject(new MadangError(OVERLOADED)));
  new Reread(read).schedule();
  await pass(6);
  assert.equal(read.mock.callCount(), 1);
  await pass(3);
  assert.equal(read.mock.callCount(), 2);
});

test('a refused sign-up is repeated', async (t) => {
  const { client, pass } = start(t);
  const responses = [refusal(), Response.json({ title: 'conflict' }, { status: 409 })];
  t.mock.method(globalThis, 'fetch', async () => responses.shift());
  await Promise.all([assert.rejects(client.signUp({ user: 'jun', password: 'p' }), { name: 'conflict' }), pass(10)]);
});

test('an upload outlasts the overload', async (t) => {
  const pass = clock(t);
  t.mock.method(globalThis, 'fetch', async (_url, { method }) => {
    if (method === 'POST') return new Response(null, { headers: { location: 'uploads/u1' } });
    if (Date.now() < 300_000) return method === 'HEAD' ? new Response(null, { status: 503 }) : refusal();
    return new Response(null, { headers: { 'madang-file': '{"file":"f1"}' } });
  });
  const access = async () => ({ url: 'http://a:1', token: 'token' });
  const [file] = await Promise.all([upload(access, 'yard', new Blob([new Uint8Array(2_000_000)])), pass(400)]);
  assert.deepEqual(file, { file: 'f1' });
});

test('secret messages outlast the overload, in order', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  for (let n = 0; n < 30; n++)
    next(server, 'secret_send', () => Promise.reject(new MadangError({ ...OVERLOADED, retry_after_ms: 1 })));
  await Promise.all([minji.send('first'), minji.send('second')]);
  assert.deepEqual((await jun.texts()).slice(-2), ['first', 'second']);
});
