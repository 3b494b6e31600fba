// The SDKs from before secret rooms, built from git, are members of secret rooms on a node of today. 0.1.0 had no SDK.

import assert from 'node:assert/strict';
import { test } from '../../../../tests/browser/harness.mjs';
import { lineTo } from '../../../../tests/browser/line.mjs';
import { newUser, nodeFor, onNode20, until } from '../people.mjs';
import { Device, logOf, MANY_LOGINS } from '../secret-devices.mjs';
import { RELEASES, releasedSdk } from './releases.mjs';

/** Minji has a device, and a secret direct room with Jun, whose `client` is of the release. */
async function mixedPair(t, release) {
  const { Client } = await releasedSdk(RELEASES[release]);
  const { url } = await nodeFor(t, { settings: MANY_LOGINS });
  const minji = await Device.open(t, url, 'minji', 'signUp');
  const line = await lineTo(url);
  t.after(() => line.cut().catch(() => {}));
  const client = new Client(line.url, onNode20);
  t.after(() => client.close());
  await client.signUp(newUser('jun'));
  const { room } = await minji.secrets.create({ kind: 'direct', with: 'jun' });
  await until(() => client.rooms.get(room));
  return { url, line, minji, client, room };
}

for (const release of ['FORMAT_5', 'FORMAT_11']) {
  test(`the SDK of ${release} shows secret messages as opaque, and misses no event, also across a resume`, async (t) => {
    const { url, line, minji, client, room } = await mixedPair(t, release);
    const timeline = await client.open(room);
    const before = timeline.events.at(-1).seq;
    const heard = [];
    client.on('event', ({ seq }) => seq > before && heard.push(seq));
    const reach = (seq) =>
      until(
        () => timeline.events.at(-1).seq >= seq && heard.includes(seq) && client.rooms.get(room).last?.seq === seq,
        () => `event ${seq} in ${heard}`,
      );

    const first = await minji.send(room, 'first');
    await minji.secrets.edit(room, first, 'edited');
    await Device.open(t, url, 'jun', 'logIn');
    // Jun's first device gets a copy of the message, which is one more event.
    await until(async () => (await minji.secrets.status(room)).undelivered.length === 0);
    const file = await minji.secrets.upload(room, new Blob(['1234']), { name: 'pin.txt' });
    await reach((await minji.secrets.send(room, { text: '', file })).seq);
    await line.cut();
    await minji.secrets.react(room, first, '👍');
    const last = await minji.send(room, 'last');
    await line.mend();
    await reach(last);

    const log = await logOf((page) => minji.client.call('history', page), room);
    const kinds = new Set(log.filter(({ seq }) => seq > before).map(({ kind }) => kind));
    assert.deepEqual([...kinds].sort(), ['commit', 'devices', 'message', 'secret_change']);
    const seqs = (events) => events.map(({ seq }) => seq);
    assert.deepEqual(seqs(timeline.events), seqs(log));
    assert.deepEqual(heard, seqs(log).slice(before));
    assert.deepEqual(
      timeline.messages.map(({ text, content, edited }) => [text, content.type, content.file, edited]),
      [undefined, file.file, undefined].map((id) => ['', 'opaque', id, undefined]),
    );
    assert.equal(client.rooms.get(room).my.unread, 3);
  });

  test(`the SDK of ${release} is refused plain text and files, and keeps the two direct rooms of a pair apart`, async (t) => {
    const { minji, client, room } = await mixedPair(t, release);
    const seq = await minji.send(room, 'first');
    const refusal = { name: 'secret_room', temporary: false };
    await assert.rejects(client.send(room, 'plain'), refusal);
    await assert.rejects(client.call('react', { room, seq, emoji: '👍' }), refusal);
    await assert.rejects(client.upload(room, new Blob(['1234']), { name: 'pin.txt' }), refusal);

    const { room: plain } = await client.call('create_room', { kind: 'direct', with: 'minji' });
    assert.notEqual(plain, room);
    await client.send(plain, 'plain');
    await until(() => client.rooms.get(plain)?.last?.text === 'plain' && client.rooms.get(room).last?.seq === seq);
    assert.deepEqual(
      client.rooms.list().map(({ peer }) => peer.user),
      ['minji', 'minji'],
    );
  });
}
