// Groups of devices without a server, for the tests of MLS.

import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { correctedMls } from '../../scripts/mls-plugin.mjs';

export const ROOM = '01ARZ3NDEKTSV4RRFFQ69G5FAV';
const INTERNALS = ['clientState', 'createCommit', 'keyPackage', 'keySchedule', 'message', 'privateMessage', 'treeHash'];

/** `mls.ts` and what tests need of ts-mls, `corrected` or `published`. `cs` is the cipher suite. */
export async function library(kind, moreInternals = []) {
  const folder = await mkdtemp(path.join(tmpdir(), 'madang-mls-'));
  const outfile = path.join(folder, 'mls.mjs');
  const contents = [
    "export * from '../../src/secret/mls.ts';",
    "export * from 'ts-mls/crypto/ciphersuite.js';",
    "export * from 'ts-mls/crypto/getCiphersuiteImpl.js';",
    ...[...INTERNALS, ...moreInternals].map((name) => `export * from 'ts-mls/${name}.js';`),
  ].join('\n');
  await build({
    stdin: { contents, resolveDir: fileURLToPath(new URL('.', import.meta.url)) },
    outfile,
    bundle: true,
    format: 'esm',
    plugins: kind === 'corrected' ? [correctedMls] : [],
    external: ['crypto'],
  });
  const all = await import(pathToFileURL(outfile).href).finally(() => rm(folder, { recursive: true }));
  const cs = await all.getCiphersuiteImpl(all.getCiphersuiteFromName('MLS_128_DHKEMX25519_AES128GCM_SHA256_Ed25519'));
  return { ...all, cs };
}

/** A device with one key package. */
export async function deviceOf(mls, user, kind = 'once') {
  const me = await mls.newIdentity(user);
  const own = await mls.newPackage(me, kind);
  return { me, own, claimed: { user, key: me.key, package: own.package } };
}

/** Devices of these users, all in one group, each with its `group`. */
export async function groupOf(mls, users) {
  const [first, ...others] = await Promise.all(users.map((user) => deviceOf(mls, user)));
  first.group = (await mls.newGroup(first.me, ROOM)).group;
  return (await change(mls, [first], first, { add: others })).members;
}

/** `by` commits, and all follow. Resolves with the members afterwards, the commit and the welcome. */
export async function change(mls, members, by, { add = [], remove = [] } = {}) {
  const gone = {};
  for (const { me } of remove) gone[me.user] = [...(gone[me.user] ?? []), me.key];
  const claimed = add.map((device) => device.claimed);
  const { group, commit, welcome } = await mls.makeCommit(by.group, claimed, gone);
  const staying = members.filter((device) => !remove.includes(device));
  for (const device of staying) {
    const next = device === by ? { group, by: by.me.user } : await mls.applyCommit(device.group, commit);
    assert.equal(next.by, by.me.user);
    device.group = next.group;
  }
  for (const device of add) device.group = (await mls.join(device.me, ROOM, welcome, [device.own])).group;
  return { members: [...staying, ...add], commit, welcome };
}

/** Random adds, removals and empty commits among up to nine devices. Yields after each. */
export async function* churn(mls, random, steps) {
  let members = await groupOf(mls, ['u0', 'u1', 'u2', 'u3', 'u4']);
  for (let step = 0; step < steps; step += 1) {
    const by = members[random(members.length)];
    const remove = random(2) === 0 ? members.filter((device) => device !== by && random(4) === 0) : [];
    const users = [`a${step}`, `b${step}`].slice(0, Math.min(random(3), 9 - members.length));
    const add = await Promise.all(users.map((user) => deviceOf(mls, user)));
    const changed = await change(mls, members, by, { add, remove });
    members = changed.members;
    yield { ...changed, by, remove };
  }
}
