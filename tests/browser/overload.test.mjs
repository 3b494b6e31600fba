// While the server refuses load, a person sees that messages are being sent, and no error.

import assert from 'node:assert/strict';
import { after, before, test } from './harness.mjs';
import { until } from './person.mjs';
import { startTwoPeople } from './setup.mjs';

const OVERLOADED = { code: 1009, name: 'overloaded', message: 'busy', temporary: true, retry_after_ms: 100 };
const run = Date.now().toString(36);
let people;

before(async () => {
  people = await startTwoPeople({ id: (name) => `${name}-${run}`, titles: ['Garden'] });
});

after(() => people?.end());

test('refused messages show as being sent, and arrive in order', async () => {
  const { haru } = people;
  const { page } = haru;
  let isOverloaded = true;
  let refusals = 0;
  await page.routeWebSocket(/v1\/ws/, (socket) => {
    const server = socket.connectToServer();
    socket.onMessage((frame) => {
      const { id, send, typing } = JSON.parse(frame);
      if (!isOverloaded || !(send || typing)) return server.send(frame);
      if (send) refusals += 1;
      socket.send(JSON.stringify({ id, error: OVERLOADED }));
    });
  });
  await page.reload();
  await haru.openRoom('Garden');
  const texts = ['one', 'two', 'three'];
  for (const text of texts) await haru.say(text);
  await until('many tries are refused', () => refusals > 35);
  await page.locator('.message[data-status=sending]').nth(2).waitFor();
  assert.equal(await page.locator('.message[data-status=failed], .toast').count(), 0);

  isOverloaded = false;
  await haru.hears('three');
  assert.deepEqual(await haru.bubbles(), texts);
});
