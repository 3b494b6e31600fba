// A walk through the dialogs and panels that checks each view, and the node that has something to show in them.

import assert from 'node:assert/strict';
import { createClient, PASSWORD, signedUp } from '../api.mjs';
import { launch } from '../chromium.mjs';
import { pressWhileLoading } from '../late-content.mjs';
import { checkView } from '../layout-checks.mjs';
import { startNode } from '../node.mjs';
import { personAt } from '../person.mjs';
import { LONG_NAMES } from './looks.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
const ROOM = `마당 고치기와 평상 만들기를 함께하는 이웃들의 모임 ${run}`;
const QUESTION = '평상을 어디에 두면 좋을까요? 비가 와도 젖지 않고, 해 질 녘에 그늘이 드는 자리면 좋겠어요.';
let node;
let browser;
let token;

export async function start() {
  node = await startNode({ settings: [`safety.admins=${id('minji')}`] });
  browser = await launch();
  const minji = await signedUp(node.url, id('minji'), LONG_NAMES.korean);
  token = minji.token;
  const haru = await signedUp(node.url, id('haru'), LONG_NAMES.english);
  const troll = await signedUp(node.url, id('troll'), 'A person with a rather long name who shouts');
  const { room } = await minji.post('rooms', { kind: 'open', title: ROOM, topic: '주말마다 조금씩' });
  for (const each of [haru, troll]) await each.post(`rooms/${room}/join`);
  const say = (who, cid, text, more = {}) => who.post(`rooms/${room}/messages`, { cid, text, ...more });
  const { seq } = await say(minji, 'bench', QUESTION);
  await say(
    haru,
    'plum',
    'Under the plum tree, as long as the roots are left alone. I can bring the boards on Saturday morning.',
    { thread: seq },
  );
  await say(minji, 'wet', '거기는 비가 오면 물이 고여요', { thread: seq });
  await say(haru, 'wall', `Then by the wall, @${id('minji')}?`, { thread: seq, mentions: { users: [id('minji')] } });
  const said = await say(troll, 'shout', 'NOBODY NEEDS A BENCH');
  await haru.post('reports', { room, seq: said.seq, reason: 'harassment', note: 'again' });
  const draft = await say(haru, 'draft', 'First words');
  await haru.patch(`rooms/${room}/messages/${draft.seq}`, {
    text: 'Second words, which are a little longer than the first ones',
  });
  await haru.patch(`rooms/${room}/messages/${draft.seq}`, { text: 'Final words' });
  const answers = ['토요일 아침', 'Sunday, once the rain has stopped and the boards are dry', '다음 주'];
  const content = { type: 'poll', answers, multiple: true, for_ms: 86_400_000 };
  const poll = await say(minji, 'when', '언제 만들까요?', { content });
  await minji.post(`rooms/${room}/messages/${poll.seq}/votes`, { answers: [0] });
  await haru.post(`rooms/${room}/messages/${poll.seq}/votes`, { answers: [0, 1] });
  await say(haru, 'paint', 'Shall we paint it?', { content: { type: 'poll', answers: ['Yes', 'No'], secret: true } });
  for (const each of [seq, draft.seq]) await minji.post(`rooms/${room}/messages/${each}/pin`);
  await minji.post(`rooms/${room}/bans`, {
    user: id('troll'),
    for_ms: 86_400_000,
    reason: 'shouting at people who talk about benches',
  });
  await minji.post(`rooms/${room}/links`, { for_ms: 86_400_000, uses_max: 5 });
  await minji.post(`staff/${id('haru')}`, { role: 'moderator' });
}

export async function walkOnSlowLine(look) {
  const minji = createClient(node.url, token);
  for (const device of ['Tablet', 'Laptop'])
    await minji.post('login', { user: id('minji'), password: PASSWORD, device });
  const { room } = (await minji.get('rooms')).rooms.find(({ title }) => title === ROOM);
  await pressWhileLoading(browser, node.url, { ...look, token, room, edited: 'Final words' });
}

export async function stop() {
  await browser?.close();
  await node?.stop();
}

export async function walk(name, look) {
  const person = await personAt(browser, node.url, { ...look, token });
  const { page } = person;
  const dialog = () => page.locator('dialog').last();
  const see = (view) => checkView(person, `${name}-${view}`, look);
  const closeDialog = async () => {
    await page.keyboard.press('Escape');
    // One that was closed just before stays until the next frame.
    await page.locator('dialog').first().waitFor({ state: 'detached' });
  };
  const press = (what) => page.locator(`[data-do=${what}]:visible`).last().click();
  // The panel asks the server once, so the page must be connected.
  await page.locator('.room-item').first().waitFor();
  await press('threads');
  await page.locator('.panel [data-do=go-to]').first().waitFor();
  await see('threads');
  await press('close-panel');
  await page.locator('.panel').waitFor({ state: 'detached' });

  await person.openRoom(ROOM);
  await person.hears('Final words');

  await person.rowOf(QUESTION).locator('[data-do=open-thread]').click();
  await page.locator('.thread .message').nth(3).waitFor();
  await see('thread');
  await press('close-thread');
  await see('room-with-threads');

  await page.locator('[data-do=to-notice]').waitFor();
  await page.locator('.poll').last().scrollIntoViewIfNeeded();
  await see('polls-and-notice');
  await press('fold-notice');
  await press('poll-voters');
  await dialog().locator('li').nth(1).waitFor();
  await see('poll-voters');
  await closeDialog();
  await press('new-poll');
  await see('new-poll');
  await closeDialog();

  await press('pins');
  await page.locator('.panel [data-do=go-to]').nth(1).waitFor();
  await see('pins');
  await person.closePanel();

  await person.act('Final words', 'edits');
  await dialog().locator('.version').nth(1).waitFor();
  await see('edits');
  await closeDialog();

  await person.openMembers();
  await page.locator(`.members li[data-user="${id('haru')}"] .member`).click();
  await see('member');
  await press('ban');
  await dialog().locator('input[name=reason]').waitFor();
  await see('ban');
  await closeDialog();
  if (look.phone) {
    // Escape goes back too. Two steps that overlap would be one.
    await page.locator('.people .panel-head button').press('Escape');
    await page.locator('.people').waitFor({ state: 'hidden' });
  }
  await person.roomAction('my-room');
  await see('my-room');
  await closeDialog();
  await person.roomAction('settings');
  await dialog().locator('[data-do=revoke-link]').waitFor();
  await dialog().locator('[data-do=add-everybody]').waitFor();
  await see('settings');
  await dialog().locator('[data-do=ban-other]').scrollIntoViewIfNeeded();
  await dialog().locator('[data-do=delete-room]').scrollIntoViewIfNeeded();
  await see('settings-end');
  await press('delete-room');
  await see('confirm');
  await page.keyboard.press('Escape');
  await press('create-link');
  await see('create-link');
  await page.keyboard.press('Escape');
  await closeDialog();
  if (look.phone) await page.goBack();

  await press('inbox');
  await page.locator('[data-do=inbox-entry]').getByText('Then by the wall').waitFor();
  await see('inbox');
  await page.locator('[data-tab=mentions]').click();
  await page.locator('.panel [data-do=go-to]').waitFor();
  await see('mentions');
  await press('close-panel');
  await page.locator('.panel').waitFor({ state: 'detached' });

  await press('account');
  for (const [section, last] of [
    ['profile', 'input[name=invisible]'],
    ['settings', '[data-theme=dark]'],
    ['privacy', 'input[name=hidden]'],
    ['security', '.sessions [data-session]'],
    ['staff', '[data-do=reports]'],
  ]) {
    await dialog().locator(`[data-tab=${section}]`).click();
    await dialog().locator(last).first().waitFor();
    await see(`account-${section}`);
  }
  for (const [way, row] of [
    ['reports', '.report'],
    ['audit', '.entry'],
    ['suspensions', 'select[name=span]'],
    ['staff', 'select[name=role]'],
  ]) {
    await press(way);
    await dialog().locator(row).first().waitFor();
    await see(way);
    await page.keyboard.press('Escape');
  }
  assert.deepEqual(person.problems, []);
  await person.context.close();
}
