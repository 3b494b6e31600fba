// Tabs with one connection, all in this process: what a browser would need minutes for.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Client } from '../../dist/esm/index.js';
import { SharedConnection } from '../../dist/esm/tabs/shared-connection.js';
import { until } from '../people.mjs';
import { installFakeLocks } from './fake-locks.mjs';
import { fakeSockets, turns } from './fake-socket.mjs';

/** Opens tabs with fake sockets. `heard` has the pushes of a tab, `resumes` how it came online each time. */
function tabs(t, options = {}) {
  installFakeLocks(t);
  const { FakeSocket, sockets, last } = fakeSockets();
  const open = (token = 'token-1') => {
    const [heard, resumes] = [[], []];
    const connection = new SharedConnection({
      urls: [`http://${t.name.replaceAll(/\W/g, '')}:1`],
      WebSocket: FakeSocket,
      renewToken: undefined,
      onState: ({ state, resume = 'new' }) => state === 'online' && resumes.push(resume),
      onPush: (_name, body) => heard.push(body),
      ...options,
    });
    connection.start('minji', token);
    t.after(() => connection.stop());
    return { connection, heard, resumes };
  };
  return { open, sockets, last };
}

test('a tab that was frozen for long gets no heap of news, and reads what it has missed', async (t) => {
  t.mock.timers.enable({ apis: ['Date'], now: 1_000_000 });
  const { open, last } = tabs(t);
  const holder = open();
  await until(() => last() !== undefined);
  await last().welcome();
  const frozen = open();
  await until(() => frozen.resumes.length === 1);
  last().say({ typing: 1 });
  await until(() => frozen.heard.length === 1);

  // Neither tab says anything for a while.
  t.mock.timers.setTime(1_000_000 + 200_000);
  last().say({});
  last().say({ typing: 2 });
  assert.deepEqual(holder.heard, [1, 2]);
  frozen.connection.check();
  await until(() => frozen.resumes.length === 2);
  assert.deepEqual([frozen.heard, frozen.resumes], [[1], ['new', 'limited']]);
  last().say({ typing: 3 });
  await until(() => frozen.heard.length === 2);
  assert.deepEqual(frozen.heard, [1, 3]);
});

test('a tab with another token goes on when that of the holder is refused', async (t) => {
  const { open, sockets, last } = tabs(t);
  const holder = open('token-old');
  await until(() => last() !== undefined);
  await last().welcome();
  const other = open('token-new');
  await until(() => other.resumes.length === 1);
  last().onclose({ code: 3502 });
  // It may try the refused one first, if it hears of the refusal only after it has taken over.
  const refusal = { code: 1001, name: 'unauthenticated', message: 'no', temporary: false };
  await until(() => {
    if (sockets.length === 1 || last().sent.length > 0) return false;
    last().onopen();
    const { id, connect } = last().sent[0];
    if (connect.token === 'token-old') last().say({ id, error: refusal });
    return connect.token === 'token-new';
  });
  assert.equal(holder.connection.state.error.name, 'logged_out');
  assert.equal(other.connection.state.state, 'connecting');
});

for (const [error, end, renewals] of [
  ['wrong_user', (socket) => socket.welcome({ user: 'jun' }), 1],
  ['logged_out', (socket) => socket.onclose({ code: 3502 }), 2],
])
  test(`${error} ends all tabs, also after the token was renewed`, async (t) => {
    let renewed = 0;
    const renewToken = async () => (renewed++ === 0 ? { token: 'token-2' } : 'logged_out');
    const { open, sockets, last } = tabs(t, { renewToken });
    const all = [open(), open()];
    await until(() => last() !== undefined);
    await last().welcome();
    await until(() => all.every(({ resumes }) => resumes.length === 1));
    last().onclose({ code: 3500 });
    await until(() => sockets.length === 2);
    await end(last());
    const states = () => all.map(({ connection }) => connection.state);
    await until(() => states().every(({ state }) => state === 'closed'));
    assert.deepEqual(
      states().map(({ error }) => error.name),
      [error, error],
    );
    assert.equal(renewed, renewals);
  });

test('a token that was renewed in time counts for all tabs', async (t) => {
  const { open, last } = tabs(t, { renewToken: async () => ({ token: 'token-2' }) });
  const all = [open(), open()];
  await until(() => last() !== undefined);
  await last().welcome({ token_ms: 1_200 });
  await until(() => last().sent.at(-1).renew_token !== undefined);
  last().say({ id: last().sent.at(-1).id, renew_token: { token_ms: 900_000 } });
  await until(() => all.every(({ connection }) => connection.token === 'token-2'));
  assert.deepEqual(
    all.map(({ resumes }) => resumes.length),
    [1, 1],
  );
});

test('a tab that has missed something says so, also if it takes over before it is online', async (t) => {
  t.mock.timers.enable({ apis: ['Date'], now: 1_000_000 });
  const { open, sockets, last } = tabs(t);
  const holder = open();
  await until(() => last() !== undefined);
  await last().welcome();
  const frozen = open();
  await until(() => frozen.resumes.length === 1);
  t.mock.timers.setTime(1_000_000 + 200_000);
  last().say({});
  last().say({ typing: 1 });
  last().say({ cursor: 'c2' });
  last().onclose({ code: 1006 });
  frozen.connection.check();
  await until(() => frozen.connection.state.state !== 'online');
  const before = sockets.length;
  holder.connection.stop();
  await until(() => sockets.length > before);
  await last().welcome({ resume: 'ok' });
  assert.equal(last().sent[0].connect.cursor, 'c2');
  assert.deepEqual([frozen.heard, frozen.resumes], [[], ['new', 'limited']]);
});

test('a tab that joins is told of which rooms less is pushed', async (t) => {
  const { open, sockets, last } = tabs(t);
  const holder = open();
  await until(() => last() !== undefined);
  await last().welcome();
  const shed = (room, level) => ({ room, level, shed: [], spread_ms: 2_000 });
  for (const each of [shed('a', 'typing'), shed('b', 'heads'), shed('a', 'heads'), shed('b', 'none')])
    last().say({ shed: each });
  const second = open();
  await until(() => second.resumes.length === 1);
  assert.deepEqual(second.heard, [shed('a', 'heads')]);

  last().onclose({ code: 1006 });
  await until(() => sockets.length === 2);
  await last().welcome();
  assert.equal(holder.resumes.length, 2);
  const third = open();
  await until(() => third.resumes.length === 1);
  assert.deepEqual(third.heard, []);
});

test('an address that the browser refuses ends the connection', async (t) => {
  let tries = 0;
  class Refusing {
    constructor() {
      tries += 1;
      throw new DOMException('not from https', 'SecurityError');
    }
  }
  const { connection } = tabs(t, { WebSocket: Refusing }).open();
  await until(() => connection.state.error?.message === 'not from https');
  assert.equal(tries, 1);
  const client = new Client('http://a:1', { WebSocket: Refusing });
  await assert.rejects(client.connect({ user: 'minji', token: 'token-1' }), { message: 'not from https' });
});

test('a tab that says hello twice comes online once', async (t) => {
  const { open, last } = tabs(t);
  const [, other] = [open(), open()];
  // The holder is online before it hears of the other tab.
  await turns();
  await last().welcome();
  await until(() => other.resumes.length > 0);
  last().say({ typing: 1 });
  await until(() => other.heard.length === 1);
  assert.deepEqual(other.resumes, ['new']);
});
