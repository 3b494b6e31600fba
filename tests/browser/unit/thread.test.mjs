// The open thread in the state: pages, pushes, gaps and limits. Also who may write.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readOnlyReason } from '../../../node/web/js/state/permissions.js';
import { ownStatus } from '../../../node/web/js/state/presence.js';
import { mutedUntil } from '../../../node/web/js/state/rooms.js';
import { messageAt, THREAD_WINDOW } from '../../../node/web/js/state/thread.js';
import { createStore, EMPTY, reduce } from '../../../node/web/js/store.js';
import { createThreadLoader } from '../../../node/web/js/sync/thread-loader.js';
import { until } from './clock.mjs';

globalThis.document ??= { hidden: true };

const ROOT = { room: 'R', seq: 10, at_ms: 1, user: 'minji', kind: 'message', cid: 'root', text: 'root' };
const reply = (number, fields = {}) => ({
  room: 'R',
  seq: 100 + number,
  at_ms: number,
  user: 'haru',
  kind: 'message',
  cid: `r${number}`,
  text: `reply ${number}`,
  thread: 10,
  thread_number: number,
  ...fields,
});
const replies = (from, to) => Array.from({ length: to - from + 1 }, (_, n) => reply(from + n));
const START = [
  { type: 'me_loaded', profile: { user: 'minji', display_name: 'Minji' } },
  { type: 'room_opened', room: 'R' },
  { type: 'page_loaded', room: 'R', where: 'newest', events: [ROOT], more: false },
  { type: 'thread_opened', room: 'R', seq: 10 },
];
const page = (where, events, more = false) => ({ type: 'thread_page_loaded', room: 'R', seq: 10, where, events, more });
const heard = (event) => ({ type: 'event_heard', event });
const play = (...inputs) => [...START, ...inputs].reduce(reduce, EMPTY);
const numbers = (state) => state.thread.events.map((event) => event.thread_number);

test('a thread opens with its root, and a pushed reply follows its page', () => {
  const state = play(page('newest', replies(1, 2)), heard(reply(3)), heard(reply(3)));
  assert.deepEqual([state.thread.root.text, numbers(state), state.thread.behind], ['root', [1, 2, 3], false]);
  assert.equal(state.thread.root.replies.count, 3);
});

test('replies of other threads and messages of the room stay out', () => {
  const state = play(page('newest', []), heard(reply(1, { thread: 11 })), heard({ ...reply(2), thread: undefined }));
  assert.deepEqual(numbers(state), []);
});

test('a missing reply is noticed, and the next page closes the gap', () => {
  const state = play(page('newest', replies(1, 2)), heard(reply(5)));
  assert.deepEqual([numbers(state), state.thread.behind], [[1, 2], true]);
  const whole = [page('newest', replies(1, 5)), heard(reply(6))].reduce(reduce, state);
  assert.deepEqual([numbers(whole), whole.thread.behind], [[1, 2, 3, 4, 5, 6], false]);
});

test('a reply pushed during the first page request is kept', () => {
  const state = play(
    { type: 'thread_page_requested', room: 'R', seq: 10, where: 'newest' },
    heard(reply(3)),
    page('newest', replies(1, 2)),
  );
  assert.deepEqual(numbers(state), [1, 2, 3]);
});

test('edits, reactions and deletions reach the root and the replies', () => {
  const about = (kind, target, fields = {}) =>
    heard({ room: 'R', seq: 200, at_ms: 9, user: 'haru', kind, target, ...fields });
  const state = play(page('newest', replies(1, 2)), about('edited', 10, { text: 'better' }), about('deleted', 101));
  assert.deepEqual(
    [state.thread.root.text, state.thread.events[0].text, messageAt(state, 'R', 102).text],
    ['better', '', 'reply 2'],
  );
});

test('the window of a thread is bounded at both ends', () => {
  const first = play(page('newest', replies(151, 150 + THREAD_WINDOW), true));
  const grown = reduce(first, heard(reply(151 + THREAD_WINDOW)));
  assert.deepEqual([grown.thread.events.length, grown.thread.older], [THREAD_WINDOW, true]);
  const up = reduce(grown, page('older', replies(101, 150), true));
  assert.deepEqual([up.thread.events.length, up.thread.newest, numbers(up)[0]], [THREAD_WINDOW, false, 101]);
  assert.equal(reduce(up, heard(reply(999))).thread.events.length, THREAD_WINDOW);
});

test('leaving a room closes its thread and cancels replies in it', () => {
  const aimed = play(
    page('newest', replies(1, 2)),
    { type: 'edit_started', room: 'R', seq: 101, key: 'R/10' },
    { type: 'reply_started', room: 'R', seq: 10 },
  );
  assert.deepEqual([...aimed.drafts.keys()], ['R/10', 'R']);
  assert.deepEqual([...reduce(aimed, { type: 'thread_closed' }).drafts.keys()], ['R']);
  assert.equal(reduce(aimed, { type: 'room_opened', room: 'S' }).thread, null);
  assert.equal(reduce(aimed, { type: 'room_removed', room: 'R' }).drafts.size, 0);
  assert.deepEqual(
    [...reduce(aimed, heard({ room: 'R', seq: 300, kind: 'deleted', target: 101 })).drafts.keys()],
    ['R'],
  );
});

test('a page of a closed thread changes nothing', () => {
  const state = play({ type: 'thread_opened', room: 'R', seq: 20 }, page('newest', replies(1, 2)));
  assert.deepEqual([state.thread.seq, numbers(state)], [20, []]);
});

test('a thread is loaded again after a reconnect and a missing reply, but not after a refusal', async () => {
  let asked = 0;
  let refuse = false;
  let log = replies(1, 2);
  const store = createStore(play());
  const threads = createThreadLoader(store, async () => {
    asked++;
    if (refuse) throw Object.assign(new Error(), { name: 'overloaded' });
    return { events: log, more: false };
  });
  store.dispatch({ type: 'connection_changed', connection: { state: 'online', user: 'minji' } });
  await until('it is read', () => numbers(store.state).length === 2);
  log = replies(1, 5);
  store.dispatch(heard(reply(5)));
  await until('the hole is closed', () => numbers(store.state).length === 5);
  refuse = true;
  asked = 0;
  store.dispatch(heard(reply(9)));
  await until('it was refused', () => store.state.thread.error !== null);
  store.dispatch(heard(reply(10)));
  assert.equal(asked, 1);
  refuse = false;
  log = replies(1, 10);
  await threads.refresh();
  assert.deepEqual([numbers(store.state).length, store.state.thread.error], [10, null]);
});

test('a user who cannot write sees the reason and the end', () => {
  const room = (fields, my = {}) => ({
    kind: 'group',
    rights: {},
    ...fields,
    my: { state: 'joined', role: 'member', ...my },
  });
  assert.equal(readOnlyReason(room({}), 5), null);
  assert.deepEqual(readOnlyReason(room({ archived: true }), 5), { why: 'archived' });
  assert.deepEqual(readOnlyReason(room({}, { muted_until_ms: 9 }), 5), { why: 'muted', until_ms: 9 });
  assert.equal(readOnlyReason(room({}, { muted_until_ms: 9 }), 9), null);
  assert.deepEqual(readOnlyReason(room({}, { muted_until_ms: Number.MAX_SAFE_INTEGER }), 5), { why: 'mutedForGood' });
  assert.deepEqual(readOnlyReason(room({ rights: { send: 'admin' } }), 5), { why: 'role' });
});

test('do not disturb and a status end at their time', () => {
  assert.deepEqual(
    [mutedUntil({ my: { quiet_until_ms: 9 } }, 8), mutedUntil({ my: { quiet_until_ms: 9 } }, 9)],
    [9, 0],
  );
  const state = reduce(EMPTY, {
    type: 'my_presence_heard',
    invisible: false,
    status: { text: 'lunch', expires_ms: 9 },
  });
  assert.deepEqual([ownStatus(state, 8)?.text, ownStatus(state, 9)], ['lunch', null]);
});

test('a thread that is not at its end grows by pages, and knows from where it has all replies', () => {
  const first = play({ ...page('first', replies(3, 4), true), after: 102 });
  const bounds = ({ thread }) => [thread.from, thread.through, thread.older, thread.newest];
  assert.deepEqual(bounds(reduce(first, heard(reply(9)))), [103, 104, true, false]);
  assert.deepEqual(bounds(reduce(first, page('newer', replies(5, 6)))), [103, 106, true, true]);
});

test('what a thread has missed is added to its window, unless replies lie between them', () => {
  const known = play(page('newest', replies(1, 3)));
  assert.deepEqual(numbers(reduce(known, page('missed', replies(3, 5), true))), [1, 2, 3, 4, 5]);
  const apart = reduce(known, page('missed', replies(8, 9), true));
  assert.deepEqual([numbers(apart), apart.thread.newest], [[1, 2, 3], false]);
});
