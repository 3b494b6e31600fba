// A page outlives the gateway that served it.

import assert from 'node:assert/strict';
import { createClient, signedUp } from './api.mjs';
import { launch } from './chromium.mjs';
import { after, before, test } from './harness.mjs';
import { startNodes } from './node.mjs';
import { personAt, until } from './person.mjs';
import { freePorts } from './ports.mjs';
import { picture } from './samples.mjs';

// Only the bundled page is kept by its worker.
process.env.MADANG_BUNDLE = '1';

let browser;
before(async () => {
  browser = await launch();
});
after(() => browser?.close());

/** One node, a gateway, and a page of that gateway in which somebody has talked. */
async function pageAtGateway(t, settings = []) {
  const nodes = await startNodes(1, { settings });
  t.after(() => nodes.stop());
  const gateway = await nodes.gateway();
  const api = await signedUp(nodes.urls[0], 'minji', 'Minji');
  const { room } = await api.post('rooms', { kind: 'open', title: 'Yard' });
  const minji = await personAt(browser, `${gateway.url}/#${room}`, { token: api.token });
  await minji.say('before');
  await minji.hears('before');
  const post = (text) => api.post(`rooms/${room}/messages`, { cid: text, text });
  const recommends = async (url) => (await createClient(gateway.url, api.token).get('connect')).nodes.includes(url);
  return { nodes, gateway, minji, post, recommends };
}

/** This needs the WebSocket, a request across origins, and a picture that the policy allows. */
async function sendsPicture({ page, say, rowOf }) {
  await page.locator('.composer input[type=file]').setInputFiles([picture('shed.png')]);
  await page.locator('.attachment').waitFor();
  await say('the shed');
  await page.locator('.message[data-status=logged] .picture').waitFor();
  // Until a reload the page shows its own copy.
  await page.reload();
  const image = rowOf('the shed').locator('.picture img[src^=http]');
  await until('the picture is there', () => image.evaluate((el) => el.complete && el.naturalWidth));
}

const isKept = ({ page }) =>
  until('the worker has the page', () => page.evaluate(() => navigator.serviceWorker.controller !== null));
const policyAt = async (url) => (await fetch(url)).headers.get('content-security-policy');

test('a page whose gateway is killed goes on at the node, also after a restart of it and a reload', async (t) => {
  const { nodes, gateway, minji, post } = await pageAtGateway(t);
  await isKept(minji);
  await gateway.end('SIGKILL');
  await post('killed');
  await minji.hears('killed');
  await (await nodes.kill(0))();
  await minji.say('restarted');
  await minji.hears('restarted');
  await sendsPicture(minji);

  const [url] = nodes.urls;
  assert.ok(!(await policyAt(url)).includes(gateway.url), 'no page may connect to the former address');
  const stranger = await fetch(`${url}/readyz`, { headers: { origin: 'http://127.0.0.1:1' } });
  assert.equal(stranger.headers.get('access-control-allow-origin'), null);
  await minji.context.close();
});

test('where clients reach no node, a page goes on at a gateway that started after it, with its draft', async (t) => {
  const [closed] = await freePorts(1);
  const { nodes, gateway, minji, post, recommends } = await pageAtGateway(t, [`http.advertise=127.0.0.1:${closed}`]);
  await isKept(minji);
  await minji.page.locator('.composer-input').fill('half a thought');
  const next = await nodes.gateway();
  await until('the gateways know each other', () => recommends(next.url));
  await gateway.end('SIGTERM');
  await post('replaced');
  await minji.hears('replaced');
  assert.equal(await minji.page.locator('.composer-input').inputValue(), 'half a thought');
  await sendsPicture(minji);
  await minji.shot('after-its-gateway');

  const last = await nodes.gateway();
  const { headers } = await fetch(`${last.url}/readyz`, { headers: { origin: gateway.url } });
  assert.equal(headers.get('access-control-allow-origin'), gateway.url, 'also one that never met it knows its pages');
});
