// A secret room of 100 people with two devices each. It prints the times, and asserts none.
// Only the devices whose work is timed are online: all share this process.

import assert from 'node:assert/strict';
import { test } from '../../../../tests/browser/harness.mjs';
import { nodeFor, numbered, until } from '../people.mjs';
import { Device, keysOf, MANY_LOGINS, textOf } from '../secret-devices.mjs';

const USERS = numbered(100).map((number) => `user${number}`);
const MESSAGES = 20;

test('a secret room of 100 people with two devices each is created, joined and used', async (t) => {
  async function timed(what, work, count = 1) {
    const began = performance.now();
    const result = await work();
    t.diagnostic(`${what}: ${Math.round((performance.now() - began) / count)} ms`);
    return result;
  }
  const node = await nodeFor(t, { settings: MANY_LOGINS });
  const devices = [];
  for (const enter of ['signUp', 'logIn']) {
    for (const user of USERS) {
      const first = devices.find((device) => device.user === user);
      const device = await Device.open(t, node.url, user, enter, await first?.linkedStorage());
      await until(async () => (await device.client.call('secret_device', {})).packages > 0);
      device.secrets.close();
      devices.push(device);
    }
  }
  const [host, reader] = [devices[0], devices.at(-1)];
  host.restart();
  const view = () => host.client.call('secret_room', { room });
  const lastText = async ({ secrets }, seq) =>
    (await secrets.history({ room, after: seq - 1, limit: 1 })).events[0].text;

  const { room } = await timed('create the room; 99 people join it', async () => {
    const created = await host.secrets.create({ kind: 'group', title: 'madang', members: USERS.slice(1) });
    await Promise.all(devices.slice(1, USERS.length).map(({ client }) => client.call('join', { room: created.room })));
    return created;
  });
  await until(async () => (await view()).pending.length === 0);
  const first = await timed('the first message, with the commit for 199 devices', () => host.send(room, 'first'));
  assert.equal(keysOf((await view()).roster).length, 200);
  const read = await timed('a device connects, joins and reads it', () => {
    reader.restart();
    return lastText(reader, first);
  });
  assert.equal(read, textOf('first'));

  reader.goOffline();
  const sendAll = async () => {
    let seq;
    for (const cid of numbered(MESSAGES)) seq = await host.send(room, cid);
    return seq;
  };
  const last = await timed('send a message', sendAll, MESSAGES);
  reader.goOnline();
  assert.equal(await timed('read a message', () => lastText(reader, last), MESSAGES), textOf(MESSAGES));

  reader.goOffline();
  await host.client.call('kick', { room, user: USERS[1] });
  const after = await timed('the first message after a kick, with its commit', () => host.send(room, 'after'));
  assert.equal(keysOf((await view()).roster).length, 198);
  reader.goOnline();
  assert.equal(await timed('follow that commit and read it', () => lastText(reader, after)), textOf('after'));
});
