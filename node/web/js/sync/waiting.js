// @ts-check
// Requests that can be repeated wait for the connection, as messages do, and outlive a reload of their tab. Each of them
// sets a value, so of several about the same thing only the last is sent.

import { unsentStore } from '../browser-storage.js';
import { MadangError } from '../sdk.js';

/** @import { OperationName } from '../sdk.js' */
/** @import { Call, Store } from '../types.js' */
/** @typedef {{ room: string, seq: number, emoji?: string, answer?: number, on?: boolean | undefined, thread?: number, scope?: string }} Request */
/** @typedef {{ resolve(response: unknown): void, reject(error: unknown): void }} Caller */
/** @typedef {{ operation: OperationName, request: Request, callers: Caller[], isOnItsWay: boolean }} Entry */
/** @typedef {(operation: OperationName, request?: Request) => Promise<unknown>} LooseCall */

/** One more is refused with `too_many_waiting`. */
export const WAITING_MAX = 200;
const RETRY_MS = 1_500;
/** The event of a reaction may follow its response. */
const EVENT_LATE_MS = 2_000;
/** The server has not decided on these. */
const UNDECIDED = new Set(['offline', 'timeout', 'rate_limited', 'overloaded']);

/** What each operation sets in its room. @type {Partial<Record<OperationName, (request: Request) => string>>} */
const SUBJECTS = {
  vote: ({ seq, answer }) => `vote ${seq} ${answer}`,
  react: ({ seq, emoji }) => `reaction ${seq} ${emoji}`,
  save_message: ({ seq }) => `saved ${seq}`,
  unsave_message: ({ seq }) => `saved ${seq}`,
  mark_read: () => 'markers',
  mark_unread: () => 'markers',
};

/** @param {string} operation */
export const waitsForConnection = (operation) => Object.hasOwn(SUBJECTS, operation);

/** Requests about one subject are sent in their order. @param {Entry} entry */
const subjectOf = ({ operation, request }) => `${request.room} ${SUBJECTS[operation]?.(request)}`;

/**
 * Whether `later` makes `earlier`, of the same subject, needless. A room has several markers, which only move one way.
 * @param {Entry} later
 * @param {Entry} earlier
 */
function replaces({ operation, request }, earlier) {
  if (!operation.startsWith('mark_')) return true;
  const { thread, scope, seq } = earlier.request;
  const covers = operation === 'mark_read' ? request.seq >= seq : request.seq === seq;
  return operation === earlier.operation && request.thread === thread && request.scope === scope && covers;
}

/**
 * Shows a change as made until the server has decided on it. Returns `response`.
 * @type {(store: Store, operation: OperationName, request: Request, response: Promise<unknown>) => Promise<unknown>}
 */
export function shownMeanwhile(store, operation, request, response) {
  if (operation === 'mark_read') return response;
  const change = { operation, ...request };
  const end = () => store.dispatch({ type: 'change_ended', change });
  store.dispatch({ type: 'change_asked', change });
  response.then(() => (operation === 'react' ? setTimeout(end, EVENT_LATE_MS) : end()), end);
  return response;
}

/**
 * Returns `call` with these operations waiting.
 * @param {Store} store
 * @param {Call} call
 * @param {{ onWait(): void, onError(error: unknown): void }} tell `onError`: a request from before a reload has failed.
 * @returns {Call}
 */
export function withWaiting(store, call, { onWait, onError }) {
  const send = /** @type {LooseCall} */ (call);
  /** @type {Entry[]} */
  let entries = [];
  /** The list in the tab's storage, once the user is known. @type {ReturnType<typeof unsentStore> | null} */
  let stored = null;

  const isOnline = () => store.state.connection.state === 'online';

  /** @param {Entry[]} next */
  function keep(next) {
    entries = next;
    stored?.write(entries.map(({ operation, request }) => ({ operation, request })));
    pump();
  }

  function pump() {
    if (!isOnline()) return;
    const first = new Map(entries.map((entry) => /** @type {const} */ ([subjectOf(entry), entry])).reverse());
    for (const entry of entries) if (!entry.isOnItsWay && first.get(subjectOf(entry)) === entry) void carryOut(entry);
  }

  /** @param {Entry} entry */
  async function carryOut(entry) {
    entry.isOnItsWay = true;
    try {
      const response = await send(entry.operation, entry.request);
      if (entries.includes(entry)) for (const { resolve } of entry.callers) resolve(response);
    } catch (error) {
      if (error instanceof MadangError && UNDECIDED.has(error.name)) {
        await new Promise((done) => setTimeout(done, error.retryAfterMs + RETRY_MS * (0.5 + Math.random())));
        entry.isOnItsWay = false;
        return pump();
      }
      if (entries.includes(entry)) for (const { reject } of entry.callers) reject(error);
    }
    keep(entries.filter((other) => other !== entry));
  }

  /** @param {Entry} entry */
  function add(entry) {
    const last = entries.findLast((other) => subjectOf(other) === subjectOf(entry));
    const needless = last && !last.isOnItsWay && replaces(entry, last) ? last : null;
    if (needless === null && entries.length >= WAITING_MAX)
      throw new MadangError({ name: 'too_many_waiting', message: `${WAITING_MAX} requests wait`, temporary: true });
    entry.callers.unshift(...(needless?.callers ?? []));
    keep([...entries.filter((other) => other !== needless), entry]);
    // Nobody has asked for a read marker.
    if (!isOnline() && entry.operation !== 'mark_read') onWait();
  }

  /** @type {(operation: OperationName, request: Request, enter: (entry: Entry) => void) => Promise<unknown>} */
  function ask(operation, request, enter) {
    const response = new Promise((resolve, reject) =>
      enter({ operation, request, callers: [{ resolve, reject }], isOnItsWay: false }),
    );
    return shownMeanwhile(store, operation, request, response);
  }

  store.subscribe(({ me }, { type }) => {
    // Nothing is sent in the name of the next user. The views that waited are gone.
    if (type === 'session_started' || type === 'session_ended') [entries, stored] = [[], null];
    else if (stored === null && me !== null) {
      stored = unsentStore(me.user, 'requests');
      /** @type {Pick<Entry, 'operation' | 'request'>[]} */
      const found = stored.read();
      const newer = entries.splice(0);
      for (const { operation, request } of found.filter(({ operation }) => waitsForConnection(operation)))
        ask(operation, request, (entry) => entries.push(entry)).catch(onError);
      keep([...entries, ...newer]);
    } else if (type === 'connection_changed') pump();
  });

  /** @type {LooseCall} */
  const waitingCall = (operation, request) =>
    request && waitsForConnection(operation) ? ask(operation, request, add) : send(operation, request);
  return /** @type {Call} */ (waitingCall);
}
