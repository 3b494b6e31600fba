// The open thread in the state: pages, pushes and limits. Also who may write.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readOnlyReason } from '../../../node/web/js/state/permissions.js';
import { ownStatus } from '../../../node/web/js/state/presence.js';
import { mutedUntil } from '../../../node/web/js/state/rooms.js';
import { messageAt } from '../../../node/web/js/state/thread.js';
import { WINDOW } from '../../../node/web/js/state/timeline.js';
import { EMPTY, reduce } from '../../../node/web/js/store.js';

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
const page = (where, events, more = false) => ({
  type: 'page_loaded',
  room: 'R',
  thread: 10,
  asOf: events.at(-1)?.seq ?? 100,
  where,
  events,
  more,
});
const heard = (event) => ({ type: 'event_heard', event });
const play = (...inputs) => [...START, ...inputs].reduce(reduce, EMPTY);
const numbers = (state) => state.thread.events.map((event) => event.thread_number);

test('a thread opens with its root, and a pushed reply follows its page', () => {
  const state = play(page('newest', replies(1, 2)), heard(reply(3)), heard(reply(3)));
  assert.deepEqual([state.thread.root.text, numbers(state)], ['root', [1, 2, 3]]);
  assert.equal(state.thread.root.replies.count, 3);
});

test('replies of other threads and messages of the room stay out', () => {
  const state = play(page('newest', []), heard(reply(1, { thread: 11 })), heard({ ...reply(2), thread: undefined }));
  assert.deepEqual(numbers(state), []);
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
  const first = play(page('newest', replies(151, 150 + WINDOW), true));
  const grown = reduce(first, heard(reply(151 + WINDOW)));
  assert.deepEqual([grown.thread.events.length, grown.thread.older], [WINDOW, true]);
  const up = reduce(grown, page('older', replies(101, 150), true));
  assert.deepEqual([up.thread.events.length, up.thread.newest, numbers(up)[0]], [WINDOW, false, 101]);
  assert.equal(reduce(up, heard(reply(999))).thread.events.length, WINDOW);
});

test('leaving a room closes its thread, and an edit in a closed thread stays', () => {
  const aimed = play(
    page('newest', replies(1, 2)),
    { type: 'edit_started', room: 'R', seq: 101, key: 'R/10' },
    { type: 'reply_started', room: 'R', seq: 10 },
  );
  assert.deepEqual([...aimed.drafts.keys()], ['R/10', 'R']);
  assert.deepEqual([...reduce(aimed, { type: 'thread_closed' }).drafts.keys()], ['R/10', 'R']);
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
  const first = play(
    { type: 'room_loaded', room: { room: 'R', last_seq: 106, last: null } },
    { ...page('first', replies(3, 4), true), after: 102 },
  );
  const bounds = ({ thread }) => [thread.from, thread.through, thread.older, thread.newest];
  assert.deepEqual(bounds(reduce(first, heard(reply(9)))), [103, 104, true, false]);
  assert.deepEqual(bounds(reduce(first, page('newer', replies(5, 6)))), [103, 106, true, true]);
});
