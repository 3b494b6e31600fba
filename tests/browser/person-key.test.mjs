// No end of a session loses the key that links devices, and the page never waits for a device that cannot link.

import assert from 'node:assert/strict';
import { startWithAdmin } from './account-setup.mjs';
import { createClient } from './api.mjs';
import { after, before, test } from './harness.mjs';
import { until, untilDevice } from './person.mjs';
import { chooseHistory, stored } from './secret-history.mjs';

let site;
before(async () => {
  site = await startWithAdmin();
});
after(() => site?.stop());

const restart = async (...settings) => (await site.node.kill({ settings }))();
const note = ({ page }) => page.locator('[data-note=new]');
const offersFirst = (person, what) => note(person).locator(`[data-do=${what}].primary`).waitFor();
const clientOf = async ({ page }) =>
  createClient(site.node.url, await page.evaluate(() => localStorage.getItem('madang.token')));

async function logIn(person, user) {
  await person.logIn(user);
  await person.isInChat();
  await untilDevice(person);
}

/** A new browser, in which the user has logged in. */
async function newBrowser(t, user) {
  const person = await site.open('/');
  t.after(() => person.context.close());
  await logIn(person, user);
  return person;
}

/** A new user who has never had a secret chat, and whose only session is in this browser. */
async function firstBrowser(t, user) {
  await (await site.signUp(user)).post('logout');
  return newBrowser(t, user);
}

/** `choice` is the answer about the history, if the page is to ask for one. */
async function logOut(person, choice) {
  const own = await clientOf(person);
  await person.press('account');
  await person.press('log-out');
  if (choice) await chooseHistory(person, choice);
  await person.page.locator('.auth').waitFor();
  await until('the session has ended', () =>
    own
      .get('me')
      .then(Boolean, () => false)
      .then((isValid) => !isValid),
  );
}

/** The session of `own` ends all others. */
async function revokeOthers(own) {
  for (const { session, current } of (await own.get('me/sessions')).sessions)
    if (!current) await own.delete(`me/sessions/${session}`);
}

async function newSecretChat(user) {
  const friend = await site.signUp(`friend-of-${user}`);
  const { room } = await friend.post('rooms', { kind: 'direct', with: user, secret: true });
  return { friend, room };
}

async function openChat(person, room) {
  await person.page.goto(`${site.node.url}/#${room}`);
  await person.page.locator('[data-do=safety]').waitFor();
}

async function assertWrites(person, text) {
  await person.say(text);
  await person.hears(text);
  assert.equal(await note(person).count(), 0);
}

const ENDS = {
  'a logout that asks nothing': (person) => logOut(person),
  async 'a logout from another device'(_, user) {
    const other = await site.logIn(user);
    await revokeOthers(other);
    await other.post('logout');
  },
  async 'an expiry'(person) {
    await restart('auth.session_age_ms=1');
    await person.page.locator('.auth').waitFor();
    await restart();
  },
};

for (const [index, [name, end]] of Object.entries(ENDS).entries())
  test(`after ${name} the only browser reads a first secret chat without a link`, async (t) => {
    const user = `only${index}`;
    const person = await firstBrowser(t, user);
    await end(person, user);
    await person.page.locator('.auth').waitFor();
    const { friend, room } = await newSecretChat(user);
    const writer = await site.open(`/#${room}`, friend);
    t.after(() => writer.context.close());
    await assertWrites(writer, 'while you were away');
    await logIn(person, user);
    await openChat(person, room);
    await person.hears('while you were away');
    await assertWrites(person, 'back again');
    await writer.hears('back again');
  });

test('two browsers that take turns before the first secret chat need no link', async (t) => {
  const first = await firstBrowser(t, 'turns');
  await logOut(first);
  await logOut(await newBrowser(t, 'turns'));
  await logIn(first, 'turns');
  await openChat(first, (await newSecretChat('turns')).room);
  await assertWrites(first, 'hello');
});

test('after a logout with "Delete" the only browser is offered to start over', async (t) => {
  const person = await firstBrowser(t, 'erased');
  const { room } = await newSecretChat('erased');
  await openChat(person, room);
  await assertWrites(person, 'with the first key');
  await logOut(person, 'erase');
  await until('the key is gone', async () => !/privateKey/.test(await stored(person, 'madang.secret')));
  await logIn(person, 'erased');
  await openChat(person, room);
  await offersFirst(person, 'start-over');
  assert.equal(await note(person).locator('[data-do=link]').count(), 0);
  await person.press('start-over');
  await person.dialog().locator('button.danger').click();
  await note(person).waitFor({ state: 'detached' });
  await assertWrites(person, 'with a new key');
});

test('a link is offered only while a device that has the key is logged in', async (t) => {
  const first = await firstBrowser(t, 'three');
  const { room } = await newSecretChat('three');
  await openChat(first, room);
  await assertWrites(first, 'hello');
  // The third one has no key to give either.
  const [second] = [await newBrowser(t, 'three'), await newBrowser(t, 'three')];
  await openChat(second, room);
  await offersFirst(second, 'link');
  await logOut(first, 'keep');
  await offersFirst(second, 'start-over');
  await logIn(first, 'three');
  await offersFirst(second, 'link');

  await second.press('link');
  await second.page.locator('.link-step[data-state=requested]').waitFor();
  await revokeOthers(await clientOf(second));
  await second.dialog().getByText('No device that can link this one is logged in').waitFor();
});

test('a cleared browser, whose session the server still lists, can start over while it waits for a link', async (t) => {
  const lost = await firstBrowser(t, 'cleared');
  const { room } = await newSecretChat('cleared');
  await openChat(lost, room);
  await assertWrites(lost, 'with the first key');
  await lost.page.close();
  const person = await newBrowser(t, 'cleared');
  await openChat(person, room);
  await person.press('link');
  await person.dialog().locator('[data-do=start-over]').click();
  await chooseHistory(person, 'keep');
  await until(
    'it has started over',
    async () => (await person.page.locator('dialog, [data-note]:visible').count()) === 0,
  );
  await assertWrites(person, 'with a new key');
});
