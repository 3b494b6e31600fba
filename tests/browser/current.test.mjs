// Nothing that is shown is out of date: every list follows its data, also across a break of the connection.

import assert from 'node:assert/strict';
import { createClient, fill, PASSWORD, signedUp, uploaded } from './api.mjs';
import { after, before, test } from './harness.mjs';
import { lineTo } from './line.mjs';
import { personAt, until, untilDevice } from './person.mjs';
import { picture } from './samples.mjs';
import { startTwoPeople } from './setup.mjs';

// Only the bundle opens without a connection.
process.env.MADANG_BUNDLE = '1';

const NO_LIMITS = ['sign_ups', 'logins', 'password_changes', 'reports'].map((what) => `limits.${what}_per_minute=0`);
let people;
let line;
let minji;
let page;
let [me, haru, room, path] = [];
let sent = 0;

before(async () => {
  const settings = ['safety.admins=minji', ...NO_LIMITS];
  people = await startTwoPeople({ id: (name) => name, titles: ['Yard', 'Shed'], settings, secretRooms: true });
  await people.minji.context.close();
  await people.haru.context.close();
  [me, haru, [room]] = [people.host, people.guest, people.rooms];
  path = `rooms/${room}`;
  line = await lineTo(people.url);
  minji = await personAt(people.browser, line.url, { token: me.token });
  ({ page } = minji);
  await minji.openRoom('Yard');
});

after(() => people?.end().finally(() => line?.cut()));

const press = (what) => page.locator(`[data-do=${what}]:visible`).last().click();
const say = async (text, more, to = path) =>
  (await haru.post(`${to}/messages`, { cid: `c${sent++}`, text, ...more })).seq;
const edit = (seq, text, more) => haru.patch(`${path}/messages/${seq}`, { text, ...more });
const newUser = (user) => signedUp(people.url, user, user);
const logIn = (user, device) => createClient(people.url).post('login', { user, password: PASSWORD, device });
const pinned = (seq) => me.post(`${path}/messages/${seq}/pin`, { on: true });
const mentions = { users: ['minji'] };
const signal = (name) => page.evaluate((type) => dispatchEvent(new Event(type)), name);

async function newMember(user) {
  const client = await newUser(user);
  await me.post(`${path}/invite`, { user });
  await client.post(`${path}/join`);
  return client;
}

async function duringBreak(action) {
  await line.cut();
  try {
    await page.locator('.connection-status:not([data-state=online])').waitFor({ state: 'attached' });
    await action();
  } finally {
    await line.mend();
  }
  await signal('online');
}

const roomSettings = () => minji.roomAction('settings');
const security = () => minji.openAccount('security');
const staffPart = (part) => () => page.goto(`${line.url}/staff#${part}`);
const inbox = (tab) => () => press('inbox').then(() => page.locator(`[data-tab=${tab}]`).click());

/** A list that shows the message of `prepare(seq)`, and so its edits. */
const edited = (open, prepare, more) => ({
  async open(seq) {
    await prepare?.(seq);
    await open(seq);
  },
  more,
  change: (word, seq) => edit(seq, `shown ${word}`, more),
});
const search = () => press('search').then(() => page.locator('.search-form > input').fill('shown'));

/**
 * Name → `open(seq)` shows the list, and `change(word, seq)` lets another device put that word into it. `seq` is a new
 * message with the fields `more`. The server does not announce what is `silent`. Lists of the chat page come first.
 */
const LISTS = {
  'edits in the search': edited(search),
  'new matches of the search': { open: search, change: (word) => say(`shown ${word}`) },
  'edits of pins': edited(() => press('pins'), pinned),
  'new pins': { open: () => press('pins'), change: async (word) => pinned(await say(word)) },
  'edits of mentions': edited(inbox('mentions'), null, { mentions }),
  'new mentions': { open: inbox('mentions'), change: (word) => say(word, { mentions }) },
  inbox: { open: inbox('all'), change: (word) => say(word, { mentions }, `rooms/${people.rooms[1]}`) },
  'edits of saved messages': edited(
    () => press('saved'),
    (seq) => me.post(`me/saved/${room}/${seq}`),
  ),
  'new saved messages': {
    open: () => press('saved'),
    change: async (word) => me.post(`me/saved/${room}/${await say(word)}`),
  },
  'edits of threads': edited(
    () => press('threads'),
    (thread) => say('a reply', { thread, mentions }),
  ),
  'new threads': {
    open: () => press('threads'),
    change: async (word) => me.post(`${path}/messages`, { cid: word, text: 'so', thread: await say(word) }),
  },
  files: {
    open: () => minji.roomAction('room-files').then(() => page.locator('[data-tab=file]').click()),
    async change(word) {
      const { file } = await uploaded(haru, people.url, room, { name: word, mimeType: 'text/plain', buffer: word });
      await say('', { content: { type: 'file', file } });
    },
  },
  reactions: {
    async open(seq) {
      await haru.post(`${path}/messages/${seq}/reactions`, { emoji: '👍', on: true });
      await page.locator(`.message[data-seq="${seq}"] .reaction`).first().waitFor();
      await minji.act('shown', 'whoReacted');
    },
    change: (emoji, seq) => haru.post(`${path}/messages/${seq}/reactions`, { emoji, on: true }),
  },
  voters: {
    more: { content: { type: 'poll', answers: ['yes', 'no'] } },
    async open(seq) {
      await haru.post(`${path}/messages/${seq}/votes`, { answers: [0] });
      await page.locator(`.message[data-seq="${seq}"] [data-do=poll-voters]`).click();
    },
    change: async (word, seq) => (await newMember(word)).post(`${path}/messages/${seq}/votes`, { answers: [1] }),
  },
  'earlier versions': edited(
    () => minji.act('shown twice', 'edits'),
    (seq) => edit(seq, 'shown twice'),
  ),
  members: { open: () => minji.openMembers(), within: '.people', change: newMember },
  contacts: { open: () => press('contacts'), change: async (word) => (await newUser(word)).post('me/contacts/minji') },
  bans: { open: roomSettings, change: (user) => newUser(user).then(() => me.post(`${path}/bans`, { user })) },
  links: { open: roomSettings, silent: true, change: async () => ({ shows: (await me.post(`${path}/links`)).code }) },
  webhooks: { open: roomSettings, silent: true, change: (name) => me.post(`${path}/webhooks`, { name }) },
  devices: { open: security, change: (word) => logIn('minji', word) },
  bots: {
    open: () => security().then(() => page.getByText('Your bots').click()),
    silent: true,
    change: (bot) => me.post('me/bots', { bot }),
  },
  directory: { open: () => page.goto(`${line.url}/#${room}?panel=directory`), silent: true, change: newUser },
  'open rooms': {
    open: () => press('browse'),
    silent: true,
    change: (title) => haru.post('rooms', { kind: 'open', title }),
  },
  accounts: { open: staffPart('users'), silent: true, change: newUser },
  'one account': { open: staffPart('users/haru'), silent: true, change: (word) => logIn('haru', word) },
  reports: {
    open: staffPart('reports'),
    silent: true,
    change: (user) => newUser(user).then(() => haru.post('reports', { user, reason: 'spam' })),
  },
  suspensions: {
    open: staffPart('suspensions'),
    silent: true,
    change: (user) => newUser(user).then(() => me.post(`suspensions/${user}`)),
  },
  'all rooms': { open: staffPart('rooms'), silent: true, change: (title) => me.post('rooms', { kind: 'open', title }) },
  'one room': { open: () => staffPart(`rooms/${room}`)(), silent: true, change: newMember },
  'audit log': { open: staffPart('audit'), silent: true, change: appointed },
  staff: { open: staffPart('staff'), silent: true, change: appointed },
  'changes of settings': {
    open: staffPart('settings'),
    silent: true,
    change: () =>
      me.patch('tunables', { name: 'joins.per_s', value: 7_000 + sent }).then(() => ({ shows: 7_000 + sent++ })),
  },
};

async function appointed(user) {
  await newUser(user);
  await me.post(`staff/${user}`, { role: 'moderator' });
}

test('every list follows a change, also one during a break, and keeps the focus', async (t) => {
  for (const [name, { open, change, more, silent, within = 'dialog, .panel, .staff-content' }] of Object.entries(LISTS))
    await t.test(name, async () => {
      await minji.closeDialogs();
      if (await page.locator('.panel').isVisible()) await minji.closePanel();
      const seq = await say('shown', more);
      await open(seq);
      const view = page.locator(within).last();
      await view.waitFor();
      await until('it is loaded', async () => (await view.locator('[data-loading], [aria-busy=true]').count()) === 0);
      const focused = await view.evaluateHandle((el) => {
        [...el.querySelectorAll('a, button')].findLast((each) => each.checkVisibility())?.focus();
        return document.activeElement;
      });
      let shows;
      const changed = async () => {
        const word = `aword${sent++}x`;
        shows = String((await change(word, seq))?.shows ?? word);
      };
      await changed();
      if (silent) await signal('focus');
      await view.getByText(shows).first().waitFor();
      await duringBreak(changed);
      await view.getByText(shows).first().waitFor();
      const isKept = (el) => (el.isConnected ? el === document.activeElement : el.isEqualNode(document.activeElement));
      assert.ok(await focused.evaluate(isKept), 'the focus stays');
    });
  await page.goto(`${line.url}/#${room}`);
  assert.deepEqual(minji.problems, []);
});

test('the last search is made again when its panel opens', async () => {
  const seq = await say('quince jam');
  await press('search');
  await page.locator('.search-form > input').fill('quince');
  await page.locator('.panel li', { hasText: 'jam' }).waitFor();
  await minji.closePanel();
  await edit(seq, 'quince tea');
  await say('quince pie');
  await until('both are indexed', async () => (await me.get('search?text=pie')).found.length === 1);
  await press('search');
  for (const word of ['tea', 'pie']) await page.locator('.panel li', { hasText: word }).waitFor();
  await minji.closePanel();
});

test('the line of new messages follows what another device has read', async () => {
  const { room: long } = await haru.post('rooms', { kind: 'group', title: 'Long', members: ['minji'] });
  const to = `rooms/${long}`;
  await me.post(`${to}/join`);
  const lineAbove = (text) => page.locator('.divider + .message', { hasText: text }).waitFor();
  const readElsewhere = async () => me.post(`${to}/read`, { seq: (await me.get(to)).last_seq });
  await fill(haru, long, 60, (n) => `line ${n}`);
  await page.locator('.room-item', { hasText: 'line 60' }).waitFor();
  await minji.openRoom('Long');
  await lineAbove('line 1');
  await page.locator('.scroll').hover();
  await page.mouse.wheel(0, 200);
  await until('some are read', async () => (await me.get(to)).my.unread < 60);
  await minji.openRoom('Yard');
  await readElsewhere();
  await say('one more', {}, to);
  await page.locator('.room-item', { hasText: 'one more' }).locator('.badge:text-is("1")').waitFor();
  await minji.openRoom('Long');
  await lineAbove('one more');
  await until('it is read', async () => (await me.get(to)).my.unread === 0);

  // The room stays open on a device that sleeps.
  await duringBreak(async () => {
    for (let n = 0; n < 40; n++) await say('read elsewhere', {}, to);
    await readElsewhere();
    await say('the last one', {}, to);
  });
  await lineAbove('the last one');
});

test('a deleted user has a name in the chosen language', async () => {
  await minji.openRoom('Yard');
  const gone = await newMember('gone');
  await gone.post(`${path}/messages`, { cid: 'bye', text: 'farewell' });
  await gone.post('me/delete', { password: PASSWORD });
  await page.reload();
  await minji.rowOf('farewell').getByText('Deleted user').waitFor();
  for (const [tag, name] of [
    ['ko', '탈퇴한 사용자'],
    ['en', 'Deleted user'],
  ]) {
    await minji.openAccount('settings');
    await minji.applyLanguage(tag);
    await minji.rowOf('farewell').getByText(name).waitFor();
  }
});

test('a start without a connection shows what the device has, and the picture comes with the connection', async (t) => {
  const other = await personAt(people.browser, people.url, { token: haru.token });
  await Promise.all([untilDevice(minji), untilDevice(other)]);
  await press('new-room');
  await press('new-secret');
  await page.locator('dialog[open] input[name=with]').fill('haru');
  await page.locator('dialog[open] [type=submit]').click();
  await page.locator('[data-do=safety]').waitFor();
  await page.locator('.composer input[type=file]').first().setInputFiles(picture('plum.png'));
  await page.locator('.attachment').waitFor();
  await minji.say('a plum');
  await minji.rowOf('a plum').locator('img.chequered').waitFor();
  await minji.say('for you');
  await minji.hears('for you');
  await page.locator('.room-head').getByText('Online').waitFor();
  await page.evaluate(() => navigator.serviceWorker.ready.then(() => {}));
  await page.clock.install();
  await duringBreak(async () => {
    await page.reload();
    await minji.hears('for you');
    await t.test('the list', () => page.locator('.room-item', { hasText: 'for you' }).waitFor());
    await t.test('the header', async () =>
      assert.doesNotMatch(await page.locator('.room-head').textContent(), /Offline/),
    );
    // A request waits for the connection only for so long.
    await page.clock.fastForward(60_000);
  });
  await t.test('the picture', () => minji.rowOf('a plum').locator('img.chequered').waitFor());
  await other.context.close();
});

test('a new password takes the other devices off the list', async () => {
  await logIn('minji', 'Old tablet');
  await security();
  const tablet = page.locator('.sessions li', { hasText: 'Old tablet' });
  await tablet.waitFor();
  await page.locator('details:has([name=old_password]) summary').click();
  await page.locator('[name=old_password]').fill(PASSWORD);
  await page.locator('[name=new_password]').fill('walnut ladder comet');
  await page.keyboard.press('Enter');
  await tablet.waitFor({ state: 'detached' });
});
