// Every list that changes by itself, with a change that moves a row, and what a user's hand must keep through it.

import assert from 'node:assert/strict';
import { signedUp, uploaded } from './api.mjs';
import { until } from './person.mjs';

const ROWS = 9;
const WIDE_CODE = ['', '```', 'wide '.repeat(60), '```'].join('\n');

/** Fills the lists of `me`, whose id is `user`, with what `other` writes. `rooms` are those of desktop.test.mjs. */
async function fillLists({ url, me, user, other, rooms }) {
  const people = [];
  for (let n = 0; n < ROWS; n++) people.push(await signedUp(url, `guest${n}`, `Guest ${n}`));
  const members = [user, ...people.map((_, n) => `guest${n}`)];
  const { room } = await other.post('rooms', { kind: 'group', title: 'busy', members });
  const path = `rooms/${room}`;
  await me.post(`${path}/join`);
  let sent = 0;
  const say = async (fields) => (await other.post(`${path}/messages`, { cid: `busy-${sent++}`, ...fields })).seq;
  const reply = (thread, text) => say({ thread, text, mentions: { users: [user] } });
  const [roots, replies, files] = [[], [], []];
  for (let n = 0; n < ROWS; n++) {
    const sample = { name: `notes-${n}.txt`, mimeType: 'text/plain', buffer: Buffer.from(`notes ${n}`) };
    const { file } = await uploaded(other, url, room, sample);
    files.push(await say({ text: sample.name, content: { type: 'file', file } }));
    const code = n === 6 ? WIDE_CODE : '';
    roots.push(await say({ text: `topic ${n}${code}` }));
    replies.push(await reply(roots[n], `answer ${n}${code}`));
    await other.post(`${path}/messages/${roots[n]}/pin`, { on: true });
    await me.post(`me/saved/${room}/${roots[n]}`);
    await me.post(`me/contacts/guest${n}`);
  }
  // These fill the first page of the saved messages.
  for (let seq = 10; seq < 60; seq++) await me.post(`me/saved/${rooms.incidents}/${seq}`);
  await until('all is indexed', async () => (await me.get('search?text=answer')).found.length === ROWS);
  return { people, path, say, reply, roots, replies, files };
}

/**
 * Name → `open()` shows the list, `row` is a selector and `words` are in it, `button` is pressed there, `change()` has
 * been drawn when `changed` is there or `gone` is not, and the click leads to `result`.
 */
export async function changingLists(person, world) {
  const { page } = person;
  const { me, other } = world;
  const { people, path, say, reply, roots, replies, files } = await fillLists(world);
  const click = (what) => page.locator(`[data-do=${what}]`).first().click();
  const remove = (seq) => other.delete(`${path}/messages/${seq}`);
  const react = (seq, emoji) => other.post(`${path}/messages/${seq}/reactions`, { emoji, on: true });
  const entry = (words) => `.panel li:has-text("${words}")`;
  const panel = (name, words) => ({ open: () => click(name), row: '.panel li', words });
  return {
    rooms: {
      open: () => {},
      row: '.rooms li',
      words: 'book-club',
      async change() {
        await other.patch(path, { title: 'bold and busy' });
        await other.post(`rooms/${world.rooms['book-club']}/messages`, { cid: 'book', text: 'Chapter two' });
      },
      changed: '.rooms li:has-text("bold and busy") + li .has-unread',
      result: '.room-head h1:has-text("book-club")',
    },
    inbox: {
      ...panel('inbox', 'Haru Sato'),
      row: entry('answer 2'),
      change: () => reply(roots[2], 'once more'),
      changed: entry('once more'),
    },
    threads: { ...panel('threads', 'topic 3'), change: () => reply(roots[3], 'again'), changed: entry('again') },
    mentions: {
      ...panel('inbox', 'answer 4'),
      open: () => click('inbox').then(() => page.locator('[data-tab=mentions]').click()),
      change: () => remove(replies[5]),
      gone: entry('answer 5'),
    },
    search: {
      ...panel('search', 'Haru Sato'),
      open: () => click('search').then(() => page.locator('.search-form > input').fill('answer')),
      row: entry('answer 0'),
      change: () => remove(replies[1]),
      gone: entry('answer 1'),
    },
    saved: {
      ...panel('saved', 'topic 3'),
      open: () => click('saved').then(() => page.locator('.panel .paged ~ button').click()),
      change: () => other.patch(`${path}/messages/${roots[4]}`, { text: 'topic 4, edited' }),
      changed: entry('edited'),
    },
    pins: {
      ...panel('pins', 'topic 4'),
      change: () => other.post(`${path}/messages/${roots[5]}/pin`, { on: false }),
      gone: entry('topic 5'),
    },
    files: {
      ...panel('files', 'notes-3'),
      open: () => person.roomAction('room-files').then(() => page.locator('[data-tab=file]').click()),
      button: '[data-do=to-message]',
      change: () => remove(files[4]),
      gone: entry('notes-4'),
    },
    members: {
      open: () => person.openMembers(),
      row: '.members li',
      words: 'Guest 3',
      change: () => people[3].post(`${path}/join`),
      changed: `.people-lists .count:text-is("${ROWS - 1}")`,
      result: '[data-user=guest3] .member-actions',
    },
    contacts: {
      open: () => click('contacts'),
      row: '.contact-lists li',
      words: 'Guest 5',
      button: '[data-do=person]',
      change: () => people[5].post(`me/contacts/${world.user}/accept`),
      changed: 'dialog [data-user=guest5] [data-do=message]',
      result: '.person-card:has-text("Guest 5")',
    },
    messages: {
      open: () => react(roots[6], '👍'),
      row: '.room-column .message',
      words: 'topic 6',
      button: 'button.reaction',
      change: () => say({ text: 'and on' }).then(() => react(roots[6], '🎉')),
      changed: '.room-column .reaction:has-text("🎉")',
      result: '.room-column .reaction[aria-pressed=true]',
    },
    thread: {
      async open() {
        for (let n = 0; n < ROWS; n++)
          await me.post(`${path}/messages`, { cid: `r${n}`, thread: roots[6], text: 'so' });
        await react(replies[6], '👍');
        await person.rowOf('topic 6').getByText('replies').click();
      },
      row: '.thread .message',
      words: 'answer 6',
      button: 'button.reaction',
      change: () => reply(roots[6], 'and on').then(() => react(replies[6], '👀')),
      changed: '.thread .reaction:has-text("👀")',
      result: '.thread .message:has-text("answer 6") .reaction[aria-pressed=true]',
    },
  };
}

/** In the page: selects `words` in the row of a pressed button. Returns the function that says what has stayed. */
function watch(button, words) {
  const row = button.closest('.message') ?? button.closest('li');
  const texts = document.createTreeWalker(row, NodeFilter.SHOW_TEXT);
  while (texts.nextNode() && !texts.currentNode.data.includes(words));
  const text = texts.currentNode;
  getSelection().setBaseAndExtent(text, text.data.indexOf(words), text, text.data.indexOf(words) + words.length);
  // A list that is not scrolled fails here.
  let scroller = row;
  while (scroller.scrollTop === 0) scroller = scroller.parentElement;
  const topOf = (el) => el.getBoundingClientRect().top;
  const { scrollTop } = scroller;
  const tops = [...row.parentElement.children].map((el) => [el, topOf(el)]);
  const code = row.querySelector('pre');
  code?.scrollTo(50, 0);
  const clicks = [];
  document.addEventListener('click', ({ target }) => clicks.push(button.contains(target)), true);
  return () => ({
    focus: document.activeElement === button,
    selection: String(getSelection().getRangeAt(0)),
    // A browser makes up for rows that come or go above the view.
    place: scroller.scrollTop === scrollTop || tops.some(([el, top]) => Math.abs(topOf(el) - top) < 2),
    code: code === null || code.scrollLeft === 50,
    clicks,
  });
}

/** Scrolls to the row, presses and selects in it, lets the list change, and releases. */
export async function useWhileChanging(person, { open, row, words, button = 'a, button', change, ...after }) {
  const { page } = person;
  await open();
  const pressed = page.locator(row, { hasText: words }).locator(button).first();
  await pressed.evaluate((el) => el.scrollIntoView({ block: 'center' }));
  await pressed.hover();
  await page.mouse.down();
  const watcher = await pressed.evaluateHandle(watch, words);
  await change();
  await page.locator(after.changed ?? after.gone).waitFor({ state: after.gone ? 'detached' : 'attached' });
  await person.painted();
  const kept = await watcher.evaluate((look) => look());
  await page.mouse.up();
  const { clicks } = await watcher.evaluate((look) => look());
  assert.deepEqual({ ...kept, clicks }, { focus: true, selection: words, place: true, code: true, clicks: [true] });
  if (after.result) await page.locator(after.result).waitFor();
}
