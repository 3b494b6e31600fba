// How `SecretRooms` keeps a room's MLS group in line with its members, whatever the others do.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Mender } from '../../dist/esm/secret/mend.js';
import { decrypt, InvalidMls, loadGroup } from '../../dist/esm/secret/mls.js';
import { FakeSecretServer, lost, ROOM, refusal } from './fake-secret-server.mjs';
import { commits, device, next, requests, skipTime, talking, unlinked, until } from './secret-people.mjs';

const isIn = async ({ status }) => (await status()).state === 'in';

test('a member who is online adds a signed device, which reads from then on, and members see it', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  const before = await minji.status();
  assert.deepEqual([before.changed, before.safetyNumber], [[], (await jun.status()).safetyNumber]);
  const statuses = [];
  minji.secrets.on('status', ({ status }) => statuses.push(status));
  const phone = await device(t, server, 'jun2');
  await until(() => isIn(phone));
  await jun.send('again');
  assert.deepEqual(await phone.texts(), ['(earlier)', 'again']);
  await until(() => statuses.at(-1)?.roster.jun.includes(phone.key));
  assert.equal(statuses.at(-1).safetyNumber, before.safetyNumber);
  const { added, removed } = minji.heard.findLast(({ kind }) => kind === 'commit');
  assert.deepEqual([added, removed, commits(server).length], [{ jun: [phone.key] }, {}, 2]);
  server.join('ara');
  await until(() => statuses.at(-1).withoutDevice.includes('ara'));
  assert.deepEqual(statuses.at(-1).changed, []);
});

test('the next sender removes a device that has lost its right, which decrypts nothing later', async (t) => {
  const [server, minji, jun, phone, ara] = await talking(t, 'minji', 'jun', 'jun2', 'ara');
  const kept = [await phone.storage.get(`jun/group/${ROOM}`), await ara.storage.get(`ara/group/${ROOM}`)];
  phone.offline();
  minji.offline();
  server.endDevice('jun2');
  server.leave('ara');
  minji.client.connect();
  await minji.send('after');
  assert.deepEqual(await jun.texts(), ['hello', 'after']);
  assert.deepEqual(server.roster, { jun: [jun.key], minji: [minji.key] });
  for (const saved of kept) await assert.rejects(decrypt(loadGroup(saved), server.log.at(-1).content.data), InvalidMls);
});

test('who joins before a send reads it, although the sender was loading an older state of the room', async (t) => {
  const [server, minji] = await talking(t, 'minji');
  const jun = await device(t, server, 'jun');
  minji.client.push = () => {};
  let sent;
  // The first is that of the connect, the second that of the room's own check.
  next(server, 'secret_room', (_, carryOut) => {
    next(server, 'secret_room', async (_, carryOut) => {
      const older = structuredClone(carryOut());
      server.join('jun');
      sent = minji.send({ text: 'welcome', cid: 'c-welcome' });
      await until(async () => (await minji.stored()).includes('c-welcome'));
      return older;
    });
    return carryOut();
  });
  minji.offline();
  minji.client.connect();
  await until(() => sent !== undefined);
  await sent;
  assert.deepEqual(await jun.texts(), ['(earlier)', 'welcome']);
});

test('a message is sent although newer ones are added during each read of the log', async (t) => {
  const [server, minji] = await talking(t, 'minji', 'jun');
  const [sends, before] = [[], requests(server, 'secret_send').length];
  server.intercept = async ({ session, operation }, carryOut) => {
    const isWaiting = requests(server, 'secret_send').length === before;
    if (session === 'minji' && operation === 'history' && isWaiting && sends.length < 10) {
      const cid = `c-newer-${sends.length}`;
      sends.push(minji.send({ text: 'newer', cid }));
      await until(async () => (await minji.stored()).includes(cid));
    }
    return carryOut();
  };
  await minji.send('first');
  await Promise.all(sends);
  assert.equal(sends.length, 1);
});

test('a message that a commit overtakes is encrypted again, under its cid', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun', 'ara');
  next(server, 'secret_send', async (_, carryOut) => {
    server.leave('ara');
    await jun.send('first');
    return carryOut();
  });
  await minji.send({ text: 'second', cid: 'c1' });
  assert.deepEqual(await jun.texts(), ['hello', 'first', 'second']);
  assert.equal(requests(server, 'secret_send').filter(({ cid }) => cid === 'c1').length, 2);
});

test('devices that all make the first commit end in one group', async (t) => {
  const server = new FakeSecretServer();
  const names = ['minji', 'jun', 'constructor'];
  const all = await Promise.all(names.map((name) => device(t, server, name)));
  for (const name of names) server.join(name);
  await Promise.all(all.map(({ send }, index) => send(names[index])));
  for (const { texts } of all) assert.deepEqual((await texts()).sort(), [...names].sort());
  assert.equal(commits(server).length, 1);
});

test('a commit whose response is lost is repeated, and adopted', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun', 'ara');
  minji.client.push = () => {};
  server.leave('ara');
  next(server, 'commit', (_, carryOut) => carryOut() && Promise.reject(lost()));
  await minji.send('after');
  assert.deepEqual([await jun.texts(), commits(server).length], [['hello', 'after'], 2]);
});

const LIES = {
  'an invalid commit': (request) => {
    const bytes = Buffer.from(request.commit, 'base64');
    bytes[bytes.length - 80] ^= 1;
    request.commit = bytes.toString('base64');
  },
  'a roster that hides a leaf': (request) => delete request.roster.jun,
  'a roster that is not the tree': (request) => delete request.roster.yuna,
};

for (const [what, lie] of Object.entries(LIES))
  test(`after ${what} a restart brings everybody together`, async (t) => {
    const [server, minji, jun, ara, yuna] = await talking(t, 'minji', 'jun', 'ara', 'yuna', 'sora');
    server.leave('sora');
    next(server, 'commit', (request, carryOut) => {
      lie(request);
      minji.secrets.close();
      return carryOut();
    });
    await assert.rejects(minji.send('lie'), { name: 'closed' });
    await until(() => commits(server).length === 3);
    assert.equal(commits(server)[2].restart, true);
    await ara.send('mended');
    for (const { texts } of [jun, yuna]) assert.deepEqual(await texts(), ['hello', 'mended']);
  });

test("a sender whose epoch is not the room's restarts", async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  server.at.epoch += 1;
  await minji.send('mended');
  assert.deepEqual(await jun.texts(), ['hello', 'mended']);
});

test('an offline device reads all of its time, across commits and restarts', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun', 'ara');
  jun.offline();
  server.leave('ara');
  await minji.send('one');
  server.at.epoch += 1;
  await minji.send('two');
  jun.client.connect();
  await until(() => jun.heard.at(-1).text === 'two');
  assert.deepEqual(await jun.texts(), ['hello', 'one', 'two']);
});

test('a device whose commits have expired restarts by itself, and gets again what it has missed', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun', 'ara');
  jun.offline();
  server.leave('ara');
  server.expire((await minji.send('missed')).seq);
  jun.client.connect();
  await until(async () => (await jun.texts()).includes('missed'));
  await minji.send('read');
  assert.deepEqual([await jun.texts(), commits(server).map(({ user }) => user)], [['missed', 'read'], ['jun']]);
  assert.doesNotMatch(await jun.stored(), /"hello"/);
});

test('after a restore all are new devices, and the first sender restarts at once', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  for (const { offline } of [minji, jun]) offline();
  for (const session of ['minji', 'jun']) server.endDevice(session);
  for (const { client } of [jun, minji]) client.connect();
  await jun.secrets.ready();
  await minji.send('anew');
  assert.deepEqual(await jun.texts(), ['hello', 'anew']);
  assert.notEqual(server.devices.get('minji').key, minji.key);
});

test('a send while the device is being replaced goes from the new one', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  server.endDevice('minji');
  let sent;
  next(server, 'publish_key_packages', async () => {
    sent = minji.send('meanwhile');
    await minji.storage.lock(`minji/room/${ROOM}`, () => new Promise(setImmediate));
    throw lost();
  });
  minji.client.connect();
  await minji.secrets.ready();
  await sent;
  assert.deepEqual(await jun.texts(), ['hello', 'meanwhile']);
});

test('a new device that nobody adds restarts for its message', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  for (const { offline } of [minji, jun]) offline();
  await (await device(t, server, 'jun2')).send('alone');
  minji.client.connect();
  assert.deepEqual([await minji.texts(), (await minji.status()).changed], [['hello', 'alone'], []]);
});

test('who has closed a direct room gets the next message, although offline and without the old keys', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  server.kind = 'direct';
  server.leave('jun');
  await until(async () => !(await jun.stored()).includes('jun/group'));
  jun.offline();
  await minji.send('come back');
  jun.client.connect();
  assert.deepEqual(await jun.texts(), ['hello', 'come back']);
});

test('a member who was away while offline keeps the old messages, and reads the new ones', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  jun.offline();
  server.leave('jun');
  await minji.send('without');
  server.join('jun');
  await minji.send('with');
  jun.client.connect();
  await until(() => jun.heard.at(-1).text === 'with');
  assert.deepEqual(await jun.texts(), ['hello', '(earlier)', 'with']);
});

test('a device with a bad package, or on a shard that is down, holds no message back', async (t) => {
  const [server, minji] = await talking(t, 'minji', 'jun');
  const ara = await device(t, server, 'ara');
  server.devices.get('ara').packages.fill(server.devices.get('jun').last_resort);
  server.intercept = ({ operation }, carryOut) =>
    operation === 'claim_key_packages' ? Promise.reject(refusal('unavailable', { temporary: true })) : carryOut();
  server.join('ara');
  await minji.send('one');
  server.intercept = (_, carryOut) => carryOut();
  await minji.send('two');
  await minji.send('three');
  assert.deepEqual([commits(server).length, await isIn(ara)], [1, false]);
  const { unreached, undelivered } = await minji.status();
  assert.deepEqual([unreached, undelivered.flatMap(({ waiting }) => waiting)], [['ara'], ['ara', 'ara', 'ara']]);
  assert.ok(server.devices.get('ara').packages.length >= 30, 'each member asks once');
});

test("a sender waits for another's turn", async (t) => {
  const [server, minji] = await talking(t, 'minji');
  const jun = await device(t, server, 'jun');
  next(server, 'claim_key_packages', () =>
    Promise.reject(refusal('rate_limited', { temporary: true, retry_after_ms: 50 })),
  );
  server.join('jun');
  await minji.send('both');
  assert.deepEqual(await jun.texts(), ['(earlier)', 'both']);
});

test('a last resort adds a device, but the same welcome does not let it in twice', async (t) => {
  const [server, minji] = await talking(t, 'minji');
  const jun = await device(t, server, 'jun');
  jun.offline();
  server.devices.get('jun').packages = [];
  server.join('jun');
  await minji.send('one');
  jun.client.connect();
  assert.deepEqual(await jun.texts(), ['(earlier)', 'one']);
  await until(() => server.devices.get('jun').packages.length === 32);
  minji.offline();
  jun.secrets.close();
  await jun.storage.write([[`jun/state/${ROOM}`, null]]);
  await (await device(t, server, 'jun', jun.storage)).send('two');
  assert.equal(commits(server).at(-1).restart, true);
  assert.equal(commits(server).length, 3);
});

test('after a week a sender replaces its keys, and a device its last resort', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  const { last_resort } = server.devices.get('jun');
  skipTime(t, 7 * 24 * 3_600_000);
  await minji.send('later');
  assert.deepEqual([await jun.texts(), commits(server).length], [['hello', 'later'], 2]);
  jun.client.connect();
  await until(() => server.devices.get('jun').last_resort !== last_resort);
});

/** Each makes the device begin anew. */
const PRETENCES = {
  'a new membership': (server) => server.members.get('jun').set(server.devices.get('jun').key, 0),
  'a removal': async (server, jun) => {
    server.leave('jun');
    jun.client.connect();
    await until(async () => !(await jun.stored()).includes('jun/state'));
    server.join('jun');
  },
  'the end of the device': (server) => server.endDevice('jun'),
};

for (const [what, pretend] of Object.entries(PRETENCES))
  test(`a server cannot add a reader unseen by pretending ${what}`, async (t) => {
    const [server, minji, jun] = await talking(t, 'minji', 'jun');
    for (const { offline } of [minji, jun]) offline();
    await pretend(server, jun);
    jun.client.connect();
    await jun.secrets.ready();
    jun.offline();
    server.members.get('jun').set(server.devices.get('jun').key, 0);
    server.roster = {};
    await (await unlinked(t, server, 'minji2')).send('it is me');
    jun.client.connect();
    await until(() => jun.heard.some(({ unreadable }) => unreadable === 'unaccepted'));
    assert.ok((await jun.status()).changed.includes('minji'));
  });

test('a welcome that the server ascribes to another member is refused', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun', 'ara');
  jun.offline();
  server.at.epoch += 1;
  await minji.send('restarted');
  minji.offline();
  commits(server).at(-1).user = 'ara';
  jun.client.connect();
  assert.deepEqual(await jun.texts(), ['hello', '(failed)']);
});

test('a sender who waits to be added does not restart while others commit', async (t) => {
  let now = 0;
  t.mock.method(Date, 'now', () => now);
  const me = { user: 'jun', key: 'j' };
  const state = { pending: null, revision: null, isFailed: false };
  const client = { call: () => assert.fail('it restarts') };
  const mender = new Mender({ me, client }, { state: async () => state });
  const view = { devices: { jun: ['j'], minji: ['m'] }, roster: { minji: ['m'] }, pending: [] };
  for (; now < 20_000; now += 4_000) {
    state.commitSeq = now;
    assert.equal((await mender.mend({ ...view, commit_seq: now }, now)).is, 'wait');
  }
});
