// Formatted messages: how they look in a room, and as plain text everywhere else.

import assert from 'node:assert/strict';
import { after, before, test } from './harness.mjs';
import { checkView } from './layout-checks.mjs';
import { personAt, until } from './person.mjs';
import { startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
const ROOM = `마당 ${run}`;
let people;

const TEXT = `**공지(중요)**는 *꼭* 읽어 주세요. ~~금요일~~ **토요일 @${id('haru')}**
- 물과 간식, \`docs/map.md\`
  - 컵은 있어요
- 돗자리
1. 세 시에 시작
> 비가 오면요?
안으로 들어가요: www.naver.com에서 날씨
\`\`\`js
const rain = <b>false</b>;
\`\`\``;

before(async () => {
  people = await startTwoPeople({ id, titles: [ROOM], locales: ['ko-KR', 'en-US'] });
});
after(() => people?.end());

test('a message is formatted as it was typed, with its mentions and links, and shown as text elsewhere', async () => {
  const { minji, haru } = people;
  await minji.openRoom(ROOM);
  await haru.page.locator('.room-item', { hasText: ROOM }).waitFor();
  await minji.openMembers();
  await minji.page.locator('.people [data-user]').nth(1).waitFor();
  await minji.say(TEXT);
  await haru.page.locator('.room-item', { hasText: '공지(중요)는 꼭 읽어 주세요. 금요일 토요일' }).waitFor();
  await haru.openRoom(ROOM);
  const bubble = haru.page.locator('.message .bubble').last();
  await bubble.waitFor();
  assert.deepEqual(await bubble.locator('strong').allTextContents(), ['공지(중요)', '토요일 @Haru']);
  assert.equal(await bubble.locator('strong .mention.mine').textContent(), '@Haru');
  assert.equal(await bubble.locator('pre').textContent(), 'const rain = <b>false</b>;');
  assert.equal(await bubble.locator('a').getAttribute('href'), 'https://www.naver.com');
  assert.equal(await bubble.locator('ul').count(), 2);
  await bubble.locator('.mention').click();
  await haru.page
    .locator('.person-card')
    .getByText(`@${id('haru')}`)
    .waitFor();
  await haru.closeDialogs();
  await checkView(haru, 'formatted');
  await checkView(minji, 'formatted-own');

  const search = `search?text=${encodeURIComponent('공지')}`;
  await until('the index has it', async () => (await people.host.get(search)).found.length === 1);
  await haru.page.locator('[data-do=search-room]').click();
  await haru.page.locator('.panel input[type=search]').fill('공지');
  const found = haru.page.locator('.messages-found .message-link-preview');
  await found.locator('mark').waitFor();
  assert.match(await found.textContent(), /^공지\(중요\)는 꼭/);
  await haru.closePanel();
});

test('a spoiler is hidden until it is asked for, a named link says where it leads, and code is copied', async () => {
  const { host, rooms, haru, minji } = people;
  const code = 'fn main() { // <b>start</b>\n    println!("{}", 42);\n}';
  const text = `# 영화의 밤\n범인은 ||집사 a.com/end||예요. [bank.com](https://evil.example/x)\n\`\`\`rust\n${code}\n\`\`\``;
  const { seq } = await host.post(`rooms/${rooms[0]}/messages`, { cid: 'spoiler', text });
  const row = haru.rowOf('영화의 밤');
  await row.locator('.heading').getByText('영화의 밤').waitFor();
  await haru.page.locator('.room-item', { hasText: '범인은 ▒▒▒예요. bank.com (evil.example)' }).waitFor();
  assert.doesNotMatch(await haru.page.locator('body').textContent(), /집사/);
  assert.equal(await row.locator('a').textContent(), 'bank.com (evil.example)');
  assert.equal(await row.locator('a').getAttribute('href'), 'https://evil.example/x');
  await row.locator('[data-token=kwd]').getByText('fn').waitFor();
  assert.equal(await row.locator('pre').textContent(), code);
  await minji.rowOf('영화의 밤').locator('[data-token=kwd]').getByText('fn').waitFor();
  await checkView(minji, 'formatted-spoiler');

  await row.locator('[data-do=spoiler]').press('Enter');
  await row.locator('.spoiler').getByText('집사').waitFor();
  // A reaction redraws the message.
  await host.post(`rooms/${rooms[0]}/messages/${seq}/reactions`, { emoji: '🎉' });
  await row.locator('.reaction').waitFor();
  await row.locator('.spoiler').getByText('집사').waitFor();
  await haru.context.grantPermissions(['clipboard-read', 'clipboard-write']);
  await row.locator('[data-do=copy-code]').click();
  await until(
    'the code is copied',
    async () => (await haru.page.evaluate(() => navigator.clipboard.readText())) === code,
  );
});

test('a long message shows its beginning, and the rest when somebody asks for it', async () => {
  const { host, rooms, haru, browser, url, guest } = people;
  const text = `${'마당에 모여서 놀아요. '.repeat(200)}끝!`;
  await host.post(`rooms/${rooms[0]}/messages`, { cid: 'long', text });
  await haru.openRoom(ROOM);
  const bubble = haru.page.locator('.message .bubble').last();
  const more = bubble.locator('[data-do=show-more]');
  await more.waitFor();
  assert.ok((await bubble.textContent()).length < 1_000);
  // Playwright's own click may scroll first.
  const moved = await more.evaluate(async (button) => {
    const place = () => [...document.querySelectorAll('.message .bubble')].at(-1).getBoundingClientRect().y;
    const before = place();
    button.click();
    for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame);
    return Math.abs(place() - before);
  });
  await bubble.getByText('끝!').waitFor();
  assert.ok(moved < 2, `the text stays where it was, and does not move by ${moved}`);
  // A reaction redraws the message.
  await host.post(`rooms/${rooms[0]}/messages/${await seqOf(bubble)}/reactions`, { emoji: '👍' });
  await haru.page.locator('.reaction[data-emoji="👍"]').waitFor();
  assert.equal(await bubble.textContent(), text);

  const phone = await personAt(browser, url, { phone: true, token: guest.token, colorScheme: 'dark' });
  await phone.openRoom(ROOM);
  await phone.page.locator('[data-do=show-more]').waitFor();
  await checkView(phone, 'formatted-phone', { phone: true });
  assert.deepEqual([...haru.problems, ...phone.problems], []);
});

test('tables and code scroll sideways on a phone, and rules, tasks and deep headings are drawn', async (t) => {
  const { host, rooms, browser, url, guest } = people;
  const command = `madang ${'--flag '.repeat(15)}end`;
  const text = [
    '#### 요금',
    '| Subscription | Attachments | Notifications | Administrators | Price |',
    '|---|---|---|---|--:|',
    '| <b>Team</b> | yes | yes | 3 | **9** |',
    '---',
    '- [x] 가입',
    '1. 실행',
    '   ```sh',
    `   ${command}`,
    '   ```',
  ].join('\n');
  await host.post(`rooms/${rooms[0]}/messages`, { cid: 'table', text });
  const phone = await personAt(browser, url, { phone: true, locale: 'en-US', token: guest.token });
  t.after(() => phone.context.close());
  await phone.openRoom(ROOM);
  const bubble = phone.page.locator('.message .bubble', { has: phone.page.locator('table') });
  await bubble.scrollIntoViewIfNeeded();
  assert.equal(await bubble.locator('.heading[data-level="4"]').textContent(), '요금');
  assert.deepEqual(await bubble.locator('td').allTextContents(), ['<b>Team</b>', 'yes', 'yes', '3', '9']);
  assert.equal(await bubble.locator('hr').count(), 1);
  assert.equal(await bubble.getByRole('img', { name: 'Done', exact: true }).count(), 1);
  assert.equal(await bubble.locator('li pre').textContent(), command);
  for (const wide of ['.table', 'pre']) {
    const scrolled = await bubble.locator(wide).evaluate((el) => {
      el.scrollLeft = 40;
      return el.scrollLeft;
    });
    assert.ok(scrolled > 0, `${wide} scrolls`);
  }
  await checkView(phone, 'formatted-table-phone', { phone: true });
  assert.deepEqual(phone.problems, []);
});

test('a table wraps its long cells before it scrolls', async () => {
  const { host, rooms, haru } = people;
  const text = `| Plan | What it has | Price |\n|-|-|-|\n| Free | ${'a long history, '.repeat(8)} | 1 200 won |`;
  await host.post(`rooms/${rooms[0]}/messages`, { cid: 'wrapped', text });
  const table = haru.page.locator('.table', { hasText: 'What it has' });
  assert.equal(await table.evaluate((el) => el.scrollWidth - el.clientWidth), 0);
});

const seqOf = (bubble) => bubble.evaluate((el) => el.closest('.message').dataset.seq);

test('keys make bold and italic, a short code its emoji, and Enter a new line within code', async () => {
  const { minji } = people;
  const { keyboard } = minji.page;
  const input = minji.page.locator('.room-column .composer-input');
  await input.fill('');
  for (const key of ['Control+b', 'a', 'Control+b', 'Space', 'b', 'Control+i']) await keyboard.press(key);
  assert.equal(await input.inputValue(), '**a** *b*');
  await keyboard.type(' :tada: 1:100:');
  await until('the code is an emoji', async () => (await input.inputValue()) === '**a** *b* 🎉 1:100:');
  await keyboard.press('Shift+Enter');
  await keyboard.type('```js\nkeys :tada:\n```\n');
  assert.equal(await minji.rowOf('🎉 1:100:').locator('pre').textContent(), 'keys :tada:');
});
