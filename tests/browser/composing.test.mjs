// What a user has composed is neither lost nor sent unasked: edits, refused messages, captions, recordings and votes.

import assert from 'node:assert/strict';
import { after, before, test } from './harness.mjs';
import { until, untilDevice } from './person.mjs';
import { picture } from './samples.mjs';
import { startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
let people;
let minji;
let page;
let messages;
/** Between Minji's page and the node. `answer(frame)` may respond in the node's place, and with null the frame is lost. */
const wire = { isCut: false, answer: () => undefined, sockets: [] };

function connectWire(socket) {
  if (wire.isCut) return socket.close();
  const node = socket.connectToServer();
  wire.sockets.push(socket, node);
  socket.onMessage((frame) => {
    const answer = wire.answer(String(frame));
    if (answer === undefined) node.send(frame);
    else if (answer !== null) socket.send(answer);
  });
}

async function cut() {
  wire.isCut = true;
  await minji.context.setOffline(true);
  await Promise.all(wire.sockets.splice(0).map((socket) => socket.close()));
  await page.locator('.connection-status[data-state=waiting]').waitFor();
}

async function mend() {
  Object.assign(wire, { isCut: false, answer: () => undefined });
  await minji.context.setOffline(false);
  await until('the page is connected', () =>
    page.locator('.connection-status').evaluate((el) => {
      if (el.dataset.state === 'waiting') el.querySelector('button').click();
      return el.dataset.state === 'online';
    }),
  );
}

/** Resolves when the first frame with this operation has been lost. */
function lose(operation) {
  const { promise, resolve } = Promise.withResolvers();
  wire.answer = (frame) => (frame.includes(`"${operation}"`) ? (resolve() ?? null) : undefined);
  return promise;
}

/** Leaves the page in a try to connect. Returns the function that lets this try succeed. */
async function hangInTry() {
  await cut();
  const { promise, resolve } = Promise.withResolvers();
  wire.answer = (frame) => (frame.includes('"connect"') ? (resolve(frame) ?? null) : undefined);
  wire.isCut = false;
  await minji.context.setOffline(false);
  const request = await promise;
  return () => wire.sockets.at(-1).send(request);
}

before(async () => {
  people = await startTwoPeople({
    id,
    titles: ['Garden', 'Kitchen'],
    secretRooms: true,
    settings: ['safety.words=casino'],
    flags: ['--use-fake-device-for-media-stream', '--use-fake-ui-for-media-stream'],
  });
  ({ minji } = people);
  ({ page } = minji);
  messages = `rooms/${people.rooms[0]}/messages`;
  await people.haru.context.close();
  await page.routeWebSocket(/\/v1\/ws/, connectWire);
  await page.reload();
  await untilDevice(minji);
  await page.locator('[data-do=new-room]').click();
  await page.locator('[data-do=new-secret]').click();
  // The dialog before it is closed, but may still be in the document.
  const dialog = page.locator('dialog[open]');
  await dialog.locator('input[name=kind][value=group]').check();
  await dialog.locator('input[name=title]').fill('Cellar');
  await dialog.locator('[type=submit]').click();
  await page.locator('[data-do=safety]').waitFor();
});

after(() => people?.end());

const box = () => page.locator('.composer-input').last();
const holds = (text) => until(`the composer holds "${text}"`, async () => (await box().inputValue()) === text);
const attach = (files) => page.locator('.composer input[type=file]').setInputFiles(files);
const logged = async () => (await people.host.get(messages)).events.filter(({ kind }) => kind === 'message');

/** Opens a room with a connection and without a draft, whatever the test before has left. */
async function enter(title) {
  await mend();
  await minji.closeDialogs();
  await minji.openRoom(title);
  for (const name of ['close-thread', 'leave-compose', 'remove-file'])
    for (const button of await page.locator(`[data-do=${name}]:visible`).all()) await button.click();
  await minji.painted();
  await box().fill('');
}

async function startEdit(text) {
  await minji.say(text);
  await minji.hears(text);
  await minji.act(text, 'edit');
}

test('a secret edit without a connection is refused at once, and holds up nothing', async () => {
  await enter('Cellar');
  await startEdit('At noon');
  await cut();
  await minji.say('At one');
  await page.locator('.toast', { hasText: 'No connection' }).waitFor();
  await holds('At one');
  await page.locator('[data-do=leave-compose]').click();
  await holds('');
  await minji.say('Or later');
  await holds('');
  await mend();
  await minji.hears('Or later');
  await minji.hears('At noon');
});

test('a secret edit during a try to connect is refused when that try fails', async () => {
  await enter('Cellar');
  await startEdit('At two');
  await hangInTry();
  await minji.say('At three');
  await cut();
  await page.getByText('Sending your edit…').waitFor({ state: 'hidden' });
  await holds('At three');
});

test('Cancel takes back a secret edit that waits for a try to connect', async () => {
  await enter('Cellar');
  await startEdit('At four');
  const letThrough = await hangInTry();
  await minji.say('At five');
  await page.locator('[data-do=leave-compose]').click();
  await holds('');
  letThrough();
  await minji.say('Or never');
  await minji.hears('Or never');
  await minji.hears('At four');
});

test('a secret edit that waits is shown, also after a change of room, and Cancel takes it back', async () => {
  await enter('Cellar');
  await startEdit('Plums');
  const lost = lose('secret_send');
  await minji.say('Pears');
  await lost;
  await minji.openRoom('Kitchen');
  await minji.openRoom('Cellar');
  await page.getByText('Sending your edit…').waitFor();
  await page.locator('[data-do=leave-compose]').click();
  await holds('');
  await minji.say('And figs');
  await holds('');
  await cut();
  await mend();
  await minji.hears('And figs');
  await minji.hears('Plums');
});

for (const [title, operation] of [
  ['Garden', 'edit'],
  ['Cellar', 'secret_send'],
])
  test(`an edit that was on its way at a reload arrives, and leaves the composer: ${operation}`, async () => {
    await enter(title);
    await startEdit('Rice');
    const lost = lose(operation);
    await minji.say('Rye');
    await lost;
    await mend();
    await page.reload();
    await minji.hears('Rye');
    await holds('');
  });

test('an edit stays when its thread closes, and a reply does not replace it', async () => {
  await enter('Garden');
  const { seq } = await people.host.post(messages, { cid: 'root', text: 'Tools' });
  await people.host.post(messages, { cid: 'saw', text: 'A saw', thread: seq });
  const thread = page.locator('.thread');
  await minji.act('Tools', 'thread');
  await minji.act('A saw', 'edit', thread);
  await box().fill('A sharp saw');
  await minji.act('A saw', 'reply', thread);
  await page.locator('.toast', { hasText: 'Send or cancel your edit first.' }).waitFor();
  await page.locator('[data-do=close-thread]').click();
  await minji.act('Tools', 'thread');
  await holds('A sharp saw');
  await box().press('Enter');
  await minji.hears('A sharp saw');
});

test('the composer of a secret room stops where a message is too long, also with a reply and a file', async () => {
  await enter('Cellar');
  await minji.say('Tell me all');
  await minji.hears('Tell me all');
  await minji.say('가'.repeat(4_500));
  await page.locator('.counter', { hasText: 'too long' }).waitFor();
  await holds('가'.repeat(4_500));
  await minji.say('가'.repeat(4_000));
  await minji.rowOf('가가가').waitFor();

  await minji.act('Tell me all', 'reply');
  await attach(picture('마당의 감나무.png', { width: 40, height: 30 }));
  await page.locator('.attachment').waitFor();
  const long = `${'"나" '.repeat(500)}\n${'x '.repeat(6_000)}x`;
  await box().fill(long);
  const over = Number.parseInt((await page.locator('.counter').textContent()).replace(',', ''), 10);
  await minji.say(long.slice(0, -over));
  await minji.rowOf('"나"').locator('img').waitFor();
});

test('a refused message returns to the composer with its file and its reply', async () => {
  await enter('Garden');
  await people.guest.post(messages, { cid: 'where', text: 'Where were you?' });
  await minji.act('Where were you?', 'reply');
  await attach(picture('door.png', { width: 40, height: 30 }));
  await page.locator('.attachment').waitFor();
  await minji.say('At the casino');
  await page.locator('.failed-note').waitFor();
  await box().fill('Well.');
  await minji.shot('composing-refused');
  await page.locator('[data-do=take-back]').click();
  await holds('Well.\nAt the casino');
  await minji.say('At home');
  await minji.rowOf('At home').locator('.quote').waitFor();
  assert.equal((await logged()).at(-1).content.name, 'door.png');
  assert.equal(await page.locator('.failed-note').count(), 0);
});

test('the caption of a cancelled upload returns to the composer', async () => {
  await enter('Garden');
  await cut();
  await attach(picture('wrong.png', { width: 40, height: 30 }));
  await page.locator('.attachment').waitFor();
  await minji.say('Our gate');
  await page.locator('[data-do=cancel-upload]').click();
  await holds('Our gate');
});

for (const title of ['Garden', 'Cellar'])
  test(`a caption outlives the first picture of its album, and is edited by its menu: ${title}`, async () => {
    await enter(title);
    await attach([1, 2, 3, 4].map((n) => picture(`${n}.png`, { width: 40, height: 30 })));
    await page.locator('.attachment').nth(3).waitFor();
    await minji.say('Our yard');
    const album = page.locator('.album').last();
    const caption = album.locator('.album-caption');
    const choose = async (what) => {
      await caption.click({ button: 'right' });
      await page.locator(`dialog [data-do=${what}]`).click();
    };
    await album.locator('.tile[data-status=logged]').nth(3).waitFor();
    await choose('delete');
    await page.locator('dialog .actions .danger').click();
    await page.locator('.bubble.deleted').waitFor();
    await page.locator('dialog').waitFor({ state: 'detached' });
    assert.deepEqual([await album.locator('.tile').count(), await caption.textContent()], [3, 'Our yard']);
    await choose('edit');
    await holds('Our yard');
    await minji.say('Our garden');
    await caption.getByText('Our garden').waitFor();
    await holds('');
    await choose('edit');
    await holds('Our garden');
    await minji.say('');
    await caption.waitFor({ state: 'detached' });
  });

test('a recording is kept like a draft, and a reload asks first', async () => {
  await enter('Garden');
  const count = (await logged()).length;
  await page.locator('[data-do=record]').click();
  await page.locator('.recorder-time', { hasNotText: '0:00' }).waitFor();
  const asks = () => page.evaluate(() => !dispatchEvent(new Event('beforeunload', { cancelable: true })));
  assert.equal(await asks(), true);
  await minji.openRoom('Kitchen');
  await minji.openRoom('Garden');
  await page.locator('.attachment', { hasText: 'Voice message' }).waitFor();
  await minji.shot('composing-recording');
  assert.deepEqual([await asks(), (await logged()).length], [false, count]);
  await page.locator('[data-do=send]').click();
  await page.locator('.message[data-status=logged] .voice').waitFor();
  const { type, duration_ms } = (await logged()).at(-1).content;
  assert.ok(type === 'voice' && duration_ms >= 400, `${type} of ${duration_ms} ms`);
});

for (const secret of [true, false])
  test(`a vote adds to what another device has chosen, in a ${secret ? 'secret' : 'public'} poll`, async () => {
    await enter('Garden');
    const content = { type: 'poll', answers: ['x', 'y', 'z', 'w'], multiple: true, secret };
    const { seq } = await people.host.post(messages, { cid: `poll-${secret}`, text: 'Which?', content });
    const poll = page.locator(`.message[data-seq="${seq}"]`);
    const chosen = () => poll.locator('[aria-pressed=true] .poll-answer-text').allTextContents();
    const shows = (answers) => until(`${answers} is chosen`, async () => (await chosen()).join('') === answers);
    await poll.waitFor();
    await cut();
    await people.host.post(`${messages}/${seq}/votes`, { answers: [0] });
    for (const answer of [1, 2]) await poll.locator(`[data-do=answer-${answer}]`).click();
    await mend();
    await until('all count', async () => String((await logged()).at(-1).poll.counts) === '1,1,1,0');
    await shows('xyz');
    await people.host.post(`${messages}/${seq}/votes`, { answers: [1, 3] });
    await shows('yw');
  });

test('the page logged no error', () => {
  assert.deepEqual(
    minji.problems.filter((problem) => !problem.includes('net::ERR_')),
    [],
  );
});
