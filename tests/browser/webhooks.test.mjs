// Webhooks in the settings of a room, and bots in the settings of the account.

import assert from 'node:assert/strict';
import { createClient } from './api.mjs';
import { after, before, test } from './harness.mjs';
import { openForBoth, startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
const ROOM = `Workshop ${run}`;
let node;
let minji;
let haru;
let host;
let room;
let end;

before(async () => {
  ({
    node,
    minji,
    haru,
    host,
    rooms: [room],
    end,
  } = await startTwoPeople({ id, titles: [ROOM], locales: ['en-US', 'ko-KR'] }));
  await openForBoth([minji, haru], ROOM);
});

after(() => end?.());

const dialog = (person) => person.page.locator('dialog').last();
const submit = (person) => dialog(person).locator('button[type=submit]').click();
const secret = (person, label) => dialog(person).getByLabel(label, { exact: true }).inputValue();

test('a webhook is made in the room settings, and others see that a program posts', async () => {
  await minji.roomAction('settings');
  await minji.page.locator('[data-do=create-webhook]').click();
  await dialog(minji).locator('[name=display_name]').fill('Nightly build');
  await submit(minji);
  const url = await secret(minji, 'Address for your program');
  assert.equal(await secret(minji, 'Try it in a terminal'), `curl --data-urlencode 'text=hello' ${url}`);
  await minji.shot('webhook-en');
  const answer = await fetch(url, { method: 'POST', body: new URLSearchParams({ text: 'all is well' }) });
  assert.equal(await answer.text(), 'ok');
  const message = haru.page.locator('.message').filter({ hasText: 'all is well' });
  await message.locator('.sender').getByText('Nightly build').waitFor();
  await message.locator('.sender .program').getByText('봇').waitFor();
  await haru.shot('webhook-message-ko');
  await haru.roomAction('listeners');
  await dialog(haru).getByText('이 방의 대화를 웹훅으로 받는 앱이 없어요.').waitFor();
  await haru.closeDialogs();
  await minji.closeDialogs();
  await minji.roomAction('settings');
  await minji.page.locator('[data-do=delete-webhook]').click();
  await dialog(minji).locator('.actions .danger').click();
  await minji.page.locator('[data-do=delete-webhook]').waitFor({ state: 'detached' });
  assert.equal((await fetch(url, { method: 'POST', body: 'text=again' })).status, 404);
  await minji.closeDialogs();
});

test('a bot is created with a token, which ends when it is revoked', async () => {
  await minji.openAccount('security');
  await minji.page.locator('summary').getByText('Your bots').click();
  await minji.page.locator('[data-do=create-bot]').click();
  await dialog(minji).locator('[name=user]').fill(id('ci'));
  await submit(minji);
  await dialog(minji).locator('[name=read]').waitFor();
  await submit(minji);
  const token = await secret(minji, 'Token');
  const bot = createClient(node.url, token);
  assert.equal((await bot.get('me')).owner, id('minji'));
  await dialog(minji).getByText('Done').click();
  await host.post(`rooms/${room}/invite`, { user: id('ci') });
  await haru.openMembers();
  const member = haru.page.locator(`.members li[data-user="${id('ci')}"]`);
  await member.locator('.role').getByText('봇').waitFor();
  await minji.shot('bot-tokens-en');
  await minji.page.locator('[data-do=revoke-token]').click();
  await minji.page.locator('[data-do=revoke-token]').waitFor({ state: 'detached' });
  await assert.rejects(bot.get('me'));
  await minji.closeDialogs();
});

test('nobody asks a program for a contact', async () => {
  const card = haru.page.locator('.person-card');
  const bot = haru.page.locator(`.members li[data-user="${id('ci')}"]`);
  await bot.locator('.member').click();
  await bot.locator('[data-do=person]').click();
  await card.getByText(`@${id('minji')}님의 봇`).waitFor();
  await card.locator('[data-do=message]').waitFor();
  assert.equal(await card.locator('[data-do=ask]').count(), 0);
  await haru.closeDialogs();
  await haru.act('all is well', 'sender');
  await card.getByText('@webhook').waitFor();
  await card.locator('button').first().waitFor({ state: 'detached' });
  assert.equal(await card.getByText('가입').count(), 0);
  await haru.closeDialogs();
});
