// The user's own settings: status, invisibility, privacy, devices, and preferences for a room.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { createClient, PASSWORD } from './api.mjs';
import { after, before, test } from './harness.mjs';
import { focused, until } from './person.mjs';
import { openForBoth, startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
const ROOM = `Porch ${run}`;
const LATER = `Terrace ${run}`;
let node;
let minji;
let haru;
let host;
let guest;
let room;
let later;
let end;

before(async () => {
  ({
    node,
    minji,
    haru,
    host,
    guest,
    rooms: [room, later],
    end,
  } = await startTwoPeople({ id, titles: [ROOM, LATER], locales: ['ko-KR', 'en-US'] }));
  await openForBoth([minji, haru], ROOM);
});

after(() => end?.());

const close = (person) => person.closeDialogs();
/** Haru's row in Minji's member panel. */
const shown = () => minji.page.locator(`.members li[data-user="${id('haru')}"]`);

test('other users see a status, its owner sees when it ends, and it can be cleared', async () => {
  await minji.openMembers();
  await haru.openAccount();
  await haru.page.locator('input[name=status_emoji]').fill('🍜');
  await haru.page.locator('input[name=status_text]').fill('noodles');
  await haru.page.locator('select[name=status_until]').selectOption('hour');
  await haru.page
    .locator('form')
    .filter({ has: haru.page.locator('[name=status_text]') })
    .locator('button[type=submit]')
    .click();
  await shown().getByText('🍜 noodles').waitFor();
  await haru.page.locator('dialog').getByText('Now: 🍜 noodles, until').waitFor();
  const [mine] = (await host.post('presence', { users: [id('haru')] })).users;
  assert.ok(mine.status.expires_ms > Date.now() + 3_500_000 && mine.status.expires_ms < Date.now() + 3_700_000);
  await haru.shot('account-status-en');
  await haru.page.locator('[data-do=clear-status]').click();
  await shown()
    .getByText(`@${id('haru')}`)
    .waitFor();
});

test('an invisible user looks offline to others, even after opening the account dialog, until they switch it off', async () => {
  await haru.page.locator('input[name=invisible]').check();
  await shown().locator('.avatar.online').waitFor({ state: 'detached' });
  await close(haru);
  await haru.openAccount();
  await until('the switch says so', () => haru.page.locator('input[name=invisible]').isChecked());
  assert.equal(await shown().locator('.avatar.online').count(), 0);
  await haru.page.locator('input[name=invisible]').uncheck();
  await shown().locator('.avatar.online').waitFor();
});

test('private reading and hiding from search take effect at once', async () => {
  await haru.page.locator('dialog [data-tab=privacy]').click();
  await haru.page.locator('input[name=private_reading]').check();
  await haru.page.locator('input[name=hidden]').check();
  await until('the server knows', async () => {
    const { private_reading, findable } = await guest.get('me/privacy');
    return private_reading && !findable;
  });
  assert.deepEqual((await host.get(`users?prefix=${id('haru')}`)).users, []);
  await close(haru);
});

test('a switch that the server refuses goes back and shows the error', async () => {
  await haru.openAccount('privacy');
  const before = haru.page.locator('input[name=hidden]');
  await before.waitFor();
  assert.equal(await before.isChecked(), true);
  await haru.context.setOffline(true);
  await haru.page.evaluate(() => {
    WebSocket.prototype.send = () => {
      throw new DOMException('gone');
    };
  });
  await before.click();
  await haru.page.locator('.switch-row .problem').filter({ hasText: /\S/ }).waitFor();
  assert.equal(await before.isChecked(), true);
  await haru.context.setOffline(false);
  await haru.page.reload();
  await haru.page.locator('.composer-input').waitFor();
  // What the browser has kept is shown before there is a connection. The members come only with one.
  await haru.openMembers();
});

test('the device list shows who is online, and logs out a device', async () => {
  const { token } = await createClient(node.url).post('login', {
    user: id('haru'),
    password: PASSWORD,
    device: 'Old phone',
  });
  await haru.openAccount('security');
  const old = haru.page.locator('.sessions li').filter({ hasText: 'Old phone' });
  await old.getByText('last seen').waitFor();
  await haru.page.locator('.sessions li').first().getByText('This device').waitFor();
  await haru.shot('devices-en');
  await old.locator('[data-do=revoke]').click();
  await old.waitFor({ state: 'detached' });
  await assert.rejects(createClient(node.url, token).get('me'), /401/);
  await close(haru);
});

test('a user downloads everything they are and have said', async () => {
  await host.post(`rooms/${room}/messages`, { cid: 'mine', text: '내가 쓴 말 <b>' });
  await minji.openAccount('privacy');
  await minji.page.locator('[data-do=own-data] summary').click();
  await minji.shot('own-data-ko');
  const begun = minji.page.waitForEvent('download');
  await minji.page.locator('[data-do=own-data] button[type=submit]').click();
  const download = await begun;
  assert.equal(download.suggestedFilename(), `madang-${id('minji')}.jsonl`);
  const lines = (await readFile(await download.path(), 'utf8')).trim().split('\n').map(JSON.parse);
  assert.equal(lines.find(({ type }) => type === 'profile').data.user, id('minji'));
  assert.ok(lines.some(({ type, data }) => type === 'message' && data.text === '내가 쓴 말 <b>'));
  await close(minji);
});

test('a user pins a room to the top of their list and sets it to do not disturb', async () => {
  const titles = () => minji.page.locator('.room-item-name').allTextContents();
  await minji.openRoom(LATER);
  assert.ok((await titles())[0].includes(ROOM));
  await minji.roomAction('my-room');
  await minji.page.locator('[data-do=pin-room]').check();
  await until('it is on top', async () => (await titles())[0].includes(LATER));
  await minji.page.locator('dialog input[value=night]').check();
  await close(minji);
  await until('the focus is back', () => focused(minji, '[data-do=room-title]'));
  await minji.page.locator('.room-item.is-quiet').filter({ hasText: LATER }).waitFor();
  const { my } = await host.get(`rooms/${later}`);
  assert.ok(my.pinned && my.quiet_until_ms > Date.now() + 7 * 3_600_000);
  assert.ok(!(await guest.get(`rooms/${later}`)).my.pinned);
  await minji.roomAction('my-room');
  await minji.page.locator('dialog').getByText('까지 조용히').waitFor();
  await minji.shot('my-room-ko');
  await close(minji);
});

test('neither page logged an error', () => {
  assert.deepEqual([minji.problems, haru.problems], [[], []]);
});
