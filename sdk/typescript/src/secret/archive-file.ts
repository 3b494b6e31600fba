// An archive under a passphrase: a header, a salt, and chunks as in the files of secret rooms (files.ts). The key is from
// PBKDF2, the one hash for passwords that WebCrypto has. The plaintext is a line with the user id, and a line for each part.

import { badArchive } from './archive.js';
import { refusal } from './errors.js';
import { badField } from './fields.js';
import { CHUNK_BYTES, eachChunk, TAG_BYTES } from './files.js';

/** `\0MDH1\0\0\0`. Other rounds or another hash need another header. */
const HEADER = Uint8Array.of(0x00, 0x4d, 0x44, 0x48, 0x31, 0x00, 0x00, 0x00);
const SALT_BYTES = 16;
const ROUNDS = 600_000;
/** Whoever has the file can guess without a limit. */
const PASSPHRASE_CHARS_MIN = 12;
/** It is read in memory. */
const FILE_BYTES_MAX = 400 * 2 ** 20;

export async function encryptArchive(user: string, parts: string[], passphrase: string): Promise<Blob> {
  if (typeof passphrase !== 'string' || [...passphrase.normalize()].length < PASSPHRASE_CHARS_MIN)
    throw badField('passphrase', `expected at least ${PASSPHRASE_CHARS_MIN} characters`);
  const salt = crypto.getRandomValues(new Uint8Array(SALT_BYTES));
  const plain = new Blob([user, ...parts.flatMap((part) => ['\n', part])]);
  const chunks = await eachChunk('encrypt', await keyOf(passphrase, salt), plain, CHUNK_BYTES);
  return withinLimit(new Blob([HEADER, salt, ...chunks], { type: 'application/octet-stream' }));
}

/** Resolves with the parts. */
export async function decryptArchive(user: string, file: Blob, passphrase: string): Promise<string[]> {
  if (typeof file?.arrayBuffer !== 'function') throw badField('file', 'expected a Blob');
  if (typeof passphrase !== 'string') throw badField('passphrase', 'expected a text');
  const head = new Uint8Array(await file.slice(0, HEADER.length + SALT_BYTES).arrayBuffer());
  if (head.slice(0, -SALT_BYTES).join() !== HEADER.join())
    throw badArchive('this file is no saved history, or one of a later release');
  const body = withinLimit(file).slice(head.length);
  const key = await keyOf(passphrase, head.slice(-SALT_BYTES));
  const chunks = await eachChunk('decrypt', key, body, CHUNK_BYTES + TAG_BYTES).catch((error: Error) => {
    if (error.name !== 'OperationError') throw error;
    throw refusal('wrong_passphrase', 'the passphrase is wrong, or the file is damaged');
  });
  const [owner, ...parts] = (await new Blob(chunks).text()).split('\n');
  if (owner !== user) throw refusal('wrong_user', 'another user has saved this history: log in as that user');
  return parts;
}

/** Keyboards differ in how they compose Korean syllables and accents. */
async function keyOf(passphrase: string, salt: BufferSource): Promise<ArrayBuffer> {
  const bytes = new TextEncoder().encode(passphrase.normalize());
  const key = await crypto.subtle.importKey('raw', bytes, 'PBKDF2', false, ['deriveBits']);
  return crypto.subtle.deriveBits({ name: 'PBKDF2', hash: 'SHA-256', salt, iterations: ROUNDS }, key, 256);
}

function withinLimit(file: Blob): Blob {
  if (file.size <= FILE_BYTES_MAX) return file;
  throw refusal('too_large', `a saved history has at most ${FILE_BYTES_MAX} bytes`);
}
