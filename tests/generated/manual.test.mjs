// Runs each block of code of docs/product.md and of the Python package's README. Only addresses and paths are replaced.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { createClient } from '../browser/api.mjs';
import { recordOutput } from '../browser/failures.mjs';
import { after, before, test } from '../browser/harness.mjs';
import { binary, OWN_NODE, startNode } from '../browser/node.mjs';
import { until } from '../browser/person.mjs';
import { freePorts } from '../browser/ports.mjs';
import { needs } from '../browser/skip.mjs';
import { environment, needsPython, ROOT, runner } from './programs.mjs';

const TYPESCRIPT = join(ROOT, 'sdk/typescript');
const ROOMS_MAX = 12;
const product = await blocksOf('docs/product.md');
const readme = await blocksOf('sdk/python/README.md');

let node;
let folder;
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

const needsBuiltSdk = () =>
  needs(existsSync(join(TYPESCRIPT, 'dist')), 'the built SDK (npm run build in sdk/typescript)');
const here = (code) => code.replaceAll('/etc/madang', folder).replaceAll('http://127.0.0.1:7300', node?.url);
const python = (code) => runner(folder, exported)('python', '-c', here(code));

before(async () => {
  needsPython();
  needs(!process.env.MADANG_URL, OWN_NODE);
  folder = await mkdtemp(join(tmpdir(), 'madang-manual-'));
  await mkdir(join(folder, 'node_modules'));
  await symlink(TYPESCRIPT, join(folder, 'node_modules/madang'));
  await writeFile(join(folder, 'jwt-secret'), 'a secret of at least 32 bytes, or more\n');
  await writeFile(join(folder, 'madang.toml'), here(product.toml[0]));
  process.env.MADANG_CONFIG = join(folder, 'madang.toml');
  node = await startNode({
    settings: ['safety.private_hosts=["127.0.0.1"]', `limits.rooms_per_user_max=${ROOMS_MAX}`],
  });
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

async function stop(child, signal) {
  child.kill(signal);
  await until('it has ended', () => child.exitCode !== null || child.signalCode !== null);
}

/** Starts two copies behind one address. Each request goes to both, as if the node had repeated it. */
async function startTwice(t, token, code, command) {
  const ports = await freePorts(2);
  const statuses = [];
  const balancer = createServer(async (request, response) => {
    const headers = Object.entries(request.headers).filter(([name]) => name.startsWith('webhook-'));
    const post = { method: 'POST', headers, body: await buffer(request) };
    const sent = await Promise.allSettled(ports.map((port) => fetch(`http://127.0.0.1:${port}/events`, post)));
    statuses.push(...sent.map(({ value }) => value?.status));
    response.end();
  });
  await once(balancer.listen(0, '127.0.0.1'), 'listening');
  t.after(() => balancer.close().closeAllConnections());
  const at = (port) =>
    here(code)
      .replace(':8000/', `:${balancer.address().port}/`)
      .replace(/\b8000\b/, port);
  const copies = ports.map((port) => start(t, { MADANG_TOKEN: token, PORT: port }, ...command, at(port)));
  for (const { said } of copies) await until('the assistant is ready', () => said().includes('Running'));
  assert.equal((await fetch(`http://127.0.0.1:${ports[0]}/events`, { method: 'POST', body: '{}' })).status, 401);
  return { copies, statuses, said: () => copies.map(({ said }) => said()).join('') };
}

/**
 * Two bots share a room with Minji and the system, and one is removed in the middle of an answer. Each has more rooms
 * than a connection takes.
 */
async function tryAssistant(t, name, code, ...command) {
  const server = createClient(node.url, exported.MADANG_KEY);
  const bots = [`${name}-1`, `${name}-2`];
  const programs = [];
  const rooms = [];
  for (const bot of bots) await server.post('me/bots', { bot });
  for (const title of ['one', 'two'])
    rooms.push((await server.post('server/rooms', { title, members: ['minji', ...bots] })).room);
  await Promise.all(
    Array.from({ length: ROOMS_MAX }, () => server.post('server/rooms', { title: 'more', members: bots })),
  );
  for (const bot of bots) {
    const { token } = await server.post(`me/bots/${bot}/tokens`, { scopes: ['read', 'send'] });
    const list = () => createClient(node.url, token).get('rooms');
    await until('the bot has too many rooms', async () => /too_large/.test(await list().catch(String)));
    programs.push(await startTwice(t, token, code, command));
  }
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
  assert.doesNotMatch(programs[1].said(), /no answer/);
  for (const { copies, statuses, said } of programs) {
    assert.ok(!statuses.includes(401), 'both copies have the secret');
    for (const { child } of copies) assert.equal(child.exitCode, null, said());
  }
}

test('each block of the two pages has its test', () => {
  const counts = (blocks) => Object.fromEntries(Object.entries(blocks).map(([name, all]) => [name, all.length]));
  // ../browser/embed-visitors.test.mjs runs the second block of JavaScript.
  assert.deepEqual(counts(product), { toml: 1, sh: 5, python: 1, js: 2 });
  assert.deepEqual(counts(readme), { python: 4 });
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

/** A history as the manual of 0.6.0 had products write it. */
const HISTORY_FOR_MATTERMOST = `mkdir -p history/data && echo 'Paid: 12,000 won' > history/data/receipt.txt
cat > history/import.jsonl <<'END'
{"type":"version","version":1}
{"type":"team","team":{"name":"shop"}}
{"type":"channel","channel":{"team":"shop","name":"3","display_name":"Order 3","key":"order-3","custom":{"status":"sent"}}}
{"type":"user","user":{"username":"minji","subject":"4711","teams":[{"name":"shop","channels":[{"name":"3"}]}]}}
{"type":"user","user":{"username":"jun","subject":"4712","nickname":"Jun","teams":[{"name":"shop","channels":[{"name":"3"}]}]}}
{"type":"post","post":{"team":"shop","channel":"3","user":"minji","create_at":1700000000000,"message":"Is it paid?"}}
{"type":"post","post":{"team":"shop","channel":"3","user":"jun","create_at":1700000060000,"message":"Yes.","attachments":[{"path":"receipt.txt"}]}}
END
madang import history
`;

/** Runs a script in which `madang` asks the test's node. */
async function run(code) {
  const { peer } = JSON.parse(await readFile(join(node.folder, '../ready.json'), 'utf8'));
  return runner(folder)('bash', '-ec', `madang() { command '${binary()}' "$@" --node ${peer} 2>&1; }\n${code}`);
}

test('the history of docs/operating/transfer.md arrives with its unread message, and leaves again', async () => {
  const [example] = (await blocksOf('docs/operating/transfer.md')).sh;
  assert.match(await run(`mkdir -p own && cd own\n${example}`), /1 new room, 2 new messages/);
  const server = createClient(node.url, exported.MADANG_KEY);
  const [{ room: id }] = (await server.get('server/rooms?field=status&value=paid')).rooms;
  assert.equal((await server.post('server/rooms', { key: 'order-5', title: 'new' })).room, id);
  assert.equal((await minji.get(`rooms/${id}`)).my.unread, 1);
  assert.deepEqual(
    (await messages(id)).map(({ user, imported_id, content }) => [user, imported_id, content?.name]),
    [
      ['minji', '901', undefined],
      ['jun', '902', 'receipt.txt'],
    ],
  );
  assert.match(await run(`madang export one --room ${id}; cat one/data/*`), /1 room with 2 messages.*\nPaid/);
});

test("a history in Mattermost's format has the product's subjects and keys", async () => {
  const example = HISTORY_FOR_MATTERMOST;
  assert.match(await run(example), /2 imported \(2 new/);
  assert.match(await run(example), /2 imported \(0 new/);
  const server = createClient(node.url, exported.MADANG_KEY);
  const order = async (key) => (await server.post('server/rooms', { key, title: 'new' })).room;
  const id = await order('order-3');
  assert.equal((await server.get('server/rooms?field=status&value=sent')).rooms[0].room, id);
  assert.equal((await server.post('server/users', { subject: '4712', user: 'other' })).user, 'jun');
  assert.deepEqual(
    (await messages(id)).map(({ user, at_ms, text, content }) => [user, at_ms, text, content?.name]),
    [
      ['minji', 1700000000000, 'Is it paid?', undefined],
      ['jun', 1700000060000, 'Yes.', 'receipt.txt'],
    ],
  );
  assert.equal((await minji.get(`rooms/${id}`)).my.role, 'member');

  // Another customer with the same name, in a closed order.
  await run(example.replace('"order-3"', '"order-4","deleted_at":1').replace('4711', '4713'));
  const closed = await order('order-4');
  assert.equal((await server.get(`rooms/${closed}`)).archived, true);
  await assert.rejects(messages(closed), /404/);

  await node.operate('user', 'delete', 'jun', '--yes');
  assert.match(await run(example.replace('60000', '70000')), /were deleted here: 1\n.*1 imported \(0 new/s);
  const direct = '{"type":"direct_channel","direct_channel":{"members":["minji","jun"]}}';
  assert.match(await run(example.replace('\nEND', `\n${direct}\nEND`)), /^minji: 1 member,/m);

  await server.delete(`rooms/${id}`);
  await order('order-3');
  assert.match(await run(example), /0 imported .* 2 left out/);
});

test('the assistant of docs/product.md runs twice, answers only people, and outlives a refusal', async (t) => {
  needsBuiltSdk();
  await tryAssistant(t, 'js', product.js[0], process.execPath, '--input-type=module', '--eval');
});

test('the assistant of the Python README runs twice, answers only people, and outlives a refusal', async (t) => {
  await tryAssistant(t, 'py', readme.python[1], 'python', '-u', '-c');
});

test('an assistant that gets SIGTERM finishes its answer', async (t) => {
  needsBuiltSdk();
  const server = createClient(node.url, exported.MADANG_KEY);
  for (const [bot, code, ...command] of [
    ['ending-js', product.js[0], process.execPath, '--input-type=module', '--eval'],
    ['ending-py', readme.python[1], 'python', '-u', '-c'],
  ])
    await t.test(bot, async (inner) => {
      await server.post('me/bots', { bot });
      const { token } = await server.post(`me/bots/${bot}/tokens`, { scopes: ['read', 'send'] });
      const { room } = await server.post('server/rooms', { title: bot, members: ['minji', bot] });
      const [port] = await freePorts(1);
      const { child, said } = start(inner, { MADANG_TOKEN: token }, ...command, here(code).replace(/\b8000\b/g, port));
      await until('the assistant is ready', () => said().includes('Running'));
      const answer = async () => (await messages(room)).find(({ user }) => user === bot);
      await minji.post(`rooms/${room}/messages`, { cid: 'long', text: 'word '.repeat(60) });
      await until('it is writing', answer);
      await stop(child, 'SIGTERM');
      assert.equal((await answer()).live, 'finished', said());
    });
});

test('the servers of the Python README work', async () => {
  const [server, , , withoutAsyncio] = readme.python;
  assert.equal(await python(withoutAsyncio), 'Your refund is on its way.\n');
  for (const _ of ['first', 'repeated']) assert.equal(await python(server), 'ticket-8 minji Where is my parcel?\n');
});

test('the listener of the Python README gets the messages of its absence', async (t) => {
  const { room } = await createClient(node.url, exported.MADANG_KEY).post('server/rooms', {
    title: 'heard',
    members: ['minji', 'helper'],
  });
  const position = join(folder, 'position.json');
  const say = (cid) => minji.post(`rooms/${room}/messages`, { cid, text: cid });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGKILL'])
    await t.test(`after ${signal}`, async (inner) => {
      const listen = () => start(inner, {}, 'python', '-u', '-c', here(readme.python[2]));
      await rm(position, { force: true });
      const first = listen();
      let count = 0;
      await until('it listens', async () => (await say(`${signal}-${count++}`)) && first.said().includes(signal));
      await stop(first.child, signal);
      await say(`missed-${signal}`);
      const second = listen();
      await until('it hears what it missed', () => second.said().includes(`minji missed-${signal}`));
    });

  await t.test('also if it had received no event before', async (inner) => {
    await rm(position, { force: true });
    const first = start(inner, {}, 'python', '-u', '-c', here(readme.python[2]));
    await until('it has saved a position', () => existsSync(position));
    await stop(first.child, 'SIGKILL');
    await say('the-first');
    const second = start(inner, {}, 'python', '-u', '-c', here(readme.python[2]));
    await until('it hears what it missed', () => second.said().includes('minji the-first'));
  });
});

test('each Python example for web requests limits how long it waits in an overload', async () => {
  const desk = await readFile(join(ROOT, 'sdk/examples/support-desk/server.py'), 'utf8');
  const withKey = [...readme.python, desk].flatMap((code) => code.match(/Madang\(.*key=.*/g) ?? []);
  assert.equal(withKey.length, 3);
  for (const line of withKey) assert.match(line, /patience_s=\d/);
});
