// The number of people who have not read a message.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { countNotRead } from '../../dist/esm/index.js';

const message = (seq, user, more = {}) => ({ kind: 'message', seq, user, ...more });
const counts = (events, readSeqs, leftOut) =>
  Object.fromEntries(
    countNotRead(
      events,
      Object.entries(readSeqs).map(([user, read_seq]) => ({ user, read_seq })),
      leftOut,
    ),
  );

test('members count until they have read, but not the sender, who came later, or who is left out', () => {
  const events = [message(5, 'minji'), { kind: 'joined', seq: 6, user: 'late' }, message(7, 'minji')];
  assert.deepEqual(counts(events, { minji: 0, haru: 5, jun: 0, late: 6, bot: 0 }, ['bot']), { 5: 1, 7: 3 });
});

test('who writes in the room has read what is before, but not who forwards or answers in a thread', () => {
  const after = (more) => counts([message(5, 'minji'), message(6, 'haru', more)], { minji: 0, haru: 0 });
  assert.deepEqual(after({}), { 5: 0, 6: 1 });
  assert.deepEqual(after({ thread: 5, reply: 5 }), { 5: 0, 6: 1 });
  assert.deepEqual(after({ forward: { user: 'jun' } }), { 5: 1, 6: 1 });
  assert.deepEqual(after({ keep_unread: true }), { 5: 1, 6: 1 });
  assert.deepEqual(after({ imported_id: '7' }), { 5: 1, 6: 1 });
  assert.deepEqual(after({ imported: true }), { 5: 1, 6: 1 });
  assert.deepEqual(after({ thread: 5 }), { 5: 1 });
  assert.deepEqual(after({ deleted: { user: 'haru' } }), { 5: 0 });
});

test('a live message is read from its end on', () => {
  assert.deepEqual(counts([message(5, 'bot', { live: 'writing' })], { haru: 0 }), {});
  const events = [message(5, 'bot', { live: 'finished', live_end_seq: 7 }), message(6, 'haru')];
  assert.deepEqual(counts(events, { haru: 0, jun: 6, minji: 7 }), { 5: 2, 6: 0 });
});
