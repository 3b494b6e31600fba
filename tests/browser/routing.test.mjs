// What is open follows from the address, and what it shows is loaded if it is missing.

import assert from 'node:assert/strict';
import { signedUp } from './api.mjs';
import { after, before, test } from './harness.mjs';
import { fits, readable } from './layout-checks.mjs';
import { personAt, until } from './person.mjs';
import { startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
let people;
let garden;
let kitchen;
let root;

const say = (client, room, text, more) =>
  client.post(`rooms/${room}/messages`, { cid: crypto.randomUUID(), text, ...more });
const isIn = ({ page }, title) => page.locator('.room-head h1').getByText(title).waitFor();
const addressIs = ({ page }, fragment) => until(fragment, () => new URL(page.url()).hash === fragment);

before(async () => {
  people = await startTwoPeople({ id, titles: ['Garden', 'Kitchen'] });
  [garden, kitchen] = people.rooms;
  root = (await say(people.host, garden, 'Where is the saw?')).seq;
  await say(people.host, garden, 'In the shed', { thread: root });
});

after(() => people?.end());

/** Haru in a new browser, unless `options` has another `token`. */
async function visit(t, fragment, options) {
  const person = await personAt(people.browser, `${people.url}/${fragment}`, { token: people.guest.token, ...options });
  t.after(async () => {
    await person.context.close();
    assert.deepEqual(person.problems, []);
  });
  return person;
}

test('a link to a message leads there after a login, also after a reload of the form', async (t) => {
  const person = await visit(t, `#${garden}/${root}`, { token: null });
  await person.page.reload();
  await person.logIn(id('haru'));
  await person.page.locator('.message:focus').getByText('Where is the saw?').waitFor();
  await addressIs(person, `#${garden}`);
  await say(people.host, garden, 'Welcome back');
  await person.hears('Welcome back');
});

test('a thread and a panel are in the address, and outlive a reload', async (t) => {
  const person = await visit(t, `#${garden}`);
  const { page } = person;
  await person.act('Where is the saw?', 'thread');
  await page.locator('[data-do=pins]').click();
  await addressIs(person, `#${garden}/thread/${root}?panel=pins`);
  await page.reload();
  await page.locator('.thread').getByText('In the shed').waitFor();
  await page.locator('.panel').getByText('No pinned messages').waitFor();
  await person.closePanel();
  await page.locator('[data-do=close-thread]').click();
  await addressIs(person, `#${garden}`);
  await page.goto(`${people.url}/#${kitchen}?panel=nothing`);
  await isIn(person, 'Kitchen');
  await addressIs(person, `#${kitchen}`);
});

test('a room is a step in the history', async (t) => {
  const person = await visit(t, '');
  await person.openRoom('Garden');
  await person.openRoom('Kitchen');
  await person.page.goBack();
  await isIn(person, 'Garden');
  await person.page.goForward();
  await isIn(person, 'Kitchen');
});

test('on a phone the arrow leads to the list past the rooms before, and a linked thread closes into its room', async (t) => {
  const phone = await visit(t, `#${garden}/thread/${root}`, { phone: true });
  await phone.page.locator('[data-do=close-thread]').click();
  await addressIs(phone, `#${garden}`);
  await phone.page.locator('.back').click();
  await addressIs(phone, '');
  await phone.openRoom('Garden');
  await addressIs(phone, `#${garden}`);
  await phone.page.goto(`${people.url}/#${kitchen}`);
  await isIn(phone, 'Kitchen');
  await phone.page.locator('.back').click();
  await phone.page.locator('.room-item').first().waitFor();
  await addressIs(phone, '');
});

test('the members are closed at first, and stay as the user left them', async (t) => {
  const person = await visit(t, `#${garden}`);
  const toggle = (isOpen) => person.page.locator(`[data-do=people][aria-expanded=${isOpen}]`);
  await toggle(false).click();
  await person.openRoom('Kitchen');
  await person.page.locator('.people').waitFor();
  await person.page.reload();
  await toggle(true).click();
  await person.openRoom('Garden');
  await toggle(false).waitFor();
  assert.equal(await person.page.locator('.people').isVisible(), false);
});

test('a link into a group of others says so, and works once the user is let in', async (t) => {
  const { room } = await people.host.post('rooms', { kind: 'group', title: 'Attic', members: [] });
  await say(people.host, room, 'Dust');
  const phone = await visit(t, `#${room}`, { phone: true });
  await phone.page.getByText('You are not in this room').waitFor();
  await fits(phone);
  await readable(phone);
  await phone.shot('room-refused');
  await people.host.post(`rooms/${room}/invite`, { user: id('haru') });
  await phone.page.locator('.join-view [data-do=accept]').click();
  await phone.say('Thank you');
  await phone.hears('Thank you');
});

test('a new name and new words of a saved message reach an open page', async (t) => {
  const { seq } = await say(people.host, kitchen, 'Soup at noon');
  const person = await visit(t, `#${kitchen}?panel=saved`);
  await person.act('Soup at noon', 'save');
  await person.page.locator('.panel').getByText('Soup at noon').waitFor();
  await people.host.patch(`rooms/${kitchen}/messages/${seq}`, { text: 'Soup at one' });
  await person.page.locator('.panel').getByText('Soup at one').waitFor();
  await person.page.locator('.room-column').getByText('민지').first().waitFor();
  await people.host.patch('me', { display_name: 'Minji Kim' });
  await person.page.locator('.room-column').getByText('Minji Kim').first().waitFor();
});

test('what is unread beyond the first page of rooms counts in the title', async (t) => {
  const jun = await signedUp(people.url, id('jun'), 'Jun');
  const { room } = await people.host.post('rooms', { kind: 'open', title: 'Quietest' });
  await jun.post(`rooms/${room}/join`);
  await jun.patch(`rooms/${room}/my`, { notify: 'all' });
  await say(people.host, room, `@${id('jun')} hello`);
  for (let n = 0; n < 104; n++) await jun.post('rooms', { kind: 'group', title: `Room ${n}`, members: [] });
  assert.ok((await jun.get('rooms?limit=100')).rooms.every((listed) => listed.room !== room));
  const { page } = await visit(t, '', { token: jun.token });
  await until('the title counts it', async () => (await page.title()).startsWith('(1)'));
});
