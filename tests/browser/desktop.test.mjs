// A desktop with 40 rooms: the list with its sections, the frame, and the keys.

import assert from 'node:assert/strict';
import { createClient, fill, PASSWORD, signedUp } from './api.mjs';
import { changingLists, useWhileChanging } from './changing-lists.mjs';
import { launch } from './chromium.mjs';
import { after, before, test } from './harness.mjs';
import { checkView } from './layout-checks.mjs';
import { startNode } from './node.mjs';
import { focused, personAt, until } from './person.mjs';
import { picture } from './samples.mjs';

const run = Date.now().toString(36);
const TITLES = `announcements api-design backend billing book-club bugs customer-stories data deploys design docs
  frontend general hiring incidents infra legal marketing mobile on-call product random release-2 release-10 research
  sales security support 개발팀 고객-문의 기획-회의 디자인-리뷰 사내-동호회 점심-메뉴 주간-보고 채용 회계 휴가-일정`.split(
  /\s+/,
);
/** Title → id. */
const rooms = {};
let node, browser, me, haru, minji, page;
let sent = 0;

const say = (title, text, more = {}) =>
  haru.post(`rooms/${rooms[title]}/messages`, { cid: `c${sent++}`, text, ...more });
const item = (title, on = page) => on.locator(`.room-item[data-room="${rooms[title]}"]`);
const group = (name, on = page) => on.locator('.room-group', { has: on.getByRole('heading', { name, exact: true }) });
const names = (within = page) => within.locator('.room-item-name > :first-child').allTextContents();
const shows = (within, wanted) => until(`the list is ${wanted}`, async () => String(await names(within)) === wanted);
const isIn = (title) => page.locator('.room-head h1').getByText(title, { exact: true }).waitFor();
const choose = (name) => page.getByRole('menuitem', { name, exact: true }).click();
const stored = (what, check) => until(what, async () => check((await me.get('me/sections')).sections));
/** The list is drawn anew before the next drag takes its measures. */
const drag = (from, to, options) => from.dragTo(to, options).then(minji.painted);
const closed = () => until('no dialog is open', async () => (await page.locator('dialog').count()) === 0);

before(async () => {
  node = await startNode({ settings: [`safety.admins=minji-${run}`] });
  browser = await launch();
  me = await signedUp(node.url, `minji-${run}`, '김민지');
  haru = await signedUp(node.url, `haru-${run}`, 'Haru Sato');
  const jun = await signedUp(node.url, `jun-${run}`, '박준');
  for (const [at, title] of TITLES.entries()) {
    const kind = at % 4 === 3 ? 'group' : 'open';
    const members = kind === 'group' ? [`minji-${run}`] : [];
    rooms[title] = (await haru.post('rooms', { kind, title, members })).room;
    await me.post(`rooms/${rooms[title]}/join`);
  }
  for (const peer of [haru, jun]) {
    const { room } = await peer.post('rooms', { kind: 'direct', with: `minji-${run}` });
    await peer.post(`rooms/${room}/messages`, { cid: 'hello', text: '잠깐 시간 돼요?' });
  }
  await fill(haru, rooms.incidents, 119, (n) => `check ${n} has failed`);
  await say('incidents', `@minji-${run} can you look?`, { mentions: { users: [`minji-${run}`] } });
  await say('bugs', 'The list forgets its place.');
  await say('general', 'The release notes are ready. 검토 부탁드려요!');
  minji = await personAt(browser, node.url, { token: me.token });
  ({ page } = minji);
  await minji.openRoom('general');
  await minji.hears('The release notes are ready. 검토 부탁드려요!');
});
after(async () => {
  await browser?.close();
  await node?.stop();
});

/** The rooms that are wholly in sight at the top of the list, and in the strip below it. */
const inSight = (on) =>
  on.locator('.rooms-scroll').evaluate((scroll) => {
    scroll.scrollTop = 0;
    const { bottom } = scroll.getBoundingClientRect();
    const rows = [...scroll.querySelectorAll('.room-item')].filter((el) => el.getBoundingClientRect().bottom <= bottom);
    return rows.length + document.querySelectorAll('.out-of-sight li').length;
  });

test('unread direct chats and mentions are in sight, wherever the list is scrolled', async () => {
  for (const [top, wanted] of [
    [9_999, 'incidents'],
    [0, 'Haru Sato,박준'],
  ]) {
    await page.locator('.rooms-scroll').evaluate((scroll, to) => scroll.scrollTo(0, to), top);
    await until(
      `the strip has ${wanted}`,
      async () => String(await page.locator('.out-of-sight strong').allTextContents()) === wanted,
    );
  }
  await minji.shot('desktop-out-of-sight');
});

test('18 rooms are in sight, bold means unread, "@" counts mentions, and no message changes the order', async () => {
  assert.equal((await names()).length, 40);
  assert.ok((await inSight(page)) >= 18);
  const weight = (title) =>
    page.evaluate(
      (room) => getComputedStyle(document.querySelector(`[data-room="${room}"] .room-item-name > *`)).fontWeight,
      rooms[title],
    );
  assert.deepEqual([await weight('bugs'), await weight('docs')], ['700', '400']);
  assert.equal(await item('incidents').locator('.badge').textContent(), '@1');
  const order = await names();
  assert.ok(order.indexOf('release-2') + 1 === order.indexOf('release-10'));
  await say('support', 'A customer asks.');
  await item('support').locator('.badge').waitFor();
  assert.deepEqual(await names(), order);
  const { y } = await page.locator('.shortcuts').boundingBox();
  await page.locator('.room-item').last().scrollIntoViewIfNeeded();
  assert.equal((await page.locator('.shortcuts').boundingBox()).y, y);
});

test('the filter leaves the unread rooms and the open one, and the rows can show last messages', async () => {
  await page.locator('[data-do=unread-only]').click();
  await shows(page, 'bugs,general,incidents,support,Haru Sato,박준');
  await page.locator('[data-do=unread-only] .mentioned').getByText('5').waitFor();
  await page.locator('[data-do=unread-only]').click();
  await page.locator('[data-do=list-options]').click();
  await choose('Show last messages');
  await item('bugs').getByText('The list forgets its place.').waitFor();
  await page.locator('[data-do=list-options]').click();
  await choose('Use compact rows');
  await closed();
});

test('the frame shows the user, the members are closed at first, and the settings are behind the title', async () => {
  await page.locator('[data-do=account]').getByText('김민지').waitFor();
  assert.equal(await page.locator('.people').isVisible(), false);
  await page.locator('[data-do=room-title]').click();
  await checkView(minji, 'desktop-title-menu');
  await choose('Notifications and pinning');
  await page.locator('dialog [data-do=pin-room]').waitFor();
  await minji.closeDialogs();
});

test('keys lead through the rooms and are listed, and the list is one tab stop', async () => {
  await page.locator('.composer-input').press('Alt+ArrowDown');
  await isIn('hiring');
  await page.keyboard.press('Alt+ArrowUp');
  await isIn('general');
  await page.locator('[data-do=list-options]').press('Tab');
  assert.ok(await focused(minji, '.room-item[aria-current]'));
  await page.keyboard.press('ArrowDown');
  await say('hiring', 'This changes the row.');
  await item('hiring').and(page.locator('.has-unread:focus')).waitFor();
  await page.keyboard.press('Tab');
  assert.ok(await focused(minji, ':not(.room-groups *)'));
  await page.keyboard.press('Control+/');
  await page.locator('dialog').getByText('Previous or next room').waitFor();
  await checkView(minji, 'desktop-keys');
  await minji.closeDialogs();
});

test('typing goes to the composer, also with a Korean input method', async () => {
  const input = page.locator('.composer-input');
  await item('general').focus();
  await page.keyboard.type('ok ');
  assert.equal(await input.inputValue(), 'ok ');
  const keyboard = await minji.context.newCDPSession(page);
  async function compose(...steps) {
    for (const text of steps)
      await keyboard.send('Input.imeSetComposition', { text, selectionStart: 1, selectionEnd: 1 });
    await keyboard.send('Input.insertText', { text: steps.at(-1) });
  }
  await minji.rowOf('release notes').locator('.bubble').click();
  await compose('ㄴ', '네');
  await item('general').focus();
  await keyboard.send('Input.dispatchKeyEvent', { type: 'rawKeyDown', key: 'Process', windowsVirtualKeyCode: 229 });
  await compose('ㄴ', '네', '넵');
  assert.equal(await input.inputValue(), 'ok 네넵');
  await input.fill('');
  await minji
    .rowOf('release notes')
    .locator('.bubble')
    .dblclick({ position: { x: 25, y: 18 } });
  assert.equal(await page.evaluate(() => String(getSelection()).trim()), 'The');
});

test('Enter in a poll leads to the next answer', async () => {
  await page.locator('[data-do=new-poll]').click();
  await page.locator('dialog :is(input, textarea):focus').waitFor();
  await page.keyboard.type('Lunch?\nSoup\nRice\nNoodles');
  const answers = await page.locator('dialog [name=answer]').evaluateAll((all) => all.map(({ value }) => value));
  assert.deepEqual(answers, ['Soup', 'Rice', 'Noodles', '']);
  await minji.closeDialogs();
});

async function name(text) {
  await page.locator('dialog [name=section]').fill(text);
  await page.keyboard.press('Enter');
  await closed();
}

async function onSection(section, action) {
  await group(section).locator('[data-do=section-menu]').click();
  await choose(action);
}

test('sections are made, filled by menu and by drag, renamed, reordered, folded and deleted', async () => {
  await item('bugs').click({ button: 'right' });
  await choose('Move to a section');
  await choose('New section');
  await name('<b>Work</b>');
  await onSection('<b>Work</b>', 'Rename section');
  await name('Engineering');
  for (const section of ['우리 팀', 'Old']) {
    await page.locator('[data-do=list-options]').click();
    await choose('New section');
    await name(section);
  }
  await minji.roomAction('move-room');
  await choose('우리 팀');
  await closed();
  await drag(item('announcements'), item('general'), { targetPosition: { x: 40, y: 3 } });
  await shows(group('우리 팀'), 'announcements,general');
  for (const title of ['backend', 'billing', 'deploys']) await drag(item(title), group('Engineering').locator('h2'));
  await drag(item('billing'), group('Rooms').locator('h2'));
  await drag(item('data'), group('Old'));
  await shows(group('Engineering'), 'bugs,backend,deploys');

  await onSection('Old', 'Move up');
  await closed();
  await group('우리 팀').locator('h2').dragTo(group('Engineering').locator('h2'));
  await shows(page.locator('[data-section]'), 'announcements,general,bugs,backend,deploys,data');
  await onSection('Old', 'Delete section');
  await page.locator('dialog').getByRole('button', { name: 'Delete section' }).click();
  await group('Rooms').getByText('data').waitFor();
  await closed();

  await group('Engineering').locator('.group-toggle').click();
  await shows(group('Engineering'), 'bugs');
  await stored('it is folded', (sections) => sections[1]?.folded);
  await group('Engineering').locator('.group-toggle').click();
  await shows(group('Engineering'), 'bugs,backend,deploys');
  await stored('it is unfolded', (sections) => !sections[1].folded);
  assert.ok((await inSight(page)) >= 18);
});

test('another device has the same sections, and what it changes offline is added to what has changed meanwhile', async () => {
  const { token } = await createClient(node.url).post('login', {
    user: `minji-${run}`,
    password: PASSWORD,
  });
  const other = await personAt(browser, node.url, { token });
  await shows(group('Engineering', other.page), 'bugs,backend,deploys');
  await other.context.setOffline(true);
  await other.page.locator('.connection-status[data-state=waiting]').waitFor();
  await item('api-design', other.page).dragTo(group('Engineering', other.page).locator('h2'));
  await shows(group('Engineering', other.page), 'bugs,backend,deploys,api-design');
  await item('design').dragTo(group('우리 팀').locator('h2'));
  await stored('it is moved', ([first]) => first.rooms.includes(rooms.design));
  await other.context.setOffline(false);
  for (const on of [page, other.page])
    await shows(on.locator('[data-section]'), 'announcements,general,design,bugs,backend,deploys,api-design');
  await other.context.close();
});

test("the team's name and logo are in the frame, and the name in the tab's title", async () => {
  await me.patch('community', { team_name: 'Hanbit <Labs>' });
  const { mimeType, buffer } = picture('logo.png', { width: 128, height: 128 });
  const headers = { authorization: `Bearer ${me.token}`, 'content-type': mimeType };
  assert.ok((await fetch(`${node.url}/v1/community/logo`, { method: 'PUT', headers, body: buffer })).ok);
  await page.reload();
  await page.locator('.brand').getByText('Hanbit <Labs>').waitFor();
  await page.waitForFunction(() => document.querySelector('.brand img')?.naturalWidth > 0);
  assert.match(await page.title(), /Hanbit <Labs>$/);
});

// All six only where their pictures are wanted.
const LOOKS = process.env.MADANG_SCREENSHOTS
  ? ['en-US', 'ko-KR'].flatMap((locale) => [1280, 1920, 375].map((width) => [locale, width]))
  : [
      ['en-US', 1280],
      ['ko-KR', 375],
    ];

for (const [locale, width] of LOOKS)
  test(`the page fits with 40 rooms: ${locale} at ${width} px`, async () => {
    const phone = width === 375;
    const person = await personAt(browser, node.url, { locale, phone, token: me.token });
    await person.page.setViewportSize({ width, height: width === 1920 ? 1080 : 800 });
    await person.page.locator('[data-section]').first().waitFor();
    await item('general', person.page).waitFor();
    if (!phone) {
      await person.openRoom('general');
      await person.rowOf('release notes').waitFor();
      assert.ok((await inSight(person.page)) >= 18);
    }
    await checkView(person, `forty-${width}-${locale.slice(0, 2)}`, { phone });
    assert.deepEqual([...person.problems, ...minji.problems], []);
    await person.context.close();
  });

test('the strip leads to a room that is out of sight', async () => {
  await item('announcements').scrollIntoViewIfNeeded();
  await page.locator('.out-of-sight').getByText('박준').click();
  await isIn('박준');
});

test('every list keeps the click, the focus, the selection and its place while it changes', async (t) => {
  // So low that each list scrolls.
  await page.setViewportSize({ width: 1280, height: 420 });
  const lists = await changingLists(minji, {
    url: node.url,
    me,
    user: `minji-${run}`,
    other: haru,
    rooms,
  });
  for (const [name, list] of Object.entries(lists))
    await t.test(name, async () => {
      await minji.closeDialogs();
      if (await page.locator('.panel').isVisible()) await minji.closePanel();
      await minji.openRoom('busy');
      if (await page.locator('.thread').isVisible()) await page.locator('.thread .composer-input').press('Escape');
      await useWhileChanging(minji, list);
    });
  assert.deepEqual(minji.problems, []);
});

test('an entry of the inbox shows the mention, and leads to it, although somebody has written on', async () => {
  const sora = await signedUp(node.url, `sora-${run}`, 'Sora');
  await sora.post(`rooms/${rooms.product}/join`);
  const { seq: thread } = await me.post(`rooms/${rooms.product}/messages`, { cid: 'plan', text: 'The plan' });
  const mention = await say('product', 'please sign', { thread, mentions: { users: [`minji-${run}`] } });
  await sora.post(`rooms/${rooms.product}/messages`, { cid: 'lunch', thread, text: 'lunch anybody' });
  await until('the inbox has both', async () => JSON.stringify(await me.get('me/inbox')).includes('lunch anybody'));
  await page.locator('[data-do=inbox]').click();
  const entry = page.locator('[data-do=inbox-entry]', { hasText: 'product' });
  assert.match(await entry.textContent(), /Haru Sato.*please sign.*mentioned you/i);
  await entry.click();
  await page.locator(`.thread .message[data-seq="${mention.seq}"]`).waitFor();
});
