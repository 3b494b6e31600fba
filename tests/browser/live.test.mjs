// Messages that are written live.

import assert from 'node:assert/strict';
import { botIn, fill } from './api.mjs';
import { after, before, test } from './harness.mjs';
import { checkView } from './layout-checks.mjs';
import { focused, personAt, until } from './person.mjs';
import { openForBoth, startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
const TITLE = `Desk ${run}`;
const IDLE_MS = 5_000;
let scene;
let minji;
let bot;
let messages;

before(async () => {
  // The headless shell places text at other fractions of a pixel, and these tests compare positions exactly.
  scene = await startTwoPeople({ id, titles: [TITLE], settings: [`limits.live_idle_ms=${IDLE_MS}`], whole: true });
  ({ minji } = scene);
  messages = `rooms/${scene.rooms[0]}/messages`;
  bot = await botIn(scene.url, scene.host, scene.rooms[0], id('helper'), 'Helper');
  await openForBoth([minji], TITLE);
  await fill(scene.host, scene.rooms[0], 40, (n) => `earlier ${n}`);
  await minji.hears('earlier 40');
  // The bot's first message would bring this line a moment later, which moves all rows below it by a fraction of a pixel.
  await bot.post(`rooms/${scene.rooms[0]}/read`, { seq: await seqOf('earlier 40') });
  await minji.rowOf('earlier 40').locator('.receipts').waitFor();
});
after(() => scene?.end());

const seqOf = async (text) => Number(await minji.rowOf(text).getAttribute('data-seq'));

/** The bot opens a message, and keeps it open until `finish` or `leave`. */
async function answer(t, cid, more = {}) {
  const { seq } = await bot.post(messages, { cid, text: '', live: true, ...more });
  let offset = 0;
  async function append(text) {
    const appended = await bot.post(`${messages}/${seq}/parts`, { offset, text });
    offset += Buffer.byteLength(text);
    return appended;
  }
  const alive = setInterval(() => append('').catch(() => {}), IDLE_MS / 10);
  const leave = () => clearInterval(alive);
  t.after(leave);
  return {
    append,
    leave,
    finish: (text = '', end = {}) => bot.post(`${messages}/${seq}/finish`, { offset, text, ...end }).finally(leave),
    row: ({ page }, within = '.room-column') => page.locator(`${within} .message[data-seq="${seq}"]`),
  };
}

const announced = ({ page }) => page.locator('.timeline > [aria-live=polite]').textContent();
const below = ({ page }) => page.locator('.scroll').evaluate((el) => el.scrollHeight - el.scrollTop - el.clientHeight);
const LINES = Array.from({ length: 25 }, (_, n) => `\nline ${n}`).join('');

test('a message grows in place, keeps its size at the end, and is read out once', async (t) => {
  const live = await answer(t, 'grows');
  const row = live.row(minji);
  await row.getByText('Writing…').waitFor();
  await live.append('안녕하세요, ');
  await row.getByText('안녕하세요,').waitFor();
  await row.locator('.bubble p').evaluate((el) => getSelection().setBaseAndExtent(el.firstChild, 0, el.firstChild, 2));
  await row.locator('[data-do=stop]').focus();
  await live.append(`**Minji**${LINES}`);
  await row.getByText('line 24').waitFor();
  assert.equal(await minji.page.evaluate(() => getSelection().toString()), '안녕');
  assert.ok(await focused(minji, '[data-do=stop]'));
  assert.ok((await below(minji)) <= 1, 'the end stays in view');
  assert.doesNotMatch(await announced(minji), /Helper/);

  const box = await row.locator('.bubble').boundingBox();
  await live.finish();
  await row.locator('[data-do=stop]').waitFor({ state: 'detached' });
  assert.deepEqual(await row.locator('.bubble').boundingBox(), box);
  assert.equal(await row.getByText('edited').count(), 0);
  assert.match(await announced(minji), /^Helper: 안녕하세요, Minji.*line 24$/s);
});

test('who scrolls up, even a little, keeps their place', async (t) => {
  const live = await answer(t, 'scrolls');
  await live.append('first');
  const row = live.row(minji);
  await row.getByText('first').waitFor();
  await minji.page.locator('.scroll').evaluate((el) => el.scrollBy(0, -10));
  await minji.page.locator('[data-do=jump]').waitFor();
  const { y } = await row.boundingBox();
  await live.append(LINES);
  await row.getByText('line 24').waitFor();
  assert.equal((await row.boundingBox()).y, y);
  await live.finish();
  await minji.page.locator('[data-do=jump]').click();
});

test('who has scrolled up a little keeps their place when a message above the view grows', async (t) => {
  const live = await answer(t, 'above');
  await live.append('first');
  const row = live.row(minji);
  await row.getByText('first').waitFor();
  await minji.page.locator('.scroll').evaluate((el) => el.scrollBy(0, -10));
  await minji.page.locator('[data-do=jump]').waitFor();
  await scene.host.post(`${messages}/${await seqOf('earlier 40')}/reactions`, { emoji: '👍' });
  await minji.rowOf('earlier 40').locator('.reaction').first().waitFor();
  await minji.painted();
  assert.ok(await minji.page.locator('[data-do=jump]').isVisible(), 'the view does not follow the end again');
  const { y } = await row.boundingBox();
  await live.append(LINES);
  await row.getByText('line 24').waitFor();
  assert.equal((await row.boundingBox()).y, y);
  await live.finish();
  await minji.page.locator('[data-do=jump]').click();
});

test('who comes in the middle, on a phone, sees what is there but no spoiler, and stops it', async (t) => {
  const live = await answer(t, 'late', { stop_by: [id('haru')] });
  await live.append('범인은 ||집사');
  const look = { phone: true, locale: 'ko-KR', token: scene.guest.token };
  const phone = await personAt(scene.browser, scene.url, look);
  t.after(() => phone.context.close());
  await phone.openRoom(TITLE);
  const row = live.row(phone);
  await row.locator('.spoiler.covered').waitFor();
  await live.append('예요|| 왜냐하면 ||열쇠');
  await row.getByText('왜냐하면').waitFor();
  await row.scrollIntoViewIfNeeded();
  await checkView(phone, 'live-writing-phone-ko', look);

  await row.getByRole('button', { name: '이 메시지 멈추기' }).tap();
  await until('the bot learns it', async () => (await live.append('')).stop_asked);
  await live.finish();
  await row.getByText('중간에 멈췄어요').waitFor();
  assert.doesNotMatch(await phone.page.locator('#app').textContent(), /집사|열쇠/);
  await phone.shot('live-stopped-phone-ko');
  assert.deepEqual(phone.problems, []);
});

test('a member is not offered to stop the answer to somebody else', async (t) => {
  const live = await answer(t, 'theirs', { stop_by: [id('minji')] });
  const guest = await personAt(scene.browser, scene.url, { token: scene.guest.token });
  t.after(() => guest.context.close());
  await guest.openRoom(TITLE);
  await live.row(guest).waitFor();
  await live.row(minji).locator('[data-do=stop]').waitFor();
  assert.equal(await live.row(guest).locator('[data-do=stop]').count(), 0);
  await live.finish('Done.');
});

test('a message that failed says so, in place of its text if it has none', async (t) => {
  for (const text of ['', 'The first half']) {
    const live = await answer(t, `fails-${text.length}`);
    await live.finish(text, { failed: true });
    const note = live.row(minji).locator(text ? '.live-end' : '.bubble');
    await note.getByText('This message failed').waitFor();
  }
});

test('an answer is unread for who saw only its opening, until its end is shown', async (t) => {
  const { page } = minji;
  const my = async () => (await scene.host.get(`rooms/${scene.rooms[0]}`)).my;
  await scene.host.post('rooms', { kind: 'group', title: `Other ${run}` });
  const live = await answer(t, 'away');
  await live.row(minji).getByText('Writing…').waitFor();
  await minji.openRoom(`Other ${run}`);
  await live.finish('It is on its way.');
  await page.locator('.room-item', { hasText: TITLE }).locator('.badge').waitFor();
  assert.equal((await my()).unread, 1);
  await minji.openRoom(TITLE);
  await minji.hears('It is on its way.');
  await page.locator('.divider').waitFor();
  await until('it is read', async () => (await my()).unread === 0);
});

test('a reply grows in its thread, and is marked when its sender goes away', async (t) => {
  const { seq } = await scene.host.post(messages, { cid: 'question', text: 'Where is my order?' });
  const live = await answer(t, 'reply', { thread: seq });
  await live.append('It left');
  await minji.rowOf('Where is my order?').locator('[data-do=open-thread]').click();
  const row = live.row(minji, '.thread');
  await row.getByText('It left').waitFor();
  await live.append(' the depot');
  await row.getByText('It left the depot').waitFor();
  live.leave();
  await row.getByText('The sender didn’t finish this message').waitFor();
  await row.getByText('It left the depot').waitFor();
  await minji.shot('live-abandoned-en');
  assert.deepEqual(minji.problems, []);
});

test('a mention notifies once, with the whole text', async (t) => {
  const { page } = scene.haru;
  const live = await answer(t, 'mention', { mentions: { users: [id('haru')] } });
  await live.append(`@${id('haru')} your parcel`);
  await live.row(minji).getByText('your parcel').waitFor();
  const entries = async () => (await scene.guest.get('me/inbox')).entries.filter(({ reason }) => reason === 'mention');
  assert.deepEqual(await entries(), []);
  await live.finish(' has arrived');
  await page.locator('.note').filter({ hasText: 'your parcel has arrived' }).waitFor();
  assert.equal((await entries()).length, 1);
});
