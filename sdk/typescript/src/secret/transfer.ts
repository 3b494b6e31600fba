// Uploads and downloads the encrypted files of secret rooms.

import type { BaseClient } from '../base-client.js';
import { request } from '../connection/http.js';
import { MadangError } from '../errors.js';
import { errorOf } from './errors.js';
import { checkFile } from './fields.js';
import { decryptFile, encryptFile } from './files.js';
import type { SecretFile, SecretUploadOptions } from './types.js';

const BYTES = 'application/octet-stream';
const PICTURE = /^image\/(png|jpeg|gif|webp|avif)$/;
const SOUND = /^audio\/(aac|flac|mp4|mpeg|ogg|wav|webm)(; ?codecs=[\w.]+)?$/;
/** Enough for the largest file at 60 kB a second. */
const DOWNLOAD_MS = 1_800_000;

export async function upload(
  client: BaseClient,
  room: string,
  plain: Blob,
  options: SecretUploadOptions,
): Promise<SecretFile> {
  const { name = (plain as { name?: string }).name ?? 'file', type = plain.type, signal, onProgress } = options;
  const { blob, key } = await encryptFile(plain);
  const { file } = await client.upload(room, blob, {
    name: 'secret',
    type: BYTES,
    ...(signal && { signal }),
    ...(onProgress && { onProgress: (bytes) => onProgress(Math.min(bytes, plain.size)) }),
  });
  return { file, key, type: PICTURE.test(type) ? 'image' : 'file', name, mime: type || BYTES, bytes: plain.size };
}

/** The blob has the sender's type only if a browser runs no script in it. */
export async function download(client: BaseClient, room: string, secret: SecretFile): Promise<Blob> {
  checkFile(secret);
  const { file, key, mime } = secret;
  const { addresses } = await client
    .call('file_addresses', { room, files: [file] })
    .catch((thrown: unknown) => Promise.reject(errorOf(thrown).name === 'not_found' ? gone(errorOf(thrown)) : thrown));
  const path = addresses[file];
  if (typeof path !== 'string') throw gone();
  const response = await request({ method: 'GET', url: client.url + path, timeoutMs: DOWNLOAD_MS });
  const plain = await decryptFile(await response.blob(), key);
  return new Blob([plain], { type: PICTURE.test(mime) || SOUND.test(mime) ? mime : BYTES });
}

const gone = ({ code = 0 } = {}) =>
  new MadangError({
    name: 'not_found',
    code,
    message: 'the room does not have this file: its message may have been deleted, or have expired',
  });
