// How listeners join the parts of a message.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { applyToMessage, Client, LiveTexts, withPart } from '../../dist/esm/index.js';
import { fakeSockets, turns } from './fake-socket.mjs';

const WHERE = { room: 'r', seq: 2 };
const OPENED = { ...WHERE, kind: 'message', user: 'helper', cid: 'c', at_ms: 1, text: '', live: 'writing' };
const ENDED = { room: 'r', seq: 3, kind: 'edited', target: 2, user: 'helper', at_ms: 2, live: 'finished' };

test('a part is placed by its offset in bytes', () => {
  for (const [before, offset, text, after] of [
    ['', 0, '한', '한'],
    ['한🙂', 7, '!', '한🙂!'],
    ['한🙂', 3, '🙂!', '한🙂!'],
    ['한🙂!', 3, '🙂', '한🙂!'],
    ['\ufeffab', 4, 'bc', '\ufeffabc'],
    ['한', 4, 'gap', null],
    ['한', 1, 'inside', null],
  ])
    assert.equal(withPart(before, { offset, text }), after, `${before} ${offset} ${text}`);
});

/** A store of one message. `reads` are the calls of `live_text`, to be answered by the test. */
function store(t, message) {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const kept = { message, reads: [] };
  kept.live = new LiveTexts({
    message: () => kept.message,
    read: () => new Promise((resolve, reject) => kept.reads.push({ resolve, reject })),
    onText: (_room, _seq, text) => {
      kept.message = { ...kept.message, text };
    },
  });
  kept.hear = (offset, text) => kept.live.hear({ ...WHERE, offset, text });
  kept.answer = async (text) => {
    kept.reads.at(-1).resolve({ text });
    await turns();
    t.mock.timers.tick(1_000);
    await turns();
  };
  return kept;
}

test('a gap is read once, and the parts that came meanwhile follow it', async (t) => {
  const kept = store(t, OPENED);
  kept.hear(0, 'a');
  kept.hear(2, 'c');
  kept.hear(3, 'd');
  assert.equal(kept.message.text, 'a');
  await kept.answer('abc');
  assert.deepEqual([kept.message.text, kept.reads.length], ['abcd', 1]);
});

test('a new leader that has less takes no text away, and is asked again while a gap remains', async (t) => {
  const kept = store(t, { ...OPENED, text: 'ab' });
  kept.hear(3, 'd');
  kept.hear(4, 'e');
  await kept.answer('');
  assert.deepEqual([kept.message.text, kept.reads.length], ['ab', 2]);
  await kept.answer('abcde');
  assert.deepEqual([kept.message.text, kept.reads.length], ['abcde', 2]);
});

test('a pushed message is read only if a part has overtaken it', async (t) => {
  const kept = store(t, undefined);
  kept.hear(0, 'a');
  kept.message = OPENED;
  kept.live.opened({ room: 'r', seq: 9 });
  assert.equal(kept.reads.length, 0);
  kept.live.opened(WHERE);
  await kept.answer('a');
  assert.equal(kept.message.text, 'a');
});

test('after the end neither a part nor a late read changes the text', async (t) => {
  const kept = store(t, OPENED);
  kept.live.check(WHERE);
  kept.message = applyToMessage(OPENED, { ...ENDED, text: 'a', live: 'stopped' }, 'minji');
  kept.hear(1, 'b');
  await kept.answer('abc');
  assert.equal(kept.message.text, 'a');
});

test('the end of a message is no edit, and its repeat undoes no later one', () => {
  const more = { text: 'whole', buttons: [{ id: 'ok', label: 'OK' }], custom: { n: 1 } };
  const finished = applyToMessage(OPENED, { ...ENDED, ...more }, 'minji');
  assert.deepEqual(finished, { ...OPENED, ...more, live: 'finished', live_end_seq: 3 });
  const edited = applyToMessage(finished, { ...ENDED, seq: 4, at_ms: 3, live: undefined, text: 'later' }, 'minji');
  assert.equal(applyToMessage(edited, { ...ENDED, ...more }, 'minji').text, 'later');
});

test('a timeline grows by parts, reads what a break took, and shows no press as a row', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  const { FakeSocket, last } = fakeSockets();
  const client = new Client('http://a:1', { WebSocket: FakeSocket });
  t.after(() => client.close());
  const answer = async (name, body) => {
    await turns();
    last().say({ id: last().sent.findLast((command) => name in command).id, [name]: body });
    await turns();
    await turns();
  };
  void client.connect({ user: 'minji', token: 't' });
  await last().welcome();
  await answer('rooms', { rooms: [], next: null });
  const opening = client.open('r');
  await answer('history', { events: [{ ...OPENED, text: 'a' }], more: false });
  const timeline = await opening;
  const shown = () => timeline.events.map(({ text, live }) => `${text} ${live}`);
  await answer('live_text', { text: 'ab' });
  last().say({ part: { ...WHERE, offset: 2, text: 'c' } });
  assert.deepEqual(shown(), ['abc writing']);

  last().onclose({ code: 1006 });
  t.mock.timers.tick(1_000);
  await last().welcome({ resume: 'ok' });
  await answer('unread', { unread: 0, mentions: 0 });
  await answer('live_text', { text: 'abcd' });
  assert.deepEqual(shown(), ['abcd writing']);

  const presses = [];
  client.on('pressed', ({ user, button }) => presses.push(`${user} ${button}`));
  const events = [
    { ...ENDED, text: 'abcde' },
    { room: 'r', seq: 4, kind: 'pressed', target: 2, user: 'jun', button: 'ok' },
  ];
  last().say({
    room_added: { room: 'r', last_seq: 2, last: null, my: { state: 'joined', read_seq: 2, unread: 0, mentions: 0 } },
  });
  for (const event of [...events, ...events]) last().say({ event });
  assert.deepEqual([shown(), presses], [['abcde finished'], ['jun ok']]);
});
