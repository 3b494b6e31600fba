// On a slow line the client is slow: nothing fails, or is sent again, because it had to wait for its turn.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BaseClient } from '../../dist/esm/index.js';
import { RemoteCommands } from '../../dist/esm/tabs/remote-commands.js';
import { fakeSockets, turns } from './fake-socket.mjs';

const PUSH = { event: { room: 'other', seq: 1 } };

/** A client that has begun to connect. `pass` calls `each` once a second. */
function start(t, options) {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  const { FakeSocket, sockets, last } = fakeSockets();
  const client = new BaseClient('http://a:1', { WebSocket: FakeSocket, ...options });
  t.after(() => client.close());
  client.connect({ user: 'minji', token: 'token' }).catch(() => {});
  const pass = async (seconds, each) => {
    for (let second = 0; second < seconds; second++) {
      await turns();
      t.mock.timers.tick(1_000);
      each?.();
    }
    await turns();
  };
  const ends = [];
  const watch = (work) =>
    void work.then(
      () => ends.push('done'),
      ({ name }) => ends.push(name),
    );
  return { client, sockets, last, pass, ends, watch };
}

test('pasted texts that take 4 s each cross once, and a call behind them succeeds', async (t) => {
  const { client, last, pass, ends, watch } = start(t);
  await last().welcome();
  for (let n = 0; n < 40; n++) watch(client.send(`room-${n % 4}`, 'x'.repeat(16_000)));
  await pass(1);
  watch(client.call('me', {}));
  for (let seq = 1; seq <= 41; seq++) {
    await pass(4);
    last().say({ id: last().sent[seq].id, send: { seq }, me: {} });
  }
  await pass(1);
  assert.equal(last().sent.filter(({ send }) => send).length, 40);
  assert.deepEqual(ends, Array(41).fill('done'));
});

test('a send whose response waits behind pushes is not repeated, for five minutes', async (t) => {
  const { client, last, pass, watch } = start(t);
  await last().welcome();
  watch(client.send('room', 'hello'));
  await pass(300, () => last().say(PUSH));
  assert.equal(last().sent.filter(({ send }) => send).length, 1);
  await pass(30, () => last().say(PUSH));
  assert.equal(last().sent.filter(({ send }) => send).length, 2);
});

test('a resume does not begin again while what was missed still arrives', async (t) => {
  const { sockets, last, pass } = start(t);
  last().onopen();
  await pass(120, () => last().onmessage && last().say(PUSH));
  assert.equal(sockets.length, 1);
});

test('pings and the responses to later commands extend no deadline', async (t) => {
  const { client, last, pass, ends, watch } = start(t, { sendTries: 1 });
  await last().welcome();
  watch(client.send('room', 'hello'));
  watch(client.call('me', {}));
  await pass(20, () => {
    last().say({});
    last().say({ id: 99, me: {} });
  });
  assert.deepEqual(ends, ['timeout', 'timeout']);
});

test('a tab that uses the connection of another waits for its turn too', async (t) => {
  const { pass, ends, watch } = start(t);
  const commands = new RemoteCommands('tab', () => {});
  for (let n = 0; n < 4; n++) watch(commands.send('me', {}, 5_000));
  for (const id of [1, 2, 3]) {
    await pass(4);
    commands.settle({ tab: 'tab', id, answer: {} });
  }
  await pass(5);
  assert.deepEqual(ends, ['done', 'done', 'done', 'timeout']);
});
