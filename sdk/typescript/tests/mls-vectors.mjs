// The MLS working group's vectors for the parts of ts-mls that scripts/mls-plugin.mjs corrects, in cipher suite 1.
// MADANG_MLS_VECTORS is the folder `test-vectors` of https://github.com/mlswg/mls-implementations, which describes them.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { test } from 'node:test';
import { library } from './unit/mls-groups.mjs';

const { MADANG_MLS_VECTORS } = process.env;
assert.ok(MADANG_MLS_VECTORS, 'set MADANG_MLS_VECTORS to the folder of the vectors');
const PARTS = ['clientConfig', 'pathSecrets', 'privateKeyPath', 'processMessages', 'ratchetTree', 'updatePath'];
const mls = await library('corrected', PARTS);
const { cs } = mls;

const bytes = (text) => new Uint8Array(Buffer.from(text, 'hex'));
const hex = (array) => Buffer.from(array).toString('hex');
const treeOf = (text) => mls.decodeRatchetTree(bytes(text), 0)[0];
const messageOf = (text) => mls.decodeMlsMessage(bytes(text), 0)[0];
const contextOf = ({ group_id }) => ({
  version: 'mls10',
  cipherSuite: cs.name,
  groupId: bytes(group_id),
  extensions: [],
});

function vectors(name, check) {
  test(`the corrected library passes ${name}`, async (t) => {
    const all = JSON.parse(await readFile(path.join(MADANG_MLS_VECTORS, `${name}.json`), 'utf8'));
    const ofSuite = all.filter(({ cipher_suite }) => cipher_suite === 1);
    assert.notEqual(ofSuite.length, 0);
    for (const [at, vector] of ofSuite.entries()) await t.test(`vector ${at}`, () => check(vector));
  });
}

vectors('tree-validation', async (vector) => {
  const tree = treeOf(vector.tree);
  for (const [node, hash] of vector.tree_hashes.entries()) {
    assert.equal(hex(await mls.treeHash(tree, node, cs.hash)), hash);
    assert.deepEqual(mls.resolution(tree, node), vector.resolutions[node]);
  }
  const { lifetimeConfig, authService } = mls.defaultClientConfig;
  const hash = await mls.treeHashRoot(tree, cs.hash);
  assert.ifError(await mls.validateRatchetTree(tree, contextOf(vector), lifetimeConfig, authService, hash, cs));
});

vectors('treekem', async (vector) => {
  for (const { sender, update_path, path_secrets, commit_secret, tree_hash_after } of vector.update_paths) {
    const [update] = mls.decodeUpdatePath(bytes(update_path), 0);
    const tree = await mls.applyUpdatePath(treeOf(vector.ratchet_tree), sender, update, cs.hash);
    const treeHash = await mls.treeHashRoot(tree, cs.hash);
    assert.equal(hex(treeHash), tree_hash_after);
    const confirmedTranscriptHash = bytes(vector.confirmed_transcript_hash);
    const context = { ...contextOf(vector), epoch: BigInt(vector.epoch), treeHash, confirmedTranscriptHash };
    for (const leaf of vector.leaves_private.filter(({ index }) => index !== sender)) {
      const secrets = Object.fromEntries(leaf.path_secrets.map(({ node, path_secret }) => [node, bytes(path_secret)]));
      const keys = mls.updateLeafKey(await mls.toPrivateKeyPath(secrets, leaf.index, cs), bytes(leaf.encryption_priv));
      const { nodeIndex, pathSecret } = await mls.applyUpdatePathSecret(tree, keys, sender, context, update, [], cs);
      assert.equal(hex(pathSecret), path_secrets[leaf.index]);
      assert.equal(hex(await mls.getCommitSecret(tree, nodeIndex, pathSecret, cs.kdf)), commit_secret);
    }
  }
});

for (const scenario of ['welcome', 'handling-commit', 'random'])
  vectors(`passive-client-${scenario}`, async (vector) => {
    const external = vector.external_psks.map(({ psk_id, psk }) => [
      Buffer.from(psk_id, 'hex').toString('base64'),
      bytes(psk),
    ]);
    const psks = (state) => mls.makePskIndex(state, Object.fromEntries(external));
    const keys = {
      initPrivateKey: bytes(vector.init_priv),
      hpkePrivateKey: bytes(vector.encryption_priv),
      signaturePrivateKey: bytes(vector.signature_priv),
    };
    const [{ welcome }, { keyPackage }] = [vector.welcome, vector.key_package].map(messageOf);
    const tree = vector.ratchet_tree ? treeOf(vector.ratchet_tree) : undefined;
    let state = await mls.joinGroup(welcome, keyPackage, keys, psks(), cs, tree);
    assert.equal(hex(state.keySchedule.epochAuthenticator), vector.initial_epoch_authenticator);
    for (const { proposals, commit, epoch_authenticator } of vector.epochs) {
      for (const message of [...proposals, commit].map(messageOf))
        state = (await mls.processMessage(message, state, psks(state), () => 'accept', cs)).newState;
      assert.equal(hex(state.keySchedule.epochAuthenticator), epoch_authenticator);
    }
  });
