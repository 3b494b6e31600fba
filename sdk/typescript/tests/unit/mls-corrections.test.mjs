// The corrections of scripts/mls-plugin.mjs. The control is ts-mls as it is published. Sections are those of RFC 9420.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seeded } from '../seeded.mjs';
import { change, churn, deviceOf, groupOf, library } from './mls-groups.mjs';

const [corrected, published] = await Promise.all([library('corrected'), library('published')]);
const ZEROS = new Uint8Array(32);
const hex = (bytes) => Buffer.from(bytes).toString('hex');

/** Why a device that joins would refuse this tree, if the welcome had the right hash of it. */
async function objection(mls, { groupContext, clientConfig: { lifetimeConfig, authService } }, tree) {
  const hash = await mls.treeHashRoot(tree, mls.cs.hash);
  return (await mls.validateRatchetTree(tree, groupContext, lifetimeConfig, authService, hash, mls.cs))?.message;
}

/** States from a churn whose trees have unmerged leaves. */
const states = [];
for await (const { by } of churn(corrected, seeded(1), 24)) {
  const { state } = by.group;
  if (state.ratchetTree.some((node) => node?.parent?.unmergedLeaves.length > 0)) states.push(state);
}

/** The tree with each single change of a list of unmerged leaves: an entry more, less or twice, and another order. */
function* changedLists(tree) {
  for (const [at, node] of tree.entries()) {
    if (node?.nodeType !== 'parent') continue;
    const list = node.parent.unmergedLeaves;
    const leaves = Array.from({ length: (tree.length + 1) / 2 }, (_, leaf) => leaf);
    for (const unmergedLeaves of [
      ...leaves.map((leaf) => [...list, leaf].sort((a, b) => a - b)),
      ...list.map((leaf) => list.filter((other) => other !== leaf)),
      ...(list.length > 1 ? [list.toReversed()] : []),
    ])
      yield tree.with(at, { ...node, parent: { ...node.parent, unmergedLeaves } });
  }
}

test('trees that adds and removals make are taken (12.4.3.1)', async () => {
  const objections = (mls) => Promise.all(states.map((state) => objection(mls, state, state.ratchetTree)));
  assert.deepEqual((await objections(corrected)).filter(Boolean), []);
  assert.match((await objections(published)).join(), /non-blank intermediate node must list/);
});

// A parent's list follows from the rest of the tree, so the RFC refuses every such change.
test('no tree with a changed list of unmerged leaves is taken (7.1, 7.9.2, 12.4.3.1)', async () => {
  const objections = new Set();
  for (const state of states.filter((_, at) => at % 4 === 0))
    for (const tree of changedLists(state.ratchetTree)) objections.add(await objection(corrected, state, tree));
  assert.deepEqual([...objections].sort(), [
    'Unable to verify parent hash',
    'Unmerged leaf did not represent a non-blank descendant leaf node',
    'Unmerged leaves are not sorted, or not in the tree',
    'non-blank intermediate node must list leaf node in its unmerged_leaves',
  ]);
});

test('a leaf below a parent that the parent does not know of is refused (7.9.2)', async () => {
  const members = await groupOf(corrected, ['a', 'b', 'c', 'd']);
  const [a, b] = members;
  await change(corrected, members, a, { remove: [b] });
  const { state } = a.group;
  assert.equal(state.ratchetTree[2], undefined);
  const { leafNode } = corrected.decodeMlsMessage(Buffer.from(b.own.package, 'base64'), 0)[0].keyPackage;
  const tree = state.ratchetTree.with(2, { nodeType: 'leaf', leaf: leafNode });
  assert.equal(await objection(corrected, state, tree), 'Unable to verify parent hash');
  assert.equal(await objection(published, state, tree), undefined);
});

test('an unmerged leaf outside the tree, and a tree wider than any room, are refused', async () => {
  const [state] = states;
  const at = state.ratchetTree.findIndex((node) => node?.nodeType === 'parent');
  const outside = { nodeType: 'parent', parent: { ...state.ratchetTree[at].parent, unmergedLeaves: [1000] } };
  assert.match(await objection(corrected, state, state.ratchetTree.with(at, outside)), /not in the tree/);
  const wide = Array.from({ length: 4095 }, (_, index) => state.ratchetTree[index]);
  assert.match(await objection(corrected, state, wide), /more than 2047 nodes/);
});

/** Whether this commit secret leads from one state to the next. All else that it takes is known to each old member. */
async function leadsTo({ cs, initializeEpoch }, before, commitSecret, after) {
  const next = await initializeEpoch(before.keySchedule.initSecret, commitSecret, after.groupContext, ZEROS, cs.kdf);
  return hex(next.keySchedule.initSecret) === hex(after.keySchedule.initSecret);
}

test('the last other member cannot derive the epoch after its removal (12.4.1)', async () => {
  async function follows(mls) {
    const [a, b] = await groupOf(mls, ['a', 'b']);
    await change(mls, [a, b], a, { remove: [b] });
    return leadsTo(mls, b.group.state, ZEROS, a.group.state);
  }
  assert.deepEqual([await follows(corrected), await follows(published)], [false, true]);
});

test('below a blank root the commit secret is one step from the last path secret (7.4, 12.4.2)', async () => {
  async function stepsOf(mls) {
    const [a, b, c, d] = await groupOf(mls, ['a', 'b', 'c', 'd']);
    await change(corrected, [a, b, c, d], c, { remove: [a, b] });
    const { state } = c.group;
    let secret = new Uint8Array(32).fill(7);
    const rng = { randomBytes: () => secret.slice() };
    const { newState } = await mls.createCommit(
      { state, cipherSuite: { ...mls.cs, rng } },
      { wireAsPublicMessage: true },
    );
    // ExpandWithLabel(secret, "path", "", 32)
    const label = Uint8Array.of(0, 32, 12, ...Buffer.from('MLS 1.0 path'), 0);
    for (let steps = 0; steps < 5; steps += 1) {
      if (await leadsTo(mls, state, secret, newState)) return steps;
      secret = await mls.cs.kdf.expand(secret, label, 32);
    }
  }
  // From the leaf to the only node on its filtered direct path, and from there to the commit secret.
  assert.deepEqual([await stepsOf(corrected), await stepsOf(published)], [2, 3]);
});

// The runner fails a test that leaves a rejection unhandled.
test('two invalid Adds in a commit give one error', async () => {
  const [a] = await groupOf(corrected, ['a']);
  const devices = await Promise.all(['b', 'c'].map((user) => deviceOf(corrected, user)));
  const forged = devices.map(({ claimed }) => {
    const bytes = Buffer.from(claimed.package, 'base64');
    bytes[bytes.length - 9] ^= 1;
    return { ...claimed, package: bytes.toString('base64') };
  });
  await assert.rejects(corrected.makeCommit(a.group, forged, {}), { name: 'InvalidMls' });
  await change(corrected, [a], a, { add: devices });
});
