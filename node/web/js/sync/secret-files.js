// @ts-check
// The addresses of files in secret rooms. They are blob URLs of what was decrypted, and are kept in memory only.

import { isRemoved } from '../state/removed.js';
import { shownAs } from '../state/secret.js';

/** @import { SecretFile } from '../sdk-secret.js' */
/** @import { Store } from '../types.js' */
/** @typedef {{ room: string, seq: number, file: SecretFile }} Encrypted */
/** @typedef {{ file: string | undefined, local: string | undefined, encrypted?: Encrypted }} Content */
/** @typedef {ReturnType<typeof import('./file-addresses.js').createFileAddresses>} Addresses */
/** @typedef {{ room: string, seq: number, address: Promise<string | null>, url?: string, bytes?: number }} Kept */

/** Beyond this the oldest files are forgotten, and downloaded again when they are shown. */
export const KEPT_BYTES_MAX = 200 * 2 ** 20;

/** @type {(encrypted: Encrypted) => string} */
const keyOf = ({ room, seq }) => `${room} ${seq}`;

/**
 * Returns `addresses` for the files of all rooms. It ends with the session.
 * @param {Store} store
 * @param {Addresses} addresses
 * @param {(room: string, file: SecretFile) => Promise<Blob>} download
 * @returns {Addresses}
 */
export function withSecretFiles(store, addresses, download) {
  /** @type {Map<string, Kept>} */
  const kept = new Map();

  /** @param {string} key */
  function forget(key) {
    const url = kept.get(key)?.url;
    if (url !== undefined) URL.revokeObjectURL(url);
    kept.delete(key);
  }

  /** @type {(key: string, encrypted: Encrypted) => Promise<string | null>} */
  async function load(key, { room, file }) {
    const blob = await download(room, file).catch(() => null);
    const entry = kept.get(key);
    if (blob === null) forget(key);
    if (blob === null || entry === undefined) return null;
    entry.url ??= URL.createObjectURL(new Blob([blob], { type: shownAs(file).mime }));
    entry.bytes = blob.size;
    let total = [...kept.values()].reduce((sum, { bytes = 0 }) => sum + bytes, 0);
    for (const [other, { bytes }] of kept) {
      if (total <= KEPT_BYTES_MAX || other === key || bytes === undefined) continue;
      total -= bytes;
      forget(other);
    }
    return entry.url;
  }

  /** @param {Encrypted} encrypted */
  function find(encrypted) {
    const key = keyOf(encrypted);
    const entry = kept.get(key) ?? { room: encrypted.room, seq: encrypted.seq, address: load(key, encrypted) };
    kept.set(key, entry);
    return entry.address;
  }

  let { removals } = store.state;
  const stop = store.subscribe((state, { type }) => {
    const isOver = type === 'session_ended';
    if (isOver || state.removals !== removals)
      for (const [key, entry] of kept) if (isOver || isRemoved(state, entry)) forget(key);
    ({ removals } = state);
    if (isOver) stop();
  });

  return {
    ...addresses,
    peek: (/** @type {Content} */ content) =>
      content.encrypted ? (kept.get(keyOf(content.encrypted))?.url ?? null) : addresses.peek(content),
    find: (room, /** @type {Content} */ content) =>
      content.encrypted ? find(content.encrypted) : addresses.find(room, content),
    renew: (room, /** @type {Content} */ content) =>
      content.encrypted ? find(content.encrypted) : addresses.renew(room, content),
  };
}
