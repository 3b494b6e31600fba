// The page's client: that of the SDK, with one connection for all tabs of the browser.

import { host } from '../host.js';
import { BaseClient, isWiped, MadangError, READS } from '../sdk.js';
import { despiteOverload } from './overload.js';

/** The close code of a session that had to make room for a newer one. */
const DEVICE_LIMIT = 3503;
const SUSPENDED = 3505;
const CALL_TIMEOUT_MS = 15_000;
/** After these the user must log in again. */
const LOGGED_OUT = new Set(['logged_out', 'unauthenticated', 'suspended']);
const HELD = 'second_factor_required';
/** A frame stores no keys. */
const NOT_OFFERED = host && { secret_rooms: false };
/** Client → what to do if the demand for a second factor comes while it is connected. */
const holds = new WeakMap();

/**
 * Connects to the node that served the page, or else to one of `knownUrls`.
 * `onLink({ state, … })` reports the state of the connection:
 * - `connecting`
 * - `online`, with the server's answer to `connect`. With `resume: 'ok'`, `onPush` has received all missed events.
 * - `waiting`, with `untilMs`
 * - `stopped`, with `code`
 * - `ended`: the session is no longer valid. `end` says why (session-end.js).
 * - `wiped`, with `user`: it may follow `ended` a moment later.
 * - `held`: the session can do nothing until the user has set up a second factor.
 */
export function createClient({ knownUrls = [], onLink, onPush }) {
  const client = new BaseClient(new URL('.', location.href).href, {
    knownUrls,
    shareConnection: true,
    timeoutMs: CALL_TIMEOUT_MS,
    ...host?.clientOptions,
  });
  client.on('push', ({ name, body }) => onPush(name, body));
  client.on('state', (now) => {
    if (now.state === 'online') onLink({ ...now.server, ...NOT_OFFERED, state: 'online', resume: now.resume });
    else if (now.state !== 'closed') onLink(now);
    else if (LOGGED_OUT.has(now.error.name)) void ended(now.error);
    else if (now.error.name === HELD) onLink({ state: 'held' });
    // Otherwise the page itself has closed it.
    else if (now.error.name !== 'closed') onLink({ state: 'stopped', code: now.error.code });
  });
  async function ended(error) {
    const user = client.lastUser;
    const [end, wipes] = [endOf(error), !host && isWiped(client, error)];
    onLink({ state: 'ended', end });
    if (await wipes) onLink({ state: 'wiped', user });
  }
  holds.set(client, () => {
    client.close();
    onLink({ state: 'held' });
  });
  return client;
}

function endOf({ name, reason, code }) {
  // Whatever the server says has a code. This comes from another tab.
  if (name === 'logged_out' && code === 0) return 'logout';
  if (name === 'suspended' || code === SUSPENDED) return 'suspended';
  return reason === 'too_many_sessions' || code === DEVICE_LIMIT ? 'displaced' : 'ended';
}

/** Carries out an operation now or never: what the page shows is loaded again after each connect. */
export const createCall =
  (client) =>
  async (operation, fields = {}) => {
    try {
      return await client.call(operation, fields, { once: true });
    } catch (error) {
      if (error.name === HELD && client.state.state !== 'closed') holds.get(client)?.();
      // With whatever error it was closed: `onLink` has reported that.
      if (client.state.state === 'closed')
        throw new MadangError({ name: 'offline', message: error.message, temporary: true });
      throw error;
    }
  };

/**
 * The same for what the user asks for, which nothing would ask again. A read waits for the connection, and is repeated
 * after a break. A change waits only for a connection that is being made: the user must learn at once that it failed.
 * What has a `cid`, such as a forward or an edit, waits out an overload as a message does, and keeps its order.
 * `isTakenBack(operation, fields)` ends that wait.
 */
export function createUserCall(client, isTakenBack = (_operation, _fields) => false) {
  const call = createCall(client);
  // After `closed` the next try fails at once, before another user can be connected.
  const wait = (ms) => nextState(client, ['closed'], Date.now() + ms);
  let lastWritten = Promise.resolve();
  return async (operation, fields) => {
    const untilMs = Date.now() + CALL_TIMEOUT_MS;
    const attempt = () => call(operation, fields);
    if (!READS.includes(operation)) {
      if (client.state.state === 'connecting') await nextState(client, ['online', 'waiting', 'closed'], untilMs);
      if (!fields?.cid) return attempt();
      const unlessTakenBack = async () => {
        if (isTakenBack(operation, fields)) throw new MadangError({ name: 'discarded', message: 'it was taken back' });
        return attempt();
      };
      lastWritten = lastWritten.catch(() => {}).then(() => despiteOverload(unlessTakenBack, Infinity, wait));
      return lastWritten;
    }
    for (;;) {
      try {
        return await despiteOverload(attempt, untilMs, wait);
      } catch (error) {
        if (error.name !== 'offline' || client.state.state === 'closed') throw error;
        // After `closed` the next connection may be that of another user.
        if ((await nextState(client, ['online', 'closed'], untilMs)) !== 'online') throw error;
      }
    }
  };
}

/** Returns `call` so that it tells the store of each change: lists may show what it has changed (views/shared/follow.js). */
export const tellingChanges =
  (store, call) =>
  async (operation, ...fields) => {
    const response = await call(operation, ...fields);
    if (!READS.includes(operation)) store.dispatch({ type: 'change_made' });
    return response;
  };

/** Resolves with the first of these states that the client enters, or with null at `untilMs`. */
const nextState = (client, states, untilMs) =>
  new Promise((resolve) => {
    const end = (state) => {
      stop();
      clearTimeout(timer);
      resolve(state);
    };
    const stop = client.on('state', ({ state }) => states.includes(state) && end(state));
    const timer = setTimeout(() => end(null), Math.max(0, untilMs - Date.now()));
  });
