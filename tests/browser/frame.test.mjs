// What stands around the conversation: menus, the panel, the back button of a phone, the account, and the theme.

import assert from 'node:assert/strict';
import { after, before, test } from './harness.mjs';
import { accessible } from './layout-checks.mjs';
import { personAt, until } from './person.mjs';
import { startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
let people;
let minji;
let page;
let phone;
let garden;
let kitchen;
let question;

const say = async (room, cid, text, more = {}) =>
  (await people.guest.post(`rooms/${room}/messages`, { cid, text, ...more })).seq;

before(async () => {
  people = await startTwoPeople({ id, titles: ['Garden', 'Kitchen'] });
  ({ minji } = people);
  ({ page } = minji);
  [garden, kitchen] = people.rooms;
  await people.haru.context.close();
  question = await say(garden, 'a', 'Where does the bench go?');
  await say(garden, 'b', 'The bench goes under the plum tree', { thread: question });
  await say(kitchen, 'c', 'Soup on the bench');
  await until('the index has them', async () => (await people.host.get('search?text=bench')).found.length === 3);
  phone = await personAt(people.browser, people.url, { phone: true, locale: 'ko-KR', token: people.host.token });
  await minji.openRoom('Garden');
});
after(() => people?.end());

const hasFocus = (selector, on = page) => on.locator(`${selector}:focus`).waitFor();
const isGone = (selector, on = page) => on.locator(selector).waitFor({ state: 'detached' });
const box = (selector, on = page) => on.locator(selector).boundingBox();
const result = (text, on = page) => on.locator('.panel [data-do=go-to]').filter({ hasText: text });
const roomIs = (title, on = page) => on.locator('.room-head h1').getByText(title).waitFor();

test('the right button opens the menu of a message at the pointer, and a press beside it closes it', async () => {
  await minji
    .rowOf('Where')
    .locator('.bubble')
    .click({ button: 'right', position: { x: 20, y: 10 } });
  await page.getByRole('menuitem', { name: 'Copy text' }).waitFor();
  const [bubble, menu] = [await minji.rowOf('Where').locator('.bubble').boundingBox(), await box('.menu')];
  assert.ok(Math.abs(menu.x - bubble.x - 20) < 12, 'it begins at the pointer');
  assert.ok(menu.y >= 0 && menu.y + menu.height <= 800, 'all of it is on the page');
  await accessible(minji);
  await page.mouse.click(5, 795);
  await isGone('.menu');
});

test('the menu key opens it, keys lead through it, and the focus returns', async () => {
  await minji.rowOf('Where').focus();
  await page.keyboard.press('ContextMenu');
  await hasFocus('.emoji-row > :first-child');
  for (const [key, item] of [
    ['ArrowLeft', 'more-emoji'],
    ['ArrowDown', 'reply'],
    ['End', 'delete'],
    ['c', 'copyText'],
    ['c', 'copyLink'],
    ['ArrowUp', 'copyText'],
  ]) {
    await page.keyboard.press(key);
    await hasFocus(`[role=menuitem][data-do=${item}]`);
  }
  await page.keyboard.press('Tab');
  await isGone('.menu');
  await hasFocus(`.message[data-seq="${question}"]`);
});

test('a room is read and pinned from its menu, without being opened', async () => {
  const link = `.room-item[data-room="${kitchen}"]`;
  await page.locator(`${link} .badge`).click({ button: 'right' });
  await page.getByRole('menuitem', { name: 'Mark as read' }).click();
  await isGone(`${link} .badge`);
  await page.locator(link).focus();
  await page.keyboard.press('ArrowRight');
  await page.keyboard.press('Enter');
  await page.locator('[role=menuitem]:focus').getByText('Mark as unread').waitFor();
  await page.keyboard.press('ArrowDown');
  await hasFocus('[role=menuitem][data-do=pin-room]');
  await page.keyboard.press('Enter');
  await page.locator(link).getByText('Pinned').waitFor();
  await page.locator(`li:focus-within > ${link}`).waitFor();
  await roomIs('Garden');
});

test('the search stays open while results are opened, and leaves the room its width', async () => {
  await page.locator('[data-do=search]').click();
  await page.keyboard.type('bench');
  for (const width of [900, 1280]) {
    await page.setViewportSize({ width, height: 800 });
    await result('plum tree').click();
    await page.locator('.thread .marked').getByText('plum tree').waitFor();
    assert.ok((await box('.room-column')).width >= 540, `with a thread at ${width} px`);
    await result('Soup').click();
    await page.locator('.room-column .message:focus').getByText('Soup').waitFor();
    const [room, panel] = [await box('.room-column'), await box('.panel')];
    assert.ok(room.width >= 540 && (room.x + room.width <= panel.x + 1 || panel.x + panel.width <= room.x + 1));
  }
  await page.locator('.panel input[type=search]').press('Escape');
  await isGone('.panel');
  await hasFocus('[data-do=search]');
});

test('the pins follow the room, take turns with the members, and close with the room', async () => {
  await minji.openRoom('Garden');
  await roomIs('Garden');
  await page.locator('[data-do=pins]').click();
  await page.locator('.panel').getByText('No pinned messages').waitFor();
  assert.equal(await page.locator('.people').isVisible(), false);
  await people.host.post(`rooms/${garden}/messages/${question}/pin`);
  await result('Where').waitFor();
  await page.locator('.room-head [data-do=people][aria-expanded=false]').click();
  await page.locator('.people').waitFor();
  await isGone('.panel');
  await page.locator('[data-do=pins]').click();
  await minji.openRoom('Kitchen');
  await isGone('.panel');
});

test('on a phone Back leads from a result to the results, and from those to the list', async () => {
  const on = phone.page;
  assert.ok((await box('.shortcuts', on)).height < 60);
  await on.locator('[data-do=search]').click();
  await on.keyboard.type('bench');
  await result('Soup', on).click();
  await on.locator('.message:focus').getByText('Soup').waitFor();
  assert.equal(await on.locator('.panel').isVisible(), false);
  await on.goBack();
  await result('Soup', on).and(on.locator(':focus')).waitFor();
  await on.goBack();
  await isGone('.panel', on);
  await on.locator('.sidebar:not([inert])').waitFor();
});

test('on a phone a long press on a room opens a sheet, and a tap beside it does nothing else', async () => {
  const on = phone.page;
  const link = on.locator('.room-item').first();
  await phone.longPress(link);
  const sheet = await box('.menu', on);
  assert.deepEqual([sheet.x, sheet.width, Math.round(sheet.y + sheet.height)], [0, 360, 740]);
  const { x, y } = await link.boundingBox();
  await on.touchscreen.tap(x + 9, y + 9);
  await isGone('.menu', on);
  // The account cannot be reached from a room.
  await on.locator('[data-do=account]').tap();
  for (const section of ['profile', 'settings', 'privacy', 'security']) {
    await on.locator(`[data-tab=${section}]`).tap();
    const out = await box('[data-do=log-out]', on);
    assert.ok(out.y + out.height <= 740, 'the way out is in sight');
  }
  await phone.context.close();
});

/** The page's ground, and the colour that the browser takes for its own bar. */
const colours = (on) =>
  on.evaluate(() => [
    getComputedStyle(document.body).backgroundColor,
    [...document.querySelectorAll('meta[name=theme-color]')].find(({ media }) => matchMedia(media).matches).content,
  ]);
const DARK = ['rgb(21, 24, 23)', '#151817'];
const LIGHT = ['rgb(244, 239, 230)', '#f4efe6'];

test('a chosen theme holds on all pages before they have started, and other tabs follow', async () => {
  await page.locator('[data-do=account]').press('Enter');
  await page.getByRole('tab', { name: 'Profile' }).press('ArrowRight');
  await page.getByRole('button', { name: 'Dark' }).press('Enter');
  assert.deepEqual(await colours(page), DARK);
  await minji.closeDialogs();
  const other = await minji.context.newPage();
  await other.addInitScript(() =>
    new MutationObserver(() => {
      if (document.body) window.firstScheme ??= getComputedStyle(document.documentElement).colorScheme;
    }).observe(document, { childList: true, subtree: true }),
  );
  for (const path of ['/cluster', '/staff']) {
    await other.goto(people.url + path);
    assert.deepEqual([await other.evaluate(() => window.firstScheme), await colours(other)], ['dark', DARK]);
  }
  await other.emulateMedia({ colorScheme: 'dark' });
  await other.getByRole('button', { name: 'Light' }).click();
  assert.deepEqual(await colours(other), LIGHT);
  await until('the first tab follows', async () => (await colours(page))[0] === LIGHT[0]);
  await other.getByRole('button', { name: 'System' }).click();
  assert.deepEqual(await colours(other), DARK);
  await other.close();
});

test('a panel loses what is deleted and what may not be seen, and ends with the session', async () => {
  await page.locator('[data-do=search]').click();
  await result('Soup').waitFor();
  await people.host.delete(`rooms/${kitchen}`);
  await result('Soup').waitFor({ state: 'detached' });
  await result('Where').focus();
  await people.host.delete(`rooms/${garden}/messages/${question}`);
  await result('Where').waitFor({ state: 'detached' });
  await hasFocus('.panel button');
  await page.locator('[data-do=account]').click();
  await page.locator('[data-do=log-out]').click();
  await minji.logIn(id('haru'));
  await page.locator('.room-item').waitFor();
  assert.equal(await page.locator('.panel').count(), 0);
  assert.deepEqual([minji.problems, phone.problems], [[], []]);
});
