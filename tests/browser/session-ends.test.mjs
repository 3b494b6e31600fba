// Each way in which a session ends, against each thing that its browser holds. What a device receives is in
// node/tests/server/session_ends.rs.

import assert from 'node:assert/strict';
import { SHORT_PROOFS, startWithAdmin, untilStale } from './account-setup.mjs';
import { PASSWORD } from './api.mjs';
import { after, before, test } from './harness.mjs';
import { until } from './person.mjs';
import { file } from './samples.mjs';
import { chooseHistory, stored } from './secret-history.mjs';

const NEW_PASSWORD = 'another kettle on the hill';
/** How each thing is found in the browser's storages. */
const THINGS = {
  draft: /half a thought/,
  'file of the draft': /"blob"/,
  'unsent message': /plain and unsent/,
  'unsent secret message': /secret and unsent/,
  'open room': /"place":"#/,
  'keys of the device': /last_resort/,
  'keys of a room': /commitSeq/,
  'secret history': /secret and read/,
  'copy of a plain message': /plain and read/,
};
const NOTHING = [];
const HISTORY = ['secret history'];
/** The server has the plain messages, so their copies go with every end. */
const ALL = Object.keys(THINGS).filter((thing) => thing !== 'copy of a plain message');

let site;
before(async () => {
  site = await startWithAdmin();
});
after(() => site?.stop());

async function restart(...settings) {
  await (await site.node.kill({ settings }))();
}

async function revoke({ user, own }, query = '') {
  const { session } = (await own.get('me/sessions')).sessions.find(({ current }) => current);
  await (await site.logIn(user)).delete(`me/sessions/${session}${query}`);
}

async function logOut(page, choice) {
  await page.locator('[data-do=account]').click();
  await page.locator('[data-do=log-out]').click();
  await chooseHistory({ page }, choice);
}

/** `end` happens while the browser has no connection. `mend` makes a login possible again. */
const ENDS = {
  'a logout': { stays: HISTORY, end: ({ person }) => logOut(person.page, 'keep') },
  'a logout with "Delete"': { stays: NOTHING, end: ({ person }) => logOut(person.page, 'erase') },
  'a logout in another tab': {
    stays: HISTORY,
    async end({ person, room }) {
      const tab = await person.context.newPage();
      await tab.goto(`${site.node.url}/#${room}`);
      await tab.locator('.room-item').first().waitFor();
      await logOut(tab, 'keep');
    },
  },
  'a wipe': { stays: NOTHING, end: (scene) => revoke(scene, '?wipe=true') },
  'a deleted account': { stays: NOTHING, end: ({ own }) => own.post('me/delete', { password: PASSWORD }) },
  'a logout from another device': { stays: ALL, end: (scene) => revoke(scene) },
  'an expiry': { stays: ALL, end: () => restart('auth.session_age_ms=1'), mend: () => restart() },
  'a suspension': {
    stays: ALL,
    end: ({ user }) => site.admin.post(`suspensions/${user}`),
    mend: ({ user }) => site.admin.delete(`suspensions/${user}`),
  },
  'a new password': {
    stays: ALL,
    password: NEW_PASSWORD,
    end: async ({ user }) =>
      (await site.logIn(user)).post('me/password', { old_password: PASSWORD, new_password: NEW_PASSWORD }),
  },
  'one login too many': {
    stays: ALL,
    async end({ user }) {
      await restart('limits.sessions_per_user_max=1');
      await site.logIn(user);
    },
    mend: () => restart(),
  },
};

async function held(person) {
  const databases = ['madang', 'madang.files', 'madang.secret', 'madang.events'].map((name) => stored(person, name));
  const rest = person.page.evaluate(() => [localStorage, sessionStorage].flatMap(Object.values).join());
  const all = (await Promise.all([...databases, rest])).join();
  return Object.keys(THINGS).filter((thing) => THINGS[thing].test(all));
}

async function holds(person, expected) {
  let found;
  const isExpected = async () => {
    found = await held(person);
    return found.join() === expected.join();
  };
  await until('the storages settle', isExpected).catch(() => assert.deepEqual(found, expected));
}

/** A browser that has all things and no connection. `connect()` gives it one. */
async function withEverything(user) {
  const own = await site.signUp(user);
  const { room } = await own.post('rooms', { kind: 'group', title: 'Yard' });
  await own.post('rooms', { kind: 'group', title: 'Diary', secret: true });
  await own.post(`rooms/${room}/messages`, { cid: 'read', text: 'plain and read' });
  const person = await site.open('/icon.svg', own);
  const { page } = person;
  const sockets = [];
  let isCut = false;
  await person.context.routeWebSocket(/./, (socket) =>
    isCut ? socket.close() : sockets.push(socket, socket.connectToServer()),
  );
  await page.goto(`${site.node.url}/#${room}`);
  await person.hears('plain and read');
  await person.openRoom('Diary');
  await person.say('secret and read');
  await person.hears('secret and read');
  isCut = true;
  await Promise.all(sockets.map((socket) => socket.close()));
  await page.locator('.connection-status').waitFor();
  await person.say('secret and unsent');
  await person.openRoom('Yard');
  await person.say('plain and unsent');
  await page.locator('.composer input[type=file]').setInputFiles(file('notes.bin'));
  await page.locator('.composer-input').fill('half a thought');
  await holds(
    person,
    Object.keys(THINGS).filter((thing) => thing !== 'open room'),
  );
  async function connect() {
    isCut = false;
    await page.evaluate(() => dispatchEvent(new Event('online')));
  }
  return { user, own, room, person, connect };
}

async function findsEverything(person) {
  const { page } = person;
  await page.locator('.room-head h1').getByText('Yard').waitFor();
  await person.hears('plain and unsent');
  assert.equal(await page.locator('.composer-input').inputValue(), 'half a thought');
  await person.press('send');
  await page.locator('.message[data-status=logged]').getByText('notes.bin').waitFor();
  await person.openRoom('Diary');
  await person.hears('secret and unsent');
  assert.equal((await person.bubbles()).filter((text) => text.includes('secret and')).length, 2);
}

for (const [index, [name, { stays, end, mend, password }]] of Object.entries(ENDS).entries())
  test(`after ${name} the browser has ${stays === ALL ? 'all that was its own' : `${stays[0] ?? 'nothing'} left`}`, async () => {
    const scene = await withEverything(`user${index}`);
    const { person } = scene;
    await end(scene);
    await scene.connect();
    await person.page.locator('.auth').waitFor();
    await holds(person, stays);
    await mend?.(scene);
    if (stays === ALL) {
      await person.logIn(scene.user, password);
      await findsEverything(person);
    }
    await person.context.close();
  });

test('a login that was left open wipes another device only with the password', async (t) => {
  await restart(SHORT_PROOFS);
  t.after(() => restart());
  const phone = await site.signUp('bora');
  await phone.post('rooms', { kind: 'group', title: 'Diary', secret: true });
  const left = await site.logIn('bora');
  const person = await site.open('/', left);
  await person.page.locator('.room-item').first().waitFor();
  await untilStale(left);
  await person.openAccount('security');
  await person.press('revoke');
  await chooseHistory(person, 'erase');
  await person.sees('Your password (@bora)');
  await phone.get('me');
  await person.enter({ password: PASSWORD });
  await until('it is wiped', () =>
    phone.get('me').then(
      () => false,
      ({ message }) => /wiped/.test(message),
    ),
  );
  await person.leave();
});

test('it all waits through the visit of another user, who sees none of it, and through the end of its tab', async () => {
  const scene = await withEverything('haru');
  const { person } = scene;
  await revoke(scene);
  await scene.connect();
  await person.sees('What you haven’t sent is kept');

  await person.signUp('jun', 'Jun');
  await person.page.locator('.no-rooms:visible').waitFor();
  assert.equal(new URL(person.page.url()).hash, '');
  await person.press('account');
  await person.press('log-out');
  await person.page.locator('input[name=user]').waitFor();
  assert.ok(await person.page.locator('[data-do=ended]').isHidden());

  // A new tab has none of this one's storage.
  await person.page.goto(`${site.node.url}/icon.svg`);
  await person.page.evaluate(() => sessionStorage.clear());
  await person.page.goto(site.node.url);
  await person.logIn('haru');
  await findsEverything(person);
  await person.context.close();
});
