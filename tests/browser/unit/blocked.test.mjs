// What is left out of a blocked person, and what the page knows of deleted ones.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { may } from '../../../node/web/js/state/permissions.js';
import { receiptsAt, statusOf } from '../../../node/web/js/state/presence.js';
import { shownEvents, withoutBlocked } from '../../../node/web/js/state/without-blocked.js';
import { EMPTY, reduce } from '../../../node/web/js/store.js';

const room = 'yard';
const after = (state, ...inputs) => inputs.reduce(reduce, state);
const block = (user, blocked = true) => ({ type: 'block_heard', user, blocked });
const START = after({ ...EMPTY, me: { user: 'minji' } }, block('jun'));
const reacted = (user, count, on = true) => ({
  type: 'event_heard',
  event: { kind: 'reacted', room, seq: 9, target: 1, emoji: 'x', user, count, on },
});
const shownCount = (state, count, mine = false) =>
  withoutBlocked(state, { room, seq: 1, reactions: [{ emoji: 'x', count, mine }] }).reactions[0]?.count ?? 0;

test('a reaction that may be only of a blocked person waits until its users are known', () => {
  assert.deepEqual([shownCount(START, 1), shownCount(START, 1, true), shownCount(START, 2)], [0, 1, 2]);
  const known = after(START, { type: 'reactors_loaded', room, seq: 1, emoji: 'x', count: 1, users: ['haru'] });
  assert.equal(shownCount(known, 1), 1);
  assert.equal(shownCount(after(known, block('haru')), 1), 0);
});

test('events keep the count of blocked people true, and a count that has missed some is not used', () => {
  const both = after(START, reacted('jun', 1), reacted('haru', 2));
  assert.equal(shownCount(both, 2), 1);
  assert.equal(shownCount(after(both, reacted('jun', 1, false)), 1), 1);
  assert.equal(shownCount(after(both, reacted('haru', 1, false)), 1), 0);
  assert.equal(shownCount(after(START, reacted('haru', 1), reacted('sora', 1, false)), 1), 1);
  assert.equal(shownCount(after(START, reacted('sora', 1, false)), 1), 0);
});

test('of the lines of a blocked person only those stay that concern the user or say who can read', () => {
  const events = [
    { kind: 'changed' },
    { kind: 'kicked', target: 'haru' },
    { kind: 'muted', target: 'minji' },
    { kind: 'commit' },
  ];
  const kinds = (user) =>
    shownEvents(
      START,
      events.map((event) => ({ ...event, user })),
    ).map(({ kind }) => kind);
  assert.deepEqual(kinds('jun'), ['muted', 'commit']);
  assert.equal(kinds('haru').length, events.length);
});

test('a blocked person has no status and no receipt', () => {
  const state = after(
    START,
    { type: 'presence_heard', user: 'jun', state: 'online', status: { text: 'rude' } },
    { type: 'receipts_loaded', room, receipts: ['jun', 'haru'].map((user) => ({ user, read_seq: 5 })) },
  );
  assert.equal(statusOf(state, 'jun', 0), '');
  assert.deepEqual(receiptsAt(state, room, 5).read, ['haru']);
});

test('nobody writes, reacts or forwards in the chat with a blocked or deleted person', () => {
  const loaded = {
    type: 'room_loaded',
    room: { room, kind: 'direct', my: { state: 'joined' }, peer: { user: 'jun' } },
  };
  const maySend = (...inputs) => may(after(START, loaded, ...inputs).rooms.get(room), 'send');
  assert.equal(maySend(), false);
  assert.equal(maySend(block('jun', false)), true);
  const deleted = { type: 'names_loaded', profiles: [{ user: 'jun', deleted: true }] };
  assert.equal(maySend(block('jun', false), deleted, loaded), false);
});
