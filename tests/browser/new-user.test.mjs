// What the page says, and in which order, where a new user could misread it.

import assert from 'node:assert/strict';
import { PHONE, startWithAdmin } from './account-setup.mjs';
import { PASSWORD } from './api.mjs';
import { after, before, test } from './harness.mjs';
import { focused } from './person.mjs';

let site;
before(async () => {
  site = await startWithAdmin();
});
after(() => site?.stop());

test('a room stops saying that its creator is alone once somebody is invited', async () => {
  const own = await site.signUp('alone');
  const { room } = await own.post('rooms', { kind: 'group', title: 'Yard' });
  const person = await site.open(`/#${room}`, own);
  const alone = person.page.locator('.alone');
  await alone.waitFor();
  await own.post(`rooms/${room}/invite`, { user: 'minji' });
  await person.sees('invited 김민지');
  await alone.waitFor({ state: 'hidden' });
  await site.admin.post(`rooms/${room}/leave`);
  await alone.waitFor();
  await person.leave();
});

test('a new open room has no line about its settings, until they are changed', async () => {
  const own = await site.signUp('opener');
  const person = await site.open('/', own);
  await person.createRoom('open', { title: 'Square' });
  await person.say('first words');
  await person.hears('first words');
  const lines = person.page.locator('.room-event', { hasText: 'changed the room settings' });
  assert.equal(await lines.count(), 0);
  const room = new URL(person.page.url()).hash.slice(1);
  assert.equal((await own.get(`rooms/${room}`)).features.preview, true);
  await own.patch(`rooms/${room}`, { features: { preview: false } });
  await lines.waitFor();
  await person.leave();
});

test('a new secret chat with one person is direct, and needs no acceptance', async () => {
  const person = await site.open('/', await site.signUp('alice'));
  await person.page.locator('.no-rooms, .first-steps:visible').first().waitFor();
  await person.press('new-room');
  await person.press('new-secret');
  await person.dialog().locator('.secret-differences').waitFor();
  assert.ok(await focused(person, '[name=with]'));
  await person.page.keyboard.type('minji');
  await person.dialog().locator('[type=submit]').click();
  await person.page.locator('[data-do=safety]').waitFor();
  const { kind, my } = await site.admin.get(`rooms/${new URL(person.page.url()).hash.slice(1)}`);
  assert.deepEqual([kind, my.state], ['direct', 'joined']);
  await person.leave();
});

test('the search says that it leaves out secret chats, to those who have one', async () => {
  const own = await site.signUp('seeker');
  const { room } = await own.post('rooms', { kind: 'group', title: 'Yard' });
  await own.post(`rooms/${room}/messages`, { cid: 'plum', text: 'plum' });
  const person = await site.open('/', own);
  await person.press('search');
  await person.page.locator('.search-form input[type=search]').fill('quince');
  await person.page.getByText('No messages found.', { exact: true }).waitFor();
  await own.post('rooms', { kind: 'group', title: 'Diary', secret: true });
  await person.sees('No messages found. Secret chats aren’t searched.');
  await person.page.locator('.search-form input[type=search]').fill('plum');
  await person.sees('1 message. Secret chats aren’t searched.');
  await person.leave();
});

test('the switch for a shared computer is above the button that logs in or signs up', async () => {
  const person = await site.open('/');
  const topOf = async (selector) => (await person.page.locator(selector).boundingBox()).y;
  for (const tab of ['login', 'signup']) {
    await person.page.locator(`#tab-${tab}`).click();
    assert.ok((await topOf('[name=shared]')) < (await topOf('[type=submit]')), tab);
  }
  await person.leave();
});

test('after the end of a session the user name is filled in, but not after a logout', async () => {
  const own = await site.signUp('ended');
  const person = await site.open('/', own, PHONE);
  const name = person.page.locator('input[name=user]');
  await person.page.locator('.no-rooms:visible').waitFor();
  await own.post('logout');
  await name.waitFor();
  assert.equal(await name.inputValue(), 'ended');
  assert.ok(await focused(person, '[name=password]'));
  await person.enter({ password: PASSWORD });
  await person.press('account');
  await person.press('log-out');
  assert.equal(await name.inputValue(), '');
  await person.leave();
});

test('in Korean the end of a session is called a logout', async () => {
  const own = await site.signUp('korean');
  const person = await site.open('/', own, PHONE);
  await person.page.locator('.no-rooms:visible').waitFor();
  await own.post('logout');
  await person.sees('로그아웃되었어요');
  await person.leave();
});
