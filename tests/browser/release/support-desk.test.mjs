// The example in sdk/examples/support-desk, in a browser. Its `start.sh` installs packages from PyPI.
// The screenshots go to the folder in MADANG_SCREENSHOTS, or else to madang-support-desk in the temporary folder.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { createHmac } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { createClient } from '../api.mjs';
import { launch } from '../chromium.mjs';
import { test } from '../harness.mjs';
import { accessible } from '../layout-checks.mjs';
import { binary } from '../node.mjs';
import { until } from '../person.mjs';
import { freePorts } from '../ports.mjs';
import { DESK, nodesForDesk, SECRET, startProgram } from './desk.mjs';

const SCREENSHOTS = process.env.MADANG_SCREENSHOTS || join(tmpdir(), 'madang-support-desk');
const PHONE = { viewport: { width: 360, height: 740 }, hasTouch: true, isMobile: true };
const QUESTION = 'Where is my parcel?';
const answerTo = (question) => `You asked: “${question}” Most parcels arrive within three days. Does that help?`;
/** A node takes a token for so long after its end, since clocks differ. */
const LEEWAY_S = 60;
const SHORT_S = 15;

/** Returns `{ visit(device), errors }`. The browser ends with the test. */
async function browserAt(t, url) {
  const browser = await launch();
  t.after(() => browser.close());
  const errors = [];
  async function visit(device = { viewport: { width: 1024, height: 760 } }) {
    const page = await (await browser.newContext({ reducedMotion: 'reduce', ...device })).newPage();
    page.on('pageerror', (error) => errors.push(error.message));
    await page.goto(url);
    return page;
  }
  return { visit, errors };
}

async function enter(field, text) {
  await field.fill(text);
  await field.press('Enter');
}
const chat = (page) => page.frameLocator('madang-chat iframe');
const button = (within, name) => within.getByRole('button', { name, exact: true });
const sees = (page, text) => chat(page).locator('.message', { hasText: text }).first().waitFor();
const openTicket = (page, text) => enter(page.getByLabel('New ticket'), text);
async function logIn(page, name) {
  await enter(page.getByLabel('Your name'), name);
  await chat(page).getByText('No tickets yet.').filter({ visible: true }).first().waitFor();
}
async function say(page, text) {
  await chat(page).locator('.composer-input').fill(text);
  await button(chat(page), 'Send').click();
}
const shoot = (page, name) => page.screenshot({ path: join(SCREENSHOTS, `${name}.png`) });
async function check(page, name) {
  await shoot(page, name);
  assert.equal(await page.locator('main > [role=alert]').textContent(), '');
  for (const frame of page.frames().toReversed()) await accessible({ page: frame });
}

/** Shortens the tokens that the desk gives to this page. While `isDown`, the page gets none. */
async function shortTokens(page) {
  const tokens = { isDown: false, last: '' };
  await page.route('**/api/login', async (route) => {
    if (tokens.isDown) return route.abort();
    const login = await (await route.fetch({ headers: { connection: 'close' } })).json();
    const [head, body] = login.token.split('.');
    const claims = { ...JSON.parse(Buffer.from(body, 'base64url')), exp: Date.now() / 1000 - LEEWAY_S + SHORT_S };
    const signed = `${head}.${Buffer.from(JSON.stringify(claims)).toString('base64url')}`;
    tokens.last = `${signed}.${createHmac('sha256', SECRET).update(signed).digest('base64url')}`;
    return route.fulfill({ json: { ...login, token: tokens.last } });
  });
  return tokens;
}

test('a ticket outlives a token, the gateway, a worker and a node, and the next user sees none of it', async (t) => {
  const { nodes, key, site, startWorker } = await nodesForDesk(t, 3);
  const gateway = await nodes.gateway();
  const variables = { DESK_NODES: [gateway.url, ...nodes.urls].join(' '), DESK_UNREAD_MS: 1_000 };
  const workers = await Promise.all([startWorker(variables), startWorker(variables)]);
  const said = () => workers.map((worker) => worker.said()).join('');
  const { visit, errors } = await browserAt(t, site);
  const [phone, haru] = [await visit(PHONE), await visit()];
  const tokens = await shortTokens(phone);
  await Promise.all([logIn(phone, 'Minji Kim'), logIn(haru, 'Haru')]);
  assert.equal(new URL(phone.frames()[1].url()).origin, gateway.url);

  await openTicket(phone, QUESTION);
  await button(chat(phone), 'Talk to a person').waitFor();
  await check(phone, '1-answered');
  await button(chat(phone), 'Talk to a person').tap();
  await sees(phone, 'An agent will be with you soon.');
  tokens.isDown = true;
  await button(haru, `Take: ${QUESTION}`).waitFor();
  await check(haru, '2-queue');
  await button(haru, `Take: ${QUESTION}`).click();
  for (const name of ['Minji Kim', 'Assistant', 'Desk']) await sees(haru, name);

  const me = () => createClient(gateway.url, tokens.last).get('me');
  await until('her token has expired', async () => /401/.test(await me().catch(String)), 2 * SHORT_S * 1000);
  await say(haru, 'It arrives today.');
  await until('she gets a mail', () => said().includes('Mail to Minji Kim'));
  await shoot(phone, '3-expired');
  await phone.unroute('**/api/login');
  await sees(phone, 'It arrives today.');

  // A closed button that was given only the gateway's address.
  const server = createClient(nodes.urls[1], key);
  const sora = await visit();
  const ready = await sora.locator('madang-chat').evaluateHandle((el, url) => {
    el.setAttribute('server', url);
    el.setAttribute('button', '');
    const known = {};
    el.addEventListener('madang-ready', ({ detail }) => Object.assign(known, detail));
    return known;
  }, gateway.url);
  await enter(sora.getByLabel('Your name'), 'Sora');
  const members = [await until('the button is connected', () => ready.evaluate(({ user }) => user))];

  await gateway.end('SIGKILL');
  const news = await server.post('server/rooms', { key: 'news', title: 'News', members });
  await server.post(`server/rooms/${news.room}/messages`, { cid: 'sale', text: 'The sale begins.' });
  await button(sora, 'Tickets, 1 unread').click();
  await chat(sora).getByText('The sale begins.').waitFor();
  await sora.close();
  await say(phone, 'Thank you!');
  await sees(haru, 'Thank you!');
  await check(haru, '4-agent');
  await button(haru, 'Close ticket').click();
  await sees(phone, 'This ticket is closed.');
  await chat(phone).locator('.composer-input:enabled').waitFor({ state: 'hidden' });
  await check(phone, '5-closed');

  await button(phone, 'Log out').click();
  await phone.locator('madang-chat iframe').waitFor({ state: 'detached' });
  await check(phone, '6-logged-out');
  await logIn(phone, 'Jun Park');
  for (const frame of phone.frames()) assert.doesNotMatch(await frame.content(), /Minji|parcel/);
  await check(phone, '7-next-user');

  // The worker that is left still has the webhook's secret, though a third has started since.
  workers.push(await startWorker(variables));
  await Promise.all(workers.slice(1).map(({ end }) => end()));
  await openTicket(phone, 'And mine?');
  await sees(phone, 'You asked:');
  // Without the gateway, the worker and the page use the first node.
  await nodes.kill(0);
  await button(chat(phone), 'Talk to a person').waitFor();
  await shoot(phone, '8-without-a-node');

  const transcript = async (status) => {
    const [{ room }] = (await server.get(`server/rooms?field=status&value=${status}`)).rooms;
    const { events } = await server.get(`rooms/${room}/messages`);
    return events.filter(({ kind }) => kind === 'message').map(({ text }) => text.trim());
  };
  assert.deepEqual(await transcript('assistant'), ['And mine?', answerTo('And mine?')]);
  assert.deepEqual(await transcript('closed'), [
    QUESTION,
    answerTo(QUESTION),
    'An agent will be with you soon.',
    'Haru will help you.',
    'It arrives today.',
    'Thank you!',
    'This ticket is closed.',
  ]);
  assert.doesNotMatch(said(), /Traceback/);
  assert.deepEqual(errors, []);
  t.diagnostic(`screenshots: ${SCREENSHOTS}`);
});

test('the desk starts two workers and a node of its own, and its assistant can be stopped', async (t) => {
  const [port] = await freePorts(1);
  const env = { ...process.env, MADANG_BIN: binary(), DESK_PORT: port };
  await startProgram(t, /(The desk is open.*){2}/s, env, join(DESK, 'start.sh'));
  const { visit, errors } = await browserAt(t, `http://127.0.0.1:${port}`);
  const minji = await visit();
  await logIn(minji, 'Minji');
  await openTicket(minji, 'why '.repeat(200));
  await sees(minji, 'You asked:');
  await chat(minji).locator('[data-do=stop]').click();
  await button(chat(minji), 'Talk to a person').waitFor();
  assert.equal(await chat(minji).getByText('Does that help?').count(), 0);
  assert.deepEqual(errors, []);
});

test('SIGTERM to the script of the desk ends its workers and its node', async (t) => {
  const [port] = await freePorts(1);
  const env = { ...process.env, MADANG_BIN: binary(), DESK_PORT: port };
  const { child } = await startProgram(t, /(The desk is open.*){2}/s, env, join(DESK, 'start.sh'));
  child.kill('SIGTERM');
  // They all write to the script's output, which ends with the last of them.
  await until('all have ended', () => child.stdout.readableEnded && child.stderr.readableEnded);
});

test('the desk has at most 200 lines', async () => {
  const { stdout } = await promisify(execFile)('git', ['ls-files'], { cwd: DESK });
  const texts = await Promise.all(
    stdout
      .trim()
      .split('\n')
      .map((name) => readFile(join(DESK, name), 'utf8')),
  );
  assert.ok(texts.join('').split('\n').length - 1 <= 200);
});
