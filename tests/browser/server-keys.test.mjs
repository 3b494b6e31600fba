// What a product's server does with its key: how the chat page shows it, and the staff page.

import assert from 'node:assert/strict';
import { createClient } from './api.mjs';
import { after, before, test } from './harness.mjs';
import { checkView } from './layout-checks.mjs';
import { OWN_NODE } from './node.mjs';
import { personAt } from './person.mjs';
import { openForBoth, startTwoPeople } from './setup.mjs';
import { needs } from './skip.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
const TITLE = `Order ${run}`;
let scene;
let minji;
let haru;
let server;
let room;

before(async () => {
  const settings = [`safety.admins=${id('minji')}`];
  scene = await startTwoPeople({ id, titles: [], locales: ['en-US', 'ko-KR'], settings });
  ({ minji, haru } = scene);
  needs(scene.node.canRestart, OWN_NODE);
  const key = await scene.node.operate('key', 'create', 'shop', '--scopes', 'rooms,send');
  server = createClient(scene.url, key.trim());
  ({ room } = await server.post('server/rooms', { key: 'order-7', title: TITLE, members: [id('minji'), id('haru')] }));
  await openForBoth([minji, haru], TITLE);
});
after(() => scene?.end());

const send = (fields) => server.post(`server/rooms/${room}/messages`, fields);

test('the system has a name, and what a server has sent says so', async () => {
  await send({ cid: 'paid', text: 'The order is paid.' });
  await minji.rowOf('The order is paid.').locator('.sender').getByText('System').waitFor();
  await haru.page.locator('.room-item').getByText('시스템: The order is paid.').waitFor();
  await send({ cid: 'thanks', user: id('minji'), text: 'Thank you!' });
  await minji.rowOf('Thank you!').getByText('via server').waitFor();
  await haru.rowOf('Thank you!').getByText('서버 발송').waitFor();
  await minji.say('By my own hand');
  await haru.hears('By my own hand');
  assert.equal(await haru.rowOf('By my own hand').locator('.by-server').count(), 0);
  await checkView(haru, 'server-room-ko');

  await minji.rowOf('The order is paid.').locator('.sender').click();
  await minji.page.locator('dialog').getByText('This is not a person.').waitFor();
  await minji.closeDialogs();
  assert.doesNotMatch(await minji.page.locator('#app').textContent(), /_server/);
});

test('nobody owns the room or invites to it, and the server removes members', async () => {
  await minji.openMembers();
  await minji.page.locator(`.members li[data-user="${id('haru')}"]`).waitFor();
  assert.equal(await minji.page.locator('[data-do=invite]:visible').count(), 0);
  await server.delete(`server/rooms/${room}/members/${id('haru')}`);
  await minji.page.getByText('System removed Haru').waitFor();
  await haru.page.locator('.room-item').filter({ hasText: TITLE }).waitFor({ state: 'detached' });
  assert.deepEqual([...minji.problems, ...haru.problems], []);
});

test('an admin sees a key and what it did, and revokes it', async (t) => {
  const look = { phone: true, token: scene.host.token };
  const admin = await personAt(scene.browser, `${scene.url}/staff#rooms/${room}`, look);
  t.after(() => admin.context.close());
  const { page } = admin;
  await page.locator('.facts').getByText('Nobody').waitFor();
  await page.locator('[data-part=keys]').click();
  const key = page.locator('li[data-key]').filter({ hasText: 'shop' });
  await key.getByText('Manage rooms').waitFor();
  await checkView(admin, 'server-keys-phone-en', look);
  await key.locator('[data-do=revoke-key]').click();
  await page.locator('dialog .danger').click();
  await page.getByText('There are no server keys.').waitFor();
  await assert.rejects(send({ cid: 'late', text: 'Too late' }), /401/);

  await page.locator('[data-part=audit]').click();
  for (const line of [
    'The operator made the server key “shop”',
    `The key “shop” created ${TITLE}`,
    `The key “shop” sent a message as System in ${TITLE}`,
    `The key “shop” sent a message as @${id('minji')} in ${TITLE}`,
    `The key “shop” removed @${id('haru')} from ${TITLE}`,
    `@${id('minji')} revoked the server key “shop”`,
  ])
    await page.getByText(line).waitFor();
  await admin.shot('server-audit-phone-en');

  const entries = (text) => page.locator('.entry').filter({ hasText: text });
  await page.getByLabel('Done by').selectOption('staff');
  await entries('revoked the server key').waitFor();
  assert.equal(await entries('The key “shop”').count(), 0);
  await page.getByLabel('Done by').selectOption('keys');
  await entries('created').first().waitFor();
  assert.equal(await entries('revoked the server key').count(), 0);
  await page.getByLabel('Username').fill(`@${id('haru')}`);
  await page.getByRole('button', { name: 'Filter' }).click();
  await entries(`removed @${id('haru')}`).waitFor();
  assert.equal(await entries('sent a message').count(), 0);
  await checkView(admin, 'server-audit-filter-phone-en', look);
  assert.deepEqual(admin.problems, []);
});
