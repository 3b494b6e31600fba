// Linking a device, and the history that it gets: with real MLS, on a fake server.

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { RoomList } from '../../dist/esm/rooms/room-list.js';
import { flush, joinChannel, receive, say, startChannel } from '../../dist/esm/secret/link-channel.js';
import { commitmentOf, linkCode, newNonce } from '../../dist/esm/secret/link-code.js';
import { LinkStore } from '../../dist/esm/secret/link-store.js';
import { Records } from '../../dist/esm/secret/records.js';
import { eventKey } from '../../dist/esm/secret/room-store.js';
import { link, linkReaches, showCodes } from '../secret-link.mjs';
import { FakeLinkServer } from './fake-link-server.mjs';
import { FakeClient, lost, ROOM, refusal } from './fake-secret-server.mjs';
import { device, next, requests, skipTime, until } from './secret-people.mjs';

const login = (t, server, name, storage) => device(t, server, name, storage, { linked: false, whenHeld: 'wait' });
const personOf = async ({ storage }) => (await storage.get('minji/trust/key')).key;
const failure = async ({ secrets }, id) => (await linkReaches(secrets, id, 'failed')).error;
const confirm = (id, ...devices) => Promise.all(devices.map(({ secrets }) => secrets.confirmLink(id)));
const messagesOf = (server, id, role) => server.own.get(id).log.filter(({ cid }) => cid?.startsWith(`${role}-`));

/** Jun has said these texts to Minji. Then she logs in on a second device. */
async function twoDevices(t, ...texts) {
  const server = new FakeLinkServer();
  const known = await login(t, server, 'minji');
  const jun = texts.length > 0 ? await login(t, server, 'jun') : undefined;
  const seqs = [];
  if (jun) {
    for (const user of ['minji', 'jun']) server.join(user);
    for (const text of texts) seqs.push((await jun.send(text)).seq);
    assert.deepEqual(await known.texts(), texts);
  }
  return { server, known, jun, seqs, added: await login(t, server, 'minji2') };
}

/** Stops a device, so that the test plays its part in a link. */
async function scripted({ secrets, client, storage }, shown) {
  await secrets.close();
  const records = new Records(storage, client.user);
  const context = { client, records, me: await records.get('identity') };
  const state = (await new LinkStore(records).load(shown.id)) ?? { shown, commitSeq: 0, changes: [] };
  async function send(message) {
    await say(state, message);
    while (await flush(context, state));
  }
  return { context, state, send };
}

/** The request that `isIt` picks never returns. Resolves once it was made. */
function stall(server, isIt) {
  const before = server.intercept;
  return new Promise((resolve) => {
    server.intercept = (asked, carryOut) => {
      if (!isIt(asked)) return before(asked, carryOut);
      server.intercept = before;
      resolve();
      return new Promise(() => {});
    };
  });
}

test('a linked device gets the history and the known people, is no warning, and leaves nothing behind', async (t) => {
  const { server, known, added, jun } = await twoDevices(t, 'first words', 'second words');
  const bystander = await login(t, server, 'minji3');
  assert.deepEqual(await added.texts(), ['(earlier)', '(earlier)']);
  await known.secrets.markCompared(ROOM, (await known.status()).safetyNumber);
  const { safetyNumber } = await known.status();

  const { id, messages, signed } = await link(known.secrets, added.secrets);
  assert.deepEqual([messages, signed], [2, true]);
  assert.deepEqual(await added.texts(), ['first words', 'second words']);
  const { privateKey } = await known.storage.get('minji/trust/key');
  for (const secret of ['first words', privateKey]) assert.ok(!(await bystander.stored()).includes(secret));
  const rosters = requests(server, 'commit').flatMap(({ room, roster }) => (room === id ? roster.minji : []));
  assert.deepEqual(new Set(rosters), new Set([known.key, added.key, server.devices.get('minji2').key]));
  await until(async () => server.own.size === 0 && (await bystander.secrets.links()).length === 0);

  await bystander.secrets.close();
  server.endDevice('minji3');
  await jun.send('to both');
  assert.equal((await added.texts()).at(-1), 'to both');
  assert.ok((await added.status()).people.jun.isCompared);
  for (const each of [jun, added]) assert.equal((await each.status()).safetyNumber, safetyNumber);
  for (const { storage, secrets, heard } of [known, added]) {
    await until(async () => (await storage.list('minji/link/')).length === 0);
    assert.ok(heard.every(({ room }) => room === ROOM));
    await secrets.cancelLink(id);
    assert.deepEqual(await secrets.links(), []);
  }
});

test('the code is a hash of the user, the room, both keys and both nonces', async () => {
  const hash = createHash('sha256').update('madang link code 1\nminji\nR\nK\nN\nk\nn\n').digest();
  const code = await linkCode('minji', 'R', { key: 'K', nonce: 'k' }, { key: 'N', nonce: 'n' });
  assert.equal(Number(code.replace(' ', '')), hash.readUIntBE(0, 5) % 1_000_000);
});

test('nothing is signed unless the user confirms on both devices, and in time', async (t) => {
  const { server, known, added } = await twoDevices(t);
  for (const [agrees, refuses] of [
    [known, added],
    [added, known],
  ]) {
    const id = await showCodes(known.secrets, added.secrets);
    const room = server.own.get(id);
    const since = server.requests.length;
    await confirm(id, agrees);
    await until(() => agrees === known || messagesOf(server, id, 'new').length === 2);
    // The known device has read all, and waits.
    await until(() => {
      const asked = server.requests.slice(since).filter(({ session }) => session === 'minji');
      const hasGranted = messagesOf(server, id, 'known').length > 2;
      return hasGranted || (asked.at(-1)?.operation === 'secret_room' && asked.at(-2)?.request.after === room.lastSeq);
    });
    assert.equal(messagesOf(server, id, 'known').length, 2);
    await refuses.secrets.cancelLink(id);
    assert.equal((await failure(agrees, id)).name, 'link_cancelled');
    await assert.rejects(refuses.secrets.confirmLink(id), { name: 'link_cancelled' });
  }
  const id = await showCodes(known.secrets, added.secrets);
  known.offline();
  skipTime(t, 600_000);
  await confirm(id, added).catch(() => {});
  assert.equal((await failure(added, id)).name, 'link_expired');
  assert.notEqual(await personOf(added), await personOf(known));
});

test('who plays the known device can neither choose the code, nor try again, nor skip the question', async (t) => {
  const { server, known, added } = await twoDevices(t);
  const nonce = `${'A'.repeat(43)}=`;
  const reveal = { type: 'link_reveal', nonce };
  for (const [why, cheat] of [
    [/nonce was changed/, ({ send }) => send({ ...reveal, nonce: newNonce() })],
    [/nonce is malformed/, ({ send }) => send({ ...reveal, nonce: nonce.replace('A=', 'B=') })],
    [/out of turn/, ({ send }) => send({ type: 'link_commit', hash: newNonce() })],
    [/out of turn/, ({ send }) => send(reveal).then(() => send({ type: 'link_grant', data: '', more: true }))],
    [/changed the group/, ({ context, state }) => startChannel(context, state).then(() => flush(context, state))],
  ]) {
    const { id } = await added.secrets.requestLink();
    await assert.rejects(added.secrets.confirmLink(id), { name: 'conflict' });
    const other = await scripted(known, { id, role: 'known', key: added.key });
    await startChannel(other.context, other.state);
    await other.send({ type: 'link_commit', hash: await commitmentOf(nonce) });
    await until(() => messagesOf(server, id, 'new').length === 1);
    await cheat(other);
    if (/nonce/.test(why.source)) await assert.rejects(linkReaches(added.secrets, id, 'compare'));
    const { error, code } = await linkReaches(added.secrets, id, 'failed');
    assert.deepEqual([error.name, code], ['link_broken', null]);
    assert.match(error.message, why);
    await until(() => server.own.size === 0);
  }
  assert.equal(requests(server, 'create_room').length, 5);
});

test('who plays the new device gets only a hash before its nonce, and no group by a swapped key package', async (t) => {
  const { server, known, added } = await twoDevices(t);
  const stranger = await login(t, server, 'minji3');
  const swapped = await added.secrets.requestLink();
  await linkReaches(known.secrets, swapped.id, 'requested');
  const { last_resort } = server.devices.get('minji3');
  next(server, 'claim_key_packages', () => ({
    packages: [added, stranger].map(({ key }) => ({ user: 'minji', key, package: last_resort })),
  }));
  await known.secrets.acceptLink(swapped.id);
  assert.equal((await failure(known, swapped.id)).name, 'link_broken');
  assert.deepEqual(requests(server, 'commit'), []);

  const { id } = await stranger.secrets.requestLink();
  const { context, state, send } = await scripted(stranger, { id });
  await linkReaches(known.secrets, id, 'requested');
  await known.secrets.acceptLink(id);
  await until(() => messagesOf(server, id, 'known').length === 1);
  await joinChannel(context, state, server.own.get(id).commitSeq);
  const first = await receive(Object.assign(state, { turn: 'link_commit' }), messagesOf(server, id, 'known')[0]);
  const { nonce } = await known.storage.get(`minji/link/${id}`);
  assert.deepEqual(first, {
    type: 'link_commit',
    index: 0,
    rank: 1,
    hash: createHash('sha256').update(nonce, 'base64').digest('base64'),
  });
  await send({ type: 'link_nonce', nonce: newNonce() });
  await send({ type: 'link_nonce', nonce: newNonce() });
  assert.match((await failure(known, id)).message, /out of turn/);
});

test('no unsigned device gets the history, and no signed one but that of the link', async (t) => {
  for (const linked of [false, true]) {
    const { server, known, added } = await twoDevices(t, 'old words');
    const third = await device(t, server, 'minji3', undefined, { linked });
    const id = await showCodes(known.secrets, added.secrets);
    await (await scripted(added, { id })).send({ type: 'link_confirm' });
    await confirm(id, known);
    await until(() => messagesOf(server, id, 'known').length === 3);
    const { context, state, send } = await scripted(third, { id, role: 'new', key: known.key });
    const { granted } = await known.storage.get(`minji/trust/link/${id}`);
    await startChannel(context, Object.assign(state, { commitSeq: server.own.get(id).commitSeq }));
    // The room may be deleted before the message arrives.
    await send({ type: 'link_ask', ticket: linked ? newNonce() : granted.ticket }).catch(() => {});
    await until(() => !server.own.has(id) || requests(server, 'upload').length > 0);
    assert.deepEqual(requests(server, 'upload'), []);
    assert.match((await failure(known, id)).message, linked ? /a third device has asked/ : /an unsigned device/);
  }
});

test('a link in many pieces goes on after a reload at each of its messages and files', async (t) => {
  const texts = ['one', 'two', 'three'];
  const { server, known, added } = await twoDevices(t, ...texts);
  const now = { minji: known, minji2: added };
  const limits = { file_bytes_max: 2, text_bytes_max: 800 };
  FakeClient.prototype.limits = limits;
  t.after(() => delete FakeClient.prototype.limits);
  const { id } = await added.secrets.requestLink();
  await linkReaches(known.secrets, id, 'requested');
  const seen = new Set();
  server.intercept = async ({ session, operation, request }, carryOut) => {
    const response = carryOut();
    const name = request.cid ?? request.files?.[0] ?? (operation === 'delete_room' && operation);
    if (request.room !== id || !name || seen.has(name)) return response;
    seen.add(name);
    const { secrets, storage, offline } = await now[session];
    offline();
    void secrets.close();
    now[session] = login(t, server, session, storage);
    throw lost();
  };
  await known.secrets.acceptLink(id).catch(() => {});
  await until(async () => {
    for (const each of Object.values(now))
      await (await each).secrets.confirmLink(id).catch(({ name }) => assert.match(name, /conflict|closed/));
    return server.own.size === 0;
  });
  for (const each of Object.values(now))
    assert.equal((await linkReaches((await each).secrets, id, 'done')).messages, 3);
  assert.deepEqual(await (await now.minji2).texts(), texts);
  assert.equal(requests(server, 'upload').length, 3);
  const sent = requests(server, 'secret_send').filter(({ room }) => room === id);
  assert.ok(sent.every(({ data }) => data.length <= limits.text_bytes_max));
  assert.equal(new Set(sent.map(({ data }) => data)).size, new Set(sent.map(({ cid }) => cid)).size);
});

test('what is deleted, edited or expires while the history is on its way is so on the new device', async (t) => {
  const { server, known, added, jun, seqs } = await twoDevices(t, 'expired words', 'deleted words', 'draft');
  const id = await showCodes(known.secrets, added.secrets);
  next(server, 'file_addresses', async (_, carryOut) => {
    server.expire(seqs[1]);
    server.delete(seqs[1]);
    await jun.secrets.edit(ROOM, seqs[2], 'final');
    await jun.send('meanwhile');
    await added.texts();
    return carryOut();
  });
  await confirm(id, known, added);
  assert.equal((await linkReaches(added.secrets, id, 'done')).messages, 3);
  assert.deepEqual(await added.texts(), ['', 'final', 'meanwhile']);
  await until(async () => !/expired words|deleted words|"draft"/.test(await added.stored()));
});

test('a year of history goes in bounded parts, each once, with two tabs on each side and a lost connection', async (t) => {
  const { server, known, added } = await twoDevices(t);
  const [left, count] = ['01KB0000000000000000000001', 365 * 40];
  const words = { text: '가'.repeat(80) };
  const year = Array.from({ length: count }, (_, at) => ({ seq: at + 1, user: 'jun', cid: `c${at}`, words }));
  await known.storage.write([
    [`minji/kept/${left}`, { title: 'left' }],
    ...year.map((each) => [`minji/${eventKey(left, each.seq)}`, each]),
  ]);
  for (const { client, storage } of [known, added]) await login(t, server, client.session, storage);
  next(server, 'file_addresses', () => {
    added.offline();
    setImmediate(() => added.client.connect());
    throw lost();
  });
  assert.equal((await link(known.secrets, added.secrets)).messages, count);
  assert.deepEqual(await added.secrets.kept.rooms(), [{ room: left, title: 'left', messages: count }]);
  const sizes = requests(server, 'upload').map(({ bytes }) => bytes.byteLength);
  assert.ok(sizes.length === 3 && Math.max(...sizes) < 2 ** 21 + 1_000, `${sizes}`);
});

test('a device stays signed if the history is refused, changed or has expired, and linking again fetches it', async (t) => {
  const { server, known, added } = await twoDevices(t, 'old words');
  const expire = ({ room }, carryOut) => {
    server.own.get(room).append('minji', { kind: 'devices' });
    server.own.get(room).expire(Infinity);
    known.offline();
    return carryOut();
  };
  for (const [upload, teller, name] of [
    [() => Promise.reject(refusal('too_large')), known, 'too_large'],
    [(request, carryOut) => carryOut(new Uint8Array(request.bytes).fill(0, 8)), added, 'bad_file'],
    [expire, added, 'link_expired'],
  ]) {
    const id = await showCodes(known.secrets, added.secrets);
    next(server, 'upload', upload);
    await confirm(id, known, added);
    assert.equal((await failure(teller, id)).name, name);
    assert.ok((await linkReaches(added.secrets, id, 'failed')).signed);
    assert.deepEqual(await added.texts(), ['(earlier)']);
  }
  known.client.connect();
  await link(known.secrets, added.secrets);
  assert.deepEqual(await added.texts(), ['old words']);
});

test('a request is made once, is answered by one device, and ends with its device', async (t) => {
  const { server, known, added } = await twoDevices(t);
  const { id } = await added.secrets.requestLink();
  assert.equal((await added.secrets.requestLink()).id, id);
  const late = await device(t, server, 'minji3');
  for (const { secrets } of [known, late]) assert.equal((await linkReaches(secrets, id, 'requested')).key, added.key);
  const hasAsked = stall(server, ({ operation }) => operation === 'commit');
  await late.secrets.acceptLink(id);
  await hasAsked;
  await late.secrets.close();
  await known.secrets.acceptLink(id);
  await linkReaches(known.secrets, id, 'compare');
  const loser = await login(t, server, 'minji3', late.storage);
  assert.match((await failure(loser, id)).message, /another device has answered/);
  await linkReaches(added.secrets, id, 'compare');

  const declined = await loser.secrets.requestLink();
  await linkReaches(added.secrets, declined.id, 'requested');
  await assert.rejects(added.secrets.acceptLink(declined.id), { name: 'conflict' });
  await added.secrets.cancelLink(declined.id);
  assert.equal((await failure(loser, declined.id)).name, 'link_cancelled');

  await loser.secrets.requestLink();
  for (const { secrets } of [added, loser]) await secrets.close();
  for (const session of ['minji2', 'minji3']) server.endDevice(session);
  assert.match((await failure(known, id)).message, /has logged out/);
  await until(() => server.own.size === 0);
});

test('the list of rooms leaves out the room of a link, but no group of that name', () => {
  const own = { secret: true, title: 'madang:link', topic: newNonce(), members: 1, my: { role: 'owner' } };
  const rooms = new RoomList(() => {});
  rooms.put({ ...own, room: 'link' });
  rooms.put({ ...own, room: 'group', members: 2 });
  assert.deepEqual(
    rooms.list().map(({ room }) => room),
    ['group'],
  );
});
