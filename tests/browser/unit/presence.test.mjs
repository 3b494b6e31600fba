// Presence, typing, read receipts and contacts in the state, and the reports of the user's own activity.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { contactLists, requestsWaiting } from '../../../node/web/js/state/contacts.js';
import { presenceOf, receiptsAt, statusOf, TYPING_MS, typingIn } from '../../../node/web/js/state/presence.js';
import { nextStates } from '../../../node/web/js/state/reports.js';
import { createStore, EMPTY, reduce } from '../../../node/web/js/store.js';
import { createActivity } from '../../../node/web/js/sync/activity.js';

globalThis.document ??= { hidden: true };

const START = [{ type: 'me_loaded', profile: { user: 'minji', display_name: 'Minji' } }];
const play = (...inputs) => [...START, ...inputs].reduce(reduce, EMPTY);
const typing = (user, on, at_ms = 0) => ({ type: 'typing_heard', room: 'R', user, on, at_ms });

test('idle users count as online, and a status expires', () => {
  const state = play({
    type: 'presence_heard',
    user: 'haru',
    state: 'idle',
    status: { emoji: '🍜', text: 'lunch', expires_ms: 100 },
  });
  assert.equal(presenceOf(state, 'haru'), 'idle');
  assert.equal(presenceOf(state, 'nobody'), 'offline');
  assert.deepEqual([statusOf(state, 'haru', 99), statusOf(state, 'haru', 100)], ['🍜 lunch', '']);
});

test('a member list updates presence and keeps the status', () => {
  const heard = { type: 'presence_heard', user: 'haru', state: 'online', status: { text: 'lunch' } };
  const state = play(heard, {
    type: 'members_loaded',
    room: 'R',
    first: true,
    next: null,
    members: [{ user: 'haru', display_name: 'Haru', role: 'member', state: 'joined', online: true, presence: 'idle' }],
  });
  assert.deepEqual([presenceOf(state, 'haru'), statusOf(state, 'haru', 0)], ['idle', 'lunch']);
});

test('a typing notice ends when it is cancelled, with a message, or by itself', () => {
  const both = play(typing('haru', true), typing('jun', true, 1_000), typing('minji', true));
  assert.deepEqual(typingIn(both, 'R'), ['haru', 'jun']);
  assert.deepEqual(typingIn(reduce(both, typing('jun', false)), 'R'), ['haru']);
  assert.deepEqual(
    typingIn(
      reduce(both, {
        type: 'event_heard',
        event: { room: 'R', seq: 1, at_ms: 1, kind: 'message', user: 'haru', text: 'x' },
      }),
      'R',
    ),
    ['jun'],
  );
  assert.deepEqual(typingIn(reduce(both, { type: 'typing_aged', at_ms: TYPING_MS }), 'R'), ['jun']);
});

test('read receipts only grow and exclude the user', () => {
  const receipt = (user, read_seq, received_seq) => ({
    type: 'receipt_heard',
    room: 'R',
    user,
    read_seq,
    received_seq,
  });
  const state = play(
    {
      type: 'receipts_loaded',
      room: 'R',
      receipts: [
        { user: 'haru', read_seq: 5, received_seq: 5 },
        { user: 'jun', read_seq: 1, received_seq: 1 },
        { user: 'late', read_seq: 6, received_seq: 6, since: 6 },
      ],
    },
    receipt('haru', 3, 4),
    receipt('jun', 1, 6),
    receipt('minji', 9, 9),
    receipt('late', 7, 7),
  );
  assert.deepEqual(receiptsAt(state, 'R', 5), { read: ['haru'], received: ['jun'] });
  assert.deepEqual(receiptsAt(state, 'R', 7), { read: ['late'], received: [] });
});

test('an invitation is listed until any device answers it', () => {
  const waiting = {
    type: 'invitations_loaded',
    invitations: [
      { room: { room: 'R' }, by: 'haru', at_ms: 5 },
      { room: { room: 'S' }, by: 'jun', at_ms: 6 },
    ],
  };
  assert.deepEqual(play(waiting).invitations.get('R'), { by: 'haru', at_ms: 5 });
  const answered = play(
    waiting,
    { type: 'room_loaded', room: { room: 'R', my: { state: 'joined' } } },
    { type: 'room_removed', room: 'S' },
  );
  assert.equal(answered.invitations.size, 0);
});

test('contacts are listed by relation', () => {
  const contact = (user, state) => ({ type: 'contact_heard', user, state, at_ms: 1 });
  const state = play(contact('haru', 'asking'), contact('jun', 'contact'), contact('sol', 'asked'), {
    type: 'block_heard',
    user: 'troll',
    blocked: true,
  });
  assert.deepEqual(contactLists(state), { asking: ['haru'], contact: ['jun'], asked: ['sol'], blocked: ['troll'] });
  assert.equal(requestsWaiting(state), 1);
  const over = [contact('haru', 'none'), { type: 'block_heard', user: 'troll', blocked: false }].reduce(reduce, state);
  assert.deepEqual([requestsWaiting(over), over.blocks.size], [0, 0]);
});

/** Activity reports with a manual clock. `asked` lists the commands to the server. */
function activity(answers = {}) {
  const store = createStore();
  const asked = [];
  const clock = { ms: 10_000 };
  store.dispatch({ type: 'connection_changed', connection: { state: 'online', user: 'minji' } });
  const call = async (op, fields) => {
    asked.push([op, fields]);
    if (answers[op] instanceof Error) throw answers[op];
    return answers[op] ?? {};
  };
  return { own: createActivity(store, call, () => clock.ms), asked, clock };
}

test('showing the page does not end invisibility', async () => {
  const { own, asked } = activity({ set_presence: { invisible: true } });
  await own.reportVisibility(true);
  await own.reportVisibility(false);
  assert.deepEqual(asked, [['set_presence', { state: 'idle' }]]);
});

test('a report is resolved by the moderator who took it', () => {
  const taken = {
    state: 'taken',
    steps: [
      { state: 'taken', by: 'jun' },
      { state: 'open', by: 'jun' },
      { state: 'taken', by: 'minji' },
    ],
  };
  assert.deepEqual(nextStates({ state: 'open', steps: [] }, 'minji'), ['taken']);
  assert.deepEqual(nextStates(taken, 'minji'), ['resolved', 'dismissed', 'open']);
  assert.deepEqual(nextStates(taken, 'jun'), ['taken']);
  assert.deepEqual(nextStates({ state: 'dismissed', steps: [] }, 'minji'), ['open']);
});
