// Forms that say what is wrong at the field, invitations that outlive a reload, and chats that are hidden.

import assert from 'node:assert/strict';
import { after, before, test } from './harness.mjs';
import { checkView } from './layout-checks.mjs';
import { focused, personAt, until } from './person.mjs';
import { startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
const ROOM = `점심 ${run}`;
let people;

before(async () => {
  people = await startTwoPeople({ id, titles: [ROOM] });
});
after(() => people?.end());

test('somebody with an invitation signs up, corrects what is wrong, and is still invited after a reload', async () => {
  const { host, rooms, browser, url } = people;
  const { code } = await host.post(`rooms/${rooms[0]}/links`);
  const guest = await personAt(browser, `${url}/#join/${code}`, { locale: 'ko-KR', phone: true });
  await guest.page.getByText('초대받았어요').waitFor();
  await guest.page.reload();
  await guest.page.getByText('초대받았어요').waitFor();
  await guest.page.getByRole('tab').nth(1).click();
  const problemOf = (name) =>
    guest.page.locator('.field', { has: guest.page.locator(`[name=${name}]`) }).locator('.problem');
  const submit = () => guest.page.locator('form button[type=submit]').click();
  await guest.page.locator('input[name=user]').fill('홍길동');
  await guest.page.locator('input[name=password]').fill('짧다');
  await submit();
  assert.match(await problemOf('user').textContent(), /영문 소문자/);
  assert.match(await problemOf('password').textContent(), /8자 이상/);
  await until('the first wrong field has the focus', () => focused(guest, '[name=user]'));
  await checkView(guest, 'sign-up-problems', { phone: true });
  await guest.page.locator('input[name=user]').fill(id('minji'));
  await guest.page.locator('input[name=password]').fill('자두 주전자 궤도');
  await submit();
  await problemOf('user').getByText('이미 사용 중').waitFor();
  await guest.page.locator('input[name=user]').fill(id('gildong'));
  await submit();
  await guest.page.locator('.room-head h1').getByText(ROOM).waitFor();
  assert.ok(!guest.page.url().includes('join'));

  // On a phone the way back leads from the people to the room, and then to the list.
  await guest.openMembers();
  await guest.page.goBack();
  await guest.page.locator('.people').waitFor({ state: 'hidden' });
  assert.ok(await guest.page.locator('.room-head h1').isVisible());
  await guest.page.goBack();
  await guest.page.locator('.room-item').filter({ hasText: ROOM }).waitFor();
  assert.deepEqual(
    guest.problems.filter((each) => !/status of 409/.test(each)),
    [],
  );
});

test('a chat of two appears with its first message, and can be hidden until the next', async () => {
  const { minji, haru, guest, host } = people;
  const { room } = await guest.post('rooms', { kind: 'direct', with: id('minji') });
  const item = minji.page.locator('.room-item', { has: minji.page.getByText('Haru', { exact: true }) });
  // The room is known once its later neighbour is.
  const { room: later } = await guest.post('rooms', { kind: 'group', title: `Later ${run}`, members: [id('minji')] });
  await minji.page
    .locator('.room-item')
    .filter({ hasText: `Later ${run}` })
    .waitFor();
  assert.equal(await item.count(), 0);
  await guest.post(`rooms/${room}/messages`, { cid: 'one', text: 'first' });
  await item.click();
  await minji.hears('first');
  await minji.roomAction('hide');
  await item.waitFor({ state: 'detached' });
  await minji.page.reload();
  await minji.page
    .locator('.room-item')
    .filter({ hasText: `Later ${run}` })
    .waitFor();
  await until('it stays hidden', async () => (await item.count()) === 0);
  await guest.post(`rooms/${room}/messages`, { cid: 'two', text: 'second' });
  await item.getByText('second').waitFor();
  await host.post(`rooms/${later}/join`);
  assert.deepEqual([...minji.problems, ...haru.problems], []);
});
