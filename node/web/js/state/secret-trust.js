// @ts-check
// What the statuses of all secret rooms say about the user's own devices. The trees say which devices there are. The
// server's list of sessions only gives them names.

/** @import { SecretLink, SecretWarning } from '../sdk-secret.js' */
/** @import { State } from '../types.js' */
/** @typedef {{ key: string, session: State['ownSessions'][number] | undefined, isLinked: boolean | undefined }} OwnDevice */

/** @param {SecretLink} link */
export const isRunning = ({ state }) => state !== 'done' && state !== 'failed';

/**
 * The link that needs the user. One in which this device takes part comes before the requests of others. One whose history
 * has not arrived stays until it is dismissed.
 * @param {State} state
 */
export function dueLink({ secretLinks }) {
  const due = [...secretLinks.values()].filter((link) => isRunning(link) || (link.signed && link.state === 'failed'));
  const unsigned = due.filter(({ signed }) => !signed);
  return unsigned.find(({ role, state }) => role === 'new' || state !== 'requested') ?? unsigned[0] ?? due[0];
}

/** @type {(state: State, warning: SecretWarning) => boolean} */
export const isOwnLogin = ({ me }, { user, kind }) => user === me?.user && kind !== 'wrote';

/** @param {State} state The warning about the user's own logins, of the open room if that has one. */
export function ownWarning(state) {
  const all = [...state.secrets].flatMap(([room, { warnings }]) =>
    warnings.filter((each) => isOwnLogin(state, each)).map((warning) => ({ room, warning })),
  );
  return all.find(({ room }) => room === state.open) ?? all[0];
}

/** @param {State} state Key → whether it is linked with this device, for the user's devices in any tree. */
export function ownKeys({ secrets, me }) {
  /** @type {Map<string, boolean>} */
  const keys = new Map();
  for (const { people, unlinked, isUnlinked } of secrets.values())
    for (const { key } of people[me?.user ?? '']?.devices ?? [])
      keys.set(key, keys.get(key) !== false && !isUnlinked && !unlinked.includes(key));
  return keys;
}

/** @type {(state: State) => OwnDevice[]} This one comes first. A key in a tree is listed even if no session has it. */
export function ownDevices(state) {
  const keys = ownKeys(state);
  const isIn = [...state.secrets.values()].some((status) => status.state === 'in');
  const named = state.ownSessions
    .toSorted((a, b) => Number(b.current) - Number(a.current) || a.created_ms - b.created_ms)
    .flatMap(({ secret_key }) => secret_key ?? []);
  return [...new Set([...named, ...keys.keys()])].map((key) => ({
    key,
    session: state.ownSessions.find(({ secret_key }) => secret_key === key),
    isLinked: keys.get(key) ?? (isIn ? false : undefined),
  }));
}

/** @param {State} state Whether this device is in no room until it is linked or starts over. */
export const isUnlinked = ({ secrets }) => [...secrets.values()].some((status) => status.isUnlinked);

/** @param {State} state Whether this device is unlinked, and no device that has the person key is logged in. */
export const nobodyCanLink = (state) =>
  isUnlinked(state) &&
  state.linkedKeys !== null &&
  !state.ownSessions.some(({ secret_key = '', expired }) => !expired && state.linkedKeys?.includes(secret_key));

/** @param {State} state A room out of sight in which a message waits for the user. */
export const roomWithHeld = ({ outbox, secrets, open }) =>
  [...outbox].find(
    ([room, entries]) =>
      room !== open && secrets.get(room)?.isHeld && entries.some(({ status }) => status === 'sending'),
  )?.[0];
