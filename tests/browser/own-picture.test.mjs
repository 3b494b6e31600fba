// Profile pictures: chosen on the account page, seen by others, removed, refused.

import assert from 'node:assert/strict';
import { after, before, test } from './harness.mjs';
import { checkView } from './layout-checks.mjs';
import { openMembers, personAt, until } from './person.mjs';
import { picture } from './samples.mjs';
import { openForBoth, startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
const ROOM = `Studio ${run}`;
let people;

before(async () => {
  people = await startTwoPeople({ id, titles: [ROOM], locales: ['ko-KR', 'en-US'] });
  const { host, rooms, minji, haru } = people;
  await host.post(`rooms/${rooms[0]}/messages`, { cid: 'hi', text: 'hello from Minji' });
  await openForBoth([minji, haru], ROOM);
  await haru.openMembers();
  // A list of members that is read later would bring the picture.
  await ofMember(haru.page, 'minji').waitFor();
});
after(() => people?.end());

const dialog = ({ page }) => page.locator('dialog');
const choose = (person, file) => dialog(person).locator('.own-picture input[type=file]').setInputFiles(file);
/** Waits until a picture has taken the place of the letter. */
const shown = (what, avatar) =>
  until(`a picture ${what}`, () =>
    avatar.evaluate((el) => el.querySelector('img')?.naturalWidth > 0 && el.textContent === '').catch(() => false),
  );
const ofMember = (page, name) => page.locator(`.members li[data-user="${id(name)}"] .avatar`);

test('a picture is shown to its owner and to others at once', async () => {
  const { minji, haru, url, rooms } = people;
  const otherTab = await minji.context.newPage();
  await otherTab.goto(`${url}/#${rooms[0]}`);
  await openMembers(otherTab);
  assert.equal(await ofMember(otherTab, 'minji').textContent(), '민');

  await minji.page.locator('[data-do=account]').click();
  await choose(minji, picture('me.png', { width: 1200, height: 500, hue: 0.1 }));
  await shown('in the dialog', dialog(minji).locator('.own-face .avatar'));
  await dialog(minji).getByRole('button', { name: '사진 변경' }).waitFor();
  await shown('in the other tab', ofMember(otherTab, 'minji'));
  await otherTab.close();
  await checkView(minji, 'own-picture');
  await minji.closeDialogs();

  const row = haru.rowOf('hello from Minji');
  await shown('beside the message', row.locator('.avatar'));
  await row.locator('[data-do=person]').click();
  await shown('on the card', haru.page.locator('.person-card .avatar'));
  await checkView(haru, 'person-card-with-picture');
  await haru.closeDialogs();
  await shown('in the list of members', ofMember(haru.page, 'minji'));
  await haru.shot('room-with-picture');
});

test('a file that is no picture is refused at its place, and the picture stays until it is removed', async () => {
  const { browser, url, guest } = people;
  const haru = await personAt(browser, url, { phone: true, token: guest.token });
  // The dialog is drawn once, with the profile that is loaded together with the rooms.
  await haru.page.locator('.room-item').waitFor();
  await haru.page.locator('[data-do=account]').click();
  const own = dialog(haru).locator('.own-face .avatar');
  await choose(haru, picture('me.png', { hue: 0.6 }));
  await dialog(haru).getByRole('button', { name: 'Change picture' }).waitFor();
  await checkView(haru, 'own-picture-phone', { phone: true });
  await choose(haru, { name: 'cat.png', mimeType: 'image/png', buffer: Buffer.from('PK\x03\x04 no picture') });
  await dialog(haru).getByText('This picture can’t be used.').waitFor();
  await shown('as before', own);
  await dialog(haru).locator('[data-do=remove-picture]').click();
  await dialog(haru).getByRole('button', { name: 'Choose a picture' }).waitFor();
  assert.equal(await own.textContent(), 'H');
  assert.equal((await guest.get('me')).picture, undefined);
});
