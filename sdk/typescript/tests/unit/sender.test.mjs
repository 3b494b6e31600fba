// The sender with a server, a storage and a browser's locks that do what the test says.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MadangError } from '../../dist/esm/errors.js';
import { Sender } from '../../dist/esm/outbox/sender.js';
import { memoryStorage } from '../../dist/esm/outbox/storage.js';
import { until } from '../people.mjs';
import { installFakeLocks } from './fake-locks.mjs';
import { turns } from './fake-socket.mjs';

const hello = { room: 'yard', cid: 'c1', text: 'hello' };
const refusal = (name, temporary = true, retry_after_ms = 0) =>
  new MadangError({ name, message: name, temporary, retry_after_ms });

function senderFor(t, options) {
  const sender = new Sender({
    user: 'minji',
    storage: memoryStorage(),
    outboxMax: 100,
    sendTries: 3,
    command: async () => ({ seq: 1 }),
    onOthersSend: () => {},
    onChange: () => {},
    onFailure: () => {},
    ...options,
  });
  t.after(() => sender.close());
  sender.connected();
  return sender;
}

/** A storage that is shared by tabs, as a list. */
function sharedStorage(name) {
  const stored = [];
  return {
    stored,
    sharedAs: name,
    read: async () => [...stored],
    add: async (_user, message) => void stored.push(message),
    remove: async (_user, { cid }) => {
      const at = stored.findIndex((message) => message.cid === cid);
      if (at >= 0) stored.splice(at, 1);
    },
  };
}

test('a server that keeps failing is asked a limited number of times, each after a longer wait', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  t.mock.method(Math, 'random', () => 1);
  const asked = [];
  const begin = Date.now();
  const command = async () => {
    asked.push(Date.now() - begin);
    throw refusal('unavailable', true, 500);
  };
  const outcome = Promise.allSettled([senderFor(t, { command }).send(hello)]);
  for (let tick = 0; tick < 100; tick++) {
    await turns();
    t.mock.timers.tick(100);
  }
  assert.deepEqual(asked, [0, 1_000, 3_000]);
  assert.equal((await outcome)[0].reason.name, 'unavailable');
});

test('a rate limit is no failure, however often it comes', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  let refusals = 0;
  const command = async () => {
    if (refusals === 20) return { seq: 7 };
    refusals += 1;
    throw refusal(refusals % 2 ? 'rate_limited' : 'slow_mode', true, 1_000);
  };
  const sent = senderFor(t, { command }).send(hello);
  for (let tick = 0; tick < 30; tick++) {
    await turns();
    t.mock.timers.tick(1_000);
  }
  assert.deepEqual(await sent, { seq: 7 });
});

test('a tab that does not send says that its message is no longer unsent', async (t) => {
  installFakeLocks(t);
  const storage = sharedStorage('outcome');
  const sending = senderFor(t, { storage });
  const seen = [];
  const other = senderFor(t, { storage, onChange: () => seen.push(other.messages.length) });
  sending.disconnected();
  const sent = other.send(hello);
  await until(() => seen.includes(1) && sending.messages.length === 1);
  sending.connected();
  await sent;
  assert.equal(seen.at(-1), 0);
});

test('a refused message is not sent again when another tab adds one before it has left the storage', async (t) => {
  installFakeLocks(t);
  const storage = sharedStorage('refused');
  const { remove } = storage;
  const removals = [];
  storage.remove = (...message) => new Promise((resolve) => removals.push(() => resolve(remove(...message))));
  const texts = [];
  const command = async ({ text }) => {
    texts.push(text);
    if (text === 'hello') throw refusal('content_refused', false);
    return { seq: 1 };
  };
  const sending = senderFor(t, { storage, command });
  const other = senderFor(t, { storage });
  await assert.rejects(sending.send(hello), { name: 'content_refused' });
  const sent = other.send({ ...hello, cid: 'c2', text: 'second' });
  // The notice has come, and the storage is slow.
  await new Promise((resolve) => setTimeout(resolve, 50));
  removals[0]();
  await sent;
  assert.deepEqual(texts, ['hello', 'second']);
});

test('a message that is refused while the storage is read is not sent again', async (t) => {
  installFakeLocks(t);
  const storage = sharedStorage('reading');
  const { read } = storage;
  const refuse = [];
  const texts = [];
  const command = ({ text }) => {
    texts.push(text);
    if (text !== 'hello') return Promise.resolve({ seq: 1 });
    return new Promise((_, reject) => refuse.push(() => reject(refusal('content_refused', false))));
  };
  const sending = senderFor(t, { storage, command });
  const other = senderFor(t, { storage });
  const refused = assert.rejects(sending.send(hello), { name: 'content_refused' });
  await until(() => refuse.length === 1);
  storage.read = async () => {
    const messages = await read();
    refuse[0]();
    await refused;
    return messages;
  };
  await other.send({ ...hello, cid: 'c2', text: 'second' });
  assert.deepEqual(texts, ['hello', 'second']);
});

test('messages of other tabs are sent after the storage could not be read for a while', async (t) => {
  installFakeLocks(t);
  const storage = sharedStorage('broken');
  const { read } = storage;
  senderFor(t, { storage });
  const other = senderFor(t, { storage });
  let failures = 0;
  storage.read = async () => {
    if (failures === 2) return read();
    failures += 1;
    throw new Error('the disk is away');
  };
  assert.deepEqual(await other.send(hello), { seq: 1 });
  assert.equal(failures, 2);
});
