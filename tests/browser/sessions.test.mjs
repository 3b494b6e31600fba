// What a device learns of the user's other logins.

import assert from 'node:assert/strict';
import { startWithAdmin } from './account-setup.mjs';
import { PASSWORD } from './api.mjs';
import { after, before, test } from './harness.mjs';
import { until } from './person.mjs';

const DRAFT = 'half a thought';
let site;
before(async () => {
  site = await startWithAdmin(['limits.sessions_per_user_max=1']);
});
after(() => site?.stop());

/** A user with a draft in the room `Yard`. */
async function writing(user) {
  const client = await site.signUp(user);
  const { room } = await client.post('rooms', { kind: 'open', title: 'Yard' });
  const person = await site.open(`/#${room}`, client);
  await person.page.locator('.composer-input').fill(DRAFT);
  await until('the draft is in the database', async () => (await stored(person.page)).includes(DRAFT));
  return { person, room };
}

/** All that the browser has stored of drafts. */
const stored = (page, { withTab = false } = {}) =>
  page.evaluate(async (hasTab) => {
    const done = (request) =>
      new Promise((resolve) => request.addEventListener('success', () => resolve(request.result)));
    const database = await done(indexedDB.open('madang'));
    const values = await done(database.transaction('values').objectStore('values').getAll());
    database.close();
    return JSON.stringify([values, hasTab && sessionStorage]);
  }, withTab);

test('a device that has to make room says why, and keeps the draft for its user, also in a new tab', async () => {
  const { person, room } = await writing('haru');
  await site.logIn('haru');
  await person.sees('@haru logged in on too many devices');
  await person.check('displaced');
  await person.page.close();

  const page = await person.context.newPage();
  await page.goto(`${site.node.url}/#${room}`);
  await page.locator('[data-do=ended]').waitFor();
  await page.locator('input[name=user]').fill('haru');
  await page.locator('input[name=password]').fill(PASSWORD);
  await page.keyboard.press('Enter');
  await until('the draft is back', async () => (await page.locator('.composer-input').inputValue()) === DRAFT);
  await person.leave();
});

test('a device that was away learns why too', async () => {
  const { person } = await writing('jun');
  await person.page.goto('about:blank');
  await site.logIn('jun');
  await person.page.goto(site.node.url);
  await person.sees('@jun logged in on too many devices');
  assert.ok((await stored(person.page, { withTab: true })).includes(DRAFT));
  await person.leave();
});

test('a reset link that is used in this browser is no logout', async () => {
  const sora = await site.signUp('sora');
  const { room } = await sora.post('rooms', { kind: 'group', title: 'Yard' });
  const { link } = await site.admin.post('reset-links', { user: 'sora' });
  const person = await site.open('/icon.svg', sora);
  // The response is faster than the news that the former session has ended.
  await person.context.routeWebSocket(/./, (socket) => socket.connectToServer().onClose(() => {}));
  await person.page.goto(`${site.node.url}/#${room}`);
  await person.page.locator('.composer-input').fill(DRAFT);
  await person.page.goto(`${site.node.url}/#reset/${link}`);
  await person.sees('Save and log in');
  await person.enter({ password: 'another kettle on the hill' });
  await person.openRoom('Yard');
  assert.equal(await person.page.locator('.composer-input').inputValue(), DRAFT);
  await person.context.close();
});

test('a new login is in the inbox and in a notification, which lead to the devices', async () => {
  const roomy = await startWithAdmin();
  try {
    const device = '<b>Tablet</b>';
    const minji = await roomy.open('/#inbox', roomy.admin);
    await minji.sees('You’re all caught up.');
    await until('the page gets notifications', async () => (await roomy.admin.get('me/notifications')).device);
    const [, tablet] = await Promise.all([minji.press('notification'), roomy.logIn('minji', { device })]);
    await minji.dialog().locator('.sessions').getByText(device).waitFor();
    await minji.closeDialogs();

    await minji.sees(`New login on “${device}”`);
    await minji.check('inbox-login');
    await minji.press('inbox-entry');
    await minji.page.locator('[data-do=revoke]').click();
    await minji.dialog().getByText(device).waitFor({ state: 'detached' });
    await assert.rejects(tablet.get('me'), /unauthenticated/);

    await minji.page.goto('about:blank');
    await minji.page.goto(`${roomy.node.url}/#devices`);
    await minji.sees('This device');
    await minji.leave();
  } finally {
    await roomy.stop();
  }
});
