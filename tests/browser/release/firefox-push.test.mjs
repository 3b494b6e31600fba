// The whole way of a push, which Chromium takes only through Google: Firefox subscribes at a push service on this
// machine, decrypts what the node sends there, and shows it while the page is closed.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync } from 'node:fs';
import path from 'node:path';
import puppeteer from 'puppeteer-core';
import { PASSWORD, signedUp } from '../api.mjs';
import { test } from '../harness.mjs';
import { OWN_NODE, startNode } from '../node.mjs';
import { until } from '../person.mjs';
import { needs } from '../skip.mjs';
import { ANSWER, startPushService } from './push-service.mjs';

const { FIREFOX = '/usr/bin/firefox', DISPLAY, MADANG_SCREENSHOTS } = process.env;
/** Notifications are windows of their own, so their pictures need a screen. */
const HAS_PICTURES = Boolean(DISPLAY && MADANG_SCREENSHOTS);
const SETTINGS = [
  'push.contact=admin@example.org',
  'safety.private_hosts=["127.0.0.1"]',
  'notifications.page_answer_ms=100',
];

test('Firefox decrypts a push and shows it with the page closed', async (t) => {
  needs(existsSync(FIREFOX), `Firefox at ${FIREFOX} (deploy/setup.sh test-release, or set FIREFOX)`);
  const node = await startNode({ settings: SETTINGS });
  t.after(() => node.stop());
  // Another node may not call a push service on this machine.
  needs(node.canRestart, OWN_NODE);
  const service = await startPushService();
  t.after(() => service.stop());
  const browser = await launchFirefox(service.port);
  t.after(() => browser.close());
  await signedUp(node.url, 'minji', '민지');
  const haru = await signedUp(node.url, 'haru', '하루');

  // The browser's first tab stays open and empty.
  const page = await browser.newPage();
  await page.goto(node.url);
  await logIn(page, 'minji');
  await switchNotificationsOn(page);
  await page.close();
  const { room } = await haru.post('rooms', { kind: 'direct', with: 'minji' });
  await haru.post(`rooms/${room}/messages`, { cid: 'a', text: '밥 먹자' });
  const push = await until('Firefox answers', () => service.pushes.find(({ answer }) => answer !== null));
  assert.equal(push.answer, ANSWER.delivered);
  const notifications = await until('something is shown', async () => {
    const all = await shown(browser, node.url);
    return all.length > 0 && all;
  });
  assert.deepEqual(notifications, [{ title: '하루', body: '밥 먹자' }]);
  takePicture('firefox-notification');

  const changed = Buffer.from(push.body);
  changed[changed.length - 1] ^= 1;
  assert.equal(await service.push(push.channel, changed), ANSWER.notDecrypted);
});

const launchFirefox = (port) =>
  puppeteer.launch({
    browser: 'firefox',
    executablePath: FIREFOX,
    headless: !HAS_PICTURES,
    // Without this variable it ignores the first preference, and asks Mozilla for settings again and again.
    env: { ...process.env, MOZ_DISABLE_NONLOCAL_CONNECTIONS: '1' },
    extraPrefsFirefox: {
      'services.settings.server': 'data:,#remote-settings-dummy/v1',
      'dom.push.connection.enabled': true,
      'dom.push.serverURL': `ws://127.0.0.1:${port}/`,
      'dom.push.testing.allowInsecureServerURL': true,
      'permissions.default.desktop-notification': 1,
      // The machine may have no desktop that shows them.
      'alerts.useSystemBackend': false,
      // Calls to other machines end at the push service, which refuses them.
      'network.proxy.type': 1,
      'network.proxy.http': '127.0.0.1',
      'network.proxy.http_port': port,
      'network.proxy.ssl': '127.0.0.1',
      'network.proxy.ssl_port': port,
      'network.proxy.allow_bypass': false,
      'network.proxy.failover_direct': false,
    },
  });

async function logIn(page, user) {
  await page.locator('input[name=user]').fill(user);
  await page.locator('input[name=password]').fill(PASSWORD);
  await page.locator('form button[type=submit]').click();
}

/** They are on at first, so this switches them off before. The switch is disabled until the node has answered. */
async function switchNotificationsOn(page) {
  await page.locator('[data-do=account]').click();
  await page.locator('[data-do=notifications]').click();
  await page.locator('[data-do=notify-device]:checked').click();
  await page.locator('[data-do=notify-device]:enabled:not(:checked)').click();
  await page.locator('[data-do=notify-device]:enabled:checked').wait();
}

/** The notifications of the page's worker. A picture has the same origin, but does not start the page. */
async function shown(browser, url) {
  const picture = await browser.newPage();
  await picture.goto(`${url}/icon-192.png`);
  const notifications = await picture.evaluate(async () => {
    const worker = await navigator.serviceWorker.getRegistration('/');
    return (await worker.getNotifications()).map(({ title, body }) => ({ title, body }));
  });
  await picture.close();
  return notifications;
}

/** Takes the whole screen, if ImageMagick is installed. */
function takePicture(name) {
  if (!HAS_PICTURES) return;
  mkdirSync(MADANG_SCREENSHOTS, { recursive: true });
  spawnSync('import', ['-window', 'root', path.join(MADANG_SCREENSHOTS, `${name}.png`)]);
}
