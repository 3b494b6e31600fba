// The page shows a lost connection at once, in every view, and recovers by itself.

import assert from 'node:assert/strict';
import { after, before, test } from './harness.mjs';
import { fits, readable, usable } from './layout-checks.mjs';
import { OWN_NODE } from './node.mjs';
import { personAt, until } from './person.mjs';
import { startTwoPeople } from './setup.mjs';
import { needs } from './skip.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
const ROOM = `Yard ${run}`;
let node;
let browser;
let minji;
let haru;
let end;

before(async () => {
  ({ node, browser, minji, haru, end } = await startTwoPeople({ id, titles: [ROOM], locales: ['ko-KR', 'en-US'] }));
  await haru.openRoom(ROOM);
});

after(() => end?.());

const notice = (person) => person.page.locator('.connection-status');

test('on a phone both the room and the list show a lost connection', async () => {
  needs(node.canRestart, OWN_NODE);
  const phones = [
    await personAt(browser, node.url, { phone: true, locale: 'ko-KR' }),
    await personAt(browser, node.url, { phone: true, colorScheme: 'dark' }),
  ];
  for (const phone of phones) {
    await phone.logIn(id('minji'));
    await phone.openRoom(ROOM);
    await phone.page.locator('.composer-input').waitFor();
  }
  const bringBack = await node.kill();
  for (const [n, phone] of phones.entries()) {
    await notice(phone).waitFor();
    await fits(phone);
    await usable(phone, true);
    await readable(phone);
    await phone.shot(`offline-room-${n}`);
  }
  await phones[0].page.goBack();
  await phones[0].page.locator('.sidebar').waitFor();
  assert.ok(await notice(phones[0]).isVisible());
  await phones[0].shot('offline-list');
  await notice(haru).waitFor();
  await haru.shot('offline-desktop');
  await bringBack();
  for (const person of [...phones, haru]) await notice(person).waitFor({ state: 'hidden' });
  for (const phone of phones) {
    assert.deepEqual(phone.problems, []);
    await phone.context.close();
  }
});

test('an offline browser is reported at once, and a message written meanwhile arrives once', async () => {
  needs(node.canRestart, OWN_NODE);
  await minji.openRoom(ROOM);
  const thaw = await node.freeze();
  await haru.context.setOffline(true);
  await until('it is said', () => notice(haru).isVisible(), 5_000);
  await haru.say('written in a tunnel');
  thaw();
  await haru.context.setOffline(false);
  await minji.hears('written in a tunnel');
  await notice(haru).waitFor({ state: 'hidden' });
  assert.equal((await minji.bubbles()).filter((text) => text === 'written in a tunnel').length, 1);
});

test('neither page logged an error', () => {
  assert.deepEqual([minji.problems, haru.problems], [[], []]);
});
