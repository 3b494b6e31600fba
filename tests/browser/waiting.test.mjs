// What can be repeated waits for the connection, as messages do.

import assert from 'node:assert/strict';
import { after, before, test } from './harness.mjs';
import { lineTo } from './line.mjs';
import { personAt, until } from './person.mjs';
import { startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
let people;
let line;

before(async () => {
  people = await startTwoPeople({ id, titles: ['Garden', 'Kitchen'] });
  line = await lineTo(people.url);
});

after(async () => {
  await line?.cut();
  await people?.end();
});

test('a vote, a reaction, saving and marking as unread wait, and a room says why it is empty', async () => {
  const { host, guest, rooms } = people;
  const [garden, kitchen] = rooms;
  const send = (room, cid, fields) => host.post(`rooms/${room}/messages`, { cid, ...fields });
  const poll = await send(garden, 'poll', { text: 'Lunch?', content: { type: 'poll', answers: ['Rice', 'Soup'] } });
  const { seq } = await send(garden, 'saw', { text: 'Bring a saw' });
  await send(kitchen, 'soup', { text: 'The soup is hot' });
  const myOf = async (room) => (await guest.get(`rooms/${room}`)).my;
  const haru = await personAt(people.browser, `${line.url}/#${garden}`, { token: guest.token });
  const { page } = haru;
  await haru.rowOf('Bring a saw').hover();
  await until('the room is read', async () => (await myOf(garden)).unread === 0);

  await line.cut();
  await page.locator('.connection-status').waitFor();
  await page.locator('[data-do=answer-1]').click();
  await page.getByText('This is done as soon as it is back').first().waitFor();
  await haru.rowOf('Bring a saw').hover();
  await haru.rowOf('Bring a saw').getByRole('button', { name: /👍/ }).click();
  await haru.rowOf('Bring a saw').locator('.reactions [aria-pressed=true]').waitFor();
  await haru.act('Bring a saw', 'save');
  await haru.act('Bring a saw', 'markUnread');
  await page.locator('.room-item', { hasText: 'Garden' }).locator('.badge').waitFor();
  assert.ok((await page.locator('.toast').count()) <= 1, 'the same notice stands only once');
  await haru.openRoom('Kitchen');
  // The locator is strict: it fails if the room says this twice.
  const why = page.locator('.room-column').getByText('Messages will be loaded when it is back');
  await why.waitFor();
  await haru.shot('room-not-loaded');

  await line.mend();
  // The pause before the next try grows with the time that the steps above have taken.
  await until('the page is connected', () =>
    page.locator('.connection-status').evaluate((el) => {
      if (el.dataset.state === 'waiting') el.querySelector('button').click();
      return el.dataset.state === 'online';
    }),
  );
  await haru.hears('The soup is hot');
  await why.waitFor({ state: 'detached' });
  const logged = async (at) => (await guest.get(`rooms/${garden}/messages`)).events.find((event) => event.seq === at);
  await until('the vote counts', async () => (await logged(poll.seq)).poll.counts[1] === 1);
  await until('the reaction is there', async () => (await logged(seq)).reactions?.length === 1);
  await until('it is saved', async () => (await guest.get('me/saved')).saved.length === 1);
  await until('it is unread', async () => (await myOf(garden)).unread === 1);
  // The browser logs a request that was on its way when the line was cut.
  const problems = haru.problems.filter((problem) => !problem.includes('net::ERR_'));
  assert.deepEqual(problems, []);
});
