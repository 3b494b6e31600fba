// Actions on messages: reply, react, edit, delete and report, by mouse and keyboard.

import assert from 'node:assert/strict';
import { fill } from './api.mjs';
import { after, before, test } from './harness.mjs';
import { until } from './person.mjs';
import { startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
const ROOM = `Table ${run}`;
let minji;
let haru;
let host;
let guest;
let room;
let end;

before(async () => {
  const settings = [`safety.admins=${id('minji')}`];
  ({
    minji,
    haru,
    host,
    guest,
    rooms: [room],
    end,
  } = await startTwoPeople({ id, titles: [ROOM], joins: false, locales: ['ko-KR', 'en-US'], settings }));
});

after(() => end?.());

const rowOf = (person, text) => person.rowOf(text);
const act = (person, text, what) => person.act(text, what);

test('an invitation names its sender and is accepted', async () => {
  await haru.page.locator('.room-item').filter({ hasText: ROOM }).filter({ hasText: '민지' }).click();
  await haru.page.locator('.join-view').getByText('민지').waitFor();
  await haru.page.locator('[data-do=accept]').click();
  await haru.page.locator('.composer-input').waitFor();
  await minji.openRoom(ROOM);
  await minji.page.locator('.composer-input').waitFor();
});

test('both users see a reaction, and a click removes it', async () => {
  await minji.say('점심 뭐 먹을까요?');
  await haru.hears('점심 뭐 먹을까요?');
  await haru.openActions('점심');
  await haru.page.locator('dialog .emoji-row [data-emoji="👍"]').click();
  await rowOf(minji, '점심').locator('.reaction').getByText('1').waitFor();
  await rowOf(minji, '점심').locator('.reaction').click();
  await rowOf(haru, '점심').locator('.reaction.mine').getByText('2').waitFor();
  await rowOf(haru, '점심').locator('.reaction').click();
  await rowOf(minji, '점심').locator('.reaction.mine').getByText('1').waitFor();
});

test('a reply shows its target, and mentions are highlighted', async () => {
  await act(haru, '점심', 'reply');
  await haru.say(`Noodles, @${id('minji')}?`);
  await rowOf(minji, 'Noodles').locator('.quote').getByText('점심').waitFor();
  await rowOf(minji, 'Noodles').locator('.mention.mine').waitFor();
  assert.equal(await haru.page.locator('.draft-target').isVisible(), false);
});

test('an edit reaches the other user, and markup stays text', async () => {
  await act(haru, 'Noodles', 'edit');
  await until('the composer has the text of the message', async () =>
    /^Noodles/.test(await haru.page.locator('.composer-input').inputValue()),
  );
  await haru.say('<b>Bibimbap</b>');
  const row = rowOf(minji, '<b>Bibimbap</b>');
  await row.locator('.message-mark').getByText('수정됨').waitFor();
  assert.equal(await row.locator('.bubble b').count(), 0);
  // The edit ends with its answer. What is typed before that would continue it.
  await haru.page.locator('.draft-target').waitFor({ state: 'hidden' });
});

test('the keyboard reaches a message and its actions', async () => {
  await minji.page.locator('.room-column .scroll').focus();
  await minji.page.keyboard.press('ArrowUp');
  await until('the last message has the focus', () =>
    minji.page.evaluate(() => document.activeElement.textContent.includes('Bibimbap')),
  );
  await minji.page.keyboard.press('ArrowUp');
  await minji.page.keyboard.press('Enter');
  await minji.page.locator('.menu', { hasText: '점심' }).waitFor();
  await minji.closeDialogs();
  await minji.page.keyboard.press('Escape');
  assert.equal(await minji.page.evaluate(() => document.activeElement.classList.contains('composer-input')), true);
});

test('typing notices and read receipts appear', async () => {
  await haru.page.locator('.composer-input').pressSequentially('hm');
  await minji.page.locator('.typing').getByText('Haru님이 입력하고 있어요…').waitFor();
  await haru.page.locator('.composer-input').fill('');
  await until('typing is over', async () => (await minji.page.locator('.typing').textContent()) === '');
  await minji.say('그럼 12시에 봐요');
  await haru.hears('그럼 12시에 봐요');
  await rowOf(minji, '12시').locator('.receipts').getByText('Haru님이 읽음').waitFor();
});

test('a deleted message leaves a note', async () => {
  await act(haru, 'Bibimbap', 'delete');
  await haru.page.locator('dialog .danger').last().click();
  await minji.page.locator('.bubble.deleted').getByText('삭제된 메시지예요').waitFor();
  assert.equal(await minji.page.getByText('Bibimbap').count(), 0);
  await minji.shot('conversation-ko');
});

test('a quote leads to its message far above', async () => {
  const { seq } = await host.post(`rooms/${room}/messages`, { cid: 'far', text: 'far above' });
  // More than the page loads ahead.
  await fill(guest, room, 150, (n) => `note ${n}`);
  await fill(host, room, 120, (n) => `line ${n}`);
  await host.post(`rooms/${room}/messages`, { cid: 'back', text: 'as I said', reply: seq });
  await haru.hears('as I said');
  // A room with unread messages opens at the first of them.
  await until('all is read', async () => (await guest.get(`rooms/${room}`)).my.unread === 0);
  await haru.page.reload();
  await haru.hears('as I said');
  // What the browser has kept is shown before there is a connection. The members come only with one.
  await haru.openMembers();
  assert.equal(await haru.page.locator('.bubble').getByText('far above', { exact: true }).count(), 0);
  await rowOf(haru, 'as I said').locator('.quote').click();
  await until('it has the focus', () =>
    haru.page.evaluate(() => document.activeElement.textContent.includes('far above')),
  );
  await haru.page.locator('.jump').click();
  await haru.hears('as I said');
});

test('a contact request is sent and accepted', async () => {
  await haru.page.locator('[data-do=contacts]').click();
  await haru.page.locator('dialog input[type=search]').fill(id('minji'));
  await haru.page.locator('.search-results [data-do=ask]').click();
  await minji.page.locator('.dot-count').getByText('1').waitFor();
  await minji.page.locator('[data-do=contacts]').click();
  await minji.page.locator('dialog [data-do=accept]').click();
  await minji.page
    .locator(`dialog li[data-user="${id('haru')}"]`)
    .getByText('접속 중')
    .waitFor();
  await haru.page.locator(`.contact-lists li[data-user="${id('minji')}"] [data-do=message]`).waitFor();
  await minji.shot('contacts-ko');
  for (const { page } of [minji, haru]) await page.keyboard.press('Escape');
});

test('the owner mutes a member, turns off reactions and creates a link', async () => {
  await minji.openMembers();
  await minji.page.locator(`.members li[data-user="${id('haru')}"] .member`).click();
  await minji.page.locator('.member-actions [data-do=mute]').click();
  await minji.page.locator('dialog button[type=submit]').click();
  await haru.page.locator('.room-event').getByText('muted').waitFor();
  await minji.roomAction('settings');
  await minji.page.locator('dialog input[name=reactions]').uncheck();
  await minji.page.locator('dialog button[type=submit]').click();
  await haru.page.locator('.room-event').getByText('changed the room settings').waitFor();
  await minji.page.locator('[data-do=create-link]').click();
  await minji.page.locator('dialog').last().locator('button[type=submit]').click();
  await minji.page.locator('dialog [data-do=revoke-link]').waitFor();
  await minji.shot('settings-ko');
  await minji.page.keyboard.press('Escape');
  await haru.openActions('line 120');
  assert.equal(await haru.page.locator('dialog .emoji-row').count(), 0);
});

test('a report reaches the moderators, who resolve it', async () => {
  await haru.page.locator('dialog [data-do=report]').click();
  await haru.page.locator('dialog input[value=other]').check();
  await haru.page.locator('dialog button[type=submit]').click();
  await haru.page.locator('dialog').waitFor({ state: 'detached' });
  await minji.openAccount('staff');
  await minji.page.locator('[data-do=reports]').click();
  await minji.page.locator('.report [data-do=taken]').click();
  await minji.page.locator('.report').waitFor({ state: 'detached' });
  await minji.page.locator('.report-states [data-state=taken]').click();
  await minji.page.locator('.report .reported').getByText('line 120').waitFor();
  await minji.shot('moderation-ko');
  await minji.page.locator('.report [data-do=resolved]').click();
  await minji.page.locator('.report').waitFor({ state: 'detached' });
  await minji.page.locator('.report-states [data-state=resolved]').click();
  await minji.page.locator('[data-do=reported-room]').click();
  assert.equal(await minji.page.locator('dialog').count(), 0);
  await minji.hears('line 120');
  assert.deepEqual([minji.problems, haru.problems], [[], []]);
});
