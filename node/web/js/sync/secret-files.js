// @ts-check
// The addresses of files that stay in memory, as blob URLs: those of secret rooms, and all that a shared computer shows.

import { avoidsDisk } from '../database.js';
import { MadangError } from '../sdk.js';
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

/** A download that fails for the moment is tried this often while there is a connection. */
const TRIES = 3;
const RETRY_MS = 1_000;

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

  /** @type {(key: string, loading: Promise<Blob | null>) => Promise<string | null>} */
  async function load(key, loading) {
    const blob = await loading.catch(() => null);
    const entry = kept.get(key);
    if (blob === null) forget(key);
    if (blob === null || entry === undefined) return null;
    entry.url ??= URL.createObjectURL(blob);
    entry.bytes = blob.size;
    let total = [...kept.values()].reduce((sum, { bytes = 0 }) => sum + bytes, 0);
    for (const [other, { bytes }] of kept) {
      if (total <= KEPT_BYTES_MAX || other === key || bytes === undefined) continue;
      total -= bytes;
      forget(other);
    }
    return entry.url;
  }

  /** @type {(key: string, message: Pick<Kept, 'room' | 'seq'>, get: () => Promise<Blob | null>) => Kept} */
  function keep(key, { room, seq }, get) {
    const entry = kept.get(key) ?? { room, seq, address: load(key, get()) };
    kept.set(key, entry);
    return entry;
  }

  /** @param {Encrypted} encrypted Without a connection it waits, as the address of a plain file does. */
  async function downloadWhenOnline(encrypted) {
    const isOnline = () => store.state.connection.state === 'online';
    for (let failures = 0; ;) {
      try {
        return await download(encrypted.room, encrypted.file);
      } catch (error) {
        if (!(error instanceof MadangError && error.temporary) || (isOnline() && ++failures >= TRIES)) throw error;
        do await new Promise((done) => setTimeout(done, Math.max(RETRY_MS, error.retryAfterMs)));
        while (!isOnline() && kept.has(keyOf(encrypted)));
        if (!kept.has(keyOf(encrypted))) throw error;
      }
    }
  }

  /** @param {Encrypted} encrypted */
  function find(encrypted) {
    const get = async () => new Blob([await downloadWhenOnline(encrypted)], { type: shownAs(encrypted.file).mime });
    return keep(keyOf(encrypted), encrypted, get).address;
  }

  /** @param {string} address What an element loads by itself gets into the browser's cache, with its file name. */
  function sourceOf(address) {
    if (!avoidsDisk() || address.startsWith('blob:')) return address;
    const get = () => fetch(address, { cache: 'no-store' }).then((response) => (response.ok ? response.blob() : null));
    const entry = keep(address, { room: '', seq: 0 }, get);
    return entry.url ?? entry.address;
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
    sourceOf,
    peek: (/** @type {Content} */ content) =>
      content.encrypted ? (kept.get(keyOf(content.encrypted))?.url ?? null) : addresses.peek(content),
    find: (room, /** @type {Content} */ content) =>
      content.encrypted ? find(content.encrypted) : addresses.find(room, content),
    renew: (room, /** @type {Content} */ content) =>
      content.encrypted ? find(content.encrypted) : addresses.renew(room, content),
  };
}
