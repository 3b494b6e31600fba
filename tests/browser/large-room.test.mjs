// The list after `@` in a room with more members than the page loads at first.

import { signedUp } from './api.mjs';
import { after, before, test } from './harness.mjs';
import { openForBoth, startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}.${run}`;
/** The page loads 200 members, by id. */
const CROWD = 205;

let people;
let minji;

before(async () => {
  people = await startTwoPeople({ id, titles: ['Crowd'], kind: 'open' });
  ({ minji } = people);
  const join = async (user, name) => {
    const client = await signedUp(people.url, user, name);
    await client.post(`rooms/${people.rooms[0]}/join`);
  };
  for (let n = 0; n < CROWD; n += 20)
    await Promise.all(Array.from({ length: 20 }, (_, more) => join(id(`a${n + more}`), `Guest ${n + more}`)));
  await join(id('zoe'), '가고파');
  await openForBoth([minji, people.haru], 'Crowd');
});
after(() => people?.end());

test('a member whom the page does not know is found and mentioned', async () => {
  const box = minji.page.locator('.composer-input');
  // Only the first page of members tells that there are more to ask for.
  await minji.openMembers();
  await box.pressSequentially('@각');
  await minji.page.locator('.composer [role=option]').getByText('가고파').waitFor();
  await minji.page.keyboard.press('Enter');
  await minji.page.keyboard.type('hi');
  await minji.page.keyboard.press('Enter');
  await people.haru.page.locator('.mention').getByText('@가고파', { exact: true }).waitFor();
});
