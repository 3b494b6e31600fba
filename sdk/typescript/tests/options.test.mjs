// The options of the README against a real node, where no test of their subject has them.

import assert from 'node:assert/strict';
import { answerMessages, countNotRead } from 'madang';
import * as hooks from 'madang/react';
import { test } from '../../../tests/browser/harness.mjs';
import { botOf, clientFor, newUser, nodeFor, numbered, together, until } from './people.mjs';
import { renderHook } from './render.mjs';

async function* texts(...all) {
  yield* all;
}

/** Minji, Jun and a bot in one room. `ended(seq)` waits for the end of a message in the timeline of Jun. */
async function withBot(t) {
  const { url } = await nodeFor(t);
  const { room, clients } = await together(t, url, ['minji', 'jun']);
  const [minji, jun] = clients;
  const { bot, session } = await botOf(t, url, minji);
  await bot.connect(session);
  await minji.call('invite', { room, user: 'helper' });
  await bot.call('join', { room });
  const timeline = await jun.open(room);
  const ended = async (seq) => {
    const find = () => timeline.messages.find((message) => message.seq === seq && message.live !== 'writing');
    await until(find);
    return find();
  };
  return { room, minji, jun, bot, timeline, ended };
}

test('a stream takes a reply, a thread, mentions, buttons and custom, and what is known at its end', async (t) => {
  const { room, minji, jun, bot, ended } = await withBot(t);
  const root = (await minji.send(room, 'why?')).seq;
  const buttons = [{ id: 'ok', label: 'OK' }];
  const fields = { cid: 'c', reply: root, thread: root, mentions: { users: ['jun'] }, buttons, custom: { n: 1 } };
  const message = await ended((await bot.stream(room, texts('@jun ', 'so'), fields)).seq);
  assert.deepEqual(message, { ...message, ...fields, mentions: message.mentions, text: '@jun so', live: 'finished' });
  assert.deepEqual(message.mentions.users, ['jun']);
  await until(() => jun.rooms.get(room).my.mentions === 1);

  const atEnd = async () => ({ buttons, custom: { sources: ['a'] } });
  const later = await ended((await (await bot.open(room)).stream(texts('a'), { atEnd })).seq);
  assert.deepEqual([later.buttons, later.custom], [buttons, { sources: ['a'] }]);
  await bot.call('edit', { room, seq: later.seq, buttons: [], custom: { n: 2 } });
  await until(async () => (await ended(later.seq)).custom.n === 2);
  assert.equal((await ended(later.seq)).buttons, undefined);
});

test('a long answer goes on in a next message, as far as messagesMax allows', async (t) => {
  const { room, bot, timeline, ended } = await withBot(t);
  const words = numbered(2_000).map((n) => `한국어${n} `);
  const { seq, continued, text } = await bot.stream(room, texts(...words));
  assert.equal((await ended(seq)).text + (await ended(continued[0])).text, text);
  assert.equal(text, words.join(''));
  await assert.rejects(bot.stream(room, texts(...words), { messagesMax: 1 }), { name: 'too_large' });
  await until(() => timeline.messages[2]?.live === 'failed');
});

test('an answer that fails ends at once, and with replace its cid is written again', async (t) => {
  const { room, bot, timeline, ended } = await withBot(t);
  async function* broken() {
    yield 'half';
    throw new Error('no model');
  }
  await assert.rejects(bot.stream(room, broken(), { cid: 'c' }), /no model/);
  assert.equal((await bot.open(room)).messages[0].live, 'failed');
  await assert.rejects(bot.stream(room, texts('whole'), { cid: 'c' }), { name: 'live_ended' });
  await ended((await bot.stream(room, texts('whole'), { cid: 'c', replace: true })).seq);
  assert.deepEqual(
    timeline.messages.map(({ text, live }) => `${text} ${live}`),
    ['half failed', 'whole finished'],
  );
});

test('only those of stop_by stop an answer, and it is unread for who has read only its opening', async (t) => {
  const { room, minji, jun, bot, timeline } = await withBot(t);
  async function* slow() {
    yield 'a';
    await new Promise(() => {});
  }
  const streaming = bot.stream(room, slow(), { stop_by: ['minji'] });
  await until(() => timeline.messages[0]?.text === 'a');
  const [{ seq }] = timeline.messages;
  await jun.call('mark_read', { room, seq: timeline.lastSeq });
  await assert.rejects(jun.call('ask_to_stop', { room, seq }), { name: 'forbidden' });
  await minji.call('ask_to_stop', { room, seq });
  assert.ok((await streaming).stopped);
  await until(() => jun.rooms.get(room).my.unread === 1);
  await jun.call('mark_read', { room, seq: timeline.lastSeq });
  assert.equal(jun.rooms.get(room).my.unread, 0);
});

test('a stream without any text ends as failed', async (t) => {
  const { room, bot, ended } = await withBot(t);
  const { seq, text } = await bot.stream(room, texts());
  assert.deepEqual([text, (await ended(seq)).live], ['', 'failed']);
});

test('in a group, the member who asked stops the answer', async (t) => {
  const { room, jun, bot, timeline, ended } = await withBot(t);
  async function* slow() {
    yield 'a';
    await new Promise(() => {});
  }
  answerMessages(bot, slow);
  await jun.send(room, 'why?');
  await until(() => timeline.messages[1]?.text === 'a');
  const { seq } = timeline.messages[1];
  await jun.call('ask_to_stop', { room, seq });
  const { live, stopped_by, live_end_seq } = await ended(seq);
  assert.deepEqual([live, stopped_by, live_end_seq], ['stopped', 'jun', seq + 1]);
});

test('hooks stop an answer, count it as unread, and press its button once', async (t) => {
  const { room, jun, bot } = await withBot(t);
  const seen = renderHook(t, () => {
    const [message] = hooks.useTimeline(jun, room).messages;
    const { state } = hooks.useConnection(jun);
    return {
      message,
      state,
      ...hooks.useLiveMessage(jun, message),
      ...hooks.useUnread(jun),
      ...hooks.useSend(jun, room),
    };
  });
  async function* slow() {
    yield 'a';
    await new Promise(() => {});
  }
  const streaming = bot.stream(room, slow(), { stop_by: ['jun'], buttons: [{ id: 'ok', label: 'OK', once: true }] });
  await until(() => seen.now?.writing && seen.now.message.text === 'a');
  await seen.now.stop();
  const { seq } = await streaming;
  await until(() => seen.now.message.live === 'stopped' && seen.now.unread === 1);
  const [first, second] = await Promise.all([seen.now.press(seq, 'ok'), seen.now.press(seq, 'ok')]);
  assert.deepEqual([seen.now.state, second.seq], ['online', first.seq]);
  await until(() => seen.now.message.buttons === undefined);
});

test('an assistant that is removed during an answer tells onError, and answers others', async (t) => {
  const { room, minji, bot } = await withBot(t);
  const errors = [];
  async function* model(text) {
    if (text === 'go') await minji.call('kick', { room, user: 'helper' });
    yield 'here';
  }
  answerMessages(bot, ({ text }) => model(text), { onError: (error) => errors.push(error) });
  await minji.send(room, 'go');
  await until(() => errors.length === 1);
  const direct = await minji.call('create_room', { kind: 'direct', with: 'helper' });
  const timeline = await minji.open(direct.room);
  await minji.send(direct.room, 'hello');
  await until(() => timeline.messages[1]?.text === 'here');
});

test('timelines keep to timelinesMax and timelineEventsMax, and lists come in pages', async (t) => {
  const { url } = await nodeFor(t);
  const { room, clients } = await together(t, url, ['minji', 'jun'], { timelinesMax: 1, timelineEventsMax: 3 });
  const [minji] = clients;
  const timeline = await minji.open(room);
  for (const text of numbered(5)) await minji.send(room, text);
  await until(() => timeline.messages.at(-1)?.text === '5');
  assert.equal(timeline.events.length, 3);
  await assert.rejects(timeline.older(), { name: 'timeline_full' });
  const { receipts } = await minji.call('receipts', { room });
  assert.equal(countNotRead(timeline.events, receipts, ['minji']).get(timeline.lastSeq), 1);
  await minji.open((await minji.call('create_room', { kind: 'group', title: 'other' })).room);
  assert.notEqual(await minji.open(room), timeline);

  const users = [];
  for await (const { members } of minji.pages('members', { room, limit: 1 }))
    users.push(...members.map(({ user }) => user));
  assert.deepEqual(users.sort(), ['jun', 'minji']);
  const log = [];
  for await (const { events } of minji.pages('history', { room, limit: 2 })) log.unshift(...events);
  assert.deepEqual(log, (await minji.call('history', { room })).events);
  assert.equal((await (await minji.request('/v1/users/jun')).json()).user, 'jun');
});

test('a node that does not answer costs timeoutMs for a call, and sendTries of them for a send', async (t) => {
  const node = await nodeFor(t);
  const { room } = await together(t, node.url, ['minji']);
  const session = await clientFor(t, node.url).logIn(newUser('minji'));
  // Each has its own connection, which ends with the first timeout.
  const [hasty, sender] = [1, 2].map(() => clientFor(t, node.url, { timeoutMs: 2_000, sendTries: 1 }));
  await Promise.all([hasty.connect(session), sender.connect(session)]);
  await Promise.all([hasty.call('blocks', {}), sender.call('blocks', {})]);
  const thaw = await node.freeze();
  const works = [hasty.call('me', {}), sender.send(room, 'a')];
  await Promise.all(works.map((work) => assert.rejects(work, { name: 'timeout' }))).finally(thaw);
  hasty.check();
  await node.kill();
  await until(() => hasty.state.state !== 'online');
  await assert.rejects(hasty.call('me', {}, { once: true }), { name: 'offline' });
});

test('an upload that its signal has ended goes on with the id that onStart has told', async (t) => {
  const { url } = await nodeFor(t);
  const { room, clients } = await together(t, url, ['minji']);
  const [minji] = clients;
  const blob = new Blob([new Uint8Array(9_000_000)]);
  const cancelled = new AbortController();
  const started = [];
  const options = { name: 'large.bin', onStart: (id) => started.push(id) };
  const onProgress = (bytes) => bytes > 0 && cancelled.abort();
  await assert.rejects(minji.upload(room, blob, { ...options, onProgress, signal: cancelled.signal }), {
    name: 'AbortError',
  });
  const { bytes } = await minji.upload(room, blob, { ...options, upload: started[0] });
  assert.deepEqual([bytes, started.length], [blob.size, 1]);
});
