// The `EventSource` of a browser and that of Node.js hear every message once, also when their node is killed.

import assert from 'node:assert/strict';
import { EventSource } from 'eventsource';
import { signedUp } from './api.mjs';
import { launch } from './chromium.mjs';
import { after, before, test } from './harness.mjs';
import { startNodes } from './node.mjs';

const run = Date.now().toString(36);
const MESSAGES = 20;
const LIMIT_MS = 60_000;
let nodes;
let browser;

before(async () => {
  nodes = await startNodes(3, { settings: ['auth.argon2_memory_kib=8', 'auth.argon2_iterations=1'] });
  await nodes.isWhole();
  browser = await launch();
});

after(async () => {
  await browser?.close();
  await nodes?.stop();
});

/** Runs in the page too. */
function listen(address, EventSource) {
  const listener = { heard: new Map(), opened: 0 };
  listener.stream = new EventSource(address);
  listener.stream.onmessage = ({ data }) => {
    const { connect, event } = JSON.parse(data);
    if (connect) listener.opened++;
    // As the protocol says, events after the last cursor may come again.
    if (event?.kind === 'message') listener.heard.set(event.seq, event.text);
  };
  return listener;
}

const textsInOrder = (heard) => heard.sort(([a], [b]) => a - b).map(([, text]) => text);

test('event streams go on by themselves after their node was killed, without a hole', async (t) => {
  const minji = await signedUp(nodes.urls[1], `minji-${run}`, '민지');
  const { room } = await minji.post('rooms', { kind: 'group', title: 'Stream', members: [] });
  const address = async () => {
    const { ticket } = await minji.post('stream-tickets');
    return `${nodes.urls[0]}/v1/stream?ticket=${encodeURIComponent(ticket)}`;
  };
  const page = await browser.newPage();
  await page.goto(`${nodes.urls[0]}/livez`);
  await page.evaluate(`window.listener = (${listen})(${JSON.stringify(await address())}, EventSource)`);
  const inNode = listen(await address(), EventSource);
  t.after(() => inNode.stream.close());
  const until = async (inPage, here) => {
    await page.waitForFunction(inPage, null, { timeout: LIMIT_MS });
    const end = Date.now() + LIMIT_MS;
    while (!here()) {
      assert(Date.now() < end, `Node.js opened ${inNode.opened} times and heard ${inNode.heard.size}`);
      await new Promise((done) => setTimeout(done, 20));
    }
  };
  const opened = (times) => until(`window.listener.opened >= ${times}`, () => inNode.opened >= times);
  await opened(1);
  const texts = [];
  const say = async () => {
    for (let n = 0; n < MESSAGES; n++) {
      texts.push(`message ${texts.length}`);
      await minji.post(`rooms/${room}/messages`, { cid: `c${texts.length}`, text: texts.at(-1) });
    }
  };
  await say();
  for (const times of [2, 3]) {
    const restart = await nodes.kill(0);
    // Some are said before the streams come back.
    await say();
    await restart();
    await opened(times);
  }
  const all = texts.length;
  await until(`window.listener.heard.size >= ${all}`, () => inNode.heard.size >= all);
  assert.deepEqual(textsInOrder(await page.evaluate(() => [...window.listener.heard])), texts);
  assert.deepEqual(textsInOrder([...inNode.heard]), texts);
});
