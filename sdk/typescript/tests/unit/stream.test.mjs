// How a message is written live, against a server that a test makes fail.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { repeat } from '../../dist/esm/connection/repeat.js';
import { fieldsOf } from '../../dist/esm/errors.js';
import { BaseClient, MadangError } from '../../dist/esm/index.js';
import { fakeSockets, turns } from './fake-socket.mjs';

const refusal = (name, more) => ({ error: { name, message: name, ...more } });

/** A client whose server holds one message. `fault(name, request)` may answer in its place. */
async function online(t, { user = 'helper', bytesMax = 4_096 } = {}) {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  const { FakeSocket, last } = fakeSockets();
  const client = new BaseClient('http://a:1', { WebSocket: FakeSocket });
  t.after(() => client.close());
  void client.connect({ token: 't' });
  await last().welcome({ user, ping_ms: 1e9, limits: { frame_bytes_max: 65_536, text_bytes_max: bytesMax } });
  const server = { held: Buffer.alloc(0), live: 'writing', asked: [], fault: () => {} };
  const answer = (name, { offset, text, failed }) => {
    if (name === 'live_text') return { live_text: { text: String(server.held), live: server.live } };
    if (offset === undefined) return { [name]: { seq: 5 } };
    if (server.live !== 'writing') return refusal('live_ended');
    if (offset > server.held.length) return refusal('wrong_offset', { length: server.held.length });
    server.held = Buffer.concat([server.held.subarray(0, offset), Buffer.from(text)]);
    if (name === 'finish') server.live = failed ? 'failed' : 'finished';
    return { [name]: { length: server.held.length, stop_asked: server.stopAsked } };
  };
  last().send = (frame) => {
    const { id, ...command } = JSON.parse(frame);
    const [[name, request]] = Object.entries(command);
    server.asked.push({ name, ...request });
    setTimeout(
      () => last().onmessage && last().say({ id, ...(server.fault(name, request) ?? answer(name, request)) }),
      10,
    );
  };
  /** Lets time pass until the work is done. */
  const settled = async (work) => {
    let isDone = false;
    void Promise.allSettled([work]).then(() => {
      isDone = true;
    });
    for (let step = 0; !isDone; step++) {
      assert.ok(step < 20_000, 'it does not end');
      t.mock.timers.tick(10);
      await turns();
      await turns();
    }
    return work;
  };
  const stream = (source, options) => settled(client.stream('r', source, options));
  return { client, server, settled, stream, named: (name) => server.asked.filter((each) => each.name === name) };
}

/** Gives the texts. A number is a pause, and a function is called. */
async function* script(...steps) {
  for (const step of steps) {
    if (typeof step === 'number') await new Promise((resolve) => setTimeout(resolve, step));
    else if (typeof step === 'function') step();
    else yield step;
  }
}

test('texts that come during a call are joined, and the buttons come with the end', async (t) => {
  const { server, stream } = await online(t);
  const buttons = [{ id: 'ok', label: 'OK' }];
  const streamed = await stream(script('한', 5, 'b', 'c', 200, 'd', 5), { cid: 'c', custom: { n: 1 }, buttons });
  assert.deepEqual(streamed, { seq: 5, text: '한bcd', stopped: false });
  assert.deepEqual(server.asked, [
    { name: 'send', room: 'r', cid: 'c', text: '', live: true, custom: { n: 1 } },
    { name: 'append', room: 'r', seq: 5, offset: 0, text: '한' },
    { name: 'append', room: 'r', seq: 5, offset: 3, text: 'bc' },
    { name: 'append', room: 'r', seq: 5, offset: 5, text: 'd' },
    { name: 'finish', room: 'r', seq: 5, offset: 6, text: '', buttons },
  ]);
});

test('a new leader gets the text again: before a part, during a silence, and at the end', async (t) => {
  const { server, stream } = await online(t);
  const forget = () => {
    server.held = Buffer.alloc(0);
  };
  const holds = (text) => () => assert.equal(String(server.held), text);
  await stream(script('한', 100, forget, '글', 100, holds('한글'), forget, 3_000, holds('한글'), forget));
  assert.deepEqual([String(server.held), server.live], ['한글', 'finished']);
});

test('a part outlasts an outage that is longer than a call may take', async (t) => {
  const { server, stream } = await online(t);
  const until = Date.now() + 25_000;
  server.fault = (name) => (name === 'append' && Date.now() < until ? refusal('timeout', { temporary: true }) : null);
  assert.equal((await stream(script('a', 100, 'b'))).text, 'ab');
  assert.equal(String(server.held), 'ab');
});

test('a character that comes in halves is sent whole, and a long text in parts that fit a frame', async (t) => {
  const { server, stream } = await online(t, { bytesMax: 100_000 });
  const long = '\u0001한'.repeat(20_000);
  await stream(script('a\ud83d', 100, '\ude42', long));
  assert.equal(String(server.held), `a🙂${long}`);
});

test('a wish to stop ends the iterable, also a silent one, and finishes the message', async (t) => {
  const { server, stream } = await online(t);
  const source = script('a', 100, () => Object.assign(server, { stopAsked: true }), 60_000, 'late');
  const ended = t.mock.method(source, 'return');
  assert.deepEqual(await stream(source), { seq: 5, text: 'a', stopped: true });
  assert.deepEqual([ended.mock.callCount(), server.live], [1, 'finished']);
});

test('a message whose iterable fails ends at once, as failed', async (t) => {
  const { server, stream } = await online(t);
  await assert.rejects(stream(script('a', () => assert.fail('no model'))), /no model/);
  assert.deepEqual([String(server.held), server.live], ['a', 'failed']);
  await assert.rejects(stream(script('again')), { name: 'live_ended' });
  await assert.rejects(stream(script({ delta: 'a' })), TypeError);
});

test('a message of which a part is refused ends as failed, without that part', async (t) => {
  const { server, stream } = await online(t);
  server.fault = (_, { text }) => (text === 'bad' ? refusal('content_refused') : null);
  await assert.rejects(stream(script('a', 100, 'bad', 60_000)), { name: 'content_refused' });
  assert.deepEqual([String(server.held), server.live], ['a', 'failed']);
});

test('a refusal ends the iterable, and another text at the server is not fought over', async (t) => {
  const { server, stream, named } = await online(t);
  server.fault = (name) => (name === 'append' ? refusal('wrong_offset', { length: 9 }) : null);
  const source = script('a', 60_000);
  const ended = t.mock.method(source, 'return');
  await assert.rejects(stream(source), { name: 'wrong_offset', length: 9 });
  assert.deepEqual([ended.mock.callCount(), named('append').length], [1, 1]);
});

test('a message that has ended already is the answer, unless it was abandoned', async (t) => {
  const { server, stream } = await online(t);
  Object.assign(server, { held: Buffer.from('earlier'), live: 'finished' });
  assert.deepEqual(await stream(script('again')), { seq: 5, text: 'earlier', stopped: false });
  server.live = 'abandoned';
  await assert.rejects(stream(script('again')), { name: 'live_ended' });
});

test('a stream ends with its session', async (t) => {
  const { client, stream } = await online(t);
  await assert.rejects(stream(script('a', 100, () => client.close(), 60_000)), { name: 'closed' });
  await assert.rejects(stream(script('a')), { name: 'closed' });
});

test('a server key opens the message with server_send', async (t) => {
  const { server, stream } = await online(t, { user: '_server' });
  await stream(script('a'), { cid: 'c', user: 'minji' });
  assert.deepEqual(server.asked[0], { name: 'server_send', room: 'r', user: 'minji', cid: 'c', text: '', live: true });
});

test('after a timeout only what is harmless is repeated', async (t) => {
  const { client, server, settled, named } = await online(t);
  const isRepeated = async (ask) => {
    server.asked = [];
    server.fault = () => (server.asked.length === 1 ? refusal('timeout', { temporary: true }) : null);
    await settled(ask()).catch(() => {});
    return server.asked.length === 2;
  };
  assert.ok(await isRepeated(() => client.press('r', 5, 'ok')));
  assert.equal(named('press')[0].cid, named('press')[1].cid);
  assert.ok(await isRepeated(() => client.call('server_room', { key: 'order-7', title: '7' })));
  assert.ok(!(await isRepeated(() => client.call('server_room', { title: '7' }))));
  assert.ok(await isRepeated(() => client.call('set_my_webhook', { url: 'https://bot.example' })));
  assert.ok(!(await isRepeated(() => client.call('create_bot_token', { bot: 'helper', scopes: ['read'] }))));
});

test('wrong_offset keeps its length on the way to another tab', () => {
  const fields = fieldsOf(new MadangError({ name: 'wrong_offset', message: '', length: 0 }));
  assert.equal(new MadangError(structuredClone(fields)).length, 0);
});

test('a call that times out a moment early fails with timeout, and is not tried again', async (t) => {
  t.mock.timers.enable({ apis: ['Date'] });
  t.mock.method(Math, 'random', () => 0);
  const errors = ['timeout', 'offline'].map((name) => new MadangError({ name, message: name, temporary: true }));
  const work = async (leftMs) => {
    t.mock.timers.tick(Math.max(1, leftMs - 1));
    throw errors.shift();
  };
  await assert.rejects(
    repeat(2_000, work, () => true),
    { name: 'timeout' },
  );
});
