// Answers that are long, that fail or that a restart breaks off, and what their readers see.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { answerMessages, applyToMessage } from '../../dist/esm/index.js';
import { fakeNode, texts, until } from './fake-node.mjs';

const BUTTONS = [{ id: 'ok', label: 'OK' }];

async function online(t, options) {
  const node = fakeNode(options);
  return { node, client: await node.connect(node.client(t)) };
}

function keptPositions() {
  const rooms = {};
  const unsent = { read: async () => [], add: async () => {}, remove: async () => {} };
  const writeDelivered = async (_, to) => Object.assign(rooms, to ?? { r: undefined });
  return { rooms, storage: { ...unsent, readDelivered: async () => (rooms.r ? { ...rooms } : null), writeDelivered } };
}

async function* endless(text) {
  yield text;
  await new Promise(() => {});
}

test('a long answer goes on behind a word, with the mentions in its first message and the end in its last', async (t) => {
  const { node, client } = await online(t, { bytesMax: 100 });
  const words = Array.from({ length: 40 }, (_, n) => `말${n} `);
  const mentions = { users: ['jun'] };
  const atEnd = async ({ text }) => ({ custom: { length: text.length } });
  const options = { cid: 'c'.repeat(64), reply: 1, mentions, buttons: BUTTONS, atEnd };
  const streamed = await client.stream('r', texts(...words), options);
  const written = node.written();
  assert.deepEqual(streamed, { seq: 2, continued: [4, 6], text: words.join(''), stopped: false });
  assert.equal(written.map(({ text }) => text).join(''), streamed.text);
  assert.ok(written.every(({ text, live, cid }) => text.endsWith(' ') && live === 'finished' && cid.length <= 64));
  assert.deepEqual(
    written.map(({ reply, mentions, buttons, custom }) => [reply, mentions, buttons, custom]),
    [
      [1, mentions, undefined, undefined],
      Array(4).fill(undefined),
      [undefined, undefined, BUTTONS, { length: streamed.text.length }],
    ],
  );
  assert.deepEqual(await client.stream('r', texts('other'), { ...options, replace: true }), streamed);
});

test('a text is split only if it does not fit, and never inside a character', async (t) => {
  for (const [count, lengths] of [
    [25, [25]],
    [26, [25, 1]],
    [50, [25, 25]],
  ]) {
    const { node, client } = await online(t, { bytesMax: 101 });
    await client.stream('r', texts(...Array(count).fill('🙂')));
    assert.deepEqual(
      node.written().map(({ text }) => text),
      lengths.map((length) => '🙂'.repeat(length)),
    );
  }
});

test('a text without end stops at messagesMax, and readers see that it has failed', async (t) => {
  const { node, client } = await online(t, { bytesMax: 100 });
  async function* forever() {
    for (;;) yield 'a';
  }
  await assert.rejects(client.stream('r', forever(), { messagesMax: 2 }), {
    name: 'too_large',
    message: /messagesMax/,
  });
  assert.deepEqual(
    node.written().map(({ text, live }) => `${text.length} ${live}`),
    ['100 finished', '100 failed'],
  );
});

test('many streams at once cause no warning', async (t) => {
  const { client } = await online(t);
  const warnings = t.mock.method(process, 'emitWarning');
  await Promise.all(Array.from({ length: 50 }, () => client.stream('r', texts('a'))));
  assert.equal(warnings.mock.callCount(), 0);
});

test('an assistant answers people only, in their thread, and outlives errors', async (t) => {
  const { node, client } = await online(t);
  const errors = [];
  const answer = ({ text }) => (text === 'throw' ? assert.fail('no model') : text !== 'silent' && `re ${text}`);
  answerMessages(client, answer, { onError: ({ message }) => errors.push(message) });
  for (const who of [{ bot: true }, { user: '_server' }, { webhook: {} }, { imported: true }])
    node.log({ text: 'no', ...who });
  node.refuse = (name) => name === 'send' && 'blocked';
  for (const text of ['silent', 'throw', 'refused']) node.log({ text });
  await until(() => errors.length === 2);
  node.refuse = () => {};
  node.log({ text: 'a', thread: 2 });
  const live = node.log({ text: '', live: 'writing' });
  Object.assign(live, { text: 'b', live: 'finished' });
  node.log({ kind: 'edited', target: live.seq, text: 'b', live: 'finished' });
  await until(() => node.written().filter(({ live }) => live === 'finished').length === 2);
  assert.deepEqual(
    node.written().map(({ text, thread }) => [text, thread]),
    [
      ['re a', 2],
      ['re b', undefined],
    ],
  );
  assert.deepEqual(errors, ['no model', 'blocked']);
});

test('an answer that a restart broke off is ended as failed and written again, and a finished one is not', async (t) => {
  const node = fakeNode();
  const { rooms, storage } = keptPositions();
  const first = node.client(t, { storage });
  answerMessages(first, ({ seq, text }) => ({ reply: seq, text: text === 'slow' ? endless('half') : 'quick' }));
  await node.connect(first);
  const asked = node.log({ text: 'slow' });
  node.log({ text: 'fast' });
  await until(() => node.written()[0]?.text === 'half' && node.written()[1]?.live === 'finished');
  first.close();
  assert.equal(rooms.r, asked.seq - 1);

  const second = node.client(t, { storage });
  answerMessages(second, ({ seq }) => ({ reply: seq, text: 'whole' }));
  await node.connect(second);
  await until(() => rooms.r === node.logs.r.length && node.written().length === 3);
  assert.deepEqual(
    node.written().map(({ text, live, reply }) => `${text} ${live} ${reply}`),
    ['half failed 2', 'quick finished 3', 'whole finished 2'],
  );
});

test('a handler that finishes after the log-out writes no position', async (t) => {
  t.mock.method(globalThis, 'fetch', async () => new Response('{}'));
  const node = fakeNode();
  const { rooms, storage } = keptPositions();
  const client = await node.connect(node.client(t, { storage }));
  let finish;
  client.on(
    'message',
    () =>
      new Promise((resolve) => {
        finish = resolve;
      }),
  );
  node.log({ text: 'a' });
  await new Promise(setImmediate);
  await client.logOut();
  finish();
  await new Promise(setImmediate);
  assert.equal(rooms.r, undefined);
});

test('an answer is unread from its end, though the marker has passed its opening', async (t) => {
  const { node, client } = await online(t);
  const { seq } = node.log({ text: '', live: 'writing' });
  await client.call('mark_read', { room: 'r', seq });
  node.my = { ...node.my, read_seq: seq, unread: 1 };
  node.log({ kind: 'edited', target: seq, text: 'a', live: 'finished' });
  await until(() => client.rooms.get('r').my.unread === 1);
  node.log({ text: 'I am away', user: 'minji', server: true });
  assert.equal(client.rooms.get('r').my.unread, 1, 'what a server sends reads nothing');
});

test('a timeline finds the end of a message that no event has told', async (t) => {
  const { node, client } = await online(t);
  const timeline = await client.open('r');
  const message = node.log({ text: '', live: 'writing' });
  Object.assign(message, { text: 'edited', live: 'finished', custom: { n: 1 } });
  node.log({ kind: 'edited', target: message.seq });
  await until(() => timeline.messages[0].live === 'finished');
  assert.deepEqual(timeline.messages, [message]);
});

test('buttons and custom follow edits, ends and presses', () => {
  const [once, ok] = [{ id: 'refund', label: 'Refund', once: true }, BUTTONS[0]];
  const bare = { room: 'r', seq: 2, kind: 'message', text: 'a', mentions: { room: true } };
  const after = (event, more) =>
    applyToMessage({ ...bare, buttons: [once, ok], ...more }, { target: 2, at_ms: 1, ...event }, 'me');
  assert.deepEqual(after({ kind: 'edited', buttons: [], custom: { n: 1 } }), { ...bare, custom: { n: 1 } });
  assert.deepEqual(after({ kind: 'edited', text: 'b' }).buttons, [once, ok]);
  assert.deepEqual(after({ kind: 'edited', seq: 3, live: 'failed', buttons: [] }, { live: 'writing' }), {
    ...bare,
    live: 'failed',
    live_end_seq: 3,
  });
  assert.deepEqual(after({ kind: 'pressed', button: 'refund', once: true }).buttons, [ok]);
  assert.deepEqual(after({ kind: 'pressed', button: 'ok' }).buttons, [once, ok]);
});

test('a double click is one press, and a later one or one after a refusal is another', async (t) => {
  const { node, client } = await online(t);
  t.mock.timers.enable({ apis: ['Date'], now: Date.now() });
  const press = (button = 'ok') => client.press('r', 2, button);
  await Promise.all([press(), press(), press('other')]);
  await press();
  assert.equal(node.named('press').length, 2);
  t.mock.timers.tick(500);
  node.refuse = () => 'muted';
  await assert.rejects(press(), { name: 'muted' });
  node.refuse = () => {};
  await press();
  assert.equal(node.named('press').length, 4);
});
