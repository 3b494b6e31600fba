// The example in sdk/examples/support-desk, started by its own command. That installs packages from npm and PyPI.
// The screenshots go to the folder in MADANG_SCREENSHOTS, or else to madang-support-desk in the temporary folder.

import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { launch } from '../chromium.mjs';
import { recordOutput } from '../failures.mjs';
import { test } from '../harness.mjs';
import { binary, startNodes } from '../node.mjs';
import { until } from '../person.mjs';
import { freePorts } from '../ports.mjs';

const DESK = join(import.meta.dirname, '../../../sdk/examples/support-desk');
const SCREENSHOTS = process.env.MADANG_SCREENSHOTS || join(tmpdir(), 'madang-support-desk');
const SECRET = 'a secret of at least 32 bytes, or more';
const INSTALL_LIMIT_MS = 150_000;
const QUESTION = 'Where is my parcel?';
const ANSWER = `You asked: “${QUESTION}” Most parcels arrive within three days. Does that help?`;

/** Returns `{ said(), visit(name), errors }`. The desk and the browser end with the test. */
async function startDesk(t, port, variables) {
  const env = { ...process.env, MADANG_BIN: binary(), DESK_PORT: port, ...variables };
  // In a process group of its own, as in a terminal.
  const child = spawn(join(DESK, 'start.sh'), { env, detached: true });
  const closed = once(child, 'close');
  const said = recordOutput(child, 'desk');
  const end = () => child.exitCode === null && child.signalCode === null && process.kill(-child.pid, 'SIGTERM');
  process.on('exit', end);
  t.after(() => end() && closed);
  await until(
    'the desk starts',
    () => said().includes('The desk is open') || child.exitCode !== null,
    INSTALL_LIMIT_MS,
  );
  assert.equal(child.exitCode, null, said());
  const browser = await launch();
  t.after(() => browser.close());
  const errors = [];
  async function visit(name) {
    const page = await (await browser.newContext({ viewport: { width: 960, height: 760 } })).newPage();
    page.on('pageerror', (error) => errors.push(error.message));
    await page.goto(`http://127.0.0.1:${port}/?${name}`);
    await page.getByRole('heading', { name }).waitFor();
    return page;
  }
  return { said, visit, errors };
}

async function write(page, label, text) {
  await page.getByLabel(label).fill(text);
  await page.getByLabel(label).press('Enter');
}
const sees = (page, text) => page.getByText(text).first().waitFor();
const button = (page, name) => page.getByRole('button', { name });
const shoot = (page, name) => page.screenshot({ path: join(SCREENSHOTS, `${name}.png`) });

test('a ticket is answered, handed over, closed and read, though one of three nodes is killed', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'madang-desk-'));
  t.after(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, 'secret'), SECRET);
  const [port] = await freePorts(1);
  const nodes = await startNodes(3, {
    settings: [
      'product.closed=true',
      `http.allowed_origins=http://127.0.0.1:${port}`,
      'jwt.issuer=https://desk.example',
      'jwt.audience=madang',
      `jwt.secret_file=${join(folder, 'secret')}`,
    ],
  });
  t.after(() => nodes.stop());
  await nodes.isWhole();
  const { peer } = JSON.parse(await readFile(join(nodes.folder(0), '../ready.json'), 'utf8'));
  const create = ['key', 'create', 'desk', '--scopes', 'users,rooms,send,read,write,moderate,bots', '--json'];
  const { key } = JSON.parse((await promisify(execFile)(binary(), [...create, '--node', peer])).stdout);
  const desk = await startDesk(t, port, { DESK_NODES: nodes.urls.join(' '), DESK_KEY: key, DESK_SECRET: SECRET });
  const [minji, haru] = [await desk.visit('minji'), await desk.visit('haru')];

  assert.ok((await minji.getByLabel('New ticket').boundingBox()).width > 100, 'there is room to type');
  await write(minji, 'New ticket', QUESTION);
  await sees(minji, 'You asked:');
  // The server and the assistant use the first node.
  await nodes.kill(0);
  await shoot(minji, '1-answering');
  await button(minji, 'Talk to a person').waitFor();
  await sees(minji, ANSWER);
  await shoot(minji, '2-answered');

  await button(minji, 'Talk to a person').click();
  await sees(minji, '(waiting)');
  await button(minji, 'Talk to a person').waitFor({ state: 'detached' });
  await button(haru, `Take: ${QUESTION}`).waitFor();
  await shoot(haru, '3-queue');
  await button(haru, `Take: ${QUESTION}`).click();
  await sees(haru, '(agent)');
  await write(haru, 'Message', 'It arrives today.');
  await sees(minji, 'It arrives today.');
  await write(minji, 'Message', 'Thank you!');
  await sees(haru, 'Thank you!');
  await shoot(haru, '4-agent');

  await button(haru, 'Close ticket').click();
  await sees(minji, '(closed)');
  assert.equal(await minji.getByLabel('Message').count(), 0);
  // The ticket's button loses its number of unread messages.
  await minji.getByRole('button', { name: QUESTION, exact: true }).waitFor();
  await shoot(minji, '5-closed');
  await until('the server has read the ticket', () => desk.said().includes('_server: This ticket is closed.'));
  const transcript = desk.said().match(/^(minji|haru|assistant|_server): .*/gm);
  assert.deepEqual(
    transcript.map((line) => line.trim()),
    [
      `minji: ${QUESTION}`,
      `assistant: ${ANSWER}`,
      '_server: An agent will be with you soon.',
      '_server: haru has joined.',
      'haru: It arrives today.',
      'minji: Thank you!',
      '_server: This ticket is closed.',
    ],
  );
  assert.deepEqual(desk.errors, []);
  t.diagnostic(`screenshots: ${SCREENSHOTS}`);
});

test('the desk starts a node of its own, and its assistant can be stopped', async (t) => {
  const desk = await startDesk(t, ...(await freePorts(1)));
  const minji = await desk.visit('minji');
  await write(minji, 'New ticket', 'why '.repeat(200));
  await sees(minji, 'You asked:');
  await button(minji, 'Stop').click();
  await button(minji, 'Talk to a person').waitFor();
  assert.equal(await minji.getByText('Does that help?').count(), 0);
  assert.deepEqual(desk.errors, []);
});

test('the desk has at most 300 lines', async () => {
  const { stdout } = await promisify(execFile)('git', ['ls-files'], { cwd: DESK });
  const texts = await Promise.all(
    stdout
      .trim()
      .split('\n')
      .map((name) => readFile(join(DESK, name), 'utf8')),
  );
  assert.ok(texts.join('').split('\n').length - 1 <= 300);
});
