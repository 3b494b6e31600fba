// Choosing people: by name, by id, in a new room, an invitation, and for the owner's role.

import assert from 'node:assert/strict';
import { signedUp } from './api.mjs';
import { after, before, test } from './harness.mjs';
import { checkView } from './layout-checks.mjs';
import { personAt, until } from './person.mjs';
import { startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}.${run}`;

let people;
let minji;
let haru;

before(async () => {
  people = await startTwoPeople({ id, titles: ['Yard'], locales: ['ko-KR', 'en-US'] });
  ({ minji, haru } = people);
  await minji.context.grantPermissions(['clipboard-read', 'clipboard-write']);
  await signedUp(people.url, id('gildong'), '홍길동');
  await signedUp(people.url, id('gayeong'), '가영');
  // A search asks the server once, so the page must be connected.
  await minji.page.locator('.room-item').waitFor();
});
after(() => people?.end());

const submit = (person) => person.page.locator('dialog form button[type=submit]:visible').click();
const chips = (person) => person.page.locator('dialog .chips li').allTextContents();
const option = (person, name) => person.page.locator('dialog [role=option]:visible').filter({ hasText: name });
const closed = (person) => person.page.locator('dialog').waitFor({ state: 'detached' });

test('a group is created with people who are found by name, also with a half-written syllable', async () => {
  await minji.page.locator('[data-do=new-room]').click();
  await minji.page.locator('input[name=kind][value=group]').check();
  const field = minji.page.locator('input[name=members]');
  await field.fill('홍ㄱ');
  await option(minji, '홍길동').click();
  await field.fill('각');
  await option(minji, '가영').waitFor({ state: 'detached' });
  await field.fill('가');
  await option(minji, '가영').waitFor();
  await field.press('Enter');
  assert.deepEqual(await chips(minji), ['홍길동', '가영']);
  await field.press('Backspace');
  assert.deepEqual(await chips(minji), ['홍길동']);
  await minji.page.locator('input[name=title]').fill('Lunch');
  await submit(minji);
  await closed(minji);
  await minji.openMembers();
  await minji.page.locator(`.members li[data-user="${id('gildong')}"]`).waitFor();
});

test('a name that nobody has is told at the field, and the others stay chosen', async () => {
  await minji.roomAction('invite');
  const field = minji.page.locator('dialog input[name=user]');
  await field.fill(`${id('gayeong')} nobodyxyz`);
  await submit(minji);
  await minji.page.locator('dialog .problem').getByText('@nobodyxyz님은 없는 사용자예요.').waitFor();
  assert.deepEqual([await chips(minji), await field.inputValue()], [['가영'], 'nobodyxyz']);
  assert.equal(await field.getAttribute('aria-invalid'), 'true');
  await field.fill('');
  await submit(minji);
  await closed(minji);
  await minji.page.locator(`.members li[data-user="${id('gayeong')}"]`).waitFor();
});

test('the invitation link is copied with one press, and the same one again', async () => {
  const copied = async () => {
    await minji.page.locator('[data-do=quick-link]').click();
    // The toast may be that of the press before.
    await minji.page.locator('[data-do=quick-link]:not([aria-disabled])').waitFor();
    await minji.page.locator('dialog .toast').first().waitFor();
    return minji.page.evaluate(() => navigator.clipboard.readText());
  };
  await minji.roomAction('invite');
  const link = await copied();
  assert.match(link, /#join\/\w{52}$/);
  assert.equal(await copied(), link);
  await minji.closeDialogs();
});

test('the owner hands a room over to a member who is found by name', async () => {
  await minji.openRoom('Yard');
  // The dialog offers the members that the page knows when it opens.
  await minji.openMembers();
  await minji.page.locator(`.members li[data-user="${id('haru')}"]`).waitFor();
  await minji.page.locator('[data-do=hand-over-to]').click();
  await option(minji, 'Haru').click();
  await submit(minji);
  await minji.page.locator('dialog .danger').click();
  await haru.openRoom('Yard');
  await haru.openMembers();
  const role = haru.page.locator(`.members li[data-user="${id('haru')}"] .role`);
  await until('Haru is the owner', async () => (await role.textContent()) === 'Owner');
});

test('the fields fit on a phone', async () => {
  const phone = await personAt(people.browser, people.url, { phone: true, token: people.host.token });
  await phone.page.locator('.room-item').first().waitFor();
  await phone.page.locator('[data-do=new-room]').click();
  await phone.page.locator('input[name=kind][value=direct]').check();
  await phone.page.locator('input[name=with]').fill('ha');
  await option(phone, 'Haru').waitFor();
  await checkView(phone, 'people-direct-phone', { phone: true });
  await phone.page.locator('input[name=kind][value=group]').check();
  await phone.page.locator('input[name=members]').fill('ha');
  await option(phone, 'Haru').click();
  await checkView(phone, 'people-group-phone', { phone: true });
  await phone.closeDialogs();
  await phone.openRoom('Lunch');
  await phone.roomAction('invite');
  await checkView(phone, 'people-invite-phone', { phone: true });
  assert.deepEqual([...phone.problems, ...minji.problems, ...haru.problems], []);
  await phone.context.close();
});
