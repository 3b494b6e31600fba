// <madang-chat> as a live chat, in the pages of docs/guides/live-chat.md, whose commands run as they stand.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { createClient, fill, signedUp } from './api.mjs';
import { launch } from './chromium.mjs';
import { after, before, test } from './harness.mjs';
import { accessible, fits, readable } from './layout-checks.mjs';
import { binary, OWN_NODE, startNode } from './node.mjs';
import { personAt, until } from './person.mjs';
import { needs } from './skip.mjs';

const GUIDE = await readFile(new URL('../../docs/guides/live-chat.md', import.meta.url), 'utf8');
const [START, HOST, LINK, PAGE, WRITER, ORDER, CLOSED_START, CLOSED_ROOM, CLOSED_WRITER] = [
  ...GUIDE.matchAll(/^```sh\n(.*?)^```$/gms),
].map(([, code]) => code);
let folder, site, siteUrl, browser, node, host, room, guest, haru;

/** Runs blocks of the guide in the shell that the earlier ones have left. */
async function run(...blocks) {
  const script = [
    'set -eo pipefail',
    '[ ! -e shell ] || . ./shell',
    ...blocks.map((code) => code.replaceAll('http://127.0.0.1:7300', node?.url)),
    '{ declare -p API HOST ROOM CODE || true; declare -f; } > shell 2> /dev/null',
    'echo; echo "$HOST $ROOM"',
  ];
  const { stdout } = await promisify(execFile)('bash', ['-c', script.join('\n')], { cwd: folder });
  const [token, id] = stdout.trim().split('\n').at(-1).split(' ');
  host = createClient(node?.url, token);
  room = id;
}

/** Starts a node with the settings of the guide's `madang serve`. */
async function serve(block) {
  await node?.stop();
  await run('madang() { :; }', block);
  const settings = [...block.matchAll(/--set (\S+)/g)].map(([, pair]) =>
    pair.replace('http://localhost:8000', siteUrl).replace('=jwt-secret', `=${folder}/jwt-secret`),
  );
  node = await startNode({ settings });
  const { peer } = JSON.parse(await readFile(path.join(node.folder, '../ready.json'), 'utf8'));
  await run(`madang() { command '${binary()}' "$@" --node ${peer}; }`);
}

async function viewer(options) {
  const person = await personAt(browser, siteUrl, options);
  const chat = person.page.frameLocator('madang-chat iframe');
  return {
    ...person,
    chat,
    row: (text) => chat.locator('li').filter({ hasText: text }),
    sees: (text) => chat.getByText(text).waitFor(),
    async say(text) {
      await chat.locator('input[name=text]').fill(text);
      await chat.locator('[data-do=send]').click();
    },
    async check(name) {
      await person.shot(`live-${name}`);
      for (const rule of [fits, readable, accessible]) await rule({ page: person.page.mainFrame().childFrames()[0] });
    },
  };
}

before(async () => {
  needs(!process.env.MADANG_URL, OWN_NODE);
  folder = await mkdtemp(path.join(tmpdir(), 'madang-live-'));
  site = createServer(async ({ url }, response) => {
    const file = { '/': 'index.html', '/chat-token': 'chat-token' }[url];
    response.setHeader('content-type', 'text/html');
    response.end(file && (await readFile(path.join(folder, 'site', file))));
  }).listen(0, '127.0.0.1');
  await once(site, 'listening');
  siteUrl = `http://localhost:${site.address().port}`;
  browser = await launch();
  await serve(START);
  await run(HOST, LINK, PAGE);
});

after(async () => {
  await browser?.close();
  await node?.stop();
  site?.close();
  if (folder) await rm(folder, { recursive: true });
});

test('guests watch, count each other, and see hearts rise unless they prefer reduced motion', async () => {
  guest = await viewer();
  const calm = await viewer({ phone: true });
  await guest.page.emulateMedia({ reducedMotion: 'no-preference' });
  for (const each of [guest, calm]) await each.sees('2 watching');
  assert.equal(await guest.row('We begin in a minute.').locator('.role').textContent(), 'Host');
  await guest.sees('Log in to write.');
  assert.equal(await guest.chat.locator('input:visible').count(), 0);
  const heart = (person) => person.chat.locator('[data-signal=heart]');
  await Promise.all([heart(guest).locator('.rising').first().waitFor(), heart(calm).click({ clickCount: 3 })]);
  assert.equal(await calm.chat.locator('.rising').count(), 0);
  for (const each of [guest, calm]) await heart(each).locator('small').getByText('3').waitFor();
  await calm.check('guest-phone');
  await calm.context.close();
  await guest.sees('1 watching');
  assert.equal((await host.get(`rooms/${room}`)).members, 1);
});

test('a user watches first, joins with the first message, and chooses a nickname', async () => {
  await run(WRITER);
  haru = await viewer({ phone: true });
  await haru.sees('2 watching');
  assert.equal((await host.get(`rooms/${room}`)).members, 1);
  await haru.say('Hello <b>all</b>');
  await guest.row('haru Hello <b>all</b>').waitFor();
  const other = await signedUp(node.url, 'jun', 'Jun');
  await other.post(`rooms/${room}/join`);
  await other.put(`rooms/${room}/nickname`, { nickname: '달빛' });
  await other.post(`rooms/${room}/messages`, { cid: 'c', text: '안녕하세요! 오늘 방송 기대돼요' });
  await haru.chat.locator('[data-do=nickname]').click();
  const nickname = haru.chat.locator('input[name=nickname]');
  await nickname.fill('달빛');
  await nickname.press('Enter');
  await haru.sees('Somebody else has this nickname.');
  await nickname.fill('Host minji');
  await nickname.press('Enter');
  await guest.row('Host minji Hello').waitFor();
  assert.equal(await guest.row('Hello').locator('.role').count(), 0);
  assert.equal(await haru.row('Hello').count(), 1);
  await haru.check('user-phone');
  await guest.check('guest-desktop');
});

test('a viewer sees nothing of a person whom they have blocked', async () => {
  const own = createClient(node.url, (await readFile(path.join(folder, 'site/chat-token'), 'utf8')).trim());
  await haru.row('안녕하세요').waitFor();
  await own.post('me/blocks/jun');
  await haru.page.reload();
  await haru.row('Hello').waitFor();
  assert.equal(await haru.row('안녕하세요').count(), 0);
  await own.delete('me/blocks/jun');
  await haru.page.reload();
  await haru.row('안녕하세요').waitFor();
});

test('a message without a connection stays in its field', async () => {
  const startAgain = await node.kill();
  await haru.sees('Connecting…');
  await haru.say('Is anybody there?');
  await haru.sees('There was no connection.').finally(startAgain);
  for (const each of [haru, guest]) await each.sees(/\d watching/);
  assert.equal(await haru.chat.locator('input[name=text]').inputValue(), 'Is anybody there?');
});

test('slow mode also tells of a wait that began in another window', async (t) => {
  const slowMode = (slow_mode_s) => host.patch(`rooms/${room}`, { slow_mode_s });
  const own = await signedUp(node.url, 'sora', 'Sora');
  await own.post(`rooms/${room}/join`);
  const sora = await viewer({ phone: true });
  t.after(() => Promise.all([sora.context.close(), slowMode(0)]));
  await sora.page.route('**/chat-token', (route) => route.fulfill({ body: own.token }));
  async function openAnew(seconds) {
    await slowMode(seconds);
    await sora.page.reload();
    await sora.sees(`one message every ${seconds} s`);
  }

  await openAnew(5);
  await own.post(`rooms/${room}/messages`, { cid: 'elsewhere', text: 'From elsewhere' });
  await sora.say('Late');
  await sora.row('Late').waitFor();
  await sora.sees(/you can write again in [2-5] s/);

  await openAnew(900);
  await sora.say('Much too early');
  await sora.sees(/you can write again in 8\d\d s/);
  assert.equal(await sora.chat.locator('input[name=text]').inputValue(), 'Much too early');

  await openAnew(60);
  await sora.say('Too early');
  await sora.sees('your message waits for its turn');
});

test('slow mode, a frozen room and a ban are shown', async () => {
  const [slow, freeze, ban] = ORDER.split('\n');
  await run(slow);
  await haru.sees('Slow mode: one message every 5 s');
  await haru.say('Slowly');
  await haru.sees(/you can write again in \d s/);
  assert.ok(await haru.chat.locator('[data-do=send]').isDisabled());
  await haru.shot('live-slow-phone');
  await guest.row('Slowly').waitFor();
  await run(freeze);
  for (const each of [haru, guest]) await each.sees('The chat is frozen.');
  assert.equal(await haru.chat.locator('input:visible').count(), 0);
  await run(ban);
  await haru.sees('You are banned from this chat.');
  for (const text of ['Hello', 'Slowly']) await guest.row(text).waitFor({ state: 'detached' });
  assert.deepEqual(haru.problems, []);
  await haru.context.close();
});

test('it keeps 150 messages, goes on after a restart, lets the user read back, and ends with its link', async () => {
  await (await node.kill())();
  await fill(host, room, 220, (n) => `line ${n}`);
  await guest.row('line 220').waitFor();
  assert.equal(await guest.chat.locator('li').count(), 150);
  const list = guest.chat.locator('.live-scroll');
  const fromEnd = () => list.evaluate((el) => el.scrollHeight - el.scrollTop - el.clientHeight);
  assert.ok((await fromEnd()) < 2);
  await list.evaluate((el) => el.scrollBy(0, -600));
  await host.post(`rooms/${room}/messages`, { cid: 'new', text: 'Just in' });
  await guest.chat.locator('[data-do=jump]').click();
  await until('it is at the end', async () => (await fromEnd()) < 2);
  const [{ link }] = (await host.get(`rooms/${room}/links`)).links;
  await host.delete(`rooms/${room}/links/${link}`);
  await guest.sees('This chat has ended.');
  assert.deepEqual(guest.problems, []);
  await guest.context.close();
});

test('on a closed server a key is the host, and a viewer needs no link', async () => {
  await serve(CLOSED_START);
  await run(CLOSED_ROOM, PAGE);
  guest = await viewer();
  await guest.row('We begin in a minute.').waitFor();
  await run(CLOSED_WRITER);
  haru = await viewer();
  await haru.say('Hello');
  await guest.row('Haru Hello').waitFor();
  await haru.page.locator('madang-chat').evaluate((chat, id) => {
    chat.removeAttribute('code');
    for (const [name, value] of Object.entries({ live: '', room: id, lang: 'ko', theme: 'dark' }))
      chat.setAttribute(name, value);
  }, room);
  await haru.sees('2명이 보는 중');
  await haru.say('안녕');
  await haru.row('Haru 안녕').waitFor();
  await haru.check('closed-dark-ko');
  await host.patch(`rooms/${room}`, { features: { preview: false } });
  await guest.sees('This chat has ended.');
  await guest.page.route('**/chat-token', (route) => route.fulfill({ status: 401 }));
  await guest.page.reload();
  await guest.sees('This chat is not available.');
});
