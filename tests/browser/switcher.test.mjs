// Ways to a room by its name: Ctrl+K, `#room`, and the field above the list of rooms.

import assert from 'node:assert/strict';
import { signedUp } from './api.mjs';
import { after, before, test } from './harness.mjs';
import { checkView } from './layout-checks.mjs';
import { personAt, until } from './person.mjs';
import { startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}.${run}`;
const TITLES = ['점심 모임', '축구 동호회', 'Design', '가고 싶은 곳', 'Travel', '독서 모임', '등산', 'Release'];

let people;
let minji;
let haru;

before(async () => {
  people = await startTwoPeople({ id, titles: TITLES, locales: ['ko-KR', 'en-US'] });
  ({ minji, haru } = people);
  await signedUp(people.url, id('gildong'), '홍길동');
  for (const { page } of [minji, haru]) await page.locator('.room-item').first().waitFor();
});
after(() => people?.end());

const title = (person, name) => person.page.locator('.room-head h1').getByText(name, { exact: true }).waitFor();
const listed = (person) => person.page.locator('.room-item-name').allTextContents();

test('Ctrl+K leads to a room by its initials, and to a person', async () => {
  await minji.page.keyboard.press('Control+k');
  await minji.page.keyboard.type('ㅊㄱ');
  await minji.page.locator('dialog [role=option]').getByText('축구 동호회').waitFor();
  await minji.page.keyboard.press('Enter');
  await title(minji, '축구 동호회');
  await minji.page.keyboard.press('Control+k');
  await minji.page.keyboard.type('홍길');
  await minji.page.locator('dialog [role=option]').getByText('홍길동').waitFor();
  await minji.page.keyboard.press('Enter');
  await title(minji, '홍길동');
});

test('the list of rooms is filtered while a syllable is being composed', async () => {
  const filter = haru.page.locator('.room-filter');
  await filter.focus();
  const keyboard = await haru.context.newCDPSession(haru.page);
  for (const text of ['ㄱ', '가', '각'])
    await keyboard.send('Input.imeSetComposition', { text, selectionStart: 1, selectionEnd: 1 });
  await until('one room is left', async () => String(await listed(haru)) === '가고 싶은 곳');
  await keyboard.send('Input.insertText', { text: '가고' });
  await haru.page.keyboard.press('Enter');
  await title(haru, '가고 싶은 곳');
  await until('all rooms are back', async () => (await listed(haru)).length === TITLES.length);
  await filter.fill('nothing like this');
  await haru.page.getByText('No room has this name.').waitFor();
  await haru.page.keyboard.press('Escape');
  assert.equal((await listed(haru)).length, TITLES.length);
});

test('both fit and can be used', async () => {
  const phone = await personAt(people.browser, people.url, { phone: true, locale: 'ko-KR', token: people.guest.token });
  await phone.page.locator('.room-filter').fill('모임');
  await until('two rooms are left', async () => (await listed(phone)).length === 2);
  await checkView(phone, 'room-filter-phone', { phone: true });
  await minji.page.keyboard.press('Control+k');
  await minji.page.keyboard.type('ㅁ');
  await minji.page.locator('dialog [role=option]').first().waitFor();
  await checkView(minji, 'switcher-desktop');
  assert.deepEqual([...phone.problems, ...minji.problems, ...haru.problems], []);
  await phone.context.close();
});

test('an open room is found by Ctrl+K and by #room, and read before joining if it allows that', async () => {
  await people.host.post('rooms', { kind: 'open', title: 'Attic' });
  await minji.page.reload();
  await minji.createRoom('open', { title: 'Book club' });
  await title(minji, 'Book club');
  await minji.say('We read **Pachinko** #novel');
  await minji.rowOf('Pachinko').waitFor();
  const { page } = haru;
  await page.keyboard.press('Control+k');
  await page.keyboard.type('att');
  await page.getByRole('option').filter({ hasText: 'Not joined' }).getByText('Attic').click();
  await page.locator('.join-view h2').getByText('Attic').waitFor();
  assert.equal(await page.locator('.timeline').count(), 0);

  await haru.openRoom('Design');
  await page.locator('.composer-input').pressSequentially('see #clu');
  await page.getByRole('option').getByText('Book club').waitFor();
  await page.keyboard.press('Enter');
  await page.keyboard.press('Enter');
  await haru.rowOf('see').getByRole('link', { name: '#Book-club' }).click();
  await page
    .locator('.timeline .message', { hasText: '민지' })
    .locator('.bubble strong')
    .getByText('Pachinko')
    .waitFor();
  assert.ok(!(await listed(haru)).includes('Book club'));
  await checkView(haru, 'room-preview-desktop');
  await haru.openAccount('settings');
  await page.locator('.layout-switch button').last().click();
  assert.equal(
    await page
      .locator('.timeline .bubble')
      .first()
      .evaluate((el) => getComputedStyle(el).padding),
    '0px',
  );
  await haru.closeDialogs();
  await page.locator('[data-do=accept]').click();
  await page.locator('.composer-input').waitFor();
  await haru.rowOf('Pachinko').getByRole('link', { name: '#novel' }).click();
  assert.equal(await page.locator('.search-form input[type=search]').inputValue(), '#novel');
  assert.deepEqual(haru.problems, []);
});
