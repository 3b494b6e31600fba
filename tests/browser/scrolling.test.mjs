// Positions in a room: it opens at the first unread message, its header stays in view, and scrolling keeps its place.

import assert from 'node:assert/strict';
import { after, before, test } from './harness.mjs';
import { stands } from './layout-checks.mjs';
import { personAt, until } from './person.mjs';
import { startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
const ROOM = `Bench ${run}`;
const OTHER = `Kitchen ${run}`;
let node;
let browser;
let haru;
let host;
let guest;
let room;
let end;

before(async () => {
  ({
    node,
    browser,
    haru,
    host,
    guest,
    rooms: [room],
    end,
  } = await startTwoPeople({ id, titles: [ROOM, OTHER] }));
  await haru.page.locator('.room-item').first().waitFor();
});

after(() => end?.());

let said = 0;
/** Sends one message, then many more in any order. The first one is where the reader should start. */
async function night(count) {
  const say = (text) => host.post(`rooms/${room}/messages`, { cid: `night-${said++}`, text });
  const first = `first of ${count}`;
  await say(first);
  for (let left = count - 1; left > 0; left -= 25)
    await Promise.all(Array.from({ length: Math.min(25, left) }, () => say(`${said} of the night`)));
  return first;
}

/** Waits until the list counts a night. A room that opens with only a few of its messages would follow the others. */
const counted = (person, count) =>
  until(`the list counts ${count}`, async () => {
    const [badge] = await person.page
      .locator('.room-item')
      .filter({ hasText: ROOM })
      .locator('.badge')
      .evaluateAll((all) => all.map((el) => el.ariaLabel));
    return Number(badge?.match(/\d+/)?.[0]) >= Math.min(count, 99);
  });

const scroll = (person) => person.page.locator('.room-column .scroll');

/** The line "New messages" is in view, right above this message. */
async function opensAt(person, text) {
  const row = person.page.locator('.room-column .divider + .message').filter({ hasText: text });
  await row.waitFor();
  await until(`"${text}" is in sight and stays there`, () =>
    row.evaluate((el) => {
      const { top, bottom } = el.closest('.scroll').getBoundingClientRect();
      return (
        el.previousElementSibling.getBoundingClientRect().top >= top && el.getBoundingClientRect().bottom <= bottom
      );
    }),
  );
}

/** Reads to the end and waits until the server knows. */
async function readAll(person) {
  await person.page.locator('[data-do=jump]').click();
  await until(
    'all is read',
    async () => (await person.page.locator('.room-item').filter({ hasText: ROOM }).locator('.badge').count()) === 0,
  );
}

test('the header of the room stays in view, wherever the focus goes', async () => {
  await night(60);
  const { seq } = await host.post(`rooms/${room}/messages`, {
    cid: 'question',
    text: 'Who brings the tea?',
    mentions: { users: [id('haru')] },
  });
  await host.post(`rooms/${room}/messages`, { cid: 'answer', text: 'I do', reply: seq });
  // A mention reaches its user after the answer, and the page loads their list once.
  await until('the mention is listed', async () => (await guest.get('me/mentions')).mentions.length === 1);
  await counted(haru, 60);
  await haru.openRoom(ROOM);
  await readAll(haru);
  await haru.page.locator('.room-column .composer-input').press('ArrowUp');
  await until('the newest message has the focus', () =>
    haru.page.evaluate(() => document.activeElement.textContent.includes('I do')),
  );
  await stands(haru);
  await haru.rowOf('I do').locator('.quote').click();
  await stands(haru);
  await haru.page.locator('[data-do=inbox]').click();
  await haru.page.locator('[data-tab=mentions]').click();
  await haru.page.locator('.panel [data-do=go-to]').click();
  await until('the message has the focus', () =>
    haru.page.evaluate(() => document.activeElement.textContent.includes('tea?')),
  );
  await stands(haru);
  assert.ok(await haru.page.locator('.room-head').evaluate((el) => el.getBoundingClientRect().top === 0));
  await haru.page.locator('[data-do=close-panel]').click();
});

test('a room opens at the first unread message, however many there are', async () => {
  for (const [count, reload] of [
    [30, true],
    [150, true],
    [250, false],
    [250, true],
    [2_000, false],
  ]) {
    await haru.openRoom(OTHER);
    await haru.page.locator('.room-head h1').getByText(OTHER).waitFor();
    if (reload) await haru.page.reload();
    // The browser keeps the list of rooms, but not the members: they come after the server's list.
    await haru.openMembers();
    const first = await night(count);
    await counted(haru, count);
    await haru.openRoom(ROOM);
    await opensAt(haru, first);
    await haru.shot(`opens-at-${count}${reload ? '-reloaded' : ''}`);
    await readAll(haru);
  }
});

test('a reloaded page opens the room at the first unread message', async () => {
  await haru.page.goto('about:blank');
  const first = await night(150);
  await haru.page.goBack();
  await opensAt(haru, first);
  await readAll(haru);
});

test('reading a part moves the read mark for all devices', async () => {
  await haru.openRoom(OTHER);
  const first = await night(150);
  await counted(haru, 150);
  await haru.openRoom(ROOM);
  await opensAt(haru, first);
  const { my: before } = await guest.get(`rooms/${room}`);
  await scroll(haru).evaluate(async (el) => {
    for (let n = 0; n < 8; n++) {
      el.scrollTop += 250;
      await new Promise(requestAnimationFrame);
    }
  });
  const read = await until('the server knows', async () => {
    const { my } = await guest.get(`rooms/${room}`);
    return my.read_seq > before.read_seq + 20 && my.read_seq;
  });
  const other = await personAt(browser, node.url);
  await other.logIn(id('haru'));
  await other.openRoom(ROOM);
  const line = other.page.locator('.room-column .divider + .message');
  await line.waitFor();
  // The mark may have moved on before the room was opened.
  const { my: after } = await guest.get(`rooms/${room}`);
  const first_unread = Number(await line.getAttribute('data-seq'));
  assert.ok(first_unread > read && first_unread <= after.read_seq + 1, `${read} < ${first_unread}`);
  await other.context.close();
  await readAll(haru);
});

/** Simulates that the browser hides the page or shows it again. */
const hide = (person, hidden) =>
  person.page.evaluate((value) => {
    Object.defineProperty(document, 'hidden', { configurable: true, get: () => value });
    document.dispatchEvent(new Event('visibilitychange'));
  }, hidden);

test('a user who returns to an open room finds the first new message', async () => {
  await hide(haru, true);
  const first = await night(60);
  await until('all is there', async () => (await haru.page.locator('.jump-count').textContent()) === '60');
  await hide(haru, false);
  await opensAt(haru, first);
  await readAll(haru);
});

test('fast scrolling skips no message while older pages load', async () => {
  const jumps = await scroll(haru).evaluate(async (el) => {
    const rows = () => [...el.querySelectorAll('.message[data-seq]')];
    const placed = (row) => row?.querySelector('.line').getBoundingClientRect().top;
    const found = [];
    const until = performance.now() + 60_000;
    while (Number(rows()[0].dataset.seq) > 500 && performance.now() < until) {
      el.scrollTop -= 900;
      const upper = el.getBoundingClientRect().top;
      const { seq } = rows().find((row) => row.getBoundingClientRect().bottom > upper).dataset;
      const find = () => rows().find((row) => row.dataset.seq === seq);
      const before = placed(find());
      await new Promise(requestAnimationFrame);
      await new Promise(requestAnimationFrame);
      const moved = placed(find()) - before;
      if (!(Math.abs(moved) <= 2)) found.push(`${seq} by ${moved} px`);
    }
    return { found, oldest: Number(rows()[0].dataset.seq) };
  });
  assert.deepEqual(jumps.found, []);
  assert.ok(jumps.oldest <= 500);
});

test('arrow keys reach older messages while their pages load', async () => {
  const phone = await personAt(browser, node.url, { phone: true, locale: 'ko-KR' });
  await phone.logIn(id('haru'));
  await phone.openRoom(ROOM);
  await phone.page.locator('.message').last().waitFor();
  const focus = () => phone.page.evaluate(() => Number(document.activeElement.dataset.seq));
  await phone.page.locator('.room-column .scroll').focus();
  await phone.page.keyboard.press('ArrowUp');
  const start = await focus();
  for (let n = 1; n <= 130; n++) {
    // At the oldest loaded message the key does nothing, and keys may be faster than the node.
    await phone.page.locator(`.message[data-seq="${start - n}"]`).waitFor({ state: 'attached' });
    await phone.page.keyboard.press('ArrowUp');
  }
  assert.equal(await focus(), start - 130);
  await stands(phone);
  await phone.context.close();
});

test('the page logged no error', () => {
  assert.deepEqual(haru.problems, []);
});
