// The page says what is true, in its own words and in the user's language.

import assert from 'node:assert/strict';
import { PASSWORD, signedUp } from './api.mjs';
import { after, before, test } from './harness.mjs';
import { personAt } from './person.mjs';
import { startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
const ROOM = `Yard ${run}`;
const DAY_MS = 86_400_000;
let people;

before(async () => {
  people = await startTwoPeople({
    id,
    titles: [ROOM],
    locales: ['ko-KR', 'en-US'],
    settings: [`safety.admins=${id('minji')}`, 'safety.words=casino'],
  });
});

after(() => people?.end());

const submit = ({ page }) => page.locator('dialog form button[type=submit]:visible').first().click();
const problemOf = ({ page }) => page.locator('.problem:not(:empty)').textContent();

test('a forward shows the names of those whom it mentions', async () => {
  const { url, host, rooms, haru } = people;
  // Haru has never seen this name.
  const jiu = await signedUp(url, id('jiu'), '박지우');
  const { room } = await host.post('rooms', { kind: 'group', title: 'Kitchen', members: [id('jiu')] });
  await jiu.post(`rooms/${room}/join`);
  const text = `ask @${id('jiu')}, not @nobody or @all`;
  const { seq } = await host.post(`rooms/${room}/messages`, { cid: 'a', text, mentions: { users: [id('jiu')] } });
  await host.post(`rooms/${rooms[0]}/forwards`, { cid: 'b', from_room: room, from_seq: seq });
  const named = 'ask @박지우, not @nobody or @all';
  await haru.page.locator('.room-item').filter({ hasText: ROOM }).getByText(named).waitFor();
  await haru.openRoom(ROOM);
  await haru.rowOf(named).waitFor();
});

test('an invitation says who was a member or invited already', async () => {
  const { url, host, rooms, haru } = people;
  await signedUp(url, id('ara'), 'Ara');
  await signedUp(url, id('sora'), 'Sora');
  await host.post(`rooms/${rooms[0]}/invite`, { user: id('ara') });
  await haru.openRoom(ROOM);
  await haru.openMembers();
  await haru.page.locator(`.members li[data-user="${id('ara')}"]`).waitFor();
  await haru.roomAction('invite');
  await haru.page.locator('dialog input[name=user]').fill(['minji', 'ara', 'sora'].map(id).join(' '));
  await submit(haru);
  await haru.page.getByText(`Invited @${id('sora')}.`).waitFor();
  await haru.page.getByText(`Already in this room: @${id('minji')}`).waitFor();
  await haru.page.getByText(`Already invited: @${id('ara')}`).waitFor();
  await haru.shot('invited-already-en');
});

test('a refused invitation says who is banned, and how many places a full room has', async () => {
  const { url, host, guest, haru } = people;
  const title = `Shed ${run}`;
  const { room } = await host.post('rooms', { kind: 'group', title, members: [id('haru')] });
  await guest.post(`rooms/${room}/join`);
  for (const name of ['bad', 'late']) await signedUp(url, id(name), name);
  await host.post(`rooms/${room}/bans`, { user: id('bad') });
  await host.patch(`rooms/${room}`, { places_max: 2 });
  await haru.openRoom(title);
  for (const [name, sentence] of [
    ['bad', `@${id('bad')} is banned from this room. Lift the ban first.`],
    ['late', 'This room is full: it has places for 2 people. Its admins can make space.'],
  ]) {
    await haru.roomAction('invite');
    await haru.page.locator('dialog input[name=user]').fill(id(name));
    await submit(haru);
    assert.equal(await problemOf(haru), sentence);
    await haru.shot(`invite-${name}-en`);
    await haru.closeDialogs();
  }
});

test('the report of a person speaks of the person', async () => {
  const { host, rooms, haru } = people;
  await host.post(`rooms/${rooms[0]}/messages`, { cid: 'c', text: 'hello' });
  await haru.openRoom(ROOM);
  await haru.act('hello', 'sender');
  await haru.page.locator('dialog [data-do=report]').click();
  const hint = haru.page.locator('dialog form .hint').first();
  assert.match(await hint.textContent(), new RegExp(`about @${id('minji')}`));
  await haru.shot('report-person-en');
  await haru.closeDialogs();
});

test('a wrong password in "Delete account" does not speak of a username', async () => {
  const { haru } = people;
  await haru.openAccount('privacy');
  await haru.page.locator('[data-do=delete-account] summary').click();
  await haru.page.locator('input[name=delete_password]').fill(`not ${PASSWORD}`);
  await haru.page.locator('[data-do=delete-account] button[type=submit]').click();
  assert.equal(await problemOf(haru), 'Wrong password.');
  await haru.closeDialogs();
});

test('an empty name is refused in the language of the page', async () => {
  const { minji } = people;
  await minji.openAccount('profile');
  await minji.page.locator('dialog input[name=display_name]').fill(' ');
  await minji.page.keyboard.press('Enter');
  assert.equal(await problemOf(minji), '눈에 보이는 이름을 1~64자로 써 주세요.');
  assert.equal(await minji.page.locator('dialog input[name=display_name]').getAttribute('aria-invalid'), 'true');
  await minji.shot('empty-name-ko');
  await minji.closeDialogs();
});

test('a refused message says why in the language of the page', async () => {
  const { minji } = people;
  await minji.openRoom(ROOM);
  await minji.say('casino');
  await minji.page.locator('.failed-note').getByText('여기서 쓸 수 없는 단어가 있어요.').waitFor();
  await minji.shot('refused-message-ko');
});

test('a suspended user reads why and until when', async () => {
  const { url, browser, host } = people;
  const { token } = await signedUp(url, id('troll'), 'Troll');
  const troll = await personAt(browser, url, { locale: 'ko-KR', phone: true, token });
  await troll.page.locator('.shell').waitFor();
  await host.post(`suspensions/${id('troll')}`, { for_ms: 7 * DAY_MS, reason: '도배' });
  await troll.page.locator('[data-do=ended]').getByText('이용이 정지됐어요').waitFor();
  await troll.logIn(id('troll'));
  assert.match(await problemOf(troll), /^\d+년 \d+월 \d+일 .+까지 이용이 정지된 계정이에요\. 사유: 도배$/);
  await troll.shot('suspended-ko');
  await troll.context.close();
});
