// Secret chats on the page. Everything that a browser sends is recorded, and none of it may have a word of them.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { createClient, PASSWORD } from './api.mjs';
import { after, before, test } from './harness.mjs';
import { accessible, checkView, fits, sound, usable } from './layout-checks.mjs';
import { personAt, until, untilDevice } from './person.mjs';
import { picture } from './samples.mjs';
import { chooseHistory, stored } from './secret-history.mjs';
import { startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
const PLAIN = `Yard ${run}`;
const TITLE = `Cellar ${run}`;
/** In every secret text, file and file name. */
const WORD = 'persimmon';
const EMOJI = '👍';
/** The frames, addresses and bodies that the browsers have sent. */
const sent = [];
let people;
let minji;
let haru;
let room;

function recordSocket(page) {
  page.on('websocket', (socket) => socket.on('framesent', ({ payload }) => sent.push(String(payload))));
}

/** The page is loaded again, so that its connection is recorded too. */
async function recorded(person) {
  person.context.on('request', (request) => sent.push(`${request.url()} ${request.postDataBuffer() ?? ''}`));
  person.context.on('page', recordSocket);
  recordSocket(person.page);
  await person.page.reload();
  await untilDevice(person);
  return person;
}

before(async () => {
  people = await startTwoPeople({ id, titles: [PLAIN], secretRooms: true, settings: [`safety.admins=${id('minji')}`] });
  [minji, haru] = await Promise.all([recorded(people.minji), recorded(people.haru)]);
});

after(() => people?.end());

const leaks = (word) => sent.filter((each) => each.includes(word));
const line = ({ page }, text) => page.locator('.room-event').filter({ hasText: text }).last();

async function safetyNumber(person) {
  await person.page.locator('[data-do=safety]').click();
  const number = await person.page.locator('.safety-number').textContent();
  await person.closeDialogs();
  return number.trim();
}

const press = ({ page }, what) => page.locator('dialog[open]').last().locator(`[data-do=${what}]`).click();
const note = ({ page }, name) => page.locator(`#app [data-note=${name}]`);
const held = ({ page }, text) => page.locator('.message:has(.held)').filter({ hasText: text });
const step = ({ page }, state) => page.locator(`.link-step[data-state=${state}]`);

/** As `checkView`, in one colour scheme. */
async function look(person, name) {
  await fits(person);
  await usable(person, person.page.viewportSize().width < 720);
  await sound(person);
  await accessible(person);
  await person.shot(`secret-${name}`);
}

async function logInOn(user, device, how) {
  const { token } = await createClient(people.url).post('login', { user: id(user), password: PASSWORD, device });
  return recorded(await personAt(people.browser, people.url, { token, ...how }));
}

/** Both have the dialog open. */
async function compare(...both) {
  const [one, other] = await Promise.all(both.map(({ page }) => page.locator('.safety-number').textContent()));
  assert.equal(one, other);
  for (const person of both) {
    await press(person, 'matches');
    await person.page.locator('.compared').waitFor();
    await person.closeDialogs();
  }
}

async function sendFile(person, file) {
  await person.page.locator('.composer input[type=file]').setInputFiles(file);
  await person.page.locator('.attachment').waitFor();
  await person.page.locator('[data-do=send]').click();
}

test('"New secret chat" says what is different, and the room has a lock', async () => {
  const { page } = minji;
  await page.locator('[data-do=new-room]').click();
  await page.locator('[data-do=new-secret]').click();
  const dialog = page.getByRole('dialog', { name: 'New secret chat' });
  await dialog.getByText('A new device gets them when you link it.').waitFor();
  assert.equal(await dialog.locator('input[name=kind][value=open]').count(), 0);
  await dialog.locator('input[name=kind][value=group]').check();
  await dialog.locator('input[name=title]').fill(TITLE);
  await dialog.locator('input[name=members]').fill(id('haru'));
  await dialog.locator('[type=submit]').click();
  await page.locator('[data-do=safety]').waitFor();
  room = new URL(page.url()).hash.slice(1);
  assert.equal((await people.host.get(`rooms/${room}`)).secret, true);

  await haru.openRoom(TITLE);
  await haru.page.locator('.join-view .secret-differences').waitFor();
  await haru.page.locator('[data-do=accept]').click();
  await haru.page.locator('[data-do=safety]').waitFor();
  assert.deepEqual(
    await haru.page.locator('.room-item:has(.secret-mark)').evaluateAll((all) => all.map((el) => el.dataset.room)),
    [room],
  );
  await haru.page.locator('[data-do=safety]').click();
  await haru.page.locator('.safety').getByText('first message').waitFor();
  await haru.closeDialogs();
  assert.equal(await haru.page.locator('.secret-note:visible').count(), 0);
});

test('texts, replies, edits and reactions arrive, and both see the same safety number', async () => {
  await minji.say(`${WORD} is ripe https://example.invalid/${WORD}`);
  await haru.rowOf('is ripe').waitFor();
  await line(minji, /New device: .*Haru/).waitFor();
  await haru.act('is ripe', 'reply');
  await haru.say(`/${WORD} pie`);
  await minji.rowOf('pie').locator('.quote').getByText('is ripe').waitFor();
  await haru.act('pie', 'edit');
  await haru.say(`${WORD} jam`);
  await minji.hears(`${WORD} jam`);
  await minji.openActions('jam');
  await minji.page.locator(`dialog [data-emoji="${EMOJI}"]`).click();
  await haru.rowOf('jam').locator(`.reaction[data-emoji="${EMOJI}"]`).waitFor();
  await haru.act('jam', 'whoReacted');
  await haru.page.locator('dialog').getByText('민지').waitFor();
  await haru.closeDialogs();

  const number = await safetyNumber(minji);
  assert.match(number, /^(\d{5} ){11}\d{5}$/);
  assert.equal(await safetyNumber(haru), number);
});

test('it offers no search, poll, thread or forward, and is no target of one', async () => {
  const { page } = minji;
  for (const what of ['search-room', 'new-poll']) assert.ok(await page.locator(`[data-do=${what}]`).isHidden(), what);
  await minji.openActions('jam');
  await page.locator('dialog [data-do=reply]').waitFor();
  assert.equal(await page.locator('dialog :is([data-do=forward], [data-do=thread], [data-do=edits])').count(), 0);
  await minji.closeDialogs();

  await minji.openRoom(PLAIN);
  await minji.say('said in the open');
  await minji.act('said in the open', 'forward');
  await page.locator(`dialog [data-room="${people.rooms[0]}"]`).waitFor();
  assert.equal(await page.locator(`dialog [data-room="${room}"]`).count(), 0);
  await minji.closeDialogs();
  await minji.openRoom(TITLE);
});

test('a picture is shown, and an SVG is only a download', async () => {
  await sendFile(minji, picture(`${WORD}.png`));
  const image = haru.page.locator('.picture img.chequered');
  await image.waitFor();
  assert.equal(await image.evaluate((el) => el.naturalWidth), 800);

  const buffer = Buffer.from(`<svg xmlns="http://www.w3.org/2000/svg"><text>${WORD}</text></svg>`);
  await sendFile(minji, { name: `${WORD}.svg`, mimeType: 'image/svg+xml', buffer });
  const link = haru.rowOf(`${WORD}.svg`).locator('[data-do=download]');
  const [download] = await Promise.all([haru.page.waitForEvent('download'), link.click()]);
  assert.equal(download.suggestedFilename(), `${WORD}.svg`);
  assert.deepEqual(await readFile(await download.path()), buffer);
  assert.equal(await haru.page.locator('.picture').count(), 1);
});

test('a reload and a second tab have the history, and both tabs write', async () => {
  await haru.page.reload();
  await haru.hears(`${WORD} jam`);
  await haru.rowOf('jam').locator('.reaction').waitFor();
  const tab = await haru.context.newPage();
  await tab.goto(`${people.url}/#${room}`);
  await tab.locator('.bubble').getByText(`${WORD} jam`).waitFor();
  await tab.locator('.composer-input').fill(`${WORD} from the tab`);
  await Promise.all([tab.keyboard.press('Enter'), haru.say(`${WORD} from the page`)]);
  for (const page of [minji.page, haru.page, tab])
    for (const where of ['tab', 'page']) {
      const bubble = page.locator('.message[data-status=logged] .bubble').getByText(`${WORD} from the ${where}`);
      await bubble.waitFor();
      assert.equal(await bubble.count(), 1);
    }
  await tab.close();
});

test('what a closed tab has not sent waits apart from plain messages, and leaves encrypted', async () => {
  const tab = await haru.context.newPage();
  await tab.goto(`${people.url}/#${room}`);
  await tab.locator('.bubble').getByText(`${WORD} jam`).waitFor();
  const start = await people.node.kill();
  await tab.locator('.connection-status').waitFor();
  await tab.locator('.composer-input').fill(`${WORD} at night`);
  await tab.keyboard.press('Enter');
  await until('it is stored', async () => (await stored(haru, 'madang')).includes('"secretOutbox"'));
  await tab.close();
  const tabs = async () => (await navigator.locks.query()).held.filter(({ name }) => name.startsWith('madang.tab.'));
  await until('the tab has given back its lock', async () => (await haru.page.evaluate(tabs)).length === 1);
  await start();
  await Promise.all([haru.page.reload(), minji.page.reload()]);
  await minji.hears(`${WORD} at night`);
  await haru.hears(`${WORD} at night`);
});

test('a deleted message leaves the device, and the stored page never has one', async () => {
  assert.ok((await stored(minji, 'madang.secret')).includes('at night'));
  await haru.act('at night', 'delete');
  await haru.page.locator('dialog button.danger').click();
  await until('it is gone', async () => !(await stored(minji, 'madang.secret')).includes('at night'));
  await haru.say(`${WORD} last`);
  await minji.hears(`${WORD} last`);
  await minji.page.reload();
  await minji.hears(`${WORD} last`);
  await until('the page is stored', async () => (await stored(minji, 'madang')).includes(TITLE));
  assert.ok(!(await stored(minji, 'madang')).includes(WORD));
});

let phone;
let compared;

test('friends compare their number, and a new login reads nothing and holds only its own messages', async () => {
  assert.equal(await minji.page.locator('.secret-note.changed').count(), 0, 'a first join is no warning');
  compared = await safetyNumber(minji);
  for (const { page } of [minji, haru]) await page.locator('[data-do=safety]').click();
  await minji.shot('secret-compare');
  await compare(minji, haru);

  phone = await logInOn('haru', 'Pixel 9', { phone: true, locale: 'ko-KR' });
  await minji.say(`${WORD} for the phone`);
  await haru.hears(`${WORD} for the phone`);
  for (const { page } of [minji, haru]) assert.equal(await page.locator('.secret-note.changed').count(), 0);
  await haru.page.locator('[data-do=safety]').click();
  await press(haru, 'own-devices');
  await haru.page.locator('.own-devices li', { hasText: 'Pixel 9' }).getByText('Not linked').waitFor();
  await haru.page.locator('.own-devices').getByText('This device').waitFor();
  await haru.shot('secret-devices');
  await haru.closeDialogs();

  await note(phone, 'new').waitFor();
  await look(phone, 'list-phone');
  await phone.openRoom(TITLE);
  await phone.page.locator('.absent').first().waitFor();
  await phone.shot('secret-unlinked-phone');
  assert.ok(!(await stored(phone, 'madang.secret')).includes(WORD));

  await phone.say('once linked');
  await phone.say(`${WORD} taken back`);
  const isStored = async () => (await stored(phone, 'madang.secret')).includes('taken back');
  await until('it waits on the device', isStored);
  await held(phone, 'taken back').locator('[data-do=discard]').click();
  await until('it has left the device', async () => !(await isStored()));
  await phone.page.reload();
  await held(phone, 'once linked').waitFor();
  await look(phone, 'held');
});

test('a device is linked by a code and gets the history, and the friend has nothing to accept', async () => {
  async function showCodes(answering) {
    await note(answering, 'request').locator('[data-do=answer-link]').click();
    const [one, other] = await Promise.all([haru, phone].map(({ page }) => page.locator('.link-code').textContent()));
    assert.match(one, /^\d{3} \d{3}$/);
    assert.equal(other, one);
  }
  await note(phone, 'new').locator('[data-do=link]').click();
  await note(haru, 'request').getByText('Pixel 9').waitFor();
  await Promise.all([phone.shot('secret-link-asked-phone'), haru.shot('secret-link-request')]);
  await showCodes(haru);
  await press(phone, 'matches');
  await press(haru, 'differs');
  await step(haru, 'failed').getByText('Nothing was linked.').waitFor();
  await step(phone, 'failed').waitFor();
  assert.ok(!(await stored(phone, 'madang.secret')).includes(WORD));
  for (const person of [haru, phone]) await press(person, 'done');

  // Either device may begin.
  await haru.page.locator('[data-do=safety]').click();
  await press(haru, 'own-devices');
  await press(haru, 'link');
  await showCodes(phone);
  assert.equal(await haru.page.locator('.room-item').count(), 2, 'the room of the link is not listed');
  await Promise.all([haru.shot('secret-link-code'), look(phone, 'link-code-phone')]);
  for (const person of [haru, phone]) await press(person, 'matches');
  await step(phone, 'done')
    .getByText(/메시지 \d+개/)
    .waitFor();
  await phone.shot('secret-link-done-phone');
  for (const person of [haru, phone]) await press(person, 'done');
  await haru.closeDialogs();

  await phone.hears(`${WORD} jam`);
  await phone.rowOf('jam').locator('.reaction').waitFor();
  for (const person of [minji, haru, phone]) {
    await person.hears(`${WORD} for the phone`);
    await person.hears('once linked');
    await person.page.locator('[data-do=safety].is-compared').waitFor();
    assert.equal(await safetyNumber(person), compared);
    assert.equal(await person.page.locator('.secret-note.changed').count(), 0);
    assert.doesNotMatch((await person.bubbles()).join(), /taken back/);
  }
});

test('the views fit on a phone', async () => {
  const { page } = phone;
  await checkView(phone, 'secret-room-phone', { phone: true });
  await page.locator('[data-do=safety]').click();
  await page.locator('.safety-number').waitFor();
  await checkView(phone, 'secret-safety-phone', { phone: true });
  await phone.closeDialogs();
  await page.goto(`${people.url}/#`);
  await page.locator('[data-do=new-room]').click();
  await page.locator('[data-do=new-secret]').click();
  await page.locator('dialog .secret-differences').waitFor();
  await checkView(phone, 'secret-new-phone', { phone: true });
  await phone.closeDialogs();
});

test('a logout erases the device, and the next message removes it from the room', async () => {
  assert.ok((await stored(phone, 'madang.secret')).includes('for the phone'));
  await phone.page.locator('[data-do=account]').click();
  await phone.page.locator('[data-do=log-out]').click();
  await chooseHistory(phone, 'erase');
  await until('nothing is stored', async () => [null, '[[]]'].includes(await stored(phone, 'madang.secret')));
  const devices = async () => (await people.host.get(`rooms/${room}/secret`)).devices[id('haru')];
  await until('the room knows it', async () => (await devices()).length === 1);
  await minji.say(`${WORD} after the phone`);
  await haru.hears(`${WORD} after the phone`);
  await line(haru, 'Device removed: Haru').waitFor();
});

test("a person's card opens a secret chat beside the plain one", async () => {
  const { room: plain } = await people.host.post('rooms', { kind: 'direct', with: id('haru') });
  await minji.act('from the page', 'sender');
  await minji.page.locator('.person-card [data-do=new-secret]').click();
  await minji.page.getByRole('dialog', { name: 'New secret chat' }).locator('[type=submit]').click();
  await minji.page.locator('.room-head h1').getByText('Haru').waitFor();
  const direct = new URL(minji.page.url()).hash.slice(1);
  assert.notEqual(direct, plain);
  await minji.say(`${WORD} for you alone`);
  await haru.page.locator(`.room-item[data-room="${direct}"]`).click();
  await haru.hears(`${WORD} for you alone`);
});

test('a new login loads the code for secret rooms with its first one, and reads there', async (t) => {
  const sora = await personAt(people.browser, people.url);
  t.after(() => sora.context.close());
  await sora.signUp(id('sora'), 'Sora');
  await untilDevice(sora);
  const loaded = await sora.page.evaluate(() => performance.getEntriesByType('resource').map(({ name }) => name));
  assert.doesNotMatch(loaded.join(' '), /sdk-secret/);
  const tablet = await logInOn('sora', 'Tablet');
  await tablet.openAccount('security');
  await tablet.page.locator('.sessions').waitFor();
  for (const { page } of [sora, tablet])
    assert.equal(await page.locator('[data-note]:visible, [data-section=linked]:visible').count(), 0);
  await tablet.context.close();
  const { room: direct } = await people.host.post('rooms', { kind: 'direct', with: id('sora'), secret: true });
  const before = minji.page.url();
  await minji.page.goto(`${people.url}/#${direct}`);
  await minji.page.locator('.room-head h1').getByText('Sora').waitFor();
  await minji.say(`${WORD} to begin with`);
  await sora.page.locator(`.room-item[data-room="${direct}"]`).click();
  await sora.hears(`${WORD} to begin with`);
  await sora.say(`${WORD} in return`);
  await minji.hears(`${WORD} in return`);
  await minji.page.goto(before);
});

test('no request has had a word of a secret chat', async () => {
  assert.notDeepEqual(leaks('said in the open'), [], 'the recording has what a plain room sends');
  assert.deepEqual([...leaks(WORD), ...leaks(EMOJI)], []);
  // The browser logs each commit that has lost its race.
  const problems = [...minji.problems, ...haru.problems, ...phone.problems];
  assert.deepEqual(
    problems.filter((problem) => !problem.includes('status of 409')),
    [],
  );
});

test('a report has the words only if they are handed over, and the staff sees them as unverified', async () => {
  const { page } = haru;
  const report = async (text, handOver) => {
    await haru.act(text, 'report');
    assert.equal(await page.locator('dialog [name=words]').inputValue(), `${WORD} ${text}`);
    if (handOver) await page.locator('dialog [name=hand-over]').check();
    await page.locator('dialog [type=submit]').click();
    await page.locator('dialog').waitFor({ state: 'detached' });
  };
  await report('for you alone', false);
  assert.deepEqual(leaks(WORD), []);
  await haru.openRoom(TITLE);
  await report('after the phone', true);

  await minji.page.goto(`${people.url}/staff#reports`);
  const unverified = minji.page.locator('.report:has(.unverified)');
  await unverified.locator('.reported').getByText(`${WORD} after the phone`).waitFor();
  assert.equal(await minji.page.locator('.report').filter({ hasText: WORD }).count(), 1);
});

test('somebody loses all devices and comes back, and nothing passes until the friend accepts', async () => {
  sent.length = 0;
  assert.ok((await stored(haru, 'madang.secret')).includes(WORD));
  await Promise.all([haru.page.goto('about:blank'), phone.context.close(), minji.page.goto(`${people.url}/#${room}`)]);
  const found = await logInOn('haru', 'iPhone', { phone: true });
  await found.openRoom(TITLE);
  await note(found, 'new').locator('[data-do=own-devices]').click();
  await found.page.locator('.own-devices').getByText('Not linked').first().waitFor();
  await look(found, 'devices-phone');
  await minji.page.locator('[data-do=safety].is-compared').click();
  await minji.page.locator('.compared').waitFor();
  await press(found, 'lost');
  await found.shot('secret-lost-phone');
  await chooseHistory(found, 'erase');
  await until('it has started over', async () => (await found.page.locator('dialog').count()) === 0);
  await assert.rejects(people.guest.get('me'), /unauthenticated/);
  await minji.page.getByText('The number has just changed.').waitFor();
  await minji.closeDialogs();

  await found.say(`${WORD} it is me`);
  await minji.rowOf('Hidden until you accept').waitFor();
  await note(minji, 'warning').getByText('Haru has new keys.').waitFor();
  await minji.say(`${WORD} welcome back`);
  await held(minji, 'welcome back').waitFor();
  await minji.openRoom(PLAIN);
  await note(minji, 'held').getByRole('button').click();
  await note(minji, 'warning').getByRole('button').click();
  await minji.page.getByText('Your earlier comparison no longer counts.').waitFor();
  await look(minji, 'review');
  assert.ok(!(await stored(found, 'madang.secret')).includes('welcome back'));
  await press(minji, 'accept-change');
  await found.hears(`${WORD} welcome back`);
  await minji.hears(`${WORD} it is me`);
  assert.equal((await found.bubbles()).filter((text) => text.includes(WORD)).length, 2);

  assert.notEqual(await safetyNumber(minji), compared);
  for (const { page } of [minji, found]) await page.locator('[data-do=safety]:not(.is-compared)').click();
  await look(found, 'compare-phone');
  await compare(minji, found);

  // Somebody opens the lost device.
  await haru.page.goto(people.url);
  await haru.page.locator('input[name=user]').waitFor();
  const secrets = new RegExp(`${WORD}|privateKey`);
  await until('it is wiped', async () => !secrets.test(await stored(haru, 'madang.secret')));
  await found.page.reload();
  await found.hears(`${WORD} welcome back`);
  assert.deepEqual(leaks(WORD), []);
});
