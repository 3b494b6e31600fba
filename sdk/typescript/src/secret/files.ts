// Files of secret rooms: a header, then chunks of AES-256-GCM under a key of the file's own (docs/secret-protocol.md).

import { fromBase64, toBase64 } from './base64.js';
import { refusal } from './errors.js';

/** A file is encrypted and decrypted in memory. */
export const FILE_BYTES_MAX = 100 * 2 ** 20;

const HEADER = Uint8Array.of(0x00, 0x4d, 0x44, 0x53, 0x31, 0x00, 0x00, 0x00);
export const CHUNK_BYTES = 2 ** 20;
export const TAG_BYTES = 16;
const KEY_BYTES = 32;

/** Rejects with `too_large` above `FILE_BYTES_MAX`. */
export async function encryptFile(file: Blob): Promise<{ blob: Blob; key: string }> {
  if (file.size > FILE_BYTES_MAX) throw tooLarge();
  const key = crypto.getRandomValues(new Uint8Array(KEY_BYTES));
  const chunks = await eachChunk('encrypt', key, file, CHUNK_BYTES);
  return { blob: new Blob([HEADER, ...chunks], { type: 'application/octet-stream' }), key: toBase64(key) };
}

/** The result has no type. Rejects with `bad_file` if the key is wrong, or a byte was changed, added or cut off. */
export async function decryptFile(blob: Blob, key: string): Promise<Blob> {
  if (blob.size > HEADER.length + (FILE_BYTES_MAX / CHUNK_BYTES) * (CHUNK_BYTES + TAG_BYTES)) throw tooLarge();
  const header = new Uint8Array(await blob.slice(0, HEADER.length).arrayBuffer());
  if (header.join() !== HEADER.join() || !/^[A-Za-z0-9+/]{43}=$/.test(key)) throw badFile();
  const chunks = await eachChunk('decrypt', fromBase64(key), blob.slice(HEADER.length), CHUNK_BYTES + TAG_BYTES).catch(
    (error: Error) => Promise.reject(error.name === 'OperationError' ? badFile() : error),
  );
  return new Blob(chunks);
}

/** Every member has a file's key and could encrypt other bytes with it, so the signed message has this hash. */
export const hashOfFile = async (plain: Blob): Promise<string> =>
  toBase64(new Uint8Array(await crypto.subtle.digest('SHA-256', await plain.arrayBuffer())));

/** An IV has the chunk's number and whether it is the last, so that chunks cannot be moved or left out. */
export async function eachChunk(
  use: 'encrypt' | 'decrypt',
  rawKey: BufferSource,
  blob: Blob,
  bytes: number,
): Promise<Blob[]> {
  const key = await crypto.subtle.importKey('raw', rawKey, 'AES-GCM', false, [use]);
  const count = Math.max(1, Math.ceil(blob.size / bytes));
  const chunks: Blob[] = [];
  for (let index = 0; index < count; index += 1) {
    const iv = new DataView(new ArrayBuffer(12));
    iv.setUint32(7, index);
    iv.setUint8(11, Number(index === count - 1));
    const chunk = await blob.slice(index * bytes, (index + 1) * bytes).arrayBuffer();
    chunks.push(new Blob([await crypto.subtle[use]({ name: 'AES-GCM', iv: iv.buffer }, key, chunk)]));
  }
  return chunks;
}

const tooLarge = () => refusal('too_large', `a file in a secret room has at most ${FILE_BYTES_MAX} bytes`);

const badFile = () => refusal('bad_file', 'the file is damaged or has another key: ask for it to be sent again');
