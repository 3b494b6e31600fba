// The reducer of the page's state.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toSend } from '../../../node/web/js/state/outbox.js';
import { sortedRooms, unreadForUser, unreadInRoom, unreadTotal } from '../../../node/web/js/state/rooms.js';
import { isBehind, ROOMS_KEPT, WINDOW } from '../../../node/web/js/state/timeline.js';
import { EMPTY, reduce } from '../../../node/web/js/store.js';

const me = { user: 'minji', display_name: 'Minji', created_ms: 1 };
const message = (seq, { room = 'R', user = 'haru', cid = `c${seq}` } = {}) => ({
  room,
  seq,
  at_ms: seq * 1_000,
  user,
  kind: 'message',
  cid,
  text: `text ${seq}`,
});
const messages = (from, to) => Array.from({ length: to - from + 1 }, (_, n) => message(from + n));
const room = (fields = {}) => ({
  room: 'R',
  kind: 'group',
  title: 'Yard',
  topic: '',
  created_ms: 1,
  members: 2,
  last_seq: 0,
  last: null,
  my: { state: 'joined', role: 'member', read_seq: 0, unread: 0, mentions: 0 },
  ...fields,
});
const play = (inputs, state = EMPTY) => inputs.reduce(reduce, state);
const heard = (event) => ({ type: 'event_heard', event });
const page = (where, events, more = false) => ({
  type: 'page_loaded',
  room: 'R',
  where,
  events,
  more,
  ...(where === 'older' && { asOf: 900 }),
});
const START = [
  { type: 'me_loaded', profile: me },
  { type: 'rooms_loaded', first: true, rooms: [room()], next: null },
  { type: 'room_opened', room: 'R' },
];
const seqs = (state) => state.timelines.get('R').events.map((event) => event.seq);

test('the newest profile decides which picture is shown, and views notice by the names', () => {
  const picture = '/v1/users/haru/picture/1';
  const loaded = (more) => ({ type: 'names_loaded', profiles: [{ user: 'haru', display_name: 'Haru', ...more }] });
  const shown = reduce(EMPTY, loaded({ picture }));
  assert.equal(shown.pictures.get('haru'), picture);
  const withOwn = reduce(shown, { type: 'me_loaded', profile: { ...me, picture } });
  assert.deepEqual([...withOwn.pictures.keys()], ['haru', 'minji']);
  const removed = reduce(withOwn, loaded({}));
  assert.deepEqual([...removed.pictures.keys()], ['minji']);
  assert.notEqual(removed.names, withOwn.names);
});

test('an event that is pushed twice is shown once', () => {
  const state = play([
    ...START,
    page('newest', messages(1, 2)),
    heard(message(3)),
    heard(message(3)),
    heard(message(2)),
  ]);
  assert.deepEqual(seqs(state), [1, 2, 3]);
  assert.equal(state.rooms.get('R').my.unread, 1);
});

test('events that are pushed behind room_added, which counts them already, are unread once', () => {
  const added = room({ last_seq: 3, my: { ...room().my, read_seq: 1, unread: 2 } });
  const state = play([...START, { type: 'room_loaded', room: added }, page('newest', messages(1, 3))]);
  const after = play(messages(2, 4).map(heard), state);
  assert.deepEqual([seqs(after), after.rooms.get('R').my.unread], [[1, 2, 3, 4], 3]);
});

test('an event after a gap waits until the gap is filled', () => {
  const before = play([...START, page('newest', messages(1, 2)), heard(message(5))]);
  assert.deepEqual(seqs(before), [1, 2]);
  assert.equal(isBehind(before, 'R'), true);
  const after = reduce(before, page('missed', messages(3, 5)));
  assert.deepEqual(seqs(after), [1, 2, 3, 4, 5]);
  assert.equal(isBehind(after, 'R'), false);
});

test('an event pushed during a page request is not doubled', () => {
  const state = play([...START, page('newest', messages(1, 3)), heard(message(4)), page('missed', messages(4, 4))]);
  assert.deepEqual(seqs(state), [1, 2, 3, 4]);
});

test('the window is bounded at both ends', () => {
  const full = play([...START, page('newest', messages(501, 900), true)]);
  const up = reduce(full, page('older', messages(401, 500), true));
  assert.deepEqual([seqs(up).length, seqs(up)[0], seqs(up).at(-1)], [WINDOW, 401, 800]);
  assert.equal(up.timelines.get('R').newest, false);
  const down = reduce(up, page('newer', messages(801, 900), false));
  assert.deepEqual([seqs(down).length, seqs(down)[0], seqs(down).at(-1)], [WINDOW, 501, 900]);
  assert.equal(down.timelines.get('R').newest, true);
  const followed = play([{ type: 'scrolled', place: { room: 'R' }, atEnd: true }, heard(message(901))], down);
  assert.deepEqual([seqs(followed)[0], seqs(followed).at(-1)], [502, 901]);
});

test('a full window is cut at the end that the user does not look at', () => {
  const state = play([
    ...START,
    page('newest', messages(1, WINDOW)),
    { type: 'scrolled', place: { room: 'R' }, atEnd: false },
    heard(message(WINDOW + 1)),
  ]);
  assert.equal(seqs(state)[0], 1);
  assert.equal(state.timelines.get('R').newest, false);
  assert.equal(state.rooms.get('R').my.unread, 1);
});

test('missed events are added for a user at the end, and postponed for others', () => {
  const before = [...START, page('newest', messages(1, WINDOW - 10))];
  const missed = page('missed', messages(WINDOW - 9, WINDOW + 20), true);
  const following = play([...before, missed]).timelines.get('R');
  assert.deepEqual([following.events[0].seq, following.events.at(-1).seq, following.newest], [21, WINDOW + 20, true]);
  const reading = play([...before, { type: 'scrolled', place: { room: 'R' }, atEnd: false }, missed]).timelines.get(
    'R',
  );
  assert.deepEqual([reading.events[0].seq, reading.events.at(-1).seq, reading.newest], [1, WINDOW, false]);
});

test('only recent rooms keep their window, and only if it is at the end', () => {
  const rooms = Array.from({ length: ROOMS_KEPT + 3 }, (_, n) => ({ type: 'room_opened', room: `room ${n}` }));
  assert.equal(play(rooms).timelines.size, ROOMS_KEPT);
  const away = play([
    ...START,
    page('newest', messages(501, 900), true),
    page('older', messages(401, 500), true),
    { type: 'room_opened', room: null },
  ]);
  assert.deepEqual(seqs(play([{ type: 'room_opened', room: 'R' }], away)), []);
});

test("the user's own messages are not unread and move the read mark", () => {
  const state = play([
    ...START,
    page('newest', messages(1, 1)),
    heard(message(2)),
    heard(message(3, { user: 'minji' })),
  ]);
  const { read_seq, unread } = state.rooms.get('R').my;
  assert.deepEqual([read_seq, unread], [3, 0]);
});

test('a reply in a thread shows on the badge if it is for the user', () => {
  const badge = (kind, mentions) =>
    unreadForUser({ kind, my: { state: 'joined', unread: 3, mentions, unread_in_threads: 3 } });
  assert.deepEqual([badge('group', 0), badge('group', 1), badge('direct', 0)], [0, 1, 3]);
});

test('replies that stand only in a thread are unread, but the room shows nothing new', () => {
  const reply = (seq, more) => heard({ ...message(seq), thread: 1, ...more });
  const before = [START[0], START[1], heard(message(1)), { type: 'read_moved', room: 'R', read_seq: 1, unread: 0 }];
  const counts = (state) => [state.rooms.get('R').my.unread, unreadInRoom(state.rooms.get('R').my), unreadTotal(state)];
  const quiet = play([...before, reply(2), reply(3)]);
  assert.deepEqual(counts(quiet), [2, 0, 0]);
  assert.equal(play([START[2]], quiet).timelines.get('R').divider, null);
  const loud = play([reply(4, { reply: 1 }), heard(message(5))], quiet);
  assert.deepEqual(counts(loud), [4, 2, 2]);
  assert.equal(play([START[2]], loud).timelines.get('R').divider, 1);
  const read = { type: 'read_moved', room: 'R', read_seq: 2, unread: 3, unread_in_threads: 1 };
  assert.deepEqual(counts(play([read], loud)), [3, 2, 2]);
});

test("the title follows the account's choice in the rooms that have none", () => {
  const rooms = [
    ['direct', 2],
    ['group', 100],
    ['open', 100],
    ['group', 101],
  ];
  const counts = (notify, chosen) => {
    const my = { state: 'joined', unread: 5, mentions: 2, ...chosen };
    return rooms
      .map(([kind, members]) => unreadTotal({ notify, rooms: new Map([['R', { kind, members, my }]]) }))
      .join('');
  };
  const all = ['all', 'default', 'groups', 'mentions', 'nothing'].map((notify) => counts(notify));
  assert.deepEqual(all, ['5555', '5552', '5522', '5222', '2222']);
  assert.deepEqual([counts('nothing', { notify_all: true }), counts('all', { notify: 'nothing' })], ['5555', '2222']);
});

test('of a silenced room the title counts only mentions', () => {
  const total = (settings) => {
    const my = { state: 'joined', unread: 5, mentions: 2, ...settings };
    return unreadTotal({ rooms: new Map([['R', { kind: 'group', my }]]) }, 1_000);
  };
  const settings = [
    {},
    { quiet_until_ms: 1_000 },
    { quiet_until_ms: 1_001 },
    { notify: 'nothing' },
    { notify: 'mentions' },
  ];
  assert.deepEqual(settings.map(total), [5, 5, 2, 2, 2]);
});

test('a sent message becomes the logged one, whether the answer or the event comes first', () => {
  const queued = [
    ...START,
    page('newest', messages(1, 1)),
    { type: 'send_queued', room: 'R', cid: 'mine', text: 'hi', at_ms: 5 },
    { type: 'send_started', room: 'R', cid: 'mine' },
  ];
  const ack = { type: 'send_acked', room: 'R', cid: 'mine', seq: 2, at_ms: 6 };
  const event = heard(message(2, { user: 'minji', cid: 'mine' }));
  for (const order of [
    [ack, event],
    [event, ack],
  ]) {
    const state = play([...queued, ...order]);
    assert.deepEqual(state.outbox.get('R'), []);
    assert.deepEqual(seqs(state), [1, 2]);
  }
  assert.equal(play([...queued, ack]).outbox.get('R')[0].status, 'sent');
});

test('messages leave once, and what an earlier page left without an answer leaves again with the same cid', () => {
  const entry = (cid, status) => ({ cid, text: cid, status });
  const entries = [entry('a', 'sending'), entry('b', 'sent'), entry('c', 'failed'), entry('d', 'waiting')];
  assert.deepEqual(toSend(entries), [{ cid: 'd', text: 'd' }]);
  const restored = play([...START, { type: 'unsent_restored', outbox: [['R', entries]], drafts: [] }]);
  assert.deepEqual(toSend(restored.outbox.get('R')), [
    { cid: 'a', text: 'a' },
    { cid: 'd', text: 'd' },
  ]);
});

test('a retry keeps the order of failed messages', () => {
  const sends = ['a', 'b', 'c'].map((cid) => ({ type: 'send_queued', room: 'R', cid, text: cid, at_ms: 5 }));
  const fail = (cid) => ({ type: 'send_failed', room: 'R', cid, error: 'timeout' });
  const failed = play([...START, ...sends, fail('b'), fail('c')]);
  assert.deepEqual(
    failed.outbox.get('R').map(({ status }) => status),
    ['waiting', 'failed', 'failed'],
  );
  const retried = reduce(failed, { type: 'send_retried', room: 'R', cid: 'b' });
  assert.deepEqual(
    toSend(retried.outbox.get('R')).map(({ cid }) => cid),
    ['a', 'b', 'c'],
  );
});

test('the room list shows invitations first, then the newest activity', () => {
  const at = (id, at_ms, state = 'joined') =>
    room({
      room: id,
      last: message(1, { room: id }),
      created_ms: at_ms,
      my: { state, role: 'member', read_seq: 0, unread: 2 },
    });
  const state = play([
    {
      type: 'rooms_loaded',
      first: true,
      next: null,
      rooms: [at('old', 2_000), at('new', 9_000), at('invited', 1_500, 'invited')],
    },
  ]);
  assert.deepEqual(
    sortedRooms(state).map((each) => each.room),
    ['invited', 'new', 'old'],
  );
  assert.equal(unreadTotal(state), 5);
});

test('a reloaded room list forgets rooms that the user left', () => {
  const state = play([
    { type: 'rooms_loaded', first: true, next: null, rooms: [room(), room({ room: 'S' })] },
    { type: 'rooms_loaded', first: true, next: null, rooms: [room({ room: 'S' })] },
  ]);
  assert.deepEqual([...state.rooms.keys()], ['S']);
});

test('a transfer of ownership makes the old owner an admin', () => {
  const mine = room({ my: { state: 'joined', role: 'owner', read_seq: 0, unread: 0 } });
  const state = play([
    START[0],
    { type: 'rooms_loaded', first: true, next: null, rooms: [mine] },
    heard({ room: 'R', seq: 1, at_ms: 1, user: 'minji', kind: 'role', target: 'haru', role: 'owner' }),
  ]);
  assert.equal(state.rooms.get('R').my.role, 'admin');
});
