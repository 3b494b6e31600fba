// Files and safety numbers, against docs/protocol.md worked out with node:crypto.

import assert from 'node:assert/strict';
import { createDecipheriv, createHash, randomBytes } from 'node:crypto';
import { test } from 'node:test';
import { decryptFile, encryptFile, FILE_BYTES_MAX } from '../../dist/esm/secret/files.js';
import { safetyNumber } from '../../dist/esm/secret/safety-number.js';

const MIB = 2 ** 20;
const SEALED = MIB + 16;
const bytesOf = async (blob) => Buffer.from(await blob.arrayBuffer());

test('a file is a header and chunks of AES-256-GCM, at least one', async () => {
  for (const [size, ivs] of [
    [0, ['0000000001']],
    [MIB, ['0000000001']],
    [MIB + 1, ['0000000000', '0000000101']],
  ]) {
    const plain = randomBytes(size);
    const { blob, key } = await encryptFile(new Blob([plain]));
    const bytes = await bytesOf(blob);
    assert.deepEqual([bytes.toString('hex', 0, 8), bytes.length], ['004d445331000000', 8 + size + 16 * ivs.length]);
    const chunks = ivs.map((iv, at) => {
      const chunk = bytes.subarray(8 + at * SEALED, 8 + (at + 1) * SEALED);
      const cipher = createDecipheriv(
        'aes-256-gcm',
        Buffer.from(key, 'base64'),
        Buffer.from(iv.padStart(24, '0'), 'hex'),
      );
      cipher.setAuthTag(chunk.subarray(-16));
      return Buffer.concat([cipher.update(chunk.subarray(0, -16)), cipher.final()]);
    });
    assert.ok(Buffer.concat(chunks).equals(plain));
    assert.ok((await bytesOf(await decryptFile(blob, key))).equals(plain));
  }
});

test('a file that is cut, extended or reordered, or has another key, is refused', async () => {
  const file = new Blob([randomBytes(2 * MIB + 5)]);
  const [{ blob, key }, other] = [await encryptFile(file), await encryptFile(file)];
  const header = blob.slice(0, 8);
  const [a, b, c] = [0, 1, 2].map((at) => blob.slice(8 + at * SEALED, 8 + (at + 1) * SEALED));
  for (const parts of [[], [header], [header, a, b], [header, b, a, c], [blob, 'x'], ['12345678', a, b, c]])
    await assert.rejects(decryptFile(new Blob(parts), key), { name: 'bad_file' });
  for (const wrong of [other.key, '', '%', randomBytes(16).toString('base64')])
    await assert.rejects(decryptFile(blob, wrong), { name: 'bad_file' });
});

test('a file above the limit is refused before it is read', async () => {
  await assert.rejects(encryptFile({ size: FILE_BYTES_MAX + 1 }), { name: 'too_large', message: /104857600/ });
  await assert.rejects(decryptFile({ size: 2 * FILE_BYTES_MAX }, ''), { name: 'too_large' });
});

test('the safety number is of the sorted devices, and changes with each', async () => {
  const hash = createHash('sha512').update('jun a\njun b\nminji c\n').digest();
  const groups = Array.from({ length: 12 }, (_, at) => `${hash.readUIntBE(at * 5, 5) % 100_000}`.padStart(5, '0'));
  assert.equal(await safetyNumber({ minji: ['c'], jun: ['b', 'a'] }), groups.join(' '));
  assert.notEqual(await safetyNumber({ minji: ['c', 'b'], jun: ['a'] }), groups.join(' '));
});
