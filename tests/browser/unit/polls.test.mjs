// Polls and the notice of a room in the page's state, also where pushes are missing.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hasEnded } from '../../../node/web/js/state/polls.js';
import { EMPTY, reduce } from '../../../node/web/js/store.js';
import { pastVotes } from '../../../node/web/js/sync/first-page.js';

const room = 'R';
const event = (seq, kind, more) => ({ room, seq, at_ms: seq, user: 'minji', kind, ...more });
const message = (seq, more) => event(seq, 'message', { cid: `c${seq}`, text: `text ${seq}`, ...more });
const poll = message(1, { content: { type: 'poll', answers: ['a', 'b'] }, poll: { counts: [0, 0], voters: 0 } });
const voted = (seq, more) => event(seq, 'voted', { target: 1, counts: [0, seq - 1], voters: seq - 1, ...more });
const heard = (each) => ({ type: 'event_heard', event: each });
const after = (state, ...inputs) => inputs.reduce(reduce, state);

/** Minji has the room open with these events. */
const opened = (events) =>
  after(
    { ...EMPTY, me: { user: 'minji' } },
    { type: 'room_opened', room },
    { type: 'page_loaded', room, where: 'first', events, more: false, newest: true },
  );

test('a secret vote under the name of who asked is not their own', () => {
  const shown = (state) => state.timelines.get(room).events.map((each) => each.poll);
  const counted = { counts: [0, 1], voters: 1 };
  assert.deepEqual(shown(after(opened([poll]), heard(voted(2)))), [counted]);
  assert.deepEqual(shown(after(opened([poll]), heard(voted(2, { answers: [1] })))), [{ ...counted, mine: [1] }]);
});

test('votes that come by pages reach the open thread, and older ones do not', () => {
  const state = after(opened([poll]), { type: 'thread_opened', room, seq: 1 });
  const page = (where) => ({ type: 'page_loaded', room, where, events: [voted(2), voted(3)], more: false });
  assert.equal(after(state, page('missed')).thread.root.poll.voters, 2);
  assert.equal(after(state, page('older')).thread.root.poll.voters, 0);
});

test('a window amid the log shows votes and reactions', () => {
  const state = after(
    opened([]),
    { type: 'room_loaded', room: { room, last_seq: 500, last: null } },
    { type: 'page_loaded', room, where: 'around', events: [poll], more: false, asOf: 500 },
    heard(voted(501)),
    heard(event(502, 'reacted', { target: 1, emoji: '👍', on: true, count: 1 })),
  );
  const { events, newest } = state.timelines.get(room);
  assert.deepEqual([newest, events[0].poll.voters, events[0].reactions?.length], [false, 500, 1]);
});

test('a poll has ended by somebody, or from the moment of its end', () => {
  const ends = [{}, { ends_ms: 11 }, { ends_ms: 10 }, { ends_ms: 11, ended_ms: 5 }];
  assert.deepEqual(
    ends.map((end) => hasEnded(end, 10)),
    [false, false, true, true],
  );
});

test('a poll behind 5,000 votes is read with three requests', async () => {
  const log = [poll, ...Array.from({ length: 5_000 }, (_, n) => voted(n + 2))];
  const asked = [];
  const call = async (operation, { before = log.length + 1, limit }) => {
    asked.push(operation);
    if (operation === 'room') return { last: poll };
    const events = log.slice(0, before - 1).slice(-limit);
    return { events, more: events[0].seq > 1 };
  };
  const { events, more } = await pastVotes(
    (query) => call('history', query),
    async () => (await call('room', {})).last,
    { room, limit: 100 },
  );
  assert.deepEqual([events[0], events.at(-1).seq, more, asked.length], [poll, 5_001, false, 3]);
});

/** The room with the messages 1 and 2, of which the server has named the first as the notice. */
function noticed() {
  const state = opened([message(1), message(2)]);
  return after(state, { type: 'notice_loaded', room, message: message(1), asked: state.notices.get(room).outdated });
}

test('the notice follows its message, and the server is asked only for what the page cannot know', () => {
  const missed = (each) => ({ type: 'page_loaded', room, where: 'missed', events: [each], more: false });
  for (const [input, text, asks] of [
    [heard(event(3, 'pinned', { target: 2, on: true })), 'text 2', false],
    [heard(event(3, 'pinned', { target: 99, on: true })), 'text 1', true],
    [heard(event(3, 'pinned', { target: 2, on: false })), 'text 1', false],
    [heard(event(3, 'pinned', { target: 1, on: false })), undefined, true],
    [heard(event(3, 'edited', { target: 1, text: 'new' })), 'new', false],
    [heard(event(3, 'deleted', { target: 2 })), 'text 1', false],
    [heard(event(3, 'deleted', { target: 1 })), undefined, true],
    [heard(event(3, 'expired', { before: 1 })), 'text 1', false],
    [heard(event(3, 'expired', { before: 2 })), undefined, true],
    [missed(event(3, 'pinned', { target: 2, on: true })), 'text 1', true],
    [missed(message(3)), 'text 1', false],
    [{ type: 'connection_lost' }, 'text 1', true],
  ]) {
    const { message: shown, outdated } = after(noticed(), input).notices.get(room);
    assert.deepEqual([shown?.text, outdated !== null], [text, asks], JSON.stringify(input));
  }
});

test('an answer that a deletion has overtaken is not shown', () => {
  const state = opened([message(1)]);
  const answer = { type: 'notice_loaded', room, message: message(1), asked: state.notices.get(room).outdated };
  const { message: shown, outdated } = after(state, heard(event(2, 'deleted', { target: 1 })), answer).notices.get(
    room,
  );
  assert.deepEqual([shown, outdated !== null], [null, true]);
});
