// The `EventSource` of a browser and that of Node.js hear every message once, also when their node is killed.

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { EventSource } from 'eventsource';
import { signedUp } from './api.mjs';
import { startNodes } from './node.mjs';
import { launch } from './person.mjs';

const run = Date.now().toString(36);
const MESSAGES = 20;
const KILLS_MAX = 6;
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
  const listener = { heard: new Map(), resumes: [] };
  listener.stream = new EventSource(address);
  listener.stream.onmessage = ({ data }) => {
    const { connect, event } = JSON.parse(data);
    if (connect) listener.resumes.push(connect.resume);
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
      assert(Date.now() < end, `Node.js opened ${inNode.resumes.length} times and heard ${inNode.heard.size}`);
      await new Promise((done) => setTimeout(done, 20));
    }
  };
  const opened = (times) => until(`window.listener.resumes.length >= ${times}`, () => inNode.resumes.length >= times);
  await opened(1);
  const texts = [];
  const say = async () => {
    for (let n = 0; n < MESSAGES; n++) {
      texts.push(`message ${texts.length}`);
      await minji.post(`rooms/${room}/messages`, { cid: `c${texts.length}`, text: texts.at(-1) });
    }
  };
  await say();
  await until(`window.listener.heard.size >= ${MESSAGES}`, () => inNode.heard.size >= MESSAGES);
  const resumed = { page: 0, node: 0 };
  const leftOut = { page: [], node: [] };
  for (let kills = 1; kills <= 2 || resumed.page === 0 || resumed.node === 0; kills++) {
    assert(kills <= KILLS_MAX, `streams hardly resume: ${JSON.stringify(resumed)}`);
    const restart = await nodes.kill(0);
    // Some are said before the streams come back.
    await say();
    await restart();
    await opened(kills + 1);
    const listeners = {
      page: () => page.evaluate(() => ({ resumes: window.listener.resumes, heard: [...window.listener.heard] })),
      node: async () => ({ resumes: inNode.resumes, heard: [...inNode.heard] }),
    };
    for (const [name, look] of Object.entries(listeners)) {
      const resume = (await look()).resumes[kills];
      t.diagnostic(`${name}: ${resume}`);
      // A node that has just started may not know yet what is current. It says so, and a client reads the history.
      if (resume === 'limited') {
        leftOut[name].push(...texts.slice(-MESSAGES));
        continue;
      }
      assert.equal(resume, 'ok');
      const isDue = (text) => !leftOut[name].includes(text);
      const heard = async () => textsInOrder((await look()).heard).filter(isDue);
      const end = Date.now() + LIMIT_MS;
      while ((await heard()).at(-1) !== texts.at(-1) && Date.now() < end) {
        await new Promise((done) => setTimeout(done, 20));
      }
      assert.deepEqual(await heard(), texts.filter(isDue), name);
      resumed[name]++;
    }
  }
});
