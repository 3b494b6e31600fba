// The module of MLS as the package ships it.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { test } from 'node:test';
import * as mls from '../../dist/esm/secret/mls.js';
import { seeded } from '../seeded.mjs';
import { change, churn, deviceOf, groupOf, library, ROOM } from './mls-groups.mjs';

/** Makes what an honest client does not. */
const raw = await library('corrected');
const invalid = (promise, message = /./) => assert.rejects(promise, { name: 'InvalidMls', message });
const bytesOf = (base64) => Buffer.from(base64, 'base64');
const encoded = (message) => Buffer.from(raw.encodeMlsMessage({ version: 'mls10', ...message })).toString('base64');
const packageOf = ({ own }) => raw.decodeMlsMessage(bytesOf(own.package), 0)[0].keyPackage;

/** The same with one bit changed, cut short, with a byte more, empty, and no base64. */
function* damaged(base64) {
  const bytes = bytesOf(base64);
  for (let at = 0; at < bytes.length; at += 23) yield Buffer.from(bytes.with(at, bytes[at] ^ 1)).toString('base64');
  yield* [bytes.subarray(0, -1), Buffer.concat([bytes, Buffer.of(0)])].map((each) => each.toString('base64'));
  yield* ['', '%'];
}

async function rawCommit({ group }, options) {
  const made = await raw.createCommit(
    { state: group.state, cipherSuite: raw.cs },
    { wireAsPublicMessage: true, ...options },
  );
  return encoded(made.commit);
}

/** The device's package with other fields, rightly signed. */
async function claimedWith(device, { lifetime = packageOf(device).leafNode.lifetime, ...fields }) {
  const { credential, capabilities } = packageOf(device).leafNode;
  const keys = { signKey: bytesOf(device.me.privateKey), publicKey: bytesOf(device.me.key) };
  const { publicPackage } = await raw.generateKeyPackageWithKey(credential, capabilities, lifetime, [], keys, raw.cs);
  const keyPackage = await raw.signKeyPackage({ ...publicPackage, ...fields }, keys.signKey, raw.cs.signature);
  return { ...device.claimed, package: encoded({ wireformat: 'mls_key_package', keyPackage }) };
}

test('under random adds and removals all members read each other, and a removed device reads nothing', async () => {
  for await (const { members, by, remove, commit } of churn(mls, seeded(2), 16)) {
    const roster = Object.fromEntries(members.map(({ me }) => [me.user, [me.key]]));
    const { group, data } = await mls.encrypt(by.group, '안녕');
    by.group = group;
    for (const device of members.filter((other) => other !== by)) {
      const read = await mls.decrypt(mls.loadGroup(mls.saveGroup(device.group)), data);
      assert.deepEqual([read.plain, read.by, mls.rosterOf(read.group)], ['안녕', by.me.user, roster]);
      const { privatePath, ratchetTree, historicalReceiverData } = device.group.state;
      assert.ok(Object.keys(privatePath.privateKeys).every((node) => ratchetTree[node] !== undefined));
      assert.equal(historicalReceiverData.size, 0);
    }
    for (const device of remove) {
      await invalid(mls.applyCommit(device.group, commit), /removes this device/);
      await invalid(mls.decrypt(device.group, data));
    }
  }
});

test('a message is decrypted once, and neither a skipped one nor one of a past epoch later', async () => {
  const [a, b] = await groupOf(mls, ['a', 'b']);
  const first = await mls.encrypt(a.group, '1');
  const second = await mls.encrypt(first.group, '2');
  const { group } = await mls.decrypt(b.group, second.data);
  for (const { data } of [first, second]) await invalid(mls.decrypt(group, data), /in the past/);
  await change(mls, [a, b], a);
  await invalid(mls.decrypt(b.group, first.data), /another epoch/);
});

test('no function changes the group that it is given, and a welcome always gives the same state', async () => {
  const [a, b] = await groupOf(mls, ['a', 'b']);
  const before = [a, b].map(({ group }) => mls.saveGroup(group));
  const c = await deviceOf(mls, 'c', 'last_resort');
  await mls.decrypt(b.group, (await mls.encrypt(a.group, 'text')).data);
  await mls.applyCommit(b.group, (await mls.makeCommit(a.group, [], {})).commit);
  assert.deepEqual([mls.saveGroup(a.group), mls.saveGroup(b.group)], before);
  const { welcome } = await mls.makeCommit(a.group, [c.claimed], { b: [b.me.key] });
  const [one, again] = await Promise.all([1, 2].map(() => mls.join(c.me, ROOM, welcome, [a.own, c.own])));
  assert.deepEqual([one.used, mls.saveGroup(one.group)], [c.own.ref, mls.saveGroup(again.group)]);
});

test('damaged messages, commits and welcomes are invalid, and so are those of another group or room', async () => {
  const [a, b] = await groupOf(mls, ['a', 'b']);
  const [stranger, c] = [(await groupOf(mls, ['a', 'b']))[1], await deviceOf(mls, 'c')];
  const { data } = await mls.encrypt(a.group, 'text');
  const { commit, welcome } = await mls.makeCommit(a.group, [c.claimed], {});
  for (const each of [...damaged(data), commit]) await invalid(mls.decrypt(b.group, each));
  for (const each of [...damaged(commit), data]) await invalid(mls.applyCommit(b.group, each));
  for (const each of damaged(welcome)) await invalid(mls.join(c.me, ROOM, each, [c.own]));
  await invalid(mls.decrypt(stranger.group, data), /another group/);
  await invalid(mls.applyCommit(stranger.group, commit), /another group/);
  await invalid(mls.join(c.me, ROOM.replace('0', '1'), welcome, [c.own]), /another room/);
  await invalid(mls.join(c.me, ROOM, welcome, [b.own]), /no key package/);
});

test("a member's commit outside the profile is invalid", async () => {
  const [a, b] = await groupOf(mls, ['a', 'b']);
  const expiring = await claimedWith(await deviceOf(mls, 'c'), { lifetime: { notBefore: 0n, notAfter: 2n ** 40n } });
  const add = { proposalType: 'add', add: { keyPackage: packageOf({ own: expiring }) } };
  const extend = { proposalType: 'group_context_extensions', groupContextExtensions: { extensions: [] } };
  for (const [options, why] of [
    [{ extraProposals: [add] }, /can expire/],
    [{ extraProposals: [extend] }, /other than Add and Remove/],
    [{ authenticatedData: Uint8Array.of(1) }, /authenticated data/],
    [{ wireAsPublicMessage: false }, /no mls_public_message/],
  ])
    await invalid(mls.applyCommit(b.group, await rawCommit(a, options)), why);
  a.group.state.ratchetTree[0].leaf.credential.identity = Buffer.from('b');
  await invalid(mls.applyCommit(b.group, await rawCommit(a, {})), /changes its sender/);
});

test('packages that would spoil a commit are not usable', async () => {
  const [a, b] = await groupOf(mls, ['a', 'b']);
  const [c, d] = [await deviceOf(mls, 'c'), await deviceOf(mls, 'd', 'last_resort')];
  const bad = [
    b.claimed,
    { ...c.claimed, user: 'd' },
    { ...c.claimed, key: d.me.key },
    ...[...damaged(c.claimed.package)].map((each) => ({ ...c.claimed, package: each })),
    await claimedWith(c, { lifetime: { notBefore: 0n, notAfter: 2n ** 40n } }),
    await claimedWith(c, { initKey: new Uint8Array(32) }),
    await claimedWith(c, { initKey: new Uint8Array(31).fill(9) }),
    await claimedWith(c, { extensions: [{ extensionType: 0xff00, extensionData: new Uint8Array() }] }),
  ];
  assert.deepEqual(await mls.usable(a.group, [...bad, c.claimed, d.claimed, c.claimed]), [c.claimed, d.claimed]);
  await change(mls, [a, b], a, { add: [c, d] });
});

test('both builds have ts-mls and its licence inside, and its types nowhere', async () => {
  for (const format of ['esm', 'cjs']) {
    const read = (ending) => readFile(new URL(`../../dist/${format}/secret/mls.${ending}`, import.meta.url), 'utf8');
    assert.match(await read('js'), /^\/\*! Contains these packages[^*]+MIT License/);
    assert.doesNotMatch(await read('js'), /(from |import\(|require\()["']/);
    assert.doesNotMatch(await read('d.ts'), /ts-mls\//);
  }
  await groupOf(createRequire(import.meta.url)('../../dist/cjs/secret/mls.js'), ['a', 'b']);
});

test('a leaf with an extension is added only once no leaf is of profile 1, which a path renews', async () => {
  const ofProfile = async (user, listed, inLeaf) => {
    const device = await deviceOf(mls, user);
    const { credential, capabilities, lifetime } = packageOf(device).leafNode;
    const keys = { signKey: bytesOf(device.me.privateKey), publicKey: bytesOf(device.me.key) };
    const can = { ...capabilities, extensions: listed };
    const made = await raw.generateKeyPackageWithKey(credential, can, lifetime, [], keys, raw.cs, inLeaf);
    const own = {
      ref: Buffer.from(await raw.makeKeyPackageRef(made.publicPackage, raw.cs.hash)).toString('base64'),
      package: encoded({ wireformat: 'mls_key_package', keyPackage: made.publicPackage }),
      secret: Buffer.concat([made.privatePackage.initPrivateKey, made.privatePackage.hpkePrivateKey]).toString(
        'base64',
      ),
    };
    return { ...device, own, claimed: { ...device.claimed, package: own.package } };
  };
  const later = (bytes) =>
    ofProfile('c', [10, 0xf002, 0xf100], [{ extensionType: 0xf100, extensionData: new Uint8Array(bytes) }]);
  const [[a], old, fitting, long] = await Promise.all([
    groupOf(mls, ['a']),
    ofProfile('b', [10]),
    later(252),
    later(253),
  ]);
  await change(mls, [a], a, { add: [old] });
  assert.deepEqual([mls.outdatedOf(a.group), await mls.usable(a.group, [fitting.claimed])], [[old.me.key], []]);
  await change(mls, [a, old], old);
  assert.deepEqual(await mls.usable(a.group, [long.claimed, fitting.claimed]), [fitting.claimed]);
  await change(mls, [a, old], a, { add: [fitting] });
});
