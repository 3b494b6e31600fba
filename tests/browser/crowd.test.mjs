// An open room with a crowd on the chat page: a live preview, signals, nicknames and what moderators do.

import assert from 'node:assert/strict';
import { fill, signedUp } from './api.mjs';
import { after, before, test } from './harness.mjs';
import { checkView } from './layout-checks.mjs';
import { lineTo } from './line.mjs';
import { personAt } from './person.mjs';
import { startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
let url, browser, host, guest, minji, haru, end, room, stranger;
let sent = 0;
const say = (who, text) => who.post(`rooms/${room}/messages`, { cid: `c${sent++}`, text });
const submit = (within) => within.locator('button[type=submit]').click();

async function choose({ page }, item) {
  await page.locator('[data-do=room-title]').click();
  await page.locator(`[role=menuitem][data-do=${item}]`).click();
  return page.locator('dialog[open]').last();
}

before(async () => {
  const people = await startTwoPeople({ id, titles: ['Stream', 'Quiet'], kind: 'open', joins: false });
  ({ url, browser, host, guest, minji, haru, end } = people);
  [room] = people.rooms;
  await host.patch(`rooms/${room}`, { features: { preview: true } });
  stranger = await signedUp(url, id('jun'), 'Jun');
  await say(host, 'Welcome');
  await minji.openRoom('Stream');
});

after(() => end?.());

test('an admin chooses signals, and makes a watch link, which is no invitation', async () => {
  const dialog = await choose(minji, 'settings');
  for (const kind of ['heart', 'clap']) await dialog.locator(`input[value=${kind}]`).check();
  await minji.shot('crowd-settings-signals');
  await submit(dialog);
  await minji.page.locator('[data-signal=clap]').waitFor();
  await dialog.locator('[data-do=create-watch-link]').click();
  await submit(dialog);
  await minji.page.locator('.watch-links code').waitFor();
  const [link] = (await host.get(`rooms/${room}/links`)).links;
  assert.deepEqual(link.watch, { files: false, signals: true });
  await minji.page.reload();
  await choose(minji, 'settings');
  await dialog.locator('.watch-links code').getByText(link.code).scrollIntoViewIfNeeded();
  assert.equal(await dialog.locator('[data-link]').count(), 1);
  await checkView(minji, 'crowd-settings');
  await minji.page.keyboard.press('Escape');
});

test('a preview is live: it counts, gets hearts, and needs no request for joins or strangers', async () => {
  const asked = [];
  haru.page.on('websocket', (socket) => socket.on('framesent', ({ payload }) => asked.push(payload)));
  await haru.page.goto(`${url}/#${room}`);
  await haru.page.reload();
  for (const { page } of [haru, minji]) await page.getByText('2 watching').waitFor();
  await say(host, 'Ready?');
  await haru.hears('Ready?');
  asked.length = 0;
  await stranger.post(`rooms/${room}/join`);
  await stranger.put(`rooms/${room}/nickname`, { nickname: 'Moonlight' });
  await say(stranger, 'Good evening');
  await haru.rowOf('Good evening').locator('.sender').getByText('Moonlight').waitFor();
  await haru.rowOf('Welcome').locator('.sender .role').getByText('Owner').waitFor();
  await haru.page.locator('[data-signal=heart]').click({ clickCount: 2 });
  await minji.page.locator('[data-signal=heart] small').getByText('2').waitFor();
  assert.match(asked.join(), /"signal"/);
  assert.doesNotMatch(asked.join(), /"history"|"profile":\{"user":"jun/);
  await checkView(haru, 'crowd-preview-desktop');
  const boxes = ['input[name=first_message]', '.join-view .primary'].map((it) => haru.page.locator(it).boundingBox());
  const [field, join] = (await Promise.all(boxes)).map(({ y, height }) => y + height / 2);
  assert.ok(Math.abs(field - join) < 1, 'the field and Join are in one line');
  await haru.page.setViewportSize({ width: 740, height: 800 });
  await checkView(haru, 'crowd-preview-narrow');
  await haru.page.setViewportSize({ width: 1280, height: 800 });
  const phone = await personAt(browser, `${url}/#${room}`, { phone: true, locale: 'ko-KR', token: guest.token });
  await phone.page.getByText('3명이 보는 중').waitFor();
  await checkView(phone, 'crowd-preview-phone-ko', { phone: true });
  await phone.context.close();
});

test('a tab that leaves the room does not end the watch of another', async () => {
  const other = await haru.context.newPage();
  await other.goto(`${url}/#${room}`);
  await other.locator('.watchers').getByText('watching').waitFor();
  await other.evaluate(() => location.assign('#'));
  await other.locator('.crowd').waitFor({ state: 'detached' });
  await say(host, 'Still there?');
  await haru.hears('Still there?');
  await other.close();
});

test('the first message joins, and a nickname holds for it until a moderator removes it', async () => {
  await haru.page.locator('input[name=first_message]').fill('Here I am');
  await haru.page.keyboard.press('Enter');
  await haru.hears('Here I am');
  assert.equal(await haru.page.locator('.composer-input').inputValue(), '');
  const dialog = await choose(haru, 'nickname');
  await dialog.locator('input').fill('moonlight');
  await submit(dialog);
  await dialog.getByText('This nickname is taken.').waitFor();
  await dialog.locator('input').fill('Starlight');
  await submit(dialog);
  const sender = minji.rowOf('Here I am').locator('.sender');
  await sender.getByText('Starlight').waitFor();
  await checkView(minji, 'crowd-member-desktop');
  await minji.rowOf('Here I am').locator('.bubble').click({ button: 'right' });
  await minji.page.locator('[role=menuitem][data-do=reset-nickname]').click();
  await sender.getByText('Haru').waitFor();
  await minji.page.reload();
  await sender.getByText('Haru').waitFor();
});

test('a moderator sets slow mode, freezes the room, and bans with the recent messages', async () => {
  await host.post(`rooms/${room}/role`, { user: id('haru'), role: 'moderator' });
  await minji.rowOf('Here I am').locator('.role').getByText('Moderator').waitFor();
  const jun = await personAt(browser, `${url}/#${room}`, { phone: true, token: stranger.token });
  const dialog = await choose(haru, 'settings');
  await dialog.locator('input[name=slow_mode_s]').fill('3');
  await submit(dialog);
  await dialog.locator('input[name=frozen]').check();
  await jun.page.locator('.read-only-note').getByText('This room is frozen').waitFor();
  await jun.page.getByText('Haru froze the room').waitFor();
  await checkView(jun, 'crowd-frozen-phone', { phone: true });
  assert.equal((await host.get(`rooms/${room}`)).slow_mode_s, 3);
  await dialog.locator('input[name=frozen]').uncheck();
  await jun.page.locator('.composer-input').waitFor();
  await jun.context.close();
  await haru.page.keyboard.press('Escape');
  await haru.rowOf('Good evening').locator('.bubble').click({ button: 'right' });
  await haru.page.locator('[role=menuitem][data-do=ban]').click();
  await haru.page.locator('select[name=purge]').selectOption({ label: 'Last hour' });
  await haru.shot('crowd-ban');
  await submit(dialog);
  await minji.rowOf('Good evening').waitFor({ state: 'detached' });
});

test('the directory can put the largest room first', async () => {
  await haru.page.locator('[data-do=browse]').click();
  const first = haru.page.locator('.open-rooms strong').first();
  await first.getByText('Quiet').waitFor();
  await haru.page.locator('select[name=order]').selectOption('largest');
  await first.getByText('Stream').waitFor();
  await checkView(haru, 'crowd-directory');
  await haru.page.keyboard.press('Escape');
  assert.deepEqual([haru.problems, minji.problems], [[], []]);
});

test('a room of which a resume brings only the head has its last message in the list', async (t) => {
  const line = await lineTo(url);
  t.after(() => line.cut());
  const away = await personAt(browser, line.url, { phone: true, token: guest.token });
  t.after(() => away.context.close());
  const item = away.page.locator(`.room-item[data-room="${room}"]`);
  await say(host, 'See you');
  await item.getByText('See you').waitFor();
  await line.cut();
  await fill(host, room, 25, (n) => `long ${n} ${'x'.repeat(15_000)}`);
  await line.mend();
  await item.getByText('long 25').waitFor();
});
