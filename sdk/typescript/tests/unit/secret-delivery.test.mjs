// Each recipient reads a message, or its sender learns that they have not.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { applyToMessage } from '../../dist/esm/index.js';
import { eventKey } from '../../dist/esm/secret/room-store.js';
import { FakeSecretServer, lost, ROOM, refusal } from './fake-secret-server.mjs';
import { commits, device, next, talking, unlinked, until } from './secret-people.mjs';

const changes = (server, by) => server.log.filter(({ kind, user }) => kind === 'secret_change' && user === by);
const reads = (one, text) => until(async () => (await one.texts()).includes(text));
const isIn = (one) => until(async () => (await one.status()).state === 'in');
const told = (one, ...entries) =>
  until(async () =>
    isDeepStrictEqual(
      (await one.status()).undelivered,
      entries.map((each) => ({ waiting: [], missed: [], ...each })),
    ),
  );

async function end(server, one) {
  await one.secrets.close();
  server.endDevice(one.client.session);
}

/** Jun has read `hello`, and his device is off when the question comes. */
async function asked(t) {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  server.markers.set('jun', server.lastSeq);
  jun.offline();
  return { server, minji, jun, seq: (await minji.send('lunch?')).seq };
}

test('invited people get what was written to them, as it is by then, from any device of its sender', async (t) => {
  const [server, minji, laptop] = await talking(t, 'minji', 'minji2');
  const [jun, ara] = [await device(t, server, 'jun'), await device(t, server, 'ara')];
  for (const user of ['jun', 'ara', 'sora']) server.invite(user);
  const { seq } = await minji.send('at eight');
  server.delete((await minji.send('a mistake')).seq);
  await minji.secrets.edit(ROOM, seq, 'at nine');
  server.join('jun');
  await reads(jun, 'at nine');
  await told(minji, { seq, waiting: ['ara', 'sora'] });
  assert.deepEqual((await minji.status()).invited, ['ara', 'sora']);
  await end(server, minji);
  server.leave('sora');
  next(server, 'secret_send', () => Promise.reject(lost()));
  server.join('ara');
  await until(() => ara.heard.some(({ message }) => message));
  assert.deepEqual(await ara.texts(), ['(earlier)', 'at nine', '']);
  const shown = applyToMessage(
    { seq, unreadable: 'earlier' },
    ara.heard.find(({ message }) => message),
    'ara',
  );
  assert.deepEqual([shown, shown.edited.count], [(await ara.messages())[1], 1]);
  await told(laptop);
});

test('a message waits for the first device of its recipient', async (t) => {
  const [server, minji] = await talking(t, 'minji');
  server.join('jun');
  await minji.send('are you there?');
  await reads(await device(t, server, 'jun'), 'are you there?');
  await told(minji);
});

test('no copy goes unasked while somebody could read it for whom the message was not meant', async (t) => {
  const [server, minji] = await talking(t, 'minji');
  const [jun, ara] = [await device(t, server, 'jun'), await device(t, server, 'ara')];
  server.invite('jun');
  const { seq } = await minji.send('a present for Ara');
  next(server, 'secret_send', () => {
    server.join('ara');
    throw refusal('commit_needed');
  });
  server.join('jun');
  await told(minji, { seq, missed: ['jun'] });
  assert.deepEqual(changes(server, 'minji'), []);
  await minji.secrets.resend(ROOM, seq);
  for (const each of [jun, ara]) assert.deepEqual(await each.texts(), ['(earlier)', 'a present for Ara']);
  await told(minji);
});

test('an event under the name of a kept message gives that no new recipients', async (t) => {
  const [server, minji] = await talking(t, 'minji');
  const ara = await device(t, server, 'ara');
  const stranger = await unlinked(t, server, 'minji2');
  await isIn(stranger);
  await minji.secrets.close();
  server.invite('ara');
  const { seq } = await stranger.send({ text: 'bait', cid: 'old' });
  await end(server, stranger);
  const kept = { seq, user: 'minji', cid: 'old', words: { text: 'long ago' } };
  await minji.storage.write([[`minji/${eventKey(ROOM, seq)}`, kept]]);
  const back = await device(t, server, 'minji', minji.storage);
  await back.texts();
  assert.deepEqual((await back.status()).undelivered, []);
  server.join('ara');
  await back.send('now');
  assert.deepEqual(await ara.texts(), ['(earlier)', '(earlier)', 'now']);
});

test('only the sender of a message fills its place, and no copy changes what was read', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  const ara = await device(t, server, 'ara');
  server.join('ara');
  const [{ seq }] = await jun.messages();
  await assert.rejects(jun.secrets.resend(ROOM, seq), { name: 'forbidden' });
  await assert.rejects(jun.secrets.resend(ROOM, 999), { name: 'not_found' });
  for (const {
    storage,
    secrets,
    client: { user },
  } of [jun, minji]) {
    const [key, record] = (await storage.list(`${user}/log/${ROOM}/event/`)).find(([, each]) => each.seq === seq);
    await storage.write([[key, { ...record, user, words: { text: `by ${user}` } }]]);
    await secrets.resend(ROOM, seq);
    assert.deepEqual(
      [await minji.texts(), await ara.texts()],
      user === 'jun' ? [['hello'], ['(earlier)']] : [['by minji'], ['by minji']],
    );
    await storage.write([[key, record]]);
  }
  assert.deepEqual(await jun.texts(), ['hello']);
});

/** Jun's device has been off since before its welcome. */
async function away(t) {
  const server = new FakeSecretServer();
  const [minji, jun] = [await device(t, server, 'minji'), await device(t, server, 'jun')];
  jun.offline();
  for (const user of ['minji', 'jun']) server.join(user);
  return { server, minji, jun, seq: (await minji.send('Friday')).seq };
}

test('a device whose welcome has expired gets a new one before the next message, and no other device does', async (t) => {
  const { server, minji, jun, seq } = await away(t);
  server.expire(seq + 1);
  await minji.send('Sunday');
  minji.offline();
  jun.client.connect();
  assert.deepEqual(await jun.texts(), ['Sunday']);
  server.expire((await jun.send('back')).seq);
  minji.client.connect();
  await minji.send('Monday');
  assert.deepEqual(commits(server), []);
});

test('a message that outlives its welcome has the true reason, and comes again by itself', async (t) => {
  const { server, minji, jun, seq } = await away(t);
  minji.offline();
  server.expire(seq);
  jun.client.connect();
  assert.deepEqual(await jun.texts(), ['(failed)']);
  minji.client.connect();
  await reads(jun, 'Friday');
});

test('what a new device cannot decrypt stays unread, and its sender can send it again', async (t) => {
  const { server, minji, seq } = await asked(t);
  const laptop = await device(t, server, 'jun2');
  await isIn(laptop);
  assert.equal((await laptop.secrets.markRead(ROOM, server.lastSeq)).read_seq, seq - 1);
  await told(minji, { seq, missed: ['jun'] });
  const later = await minji.send('later');
  assert.equal((await laptop.secrets.markRead(ROOM, later.seq)).read_seq, later.seq);
  const copy = await minji.secrets.resend(ROOM, seq);
  assert.deepEqual((await minji.status()).lastCopy, { target: seq, seq: copy.seq, users: ['jun'] });
  assert.deepEqual(await laptop.texts(), ['(earlier)', 'lunch?', 'later']);
  assert.deepEqual([(await minji.status()).undelivered, changes(server, 'jun').length], [[], 1]);
});

test('a report is taken back when the history of another device brings the message', async (t) => {
  const { server, minji, jun, seq } = await asked(t);
  const laptop = await device(t, server, 'jun2');
  await laptop.send('what?');
  await told(minji, { seq, missed: ['jun'] });
  jun.client.connect();
  await reads(jun, 'lunch?');
  const passphrase = 'six cats under a tree';
  await laptop.secrets.kept.load(await jun.secrets.kept.save(passphrase), passphrase);
  await told(minji);
});

test('a device that may not report keeps its marker, until another one has read the message', async (t) => {
  const { server, minji, jun, seq } = await asked(t);
  const [laptop, tablet] = [await device(t, server, 'jun2'), await device(t, server, 'jun3')];
  const later = await minji.send('later');
  server.intercept = ({ session, operation }, carryOut) =>
    session === 'jun2' && operation === 'secret_send' ? Promise.reject(refusal('muted')) : carryOut();
  assert.equal(await laptop.secrets.readThrough(ROOM, later.seq), seq - 1);
  jun.client.connect();
  await jun.secrets.markRead(ROOM, seq);
  for (const { secrets } of [laptop, tablet]) assert.equal(await secrets.readThrough(ROOM, later.seq), later.seq);
  assert.deepEqual(changes(server, 'jun'), []);
});

test('a sender learns of what was unread when the last device ended, and new keys get it only by her word', async (t) => {
  const { server, minji, jun, seq } = await asked(t);
  await end(server, jun);
  await told(minji, { seq, missed: ['jun'] });
  const again = await unlinked(t, server, 'jun2');
  await again.send('it is me');
  await until(async () => (await minji.status()).isHeld);
  await minji.secrets.acknowledge(ROOM);
  await minji.send('welcome');
  await told(minji, { seq, missed: ['jun'] });
  assert.deepEqual(await again.texts(), ['(earlier)', '(earlier)', 'it is me', 'welcome']);
});

test('the next device of the same person key gets unasked what the last one has not read', async (t) => {
  const { server, minji, jun, seq } = await asked(t);
  await end(server, jun);
  await told(minji, { seq, missed: ['jun'] });
  const again = await device(t, server, 'jun2');
  await isIn(again);
  await again.secrets.markRead(ROOM, server.lastSeq);
  await reads(again, 'lunch?');
  await told(minji);
});

for (const sender of ['is there', 'comes back'])
  test(`a sender who ${sender} learns that the next login has read it`, async (t) => {
    const { server, minji, jun, seq } = await asked(t);
    await end(server, jun);
    await told(minji, { seq, missed: ['jun'] });
    const again = await device(t, server, 'jun2', jun.storage);
    await isIn(again);
    await minji.send('still there?');
    await told(minji, { seq, missed: ['jun'] });
    if (sender === 'comes back') await minji.secrets.close();
    await again.secrets.markRead(ROOM, seq);
    minji.client.push('receipt', { room: ROOM, user: 'jun', read_seq: seq });
    await told(sender === 'is there' ? minji : await device(t, server, 'minji', minji.storage));
    assert.deepEqual(changes(server, 'minji'), []);
  });

test('without receipts, a reply from the kept history shows that nothing was lost', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  const [{ seq }] = await jun.messages();
  server.features.receipts = false;
  await end(server, jun);
  await told(minji, { seq, missed: ['jun'] });
  await (await device(t, server, 'jun2', jun.storage)).send('back');
  await told(minji);
});

for (const reporter of ['stays', 'ends'])
  test(`a report that no device of the sender has read is not lost, if the device that made it ${reporter}`, async (t) => {
    const { server, minji, jun, seq } = await asked(t);
    const laptop = await device(t, server, 'jun2');
    await isIn(laptop);
    await end(server, minji);
    await laptop.send('what?');
    if (reporter === 'ends') for (const each of [jun, laptop]) await end(server, each);
    await told(await device(t, server, 'minji2', minji.storage), { seq, missed: ['jun'] });
  });

test('a text that leaves no space for a copy is sent again as a new message', async (t) => {
  const [server, minji] = await talking(t, 'minji');
  const jun = await device(t, server, 'jun');
  server.invite('jun');
  const { seq } = await minji.send('long');
  server.intercept = ({ request }, carryOut) => (request.target ? Promise.reject(refusal('too_large')) : carryOut());
  server.join('jun');
  await told(minji, { seq, missed: ['jun'] });
  await minji.secrets.resend(ROOM, seq);
  assert.deepEqual([(await jun.texts()).at(-1), (await minji.status()).undelivered], ['long', []]);
});
