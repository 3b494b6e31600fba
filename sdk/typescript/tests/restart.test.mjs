// What a bot hears whose process was down.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { fileStorage } from 'madang/node';
import { test } from '../../../tests/browser/harness.mjs';
import { clientFor, newUser, nodeFor, numbered, textsOf, until } from './people.mjs';
import { snippets } from './snippets.mjs';

const BOT = fileURLToPath(new URL('bot-process.mjs', import.meta.url));

test('a bot whose process was down hears what was said meanwhile, once and in order, or that it was skipped', async (t) => {
  const folder = await mkdtemp(path.join(tmpdir(), 'madang-sdk-'));
  t.after(() => rm(folder, { recursive: true }));
  const file = path.join(folder, 'storage');
  const node = await nodeFor(t);
  const [minji, first] = [clientFor(t, node.url), clientFor(t, node.url)];
  await minji.signUp(newUser('minji'));
  const { user, token } = await first.signUp(newUser('echo'));
  const { room } = await minji.call('create_room', { kind: 'open', title: 'madang' });
  await first.call('join', { room });
  first.close();
  const say = (texts, to = room) => Promise.all(texts.map((text) => minji.send(to, text)));
  function start() {
    const child = spawn(process.execPath, [BOT, node.url, file, user, token], { stdio: ['ignore', 'pipe', 'inherit'] });
    t.after(() => child.kill('SIGKILL'));
    const lines = [];
    createInterface(child.stdout).on('line', (line) => lines.push(line));
    const printed = (line) =>
      until(
        () => lines.includes(line),
        () => `"${line}" behind ${lines}`,
      );
    return { child, printed, ended: once(child, 'close'), heard: () => lines.filter((line) => line !== 'ready') };
  }

  // As earlier releases left it.
  await writeFile(file, `${JSON.stringify({ user, add: { room, cid: 'c', text: 'unsent' } })}\n`);
  await say(['before the first start']);
  let bot = start();
  await bot.printed('ready');
  await until(async () => (await textsOf(minji, room)).includes('unsent'));
  const [{ seq }] = await say(['1']);
  await until(async () => (await readFile(`${file}.delivered`, 'utf8')).includes(`:${seq}}`));
  bot.child.kill('SIGKILL');
  await bot.ended;
  assert.deepEqual(
    bot.heard().filter((text) => text !== 'unsent'),
    ['1'],
  );

  await say(['2', '3']);
  const direct = await minji.call('create_room', { kind: 'direct', with: user });
  await say(['hello'], direct.room);
  bot = start();
  await bot.printed('ready');
  await say(['4']);
  await bot.printed('hello');
  await say(['stop']);
  await bot.ended;
  assert.deepEqual(
    bot.heard().filter((text) => text !== 'hello'),
    ['2', '3', '4', 'stop'],
  );
  assert.equal(bot.heard().length, 5);

  await say([...numbered(29), 'stop']);
  bot = start();
  await bot.ended;
  assert.deepEqual(bot.heard(), ['skipped 10', ...numbered(19, 11), 'stop']);

  const storage = fileStorage(file);
  const last = clientFor(t, node.url, { storage });
  await last.connect({ user, token });
  await last.logOut();
  assert.equal(await storage.readDelivered(user), null);
});

for (const signal of ['SIGTERM', 'SIGKILL'])
  test(`the README's bot, and a secret device beside it, go on after ${signal}`, async (t) => {
    const cwd = await mkdtemp(path.join(tmpdir(), 'madang-sdk-'));
    await mkdir(path.join(cwd, 'node_modules'));
    await symlink(fileURLToPath(new URL('..', import.meta.url)), path.join(cwd, 'node_modules/madang'));
    const { url } = await nodeFor(t);
    const [minji, first] = [clientFor(t, url), clientFor(t, url)];
    await minji.signUp(newUser('minji'));
    const session = await first.signUp(newUser('echo'));
    first.close();
    const { room } = await minji.call('create_room', { kind: 'direct', with: 'echo' });
    const code = `
      import { Client } from 'madang';
      import { folderSecrets } from 'madang/node';
      import { SecretRooms } from 'madang/secret';
      const { url, user, token } = ${JSON.stringify({ url, ...session })};
      ${snippets.find(({ heading }) => heading === 'After a restart').code}
      console.log((await new SecretRooms(client, { storage: folderSecrets('secrets') }).identity()).device);`;
    const flags = ['--experimental-websocket', '--no-warnings', '--input-type=module', '--eval', code];
    async function start() {
      const child = spawn(process.execPath, flags, { cwd, stdio: ['ignore', 'pipe', 'inherit'] });
      t.after(() => child.kill('SIGKILL'));
      const [key] = await once(createInterface(child.stdout), 'line');
      return { key, stop: () => child.kill(signal) && once(child, 'close') };
    }

    // It is stopped before its first event, and then as soon as it has replied.
    let bot = await start();
    const { key } = bot;
    const expected = [];
    for (const _ of ['first', 'second']) {
      await bot.stop();
      await minji.send(room, 'ping');
      bot = await start();
      assert.equal(bot.key, key);
      expected.push('ping', 'pong');
      await until(async () => (await textsOf(minji, room)).length >= expected.length);
    }
    assert.deepEqual(await textsOf(minji, room), expected);
    await bot.stop();
    await rm(cwd, { recursive: true });
  });
