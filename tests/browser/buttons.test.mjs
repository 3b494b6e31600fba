// The buttons of a bot's message, and the list of its commands.

import assert from 'node:assert/strict';
import { botIn } from './api.mjs';
import { after, before, test } from './harness.mjs';
import { checkView } from './layout-checks.mjs';
import { focused, personAt } from './person.mjs';
import { openForBoth, startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
const TITLE = `Shop ${run}`;
const PHONE = { phone: true, locale: 'ko-KR' };
let scene;
let minji;
let phone;
let bot;
let room;

before(async () => {
  scene = await startTwoPeople({ id, titles: [TITLE] });
  ({ minji } = scene);
  [room] = scene.rooms;
  bot = await botIn(scene.url, scene.host, room, id('clerk'), 'Clerk');
  phone = await personAt(scene.browser, scene.url, { ...PHONE, token: scene.guest.token });
  await openForBoth([minji, phone], TITLE);
});
after(() => scene?.end());

test('a press by keyboard or finger reaches the bot once, and is no line in the room', async () => {
  const buttons = [
    { id: 'ship', label: 'Ship it', style: 'primary' },
    { id: 'long', label: `<b>${'W'.repeat(70)}</b>` },
    { id: 'cancel', label: '주문 취소', style: 'danger' },
  ];
  const { seq } = await bot.post(`rooms/${room}/messages`, { cid: 'ask', text: 'Order 7 is packed.', buttons });
  await phone.page.getByRole('button', { name: buttons[1].label }).waitFor();
  await checkView(phone, 'buttons-phone-ko', PHONE);
  await minji.hears('Order 7 is packed.');
  const lines = () => minji.page.locator('.rows > [data-seq]').count();
  const known = await lines();

  await minji.page.getByRole('button', { name: 'Ship it' }).press('Enter');
  await minji.page.getByText('You pressed “Ship it”.').waitFor();
  assert.ok(await focused(minji, '[data-do=press-0]'));
  await phone.page.getByRole('button', { name: '주문 취소' }).tap();
  await phone.page.getByText('“주문 취소” 버튼을 눌렀어요.').waitFor();
  const { events } = await bot.get(`rooms/${room}/messages?after=${seq}`);
  assert.deepEqual(
    events.map(({ kind, user, target, button }) => [kind, user, target, button]),
    [
      ['pressed', id('minji'), seq, 'ship'],
      ['pressed', id('haru'), seq, 'cancel'],
    ],
  );
  await bot.post(`rooms/${room}/messages`, { cid: 'done', text: 'Noted.' });
  await minji.hears('Noted.');
  assert.equal(await lines(), known + 1);
});

test('a double click is one press, also if the first half has its response', async () => {
  const { page } = minji;
  const buttons = ['Again', 'Enough'].map((label) => ({ id: label, label }));
  const { seq } = await bot.post(`rooms/${room}/messages`, { cid: 'twice', text: 'Once more?', buttons });
  const clock = await page.evaluateHandle(() => {
    const [{ now }, at_ms] = [Date, Date.now()];
    Date.now = () => at_ms;
    return { now };
  });
  for (const name of ['Again', 'Again', 'Enough']) await page.getByRole('button', { name, exact: true }).click();
  await page.getByText('You pressed “Enough”.').waitFor();
  await clock.evaluate((real) => void Object.assign(Date, real));
  const { events } = await bot.get(`rooms/${room}/messages?after=${seq}`);
  assert.deepEqual(
    events.map(({ button }) => button),
    ['Again', 'Enough'],
  );
});

test('buttons change with an edit, one that works once goes for everybody, and the choice stays in view', async () => {
  const buttons = [
    { id: 'refund', label: 'Refund', once: true },
    { id: 'keep', label: 'Keep it' },
  ];
  const { seq } = await bot.post(`rooms/${room}/messages`, { cid: 'refund', text: 'It came broken?', buttons });
  const [mine, theirs] = [minji, phone].map(({ page }) => page.locator(`.message[data-seq="${seq}"]`));
  const button = (row, name) => row.getByRole('button', { name, exact: true });
  await button(theirs, 'Refund').waitFor();
  await button(mine, 'Refund').click();
  await mine.getByText('Your choice: Refund').waitFor();
  for (const row of [mine, theirs]) await button(row, 'Refund').waitFor({ state: 'detached' });
  assert.equal(await button(theirs, 'Keep it').count(), 1);
  assert.equal(await theirs.locator('.pressed-note').count(), 0);

  await bot.patch(`rooms/${room}/messages/${seq}`, { buttons: [{ id: 'rate', label: 'Rate us' }] });
  await button(mine, 'Rate us').waitFor();
  await bot.patch(`rooms/${room}/messages/${seq}`, { text: 'Refunded.', buttons: [] });
  await mine.getByText('Refunded.').waitFor();
  assert.equal(await mine.locator('.message-buttons').count(), 0);
  await mine.getByText('Your choice: Refund').waitFor();
});

test('a slash lists the commands of the bots in the room', async () => {
  const commands = [
    { name: 'help', description: 'What I can do' },
    { name: 'order', description: 'Where an order is', usage: 'NUMBER' },
    { name: '날씨', description: '오늘의 날씨', usage: '도시' },
  ];
  await bot.post('me/commands', { commands });
  const { page } = minji;
  const input = page.locator('.composer-input');
  await input.pressSequentially('/or');
  await page.getByRole('option', { name: '/order NUMBER Where an order is · Clerk' }).waitFor();
  await page.getByRole('option', { name: '/help' }).waitFor({ state: 'detached' });
  await input.press('Enter');
  await input.pressSequentially('7');
  await input.press('Enter');
  await phone.hears('/order 7');
  await input.pressSequentially('/help');
  await page.getByRole('option', { name: '/help', selected: false }).waitFor();
  await input.press('Enter');
  await phone.hears('/help');
  assert.equal(await page.getByRole('option').count(), 0);

  await phone.page.locator('.composer-input').fill('/');
  const weather = phone.page.getByRole('option', { name: '/날씨' });
  await weather.waitFor();
  await checkView(phone, 'commands-phone-ko', PHONE);
  await weather.tap();
  assert.equal(await phone.page.locator('.composer-input').inputValue(), '/날씨 ');
  assert.deepEqual([...minji.problems, ...phone.problems], []);
});

test('a press that is refused says why', async () => {
  await scene.host.post(`rooms/${room}/archive`);
  await minji.page.getByRole('button', { name: 'Ship it' }).click();
  await minji.page.locator('#toasts').getByText('This room is archived and read-only.').waitFor();
});
