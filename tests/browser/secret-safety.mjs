// The story of safety numbers in a group, on the node of secret-losses.test.mjs.

import assert from 'node:assert/strict';
import { signedUp } from './api.mjs';
import { checkView } from './layout-checks.mjs';
import { personAt, untilDevice } from './person.mjs';

export async function safetyStory(t, { browser, url, id }) {
  const names = { mina: 'Mina', noah: 'Noah', olga: 'Olga' };
  const apis = await Promise.all(Object.entries(names).map(([user, name]) => signedUp(url, id(user), name)));
  const members = [id('noah'), id('olga')];
  const { room } = await apis[0].post('rooms', { kind: 'group', title: 'Choir', secret: true, members });
  for (const api of apis.slice(1)) await api.post(`rooms/${room}/join`);
  const people = await Promise.all(
    apis.map(({ token }) => personAt(browser, `${url}/#${room}`, { token, phone: true })),
  );
  t.after(() => Promise.all(people.map(({ context }) => context.close())));
  await Promise.all(people.map(untilDevice));
  const [mina, noah] = people;
  await mina.say('all here?');
  for (const person of people) await person.hears('all here?');

  const row = ({ page }, user) => page.locator(`.safety-devices [data-user="${id(user)}"]`);
  async function numberWith(person, user) {
    await row(person, user).locator('[data-do=compare]').click();
    return person.page.locator('.safety-number').first().textContent();
  }
  for (const { page } of [mina, noah]) await page.locator('[data-do=safety]').click();
  const number = await numberWith(mina, 'noah');
  assert.equal(await numberWith(noah, 'mina'), number);
  await checkView(mina, 'secret-compare-member', { phone: true });
  await mina.page.locator('[data-do=matches]').click();
  await mina.page.locator('.compared').waitFor();
  await mina.closeDialogs();

  await mina.page.locator('[data-do=safety]:not(.is-compared)').click();
  await row(mina, 'noah').getByText('Compared').waitFor();
  assert.equal(await row(mina, 'olga').locator('.badge').count(), 0);
  await checkView(mina, 'secret-members', { phone: true });
  assert.notEqual(await numberWith(mina, 'olga'), number);
  await mina.page.locator('[data-do=matches]').click();
  await mina.page.locator('[data-do=safety].is-compared').waitFor();
}
