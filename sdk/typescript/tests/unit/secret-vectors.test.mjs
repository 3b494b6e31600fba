// The vectors in docs/secret-protocol.md. All but the key package were computed with node:crypto, without the SDK.

import assert from 'node:assert/strict';
import { createPrivateKey, verify } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { parsePart } from '../../dist/esm/secret/archive.js';
import { decryptArchive } from '../../dist/esm/secret/archive-file.js';
import { decryptFile, hashOfFile } from '../../dist/esm/secret/files.js';
import { commitmentOf, linkCode } from '../../dist/esm/secret/link-code.js';
import * as mls from '../../dist/esm/secret/mls.js';
import { parsePayload } from '../../dist/esm/secret/payload.js';
import { safetyNumber } from '../../dist/esm/secret/safety-number.js';

const page = await readFile(new URL('../../../../docs/secret-protocol.md', import.meta.url), 'utf8');
const blockUnder = (heading) => page.split(`\n## ${heading}\n`)[1].split(/^```.*\n/m)[1];
const vectors = JSON.parse(blockUnder('Vectors'));
const bytes = (base64) => Buffer.from(base64, 'base64');

test('the certificate of the specification is made, and found in its key package', async () => {
  const { person, device, signed_hex, signature, proposals_hex, key_package } = vectors.certificate;
  const certificate = await mls.certify(person, device);
  assert.deepEqual(certificate, { person: person.key, signature });
  const key = createPrivateKey({ key: bytes(person.privateKey), format: 'der', type: 'pkcs8' });
  assert.ok(verify(null, Buffer.from(signed_hex, 'hex'), key, bytes(signature)));
  const values = mls.certificateValues(certificate).map((value) => value.toString(16));
  assert.equal(values.join(''), proposals_hex);

  const alone = (await mls.newGroup(await mls.newIdentity('jun'), vectors.link.room)).group;
  const { group } = await mls.makeCommit(alone, await mls.usable(alone, [{ ...device, package: key_package }]), {});
  assert.deepEqual(await mls.signersOf(group), { [device.key]: person.key });
  assert.deepEqual(mls.outdatedOf(group), []);
});

test('the safety number and the code of a link are those of the specification', async () => {
  const { safety_number, link } = vectors;
  assert.equal(await safetyNumber(safety_number.people), safety_number.number);
  assert.equal(await commitmentOf(link.known.nonce), link.hash);
  assert.equal(await linkCode(link.user, link.room, link.known, link.new), link.code);
});

test('the file and the saved history of the specification are read', async () => {
  const { file, saved_history: saved } = vectors;
  const plain = await decryptFile(new Blob([bytes(file.encrypted)]), file.key);
  assert.deepEqual([await plain.text(), await hashOfFile(plain)], [file.text, file.sha256]);
  const parts = await decryptArchive(saved.user, new Blob([bytes(saved.encrypted)]), saved.passphrase.normalize('NFD'));
  assert.deepEqual(parts.flatMap(parsePart), saved.part.rooms);
});

test('each plaintext of the specification is read with all its fields', () => {
  const examples = blockUnder('Plaintext').split(/\n(?=\{)/);
  assert.equal(examples.length, 5);
  const unstamped = ({ v, about, ...fields }) => fields;
  for (const example of examples) assert.deepEqual(unstamped(parsePayload(example)), unstamped(JSON.parse(example)));
});
