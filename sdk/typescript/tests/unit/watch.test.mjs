// A watched room, the names of senders and the heads of a resume, against a node in memory.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { applyToMessage } from '../../dist/esm/index.js';
import { sumTaps } from '../../dist/esm/watch/taps.js';
import { fakeNode, until } from './fake-node.mjs';

const ROOM = 'W'.repeat(26);
const PAGE = 3;

/** The user is not in `ROOM`. `write` adds to its log, and pushes nothing. */
function nodeWithStream(options) {
  const node = fakeNode(options);
  const log = [];
  const room = (my = null) => ({ room: ROOM, kind: 'open', last: null, last_seq: log.length, my });
  const page = (after, through) => ({
    events: log.slice(after, through).filter(({ kind }) => kind !== 'joined'),
    from_seq: after + 1,
    through_seq: through,
  });
  Object.assign(node.operations, {
    watch: ({ after = 0 }) => ({
      room: room(),
      page: page(Math.max(after, log.length - PAGE), log.length),
      watchers: 7,
      may_signal: true,
    }),
    history: ({ after }) => page(after, Math.min(log.length, after + PAGE)),
    join: () => room({ ...node.my, read_seq: log.length }),
    send: () => ({ seq: log.length }),
  });
  node.write = (...kinds) => {
    for (const kind of kinds) log.push({ room: ROOM, seq: log.length + 1, at_ms: 1, user: 'jun', kind, text: '' });
    return log.at(-1);
  };
  node.write('created', 'message');
  return node;
}

async function watching(t, options) {
  const node = nodeWithStream();
  const client = await node.connect(node.client(t));
  const watch = await client.watch(ROOM, options);
  const heard = [];
  watch.on('event', ({ seq }) => heard.push(seq));
  return { node, client, watch, heard };
}

const seqs = ({ messages }) => messages.map(({ seq }) => seq);

test('a skip closes the hole of joins without a read, and the room does not count as a joined one', async (t) => {
  const { node, client, watch, heard } = await watching(t);
  client.on('event', assert.fail);
  const event = node.write('joined', 'joined', 'message');
  node.push({ skip: { room: ROOM, after: 1, through: 4 } });
  node.push({ event });
  node.push({ event });
  await client.call('room', { room: 'r' });
  assert.deepEqual([heard, seqs(watch), watch.watchers, node.named('history')], [[5], [2, 5], 7, []]);
});

for (const [name, push] of Object.entries({
  event: (event) => ({ event }),
  head: ({ seq }) => ({ head: { room: ROOM, last_seq: seq } }),
  skip: ({ seq }) => ({ skip: { room: ROOM, after: seq, through: seq + 1 } }),
}))
  test(`a gap before a pushed ${name} is read, also through a page without events`, async (t) => {
    const { node, heard } = await watching(t);
    node.push(push(node.write('joined', 'joined', 'joined', 'message', 'message')));
    await until(() => heard.length === 2);
    assert.deepEqual(heard, [6, 7]);
    assert.deepEqual(
      node.named('history').map(({ after, skip_members }) => `${after} ${skip_members}`),
      ['2 true', '5 true'],
    );
  });

test('after a break it watches again from its seq, despite a refusal, and reads what is before the page', async (t) => {
  const { node, watch, heard } = await watching(t, { messagesMax: 4 });
  node.write(...Array(5).fill('message'));
  node.refuse = (name) => name === 'watch' && node.named('watch').length === 2 && 'unavailable';
  node.temporary = true;
  node.hangUp();
  await until(() => heard.length === 5);
  assert.deepEqual([heard, seqs(watch), node.named('watch').at(-1).after], [[3, 4, 5, 6, 7], [4, 5, 6, 7], 2]);
});

test('a gap beyond `catchUpMax` is not read, and is reported', async (t) => {
  const { node, watch } = await watching(t, { catchUpMax: 5 });
  const skipped = [];
  watch.on('skipped', (each) => skipped.push(each));
  node.push({ event: node.write(...Array(10).fill('message')) });
  await until(() => watch.messages.at(-1).seq === 12);
  assert.deepEqual([seqs(watch), skipped], [[10, 11, 12], [{ room: ROOM, after: 2, before: 10 }]]);
  assert.deepEqual(node.named('history'), []);
});

test('it goes on after `left`, and ends after `banned`', async (t) => {
  const { node, client, watch, heard } = await watching(t);
  const ends = [];
  watch.on('end', ({ name }) => ends.push(name));
  node.write('message');
  node.push({ unwatched: { room: ROOM, reason: 'left' } });
  await until(() => heard.length === 1);
  node.push({ unwatched: { room: ROOM, reason: 'banned' } });
  node.push({ event: node.write('message') });
  assert.deepEqual([heard, ends], [[3], ['banned']]);
  node.refuse = (name) => name === 'watch' && 'not_found';
  await assert.rejects(client.watch(ROOM), { name: 'not_found' });
  node.refuse = () => {};
  assert.notEqual(await client.watch(ROOM), watch);
});

test('two first messages join once, and keep their order', async (t) => {
  const { node, watch } = await watching(t);
  await Promise.all([watch.send('one'), watch.send('two')]);
  await watch.send('three');
  const asked = node.asked.filter(({ name }) => name === 'join' || name === 'send');
  assert.deepEqual(
    asked.map(({ name, text }) => text ?? name),
    ['join', 'one', 'two', 'three'],
  );
});

test('a guest asks for nothing but the watch, also after a break and at a logout', async (t) => {
  const node = nodeWithStream({ user: '_guest-1' });
  const client = node.client(t);
  const fetched = t.mock.method(globalThis, 'fetch', async () => new Response('{}'));
  await client.watchAsGuest(`${ROOM}secret`);
  node.hangUp();
  await until(() => node.named('watch').length === 2);
  await client.logOut();
  assert.equal(fetched.mock.callCount(), 0);
  assert.deepEqual(
    node.asked.map(({ name, token, room }) => `${name} ${token ?? room}`),
    [`connect ${ROOM}secret`, `watch ${ROOM}`, `connect ${ROOM}secret`, `watch ${ROOM}`],
  );
});

test('taps are added up, and kinds take turns within the rate', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const sent = [];
  const tap = sumTaps(async (kind, count) => {
    sent.push(`${count} ${kind}`);
    throw new Error('refused');
  });
  for (const kind of [...Array(12).fill('heart'), 'clap']) tap(kind);
  t.mock.timers.tick(299);
  assert.deepEqual(sent, []);
  t.mock.timers.tick(1);
  tap('heart');
  tap('clap');
  for (let turn = 0; turn < 4; turn++) t.mock.timers.tick(300);
  assert.deepEqual(sent, ['10 heart', '2 clap', '1 heart']);
});

test('the newest name and role of a user hold for an earlier message', () => {
  const sender = { name: 'Star', nickname: true, role: 'owner' };
  const message = { seq: 2, kind: 'message', user: 'jun', sender };
  for (const [event, expected] of [
    [{ kind: 'message', user: 'jun', sender: { name: 'Moon' } }, { name: 'Moon' }],
    [{ kind: 'message', user: 'haru', sender: { name: 'Moon' } }, sender],
    [{ kind: 'message', user: 'jun' }, sender],
    [{ kind: 'named', user: 'haru', target: 'jun', now: { name: 'Jun' } }, { name: 'Jun' }],
    [{ kind: 'named', user: 'jun', target: 'haru', now: { name: 'Haru' } }, sender],
    [{ kind: 'named', target: 'jun' }, undefined],
    [
      { kind: 'role', target: 'jun', role: 'member' },
      { name: 'Star', nickname: true },
    ],
    [
      { kind: 'role', target: 'haru', role: 'owner' },
      { ...sender, role: 'admin' },
    ],
  ])
    assert.deepEqual(applyToMessage(message, { seq: 3, ...event }, 'me').sender, expected, JSON.stringify(event));
});

test('a head before the response to `connect` is read', async (t) => {
  const node = fakeNode();
  const client = await node.connect(node.client(t));
  const texts = [];
  client.on('message', ({ text }) => texts.push(text));
  node.hangUp();
  node.log({ text: 'missed' });
  node.resume = [{ head: { room: 'r', last_seq: 2 } }];
  await until(() => texts.length > 0);
  assert.deepEqual([texts, client.state.resume], [['missed'], 'ok']);
});
