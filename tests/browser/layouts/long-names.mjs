// A walk with the longest names through the views that put a name beside buttons, and through the notes above them.

import assert from 'node:assert/strict';
import { createClient, PASSWORD, signedUp } from '../api.mjs';
import { launch } from '../chromium.mjs';
import { uncovered, unsqueezed } from '../crowding.mjs';
import { fits } from '../layout-checks.mjs';
import { startNode } from '../node.mjs';
import { personAt, untilDevice } from '../person.mjs';
import { LONG_NAMES } from './looks.mjs';

const run = Date.now().toString(36);
const TITLE = 'Announcements of the neighbourhood association 마을 주민 자치회 공지사항';
const TOPIC = '이번 달의 모임과 공사 일정을 알려 드려요. Please read it before you ask the caretaker.';
const DEVICE = 'Firefox on the laptop in the library';
let node;
let browser;

export async function start() {
  const noRates = ['logins', 'sign_ups'].map((what) => `limits.${what}_per_minute=0`);
  node = await startNode({ settings: noRates });
  browser = await launch();
}

export async function stop() {
  await browser?.close();
  await node?.stop();
}

/** A browser, with `see(view)`, which collects what is wrong in `faults`, so that one walk shows all of it. */
async function open(name, look, token, faults) {
  const person = await personAt(browser, node.url, { ...look, token });
  const { page } = person;
  const shown = (what) => page.locator(`[data-do=${what}]:visible`).last();
  return {
    ...person,
    shown,
    press: (what) => shown(what).click(),
    go: (room = '') => page.goto(`${node.url}/#${room}`).then(person.painted),
    async see(view, ready) {
      await page.locator(`${ready}:visible`).first().waitFor();
      await person.painted();
      await person.shot(`${name}-long-${view}`);
      for (const check of [fits, (who) => uncovered(who, { notes: true }), unsqueezed])
        await check(person).catch((error) => faults.push(`${view}: ${error.actual ?? error.message}`));
    },
  };
}

/** In a line such as “Name: text”, the name leaves room for the first letters of the text. */
async function startsInSight(line, text) {
  const isInSight = await line.evaluate(
    (el, start) => {
      const range = document.createRange();
      range.setStart(el.firstChild, 0);
      range.setEnd(el.firstChild, el.textContent.indexOf(start) + start.length);
      return range.getBoundingClientRect().right < el.getBoundingClientRect().right;
    },
    text.slice(0, 2),
  );
  assert.ok(isInSight, `the name hides the text: ${await line.textContent()}`);
}

export async function walk(name, look) {
  const faults = [];
  const [user, other] = ['me', 'friend'].map((who) => `${who}-${name}-${run}`.padEnd(32, 'x'));
  const own = await signedUp(node.url, user, LONG_NAMES.korean);
  const friend = await signedUp(node.url, other, LONG_NAMES.english);
  const logIn = (device) => createClient(node.url).post('login', { user, password: PASSWORD, device });
  const me = await open(name, look, own.token, faults);
  await untilDevice(me);
  const scene = { me, own, friend, user, other, logIn, look };

  const room = await walkThroughRooms(scene);
  await walkThroughNotes(scene, room);
  await walkThroughSecrets(scene, (token) => open(name, look, token, faults));
  assert.equal(faults.join('\n'), '');
}

async function walkThroughRooms({ me, own, friend, user, other, look }) {
  const { page, see, press } = me;
  const { room } = await friend.post('rooms', { kind: 'open', title: TITLE, topic: TOPIC });
  await friend.patch(`rooms/${room}`, { features: { preview: true } });
  await friend.post('rooms', { kind: 'open', title: 'Announcements' });
  const { seq } = await friend.post(`rooms/${room}/messages`, { cid: 'first', text: TOPIC });
  await friend.post(`rooms/${room}/messages/${seq}/pin`);
  await press('browse');
  await see('browse', '.open-rooms a');
  await me.closeDialogs();
  await me.go(room);
  await see('preview', '.message');

  const group = await friend.post('rooms', { kind: 'group', title: TITLE, topic: TOPIC, members: [user] });
  await me.go(group.room);
  await see('invited', '[data-do=accept]');
  await me.go((await own.post('rooms', { kind: 'group', title: TITLE })).room);
  await see('alone', '[data-do=invite-people]');
  await press('invite-people');
  await page.locator('dialog input').first().fill(other);
  await see('invite', '.suggestions strong');
  await me.closeDialogs();

  await own.post(`rooms/${room}/join`);
  await own.post(`rooms/${room}/messages`, { cid: 'reply', text: 'Thank you', reply: seq });
  await friend.post(`rooms/${room}/messages`, { cid: 'thread', text: 'One more thing', thread: seq });
  await me.go(room);
  await me.hears('Thank you');
  await see('room', '[data-do=to-notice]');
  assert.ok((await page.locator('.composer-input').boundingBox()).height < 60, 'the empty field has one line');
  await startsInSight(page.locator('.quote'), TOPIC);
  await me.act(TOPIC, 'reply');
  await startsInSight(page.locator('.draft-target span'), TOPIC);
  await press('leave-compose');
  await me.act('Thank you', 'forward');
  await see('forward', 'dialog input');
  await me.closeDialogs();
  await me.openMembers();
  await see('members', '.members li');
  await page.locator(`.members li[data-user="${other}"] .member`).click();
  await see('member', '.member-actions');
  await press('person');
  await see('person', 'dialog .person-card');
  await me.closeDialogs();
  if (look.phone) await page.goBack();

  await friend.post(`rooms/${room}/messages`, { cid: 'last', text: 'Goodbye' });
  await friend.post(`me/contacts/${user}`);
  await me.go();
  await see('list', '.room-item');
  if (look.phone) await startsInSight(page.locator('.room-item-last', { hasText: 'Goodbye' }), 'Goodbye');
  for (const [panel, ready] of [
    ['inbox', '[data-do=inbox-entry]'],
    ['directory', '.directory li'],
  ]) {
    await press(panel);
    await see(panel, ready);
    await me.closePanel();
  }
  await press('search');
  await page.locator('.search-form input[type=search]').fill(`from:@${other} caretaker`);
  await see('search', '.messages-found li');
  await me.closePanel();
  await press('contacts');
  await see('contacts', 'dialog li');
  await me.closeDialogs();
  return room;
}

async function walkThroughNotes({ me, friend, user, logIn }, room) {
  const { page, see, press } = me;
  async function seeNote(view, cause, words) {
    await cause();
    const text = page.locator('.note-text > span', { hasText: words });
    await text.waitFor();
    const isWhole = await text.evaluate((el) => el.scrollWidth <= el.clientWidth && el.scrollHeight <= el.clientHeight);
    await see(view, '.note');
    assert.ok(isWhole, `the note is cut before “${words}”`);
    await press('close-note');
  }
  await seeNote('note-in-list', () => logIn(DEVICE), DEVICE);
  await me.go(room);
  await me.hears('Thank you');
  const direct = await friend.post('rooms', { kind: 'direct', with: user });
  const write = (text) => () => friend.post(`rooms/${direct.room}/messages`, { cid: text, text });
  await seeNote('note-in-room', write('hello'), 'hello');
  await me.go();
  await me.openAccount('security');
  await see('sessions', '.sessions [data-do=revoke]');
  await seeNote('note-in-dialog', () => logIn('Tablet'), 'Tablet');
  await me.closeDialogs();
}

async function walkThroughSecrets({ me, own, friend, user, logIn }, openWith) {
  const writer = await openWith(friend.token);
  await untilDevice(writer);
  const { room } = await friend.post('rooms', { kind: 'direct', with: user, secret: true });
  await writer.go(room);
  await writer.shown('safety').waitFor();
  await writer.say('only for you');
  await me.go(room);
  await me.hears('only for you');
  await me.press('safety');
  await me.see('safety', '.safety-number');
  await me.closeDialogs();

  const second = await openWith((await logIn(DEVICE)).token);
  await second.see('unlinked-list', '[data-note=new] [data-do=link]');
  await second.go(room);
  await second.see('unlinked', '[data-note=new] [data-do=link]');
  await second.press('own-devices');
  await second.see('devices', '.own-devices li');
  await second.closeDialogs();
  await second.press('link');
  await second.see('link-waits', '.link-step');
  await me.see('link-request', '[data-note=request]');
  await second.press('cancel-link');

  await own.post('logout');
  await me.see('logged-out', '.auth-card');
  await second.see('nobody-links', '[data-note=new] [data-do=start-over]');
  await second.press('start-over');
  await second.see('start-over', 'dialog [name=history]');
  await second.page.locator('dialog [type=submit]').click();
  await second.page.locator('dialog').waitFor({ state: 'detached' });
  await second.say('with new keys');
  await writer.see('new-keys', '[data-note=warning]');
  await writer.press('review');
  await writer.see('review', '[data-do=accept-change]');
  await Promise.all([me, second, writer].map(({ context }) => context.close()));
}
