// The SDKs of 0.3.0 and 0.4.0, built from git, share secret rooms with today's, which opens the folders that they have left.

import assert from 'node:assert/strict';
import { mkdtemp } from 'node:fs/promises';
import { test } from '../../../../tests/browser/harness.mjs';
import { OWN_NODE } from '../../../../tests/browser/node.mjs';
import { needs } from '../../../../tests/browser/skip.mjs';
import { newUser, nodeFor, onNode20, until } from '../people.mjs';
import { logOf, MANY_LOGINS, rosterIs, secretGroup } from '../secret-devices.mjs';
import { link } from '../secret-link.mjs';
import { importFrom } from './releases.mjs';

const ENTRIES = ['index.js', 'secret.js', 'node.js'];
const OLD = (file) => importFrom('5860d34d', `sdk/typescript/dist/esm/${file}`);
const LINKING = (file) => importFrom('8dde897d', `sdk/typescript/dist/esm/${file}`);
const NEW = (file) => import(`../../dist/esm/${file}`);

/** Resolves with `start(sdk, { user, enter?, folder?, session? })`, which runs a program on a new node. */
async function sceneFor(t) {
  const programs = [];
  t.after(() => Promise.all(programs.map((each) => each.stop())));
  const node = await nodeFor(t, { settings: MANY_LOGINS });
  needs(node.canRestart, OWN_NODE);
  return async (sdk, { user, enter = 'signUp', folder, session }) => {
    const [{ Client }, { SecretRooms }, { folderSecrets }] = await Promise.all(ENTRIES.map(sdk));
    folder ??= await mkdtemp(`${node.folder}-device-`);
    const client = new Client(node.url, onNode20);
    const secrets = new SecretRooms(client, { storage: folderSecrets(folder) });
    const stop = () => secrets.close().then(() => client.close());
    programs.push({ stop });
    if (session) await client.connect(session);
    else session = await client[enter](newUser(user));
    await secrets.ready();
    const messages = async (room) =>
      (await logOf((page) => secrets.history(page), room)).filter(({ kind }) => kind === 'message');
    const texts = async (room) =>
      (await messages(room)).map(({ text, unreadable }) => (unreadable ? `(${unreadable})` : text));
    const { key } = await client.call('secret_device', {});
    return { user, folder, session, client, secrets, key, stop, messages, texts };
  };
}

/** The reader sees the writer's file, edit, reaction and reply. */
async function assertUnderstood({ secrets }, reader, room) {
  const { seq } = await secrets.send(room, { text: 'draft', file: await secrets.upload(room, new Blob(['1234'])) });
  await secrets.edit(room, seq, 'the pin');
  await secrets.react(room, seq, '👍');
  await secrets.send(room, { text: 'keep it', reply: seq });
  const [pin, reply] = (await reader.messages(room)).slice(-2);
  assert.deepEqual([pin.text, pin.reactions?.[0].emoji, reply.text, reply.reply], ['the pin', '👍', 'keep it', seq]);
  assert.equal(await (await reader.secrets.download(room, pin.secret_file)).text(), '1234');
}

test('a client of 0.3.0 talks with a linked device, and a login that it adds gets no word of a new client', async (t) => {
  const start = await sceneFor(t);
  const [jun, minji] = [await start(OLD, { user: 'jun' }), await start(NEW, { user: 'minji' })];
  const room = await secretGroup([jun, minji]);
  await assertUnderstood(jun, minji, room);
  await assertUnderstood(minji, jun, room);
  const { outdated, deviceNumber } = await minji.secrets.status(room);
  assert.deepEqual([outdated, deviceNumber], [['jun'], (await jun.secrets.status(room)).safetyNumber]);

  const laptop = await start(NEW, { user: 'minji', enter: 'logIn' });
  await link(minji.secrets, laptop.secrets);
  assert.deepEqual(await laptop.texts(room), await jun.texts(room));
  await assertUnderstood(laptop, jun, room);
  await assertUnderstood(jun, laptop, room);

  // Only the old client is there to add the signed device, and then the login.
  await laptop.client.logOut();
  await minji.client.logOut();
  await minji.stop();
  const signed = await start(NEW, { user: 'minji', enter: 'logIn', folder: minji.folder });
  await rosterIs([jun, signed], room);
  await signed.stop();
  const login = await start(OLD, { user: 'jun', enter: 'logIn' });
  await rosterIs([jun, signed, login], room);
  const back = await start(NEW, signed);
  await assert.rejects(back.secrets.send(room, 'the plan'), { name: 'not_accepted' });
  assert.ok(!(await login.texts(room)).includes('the plan'));
  await back.secrets.acknowledge(room);
  await until(async () => (await login.texts(room)).includes('the plan'));
  const log = await logOf((page) => jun.client.call('history', page), room);
  assert.equal(log.filter(({ restart }) => restart).length, 1, 'a client could not follow a commit');
});

test('a client of 0.3.0 that joins late is shown no copy, and the sender is told', async (t) => {
  const start = await sceneFor(t);
  const [jun, minji] = [await start(OLD, { user: 'jun' }), await start(NEW, { user: 'minji' })];
  const { room } = await minji.secrets.create({ kind: 'group', title: 'madang', members: ['jun'] });
  const { seq } = await minji.secrets.send(room, 'we meet at nine');
  await jun.client.call('join', { room });
  const undelivered = async () => (await minji.secrets.status(room)).undelivered;
  await until(async () => (await undelivered())[0]?.missed.length > 0);
  await minji.secrets.send(room, 'at nine');
  assert.deepEqual(await jun.texts(room), ['(earlier)', 'at nine']);
  assert.deepEqual(await undelivered(), [{ seq, waiting: [], missed: ['jun'] }]);
});

test('a folder of 0.3.0 keeps its device, its history and the devices that it knew, and trusts no other', async (t) => {
  const start = await sceneFor(t);
  const [old, jun] = [await start(OLD, { user: 'minji' }), await start(NEW, { user: 'jun' })];
  const laptop = await start(OLD, { user: 'minji', enter: 'logIn' });
  const room = await secretGroup([old, jun]);
  await assertUnderstood(old, laptop, room);
  await jun.messages(room);
  await jun.secrets.acknowledge(room);
  const before = await old.messages(room);
  await old.stop();
  await jun.secrets.send(room, 'during the upgrade');
  const login = await start(OLD, { user: 'jun', enter: 'logIn' });
  await rosterIs([jun, old, laptop, login], room);

  const minji = await start(NEW, old);
  assert.equal(minji.key, old.key);
  assert.deepEqual((await minji.messages(room)).slice(0, -1), before);
  await assert.rejects(minji.secrets.send(room, 'the plan'), { name: 'not_accepted' });
  assert.deepEqual(
    (await minji.secrets.status(room)).warnings.flatMap(({ devices }) => devices),
    [login.key],
  );
  await login.client.logOut();
  await until(async () => (await laptop.texts(room)).includes('the plan'));
  await assertUnderstood(minji, laptop, room);

  // Its key of 0.3.0 signs the device of the next login.
  const texts = await jun.texts(room);
  assert.deepEqual(await minji.texts(room), texts);
  await minji.stop();
  const again = await start(NEW, { user: 'minji', enter: 'logIn', folder: old.folder });
  assert.deepEqual(await again.texts(room), texts);
  await assertUnderstood(again, jun, room);
  assert.deepEqual((await jun.secrets.status(room)).warnings, []);
});

test('a client of 0.4.0 is not held by an unlinked login, and links in both directions', async (t) => {
  const start = await sceneFor(t);
  const [jun, minji] = [await start(LINKING, { user: 'jun' }), await start(LINKING, { user: 'minji' })];
  const room = await secretGroup([jun, minji]);
  await assertUnderstood(jun, minji, room);
  const phone = await start(NEW, { user: 'minji', enter: 'logIn' });
  await assertUnderstood(jun, minji, room);
  assert.deepEqual(await phone.texts(room), Array(4).fill('(earlier)'));
  await link(minji.secrets, phone.secrets);
  const tablet = await start(LINKING, { user: 'minji', enter: 'logIn' });
  await link(phone.secrets, tablet.secrets);
  await assertUnderstood(phone, jun, room);
  assert.deepEqual(await tablet.texts(room), await jun.texts(room));
});

test('an account with two accepted person keys of 0.4.0 goes on, also after new logins', async (t) => {
  const start = await sceneFor(t);
  const old = [];
  for (const [user, enter] of [['jun'], ['minji'], ['minji', 'logIn']]) old.push(await start(LINKING, { user, enter }));
  const room = await secretGroup(old);
  await old[0].secrets.send(room, 'hello');
  for (const each of old) {
    await each.texts(room);
    await each.secrets.acknowledge(room);
    await each.stop();
  }
  const now = await Promise.all(old.map(({ user, folder }) => start(NEW, { user, folder, enter: 'logIn' })));
  for (const { secrets } of now) await secrets.send(room, 'again');
  for (const { texts } of now) assert.deepEqual(await texts(room), ['hello', 'again', 'again', 'again']);
});
