// Requests that wait for the connection: their order, their limit, a reload and the next user.

import assert from 'node:assert/strict';
import { beforeEach, test } from 'node:test';
import { forgetUnsent } from '../../../node/web/js/browser-storage.js';
import { MadangError } from '../../../node/web/js/sdk.js';
import { isSaved } from '../../../node/web/js/state/saved.js';
import { withWaitingChanges, withWaitingMark } from '../../../node/web/js/state/waiting.js';
import { createStore } from '../../../node/web/js/store.js';
import { WAITING_MAX, withWaiting } from '../../../node/web/js/sync/waiting.js';
import { advance } from './clock.mjs';

globalThis.document = { hidden: true };
beforeEach(() => forgetUnsent());

/** Haru's page without a connection. `errors` are the names with which the server answers first. */
function offlinePage(errors = []) {
  const store = createStore();
  const sent = [];
  const server = async (operation, { room: _, ...fields }) => {
    sent.push([operation, ...Object.values(fields)].join(' '));
    if (errors.length > 0) throw new MadangError({ name: errors.shift(), message: '' });
    return {};
  };
  const call = withWaiting(store, server, { onWait() {}, onError: assert.fail });
  store.dispatch({ type: 'me_loaded', profile: { user: 'haru', display_name: 'Haru' } });
  async function connect() {
    store.dispatch({ type: 'connection_changed', connection: { state: 'online', user: 'haru' } });
    await advance(10_000);
  }
  return { store, sent, connect, call: (operation, fields) => call(operation, { room: 'r', ...fields }) };
}

test('the last request about one thing is sent, and markers keep their order', async () => {
  const { call, connect, sent } = offlinePage();
  const asked = [
    call('save_message', { seq: 1 }),
    call('unsave_message', { seq: 1 }),
    call('mark_read', { seq: 4 }),
    call('mark_read', { seq: 5 }),
    call('mark_unread', { seq: 3 }),
  ];
  assert.deepEqual(sent, []);
  await connect();
  await Promise.all(asked);
  assert.deepEqual(sent, ['unsave_message 1', 'mark_read 5', 'mark_unread 3']);
});

test('a request without a response is repeated, and a refusal reaches its caller', async () => {
  const { call, connect, sent } = offlinePage(['timeout', 'conflict']);
  const refused = assert.rejects(call('vote', { seq: 1, answers: [0] }), { name: 'conflict' });
  await connect();
  await refused;
  assert.deepEqual(sent, ['vote 1 0', 'vote 1 0']);
});

test('what waits is shown at once, also after a reload, counts once, and goes with a refusal', async () => {
  const message = { room: 'r', seq: 1, poll: {}, reactions: [{ emoji: '👍', count: 2 }] };
  const shown = ({ store: { state } }, from = message) => {
    const { reactions, poll } = withWaitingChanges(state, from);
    const { my } = withWaitingMark(state, { room: 'r', my: { unread: 0 } });
    return [reactions, poll.mine, isSaved(state, from), my.unread];
  };
  const page = offlinePage(Array(5).fill('forbidden'));
  const asked = Promise.allSettled([
    page.call('react', { seq: 1, emoji: '👍', on: true }),
    page.call('react', { seq: 1, emoji: '🎉', on: true }),
    page.call('react', { seq: 1, emoji: '🎉', on: false }),
    page.call('vote', { seq: 1, answers: [1] }),
    page.call('save_message', { seq: 1 }),
    page.call('mark_unread', { seq: 1 }),
  ]);
  const reactions = [{ emoji: '👍', count: 3, mine: true }];
  for (const each of [shown(page), shown(offlinePage()), shown(page, { ...message, reactions })])
    assert.deepEqual(each, [reactions, [1], true, 1]);
  await page.connect();
  await asked;
  assert.deepEqual(shown(page), [message.reactions, undefined, false, 0]);
});

test('what waits is limited, and is sent after a reload', async () => {
  const { call } = offlinePage();
  for (let seq = 1; seq <= WAITING_MAX; seq++) void call('save_message', { seq });
  await assert.rejects(call('save_message', { seq: 0 }), { name: 'too_many_waiting' });
  const { connect, sent } = offlinePage();
  await connect();
  assert.equal(sent.length, WAITING_MAX);
});

test('nothing is sent in the next session', async () => {
  const { store, call, connect, sent } = offlinePage();
  void call('save_message', { seq: 1 });
  store.dispatch({ type: 'session_ended' });
  await connect();
  assert.deepEqual(sent, []);
});
