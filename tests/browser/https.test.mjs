// The page as it is deployed: behind a proxy with https, and with pushes from a push service while it is closed.

import assert from 'node:assert/strict';
import { createDecipheriv, createECDH, hkdfSync, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { buffer } from 'node:stream/consumers';
import { signedUp } from './api.mjs';
import { makeCertificate } from './certificate.mjs';
import { launchProfile } from './chromium.mjs';
import { after, before, test } from './harness.mjs';
import { lineTo } from './line.mjs';
import { OWN_NODE, startNode } from './node.mjs';
import { personIn, until } from './person.mjs';
import { freePorts } from './ports.mjs';
import { picture } from './samples.mjs';
import { needs } from './skip.mjs';

/** A name for this machine that only https makes a secure one. */
const NAME = 'madang.test';
const FLAGS = [`--host-resolver-rules=MAP ${NAME} 127.0.0.1`, '--ignore-certificate-errors'];
const SETTINGS = ['push.contact=admin@example.org', 'safety.private_hosts=["127.0.0.1"]', 'safety.secret_rooms=false'];
let dir;
let node;
let proxy;
let service;
let context;
let origin;
let host;
let haru;
let room;
let minji;
/** Every address that the page has asked for. */
const asked = [];

before(async () => {
  needs(!process.env.MADANG_URL, OWN_NODE);
  dir = await mkdtemp(path.join(tmpdir(), 'madang-https-'));
  const tls = await makeCertificate(dir, NAME);
  const [port] = await freePorts(1);
  origin = `https://${NAME}:${port}`;
  node = await startNode({ settings: [`http.advertise=${origin}`, 'notifications.page_answer_ms=100', ...SETTINGS] });
  proxy = await lineTo(node.url, { port, tls });
  service = await startPushService();
  host = await signedUp(node.url, 'minji', '민지');
  haru = await signedUp(node.url, 'haru', '하루');
  ({ room } = await host.post('rooms', { kind: 'group', title: 'Yard', members: ['haru'] }));
  await haru.post(`rooms/${room}/join`);
  // Browsers deny notifications in profiles that are thrown away.
  context = await launchProfile(path.join(dir, 'profile'), { flags: FLAGS });
  await context.grantPermissions(['notifications'], { origin });
  // Chromium itself subscribes only at Google.
  await context.addInitScript((subscription) => {
    if (globalThis.PushManager) PushManager.prototype.subscribe = async () => ({ toJSON: () => subscription });
  }, service.subscription);
  context.on('request', (request) => asked.push(request.url()));
  context.on('page', (page) => page.on('websocket', (socket) => asked.push(socket.url())));
  minji = await personIn(context, origin);
  await minji.logIn('minji');
  await minji.openRoom('Yard');
});

after(async () => {
  await context?.close();
  await service?.stop();
  await proxy?.cut();
  await node?.stop();
  if (dir) await rm(dir, { recursive: true, force: true });
});

/** Stands in for the push service, and for the browser's part of RFC 8291. `texts` are the pushes, decrypted. */
async function startPushService() {
  const [keys, auth] = [createECDH('prime256v1'), randomBytes(16)];
  const own = keys.generateKeys();
  const texts = [];

  function decrypt(body) {
    const [salt, sender, sealed] = [body.subarray(0, 16), body.subarray(21, 86), body.subarray(86)];
    const info = Buffer.concat([Buffer.from('WebPush: info\0'), own, sender]);
    const secret = Buffer.from(hkdfSync('sha256', keys.computeSecret(sender), auth, info, 32));
    const derive = (what, bytes) => Buffer.from(hkdfSync('sha256', secret, salt, `Content-Encoding: ${what}\0`, bytes));
    const cipher = createDecipheriv('aes-128-gcm', derive('aes128gcm', 16), derive('nonce', 12));
    cipher.setAuthTag(sealed.subarray(-16));
    const padded = Buffer.concat([cipher.update(sealed.subarray(0, -16)), cipher.final()]);
    return padded.subarray(0, padded.lastIndexOf(2)).toString();
  }

  const server = createServer(async (request, response) => {
    if (request.method === 'POST') texts.push(decrypt(await buffer(request)));
    response.writeHead(201).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const subscription = {
    endpoint: `http://127.0.0.1:${server.address().port}/push`,
    keys: { p256dh: own.toString('base64url'), auth: auth.toString('base64url') },
  };
  async function stop() {
    server.close().closeAllConnections();
    await once(server, 'close');
  }
  return { subscription, texts, stop };
}

test('behind https people talk and send pictures, and the page uses no other address', async () => {
  const { page } = minji;
  await minji.say('hello');
  await minji.hears('hello');
  await page.locator('.composer input[type=file]').setInputFiles(picture('yard.png'));
  await page.locator('[data-do=send]').click();
  const image = page.locator('.message[data-status=logged] .picture img').last();
  await until('the picture is there', () => image.evaluate((el) => el.complete && el.naturalWidth > 0));

  await proxy.cut();
  await haru.post(`rooms/${room}/messages`, { cid: 'away', text: 'while the proxy restarts' });
  await proxy.mend();
  await minji.hears('while the proxy restarts');
  await page.reload();
  await until('the picture is back', () => image.evaluate((el) => el.complete && el.naturalWidth > 0));

  const origins = asked.filter((url) => !/^(blob|data):/.test(url)).map((url) => new URL(url).origin);
  assert.deepEqual(new Set(origins), new Set([origin, origin.replace('https', 'wss')]));
  assert.deepEqual(minji.problems, []);
});

test('the addresses that people hand on are those of the proxy', async () => {
  const { page } = minji;
  const shown = () => page.locator('dialog input[readonly]:visible').first().inputValue();
  await minji.roomAction('invite');
  await page.locator('[data-do=quick-link]').click();
  assert.ok((await shown()).startsWith(`${origin}/#join/`));
  await minji.closeDialogs();
  await minji.roomAction('settings');
  await page.locator('[data-do=create-webhook]').click();
  await page.locator('dialog input[name=display_name]').fill('Builds');
  await page.keyboard.press('Enter');
  assert.ok((await shown()).startsWith(`${origin}/v1/hooks/`));
  await minji.closeDialogs();
});

test('a push of the node wakes the worker of a closed page, and leads to its message', async () => {
  const token = await minji.page.evaluate(() => localStorage.getItem('madang.token'));
  const settings = () => fetch(`${node.url}/v1/me/notifications`, { headers: { authorization: `Bearer ${token}` } });
  await until('the node has the subscription', async () => (await (await settings()).json()).device === 'web');
  const { room: direct } = await haru.post('rooms', { kind: 'direct', with: 'minji' });
  await minji.page.close();

  // A document of the same origin that runs nothing of the page.
  const watcher = await context.newPage();
  await watcher.goto(`${origin}/livez`);
  await watcher.evaluate(() => {
    window.channel = new BroadcastChannel('madang.notification-shown');
    window.handled = new Promise((done) => window.channel.addEventListener('message', () => done()));
  });
  const cdp = await context.newCDPSession(watcher);
  let registrationId;
  cdp.on('ServiceWorker.workerRegistrationUpdated', ({ registrations }) => {
    registrationId ??= registrations[0]?.registrationId;
  });
  await cdp.send('ServiceWorker.enable');
  await until('the worker is known', () => registrationId);
  await cdp.send('ServiceWorker.stopAllWorkers');

  const { seq } = await haru.post(`rooms/${direct}/messages`, { cid: 'push', text: '밥 먹자' });
  const data = await until('the node pushes', () => service.texts.find((text) => text.includes('밥 먹자')));
  await cdp.send('ServiceWorker.deliverPushMessage', { origin, registrationId, data });
  const shown = await watcher.evaluate(async (wanted) => {
    await window.handled;
    const all = await (await navigator.serviceWorker.ready).getNotifications({ tag: wanted });
    return all.map(({ title, body, data }) => ({ title, body, address: data.address }));
  }, JSON.parse(data).notification.tag);
  assert.deepEqual(shown, [{ title: '하루', body: '밥 먹자', address: `#${direct}/${seq}` }]);

  // Safari opens this address by itself.
  const { navigate } = JSON.parse(data).notification;
  assert.equal(navigate, `${origin}/${shown[0].address}`);
  await (await personIn(context, navigate)).hears('밥 먹자');
});
