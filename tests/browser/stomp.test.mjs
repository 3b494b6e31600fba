// Clients of STOMP as people use them hear every message once and in order, also when their node is killed.

import assert from 'node:assert/strict';
import { Client } from '@stomp/stompjs';
import webstomp from 'webstomp-client';
import WebSocket from 'ws';
import { signedUp } from './api.mjs';
import { after, before, test } from './harness.mjs';
import { startNodes } from './node.mjs';

const run = Date.now().toString(36);
const LIMIT_MS = 60_000;
const MESSAGES = 30;
let nodes;
let minji;

before(async () => {
  nodes = await startNodes(3);
  await nodes.isWhole();
  minji = await signedUp(nodes.urls[2], `minji-${run}`, '민지');
});

after(() => nodes?.stop());

const addressOf = (index) => `${nodes.urls[index % 2].replace('http', 'ws')}/v1/stomp`;

async function until(what, is) {
  const end = Date.now() + LIMIT_MS;
  while (!is()) {
    if (Date.now() > end) throw new Error(`never: ${what()}`);
    await new Promise((done) => setTimeout(done, 20));
  }
}

/** What one client has heard and said in a room. */
class Talk {
  heard = new Map();
  receipts = new Set();
  errors = [];
  opened = 0;

  constructor(room) {
    this.room = room;
    this.destination = `/room/${room}`;
  }

  get position() {
    return { after: String(Math.max(0, ...this.heard.keys())) };
  }

  hear = (frame) => {
    const { event } = JSON.parse(frame.body);
    if (!event) return;
    assert(!this.heard.has(event.seq), `seq ${event.seq} came twice`);
    this.heard.set(event.seq, event.text);
  };
}

/** stompjs: it reconnects by itself. */
function stompjs(talk, { token }, options = {}) {
  let attempts = 0;
  const client = new Client({
    webSocketFactory: () => new WebSocket(addressOf(attempts++), ['v12.stomp', 'v11.stomp', 'v10.stomp']),
    connectHeaders: { authorization: `Bearer ${token}` },
    reconnectDelay: 200,
    heartbeatIncoming: 10_000,
    heartbeatOutgoing: 10_000,
    onConnect: () => {
      client.subscribe('/user/errors', (frame) => talk.errors.push(frame.body));
      client.subscribe(talk.destination, talk.hear, talk.position);
      talk.opened++;
    },
    onStompError: (frame) => talk.errors.push(`${frame.headers.message}: ${frame.body}`),
    ...options,
  });
  client.activate();
  return {
    say(text, cid) {
      client.watchForReceipt(cid, () => talk.receipts.add(cid));
      client.publish({ destination: talk.destination, body: text, headers: { cid, receipt: cid } });
    },
    isOpen: () => client.connected,
    close: () => client.deactivate(),
  };
}

/** webstomp-client, which apps for phones use: each connection is made by hand. */
function webstompClient(talk, { token }) {
  let attempts = 0;
  let client;
  let isOver = false;
  const connect = () => {
    client = webstomp.over(new WebSocket(addressOf(attempts++), ['v10.stomp', 'v11.stomp', 'v12.stomp']), {
      debug: false,
      heartbeat: { incoming: 10_000, outgoing: 10_000 },
    });
    client.onreceipt = ({ headers }) => talk.receipts.add(headers['receipt-id']);
    client.connect({ authorization: `Bearer ${token}` }, opened, () => isOver || setTimeout(connect, 200));
  };
  const opened = () => {
    client.subscribe('/user/errors', (frame) => talk.errors.push(frame.body));
    client.subscribe(talk.destination, talk.hear, talk.position);
    talk.opened++;
  };
  connect();
  return {
    say: (text, cid) => client.send(talk.destination, text, { cid, receipt: cid }),
    isOpen: () => client.connected,
    close() {
      isOver = true;
      client.disconnect(() => {});
    },
  };
}

const CLIENTS = {
  stompjs,
  // As its manual says for phones: React Native cuts messages at a NUL, and sends binary ones without this fault.
  'stompjs in React Native': (talk, user) =>
    stompjs(talk, user, { forceBinaryWSFrames: true, appendMissingNULLonIncoming: true, splitLargeFrames: true }),
  'webstomp-client': webstompClient,
};

test('each client hears and says everything once, also when its node is killed', async (t) => {
  const talks = await Promise.all(
    Object.entries(CLIENTS).map(async ([name, connect], number) => {
      const jun = await signedUp(nodes.urls[2], `jun-${number}-${run}`, name);
      const { room } = await minji.post('rooms', { kind: 'open', title: name });
      await jun.post(`rooms/${room}/join`);
      const talk = new Talk(room);
      return { name, talk, client: connect(talk, jun), said: new Map() };
    }),
  );
  t.after(() => Promise.all(talks.map(({ client }) => client.close())));
  const isOpen = (times) =>
    until(
      () =>
        `all are open ${times} times: ${JSON.stringify(talks.map(({ name, talk }) => [name, talk.opened, talk.errors]))}`,
      () => talks.every(({ talk, client }) => talk.opened >= times && client.isOpen()),
    );
  await isOpen(1);
  const say = async (from, count) => {
    for (let n = from; n < from + count; n++) {
      for (const { talk, client, said } of talks) {
        said.set(`c${n}`, `나 ${n} ${'ㅋ'.repeat(n * 150)}`);
        client.say(said.get(`c${n}`), `c${n}`);
        await minji.post(`rooms/${talk.room}/messages`, { cid: `m${n}`, text: `너 ${n}` });
      }
    }
  };
  await say(0, MESSAGES);
  const started = nodes.kill(0);
  // What is not acknowledged by now is said again, as the protocol asks.
  const restart = await started;
  for (let n = 0; n < MESSAGES; n++)
    await Promise.all(
      talks.map(({ talk }) => minji.post(`rooms/${talk.room}/messages`, { cid: `b${n}`, text: `break ${n}` })),
    );
  await isOpen(2);
  for (const { talk, client, said } of talks)
    for (const [cid, text] of said) if (!talk.receipts.has(cid)) client.say(text, cid);
  await say(MESSAGES, 5);
  for (const { name, talk, said } of talks) {
    const all = MESSAGES * 3 + 10;
    const texts = () => [...talk.heard.values()].filter((text) => text !== undefined);
    await until(
      () => `${name} heard ${texts().length} of ${all}, ${talk.receipts.size} receipts: ${talk.errors}`,
      () => texts().length >= all && talk.receipts.size >= said.size,
    );
    const seqs = [...talk.heard.keys()];
    assert.deepEqual(
      seqs,
      seqs.toSorted((a, b) => a - b),
      `${name}: in order`,
    );
    assert.equal(seqs.length, seqs.at(-1) - seqs[0] + 1, `${name}: without a hole`);
    assert.equal(new Set(texts()).size, all, `${name}: once`);
    assert.deepEqual(talk.errors, []);
  }
  await restart();
});
