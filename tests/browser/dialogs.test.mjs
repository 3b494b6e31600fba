// Dialogs create once, save what they show, close with Back, and drop nothing typed without asking.

import assert from 'node:assert/strict';
import { startWithAdmin } from './account-setup.mjs';
import { PASSWORD, signedUp, uploaded } from './api.mjs';
import { after, before, describe, test } from './harness.mjs';
import { fits } from './layout-checks.mjs';
import { LONG_NAMES } from './layouts/looks.mjs';
import { SIGN_UP_UNSET } from './node.mjs';
import { until } from './person.mjs';
import { picture } from './samples.mjs';

let site;
let admin;
let haru;
let yard;
let kitchen;
let minji;
let page;
/** The operation whose next response is lost with the connection, or null. */
let toLose = null;

before(async () => {
  site = await startWithAdmin(['limits.requests_per_minute=0'], SIGN_UP_UNSET);
  ({ admin } = site);
  await admin.patch('community', { sign_up: 'open' });
  haru = await site.signUp('haru');
  ({ room: yard } = await admin.post('rooms', { kind: 'open', title: 'Yard' }));
  ({ room: kitchen } = await admin.post('rooms', { kind: 'group', title: 'Kitchen' }));
  await admin.patch(`rooms/${yard}`, { features: { preview: true } });
  await haru.post(`rooms/${yard}/join`);
  const { type, file } = await uploaded(haru, site.node.url, yard, picture('yard.png'));
  await haru.post(`rooms/${yard}/messages`, { cid: 'photo', text: 'a photo', content: { type, file } });
  minji = await site.open('/livez', admin);
  ({ page } = minji);
  await page.routeWebSocket(/v1\/ws/, loseResponses);
  await page.goto(site.node.url);
});
after(() => site?.stop());

function loseResponses(socket) {
  const server = socket.connectToServer();
  const parts = (frame) => frame.trim().split('\n').map(JSON.parse);
  let lost = null;
  socket.onMessage((frame) => {
    lost ??= parts(frame).find((request) => toLose !== null && toLose in request)?.id ?? null;
    server.send(frame);
  });
  server.onMessage((frame) => {
    if (lost === null) return socket.send(frame);
    if (!parts(frame).some(({ id }) => id === lost)) return;
    toLose = null;
    void socket.close();
  });
}

const submit = (within = minji.dialog()) => within.locator('[type=submit]:visible').last().click();
const fill = (name, text) => minji.dialog().locator(`[name=${name}]`).first().fill(text);
const dialogs = (count, on = page) =>
  until(`${count} dialogs`, async () => (await on.locator('dialog').count()) === count);
const isIn = (title, on = page) => on.locator('.room-head h1').getByText(title).waitFor();

/** Each test begins in the yard, which was opened after the kitchen. */
async function start() {
  toLose = null;
  await minji.closeDialogs();
  for (const title of ['Kitchen', 'Yard']) await minji.openRoom(title);
  await isIn('Yard');
}

describe('a second press after a lost response', () => {
  async function pressTwice(operation) {
    const form = await minji.dialog().locator('form').last().elementHandle();
    const isDone = () => form.evaluate((el) => el.querySelector('[aria-disabled]') === null);
    const hasFailed = () => form.evaluate((el) => el.querySelector(':scope > .problem').textContent !== '');
    toLose = operation;
    await submit();
    await until('the dialog says that it has failed', hasFailed);
    assert.equal(toLose, null);
    await until('a press succeeds', async () => {
      await submit();
      await until('the press is over', isDone);
      return !(await hasFailed());
    });
  }
  const listed = (path, name) => async () => (await admin.get(path()))[name];
  const inSettings = (what) => minji.roomAction('settings').then(() => minji.press(what));
  const inBots = (what) =>
    minji
      .openAccount('security')
      .then(() => page.locator('dialog summary', { hasText: 'bots' }).click())
      .then(() => minji.press(what));
  const rooms = listed(() => 'rooms', 'rooms');
  const links = listed(() => `rooms/${yard}/links`, 'links');

  async function newRoom(kind, ...presses) {
    for (const what of ['new-room', ...presses]) await minji.press(what);
    await minji.dialog().locator(`[name=kind][value=${kind}]`).check();
    await fill('title', 'Porch');
  }

  /** What is created, its operation, the way to its form, and all that exist. */
  const CREATIONS = [
    ['group', 'create_room', () => newRoom('group'), rooms],
    ['group with the title of another', 'create_room', () => newRoom('group'), rooms],
    ['open room', 'create_room', () => newRoom('open'), rooms],
    ['secret group', 'create_room', () => newRoom('group', 'new-secret'), rooms],
    ['invite link', 'create_link', () => inSettings('create-link'), links],
    ['watch link', 'create_watch_link', () => inSettings('create-watch-link'), links],
    [
      'webhook',
      'create_webhook',
      () => inSettings('create-webhook').then(() => fill('display_name', 'Builds')),
      listed(() => `rooms/${yard}/webhooks`, 'webhooks'),
    ],
    [
      'bot',
      'create_bot',
      () => inBots('create-bot').then(() => fill('user', 'robot')),
      listed(() => 'me/bots', 'bots'),
    ],
    ['token', 'create_bot_token', () => inBots('bot-tokens'), listed(() => 'me/bots/robot/tokens', 'tokens')],
    ['report', 'report', () => minji.act('a photo', 'report'), listed(() => 'reports', 'reports')],
    [
      'poll',
      'send',
      async () => {
        await minji.press('new-poll');
        await fill('question', 'Lunch?');
        for (const [at, answer] of ['Rice', 'Soup'].entries()) await page.locator('[name=answer]').nth(at).fill(answer);
      },
      async () => (await admin.get(`rooms/${yard}/messages`)).events.filter(({ text }) => text === 'Lunch?'),
    ],
  ];

  async function createsOne(operation, open, all) {
    await start();
    const { length } = await all();
    await open();
    await pressTwice(operation);
    assert.equal((await all()).length, length + 1);
  }

  for (const [what, ...steps] of CREATIONS) test(`creates one ${what}`, () => createsOne(...steps));

  test('creates one invitation, and a further press the next', async (t) => {
    await admin.patch('community', { sign_up: 'invited' });
    t.after(() => admin.patch('community', { sign_up: 'open' }));
    const all = listed(() => 'sign-up/invitations', 'invitations');
    await createsOne('invite_to_sign_up', () => minji.openAccount('staff').then(() => minji.press('invitations')), all);
    await submit();
    await until('there are two', async () => (await all()).length === 2);
  });
});

describe('what is shown is saved', () => {
  const saved = () => minji.dialog().locator('.toast').waitFor();
  const formWith = (name) => minji.dialog().locator('form', { has: page.locator(`[name=${name}]`) });

  test('quiet hours keep their time zone, until the user chooses that of the device', async () => {
    const quiet_hours = { from: '22:00', to: '07:00', time_zone: 'Europe/Lisbon' };
    const stored = async () => (await admin.get('me/notifications')).quiet_hours;
    await admin.patch('me/notifications', { quiet_hours });
    await start();
    await minji.openAccount();
    await minji.press('notifications');
    await fill('to', '08:00');
    await minji.shot('quiet-hours');
    await submit();
    await saved();
    assert.deepEqual(await stored(), { ...quiet_hours, to: '08:00' });
    await minji.dialog().locator('[name=time_zone]').selectOption('Asia/Seoul');
    await submit();
    await until('it has the other zone', async () => (await stored()).time_zone === 'Asia/Seoul');
  });

  test('a status keeps its end when its words change', async () => {
    const { status } = await admin.patch('me/presence', { status: { text: 'Lunch', for_ms: 3_600_000 } });
    await start();
    await minji.openAccount();
    await fill('status_text', 'Long lunch');
    await submit(formWith('status_text'));
    await saved();
    assert.deepEqual((await admin.patch('me/presence', { state: 'online' })).status, { ...status, text: 'Long lunch' });
  });

  test('the settings of a room show what another admin has changed, and a second Save leaves it', async () => {
    await start();
    await minji.roomAction('settings');
    await admin.patch(`rooms/${yard}`, { slow_mode_s: 5, features: { typing: false } });
    for (const places of [70, 80]) {
      await fill('places_max', `${places}`);
      await submit(formWith('places_max'));
      await until('it is saved', async () => (await admin.get(`rooms/${yard}`)).places_max === places);
      await formWith('places_max').locator('[type=submit]:not([aria-disabled])').waitFor();
    }
    const { slow_mode_s, features } = await admin.get(`rooms/${yard}`);
    assert.deepEqual([slow_mode_s, features.typing], [5, false]);
    assert.equal(await page.locator('[name=slow_mode_s]').inputValue(), '5');
    assert.equal(await page.locator('[name=typing]').isChecked(), false);
  });

  test('the switch of this device stays on if turning it off has failed', async () => {
    await start();
    await minji.openAccount();
    await minji.press('notifications');
    toLose = 'unsubscribe';
    await minji.press('notify-device');
    await page.locator('.switch-row .problem:visible').waitFor();
    await page.keyboard.press('Escape');
    await minji.press('notifications');
    assert.equal(await page.locator('[data-do=notify-device]').isChecked(), true);
  });
});

describe('Back', () => {
  const OVERLAYS = {
    'a photo': () => page.locator('.message .picture').click(),
    'a menu': () => minji.press('room-title'),
    'the emoji picker': () => minji.press('emoji'),
    'a dialog from a menu': () => minji.roomAction('settings'),
  };
  for (const [what, open] of Object.entries(OVERLAYS))
    test(`closes ${what}, and only then leaves the room`, async () => {
      await start();
      await open();
      await dialogs(1);
      await page.goBack();
      await dialogs(0);
      assert.equal(new URL(page.url()).hash, `#${yard}`);
      await page.goBack();
      await isIn('Kitchen');
    });

  test('closes one dialog after the other, and passes over those that are closed, as Forward does', async () => {
    await start();
    await minji.roomAction('settings');
    await minji.press('create-link');
    await page.goBack();
    await dialogs(1);
    await minji.press('create-link');
    await minji.closeDialogs();
    await minji.openRoom('Kitchen');
    for (const [move, title] of [
      ['goBack', 'Yard'],
      ['goBack', 'Kitchen'],
      ['goForward', 'Yard'],
      ['goForward', 'Kitchen'],
    ]) {
      await page[move]();
      await isIn(title);
    }
  });

  const WAYS_OUT = {
    Back: () => page.goBack(),
    Escape: () => page.keyboard.press('Escape'),
    'a press beside it': () => page.mouse.click(5, 5),
    'the Back key of a phone': () => minji.dialog().evaluate((el) => el.requestClose()),
  };
  for (const [way, leave] of Object.entries(WAYS_OUT))
    test(`a dialog asks before what was typed is lost by ${way}`, async () => {
      await start();
      await minji.press('new-poll');
      await fill('question', 'Where shall we meet?');
      await leave();
      await dialogs(2);
      await minji.shot('discard');
      await leave();
      await dialogs(1);
      assert.equal(await page.locator('[name=question]').inputValue(), 'Where shall we meet?');
      await leave();
      await minji.press('discard');
      await dialogs(0);
      assert.equal(new URL(page.url()).hash, `#${yard}`);
    });

  test('on a phone the arrow leads to the list after a menu, and Back then leaves the page', async () => {
    const phone = await site.open('/livez', await site.logIn('minji'), { phone: true });
    await phone.page.goto(site.node.url);
    await phone.openRoom('Kitchen');
    await phone.roomAction('settings');
    await phone.closeDialogs();
    await phone.page.locator('.room-head .back').click();
    await until('the list has its step back', () => new URL(phone.page.url()).hash === '');
    await phone.page.goBack();
    await phone.page.waitForURL(/livez/);
    await phone.leave();
  });

  test('closes a dialog of the staff page', async () => {
    const staff = await site.open('/staff#users', admin);
    await staff.page.locator('[data-user=haru] a').click();
    await staff.press('set-role');
    await staff.page.goBack();
    await dialogs(0, staff.page);
    assert.equal(new URL(staff.page.url()).hash, '#users/haru');
    await staff.page.goBack();
    await staff.page.locator('[data-user=haru] a').waitFor();
    await staff.leave();
  });
});

describe('on a phone', () => {
  let phone;
  let porch;
  let owner;
  before(async () => {
    owner = await signedUp(site.node.url, 'alexandria', LONG_NAMES.english.replace(/\W/g, ''));
    ({ room: porch } = await owner.post('rooms', { kind: 'group', title: 'Porch' }));
    const content = { type: 'poll', answers: ['Rice', 'Soup', 'Noodles'] };
    const { seq } = await owner.post(`rooms/${porch}/messages`, { cid: 'poll', text: 'Lunch?', content });
    await owner.post(`rooms/${porch}/messages/${seq}/pin`);
    phone = await site.open(`/#${porch}`, owner, { phone: true, locale: 'ko-KR' });
  });

  /** The texts of the `controls` on which the topmost `cover` lies. */
  async function under(cover, controls) {
    await phone.page.locator(`${controls}:visible`).first().waitFor();
    const box = await phone.page.locator(cover).last().boundingBox();
    function covered(all, { x, y, width, height }) {
      const overlaps = ({ left, right, top, bottom }) =>
        left < x + width && right > x && top < y + height && bottom > y;
      return all.filter((el) => overlaps(el.getBoundingClientRect())).map((el) => el.ariaLabel ?? el.textContent);
    }
    return phone.page.locator(`${controls}:visible`).evaluateAll(covered, box);
  }
  const showToast = () =>
    phone.page.evaluate(() => {
      const innerText =
        'A toast that is as wide as the screen lets it be, and that takes at least three lines in a room there.';
      const toast = Object.assign(document.createElement('div'), { className: 'toast', innerText });
      [...document.querySelectorAll('.toasts')].at(-1).replaceChildren(toast);
    });

  test('a long name ends before "Unpin"', async () => {
    await phone.press('pins');
    const link = phone.page.locator('.panel .message-link');
    await link.locator('small', { hasText: 'Alexandria' }).waitFor();
    assert.equal(await link.evaluate((el) => el.scrollWidth - el.clientWidth), 0);
    await phone.shot('pins-long-name');
    await phone.closePanel();
  });

  test('a toast of three lines lies neither on a poll nor on the controls of a sheet', async () => {
    await showToast();
    assert.deepEqual(await under('.toast', '.poll-answer'), []);
    await phone.shot('toast-in-room');
    await phone.roomAction('invite');
    await showToast();
    assert.deepEqual(await under('.toast', 'dialog :is(button, input)'), []);
    await phone.shot('toast-in-sheet');
    await phone.closeDialogs();
  });

  test('a name without spaces stays on the screen above its message', async () => {
    const other = await signedUp(site.node.url, 'namgung', '남궁아름드리나무그늘아래에서쉬어가는사람입니다반갑습니다');
    await owner.post(`rooms/${porch}/invite`, { user: 'namgung' });
    await other.post(`rooms/${porch}/join`);
    await other.post(`rooms/${porch}/messages`, { cid: 'hello', text: 'hello' });
    await phone.rowOf('hello').getByText('남궁').first().waitFor();
    await fits(phone);
  });

  test('a notification does not lie on "Invite" above the members', async () => {
    await phone.openMembers();
    await site.logIn('alexandria', { device: 'Firefox on the laptop in the library' });
    assert.deepEqual(await under('.note', '.people [data-do=invite]'), []);
    await phone.shot('note-over-members');
    await phone.leave();
  });
});

test('whoever signs up and is brought into one room finds it open', async () => {
  await admin.post(`default-rooms/${kitchen}`, { on: true });
  const sora = await site.open('/');
  await sora.page.getByRole('tab').nth(1).click();
  await sora.enter({ user: 'sora', password: PASSWORD });
  await isIn('Kitchen', sora.page);
  await sora.leave();
});
