// A shared computer keeps nothing: not in the browser's folder, and not as a device of secret chats.

import assert from 'node:assert/strict';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { PHONE, startWithAdmin } from './account-setup.mjs';
import { createClient, PASSWORD, uploaded } from './api.mjs';
import { launchProfile } from './chromium.mjs';
import { after, before, test } from './harness.mjs';
import { LIMIT_MS, until } from './person.mjs';
import { picture, sound } from './samples.mjs';

let site;
before(async () => {
  site = await startWithAdmin();
});
after(() => site?.stop());

/** The names of the `sought` bytes that are in any file of the folder. */
async function foundIn(folder, sought) {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  const found = new Set();
  for (const entry of entries.filter((each) => each.isFile())) {
    const bytes = await readFile(path.join(entry.parentPath, entry.name));
    for (const [name, forms] of Object.entries(sought)) if (forms.some((form) => bytes.includes(form))) found.add(name);
  }
  return Object.keys(sought).filter((name) => found.has(name));
}

const text = (words) => [Buffer.from(words), Buffer.from(words, 'utf16le')];
const middleOf = (bytes) => bytes.subarray(bytes.length >> 1, (bytes.length >> 1) + 64);

/** Somebody reads, looks, listens, writes, logs out and quits the browser. Resolves with what its folder still has. */
async function leftByVisit(t, user, { isShared }) {
  const { url } = site.node;
  const own = await site.signUp(user);
  const { room } = await own.post('rooms', { kind: 'group', title: 'Yard' });
  const [photo, voice] = [picture('quince-photo.png'), sound('quince-voice.wav')];
  const stored = await uploaded(own, url, room, photo);
  const say = (cid, fields) => own.post(`rooms/${room}/messages`, { cid, text: '', ...fields });
  await say('text', { text: 'the quince is ripe' });
  await say('photo', { content: { type: 'image', file: stored.file } });
  await say('voice', { content: { type: 'voice', file: (await uploaded(own, url, room, voice)).file } });
  const { addresses } = await own.post(`rooms/${room}/file-addresses`, { files: [stored.file] });
  const shown = async (size) =>
    middleOf(Buffer.from(await (await fetch(`${url}${addresses[stored.file]}&size=${size}`)).arrayBuffer()));
  const sought = {
    message: text('quince is ripe'),
    draft: text('quince jam'),
    picture: [await shown('small'), await shown('large')],
    'name of the picture': text('quince-photo'),
    'name of the sound': text('quince-voice'),
  };

  const folder = await mkdtemp(path.join(tmpdir(), 'madang-profile-'));
  const context = await launchProfile(folder);
  t.after(async () => {
    await context.close();
    await rm(folder, { recursive: true, force: true });
  });
  context.setDefaultTimeout(LIMIT_MS);
  const [page] = context.pages();
  await page.goto(`${url}/#${room}`);
  await page.locator('input[name=user]').fill(user);
  await page.locator('input[name=password]').fill(PASSWORD);
  await page.getByLabel('This is a shared computer').setChecked(isShared);
  await page.locator('form [type=submit]').click();
  await page.locator('.picture img.chequered').waitFor();
  await page.locator('.composer-input').fill('a draft about quince jam');
  // The browser writes this storage to its folder after a time of its own choice.
  const inTab = /quince/.test(await page.evaluate(() => JSON.stringify(sessionStorage))) ? ['draft of the tab'] : [];
  const played = page.waitForResponse((response) => /quince-voice/.test(response.headers()['content-disposition']));
  await page.locator('.voice button').first().click();
  await (await played).finished();
  await page.locator('[data-do=open-picture]').click();
  await page.waitForFunction(() => document.querySelectorAll('dialog img.chequered:only-child').length === 1);
  await page.locator('[data-do=close-viewer]').click();
  await page.locator('[data-do=account]').click();
  await page.locator('[data-do=log-out]').click();
  await page.locator('.auth').waitFor();
  await context.close();
  return [...inTab, ...(await foundIn(folder, sought))];
}

test('after its logout the folder of the browser has no message, picture or file name', async (t) => {
  assert.deepEqual(await leftByVisit(t, 'haru', { isShared: true }), []);
});

test('the same search finds pictures and their names after an ordinary logout', async (t) => {
  const found = await leftByVisit(t, 'jun', { isShared: false });
  for (const name of ['draft of the tab', 'picture', 'name of the picture'])
    assert.ok(found.includes(name), found.join());
});

test('its session has an end, which input moves, and at which the page logs out', async () => {
  await site.signUp('mina');
  const person = await site.open('/');
  const { page } = person;
  const limited = () => page.waitForResponse((response) => response.url().endsWith('session-limit') && response.ok());
  await page.locator('input[name=shared]').check();
  const [first] = await Promise.all([limited(), person.logIn('mina')]);
  assert.deepEqual(first.request().postDataJSON(), { for_ms: 1_800_000 });
  await page.locator('.no-rooms:visible').waitFor();

  // Two minutes later, and with a half hour that is over at once.
  await page.evaluate(() => {
    const [now, real] = [Date.now, fetch];
    Date.now = () => now() + 120_000;
    window.fetch = (url, init) => real(url, /session-limit/.test(url) ? { ...init, body: '{"for_ms":1}' } : init);
  });
  const own = createClient(site.node.url, await page.evaluate(() => sessionStorage.getItem('shared.madang.token')));
  await Promise.all([limited(), page.keyboard.press('Shift')]);
  await until('it has expired', () =>
    own.get('me').then(
      () => false,
      ({ message }) => /unauthenticated/.test(message),
    ),
  );
  await page.locator('.auth').waitFor();
  await person.leave();
});

test('it becomes a device of secret chats only when its user asks, and not again after a reload', async () => {
  const sora = await site.signUp('sora');
  const { room } = await sora.post('rooms', { kind: 'group', title: 'Diary', secret: true });
  const person = await site.open(`/#${room}`, null, PHONE);
  const { page } = person;
  await page.locator('input[name=shared]').check();
  await person.logIn('sora');
  await page.locator('[data-do=use-secrets]:visible').waitFor();
  const own = createClient(site.node.url, await page.evaluate(() => sessionStorage.getItem('shared.madang.token')));
  const deviceKey = async () => (await own.get('me/secret-device')).key;
  await person.say('too early');
  await page.locator('[data-do=retry]').waitFor();
  await person.check('shared-secret');
  assert.equal(await deviceKey(), undefined);

  await person.press('use-secrets');
  const key = await until('it is a device', deviceKey);
  await person.press('retry');
  await person.hears('too early');
  await page.reload();
  await page.locator('[data-do=use-secrets]:visible').waitFor();
  await page.locator('.message[data-status=logged]').waitFor();
  assert.equal(await deviceKey(), key);
  await person.leave();
});
