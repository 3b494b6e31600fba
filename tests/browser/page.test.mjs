// The main path: two users sign up, chat in an open room, scroll back, and reconnect after the node was killed.

import assert from 'node:assert/strict';
import { createClient, fill } from './api.mjs';
import { launch } from './chromium.mjs';
import { after, before, test } from './harness.mjs';
import { DEFAULT_SHARDS, OWN_NODE, startNode } from './node.mjs';
import { personAt, until, untilDevice } from './person.mjs';
import { chooseHistory } from './secret-history.mjs';
import { needs } from './skip.mjs';

// Names are unique to a run, so that a running node can be used again.
const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
const YARD = `Yard ${run}`;
let node;
let browser;
let minji;
let haru;

before(async () => {
  node = await startNode({ settings: [DEFAULT_SHARDS] });
  browser = await launch();
});

after(async () => {
  await browser?.close();
  await node?.stop();
});

const tokenOf = (person) => person.page.evaluate(() => localStorage.getItem('madang.token'));
const roomOnScreen = (person) => person.page.evaluate(() => location.hash.slice(1));
const seqsOnScreen = (person) =>
  person.page.locator('[data-seq]').evaluateAll((rows) => rows.map((row) => Number(row.dataset.seq)));

test('two users sign up, one in English and one in Korean', async () => {
  minji = await personAt(browser, node.url, { locale: 'ko-KR' });
  haru = await personAt(browser, node.url, { locale: 'en-US' });
  await minji.page.getByText('모두가 모이는 마당').waitFor();
  await haru.page.getByText('The yard where everyone meets.').waitFor();
  await minji.shot('auth-ko');
  await minji.signUp(id('minji'), '민지');
  await haru.signUp(id('haru'), 'Haru');
  await haru.page.getByText('No rooms yet.').waitFor();
  await haru.shot('empty-en');
});

test('a wrong password shows an error in the language of the page', async () => {
  const stranger = await personAt(browser, node.url, { locale: 'ko-KR' });
  await stranger.logIn(id('minji'), 'not-the-password');
  await stranger.page.getByText('아이디나 비밀번호가 맞지 않아요.').waitFor();
  assert.equal(await stranger.page.locator('.shell').count(), 0);
  await stranger.context.close();
});

test('a user creates an open room, and another finds and joins it', async () => {
  await minji.createRoom('open', { title: YARD, topic: '마당에서 나누는 이야기' });
  await minji.page.locator('.composer-input').waitFor();
  await haru.joinOpenRoom(YARD);
  await haru.page.locator('.composer-input').waitFor();
  await minji.page.getByText('Haru님이 들어왔어요').waitFor();
});

test('they chat in Korean and English and see each other online', async () => {
  await minji.say('안녕하세요! 마당에 오신 걸 환영해요 🌿');
  await haru.hears('안녕하세요! 마당에 오신 걸 환영해요 🌿');
  await haru.say('Thank you, what a nice place. See https://example.org/yard?a=1.');
  await minji.hears('Thank you, what a nice place. See https://example.org/yard?a=1.');
  assert.equal(await minji.page.locator('.bubble a').getAttribute('href'), 'https://example.org/yard?a=1');
  assert.match(await minji.page.locator('.bubble a').getAttribute('rel'), /noopener/);
  const here = (person, user) => person.page.locator(`.members li[data-user="${id(user)}"] .avatar.online`).waitFor();
  for (const person of [minji, haru]) await person.openMembers();
  await here(minji, 'haru');
  await here(haru, 'minji');
});

test('the Enter that ends a Hangul syllable does not send', async () => {
  const input = minji.page.locator('.composer-input');
  await input.fill('한글');
  await input.evaluate((el) =>
    el.dispatchEvent(
      new KeyboardEvent('keydown', { key: 'Enter', bubbles: true, cancelable: true, isComposing: true }),
    ),
  );
  assert.equal(await input.inputValue(), '한글');
  await input.press('Shift+Enter');
  await input.pressSequentially('두 줄');
  assert.equal(await input.inputValue(), '한글\n두 줄');
  await input.press('Enter');
  await haru.hears('한글\n두 줄');
});

test('markup in a message, a name or a title stays text', async () => {
  const evil = '<img src=x onerror="window.hacked=1"><script>window.hacked=1</script> javascript:alert(1)';
  await haru.say(evil);
  await minji.hears(evil);
  assert.equal(await minji.page.evaluate(() => window.hacked), undefined);
  assert.equal(await minji.page.locator('.bubble img, .bubble script').count(), 0);
});

test('a burst of messages arrives once and in order', async () => {
  const texts = Array.from({ length: 30 }, (_, n) => `burst ${n}`);
  for (const text of texts) await haru.say(text);
  await minji.hears('burst 29');
  const seen = (await minji.bubbles()).filter((text) => text.startsWith('burst '));
  assert.deepEqual(seen, texts);
  await until(
    'nothing of the sender is on its way',
    async () => (await haru.page.locator('.message.own:not([data-status=logged])').count()) === 0,
  );
  assert.deepEqual(
    (await haru.bubbles()).filter((text) => text.startsWith('burst ')),
    texts,
  );
});

test('an unread count appears in the room list and vanishes when the room is read', async () => {
  await haru.createRoom('open', { title: `Side ${run}` });
  await minji.say('아직 거기 있어요?');
  const badge = haru.page.locator('.room-item').filter({ hasText: YARD }).locator('.badge');
  await badge.getByText('1', { exact: true }).waitFor();
  await haru.openRoom(YARD);
  await haru.page.locator('.divider').waitFor();
  await badge.waitFor({ state: 'detached' });
});

test('invitations to groups are accepted and declined', async () => {
  await minji.createRoom('group', { title: `Group ${run}`, members: id('haru') });
  await haru.openRoom(`Group ${run}`);
  await haru.page.getByText('You are invited to this room.').waitFor();
  await haru.page.locator('.room-item').getByText('Invited by 민지').waitFor();
  await haru.shot('invited-en');
  await haru.page.locator('[data-do=accept]').click();
  await haru.say('Glad to be here');
  await minji.hears('Glad to be here');
  await minji.createRoom('group', { title: `Second ${run}`, members: id('haru') });
  await haru.openRoom(`Second ${run}`);
  await haru.page.locator('[data-do=decline]').click();
  await haru.page
    .locator('.room-item')
    .filter({ hasText: `Second ${run}` })
    .waitFor({ state: 'detached' });
});

test('a direct room is the same for both users', async () => {
  await minji.createRoom('direct', { peer: id('haru') });
  await minji.page.locator('.room-head h1').getByText('Haru', { exact: true }).waitFor();
  await minji.say('둘만의 이야기');
  await haru.page.locator('.room-item').filter({ hasText: '둘만의 이야기' }).click();
  await haru.say('Only us');
  await minji.hears('Only us');
  assert.equal(await roomOnScreen(haru), await roomOnScreen(minji));
});

test('an owner renames the room, promotes a member and removes them', async () => {
  await minji.openRoom(`Group ${run}`);
  await minji.roomAction('edit-room');
  await minji.page.locator('dialog input[name=title]').fill(`Garden ${run}`);
  await minji.page.locator('dialog button[type=submit]').click();
  await haru.openRoom(`Garden ${run}`);
  for (const person of [minji, haru]) await person.openMembers();
  const row = minji.page.locator(`.members li[data-user="${id('haru')}"]`);
  await row.locator('button.member').click();
  await row.getByRole('button', { name: '관리자로 지정' }).click();
  await haru.page
    .locator(`.members li[data-user="${id('haru')}"] .role`)
    .getByText('Admin')
    .waitFor();
  await row.getByRole('button', { name: '내보내기' }).click();
  await minji.page.locator('dialog').getByRole('button', { name: '내보내기' }).click();
  // The room's removal may overtake the event that has the reason.
  await haru.page.getByText(/You (were removed from|are no longer in) Garden/).waitFor();
  await haru.page
    .locator('.room-item')
    .filter({ hasText: `Garden ${run}` })
    .waitFor({ state: 'detached' });
});

test('scrolling back loads a long history without gaps and keeps the position', async () => {
  const client = createClient(node.url, await tokenOf(minji));
  const { room } = await client.post('rooms', { kind: 'open', title: `Long ${run}` });
  await fill(client, room, 620, (n) =>
    n % 7 === 0 ? `${n}번째 이야기는 조금 더 길어요. `.repeat(4) : `${n}번째 이야기`,
  );
  await minji.openRoom(`Long ${run}`);
  await minji.hears('620번째 이야기');
  const rows = await until('the first message is in sight', async () => {
    const probe = await minji.scrollUpAndWatch();
    assert.ok(probe.still && probe.moved <= 2, `the row in sight moved by ${probe.moved} px`);
    const seqs = await seqsOnScreen(minji);
    assert.deepEqual(
      seqs,
      Array.from(seqs, (_, n) => seqs[0] + n),
      'no hole in what is on the screen',
    );
    assert.ok(seqs.length <= 500, `${seqs.length} rows are more than the window holds`);
    return seqs[0] === 1 && seqs;
  });
  assert.ok(rows.at(-1) < 621, 'the far end was cut');
  await minji.page.locator('[data-do=jump]').click();
  await minji.hears('620번째 이야기');
  await until('the end is in sight', () =>
    minji.page.locator('.scroll').evaluate((el) => el.scrollHeight - el.scrollTop - el.clientHeight < 4),
  );
});

test('a new message does not move the view of a user who reads older ones, and a button jumps to it', async () => {
  await haru.joinOpenRoom(`Long ${run}`);
  await haru.page.locator('.composer-input').waitFor();
  await minji.scrollTo(1200);
  await minji.page.locator('[data-do=jump]').waitFor();
  // Older pages may load above the view, so the view is what the user sees, not the scroll position.
  const firstInView = () =>
    minji.page.locator('.scroll').evaluate((el) => {
      const upper = el.getBoundingClientRect().top;
      return [...el.querySelectorAll('.message')].find((row) => row.getBoundingClientRect().bottom > upper).dataset.seq;
    });
  const before = await firstInView();
  await haru.say('Down here');
  await minji.page.locator('.jump-count').getByText('1', { exact: true }).waitFor();
  assert.equal(await firstInView(), before);
  await minji.page.locator('[data-do=jump]').click();
  await minji.hears('Down here');
  await until(
    'it counts as read',
    async () =>
      (await minji.page
        .locator('.room-item')
        .filter({ hasText: `Long ${run}` })
        .locator('.badge')
        .count()) === 0,
  );
});

test('the page reconnects after the node was killed, and no message is lost or doubled', async () => {
  needs(node.canRestart, OWN_NODE);
  await minji.openRoom(YARD);
  await haru.openRoom(YARD);
  await minji.say('before the night');
  await haru.hears('before the night');
  const bringBack = await node.kill();
  await minji.page.locator('.connection-status:visible').waitFor();
  await minji.say('written while nobody was there');
  await minji.page.locator('.message.waiting').getByText('written while nobody was there').waitFor();
  await minji.shot('reconnecting-ko');
  await bringBack();
  await minji.hears('written while nobody was there');
  await haru.hears('written while nobody was there');
  await minji.page.locator('.connection-status').waitFor({ state: 'hidden' });
  await haru.say('good morning');
  await minji.hears('good morning');
  for (const person of [minji, haru]) {
    const texts = await person.bubbles();
    for (const text of ['before the night', 'written while nobody was there', 'good morning'])
      assert.equal(texts.filter((each) => each === text).length, 1, text);
  }
});

test('messages sent while the node is killed and restarted arrive once and in order', async () => {
  needs(node.canRestart, OWN_NODE);
  const texts = Array.from({ length: 24 }, (_, n) => `storm ${n}`);
  const storming = (async () => {
    for (const text of texts) await haru.say(text);
  })();
  await minji.hears('storm 5');
  const bringBack = await node.kill();
  await storming;
  await bringBack();
  for (const person of [minji, haru]) {
    await person.hears('storm 23');
    assert.deepEqual(
      (await person.bubbles()).filter((text) => text.startsWith('storm ')),
      texts,
    );
  }
});

test('a reload keeps the session and the open room', async () => {
  await minji.openRoom(YARD);
  await haru.openRoom(YARD);
  await haru.page.reload();
  await haru.page.locator('.composer-input').waitFor();
  await minji.say('다시 만났네요');
  await haru.hears('다시 만났네요');
});

test('the page remembers the chosen language', async () => {
  await haru.openAccount('settings');
  await haru.applyLanguage('ko');
  await haru.page.locator('.sidebar[aria-label="대화방"]').waitFor();
  assert.equal(await haru.page.locator('html').getAttribute('lang'), 'ko');
  await haru.page.reload();
  await haru.page.locator('.sidebar[aria-label="대화방"]').waitFor();
  await haru.openAccount('settings');
  await haru.applyLanguage('en');
  await haru.page.locator('.sidebar[aria-label="Rooms"]').waitFor();
});

test('on a phone the list and the room are two views, and the back button leads to the list', async () => {
  const phone = await personAt(browser, node.url, { locale: 'ko-KR', phone: true });
  await phone.logIn(id('minji'));
  await phone.page.locator('.room-item').first().waitFor();
  assert.equal(await phone.page.locator('.main').isVisible(), false);
  await phone.shot('phone-list-ko');
  await phone.openRoom(YARD);
  await phone.page.locator('.composer-input').waitFor();
  assert.equal(await phone.page.locator('.sidebar').isVisible(), false);
  assert.equal(await phone.page.evaluate(() => document.documentElement.scrollWidth), 360);
  await phone.say('휴대폰에서 보냅니다');
  await haru.hears('휴대폰에서 보냅니다');
  await phone.shot('phone-room-ko');
  await phone.page.goBack();
  await phone.page.locator('.sidebar').waitFor();
  assert.deepEqual(phone.problems, []);
  await phone.context.close();
});

test('a device that another one logs out shows the login form', async () => {
  const other = await personAt(browser, node.url, { locale: 'en-US' });
  await other.logIn(id('haru'));
  await other.page.locator('.shell').waitFor();
  await untilDevice(other);
  await haru.openAccount('security');
  await haru.page.locator('.sessions').getByRole('button', { name: 'Log out' }).first().click();
  await chooseHistory(haru, 'keep');
  await other.page.locator('.auth').waitFor();
  await haru.closeDialogs();
  await other.context.close();
});

test('a user changes their name, and logging out removes the token', async () => {
  await haru.page.locator('[data-do=account]').click();
  await haru.page.locator('dialog input[name=display_name]').fill('Haru of the yard');
  await haru.page.locator('dialog form button[type=submit]').first().click();
  await haru.page.getByText('Saved.').waitFor();
  await haru.page.locator('[data-do=log-out]').click();
  await haru.page.locator('.auth').waitFor();
  assert.equal(await tokenOf(haru), null);
});

test('neither page logged an error or a violation of the content policy', () => {
  assert.deepEqual(minji.problems, []);
  assert.deepEqual(haru.problems, []);
});
