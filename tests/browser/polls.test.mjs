// Polls, and the notice above the messages of a room.

import assert from 'node:assert/strict';
import { after, before, test } from './harness.mjs';
import { focused, until } from './person.mjs';
import { openForBoth, startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
const TITLE = `Lunch ${run}`;
let scene;
let minji;
let haru;
let messages;

before(async () => {
  scene = await startTwoPeople({ id, titles: [TITLE], settings: ['safety.words=casino'] });
  ({ minji, haru } = scene);
  messages = `rooms/${scene.rooms[0]}/messages`;
  await openForBoth([minji, haru], TITLE);
});
after(() => scene?.end());

const pollOf = ({ page }, question) => page.locator('.poll').filter({ hasText: question });

/** Waits until a poll shows these counts, with a star at the user's own answers. */
const shows = (person, question, expected) =>
  until(`${question} shows ${expected}`, async () => {
    const read = (all) =>
      all.map((el) => Number.parseInt(el.lastChild.textContent, 10) + (el.ariaPressed === 'true' ? '*' : ''));
    return (await pollOf(person, question).locator('.poll-answer').evaluateAll(read)).join(' ') === expected;
  });

test('a poll is asked and answered by keyboard, lists its voters, and ends', async () => {
  const { page } = minji;
  await page.locator('[data-do=new-poll]').press('Enter');
  await until('the question has the focus', () => focused(minji, '[name=question]'));
  await page.keyboard.type('What for lunch?\nNoodles');
  await page.keyboard.press('Tab');
  // Enter leads to the empty third answer, then to the button, and presses it.
  await page.keyboard.type('Noodles\n\n\n');
  await page.getByText('The poll has this answer already.').waitFor();
  await page.keyboard.press('Control+a');
  await page.keyboard.type('The casino\n\n\n');
  await page.locator('dialog .problem').filter({ hasText: 'Not allowed here' }).waitFor();
  await page.locator('dialog [name=answer]').nth(1).press('Control+a');
  await page.keyboard.type('<b>Rice</b>');
  // Past the empty third answer.
  for (const key of ['Tab', 'Tab', 'Space']) await page.keyboard.press(key);
  await page.locator('dialog [type=submit]').press('Enter');
  await haru.page.locator('.room-item').filter({ hasText: '[Poll] What for lunch?' }).waitFor();

  const poll = pollOf(haru, 'lunch');
  await poll.getByRole('button', { name: 'Noodles' }).press('Space');
  await haru.page.keyboard.press('Tab');
  await haru.page.keyboard.press('Enter');
  await shows(minji, 'lunch', '1 1');
  await pollOf(minji, 'lunch').getByText('<b>Rice</b>').click();
  await shows(haru, 'lunch', '1* 2*');
  assert.ok(await focused(haru, '[data-do=answer-1]'), 'the votes of others leave the focus alone');
  await haru.page.keyboard.press('Enter');
  await shows(minji, 'lunch', '1 1*');

  await poll.locator('[data-do=poll-voters]').click();
  for (const row of ['HaruNoodles', '민지<b>Rice</b>'])
    await haru.page.locator('dialog li').filter({ hasText: row }).waitFor();
  await haru.closeDialogs();
  assert.ok(await poll.locator('[data-do=end-poll]').isHidden());
  await pollOf(minji, 'lunch').locator('[data-do=end-poll]').click();
  await page.locator('dialog .danger').click();
  await poll.getByText('2 people voted · Ended').waitFor();
  await haru.page.getByText('민지 ended a poll').waitFor();
});

test('a secret vote is known to its voter only, also one from another device', async () => {
  const content = { type: 'poll', answers: ['Yes', 'No'], secret: true };
  const { seq } = await scene.host.post(messages, { cid: 'secret', text: 'Move out?', content });
  await pollOf(haru, 'Move out?').getByText('Yes').click();
  await shows(haru, 'Move out?', '1* 0');
  await shows(minji, 'Move out?', '1 0');
  assert.ok(await pollOf(minji, 'Move out?').locator('[data-do=poll-voters]').isHidden());
  await scene.guest.post(`${messages}/${seq}/votes`, { answers: [1] });
  await until('the page has asked for the vote', async () => {
    await haru.page.evaluate(() => dispatchEvent(new Event('focus')));
    return (await pollOf(haru, 'Move out?').locator('[data-do=answer-1][aria-pressed=true]').count()) === 1;
  });
  await shows(haru, 'Move out?', '0 1*');
});

test('the newest pin stands above the room, is folded for one reader, and ends with its message', async () => {
  const notice = ({ page }) => page.locator('[data-do=to-notice]');
  const older = await scene.host.post(messages, { cid: 'older', text: 'Shoes off, please' });
  const newer = await scene.host.post(messages, { cid: 'newer', text: 'We meet at noon' });
  await minji.hears('We meet at noon');
  // The line of the receipt moves the rows, and the bar of actions follows the pointer.
  await minji.rowOf('We meet at noon').locator('.receipts').waitFor();
  await minji.act('Shoes off, please', 'pin');
  await notice(haru).getByText('Shoes off, please').click();
  await until('the message has the focus', () => focused(haru, `.message[data-seq="${older.seq}"]`));

  await haru.page.locator('[data-do=fold-notice]').click();
  await haru.page.reload();
  await haru.page.getByRole('button', { name: 'Show the notice' }).waitFor();
  await notice(minji).getByText('Shoes off, please').waitFor();
  await scene.host.post(`${messages}/${newer.seq}/pin`);
  await notice(haru).getByText('We meet at noon').waitFor();

  await scene.host.delete(`${messages}/${newer.seq}`);
  await notice(minji).getByText('Shoes off, please').waitFor();
  await scene.host.delete(`${messages}/${older.seq}`);
  await minji.page.locator('.room-notice').waitFor({ state: 'hidden' });
  assert.deepEqual([...minji.problems, ...haru.problems], []);
});
