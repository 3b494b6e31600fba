// Notifications while the page is open, the inbox, and their settings.

import assert from 'node:assert/strict';
import { signedUp } from './api.mjs';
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
/** Notes stay however slow this machine is. */
const keepNotes = ({ page }) =>
  page.evaluate(() => {
    const { setTimeout: later } = window;
    window.setTimeout = (run, delay_ms, ...rest) => (delay_ms === 7_000 ? 0 : later(run, delay_ms, ...rest));
  });
const openInbox = async ({ page }) => {
  await page.locator('[data-do=inbox]').click();
  await page.locator('[data-do=inbox-entry], .paged:empty').first().waitFor({ state: 'attached' });
};

test('a mention in another room is shown at once, and a click leads to it', async () => {
  await haru.openRoom(ROOM);
  await haru.page.mouse.move(600, 300);
  await keepNotes(haru);
  await until('it wants notifications', async () => (await guest.get('me/notifications')).device === 'page');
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
  const say = (cid, text, more) => host.post(`rooms/${rooms[1]}/messages`, { cid, text, ...more });
  const entries = haru.page.locator('.panel [data-do=inbox-entry]');
  const mentions = { users: [id('haru')] };
  await say('c', 'come', { mentions });
  await openInbox(haru);
  await entries.getByText('come').waitFor();
  const { seq } = await say('d', 'the door code is 4711', { mentions });
  await entries.getByText('4711').waitFor();
  await host.delete(`rooms/${rooms[1]}/messages/${seq}`);
  await entries.getByText('come').waitFor();
  await haru.page.getByText('4711').first().waitFor({ state: 'detached' });
  await checkView(haru, 'inbox-ko');

  await haru.page.locator('[data-tab=all]').press('ArrowLeft');
  await haru.page.locator('#inbox-list[aria-labelledby=inbox-threads]').getByText('새로운 소식이 없어요').waitFor();
  await haru.page.locator('[data-tab=unread]').click();
  await entries.filter({ hasText: OTHER }).click();
  await haru.hears('come');
  await entries.waitFor({ state: 'detached' });
  await haru.page.locator('[data-do=close-panel]').click();
});

test('notes come one at a time, not for what the list shows, and go when their room is opened', async () => {
  const phone = await personAt(browser, url, { phone: true, token: host.token });
  const say = (room, cid, text, more) => guest.post(`rooms/${rooms[room]}/messages`, { cid, text, ...more });
  const mentions = { users: [id('minji')] };
  await phone.page.locator('.room-item').first().waitFor();
  await until('it wants notifications', async () => (await host.get('me/notifications')).device === 'page');
  await keepNotes(phone);
  await phone.page.evaluate(() => {
    window.notes = [];
    const seen = () =>
      window.notes.push([...document.querySelectorAll('.note-text > span')].map((el) => el.textContent));
    new MutationObserver(seen).observe(document.querySelector('#toasts'), { childList: true });
  });
  await say(0, 'n1', 'plain');
  await say(0, 'n2', 'see you', { mentions });
  await note(phone).getByText('see you', { exact: true }).waitFor();
  assert.equal(await note(phone).locator('.badge').textContent(), '2');
  await phone.shot('notification-phone-en');
  await say(1, 'n3', 'and here', { mentions });
  await note(phone).getByText('and here').waitFor();
  assert.deepEqual(
    (await phone.page.evaluate(() => window.notes)).filter((shown) => shown.length > 0),
    [['see you'], ['and here']],
  );
  await phone.page.locator(`.room-item[data-room="${rooms[1]}"]`).dispatchEvent('click');
  await note(phone).waitFor({ state: 'detached' });
  await phone.context.close();
});

test('all notifications can be paused, and the page says that the server has no web push', async () => {
  await openInbox(haru);
  await haru.page.locator('.panel [data-do=pause]').click();
  await haru.page.locator('[data-do=pause-hour]').click();
  await haru.page.locator('.paused').getByText('까지 알림을 꺼 뒀어요').waitFor();
  assert.ok((await guest.get('me/notifications')).paused_until_ms > 0);
  await haru.shot('paused-ko');
  await haru.page.locator('[data-do=resume-notifications]').click();
  await haru.page.locator('.paused').waitFor({ state: 'hidden' });
  assert.equal((await guest.get('me/notifications')).paused_until_ms, undefined);
  await haru.page.locator('.inbox-actions .icon-button').click();
  await haru.page.getByText('이 서버에는 웹 푸시가 없어서').waitFor();
  await haru.closeDialogs();
  await haru.page.locator('[data-do=close-panel]').click();
});

test('the page asks for the permission after the first message, not at the login', async () => {
  const newcomer = await signedUp(url, id('sol'), 'Sol');
  await newcomer.post('rooms', { kind: 'group', title: 'Mine', members: [] });
  const sol = await personAt(browser, url, { token: newcomer.token });
  // Browsers deny notifications in profiles that are thrown away.
  await sol.page.addInitScript(() => Object.defineProperty(Notification, 'permission', { value: 'default' }));
  await sol.page.reload();
  await sol.openRoom('Mine');
  await sol.page.locator('.composer-input').waitFor();
  assert.ok(await sol.page.locator('.ask').isHidden());
  await sol.say('hello');
  await sol.page.locator('.ask').getByText('in another window').waitFor();
  await sol.shot('ask-en');
  await sol.page.locator('[data-do=not-now]').click();
  await sol.page.locator('.ask').waitFor({ state: 'hidden' });
  await sol.context.close();
});

test('settings are kept, and quiet hours can be switched off again', async () => {
  const phone = await personAt(browser, url, { phone: true, token: host.token });
  const settings = () => host.get('me/notifications');
  const open = async () => {
    await phone.page.locator('[data-do=account]').click();
    await phone.page.locator('[data-do=notifications]').click();
    await phone.page.locator('input[name=show]').first().waitFor();
  };
  // Before it is connected the page does not know that the server has notifications.
  await phone.page.locator('.room-item').first().waitFor();
  await open();
  await phone.page.locator('input[name=show][value=sender]').check();
  await phone.page.locator('input[name=notify][value=mentions]').check();
  await phone.page.locator('[data-do=quiet-hours]').check();
  await until('they are kept', async () => {
    const { show, notify, quiet_hours } = await settings();
    return show === 'sender' && notify === 'mentions' && quiet_hours?.time_zone === 'Asia/Seoul';
  });
  await checkView(phone, 'notification-settings-en', { phone: true });
  await phone.closeDialogs();
  await open();
  assert.ok(await phone.page.locator('input[name=show][value=sender]').isChecked());
  await phone.page.locator('[data-do=quiet-hours]').uncheck();
  await until('they are off', async () => !(await settings()).quiet_hours);
  await phone.context.close();
});

test('the sound plays only with a note', async () => {
  const { page } = minji;
  await minji.openRoom(ROOM);
  await keepNotes(minji);
  await until('it wants notifications', async () => (await host.get('me/notifications')).device === 'page');
  await page.evaluate(() => {
    const { send } = WebSocket.prototype;
    const { start } = OscillatorNode.prototype;
    window.seen = { shown: '', tones: 0 };
    WebSocket.prototype.send = function (frame) {
      if (frame.includes('notification_shown')) window.seen.shown += frame;
      return send.call(this, frame);
    };
    OscillatorNode.prototype.start = function (at_s) {
      window.seen.tones += 1;
      return start.call(this, at_s);
    };
  });
  const { room } = await guest.post('rooms', { kind: 'open', title: `Porch ${run}` });
  await host.post(`rooms/${room}/join`, {});
  await host.patch(`rooms/${room}/my`, { notify: 'all' });
  await guest.post(`rooms/${room}/messages`, { cid: 'plain', text: 'the list shows it' });
  await until('the page has it', () => page.evaluate((room) => window.seen.shown.includes(room), room));
  assert.equal(await page.evaluate(() => window.seen.tones), 0);
  await guest.post(`rooms/${room}/messages`, { cid: 'named', text: 'ring', mentions: { users: [id('minji')] } });
  await note(minji).getByText('Porch').waitFor();
  await until('it sounds', () => page.evaluate(() => window.seen.tones > 0));
  await page.locator('[data-do=close-note]').click();
});

test("an open room begins with mentions, follows the account's choice, and its bell overrides that", async () => {
  const { page } = minji;
  const { room } = await host.post('rooms', { kind: 'open', title: `Square ${run}` });
  await minji.openRoom(`Square ${run}`);
  const bell = (words) => page.getByRole('button', { name: `Notify me about: ${words}` });
  const choose = async (value, isKept) => {
    await page.locator(`input[name=notify][value=${value}]`).check();
    await until('it is kept', isKept);
    await minji.shot(`notify-${value}-en`);
    await minji.closeDialogs();
  };
  const my = async () => (await host.get(`rooms/${room}`)).my;
  await bell('Mentions and replies').waitFor();
  assert.equal((await guest.get('me/notifications')).notify, 'groups');
  await host.patch('me/notifications', { notify: 'nothing' });
  await bell('Nothing').click();
  await choose('all', async () => (await my()).notify_all);
  await bell('All messages').click();
  await choose('mentions', async () => (await my()).notify === 'mentions');
  await bell('Mentions and replies').click();
  await choose('account', async () => !(await my()).notify);
  await bell('Nothing').waitFor();
});

test('neither page logged an error', () => {
  assert.deepEqual([minji.problems, haru.problems], [[], []]);
});
