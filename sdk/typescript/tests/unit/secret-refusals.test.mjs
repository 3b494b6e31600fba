// What a plain room refuses, `SecretRooms` refuses before it stores anything, and receivers ignore.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Outbox } from '../../dist/esm/secret/outbox.js';
import { lost, ROOM, refusal } from './fake-secret-server.mjs';
import { device, next, requests, talking, until } from './secret-people.mjs';

const FILE = { file: 'f1', key: 'k', type: 'file', name: 'a', mime: 'text/plain', bytes: 3 };

async function refuses(sender, work, name, message) {
  const { mock } = test.mock.method(sender.storage, 'write');
  await assert.rejects(async () => work(), { name, message });
  assert.doesNotMatch(JSON.stringify(mock.calls.map((call) => call.arguments)), /outbox\//);
  mock.restore();
}

/** Sends as a client would that checks nothing. */
async function unchecked(sender, fields) {
  const { add } = Outbox.prototype;
  const { mock } = test.mock.method(Outbox.prototype, 'add', function ({ cid }) {
    return add.call(this, { cid, ...fields });
  });
  return sender.send('unused').finally(() => mock.restore());
}

test('a field that is unknown or wrong is named', async (t) => {
  const [, minji] = await talking(t, 'minji', 'jun');
  const [{ seq }] = await minji.messages();
  const wrong = [
    ...['thread', 'content', 'custom', 'buttons', 'type', 'constructor'].map((name) => [name, { [name]: 1 }]),
    ['text', { text: 5 }],
    ['cid', { cid: 'a b' }],
    ['reply', { reply: '4' }],
    ['mentions', { mentions: ['jun'] }],
    ['mentions.users', { mentions: { users: Array(51).fill('jun') } }],
    ['mentions.users', { mentions: { users: ['No Id'] } }],
    ['mentions.all', { mentions: { all: true } }],
    ['file', { file: 'f1' }],
    ['file.key', { file: { file: 'f1' } }],
    ['file.width', { file: { ...FILE, width: -1 } }],
  ].map(([field, more]) => [field, () => minji.send({ text: 'a', ...more })]);
  wrong.push(
    ['message', () => minji.send(null)],
    ['text', () => minji.secrets.edit(ROOM, seq, '')],
    ['seq', () => minji.secrets.edit(ROOM, '4', 'a')],
    ['emoji', () => minji.secrets.react(ROOM, seq, 'not an emoji')],
    ['emoji', () => minji.secrets.react(ROOM, seq, '👍'.repeat(17))],
    ['on', () => minji.secrets.react(ROOM, seq, '👍', 1)],
    ['file', () => minji.secrets.upload(ROOM, 'words')],
    ['file', () => minji.secrets.download(ROOM, undefined)],
  );
  for (const [field, work] of wrong) await refuses(minji, work, 'bad_request', new RegExp(`\`${field}\``));
  await minji.secrets.edit(ROOM, (await minji.send({ text: 'a', file: FILE, reply: undefined })).seq, '');
});

test('a text that is too long is told its limit, and one of that length fits', async (t) => {
  const [server, minji] = await talking(t, 'minji', 'jun');
  minji.client.limits = { text_bytes_max: 16_384 };
  const send = (text) => minji.send({ text, cid: 'c1' });
  await refuses(minji, () => send('가'.repeat(4_100)), 'too_large', /`text`.* 12073 bytes/);
  await send('a'.repeat(12_073));
  assert.ok(requests(server, 'secret_send').at(-1).data.length <= 16_384);
});

test('a reply needs its message, a mention of all its right, and the order stays', async (t) => {
  const [server, minji] = await talking(t, 'minji', 'jun');
  const [{ seq }] = await minji.messages();
  for (const reply of [9_999, 1]) await refuses(minji, () => minji.send({ text: 'a', reply }), 'not_found', /`reply`/);
  await refuses(minji, () => minji.send({ text: 'a', mentions: { room: true } }), 'forbidden', /`mentions.room`/);
  const late = await device(t, server, 'minji2');
  await Promise.all([late.send({ text: 'one', reply: seq }), late.send('two')]);
  assert.deepEqual(await minji.texts(), ['hello', 'one', 'two']);
});

test('a cid is for one message, while it waits and when it is sent', async (t) => {
  const [, minji] = await talking(t, 'minji', 'jun');
  const send = (text) => minji.send({ text, cid: 'c1' });
  minji.offline();
  const first = send('one');
  const second = assert.rejects(send('two'), { name: 'cid_conflict' });
  await until(async () => (await minji.stored()).includes('"one"'));
  minji.client.connect();
  const [{ seq }] = await Promise.all([first, second]);
  await refuses(minji, () => send('two'), 'cid_conflict', /`cid`/);
  await minji.secrets.edit(ROOM, seq, 'edited');
  assert.equal((await send('one')).dup, true);
});

test('reactions that are switched off are refused and ignored, also by a later device', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  const [hello] = await minji.messages();
  await jun.secrets.react(ROOM, hello.seq, '👍');
  server.setFeatures({ reactions: false });
  await refuses(jun, () => jun.secrets.react(ROOM, hello.seq, '🎉'), 'feature_off', /`features.reactions`/);
  await jun.secrets.react(ROOM, hello.seq, '👍', false);
  const late = await device(t, server, 'minji2');
  const { seq } = await late.send('late');
  await unchecked(jun, { type: 'reaction', target: seq, emoji: '🎉', on: true });
  server.setFeatures({ reactions: true });
  await jun.secrets.react(ROOM, seq, '👍');
  for (const each of [minji, late]) {
    const reactions = (await each.messages()).flatMap((message) => message.reactions ?? []);
    assert.deepEqual(reactions, [{ emoji: '👍', count: 1 }]);
  }
});

test('a message has 50 different reactions', async (t) => {
  const [, minji] = await talking(t, 'minji', 'jun');
  const [{ seq }] = await minji.messages();
  for (let count = 0; count < 50; count++) await minji.secrets.react(ROOM, seq, `:${count}:`);
  await refuses(minji, () => minji.secrets.react(ROOM, seq, '👍'), 'too_many', /`emoji`.* 50 /);
});

test('receivers ignore what the sender should have refused', async (t) => {
  const [, minji, jun] = await talking(t, 'minji', 'jun');
  const [hello] = await jun.messages();
  await unchecked(minji, { type: 'edit', target: hello.seq, text: '' });
  await unchecked(minji, { type: 'reaction', target: hello.seq, emoji: 'not an emoji', on: true });
  await unchecked(minji, { type: 'message', text: 'odd', reply: 9_999, mentions: ['jun'] });
  await unchecked(minji, { type: 'message', text: '' });
  const [first, odd, empty] = await jun.messages();
  assert.deepEqual(first, hello);
  assert.deepEqual([odd.text, odd.reply, odd.mentions, empty.unreadable], ['odd', undefined, undefined, 'failed']);
});

test('files need a secret room that is switched on, and a deleted one says so', async (t) => {
  const [server, minji] = await talking(t, 'minji', 'jun');
  minji.client.upload = () => assert.fail('uploaded');
  next(server, 'room', () => ({ kind: 'group' }));
  await assert.rejects(minji.secrets.upload('plain', new Blob(['a'])), { name: 'conflict', message: /not secret/ });
  next(server, 'file_addresses', () => Promise.reject(refusal('not_found')));
  await assert.rejects(minji.secrets.download(ROOM, FILE), { name: 'not_found', message: /deleted/ });
  minji.client.connect({ secret_rooms: undefined });
  await assert.rejects(minji.secrets.upload(ROOM, new Blob(['a'])), { name: 'switched_off' });
});

test('a discarded message is not sent later, and is readable if it had arrived', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  for (const cid of ['lost', 'arrived']) {
    next(server, 'secret_send', (_, carryOut) => {
      minji.offline();
      if (cid === 'arrived') carryOut();
      throw lost();
    });
    const ended = [cid, 'behind'].map((text) => assert.rejects(minji.send({ text, cid: text }), { name: 'discarded' }));
    await until(async () => minji.client.state.state !== 'online' && (await minji.stored()).includes('/behind"'));
    await Promise.all([minji.secrets.discard(ROOM, 'behind'), minji.secrets.discard(ROOM, cid), ...ended]);
    minji.client.connect();
    await minji.send('next');
  }
  for (const each of [minji, jun]) assert.deepEqual(await each.texts(), ['hello', 'next', 'arrived', 'next']);
  server.leave('jun');
  await minji.send('alone');
  assert.doesNotMatch(await minji.stored(), /"text":"(lost|behind)"/);
});
