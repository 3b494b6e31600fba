// Saved messages, the chat with oneself, and what tells rooms apart in the list: names, pictures, last lines, drafts.

import assert from 'node:assert/strict';
import { after, before, test } from './harness.mjs';
import { checkView } from './layout-checks.mjs';
import { until } from './person.mjs';
import { picture } from './samples.mjs';
import { openForBoth, startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
let people;
let room;

const send = (text, more) =>
  people.guest.post(`rooms/${room}/messages`, { cid: text.replaceAll(' ', '-'), text, ...more });
const item = ({ page }) => page.locator(`.room-item[data-room="${room}"]`);
const lastLine = (person, text) => item(person).locator('.room-item-last').getByText(text).waitFor();

before(async () => {
  people = await startTwoPeople({ id, titles: ['Studio'] });
  [room] = people.rooms;
  await openForBoth([people.minji, people.haru], 'Studio');
});
after(() => people?.end());

test('a saved message is marked, leads back to itself, and loses its words when it is deleted', async () => {
  const { minji, host, guest } = people;
  const { page } = minji;
  const [soup, code] = [await send('soup'), await send('code')];
  // A message that arrives later would move the one under the pointer away.
  await minji.hears('code');
  await page.locator('[data-do=saved]').click();
  await minji.act('soup', 'save');
  await minji.rowOf('soup').locator('.saved-mark').waitFor();
  // As on another device.
  await host.post(`me/saved/${room}/${code.seq}`);
  await minji.rowOf('code').locator('.saved-mark').waitFor();
  const entries = page.locator('.panel.saved li');
  await entries.first().getByText('code').waitFor();

  await guest.delete(`rooms/${room}/messages/${code.seq}`);
  await entries.first().getByText('This message was deleted').waitFor();
  await minji.shot('saved-desk');
  await entries.first().locator('[data-do=unsave-entry]').click();
  await entries.nth(1).waitFor({ state: 'detached' });

  await page.locator('.panel [data-do=self-chat]').click();
  await page.locator('.room-head h1').getByText('Chat with myself').waitFor();
  await entries.locator(`[data-do=go-to][data-seq="${soup.seq}"]`).click();
  await page.locator('.room-head h1').getByText('Studio').waitFor();
  await page.reload();
  await minji.rowOf('soup').locator('.saved-mark').waitFor();
});

test('a forward makes the chat with oneself, which Ctrl+K then finds', async () => {
  const { haru } = people;
  await haru.page.locator('[data-do=saved]').waitFor();
  await haru.act('soup', 'forward');
  await haru.page.locator('dialog').getByRole('button', { name: 'Chat with myself' }).click();
  await haru.page.locator('dialog').waitFor({ state: 'detached' });
  await haru.page.keyboard.press('Control+k');
  await haru.page.locator('dialog input').fill('Haru');
  // The list is drawn again between press and release, as when the server's suggestions arrive.
  await haru.page.getByRole('option').filter({ hasText: 'Chat with myself' }).hover();
  await haru.page.mouse.down();
  await haru.page.locator('dialog input').dispatchEvent('input');
  await haru.page.mouse.up();
  await haru.page.locator('.room-head h1').getByText('Chat with myself').waitFor();
  await haru.rowOf('soup').locator('.forwarded').waitFor();
});

test('the list has the last line of the room itself, or the draft', async () => {
  const { minji, haru, guest } = people;
  const { seq } = await send('in the room');
  const both = await send('in both', { thread: seq, reply: seq });
  await send('only in the thread', { thread: seq });
  await minji.page.locator('.room-column').getByText('2 replies').waitFor();
  await lastLine(minji, 'Haru: in both');
  await guest.delete(`rooms/${room}/messages/${both.seq}`);
  await lastLine(minji, 'Haru: in the room');

  await haru.openRoom('Studio');
  await haru.page.locator('.room-head h1').getByText('Studio').waitFor();
  await haru.page.locator('.composer-input').fill('half a thought');
  await haru.openRoom('Chat with myself');
  await lastLine(haru, 'Draft: half a thought');
});

test('a group without a title has the names of its members, and shows the picture that is uploaded', async () => {
  const { minji, haru } = people;
  const dialog = minji.page.locator('dialog');
  await minji.roomAction('edit-room');
  await dialog.locator('input[type=file]').setInputFiles(picture('room.png', { hue: 0.3 }));
  await dialog.getByRole('button', { name: 'Change picture' }).waitFor();
  await checkView(minji, 'edit-room');
  await dialog.locator('input[name=title]').fill('');
  await dialog.locator('button[type=submit]').click();
  await minji.page.locator('.room-head h1').getByText('Haru').waitFor();
  await item(haru).locator('.room-item-name').getByText('민지').waitFor();
  const isShown = () => item(haru).evaluate((el) => el.querySelector('.avatar img')?.naturalWidth > 0);
  await until('the picture is in the list', isShown);
  await checkView(haru, 'list-with-draft-and-picture');
  assert.deepEqual([...minji.problems, ...haru.problems], []);
});
