// Answers that are long, that fail or that a restart breaks off, and what their readers see.

import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { test } from 'node:test';
import { Assistant, answerMessages, applyToMessage, verifyPost } from '../../dist/esm/index.js';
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
  for (const who of [{ bot: true }, { user: '_server' }, { webhook: {} }, { imported: true }, { imported_id: '7' }])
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

test('a second copy of an assistant leaves the answer to the first', async (t) => {
  for (const isLate of [true, false]) {
    const node = fakeNode();
    const errors = [];
    const [first, second] = [await node.connect(node.client(t)), await node.connect(node.client(t))];
    const streams = t.mock.method(second, 'stream');
    const begun = () => until(() => node.written()[0]?.text);
    async function* quick() {
      if (!isLate) await until(() => node.named('live_text').length > 0);
      yield 'one ';
      await until(() => streams.mock.callCount() > 0);
      await streams.mock.calls[0].result.catch(() => {});
      yield 'answer';
    }
    async function* slow() {
      await begun();
      yield 'another';
    }
    const onError = (error) => errors.push(error);
    answerMessages(first, quick, { onError });
    answerMessages(second, () => (isLate ? begun().then(slow) : slow()), { onError });
    node.log({ text: '?' });
    await until(() => node.written().some(({ live }) => live === 'finished'));
    assert.deepEqual([node.written().map(({ text }) => text), errors], [['one answer'], []]);
  }
});

test('a shared text is not joined to what another process has given a new leader', async (t) => {
  const { node, client } = await online(t);
  async function* model() {
    yield 'my long ';
    await until(() => node.written()[0].text);
    node.written()[0].text = 'its';
    yield 'answer';
  }
  await client.stream('r', model(), { replace: true, shared: true });
  assert.deepEqual([node.written()[0].text, node.written()[0].live], ['its', 'writing']);
});

test('an assistant with a webhook goes on to the next node, and answers so many at once', async (t) => {
  const node = fakeNode();
  t.mock.method(globalThis, 'fetch', async (url, { body = '{}' }) => {
    if (url.startsWith('http://127.0.0.1:1/')) throw new TypeError('refused');
    const [, , what, room, , seq, action = 'send'] = new URL(url).pathname.split('/');
    if (what === 'me') return Response.json({ user: 'minji' });
    const operation = node.operations[action === 'parts' ? 'append' : action];
    return Response.json(operation({ room, ...(seq && { seq: Number(seq) }), ...JSON.parse(body) }));
  });
  const options = { token: 't', answer: ({ text }) => `re ${text}`, atOnceMax: 1 };
  const assistant = new Assistant(['http://127.0.0.1:1', 'http://127.0.0.1:2'], options);
  const events = [node.log({ text: 'a' }), node.log({ text: 'b' }), node.log({ text: 'own', user: 'minji' })];
  await assistant.receive({ type: 'room.unread', data: { messages: events } });
  await assistant.receive({ type: 'room.events', data: { events } });
  await assistant.finished();
  assert.deepEqual(
    node.logs.r.slice(4).map(({ kind, text }) => `${kind} ${text}`),
    ['message re a', 'edited re a', 'message re b', 'edited re b'],
  );
});

test('a changed, old, unsigned or endless request of a webhook is refused', async () => {
  const [secret, body] = [`whsec_${btoa('secret')}`, '{"type":"방"}'];
  const signed = (agoS, key = 'secret') => {
    const time = Math.round(Date.now() / 1000) - agoS;
    const signature = createHmac('sha256', key).update(`1.${time}.${body}`).digest('base64');
    return { 'Webhook-Id': '1', 'Webhook-Timestamp': `${time}`, 'Webhook-Signature': `v1,? v1,${signature}` };
  };
  const bytes = Buffer.from(body);
  for (const given of [body, bytes, texts(bytes.subarray(0, 10), bytes.subarray(10))])
    assert.deepEqual(await verifyPost(secret, given, signed(0)), { type: '방' });
  await verifyPost(secret, body, new Headers(signed(0)));
  const refused = (...given) => assert.rejects(verifyPost(secret, ...given), { name: 'bad_signature' });
  for (const headers of [signed(600), signed(-600), signed(0, 'other'), { ...signed(0), 'Webhook-Id': '2' }, {}])
    await refused(body, headers);
  for (const other of [`${body} `, endless(Buffer.alloc(9 << 20))]) await refused(other, signed(0));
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
