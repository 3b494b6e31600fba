// The card that tells who somebody is, and what can be done with them.

import assert from 'node:assert/strict';
import { signedUp } from './api.mjs';
import { after, before, test } from './harness.mjs';
import { checkView } from './layout-checks.mjs';
import { personAt } from './person.mjs';
import { startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
const ROOM = `마당 ${run}`;
const NAME = '지우 🌸';
let people;

before(async () => {
  people = await startTwoPeople({ id, titles: [ROOM], kind: 'open', locales: ['ko-KR', 'en-US'] });
  const { url, rooms } = people;
  for (const user of ['jiu', 'other']) {
    const client = await signedUp(url, id(user), NAME);
    await client.post(`rooms/${rooms[0]}/join`);
    await client.post(`rooms/${rooms[0]}/messages`, { cid: 'hi', text: `hello from ${user}` });
  }
});
after(() => people?.end());

const card = ({ page }) => page.locator('.person-card');

test('two people with one name are told apart in the room and on their cards', async () => {
  const { haru } = people;
  await haru.openRoom(ROOM);
  const row = haru.rowOf('hello from jiu');
  // Names come with the list of members.
  await row
    .locator('.sender')
    .getByText(`${NAME} @${id('jiu')}`, { exact: true })
    .waitFor();
  await row.locator('[data-do=person]').click();
  await card(haru)
    .getByText(`@${id('jiu')}`)
    .waitFor();
  await card(haru).getByText('Joined').waitFor();
  await checkView(haru, 'person-card');
  await haru.closeDialogs();
  await haru.act('hello from other', 'sender');
  await card(haru)
    .getByText(`@${id('other')}`)
    .waitFor();
});

test('the card asks for a contact, blocks and unblocks, and opens the chat', async () => {
  const { haru, minji } = people;
  await card(haru).locator('[data-do=ask]').click();
  await card(haru).locator('[data-do=takeBack]').click();
  await card(haru).locator('[data-do=ask]').waitFor();
  await card(haru).locator('[data-do=block]').click();
  await card(haru).locator('[data-do=unblock]').click();
  await card(haru).locator('[data-do=message]').click();
  await haru.page.locator('dialog').waitFor({ state: 'detached' });
  await haru.page.locator('.room-head h1').getByText(NAME).waitFor();
  await haru.page.locator('.room-head [data-do=person]').click();
  await card(haru)
    .getByText(`@${id('other')}`)
    .waitFor();
  await haru.closeDialogs();

  await minji.page.locator('[data-do=contacts]').click();
  await minji.page.locator('dialog input[type=search]').fill(NAME);
  const found = minji.page.locator('.search-results li');
  await found.nth(1).waitFor();
  await checkView(minji, 'contacts-found');
  await found.first().locator('[data-do=person]').click();
  await card(minji).locator('[data-do=report]').waitFor();
});

test('the card fits a phone', async () => {
  const { browser, url, guest, haru, minji } = people;
  const phone = await personAt(browser, url, { phone: true, token: guest.token, locale: 'ko-KR' });
  await phone.openRoom(ROOM);
  const row = phone.rowOf('hello from jiu');
  // The list of members draws the row anew.
  await row
    .locator('.sender')
    .getByText(`@${id('jiu')}`)
    .waitFor();
  await row.locator('[data-do=person]').click();
  await card(phone).getByText('가입').waitFor();
  await checkView(phone, 'person-card-phone', { phone: true });
  assert.deepEqual([...haru.problems, ...minji.problems, ...phone.problems], []);
});
