// The SDK and its hooks in an app: bundled by Metro with React Native's JavaScript, on Hermes, against three nodes.
// The first run installs the packages of ./phone and of the example.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { test } from '../../../../tests/browser/harness.mjs';
import { startNodes } from '../../../../tests/browser/node.mjs';
import { needs } from '../../../../tests/browser/skip.mjs';
import { newUser, textsOf, together, until } from '../people.mjs';
import { buildApp, HERMES, install, run } from './phone/build.mjs';
import { Device } from './phone/device.mjs';

const EXAMPLE = fileURLToPath(new URL('../../../examples/phone-app', import.meta.url));
const RETURN_MS = 2_000;

test('an app on Hermes gets and sends each message once, whatever happens to the phone', async (t) => {
  needs(HERMES, 'Linux on x86-64 or macOS, for Hermes');
  const phone = new Device(await buildApp());
  t.after(() => phone.kill());
  const cluster = await startNodes(3);
  t.after(() => cluster.stop());
  await cluster.isWhole();
  const { room, clients } = await together(t, cluster.urls, ['jun', 'minji']);
  const [jun, laptop] = clients;

  /** All that was written, in order. */
  const log = [];
  const expect = (condition) =>
    until(condition, () => `${condition}, with ${JSON.stringify([phone.shown, phone.errors])}`);
  const junSays = (text) => jun.send(room, text).then(() => log.push(text));
  const isAllRead = async () => (await laptop.call('room', { room })).my.unread === 0;
  const showsAll = () => expect(() => phone.shown.texts?.length >= log.length && phone.shown.unsent.length === 0);
  /** Resolves with the time until all is shown. */
  async function timed(happen) {
    const began = performance.now();
    happen();
    await showsAll();
    return Math.round(performance.now() - began);
  }
  const step = (name, work) =>
    t.test(name, async (inner) => {
      await work(inner);
      await showsAll();
      assert.deepEqual([phone.shown.texts, await textsOf(jun, room), phone.errors], [log, log, []]);
      assert.deepEqual(phone.heard, log.slice(log.length - phone.heard.length));
    });
  let session;

  await step('it logs in, reads, sends and searches, without the globals of a browser', async () => {
    await phone.start(cluster.urls, room);
    const globals = ['crypto', 'document', 'structuredClone', 'TextDecoder', 'Symbol.asyncIterator'];
    globals.push('AbortSignal.timeout', 'AbortSignal.prototype.throwIfAborted');
    assert.deepEqual(await phone.act('lacks', [...globals, 'fetch']), globals);
    await assert.rejects(
      phone.act('logIn', { user: 'minji', password: 'not-the-password' }),
      /^Error: unauthenticated/,
    );
    session = await phone.act('logIn', newUser('minji'));
    await junSays('안녕 🙂');
    await phone.act('send', room, 'hello');
    log.push('hello');
    await expect(() => phone.heard.length === 2);
    assert.deepEqual(phone.heard, log);
    await expect(async () => (await phone.act('search', '안녕')).length === 1);
  });

  for (const timersRun of [false, true])
    await step(`nothing is read in the background, where timers ${timersRun ? 'run' : 'stand still'}`, async () => {
      await expect(isAllRead);
      phone.toBackground({ timersRun });
      await junSays(`in the background ${log.length}`);
      await showsAll();
      // The hook would mark after 300 ms.
      if (timersRun) await phone.act('wait', 1_000);
      assert.equal(await phone.act('unread', room), 1);
      phone.toForeground();
      await expect(isAllRead);
    });

  await step('after a return, new messages show within 2 s, though the connection has died silently', async (inner) => {
    phone.toBackground();
    phone.loseConnections();
    await junSays('while it slept');
    const ms = await timed(() => phone.toForeground());
    inner.diagnostic(`${ms} ms`);
    assert.ok(ms < RETURN_MS, `${ms} ms`);
  });

  await step('a message that went into a dead connection arrives after a change of the network', async () => {
    phone.loseConnections();
    await junSays('on the old network');
    const sent = phone.act('send', room, 'into the void');
    log.push('into the void');
    await expect(() => phone.shown.unsent.length === 1);
    const ms = await timed(() => phone.changeNetwork('cellular'));
    assert.ok(ms < RETURN_MS, `${ms} ms`);
    await sent;
  });

  await step('a killed app starts offline with its rooms and messages, and then sends what it had not', async () => {
    // The server takes the first, and the app never hears of that.
    phone.loseConnections({ onlyResponses: true });
    void phone.act('send', room, 'taken');
    await expect(async () => (await textsOf(jun, room)).includes('taken'));
    phone.changeNetwork('none');
    const unsent = ['taken', 'unsent 1', 'unsent 2'];
    for (const text of unsent.slice(1)) void phone.act('send', room, text);
    await expect(() => phone.shown.unsent.length === 3);
    phone.toBackground();
    await expect(() => phone.stored.includes('into the void') && phone.stored.includes('unsent 2'));
    await phone.kill();
    const known = [...log];
    log.push('taken');
    await junSays('while it was dead');

    await phone.start(cluster.urls, room);
    await phone.act('connect', session);
    await expect(() => phone.shown.texts?.length > 0 && phone.shown.titles.length > 0 && phone.shown.unsent.length > 0);
    const { titles, status, texts } = phone.shown;
    assert.deepEqual([titles, status, texts, phone.shown.unsent], [['madang'], 'partial', known, unsent]);
    log.push(...unsent.slice(1));
    phone.changeNetwork('wifi');
    await expect(() => phone.shown.status === 'current');
  });

  await step("a picker's files arrive whole", async (inner) => {
    const folder = await mkdtemp(path.join(tmpdir(), 'madang-phone-'));
    inner.after(() => rm(folder, { recursive: true }));
    for (const [name, size, withProgress] of [
      ['small.bin', 1_000, false],
      ['사진.bin', 5_000_000, true],
      ['large.bin', 3_000_000, false],
    ]) {
      const [bytes, place] = [randomBytes(size), path.join(folder, `${size}`)];
      await writeFile(place, bytes);
      const picked = { uri: pathToFileURL(place).href, fileName: name, type: 'image' };
      const { file, progress } = await phone.act('upload', room, picked, withProgress);
      log.push(name);
      const { addresses } = await jun.call('file_addresses', { room, files: [file] });
      assert.ok(bytes.equals(Buffer.from(await (await fetch(jun.url + addresses[file])).arrayBuffer())));
      assert.equal(progress.at(-1), withProgress ? size : undefined);
    }
    await assert.rejects(phone.act('upload', room, { uri: `file://${folder}/gone` }), /file_unreadable/);
  });

  await step('when its node is killed, it goes on at another', async () => {
    const { url } = phone.shown;
    const before = ['before 1', 'before 2', 'before 3'];
    const sent = before.map((text) => phone.act('send', room, text));
    await cluster.kill(cluster.urls.indexOf(url));
    await Promise.all([...sent, phone.act('send', room, 'after')]);
    log.push(...before, 'after');
    await junSays('from another node');
    await expect(() => phone.heard.at(-1) === log.at(-1));
    assert.notEqual(phone.shown.url, url);
  });

  await t.test('it writes a message live, and a logout leaves nothing on the phone', async () => {
    await phone.act('stream', room, ['안', '녕 🙂']);
    await expect(() => phone.shown.texts.at(-1) === '안녕 🙂');
    await phone.act('logOut');
    assert.deepEqual([[...phone.items], phone.errors], [[], []]);
  });
});

test('the guide and the example app ask for a picture that is no HEIC, of which the server makes no preview', async () => {
  for (const file of ['../../../docs/guides/phones.md', 'conversation.tsx']) {
    const calls = (await readFile(path.join(EXAMPLE, file), 'utf8')).match(/launchImageLibraryAsync\([^)]*\)/g);
    for (const call of calls) assert.match(call, /preferredAssetRepresentationMode: \S+\.Compatible/, file);
  }
});

test('the example app has right types, and at most 400 lines', async () => {
  await install(EXAMPLE);
  await run(EXAMPLE, 'npm', 'run', 'check');
  const sources = (await readdir(EXAMPLE)).filter((name) => /\.tsx?$/.test(name));
  const texts = await Promise.all(sources.map((name) => readFile(path.join(EXAMPLE, name), 'utf8')));
  const lines = texts.join('').split('\n').length;
  assert.ok(lines > 100 && lines <= 400, `${lines} lines`);
});
