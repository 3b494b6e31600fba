// Threads, pinned messages, mentions, the edit history and forwarded messages.

import assert from 'node:assert/strict';
import { fill } from './api.mjs';
import { after, before, test } from './harness.mjs';
import { checkView } from './layout-checks.mjs';
import { focused, personAt, until } from './person.mjs';
import { openForBoth, startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
const ROOM = `Workshop ${run}`;
const OTHER = `Kitchen ${run}`;
let node;
let browser;
let minji;
let haru;
let host;
let guest;
let room;
let other;
let end;

before(async () => {
  ({
    node,
    browser,
    minji,
    haru,
    host,
    guest,
    rooms: [room, other],
    end,
  } = await startTwoPeople({ id, titles: [ROOM, OTHER] }));
  await openForBoth([minji, haru], ROOM);
  await minji.say('Where shall we put the bench?');
  await haru.hears('Where shall we put the bench?');
});

after(() => end?.());

const thread = (person) => person.page.locator('aside.thread');
const replies = (person) => thread(person).locator('.message[data-status=logged] .bubble');
const reply = async (person, text) => {
  await thread(person).locator('.composer-input').fill(text);
  await person.page.keyboard.press('Enter');
};

test('a thread opens from a message, and its composer has the focus', async () => {
  await haru.act('bench', 'thread');
  await thread(haru).getByText('No replies yet').waitFor();
  await until('one can write at once', () => focused(haru, 'aside.thread .composer-input'));
  await reply(haru, 'Under the plum tree');
  await replies(haru).getByText('Under the plum tree').waitFor();
});

test('the thread opens from a message with replies, and both users see new ones', async () => {
  const way = minji.rowOf('bench').locator('[data-do=open-thread]');
  await way.getByText('1 reply').waitFor();
  await way.click();
  await replies(minji).getByText('Under the plum tree').waitFor();
  await reply(minji, 'It is too wet there');
  await replies(haru).getByText('It is too wet there').waitFor();
  await thread(haru).getByText('2 replies').waitFor();
  await haru.shot('thread-en');
  const words = await replies(haru).allTextContents();
  assert.deepEqual(words, ['Where shall we put the bench?', 'Under the plum tree', 'It is too wet there']);
});

test('replies stand only in their thread, unless they are sent to the room too', async () => {
  const inRoom = haru.page.locator('.room-column .message .bubble');
  await checkView(minji, 'thread');
  await thread(minji).getByLabel('Also send to the room').check();
  await reply(minji, 'We take the wall then');
  await inRoom.getByText('We take the wall then').waitFor();
  assert.deepEqual(await inRoom.allTextContents(), ['Where shall we put the bench?', 'We take the wall then']);
  assert.equal(await thread(minji).getByLabel('Also send to the room').isChecked(), false);
  assert.match(await haru.rowOf('We take the wall').locator('.quote').textContent(), /Where shall we put the bench/);
  await haru.page.locator('.thread-link').first().getByText('3 replies').waitFor();
  await until('the index has it', async () => (await guest.get('search?text=plum')).found.length === 1);
  // A found reply is shown where it stands.
  await haru.page.locator('[data-do=close-thread]').click();
  await haru.page.locator('[data-do=search-room]').click();
  await haru.page.locator('.panel input[type=search]').fill('plum tree');
  await haru.page.locator('.panel [data-do=go-to]').click();
  await thread(haru).locator('.marked', { hasText: 'plum tree' }).waitFor();
  await haru.closePanel();
});

test('a reply is edited in the thread, and messages of the room do not appear in it', async () => {
  await minji.act('too wet', 'edit', thread(minji));
  assert.equal(await thread(minji).locator('.composer-input').inputValue(), 'It is too wet there');
  await reply(minji, 'It is much too wet there');
  await replies(haru).getByText('It is much too wet there').waitFor();
  await haru.page.locator('.room-column .composer-input').fill('Tea is ready');
  await haru.page.keyboard.press('Enter');
  await minji.page.locator('.room-column .bubble').getByText('Tea is ready').waitFor();
  assert.equal(await replies(minji).getByText('Tea is ready').count(), 0);
});

test('a long thread loads page by page', async () => {
  const { events } = await host.get(`rooms/${room}/messages?limit=200`);
  const root = events.find((event) => event.text?.startsWith('Where shall'));
  for (let n = 1; n <= 60; n++)
    await guest.post(`rooms/${room}/messages`, { cid: `reply-${n}`, text: `plank ${n}`, thread: root.seq });
  await replies(minji).getByText('plank 60', { exact: true }).waitFor();
  await thread(minji).locator('[data-do=close-thread]').click();
  await thread(minji).waitFor({ state: 'detached' });
  await minji.page.locator('[data-do=open-thread]').last().click();
  await replies(minji).getByText('plank 60', { exact: true }).waitFor();
  await until('the first reply is loaded', async () => {
    await thread(minji)
      .locator('.scroll')
      .evaluate((el) => el.scrollTo(0, 0));
    return replies(minji).getByText('Under the plum tree').isVisible();
  });
  assert.equal(await replies(minji).count(), 64);
});

test('the keyboard reaches the messages of a thread, and the focus returns to them', async () => {
  await thread(minji).locator('.scroll').focus();
  await minji.page.keyboard.press('ArrowUp');
  await until('the newest reply has the focus', () =>
    minji.page.evaluate(() => document.activeElement.textContent.includes('plank 60')),
  );
  await minji.page.keyboard.press('Enter');
  await minji.page.locator('.menu', { hasText: 'plank 60' }).waitFor();
  assert.equal(await minji.page.locator('dialog [data-do=thread]').count(), 0);
  await minji.page.keyboard.press('Escape');
  await until('and again', () => minji.page.evaluate(() => document.activeElement.textContent.includes('plank 60')));
  await minji.page.keyboard.press('Escape');
  await until('one writes', () => focused(minji, 'aside.thread .composer-input'));
});

test('Escape closes the thread and returns the focus to the room', async () => {
  await thread(minji).locator('.composer-input').focus();
  await minji.page.keyboard.press('Escape');
  await thread(minji).waitFor({ state: 'detached' });
  await until('the focus is in the room', () =>
    minji.page.evaluate(() => document.querySelector('.room-column').contains(document.activeElement)),
  );
});

test('threads are listed for those who wrote there, and new replies stand out until they are seen', async () => {
  const { events } = await host.get(`rooms/${room}/messages?limit=200`);
  const root = events.find((event) => event.text?.startsWith('Where shall'));
  const row = minji.page.locator('.panel [data-do=go-to]').filter({ hasText: 'Where shall we put the bench?' });
  await minji.page.locator('[data-do=threads]').click();
  await row.waitFor();
  await guest.post(`rooms/${room}/messages`, { cid: 'late', text: 'And a lamp', thread: root.seq });
  await row.and(minji.page.locator('.is-unread')).getByText('And a lamp').waitFor();
  await checkView(minji, 'threads-mine');
  await row.click();
  await replies(minji).getByText('And a lamp').waitFor();
  await minji.page.locator('.panel .is-unread').filter({ hasText: 'And a lamp' }).waitFor({ state: 'detached' });
  await minji.page.locator('[data-do=close-panel]').click();
  await thread(minji).locator('[data-do=close-thread]').click();
});

test('pinned messages are listed, lead to their message, and are unpinned from the list', async () => {
  await fill(host, room, 130, (n) => `shaving ${n}`);
  await haru.hears('shaving 130');
  await haru.act('shaving 130', 'pin');
  const { seq } = (await host.get(`rooms/${room}/messages?limit=200`)).events.find((event) =>
    event.text?.startsWith('Under'),
  );
  await host.post(`rooms/${room}/messages/${seq}/pin`);
  await haru.page.locator('[data-do=pins]').click();
  await haru.page.locator('.panel li').nth(1).waitFor();
  await haru.shot('pins-en');
  await haru.page.locator('.panel li').filter({ hasText: 'shaving 130' }).locator('[data-do=unpin]').click();
  await haru.page.locator('.panel li').filter({ hasText: 'shaving 130' }).waitFor({ state: 'detached' });
  await haru.page.locator('.panel [data-do=go-to]').filter({ hasText: 'plum tree' }).click();
  await haru.page.locator('.message:focus').getByText('plum tree').waitFor();
  await haru.closePanel();
});

test('mentions of all rooms are listed and lead to their message', async () => {
  // A mention reaches its user after the answer, and the page loads their list once.
  const listed = (n) =>
    until(`${n} mentions are listed`, async () => (await guest.get('me/mentions')).mentions.length === n);
  await fill(host, other, 120, (n) => `spoon ${n}`);
  await host.post(`rooms/${other}/messages`, {
    cid: 'called',
    text: `@${id('haru')}, the soup!`,
    mentions: { users: [id('haru')] },
  });
  await listed(1);
  await fill(guest, other, 120, (n) => `fork ${n}`);
  await host.post(`rooms/${room}/messages`, {
    cid: 'called',
    text: `@${id('haru')}, the saw!`,
    mentions: { users: [id('haru')] },
  });
  await listed(2);
  await haru.page.locator('[data-do=inbox]').click();
  await haru.page.locator('[data-tab=mentions]').click();
  const rows = haru.page.locator('.panel [data-do=go-to]');
  await rows.nth(1).waitFor();
  assert.deepEqual(
    (await rows.allTextContents()).map((text) => [
      text.includes('the saw!'),
      text.includes(ROOM),
      text.includes(OTHER),
    ]),
    [
      [true, true, false],
      [false, false, true],
    ],
  );
  await haru.shot('mentions-en');
  await rows.nth(1).click();
  await haru.page.locator('.room-head h1').getByText(OTHER).waitFor();
  await until('the message has the focus', () =>
    haru.page.evaluate(() => document.activeElement.textContent.includes('the soup!')),
  );
  await until('and stays in sight', () =>
    haru.page
      .locator('.message')
      .filter({ hasText: 'the soup!' })
      .evaluate((el) => {
        const { top, bottom } = el.getBoundingClientRect();
        return top > 60 && bottom < innerHeight;
      }),
  );
});

test('moderators see the earlier versions of an edited message, other members do not', async () => {
  await haru.openRoom(OTHER);
  const { seq } = await guest.post(`rooms/${other}/messages`, { cid: 'draft', text: 'first <i>thought</i>' });
  await minji.openRoom(OTHER);
  await minji.page.locator('[data-do=jump]').click();
  await minji.hears('first <i>thought</i>');
  await guest.patch(`rooms/${other}/messages/${seq}`, { text: 'second thought' });
  await guest.patch(`rooms/${other}/messages/${seq}`, { text: 'last thought' });
  await minji.act('last thought', 'edits');
  const versions = minji.page.locator('dialog .version .about-message');
  await versions.nth(1).waitFor();
  assert.deepEqual(await versions.allTextContents(), ['second thought', 'first <i>thought</i>']);
  await minji.shot('edits-en');
  await minji.page.keyboard.press('Escape');
  await haru.openActions('last thought');
  assert.equal(await haru.page.locator('dialog [data-do=edits]').count(), 0);
  await haru.page.keyboard.press('Escape');
});

test("a message is forwarded to another room with its author's name", async () => {
  await minji.act('last thought', 'forward');
  await minji.page.locator(`dialog [data-room="${room}"]`).click();
  await minji.page.getByText('Forwarded.').waitFor();
  await minji.openRoom(ROOM);
  await minji.rowOf('last thought').locator('.forwarded').getByText('Haru').waitFor();
});

test('a reply in a thread keeps the room quiet for others, a message does not', async () => {
  const item = minji.page.locator('.room-item').filter({ hasText: OTHER });
  const say = (cid, text, more) => guest.post(`rooms/${other}/messages`, { cid, text, ...more });
  const unread = async () => {
    const { my } = await host.get(`rooms/${other}`);
    return [my.unread, my.unread_in_threads];
  };
  const { seq } = await say('ladder', 'Who has the ladder?');
  await minji.openRoom(OTHER);
  await minji.hears('Who has the ladder?');
  await until('it is read', async () => (await unread())[0] === 0);
  await minji.openRoom(ROOM);

  await say('ladder-1', 'It is in the shed', { thread: seq });
  // The list shows nothing of the reply, but this edit comes after it.
  await guest.patch(`rooms/${other}/messages/${seq}`, { text: 'Who has the ladder now?' });
  await item.getByText('Who has the ladder now?').waitFor();
  assert.deepEqual(await unread(), [1, 1]);
  assert.equal(await item.locator('.badge').count(), 0);
  assert.ok(await item.evaluate((el) => !el.matches('.has-unread')));
  await minji.openRoom(OTHER);
  await until('it is read too', async () => (await unread())[0] === 0);
  assert.equal(await minji.page.locator('.divider').count(), 0);
  await minji.openRoom(ROOM);

  await say('ladder-2', 'Or in the yard', { thread: seq });
  await say('found', 'Found it');
  await item.locator('.badge').getByText('1', { exact: true }).waitFor();
  await minji.page.reload();
  await item.locator('.badge').getByText('1', { exact: true }).waitFor();
  assert.deepEqual(await unread(), [2, 1]);
});

test('on a phone a thread covers its room, and the back button closes it', async () => {
  const phone = await personAt(browser, node.url, { phone: true });
  await phone.logIn(id('haru'));
  await phone.openRoom(ROOM);
  await phone.page.locator('.composer-input').waitFor();
  for (const leave of [() => phone.page.goBack(), () => thread(phone).locator('[data-do=close-thread]').click()]) {
    await phone.act('the saw!', 'thread');
    await thread(phone).getByText('No replies yet').waitFor();
    await leave();
    await thread(phone).waitFor({ state: 'detached' });
    // The button closes the thread at once, and the browser takes the step back later.
    await until('the step of the thread is left', () => phone.page.evaluate(() => !location.hash.includes('thread')));
    await phone.page.locator('.room-head h1').getByText(ROOM).waitFor();
  }
  await phone.page.goBack();
  await phone.page.locator('.sidebar').waitFor();
  assert.deepEqual(phone.problems, []);
  await phone.context.close();
});

test('a thread is unfollowed and followed again, and the other device of the user knows', async () => {
  const root = await host.post(`rooms/${room}/messages`, { cid: 'gate', text: 'Who paints the gate?' });
  await guest.post(`rooms/${room}/messages`, { cid: 'gate-1', text: 'Not me', thread: root.seq });
  const phone = await personAt(browser, node.url, { phone: true, locale: 'ko-KR' });
  await phone.logIn(id('haru'));
  const button = (person, name) => thread(person).getByRole('button', { name, exact: true });
  for (const person of [haru, phone]) {
    await person.page.goto(`${node.url}/#${room}`);
    await person.rowOf('paints the gate').locator('[data-do=open-thread]').click();
  }
  await host.post(`rooms/${room}/messages`, { cid: 'gate-2', text: 'Green, please', thread: root.seq });
  await replies(phone).getByText('Green, please').waitFor();
  await button(haru, 'Unfollow').waitFor();
  await checkView(phone, 'followed thread');
  await phone.shot('thread-followed-ko');
  const isListed = async () => (await guest.get('me/threads')).threads.some((each) => each.root.seq === root.seq);

  await button(phone, '알림 끄기').click();
  await button(phone, '알림 받기').waitFor();
  await button(haru, 'Follow').waitFor();
  assert.equal(await isListed(), false);
  assert.equal(await thread(haru).getByText('New messages').count(), 0);
  await haru.shot('thread-unfollowed-en');

  await button(haru, 'Follow').click();
  await button(phone, '알림 끄기').waitFor();
  assert.equal(await isListed(), true);
  assert.deepEqual(phone.problems, []);
  await phone.context.close();
});

test('neither page logged an error', () => {
  assert.deepEqual([minji.problems, haru.problems], [[], []]);
});
