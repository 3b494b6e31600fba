// The search in messages, by mouse, keyboard and on a phone.

import assert from 'node:assert/strict';
import { fill } from './api.mjs';
import { after, before, test } from './harness.mjs';
import { checkView } from './layout-checks.mjs';
import { focused, personAt, until } from './person.mjs';
import { startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
const GARDEN = `Garden ${run}`;
const KITCHEN = `Kitchen ${run}`;
let browser;
let url;
let host;
let minji;
let haru;
let end;

before(async () => {
  let rooms;
  let guest;
  ({ browser, url, host, guest, minji, haru, rooms, end } = await startTwoPeople({
    id,
    titles: [GARDEN, KITCHEN],
    locales: ['ko-KR', 'en-US'],
  }));
  const say = (client, room, cid, text) => client.post(`rooms/${room}/messages`, { cid, text });
  await say(host, rooms[0], 'a', '마당에 <b>감나무</b>를 심었어요');
  await fill(guest, rooms[0], 90, (n) => `leaf ${n}`);
  await say(guest, rooms[1], 'b', 'The recipe is at https://example.org/persimmon, the yard can wait');
  await say(host, rooms[1], 'c', '감나무 잎으로 차를 끓였어요 🍵');
  // The page searches once, and only while it is connected. The index follows each room a moment later.
  for (const text of ['leaf 90', '끓였어요'])
    await until(
      `the index has "${text}"`,
      async () => (await guest.get(`search?text=${encodeURIComponent(text)}`)).found.length > 0,
    );
  for (const { page } of [minji, haru]) await page.locator('.room-item').first().waitFor();
});

after(() => end?.());

const field = ({ page }) => page.locator('.panel input[type=search]');
const results = ({ page }) => page.locator('.panel .messages-found li');
const count = (person, number) => until(`${number} results`, async () => (await results(person).count()) === number);

test('in:, has:, before: and a minus among the words narrow the search', async () => {
  await minji.page.locator('[data-do=search]').click();
  for (const [words, wanted] of [
    ['감나무 in:garden', '심었어요'],
    ['has:link', 'recipe'],
    ['감나무 -심었', '끓였어요'],
  ]) {
    await field(minji).fill(words);
    await results(minji).getByText(wanted).waitFor();
    assert.equal(await results(minji).count(), 1, words);
  }
  await field(minji).fill('감나무 before:2020-01-01');
  await count(minji, 0);
  await minji.closePanel();
});

test('one field searches all rooms, and marks what it found as text', async () => {
  await minji.page.locator('[data-do=search]').click();
  await field(minji).fill('감나무');
  await count(minji, 2);
  assert.deepEqual(await results(minji).locator('mark').allTextContents(), ['감나무', '감나무']);
  assert.equal(await results(minji).locator('b').count(), 0);
  await results(minji).first().getByText(KITCHEN).waitFor();
  await minji.page.locator('.panel [role=status]').getByText('2').first().waitFor();
  await minji.shot('search');
});

test('a click shows the message in its room, and the results are still there', async () => {
  // The mark would go after 2.5 s, also if the test has not looked yet.
  await minji.page.evaluate(() => {
    const { setTimeout } = globalThis;
    globalThis.setTimeout = (work, delayMs, ...more) => setTimeout(work, delayMs === 2_500 ? 60_000 : delayMs, ...more);
  });
  await results(minji).last().locator('button').click();
  await minji.page.locator('.message.marked').getByText('감나무').waitFor();
  await minji.shot('search-found');
  assert.equal(await results(minji).count(), 2);
  await minji.closePanel();
  await minji.page.locator('[data-do=search]').click();
  await count(minji, 2);
  await minji.closePanel();
});

test('Ctrl+F in a room searches that room, and scrolling brings more', async () => {
  await haru.openRoom(GARDEN);
  await haru.page.locator('.composer-input').waitFor();
  await haru.page.keyboard.press('Control+f');
  await field(haru).fill('leaf');
  await count(haru, 20);
  assert.equal(await haru.page.locator('.panel select[name=room] option:checked').textContent(), GARDEN);
  await haru.page.locator('.panel summary').getByText(GARDEN).waitFor();
  await results(haru).last().scrollIntoViewIfNeeded();
  await until('the next page', async () => (await results(haru).count()) > 20);
  await haru.page.keyboard.press('ArrowDown');
  assert.ok(await focused(haru, '.messages-found li:first-child button'));
  await haru.closePanel();
});

test('filters find messages without words', async () => {
  await haru.page.locator('[data-do=search]').click();
  await field(haru).fill('');
  await haru.page.locator('.panel summary').click();
  await haru.page.locator('.panel select[name=has]').selectOption('link');
  await count(haru, 1);
  await haru.page.locator('.panel select[name=has]').selectOption('');
  await haru.page.locator('.panel select[name=from]').selectOption(id('minji'));
  await count(haru, 2);
  await haru.page.locator('.panel input[name=until]').fill('2020-01-01');
  await count(haru, 0);
  await haru.page.locator('.panel').getByText('No messages found.').waitFor();
  await haru.page.locator('.panel').getByRole('button', { name: 'Clear filters' }).click();
  await haru.closePanel();
});

test('a search that was repeated says for which words', async () => {
  await minji.page.locator('[data-do=search]').click();
  await field(minji).fill('rkaskan');
  await minji.page.locator('.panel [role=status]').getByText('감나무').waitFor();
  await count(minji, 2);
  await minji.closePanel();
});

test('a word is found while its last syllable is being composed', async () => {
  await minji.page.locator('[data-do=search]').click();
  await field(minji).fill('');
  const session = await minji.context.newCDPSession(minji.page);
  for (const text of ['ㄱ', '가', '감', '감ㄴ', '감나'])
    await session.send('Input.imeSetComposition', { text, selectionStart: text.length, selectionEnd: text.length });
  await count(minji, 2);
  assert.equal(await field(minji).inputValue(), '감나');
  await session.send('Input.insertText', { text: '감나무' });
  await until('the whole word', async () => (await results(minji).locator('mark').allTextContents())[0] === '감나무');
  await minji.closePanel();
});

test('somebody who is mentioned is found by the name that is shown, and the name is marked', async () => {
  const { rooms } = await host.get('rooms');
  const [text, mentions] = [`@${id('minji')} 배추 샀어요`, { users: [id('minji')] }];
  await host.post(`rooms/${rooms[0].room}/messages`, { cid: 'd', text, mentions });
  await until('the index has it', async () => (await host.get('search?text=배추')).found.length > 0);
  await haru.page.locator('[data-do=search]').click();
  await field(haru).fill('민지 배추를');
  await count(haru, 1);
  assert.deepEqual(await results(haru).locator('mark').allTextContents(), ['@민지', '배추']);
  await haru.closePanel();
});

test('the page shows how it has read a search, and offers the plain words', async () => {
  const { rooms } = await host.get('rooms');
  const { room } = rooms.find(({ title }) => title === GARDEN);
  await host.post(`rooms/${room}/messages`, { cid: 'e', text: 'never run rm -rf there' });
  await until('the index has it', async () => (await host.get('search?text=rf')).found.length > 0);
  await haru.page.locator('[data-do=search]').click();
  const meaning = () => haru.page.locator('.search-meaning li').allTextContents();
  await field(haru).fill('rm -rf in:garden');
  await haru.page.getByText('No messages found.').waitFor();
  assert.deepEqual(await meaning(), ['Words: rm', 'Excluded: “rf”', `In ${GARDEN}`]);
  await haru.page.getByRole('button', { name: 'Search as plain words' }).click();
  await results(haru).getByText('never run').waitFor();
  assert.deepEqual(await meaning(), ['Words: rm rf', `In ${GARDEN}`]);
  await field(haru).fill('recipe is:at');
  await haru.page.getByText('There is no filter is:').waitFor();
  await haru.page.getByRole('button', { name: 'Search as plain words' }).click();
  await results(haru).getByText('persimmon').waitFor();
  await field(haru).fill('감나무 -in: garden');
  await results(haru).getByText('끓였어요').waitFor();
  assert.deepEqual([await meaning(), await results(haru).count()], [['Words: 감나무', `Excluded: In ${GARDEN}`], 1]);
  await haru.closePanel();
});

test('a room, a day or an exclusion alone is a question', async () => {
  await haru.page.locator('[data-do=search]').click();
  for (const [words, wanted] of [
    ['in:kitchen after:2020-01-01', 3],
    ['in:kitchen -has:link', 2],
    ['-from:me', 4],
    ['after: 2020-01-01', 20],
  ]) {
    await field(haru).fill(words);
    await count(haru, wanted);
  }
  await haru.closePanel();
});

test('the search fits a phone and a desktop', async () => {
  for (const [name, phone, locale] of [
    ['desktop-en', false, 'en-US'],
    ['phone-ko', true, 'ko-KR'],
  ]) {
    const person = await personAt(browser, url, { phone, locale, token: host.token });
    if (phone) await person.page.setViewportSize({ width: 375, height: 740 });
    await person.openRoom(GARDEN);
    await person.page.locator('[data-do=search-room]').click();
    await field(person).fill('leaf');
    await count(person, 20);
    await checkView(person, `search-${name}`, { phone });
    await field(person).fill('leaf 90 -rf in:garden -from:me after:2020-01-01');
    await count(person, 1);
    await checkView(person, `search-meaning-${name}`, { phone });
    await person.page.locator('.panel summary').click();
    await checkView(person, `search-filters-${name}`, { phone });
    await person.context.close();
  }
});

test('neither page logged an error', () => {
  assert.deepEqual([minji.problems, haru.problems], [[], []]);
});
