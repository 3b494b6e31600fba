// What the page shows of people who are blocked or deleted: nothing of their own, and why one cannot write to them.

import assert from 'node:assert/strict';
import { createClient, PASSWORD, signedUp } from './api.mjs';
import { after, before, test } from './harness.mjs';
import { checkView, fits } from './layout-checks.mjs';
import { personAt, until } from './person.mjs';
import { startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
let people;
let jun;
let yard;
/** Another device of Minji. A session hears of no block that it has made. */
let laptop;
let cids = 0;

before(async () => {
  people = await startTwoPeople({ id, titles: ['Yard', 'Café Ørsted'], kind: 'open' });
  [yard] = people.rooms;
  await people.haru.context.close();
  jun = await signedUp(people.url, id('jun'), '준');
  await jun.post(`rooms/${yard}/join`);
  await people.host.patch(`rooms/${yard}`, { rights: { pin: 'member' } });
  const { token } = await people.host.post('login', { user: id('minji'), password: PASSWORD });
  laptop = createClient(people.url, token);
});
after(() => people?.end());

const say = (client, room, text, more = {}) =>
  client.post(`rooms/${room}/messages`, { cid: `c${cids++}`, text, ...more });
const react = (client, seq, emoji) => client.post(`rooms/${yard}/messages/${seq}/reactions`, { emoji, on: true });
const pin = (client, seq) => client.post(`rooms/${yard}/messages/${seq}/pin`, { on: true });
const chips = (person) => person.page.locator('.reaction').allTextContents();
const hasChips = (person, ...all) => until(`it shows ${all}`, async () => `${await chips(person)}` === `${all}`);

async function directRoom(other, name) {
  const { room } = await other.post('rooms', { kind: 'direct', with: id('minji') });
  await say(other, room, 'psst');
  await people.minji.page.locator(`.room-item[href="#${room}"]`).getByText(name).first().click();
  await people.minji.hears('psst');
}

test('nothing that a blocked person does is shown, live or on a new device, until the block ends', async () => {
  const { minji, host, guest, browser, url } = people;
  const { page } = minji;
  await minji.openRoom('Yard');
  const rules = await say(host, yard, 'be kind');
  const other = await say(guest, yard, 'hello');
  await pin(guest, rules.seq);
  await react(guest, rules.seq, '👍');
  await react(jun, rules.seq, 'rude1');
  await hasChips(minji, '👍1', 'rude11');
  await laptop.post(`me/blocks/${id('jun')}`);
  await hasChips(minji, '👍1');

  await react(jun, rules.seq, '👍');
  await react(jun, other.seq, 'rude2');
  await pin(jun, other.seq);
  await jun.put(`rooms/${yard}/nickname`, { nickname: 'Nick' });
  const poll = await say(guest, yard, 'lunch?', { content: { type: 'poll', answers: ['soup', 'rice'] } });
  for (const voter of [jun, guest]) await voter.post(`rooms/${yard}/messages/${poll.seq}/votes`, { answers: [0] });
  const words = await say(jun, yard, 'rude words');
  await guest.post(`rooms/${yard}/forwards`, { cid: 'forward', from_room: yard, from_seq: words.seq });
  await say(guest, yard, 'that was all');
  for (const typist of [jun, guest]) await typist.post(`rooms/${yard}/typing`, { on: true });
  await page.locator('.typing').getByText('Haru is typing').waitFor();

  async function assertQuiet(person) {
    await person.hears('that was all');
    await hasChips(person, '👍1');
    await person.page.locator('.room-notice').getByText('be kind').waitFor();
    assert.equal(await person.page.locator('.message-mark').count(), 1);
    assert.doesNotMatch(await person.page.locator('.shell').textContent(), /rude/);
    assert.doesNotMatch(String(await person.page.locator('.room-event').allTextContents()), /준|Nick/);
  }
  await assertQuiet(minji);
  await page.locator('[data-do=poll-voters]').click();
  await page.locator('dialog li').getByText('Haru').waitFor();
  assert.equal(await page.locator('dialog li').count(), 1);
  await minji.closeDialogs();
  await minji.act('be kind', 'whoReacted');
  await page.locator('dialog li').getByText('Haru').waitFor();
  assert.equal(await page.locator('dialog li').count(), 1);
  await minji.closeDialogs();
  await page.locator('[data-do=pins]').click();
  await page.locator('.panel li').getByText('be kind').waitFor();
  assert.equal(await page.locator('.panel li').count(), 1);
  await minji.closePanel();

  const phone = await personAt(browser, 'about:blank', { phone: true, locale: 'ko-KR' });
  await phone.page.addInitScript((token) => {
    localStorage.setItem('madang.token', token);
    const note = () => {
      globalThis.sawRude ||= document.body?.textContent.includes('rude');
    };
    new MutationObserver(note).observe(document, { childList: true, subtree: true, characterData: true });
  }, laptop.token);
  await phone.page.goto(`${url}/#${yard}`);
  await assertQuiet(phone);
  assert.equal(await phone.page.evaluate(() => globalThis.sawRude), false, 'not for a moment');
  await phone.shot('blocked-room-ko');
  await phone.context.close();

  await laptop.delete(`me/blocks/${id('jun')}`);
  await hasChips(minji, '👍2', 'rude11', 'rude21');
  await page.locator('.room-notice').getByText('hello').waitFor();
});

test('the chat with a blocked person has the reason and "Unblock" in place of the composer', async () => {
  const { minji } = people;
  const composer = minji.page.locator('.room-column .composer');
  await directRoom(jun, '준');
  await laptop.post(`me/blocks/${id('jun')}`);
  await composer.getByText('You have blocked this person.').waitFor();
  assert.equal(await composer.locator('.composer-input').isVisible(), false);
  await checkView(minji, 'blocked-chat');
  await composer.getByRole('button', { name: 'Unblock' }).click();
  await composer.locator('.composer-input:focus').waitFor();
  await minji.say('peace');
  await minji.hears('peace');
});

test('a deleted user has no composer, user name or actions, and a living one of that name has them', async () => {
  const { minji, url } = people;
  const { page } = minji;
  const card = page.locator('.person-card');
  const joker = await signedUp(url, id('joker'), 'Deleted user');
  await directRoom(joker, 'Deleted user');
  await minji.say('still there?');
  await minji.hears('still there?');
  await page.locator('.room-head [data-do=person]').click();
  await card.getByText(`@${id('joker')}`).waitFor();
  await card.locator('[data-do=block]').waitFor();
  await minji.closeDialogs();

  await joker.post('me/delete', { password: PASSWORD });
  const isClosed = () => page.locator('.composer').getByText('This account has been deleted.').isVisible();
  await until('the chat is closed', async () => {
    // The server refuses messages after a moment.
    await page.locator('.composer-input').evaluate((input) => {
      input.value = 'hello?';
      input.dispatchEvent(new Event('input'));
      input.form.requestSubmit();
    });
    return isClosed();
  });
  await page.reload();
  await until('the chat opens closed', isClosed);
  await page.locator('.room-head [data-do=person]').click();
  await card.getByText('Deleted user').waitFor();
  await checkView(minji, 'deleted-card');
  assert.doesNotMatch(await card.textContent(), /joker/);
  assert.equal(await card.getByRole('button').count(), 0);
  await minji.closeDialogs();
});

/** Shows the bar on the last message. Unlike the pointer, the focus stays with it when it moves. */
async function focusLast({ page }) {
  await page.mouse.move(0, 0);
  await page.locator('.room-column .scroll').focus();
  await page.keyboard.press('ArrowUp');
  await page.locator('.quick-actions [data-do=react]').waitFor();
}

test('the bar on a message offers only what is still allowed', async () => {
  const { minji, url } = people;
  await directRoom(await signedUp(url, id('pest'), 'Pest'), 'Pest');
  const buttons = minji.page.locator('.quick-actions button');
  await minji.say('go away');
  await minji.hears('go away');
  await focusLast(minji);
  await laptop.post(`me/blocks/${id('pest')}`);
  await minji.page.locator('[data-do=unblock]').waitFor();
  await until('only the menu is left', async () => (await buttons.count()) === 1);
});

test('the bar on a message that folds stays on a narrow screen', async (t) => {
  const { minji, url } = people;
  const { page } = minji;
  const bore = await signedUp(url, id('bore'), 'B');
  await bore.post(`rooms/${yard}/join`);
  await minji.openRoom('Yard');
  const wide = page.viewportSize();
  await page.setViewportSize({ width: 420, height: 740 });
  t.after(() => page.setViewportSize(wide));
  await say(bore, yard, 'zz');
  await minji.hears('zz');
  await focusLast(minji);
  await laptop.post(`me/blocks/${id('bore')}`);
  await page.locator('.message:has(.quick-actions)').getByText('Blocked message.').waitFor();
  await fits(minji);
});

test('a draft can be read and deleted where one can no longer write', async () => {
  const { minji, url } = people;
  const { page } = minji;
  await directRoom(await signedUp(url, id('former'), 'Former'), 'Former');
  await page.locator('.composer-input').fill('a long\nletter');
  await laptop.post(`me/blocks/${id('former')}`);
  await page.locator('[data-do=unblock]').waitFor();
  const draft = page.getByRole('textbox', { name: 'Draft' });
  assert.deepEqual([await draft.inputValue(), await draft.isEditable()], ['a long\nletter', false]);
  await checkView(minji, 'blocked-chat-draft');
  await page.locator('.composer').getByRole('button', { name: 'Delete' }).click();
  await draft.waitFor({ state: 'hidden' });
  await minji.openRoom('Yard');
  assert.equal(await page.locator('.room-item', { hasText: 'letter' }).count(), 0);
});

test('whoever deletes the account loses the name in the room that is open', async () => {
  const { minji, url } = people;
  const leaver = await signedUp(url, id('leaver'), 'Leaver');
  const { room } = await laptop.post('rooms', { kind: 'group', title: 'Porch', members: [id('leaver')] });
  await leaver.post(`rooms/${room}/join`);
  await say(leaver, room, 'farewell');
  await minji.page.locator('.room-item', { hasText: 'farewell' }).waitFor();
  await minji.openRoom('Porch');
  await minji.rowOf('farewell').getByText('Leaver').waitFor();
  await leaver.post('me/delete', { password: PASSWORD });
  await minji.page.locator('.room-event').getByText('Deleted user left').waitFor();
  assert.doesNotMatch(await minji.page.locator('.room-column .scroll').innerText(), /Leaver/);
});

test('the list of open rooms finds a title without its accents', async () => {
  const { page } = people.minji;
  await page.locator('[data-do=browse]').click();
  await page.locator('.open-rooms li').nth(1).waitFor();
  await page.locator('dialog input[type=search]').fill('cafe orsted');
  await until(
    'one is left',
    async () => `${await page.locator('.open-rooms strong').allTextContents()}` === 'Café Ørsted',
  );
});
