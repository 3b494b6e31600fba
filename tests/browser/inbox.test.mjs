// Notifications while the page is open, the inbox, and their settings.

import assert from 'node:assert/strict';
import { after, before, test } from './harness.mjs';
import { checkView } from './layout-checks.mjs';
import { personAt, until } from './person.mjs';
import { startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
const ROOM = `Yard ${run}`;
const OTHER = `Kitchen ${run}`;
let host;
let guest;
let rooms;
let minji;
let haru;
let url;
let browser;
let end;

before(async () => {
  const titles = [ROOM, OTHER];
  ({ host, guest, rooms, minji, haru, url, browser, end } = await startTwoPeople({
    id,
    titles,
    locales: ['en-US', 'ko-KR'],
  }));
});

after(() => end?.());

const note = (person) => person.page.locator('.note');
const unread = (person) => person.page.locator('[data-do=inbox] .badge');
const openInbox = async ({ page }) => {
  await page.locator('[data-do=inbox]').click();
  await page.locator('[data-do=inbox-entry], .paged:empty').first().waitFor({ state: 'attached' });
};

test('a mention in another room is shown at once, and a click leads to it', async () => {
  await haru.openRoom(ROOM);
  await haru.page.mouse.move(600, 300);
  await haru.page.locator('.composer-input').waitFor();
  await host.post(`rooms/${rooms[1]}/messages`, {
    cid: 'a',
    text: 'soup is ready',
    mentions: { users: [id('haru')] },
  });
  await note(haru).getByText('soup is ready').waitFor();
  await haru.shot('notification-ko');
  await until('the inbox counts it', async () => (await unread(haru).textContent()) === '1');
  await note(haru).click();
  await haru.hears('soup is ready');
  await unread(haru).waitFor({ state: 'hidden' });
});

test('the inbox lists what concerned the user, and leads there', async () => {
  await haru.openRoom(ROOM);
  await haru.page.mouse.move(620, 320);
  const { seq } = await guest.post(`rooms/${rooms[0]}/messages`, { cid: 'b', text: 'who cooks' });
  await host.post(`rooms/${rooms[0]}/messages/${seq}/reactions`, { emoji: '👍' }).catch(() => {});
  await host.post(`rooms/${rooms[1]}/messages`, { cid: 'c', text: 'come', mentions: { users: [id('haru')] } });
  await unread(haru).waitFor();
  await openInbox(haru);
  await checkView(haru, 'inbox-ko');
  await haru.page.locator('[data-do=inbox-entry]').filter({ hasText: OTHER }).first().click();
  await haru.hears('come');
});

test('settings are kept, and quiet hours can be switched off again', async () => {
  const phone = await personAt(browser, url, { phone: true, token: host.token });
  const settings = () => host.get('me/notifications');
  const open = async () => {
    await phone.page.locator('[data-do=account]').click();
    await phone.page.locator('[data-do=notifications]').click();
    await phone.page.locator('input[name=show]').first().waitFor();
  };
  await open();
  await phone.page.locator('input[name=show][value=sender]').check();
  await phone.page.locator('[data-do=quiet-hours]').check();
  await until('both are kept', async () => {
    const { show, quiet_hours } = await settings();
    return show === 'sender' && quiet_hours?.time_zone === 'Asia/Seoul';
  });
  await checkView(phone, 'notification-settings-en', { phone: true });
  await phone.closeDialogs();
  await open();
  assert.ok(await phone.page.locator('input[name=show][value=sender]').isChecked());
  await phone.page.locator('[data-do=quiet-hours]').uncheck();
  await until('they are off', async () => !(await settings()).quiet_hours);
  await phone.context.close();
});

test('a room can call for mentions only', async () => {
  await minji.openRoom(ROOM);
  await minji.page.locator('[data-do=my-room]').click();
  await minji.page.locator('input[name=notify][value=mentions]').check();
  await until('it is kept', async () => (await host.get(`rooms/${rooms[0]}`)).my.notify === 'mentions');
  await minji.closeDialogs();
});

test('neither page logged an error', () => {
  assert.deepEqual([minji.problems, haru.problems], [[], []]);
});
