// When its node dies, the page goes on at another one, with its uploads and pictures too.

import assert from 'node:assert/strict';
import { signedUp, uploaded } from './api.mjs';
import { launch } from './chromium.mjs';
import { test } from './harness.mjs';
import { startNodes } from './node.mjs';
import { personAt, until } from './person.mjs';
import { file, picture } from './samples.mjs';

// Only the bundled page is kept by its worker.
process.env.MADANG_BUNDLE = '1';

/** Three nodes that can lose one, and a browser. Both end with the test. */
async function clusterFor(t) {
  const nodes = await startNodes(3);
  let browser;
  t.after(async () => {
    await browser?.close();
    await nodes.stop();
  });
  browser = await launch();
  await nodes.isWhole();
  return { nodes, browser };
}

/** The page is shown before it is connected, but offers a first room only after that. */
const connected = ({ page }) => page.locator('.main [data-do=first-room]').waitFor();

test('a page whose node is killed continues at another node without a reload', async (t) => {
  const { nodes, browser } = await clusterFor(t);
  const minji = await personAt(browser, nodes.urls[0]);
  const sockets = [];
  minji.page.on('websocket', (socket) => sockets.push(new URL(socket.url()).host));
  await minji.signUp('minji', 'Minji');
  await connected(minji);
  await minji.createRoom('open', { title: 'Yard' });
  await minji.say('before');
  await minji.hears('before');
  await until('the worker serves the page', () =>
    minji.page.evaluate(() => navigator.serviceWorker.controller !== null),
  );
  const hosts = nodes.urls.map((url) => new URL(url).host);
  await nodes.kill(0);
  await until('a socket to another node', () => hosts.slice(1).includes(sockets.at(-1)));
  await minji.say('after');
  await minji.hears('after');

  // A part of the page may be needed before the worker has stored it.
  let emoji;
  const takeEmoji = async () => {
    const cache = await caches.open((await caches.keys()).find((name) => name.startsWith('madang-page-')));
    const stored = (await cache.keys()).find(({ url }) => url.includes('emoji-data'));
    return stored && (await cache.delete(stored)) && stored.url;
  };
  await until('the worker has stored the rest', async () => (emoji = await minji.page.evaluate(takeEmoji)));
  assert.ok(await minji.page.evaluate(async (url) => Object.keys(await import(`${url}?anew`)).length > 0, emoji));
  assert.deepEqual(minji.problems, []);
});

test('an upload whose node is killed goes on at another, and pictures are shown there', async (t) => {
  const { nodes, browser } = await clusterFor(t);
  const haru = await personAt(browser, nodes.urls[0]);
  const { page } = haru;
  const asked = [];
  page.on('request', (request) => /uploads/.test(request.url()) && asked.push(request.method()));
  await haru.signUp('haru', 'Haru');
  await connected(haru);
  await haru.createRoom('open', { title: 'Shed' });
  const line = await haru.context.newCDPSession(page);
  const speed = { offline: false, latency: 0, downloadThroughput: -1, uploadThroughput: 3_000_000 };
  await line.send('Network.emulateNetworkConditions', speed);
  await page.locator('.composer input[type=file]').setInputFiles([file('film.zip', 16_000_000), picture('shed.png')]);
  await page.locator('.attachment').nth(1).waitFor();
  await haru.say('from node to node');
  await until('a part has arrived', () => asked.filter((method) => method === 'PATCH').length > 1);
  const unanswered = [];
  page.on('requestfailed', (request) => {
    const why = request.failure().errorText;
    if (/ERR_EMPTY_RESPONSE|ERR_SOCKET_NOT_CONNECTED/.test(why)) unanswered.push([new URL(request.url()).origin, why]);
  });
  await nodes.kill(0);
  await line.send('Network.emulateNetworkConditions', { ...speed, uploadThroughput: -1 });
  await haru.rowOf('from node to node').waitFor({ timeout: 60_000 });
  assert.equal(asked.filter((method) => method === 'POST').length, 1, 'it is still the same upload');
  const room = new URL(page.url()).hash.slice(1);
  const tomas = await signedUp(nodes.urls[2], 'tomas', 'Tomás');
  await tomas.post(`rooms/${room}/join`);
  const { file: name } = await uploaded(tomas, nodes.urls[2], room, picture('tools.png'));
  await tomas.post(`rooms/${room}/messages`, { cid: 'a', text: 'the tools', content: { type: 'image', file: name } });
  const shown = haru.rowOf('the tools').locator('.picture img');
  await until('the picture is there', () => shown.evaluate((image) => image.complete && image.naturalWidth));
  // The node may die before it answers a request, or just as its connection is taken for one. The browser logs that too.
  const expected = unanswered
    .filter(([origin]) => origin === nodes.urls[0])
    .map(([, why]) => `Failed to load resource: ${why}`);
  assert.deepEqual(haru.problems, expected);
});
