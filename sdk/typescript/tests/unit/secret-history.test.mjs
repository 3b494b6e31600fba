// What a device has read outlives its keys, and goes only by a deletion, retention or its user's choice.

import assert from 'node:assert/strict';
import { createDecipheriv, pbkdf2Sync } from 'node:crypto';
import { test } from 'node:test';
import { MadangError } from '../../dist/esm/index.js';
import { exportPart, importPart, parsePart } from '../../dist/esm/secret/archive.js';
import { Records } from '../../dist/esm/secret/records.js';
import { memorySecrets, SecretRooms } from '../../dist/esm/secret.js';
import { seeded } from '../seeded.mjs';
import { FakeClient, lost, ROOM, refusal } from './fake-secret-server.mjs';
import { device, next, skipTime, talking, until } from './secret-people.mjs';

const PASSPHRASE = '감나무 아래 여섯 마리 고양이';
const DAY_MS = 86_400_000;
const FILE = { file: 'f1', key: 'k', type: 'image', name: 'cat.png', mime: 'image/png', bytes: 3 };

const textsOf = (messages) => messages.map(({ text, deleted }) => (deleted ? '(deleted)' : text));
const kept = async ({ secrets }, query) => textsOf((await secrets.kept.page({ room: ROOM, ...query })).events);
const checked = ({ storage, client }) =>
  until(async () => (await storage.get(`${client.user}/checked/${ROOM}`)) === true);
const gone = ({ stored }, words) => until(async () => !words.test(await stored()));

/** An instance that never connects. */
const unconnected = (user, storage) => ({ secrets: new SecretRooms(new FakeClient(null, user, user), { storage }) });

async function endSession(server, { client, secrets, storage }, fields = { name: 'unauthenticated' }) {
  client.enter({ state: 'closed', error: new MadangError({ message: '', ...fields }) });
  await storage.lock(`${client.user}/device`, async () => {});
  await secrets.close();
  server.endDevice(client.session);
}

/** Returns the function that restores it. */
function backUp(server) {
  const { log, lastSeq, commits, commitSeq, roster, at } = server;
  const copy = structuredClone({ log, lastSeq, commits, commitSeq, roster, at });
  return () => Object.assign(server, structuredClone(copy));
}

test('the history outlives a logout, a suspension, one login too many and a login at each start', async (t) => {
  let [server, minji, jun] = await talking(t, 'minji', 'jun');
  const said = ['hello'];
  const ends = [{ name: 'logged_out' }, { name: 'suspended' }, { name: 'logged_out', code: 3503 }, { name: 'closed' }];
  for (const [index, end] of ends.entries()) {
    await endSession(server, jun, end);
    assert.equal(/jun\/(identity|group|package)/.test(await jun.stored()), index > 0);
    jun = await device(t, server, `jun${index}`, jun.storage);
    said.push(`after ${index}`);
    await minji.send(said.at(-1));
    assert.deepEqual(await jun.texts(), said);
  }
  const other = unconnected('ju', jun.storage);
  assert.deepEqual([await other.secrets.kept.rooms(), await kept(other)], [[], []]);
  await assert.rejects(kept(unconnected('', jun.storage)), { name: 'closed' });
});

test('what was written to a device is read there after its session has ended, without its sender', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  jun.offline();
  const { seq } = await minji.send('at eight');
  await device(t, server, 'ara');
  server.join('ara');
  await minji.send('in the next epoch');
  await minji.secrets.edit(ROOM, seq, 'at nine');
  await minji.secrets.close();
  await endSession(server, jun);
  const again = await device(t, server, 'jun2', jun.storage);
  assert.deepEqual(await again.texts(), ['hello', 'at nine', 'in the next epoch']);
  assert.equal(again.heard.filter(({ kind }) => kind === 'message').length, 2);
  assert.notEqual(again.key, jun.key);
});

test('the keys of an ended session outlive a connection that breaks while they are used', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  jun.offline();
  await minji.send('at eight');
  await minji.secrets.close();
  await endSession(server, jun);
  next(server, 'history', () => Promise.reject(refusal('offline', { temporary: true })));
  assert.deepEqual(await (await device(t, server, 'jun2', jun.storage)).texts(), ['hello', 'at eight']);
});

test('a device of before a restore takes no deletion for a message of its own history', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  const restore = backUp(server);
  const { seq } = await minji.send('only here');
  await jun.texts();
  await minji.secrets.close();
  await endSession(server, jun);
  restore();
  assert.equal(server.append('minji', { kind: 'message', cid: 'other', text: '' }).seq, seq);
  server.append('minji', { kind: 'devices' });
  server.delete(seq);
  const again = await device(t, server, 'jun2', jun.storage);
  await checked(again);
  assert.deepEqual(textsOf(await again.secrets.kept.lost(ROOM)), ['only here']);
});

test('what a suspension has kept from being sent or acknowledged arrives once after the next login', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  const ended = new Promise((resolve) =>
    next(server, 'secret_send', async (_, carryOut) => {
      await until(async () => (await minji.stored()).includes('"behind"'));
      minji.offline();
      carryOut();
      resolve(await endSession(server, minji, { name: 'suspended' }));
      throw lost();
    }),
  );
  await Promise.allSettled([minji.send('arrived'), minji.send('behind'), ended]);
  const again = await device(t, server, 'minji2', minji.storage);
  await again.send('later');
  for (const { texts } of [again, jun]) assert.deepEqual(await texts(), ['hello', 'arrived', 'behind', 'later']);
});

test('deletion and retention between two sessions reach the history, also that of 0.3.0', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  const [first, second] = [await minji.send('a zebra'), await minji.send('a tiger')];
  await jun.texts();
  await endSession(server, jun);
  // Release 0.3.0 stored neither times nor descriptions.
  const old = (await jun.storage.list('jun/log/')).map(([key, { at_ms: _, ...record }]) => [key, record]);
  await jun.storage.write([...old, [`jun/kept/${ROOM}`, null]]);
  assert.deepEqual(await kept(jun), ['hello', 'a zebra', 'a tiger']);
  server.delete(second.seq);
  server.expire(first.seq);
  server.intercept = ({ operation, request }, carryOut) => {
    if (operation === 'history') request.limit = 1;
    return carryOut();
  };
  const again = await device(t, server, 'jun2', jun.storage);
  await checked(again);
  assert.doesNotMatch(await again.stored(), /"hello"|a tiger/);
  assert.deepEqual(await kept(again), ['a zebra', '(deleted)']);
  assert.equal((await again.secrets.kept.page({ room: ROOM })).events[0].at_ms, first.at_ms);
});

test('what a restore has lost stays on the device, whatever happens at its seqs', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  const restore = backUp(server);
  const said = Array.from({ length: 9 }, (_, index) => `lost ${index}`);
  for (const text of said) await minji.send(text);
  await jun.texts();
  const [end, undo] = [server.lastSeq, backUp(server)];
  for (const each of [minji, jun]) await endSession(server, each);
  restore();
  const sender = await device(t, server, 'minji2', minji.storage);
  const unseen = await sender.send('unseen');
  sender.offline();
  // The walk comes first, and the comparison with the log afterwards.
  const reader = await jun.storage.lock('jun/check', async () => {
    const reader = await device(t, server, 'jun2', jun.storage);
    await reader.status();
    server.delete(unseen.seq);
    sender.client.connect();
    assert.ok((await sender.send('new')).seq <= end, 'a seq is used again');
    assert.deepEqual(textsOf(await reader.messages()), ['hello', '(deleted)', 'new']);
    return reader;
  });
  for (const each of [sender, reader]) {
    await checked(each);
    assert.deepEqual(textsOf(await each.secrets.kept.lost(ROOM)), said);
    await endSession(server, each);
  }
  undo();
  const third = await device(t, server, 'jun3', jun.storage);
  await checked(third);
  assert.deepEqual(await third.texts(), ['hello', ...said]);
  assert.deepEqual(textsOf(await third.secrets.kept.lost(ROOM)), ['new']);
});

test('retention takes what a restore has lost by its age, and not by its seq', async (t) => {
  const [server, minji] = await talking(t, 'minji');
  const restore = backUp(server);
  const { at_ms } = await minji.send('young');
  await endSession(server, minji);
  restore();
  for (const _ of [1, 2]) server.expire(server.lastSeq + 1);
  server.intercept = ({ operation }, carryOut) =>
    operation === 'room' ? { ...carryOut(), retention: { days: 30_000 } } : carryOut();
  server.sessions = () => ({ sessions: [{ created_ms: 0, seen_ms: at_ms - 1 + 30_000 * DAY_MS }] });
  const again = await device(t, server, 'minji2', minji.storage);
  await checked(again);
  const { seq } = await again.send('new');
  server.expire(seq);
  assert.deepEqual([await again.texts(), textsOf(await again.secrets.kept.lost(ROOM))], [['new'], ['young']]);
  server.expire(seq + 1);
  await gone(again, /"young"/);
});

test('a room that was left keeps its history until its retention ends, by the clock of the server', async (t) => {
  const [server, , jun] = await talking(t, 'minji', 'jun');
  server.intercept = ({ operation }, carryOut) =>
    operation === 'room'
      ? { ...carryOut(), peer: undefined, title: 'Cellar', retention: { days: 30_000 } }
      : carryOut();
  server.append('minji', { kind: 'changed', retention: { days: 30_000 } });
  await until(async () => (await jun.stored()).includes('Cellar'));
  server.leave('jun');
  await gone(jun, /jun\/group/);
  assert.deepEqual(await jun.secrets.kept.rooms(), [{ room: ROOM, title: 'Cellar', days: 30_000, messages: 1 }]);
  skipTime(t, 30_000 * DAY_MS);
  assert.deepEqual(await kept(jun), []);
  const { last_resort } = server.devices.get('jun');
  server.sessions = () => ({ sessions: [{ created_ms: 0, seen_ms: 29_999 * DAY_MS }] });
  jun.client.connect();
  // That is the last step after a connect.
  await until(() => server.devices.get('jun').last_resort !== last_resort);
  assert.match(await jun.stored(), /"hello"/);
  server.sessions = () => ({ sessions: [{ created_ms: 0, seen_ms: 30_001 * DAY_MS }] });
  jun.client.connect();
  await gone(jun, /"hello"/);
});

test('a wipe, forget and the deletion of the room empty the history', async (t) => {
  const [server, minji, jun, ara, yuna] = await talking(t, 'minji', 'jun', 'ara', 'yuna');
  const wiped = { name: 'unauthenticated', reason: 'wiped' };
  await endSession(server, jun, wiped);
  const refusals = [lost(), refusal(wiped.name, wiped)];
  ara.client.request = () => Promise.reject(refusals.shift());
  await endSession(server, ara, { name: 'logged_out', code: 3502 });
  for (const each of [jun, ara]) await gone(each, /"hello"|privateKey/);
  assert.deepEqual(
    (await jun.storage.list('')).map(([key]) => key),
    ['jun/trust/people'],
  );
  await yuna.secrets.kept.forget(ROOM);
  assert.deepEqual([await kept(yuna), await kept(minji)], [[], ['hello']]);
  server.append('yuna', { kind: 'room_deleted' });
  await gone(minji, /"hello"/);
});

test('a storage that was emptied is reported, and a new login is not', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  const reports = [];
  for (const { offline } of [minji, jun]) offline();
  await jun.storage.write((await jun.storage.list('')).map(([key]) => [key, null]));
  server.endDevice('minji');
  for (const { client, secrets } of [minji, jun]) {
    secrets.on('keys_lost', ({ user }) => reports.push(user));
    client.connect();
    await secrets.ready();
  }
  assert.deepEqual(reports, ['jun']);
});

test('the history is read in pages without a connection', async (t) => {
  const [, minji] = await talking(t, 'minji');
  const [, { seq }] = await Promise.all(['a', 'b', 'c'].map((text) => minji.send(text)));
  const { secrets } = unconnected('minji', minji.storage);
  assert.deepEqual(await secrets.kept.page({ room: ROOM }), { events: await minji.messages(), more: false });
  for (const [query, ...expected] of [
    [{}, ['b', 'c'], true],
    [{ before: seq }, ['hello', 'a'], false],
    [{ around: seq }, ['a', 'b'], true],
    [{ after: 0 }, ['hello', 'a'], true],
    [{ after: seq }, ['c'], false],
  ]) {
    const { events, more } = await secrets.kept.page({ room: ROOM, limit: 2, ...query });
    assert.deepEqual([textsOf(events), more], expected, JSON.stringify(query));
  }
});

test('a saved file brings the history to a new device, with what has happened since', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  const [edited, deleted] = [await minji.send({ text: 'a zebra', file: FILE }), await minji.send('a tiger')];
  await jun.secrets.react(ROOM, edited.seq, '👍');
  await assert.rejects(jun.secrets.kept.save('eleven char'), { name: 'bad_request' });
  const file = await jun.secrets.kept.save(PASSPHRASE);

  const bytes = Buffer.from(await file.arrayBuffer());
  const key = pbkdf2Sync(PASSPHRASE, bytes.subarray(8, 24), 600_000, 32, 'sha256');
  const cipher = createDecipheriv('aes-256-gcm', key, Buffer.from('01'.padStart(24, '0'), 'hex'));
  const plain = `${cipher.setAuthTag(bytes.subarray(-16)).update(bytes.subarray(24, -16))}${cipher.final()}`;
  assert.match(plain, /^jun\n\{"v":1,.*a tiger/);
  assert.doesNotMatch(plain, /privateKey/);

  server.delete(deleted.seq);
  const phone = await device(t, server, 'jun2');
  await minji.secrets.edit(ROOM, edited.seq, 'a horse');
  await phone.texts();
  for (const [{ secrets }, blob, passphrase, name] of [
    [phone, file, 'another passphrase', 'wrong_passphrase'],
    [phone, file.slice(0, -1), PASSPHRASE, 'wrong_passphrase'],
    [phone, file.slice(0, 20), PASSPHRASE, 'bad_archive'],
    [phone, new Blob([plain]), PASSPHRASE, 'bad_archive'],
    [minji, file, PASSPHRASE, 'wrong_user'],
  ])
    await assert.rejects(secrets.kept.load(blob, passphrase), { name });
  assert.deepEqual(await phone.secrets.kept.rooms(), []);
  assert.deepEqual(await phone.secrets.kept.load(file, PASSPHRASE.normalize('NFD')), { rooms: [ROOM], messages: 3 });
  assert.deepEqual(await kept(phone), ['hello', 'a horse', '(deleted)']);
  assert.deepEqual(await phone.messages(), await jun.messages());
  await importPart(new Records(phone.storage, 'jun'), plain.split('\n')[1]);
  assert.doesNotMatch(await phone.stored(), /a zebra|a tiger/);
});

function randomArchive(random) {
  const mark = () => ({ user: 'jun', at_ms: random(1e6) });
  const text = () =>
    String.fromCodePoint(...Array.from({ length: 1 + random(9) }, () => random([40, 0x20000][random(2)])));
  const readable = (seq) => ({
    words: { text: text(), ...(random(2) && { file: { ...FILE }, reply: 1, mentions: { users: ['jun'] } }) },
    ...(random(2) && { edited: { seq: seq + 1, at_ms: 1, count: 1 }, reactions: [{ emoji: '👍', ...mark() }] }),
    ...(random(2) && { changes: [{ seq: seq + 2, user: 'jun', reaction: { emoji: '👍', on: true, count: 1 } }] }),
  });
  const message = (_, index) => ({
    ...{ seq: index + 1, cid: `c${index}`, ...mark(), ...(index === 0 && random(2) && { lost: true }) },
    ...(random(5) ? readable(index + 1) : { deleted: mark() }),
  });
  const room = (_, index) => ({
    ...{ room: `${ROOM.slice(0, -1)}${index}`, title: text(), ...(random(2) && { peer: 'jun', days: 1 + random(9) }) },
    messages: Array.from({ length: 1 + random(12) }, message),
  });
  return { v: 1, rooms: Array.from({ length: 1 + random(3) }, room) };
}

test('any archive comes through parts of any size unchanged, also in another order and twice', async () => {
  for (let seed = 0; seed < 30; seed++) {
    const random = seeded(seed);
    const archive = randomArchive(random);
    const [from, to] = [0, 1].map(() => new Records(memorySecrets(), 'minji'));
    await importPart(from, JSON.stringify(archive));
    const parts = [await exportPart(from, null, random(999))];
    while (parts[0].next !== null) parts.unshift(await exportPart(from, parts[0].next, random(999)));
    for (const { data, count } of [...parts, ...parts]) assert.equal((await importPart(to, data)).messages, count);
    assert.deepEqual(JSON.parse((await exportPart(to, null, Infinity)).data), archive, `seed ${seed}`);
  }
});

test('a damaged archive is refused whole, or gives messages that can be shown and saved again', async () => {
  const odd = [undefined, null, true, -1, 0, 1.5, 2 ** 53 - 1, '', '../trust/key', [], [null], {}];
  const placesIn = (value) =>
    typeof value === 'object' ? Object.keys(value).flatMap((name) => [[value, name], ...placesIn(value[name])]) : [];
  const outcomes = new Set();
  for (let seed = 0; seed < 300; seed++) {
    const random = seeded(seed);
    const archive = randomArchive(random);
    const places = placesIn(archive);
    const [parent, name] = places[random(random(3) ? places.length : 6)];
    parent[name] = odd[random(odd.length)];
    const data = JSON.stringify(archive).slice(0, random(10) ? undefined : random(200));
    const storage = memorySecrets();
    const records = new Records(storage, 'minji');
    const { name: refused, rooms = [] } = await importPart(records, data).catch((error) => error);
    outcomes.add(refused);
    for (const [key] of await storage.list(''))
      assert.ok(!refused && /^minji\/(log|kept)\/\w{26}/.test(key), `seed ${seed}`);
    for (const room of rooms)
      for (const { text, at_ms } of (await unconnected('minji', storage).secrets.kept.page({ room })).events)
        assert.ok(typeof text === 'string' && new Date(at_ms).toISOString(), `seed ${seed}`);
    parsePart((await exportPart(records, null, Infinity)).data);
  }
  assert.deepEqual(outcomes, new Set([undefined, 'bad_archive']));
});
