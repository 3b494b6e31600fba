import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Connection } from '../../dist/esm/connection/connection.js';
import { afterClose, reconnectDelayMs } from '../../dist/esm/connection/reconnect.js';
import { MadangError } from '../../dist/esm/errors.js';
import { fakeSockets, turns } from './fake-socket.mjs';

/** A connection on sockets that do what the test says. Its timers and clock are the test's. */
function startConnection(t, options = {}) {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  t.mock.method(Math, 'random', () => 0.5);
  const { FakeSocket, sockets, last } = fakeSockets();
  const states = [];
  const connection = new Connection({
    urls: ['http://a:1'],
    WebSocket: FakeSocket,
    renewToken: undefined,
    onState: ({ state }) => states.push(state),
    onPush: () => {},
    ...options,
  });
  connection.start('minji', 'token-1');
  return { connection, sockets, states, last };
}

test('close codes say whether to come back', () => {
  for (const [code, next] of [
    [1006, 'again'],
    [1009, 'stop'],
    [3001, 'again'],
    [3500, 'login'],
    [3504, 'stop'],
    [4000, 'again'],
    [4500, 'stop'],
  ])
    assert.equal(afterClose(code), next, String(code));
});

test('the back-off has full jitter and a limit', () => {
  assert.deepEqual(
    [reconnectDelayMs(0, 0, () => 0), reconnectDelayMs(0, 1e6, () => 1), reconnectDelayMs(99, 1e6, () => 1)],
    [0, 500, 30_000],
  );
});

test('many quick tries in a short outage lead to no long wait', async (t) => {
  const { connection, last } = startConnection(t);
  await last().welcome();
  t.mock.timers.tick(5_000);
  for (let n = 0; n < 6; n++) {
    Math.random.mock.mockImplementationOnce(() => 0);
    last().onclose({ code: 1006 });
    t.mock.timers.tick(500);
  }
  Math.random.mock.mockImplementationOnce(() => 1);
  last().onclose({ code: 1006 });
  assert.equal(connection.state.untilMs - Date.now(), 3_500);
});

test('after a break it resumes from the newest cursor', async (t) => {
  const { sockets, last } = startConnection(t);
  await last().welcome();
  last().say({ cursor: 'c2' });
  last().onclose({ code: 1006 });
  t.mock.timers.tick(500);
  assert.equal(sockets.length, 2);
  last().onopen();
  assert.deepEqual(last().sent, [{ id: 1, connect: { token: 'token-1', cursor: 'c2' } }]);
});

test('it answers pings', async (t) => {
  const { last } = startConnection(t);
  await last().welcome();
  last().say({});
  assert.deepEqual(last().sent.at(-1), {});
});

test('a draining node is left for the one it names, after its delay', async (t) => {
  const { sockets, last } = startConnection(t);
  await last().welcome();
  last().say({ drain: { reconnect_after_ms: 1_000, nodes: ['http://b:1'] } });
  last().onclose({ code: 4000 });
  t.mock.timers.tick(999);
  assert.equal(sockets.length, 1);
  t.mock.timers.tick(600);
  assert.equal(last().url, 'ws://b:1/v1/ws');
});

test('a recommended address that the platform forbids is passed over', async (t) => {
  const { FakeSocket, last } = fakeSockets();
  class Strict extends FakeSocket {
    constructor(url) {
      if (url.startsWith('ws://b')) throw new Error('the operation is insecure');
      super(url);
    }
  }
  startConnection(t, { WebSocket: Strict });
  await last().welcome();
  last().say({ drain: { reconnect_after_ms: 0, nodes: ['http://b:1', 'http://c:1'] } });
  last().onclose({ code: 4000 });
  t.mock.timers.tick(500);
  t.mock.timers.tick(500);
  assert.equal(last().url, 'ws://c:1/v1/ws');
});

test('a socket that died while the device slept is found before a command is sent on it', async (t) => {
  const { connection, last, states } = startConnection(t);
  await last().welcome();
  const [first] = [last()];
  const sent = first.sent.length;
  t.mock.timers.setTime(Date.now() + 60_000);
  await assert.rejects(connection.command('me', {}, 1_000), { name: 'offline', temporary: true });
  assert.equal(first.sent.length, sent);
  assert.equal(first.closed, true);
  assert.equal(states.at(-1), 'waiting');
});

test('a refused token is renewed: later, and then with a new one', async (t) => {
  const answers = ['later', { token: 'token-2' }];
  const reasons = [];
  const renewToken = async (error) => {
    reasons.push(error.code);
    return answers.shift();
  };
  const { last, sockets } = startConnection(t, { renewToken });
  await last().welcome();
  last().onclose({ code: 3500 });
  await turns();
  t.mock.timers.tick(500);
  last().onopen();
  last().say({ id: 1, error: { code: 1001, name: 'unauthenticated', message: 'no', temporary: false } });
  await turns();
  t.mock.timers.tick(1_000);
  last().onopen();
  assert.equal(last().sent[0].connect.token, 'token-2');
  assert.deepEqual(reasons, [3500, 1001]);
  assert.equal(sockets.length, 3);
});

test('a token that expires is renewed in time, and the connection goes on with the new one', async (t) => {
  const answers = ['later', { token: 'token-2' }, 'later'];
  const [reasons, tokens] = [[], []];
  const renewToken = async ({ name }) => {
    reasons.push(name);
    return answers.shift();
  };
  const { connection, last, sockets, states } = startConnection(t, {
    renewToken,
    onToken: (token) => tokens.push(token),
  });
  await last().welcome({ token_ms: 80_000 });
  const pass = async (ms) => {
    last().say({});
    t.mock.timers.tick(ms);
    await turns();
  };
  await pass(20_000);
  await pass(20_000);
  assert.deepEqual(reasons, []);
  await pass(20_000);
  assert.deepEqual(reasons, ['expires']);
  await pass(15_000);
  const { id, renew_token } = last().sent.at(-1);
  assert.deepEqual(renew_token, { token: 'token-2' });
  assert.equal(connection.token, 'token-1');
  last().say({ id, renew_token: { token_ms: 8_000 } });
  await turns();
  assert.equal(connection.token, 'token-2');
  await pass(6_000);
  assert.deepEqual(reasons, ['expires', 'expires', 'expires']);
  assert.deepEqual([sockets.length, states.at(-1), tokens], [1, 'online', ['token-2']]);
});

test('without a new token it closes for good, with the reason', async (t) => {
  for (const options of [{}, { renewToken: async () => 'logged_out' }]) {
    const { connection, last, sockets } = startConnection(t, options);
    await last().welcome();
    last().onclose({ code: 3502 });
    await turns();
    t.mock.timers.tick(60_000);
    assert.equal(sockets.length, 1);
    assert.equal(connection.state.state, 'closed');
    assert.ok(connection.state.error instanceof MadangError);
    assert.equal(connection.state.error.name, 'logged_out');
    t.mock.restoreAll();
    t.mock.timers.reset();
  }
});

test('a command that is longer than the server takes is refused here, and the connection lives', async (t) => {
  const { connection, last } = startConnection(t);
  await last().welcome();
  await assert.rejects(connection.command('send', { text: '가'.repeat(30_000) }, 1_000), { name: 'too_large' });
  assert.equal(connection.state.state, 'online');
});

test('after stop nothing connects any more', async (t) => {
  const { connection, last, sockets } = startConnection(t);
  last().onclose({ code: 1006 });
  connection.stop();
  connection.check();
  t.mock.timers.tick(60_000);
  assert.equal(sockets.length, 1);
});

test('a device without a network has no connection, and with the network it comes back at once', async (t) => {
  const { connection, sockets, last, states } = startConnection(t);
  await last().welcome();
  connection.networkLost();
  assert.equal(states.at(-1), 'waiting');
  connection.check();
  assert.equal(sockets.length, 2);
});

test('what runs late because of a hidden page is done when somebody asks, and not before its time', async (t) => {
  const { connection, sockets, last } = startConnection(t);
  last().onclose({ code: 1006 });
  connection.catchUp();
  assert.equal(sockets.length, 1);
  t.mock.timers.setTime(Date.now() + 1_000);
  connection.catchUp();
  assert.equal(sockets.length, 2);
});

/** A connection to `a` that knows `b` and `c`. `statuses` are what `/readyz` of each answers. */
async function amongNodes(t, statuses) {
  const asked = [];
  t.mock.method(globalThis, 'fetch', async (url) => {
    asked.push(url);
    const status = statuses[new URL(url).hostname];
    return { ok: status === 200, status, json: async () => null };
  });
  const started = startConnection(t);
  const { connection, last } = started;
  await last().welcome({ nodes: ['http://b:1', 'http://c:1'] });
  const answer = async (said) => {
    const command = connection.command('rooms', {}, 1_000).catch(() => {});
    last().say({ id: last().sent.at(-1).id, ...said });
    await command;
  };
  const fail = async (times, name = 'unavailable') => {
    for (let n = 0; n < times; n++) await answer({ error: { name, message: 'no', temporary: true } });
  };
  const pass = async (seconds) => {
    for (let n = 0; n < seconds; n++) {
      last().onmessage?.({ data: '{}' });
      t.mock.timers.tick(1_000);
      await turns();
      await turns();
    }
  };
  return { ...started, asked, answer, fail, pass };
}

test('after repeated failures it goes on from its cursor at a node that is ready', async (t) => {
  const { last, asked, fail, pass } = await amongNodes(t, { a: 503, b: 503, c: 200 });
  await fail(2);
  await fail(5, 'rate_limited');
  await pass(5);
  assert.deepEqual(asked, []);
  await fail(1, 'timeout');
  await pass(2);
  last().onopen();
  assert.deepEqual([last().url, last().sent[0].connect.cursor], ['ws://c:1/v1/ws', 'c1']);
});

test('it stays to read while no node is ready, asks seldom, and leaves once one is', async (t) => {
  const statuses = { a: 503, b: 503, c: 503 };
  const { sockets, last, asked, answer, pass } = await amongNodes(t, statuses);
  await answer({ rooms: { stale: true } });
  await pass(120);
  assert.equal(sockets.length, 1);
  assert.ok(asked.length <= 3 * 12, `${asked.length} questions`);
  statuses.b = 200;
  await pass(20);
  assert.equal(sockets[1].url, 'ws://b:1/v1/ws');
  assert.notEqual(last().url, 'ws://a:1/v1/ws');
});

test('it stays at a node that is ready, as with a full disk', async (t) => {
  const { sockets, asked, fail, pass } = await amongNodes(t, { a: 200, b: 200, c: 200 });
  await fail(20);
  await pass(60);
  assert.deepEqual([sockets.length, asked], [1, ['http://a:1/readyz']]);
});

test('the back-off doubles with each round over the nodes, so that the last one that works is soon tried again', async (t) => {
  const { connection, last } = await amongNodes(t, {});
  const waits = [];
  for (let n = 0; n < 7; n++) {
    last().onclose({ code: 1006 });
    waits.push(connection.state.untilMs - Date.now());
    t.mock.timers.tick(Math.ceil(waits.at(-1)) + 1);
  }
  assert.deepEqual([waits[0], waits[3], waits[6]].map(Math.round), [250, 500, 1_000]);
});

test('failures with answers between them ask no node', async (t) => {
  const { asked, answer, fail, pass } = await amongNodes(t, { a: 503, b: 200, c: 200 });
  await fail(2);
  await answer({ rooms: {} });
  await fail(2);
  await pass(5);
  assert.deepEqual(asked, []);
});

test('where a proxy hides the readiness it tries one other node in each outage', async (t) => {
  const { sockets, last, fail, pass } = await amongNodes(t, { a: 404, b: 404, c: 404 });
  await fail(3);
  await pass(2);
  await last().welcome();
  await fail(3);
  await pass(10);
  assert.equal(sockets.length, 2);
  await pass(90);
  await fail(3);
  await pass(5);
  assert.equal(sockets.length, 3);
});

test('nothing is written to a socket that is closing, and its close code still counts', async (t) => {
  const { connection, last } = startConnection(t);
  await last().welcome();
  const [socket, written] = [last(), last().sent.length];
  socket.readyState = 2;
  const rooms = connection.command('rooms', {}, 1_000);
  socket.say({});
  assert.equal(socket.sent.length, written);
  socket.onclose({ code: 3504 });
  await assert.rejects(rooms, { name: 'offline' });
  t.mock.timers.tick(60_000);
  assert.equal(last(), socket);
});

test('`check` asks the server, and leaves a silent connection as soon as another socket opens', async (t) => {
  const { connection, sockets, last } = startConnection(t);
  await last().welcome({ cursor: 'c7' });
  const dead = last();
  connection.check();
  connection.check();
  // It lay in a buffer while the app slept.
  dead.say({});
  assert.equal(dead.sent.filter((command) => 'nodes' in command).length, 1);
  t.mock.timers.tick(500);
  sockets[1].onopen();
  await turns();
  assert.deepEqual([dead.closed, sockets[1].closed, sockets.length], [true, true, 3]);
  await last().welcome();
  assert.deepEqual([last().sent[0].connect.cursor, connection.state.state], ['c7', 'online']);
});

for (const [what, afterMs, speak] of [
  ['answers at once', 0, (socket) => socket.say({ id: socket.sent.at(-1).id, nodes: {} })],
  ['refuses', 0, (socket) => socket.say({ id: socket.sent.at(-1).id, error: { name: 'overloaded', message: '' } })],
  ['is as slow as a handshake', 8_000, (socket) => socket.say({ id: socket.sent.at(-1).id, nodes: {} })],
  ['still brings pushes', 600, (socket) => socket.say({ cursor: 'c2' })],
])
  test(`\`check\` keeps a connection that ${what}`, async (t) => {
    const { connection, sockets, last, states } = startConnection(t);
    await last().welcome();
    connection.check();
    t.mock.timers.tick(afterMs);
    speak(sockets[0]);
    sockets[1]?.onopen();
    await turns();
    t.mock.timers.tick(1_000);
    await turns();
    assert.deepEqual(
      [states, sockets.map(({ closed }) => closed)],
      [['connecting', 'online'], afterMs ? [undefined, true] : [undefined]],
    );
  });

test('`check` gives up a silent connection if no other opens, and a handshake that hangs', async (t) => {
  const { connection, sockets, last } = startConnection(t);
  await last().welcome();
  connection.check();
  t.mock.timers.tick(500);
  t.mock.timers.tick(9_500);
  await turns();
  assert.deepEqual([sockets[0].closed, sockets[1].closed], [true, true]);
  connection.check();
  const hanging = last();
  connection.check();
  assert.equal(last(), hanging);
  t.mock.timers.tick(3_000);
  connection.check();
  assert.deepEqual([hanging.closed, last().closed], [true, undefined]);
});
