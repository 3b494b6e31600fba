// Read is what was on a screen that somebody attended: rooms, threads, "Mark as unread", and the numbers that follow.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { json } from 'node:stream/consumers';
import { createClient, PASSWORD, signedUp } from './api.mjs';
import { launch } from './chromium.mjs';
import { after, before, test } from './harness.mjs';
import { startNode } from './node.mjs';
import { personAt, until } from './person.mjs';

/** What the push service got for Haru's phone. */
const pushes = [];
const service = createServer(async (request, answer) => {
  pushes.push((await json(request)).data);
  answer.end();
});
let folder;
let node;
let browser;
let minji;
let haru;
let desktop;
let direct;
let group;
let sent = 0;

before(async () => {
  await once(service.listen(0, '127.0.0.1'), 'listening');
  folder = await mkdtemp(path.join(tmpdir(), 'madang-reading-'));
  const secret = path.join(folder, 'secret');
  await writeFile(secret, `whsec_${Buffer.alloc(32, 7).toString('base64')}`);
  node = await startNode({
    settings: [
      `push.webhook_url=http://127.0.0.1:${service.address().port}/`,
      `push.webhook_secret_file=${secret}`,
      // What waits for somebody who seems to look is sent then, unless it is read.
      'notifications.later_ms=100',
    ],
  });
  browser = await launch();
  minji = await signedUp(node.url, 'minji', 'Minji');
  haru = await signedUp(node.url, 'haru', 'Haru');
  const { token } = await createClient(node.url).post('login', { user: 'haru', password: PASSWORD });
  await createClient(node.url, token).post('me/push', { type: 'webhook', address: 'phone' });
  ({ room: direct } = await haru.post('rooms', { kind: 'direct', with: 'minji' }));
  await haru.post(`rooms/${direct}/messages`, { cid: 'hello', text: 'hello' });
  ({ room: group } = await minji.post('rooms', { kind: 'open', title: 'Yard' }));
  await haru.post(`rooms/${group}/join`);
  await haru.patch(`rooms/${group}/my`, { notify: 'all' });
  desktop = await personAt(browser, node.url, { token: haru.token });
});

after(async () => {
  await browser?.close();
  await node?.stop();
  service.close();
  if (folder) await rm(folder, { recursive: true, force: true });
});

const say = async (room, text, more) =>
  (await minji.post(`rooms/${room}/messages`, { cid: `c${++sent}`, text, ...more })).seq;
const item = (room) => desktop.page.locator(`.room-item[data-room="${room}"]`);
const open = (room) => item(room).click();
const my = async (room) => (await haru.get(`rooms/${room}`)).my;
const receipt = async (room) =>
  (await minji.get(`rooms/${room}/receipts`)).receipts.find(({ user }) => user === 'haru');
const counts = (n) =>
  until(
    `the title counts ${n}`,
    async () => (await desktop.page.title()).match(/^\((\d+)\)/)?.[1] === (n ? `${n}` : undefined),
  );
/** Moves the page's clock beyond the time for which input counts. */
const walkAway = () =>
  desktop.page.evaluate(() => {
    const now = Date.now;
    Date.now = () => now() + 2 * 3_600_000;
  });

test('a desktop that nobody attends reads nothing, and the closed phone is told of all', async () => {
  await open(direct);
  await desktop.hears('hello');
  const before = await receipt(direct);
  await walkAway();
  let last;
  for (let n = 1; n <= 30; n++) {
    last = await say(direct, `message ${n}`);
    if (n % 15 < 2) await until(`the phone is told of message ${n}`, () => pushes.some(({ seq }) => seq === last));
  }
  assert.match(JSON.stringify(pushes.find(({ seq }) => seq === last)), /30 unread/);
  await counts(30);
  // The page says that it has received them after it would have read them.
  await until('they are received', async () => (await receipt(direct)).received_seq === last);
  assert.equal((await receipt(direct)).read_seq, before.read_seq);

  // The view has followed the end. The marker waits until the first new message was shown.
  const { page } = desktop;
  assert.ok(await page.locator('.scroll').evaluate((el) => el.scrollHeight - el.scrollTop - el.clientHeight <= 1));
  await page.mouse.move(700, 300);
  await page.getByRole('button', { name: '30 new, go to the first' }).click();
  const read = await until('the first ones are read', async () => {
    const { read_seq } = await receipt(direct);
    return read_seq > last - 30 && read_seq;
  });
  assert.ok(read < last, 'the last ones are below the screen');
  await desktop.page.locator('[data-do=jump]').click();
  await counts(0);
});

test('a mention in a thread stays unread until the thread is shown', async () => {
  const { page } = desktop;
  const root = await say(group, 'Who has the ladder?');
  await say(group, 'You, perhaps', { thread: root, mentions: { users: ['haru'] } });
  const last = await say(group, 'Lunch is ready');
  await counts(2);
  await open(group);
  await until('the room is read', async () => (await my(group)).room_read_seq === last);
  await counts(1);
  await desktop.rowOf('Who has the ladder?').locator('.thread-link').getByText('1 new').waitFor();
  await page.locator('[data-do=threads] .badge').getByText('1', { exact: true }).waitFor();

  await page.locator('[data-do=threads]').click();
  await page.locator('.panel .is-unread').filter({ hasText: 'You, perhaps' }).click();
  await counts(0);
  await page.locator('[data-do=threads] .badge').waitFor({ state: 'hidden' });
  assert.equal((await my(group)).unread, 0);
  await page.locator('[data-do=close-thread]').click();
  await page.locator('[data-do=close-panel]').click();
});

test('what is marked as unread stays so in the open room, and a deleted message counts no more', async () => {
  const { page } = desktop;
  await desktop.act('Lunch is ready', 'markUnread');
  await counts(1);
  await page.locator('.divider + .message').filter({ hasText: 'Lunch is ready' }).waitFor();
  const slip = await say(group, 'The code is 1234');
  await page.mouse.move(710, 310);
  await until('it is received', async () => (await receipt(group)).received_seq === slip);
  assert.equal((await my(group)).unread, 2);
  await minji.delete(`rooms/${group}/messages/${slip}`);
  await counts(1);

  await open(direct);
  await open(group);
  await counts(0);
  await item(direct).click({ button: 'right' });
  await page.locator('dialog [data-do=unread-room]').click();
  await counts(1);
  assert.equal((await my(direct)).unread, 1);
  assert.deepEqual(desktop.problems, []);
});

test('a phone that goes back to the list says at once that it looks at no room', async (t) => {
  const phone = await personAt(browser, node.url, { phone: true, token: haru.token });
  t.after(() => phone.context.close());
  await phone.page.evaluate(() => {
    const { send } = WebSocket.prototype;
    WebSocket.prototype.send = function (frame) {
      for (const line of frame.split('\n')) if (line.includes('"focus"')) window.looksAt = JSON.parse(line).focus.room;
      send.call(this, frame);
    };
  });
  const looksAt = (room) => phone.page.waitForFunction((wanted) => window.looksAt === wanted, room);
  await phone.page.locator(`.room-item[data-room="${group}"]`).tap();
  await looksAt(group);
  await phone.page.locator('.room-head .back').tap();
  await looksAt(null);
});
