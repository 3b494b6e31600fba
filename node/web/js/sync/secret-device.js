// @ts-check
// This browser as a device for secret rooms. The cryptography is loaded on demand, so the page starts without it.

import { token } from '../browser-storage.js';
import { isSharedComputer } from '../database.js';
import { onDemand } from '../on-demand.js';
import { MadangError } from '../sdk.js';
import { SECRET_DATABASE } from '../secret-storage.js';

/** @import { BaseClient } from '../sdk.js' */
/** @import { SecretRooms } from '../sdk-secret.js' */
/** @import { State, Store } from '../types.js' */

/** A busy page sets the device up after this time at the latest. */
const IDLE_WITHIN_MS = 1_000;
const loadSdk = /* @__PURE__ */ onDemand(() => import('../sdk-secret.js'));
const loadKeys = /* @__PURE__ */ onDemand(() => import('../sdk-keys.js'));

/** Browsers have WebCrypto and Web Locks only with https or on localhost. */
export const supportsSecretRooms = () =>
  Boolean(globalThis.crypto?.subtle && globalThis.navigator?.locks && globalThis.indexedDB);

/** @param {State} state A shared computer could become the first device, and would lose the person key with its tab. */
export const waitsToBeAsked = ({ wantsSecrets }) => isSharedComputer() && !wantsSecrets;

/** @type {(name: string, message: string) => MadangError} */
const failure = (name, message) => new MadangError({ name, message });

/**
 * @param {Store} store
 * @param {BaseClient} client
 */
export function createSecretDevice(store, client) {
  /** @type {Promise<SecretRooms> | null} */
  let opened = null;
  let session = new AbortController();
  let isPlanned = false;
  /** A new login has no stored rooms or old keys to look after, until its first connection ends. */
  let isNewLogin = token.read() === null;
  /** @type {Promise<void> | null} */
  let published = null;

  /** @param {AbortSignal} ended */
  async function load(ended) {
    if (!supportsSecretRooms()) throw failure('secret_unsupported', 'this browser lacks WebCrypto or Web Locks');
    if (waitsToBeAsked(store.state)) throw failure('secret_not_wanted', 'this shared computer is no device yet');
    const sdk = await loadSdk().catch(() => null);
    if (ended.aborted || client.state.state === 'closed') throw failure('closed', 'the session has ended');
    if (sdk === null) throw failure('secret_not_loaded', 'the code for secret rooms could not be loaded');
    const rooms = new sdk.SecretRooms(client, {
      storage: isSharedComputer() ? sdk.memorySecrets() : sdk.indexedDbSecrets(SECRET_DATABASE),
      whenHeld: 'wait',
      onePersonKey: true,
    });
    rooms.on('link', (link) => ended.aborted || store.dispatch({ type: 'secret_link_heard', link }));
    rooms.on('revealed', ({ room }) => ended.aborted || store.dispatch({ type: 'secret_history_changed', room }));
    rooms.on('status', (news) => ended.aborted || store.dispatch({ type: 'secret_status_heard', ...news }));
    rooms.on('history', ({ room }) => ended.aborted || store.dispatch({ type: 'secret_history_changed', room }));
    const own = token.read();
    rooms.on('keys_lost', () => {
      // Otherwise another tab has logged out, and erased them.
      const isCurrent = () => !ended.aborted && token.read() === own;
      if (!isCurrent()) return;
      store.dispatch({ type: 'secret_storage_changed', problem: 'lost' });
      // A device that has lost them while it was connected would wait for the next connection.
      const replace = (/** @type {MadangError} */ { name }) => {
        if (name !== 'erased' || !isCurrent()) return;
        void rooms.close();
        opened = null;
        return open();
      };
      rooms
        .ready()
        .catch(replace)
        .catch(() => {});
    });
    ended.addEventListener('abort', () => rooms.close());
    return rooms;
  }

  /** Resolves with the secret rooms of this session. The first call makes the session a device. */
  function open() {
    if (opened !== null) return opened;
    const loading = load(session.signal);
    opened = loading;
    loading.catch(() => {
      if (opened === loading) opened = null;
    });
    return loading;
  }

  /** Makes the session a device with a third of the code. @param {AbortSignal} ended */
  async function publishKeys(ended) {
    const sdk = await loadKeys();
    if (ended.aborted || client.state.state !== 'online') return;
    const records = new sdk.Records(sdk.indexedDbSecrets(SECRET_DATABASE), client.state.server.user);
    // The keys may be written after a logout has erased them.
    const erase = () => sdk.eraseKeys(records).catch(() => {});
    ended.addEventListener('abort', erase);
    await sdk
      .openDevice(client, records, client.lastUser, { onePersonKey: true })
      .finally(() => ended.removeEventListener('abort', erase));
  }

  function needsOnlyKeys() {
    const { rooms, nextRooms, roomsStatus } = store.state;
    const hasNone =
      nextRooms === null && roomsStatus === 'current' && ![...rooms.values()].some(({ secret }) => secret);
    return isNewLogin && hasNone && supportsSecretRooms() && !isSharedComputer();
  }

  /** A login becomes a device once the first screen is there, so that others can write to it while it is away. */
  function openWhenIdle() {
    isPlanned = true;
    const { signal } = session;
    const openAll = () => {
      if (!signal.aborted && client.state.state === 'online') open().catch(() => {});
    };
    const start = () => {
      isPlanned = false;
      if (signal.aborted) return;
      if (needsOnlyKeys() && client.state.state === 'online') published ??= publishKeys(signal).catch(openAll);
      else openAll();
    };
    if (typeof requestIdleCallback === 'function') requestIdleCallback(start, { timeout: IDLE_WITHIN_MS });
    else setTimeout(start, IDLE_WITHIN_MS);
  }

  store.subscribe(({ offersSecretRooms, nextRooms }, { type }) => {
    if (published !== null && (type === 'connection_lost' || type === 'session_started')) isNewLogin = false;
    if (type === 'session_started' || type === 'session_ended') {
      session.abort();
      [session, opened, isPlanned] = [new AbortController(), null, false];
    } else if (type === 'secrets_wanted') open().catch(() => {});
    else if (type === 'rooms_loaded' || type === 'room_loaded' || type === 'connection_changed')
      if (offersSecretRooms && nextRooms !== undefined && opened === null && !isPlanned) openWhenIdle();
  });

  return { open };
}
