// Runs each block of code of docs/product.md and of the Python package's README. Only addresses and paths are replaced.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createClient } from '../browser/api.mjs';
import { recordOutput } from '../browser/failures.mjs';
import { after, before, test } from '../browser/harness.mjs';
import { binary, OWN_NODE, startNode } from '../browser/node.mjs';
import { until } from '../browser/person.mjs';
import { freePorts } from '../browser/ports.mjs';
import { needs } from '../browser/skip.mjs';
import { environment, needsPython, ROOT, runner } from './programs.mjs';

const TYPESCRIPT = join(ROOT, 'sdk/typescript');
const product = await blocksOf('docs/product.md');
const readme = await blocksOf('sdk/python/README.md');

let node;
let folder;
let hookPort;
/** What the shell's lines have exported. */
let exported;
let room;
/** Minji, with a token that the manual's code has issued. */
let minji;

/** The code of a page by its language. */
async function blocksOf(path) {
  const blocks = {};
  for (const [, language, code] of (await readFile(join(ROOT, path), 'utf8')).matchAll(/^```(\w*)\n(.*?)^```$/gms))
    blocks[language] = [...(blocks[language] ?? []), code];
  return blocks;
}

const here = (code) =>
  code
    .replaceAll('/etc/madang', folder)
    .replaceAll('http://127.0.0.1:7300', node?.url)
    .replaceAll(/\b8000\b/g, hookPort);
const python = (code) => runner(folder, exported)('python', '-c', here(code));

before(async () => {
  needsPython();
  needs(!process.env.MADANG_URL, OWN_NODE);
  folder = await mkdtemp(join(tmpdir(), 'madang-manual-'));
  [hookPort] = await freePorts(1);
  await writeFile(join(folder, 'jwt-secret'), 'a secret of at least 32 bytes, or more\n');
  await writeFile(join(folder, 'madang.toml'), here(product.toml[0]));
  process.env.MADANG_CONFIG = join(folder, 'madang.toml');
  node = await startNode({ settings: ['safety.private_hosts=["127.0.0.1"]'] });
  const { peer } = JSON.parse(await readFile(join(node.folder, '../ready.json'), 'utf8'));
  const script = [
    'set -euo pipefail',
    // The command says on stderr that a key is shown only once.
    `madang() { command '${binary()}' "$@" --node ${peer} 2> /dev/null; }`,
    ...product.sh.map(here),
    'echo; echo "$MADANG_KEY $MADANG_TOKEN $room"',
  ];
  const said = await runner(folder)('bash', '-c', script.join('\n'));
  const [MADANG_KEY, MADANG_TOKEN, id] = said.trim().split('\n').at(-1).split(' ');
  [exported, room] = [{ MADANG_KEY, MADANG_TOKEN }, id];
  minji = createClient(node.url, (await python(product.python[0])).trim());
});
after(async () => {
  await node?.stop();
  if (folder) await rm(folder, { recursive: true, force: true });
});

const messages = async (id = room) =>
  (await minji.get(`rooms/${id}/messages`)).events.filter(({ kind }) => kind === 'message');

/** Starts a program that ends with the test. */
function start(t, variables, program, ...args) {
  const child = spawn(program, args, { cwd: folder, env: environment({ ...exported, ...variables }) });
  t.after(() => child.kill('SIGKILL'));
  return { child, said: recordOutput(child, 'manual') };
}

/** Two copies of an assistant share a room with Minji and the system, and one is removed in the middle of an answer. */
async function tryAssistant(t, name, ...command) {
  const server = createClient(node.url, exported.MADANG_KEY);
  const bots = [`${name}-1`, `${name}-2`];
  const programs = [];
  const rooms = [];
  for (const bot of bots) await server.post('me/bots', { bot });
  for (const title of ['one', 'two'])
    rooms.push((await server.post('server/rooms', { title, members: ['minji', ...bots] })).room);
  for (const bot of bots) {
    const { token } = await server.post(`me/bots/${bot}/tokens`, { scopes: ['read', 'send'] });
    await until('the bot has its rooms', async () => (await createClient(node.url, token).get('rooms')).rooms[1]);
    programs.push(start(t, { MADANG_TOKEN: token }, ...command));
  }
  for (const { said } of programs) await until('the assistant is ready', () => said().includes('ready'));
  const answers = async (id) => (await messages(id)).filter(({ bot }) => bot);

  await minji.post(`rooms/${rooms[0]}/messages`, { cid: 'long', text: 'word '.repeat(400) });
  await until('both are writing', async () => (await answers(rooms[0])).length === 2);
  await server.delete(`server/rooms/${rooms[0]}/members/${bots[0]}`);
  await until('the refusal is reported', () => programs[0].said().includes('no answer'));

  await server.post(`server/rooms/${rooms[1]}/messages`, { cid: 'system', text: 'paid' });
  const expected = [];
  // Whatever answers the first answers has begun by the end of the second ones.
  for (const text of ['hello there', 'and again']) {
    await minji.post(`rooms/${rooms[1]}/messages`, { cid: text.replace(' ', '-'), text });
    expected.push(`You asked: ${text}`, `You asked: ${text}`);
    const finished = async () => (await answers(rooms[1])).filter(({ live }) => live === 'finished').length;
    await until('both have answered', async () => (await finished()) >= expected.length);
  }
  assert.deepEqual(
    (await answers(rooms[1])).map(({ text }) => text),
    expected,
  );
  for (const { child, said } of programs) assert.equal(child.exitCode, null, said());
}

test('each block of the two pages has its test', () => {
  const counts = (blocks) => Object.fromEntries(Object.entries(blocks).map(([name, all]) => [name, all.length]));
  assert.deepEqual(counts(product), { toml: 1, sh: 4, python: 1, js: 1 });
  assert.deepEqual(counts(readme), { python: 5 });
});

test('the settings close the server, and the shell makes, reads and closes the room of an order', async () => {
  await assert.rejects(createClient(node.url).post('users', { user: 'eve', password: 'correct-horse' }), /403/);
  assert.deepEqual(
    (await messages()).map(({ user, text }) => `${user}: ${text}`),
    ['_server: Order 7 is paid.', 'minji: Thanks!'],
  );
  const { archived, custom } = await minji.get(`rooms/${room}`);
  assert.deepEqual([archived, custom], [true, { status: 'done' }]);
});

test('the assistant of docs/product.md answers only people, and outlives a refusal', async (t) => {
  needs(existsSync(join(TYPESCRIPT, 'dist')), 'the built SDK (npm run build in sdk/typescript)');
  await mkdir(join(folder, 'node_modules'));
  await symlink(TYPESCRIPT, join(folder, 'node_modules/madang'));
  await writeFile(join(folder, 'assistant.mjs'), here(product.js[0]));
  await tryAssistant(t, 'js', process.execPath, '--experimental-websocket', '--no-warnings', 'assistant.mjs');
});

test('the assistant of the Python README answers only people, and outlives a refusal', async (t) => {
  await tryAssistant(t, 'py', 'python', '-u', '-c', here(readme.python[1]));
});

test('the servers, the listener and the webhook of the Python README work', async (t) => {
  const [server, , listener, webhook, withoutAsyncio] = readme.python;
  assert.equal(await python(withoutAsyncio), 'Your refund is on its way.\n');
  const hook = start(t, {}, 'python', '-u', '-c', here(webhook));
  await until('the webhook is set', () => hook.said().includes('Running on'));
  for (const _ of ['first', 'repeated']) assert.equal(await python(server), 'ticket-8 minji Where is my parcel?\n');
  await until('the webhook has the message', () => hook.said().includes('ticket-8 Where is my parcel?'));

  const { room } = await createClient(node.url, exported.MADANG_KEY).post('server/rooms', {
    title: 'heard',
    members: ['minji', 'helper'],
  });
  const say = (cid) => minji.post(`rooms/${room}/messages`, { cid, text: cid });
  const first = start(t, {}, 'python', '-u', '-c', here(listener));
  let count = 0;
  await until('it listens', async () => (await say(`ping-${count++}`)) && first.said().includes('ping'));
  first.child.kill('SIGINT');
  await until('it has ended', () => first.child.exitCode !== null || first.child.signalCode !== null);
  await say('meanwhile');
  const second = start(t, {}, 'python', '-u', '-c', here(listener));
  await until('it hears what it missed', () => second.said().includes('minji meanwhile'));
});
