// Whom a device encrypts for, and whose words it shows.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as mls from '../../dist/esm/secret/mls.js';
import { memorySecrets } from '../../dist/esm/secret.js';
import { ROOM } from './fake-secret-server.mjs';
import { device, requests, talking, unlinked, until } from './secret-people.mjs';

const warned = async ({ status }) => (await status()).warnings.map(({ user, kind }) => `${user} ${kind}`).join();
const warns = (who, expected) => until(async () => (await warned(who)) === expected);
const sees = (who, { key }) => until(async () => JSON.stringify((await who.status()).roster).includes(key));
const numberOf = async ({ status }) => (await status()).safetyNumber;
const compare = async (who) => who.secrets.markCompared(ROOM, await numberOf(who));

test('a message waits for an unsigned device, also of the own user, until the warning is accepted', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  minji.offline();
  const refused = assert.rejects(minji.send({ text: 'waits', cid: 'c1' }), { name: 'not_accepted', temporary: true });
  const other = await unlinked(t, server, 'jun2');
  minji.client.connect();
  await Promise.all([refused, assert.rejects(jun.send('own'), { name: 'not_accepted' })]);
  assert.equal(requests(server, 'secret_send').length, 1);
  const { warnings } = await minji.status();
  assert.deepEqual([await warned(minji), warnings[0].devices], ['jun added', [other.key]]);

  const later = await unlinked(t, server, 'jun3');
  await sees(minji, later);
  await assert.rejects(minji.secrets.accept(ROOM, 'jun'), { name: 'bad_request' });
  await minji.secrets.accept(ROOM, warnings);
  assert.deepEqual((await minji.status()).warnings[0].devices, [later.key], 'only what was shown is accepted');
  server.endDevice('jun3');
  await until(async () => (await other.texts()).includes('waits'));
  assert.deepEqual(await other.texts(), ['(earlier)', 'waits']);
  assert.doesNotMatch(await later.stored(), /waits/);
});

test('an unsigned device makes the numbers differ, and a comparison ends its acceptance', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  const number = await numberOf(jun);
  const other = await unlinked(t, server, 'jun2');
  for (const each of [minji, jun]) {
    await sees(each, other);
    await each.secrets.acknowledge(ROOM);
  }
  assert.notEqual(await numberOf(minji), await numberOf(jun));
  await assert.rejects(minji.secrets.markCompared(ROOM, number), { name: 'conflict' });
  other.offline();
  server.endDevice('jun2');
  await until(async () => (await numberOf(minji)) === number);
  for (const each of [minji, jun]) await compare(each);
  other.client.connect();
  for (const each of [minji, jun]) await warns(each, 'jun added');
  await minji.secrets.acknowledge(ROOM);
  assert.equal((await minji.status()).isCompared, false);
});

test('a compared number outlives a signed device and a new login', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  const number = await numberOf(jun);
  await compare(minji);
  const phone = await device(t, server, 'jun2');
  await minji.secrets.close();
  server.endDevice('minji');
  const again = await device(t, server, 'minji2', minji.storage, { linked: false });
  await jun.send('again');
  for (const each of [again, jun, phone])
    assert.deepEqual([(await each.texts()).at(-1), await numberOf(each), await warned(each)], ['again', number, '']);
  assert.equal((await again.status()).isCompared, true);
});

test('a number belongs to two people, and confirms one', async (t) => {
  const [server, minji, jun, ara] = await talking(t, 'minji', 'jun', 'ara');
  const numberWith = async ({ status }, user) => (await status()).people[user].safetyNumber;
  const compared = async () =>
    Object.entries((await minji.status()).people).flatMap(([user, { isCompared }]) => (isCompared ? user : []));
  const [withJun, withAra] = [await numberWith(jun, 'minji'), await numberWith(ara, 'minji')];
  await ara.secrets.close();
  server.endDevice('ara');
  const stranger = await unlinked(t, server, 'ara2');
  for (const each of [minji, jun]) await warns(each, 'ara replaced');

  await minji.secrets.markCompared(ROOM, withJun);
  assert.deepEqual([await compared(), await warned(minji)], [['jun'], 'ara replaced']);
  assert.deepEqual([(await minji.status()).isCompared, await numberWith(minji, 'minji')], [false, null]);
  for (const wrong of [withAra, await numberWith(jun, 'ara'), null])
    await assert.rejects(minji.secrets.markCompared(ROOM, wrong), { name: 'conflict' });

  // A client of 0.4.0 shows the same number in a room of these two.
  await stranger.secrets.close();
  server.leave('ara');
  await minji.send('alone');
  assert.deepEqual([await numberOf(minji), (await minji.status()).isCompared], [withJun, true]);
});

test('a group that 0.4.0 has compared keeps its people, and warns of no join', async (t) => {
  const [server, minji] = await talking(t, 'minji', 'jun', 'sora');
  await compare(minji);
  assert.equal((await minji.status()).isCompared, true);
  const trust = await minji.storage.get('minji/trust/people');
  await minji.storage.write([
    ['minji/trust/people', { ...trust, circles: [[ROOM, { users: ['jun', 'minji', 'sora'] }]] }],
  ]);
  const ara = await device(t, server, 'ara');
  server.join('ara');
  await sees(minji, ara);
  const { warnings, isCompared, people } = await minji.status();
  assert.deepEqual([warnings, isCompared, people.jun.isCompared, people.ara.isCompared], [[], false, true, false]);
});

test('a first join is no warning, except in a direct room', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  for (const user of ['ara', 'sora']) {
    const joined = await device(t, server, user);
    server.join(user);
    for (const each of [minji, jun]) await sees(each, joined);
  }
  assert.equal(await warned(minji), '');

  await jun.secrets.create({ kind: 'direct', with: 'minji' });
  await jun.secrets.acknowledge(ROOM);
  await compare(jun);
  assert.equal(await warned(jun), 'ara outsider,sora outsider');
  await assert.rejects(jun.secrets.create({ kind: 'direct', with: 'ara' }), { name: 'conflict' });
});

for (const [decision, texts, kinds] of [
  ['acknowledge', ['changed', 'new', ''], ['edited', 'message']],
  ['dismiss', ['hello', '(failed)', ''], []],
])
  test(`what an unsigned device has written or edited is withheld until \`${decision}\``, async (t) => {
    const [server, minji, jun] = await talking(t, 'minji', 'jun');
    const revealed = [];
    jun.secrets.on('revealed', ({ events }) => revealed.push(...events.map(({ kind }) => kind)));
    const other = await unlinked(t, server, 'minji2');
    await other.secrets.edit(ROOM, (await minji.messages())[0].seq, 'changed');
    await other.send('new');
    const { seq } = await other.send('regretted');
    assert.deepEqual(await jun.texts(), ['hello', '(unaccepted)', '(unaccepted)']);
    server.delete(seq);
    server.endDevice('minji2');
    await warns(jun, 'minji wrote');
    assert.doesNotMatch(await jun.stored(), /regretted/);
    assert.equal((await jun.status()).isHeld, false);
    await jun.secrets[decision](ROOM);
    assert.deepEqual([await jun.texts(), revealed, await warned(jun)], [texts, kinds, '']);
  });

test('once a renewed identity is accepted, the former key signs for nobody', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  await jun.secrets.renewIdentity();
  await warns(minji, 'jun replaced');
  await minji.secrets.acknowledge(ROOM);
  await minji.send('renewed');
  assert.deepEqual([await jun.texts(), await numberOf(jun)], [['hello', 'renewed'], await numberOf(minji)]);
  // The server does not tell the former key of the reset.
  server.since.set('jun', 0);
  await device(t, server, 'jun2');
  for (const each of [minji, jun]) await warns(each, 'jun added');
});

test('a certificate counts only for its user, its device and its signer', async () => {
  const [person, phone, other] = await Promise.all([1, 2, 3].map(() => mls.newIdentity('jun')));
  const certificate = await mls.certify(person, phone);
  const signers = async (me) => mls.signersOf((await mls.newGroup({ certificate, ...me }, ROOM)).group);
  assert.deepEqual(await signers(phone), { [phone.key]: person.key });
  const ascribed = { ...phone, certificate: { ...certificate, person: other.key } };
  for (const wrong of [other, { ...phone, user: 'ara' }, ascribed]) assert.deepEqual(await signers(wrong), {});
});

test('the devices that 0.3.0 saw in other rooms are known, unless their warning was open', async (t) => {
  const [server, minji, ara] = await talking(t, 'minji', 'ara', 'sora');
  const storage = memorySecrets();
  const roster = { minji: [minji.key], ara: [ara.key], sora: ['another key'] };
  await storage.write([['jun/secret/01KB0000000000000000000001', { roster, changed: ['ara'] }]]);
  const jun = await device(t, server, 'jun', storage);
  server.join('jun');
  await sees(jun, minji);
  assert.deepEqual((await jun.status()).changed, ['ara', 'sora']);
});

test('a reply or a reaction does not follow its seq to another message', async (t) => {
  const [server, minji, jun, ara] = await talking(t, 'minji', 'jun', 'ara');
  ara.offline();
  const [one, two] = [(await minji.send('tea?')).seq, (await jun.send('a loan?')).seq];
  await jun.secrets.react(ROOM, one, '👍');
  await minji.send({ text: 'no', reply: two });
  const { log } = server;
  [log[one - 1], log[two - 1]] = [
    { ...log[two - 1], seq: one },
    { ...log[one - 1], seq: two },
  ];
  ara.client.connect();
  const shown = (await ara.messages()).map(({ text, reply, reactions }) => reply ?? reactions ?? text);
  assert.deepEqual(shown, ['hello', 'a loan?', 'tea?', 'no']);
});
