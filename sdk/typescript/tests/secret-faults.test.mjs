// A secret room under faults: a seeded schedule on three nodes, and the ways in which a room could get stuck.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { memorySecrets } from 'madang/secret';
import { test } from '../../../tests/browser/harness.mjs';
import { binary, OWN_NODE } from '../../../tests/browser/node.mjs';
import { needs } from '../../../tests/browser/skip.mjs';
import { loadGroup, makeCommit, rosterOf } from '../dist/esm/secret/mls.js';
import { nodeFor, until } from './people.mjs';
import { Device, MANY_LOGINS, rosterIs, secretGroup, textOf } from './secret-devices.mjs';
import { runSchedule } from './secret-schedule.mjs';

/** A room in whose group the devices of these users are. */
async function roomOf(t, node, users, storages = []) {
  const devices = await Promise.all(users.map((user, at) => Device.open(t, node.url, user, 'signUp', storages[at])));
  const room = await secretGroup(devices);
  await devices[0].send(room, 'first');
  await rosterIs(devices, room);
  return { room, devices };
}

/** Each device sends, and all read that. */
async function allTalk(devices, room, word = 'again') {
  const cids = devices.map((_, at) => `${word}-${at}`);
  for (const [at, device] of devices.entries()) await device.send(room, cids[at]);
  for (const device of devices) {
    const texts = (await device.messages(room)).map(({ text }) => text);
    assert.deepEqual(texts.slice(-cids.length), cids.map(textOf));
  }
}

test('through crashes, races and a killed leader each device reads its time once, and a removed one no more', (t) =>
  runSchedule(t, Number(process.env.MADANG_SECRET_SEED ?? 1), 1));

/** What a member sends in place of an honest commit and its roster. */
const LIES = {
  'an invalid commit': (commit, roster) => {
    const bytes = Buffer.from(commit, 'base64');
    bytes[bytes.length - 1] ^= 1;
    return { commit: bytes.toString('base64'), roster };
  },
  'a roster that hides a device': (commit, { minji, haru }) => ({ commit, roster: { minji, haru } }),
};

for (const [lie, told] of Object.entries(LIES)) {
  test(`after ${lie} the room restarts before the next message`, async (t) => {
    const node = await nodeFor(t, { settings: MANY_LOGINS });
    const { room, devices } = await roomOf(t, node, ['minji', 'jun', 'haru']);
    const [minji, jun, haru] = devices;
    await haru.send(room, 'honest');
    haru.secrets.close();
    const { group, commit } = await makeCommit(loadGroup([...haru.groups].at(-1)), [], {});
    const { commit_seq: previous } = await haru.client.call('secret_room', { room });
    const { seq } = await haru.client.call('commit', { room, cid: 'lie', previous, ...told(commit, rosterOf(group)) });
    await allTalk([minji, jun], room);
    const { events } = await minji.client.call('history', { room, after: seq });
    assert.equal(events.find(({ kind }) => kind === 'commit' || kind === 'message').restart, true);
  });
}

test('a room whose devices are all lost goes on with new ones', async (t) => {
  const node = await nodeFor(t, { settings: MANY_LOGINS });
  const { room, devices } = await roomOf(t, node, ['minji', 'jun']);
  for (const { client } of devices) await client.logOut();
  const others = await Promise.all(devices.map(({ user }) => Device.open(t, node.url, user, 'logIn')));
  await allTalk(others, room);
  assert.equal((await others[0].messages(room))[0].unreadable, 'earlier');
});

test('after a restore the storages that were ahead of the backup become new devices, keep their history, and go on', async (t) => {
  const backups = await mkdtemp(path.join(tmpdir(), 'madang-secret-'));
  t.after(() => rm(backups, { recursive: true }));
  const node = await nodeFor(t, { settings: MANY_LOGINS });
  needs(node.canRestart, OWN_NODE);
  const storages = [memorySecrets(), memorySecrets()];
  const { room, devices } = await roomOf(t, node, ['minji', 'jun'], storages);
  await node.operate('backup', backups);
  await allTalk(devices, room, 'lost');
  for (const device of devices) device.end();
  const start = await node.kill();
  await promisify(execFile)(binary(), ['restore', backups, '--set-aside', '--data-dir', node.folder]);
  await start();
  const again = await Promise.all(devices.map(({ user }, at) => Device.open(t, node.url, user, 'logIn', storages[at])));
  for (const [at, { key }] of again.entries()) assert.notEqual(key, devices[at].key);
  await allTalk(again, room);
  const texts = (messages) => messages.map(({ text }) => text);
  for (const device of again) {
    assert.deepEqual(texts(await device.messages(room)), ['first', 'again-0', 'again-1'].map(textOf));
    await until(async () => (await device.secrets.kept.lost(room)).length === 2);
    assert.deepEqual(texts(await device.secrets.kept.lost(room)), ['lost-0', 'lost-1'].map(textOf));
  }
});
