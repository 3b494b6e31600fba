// @ts-check
// Keeps current what a list, a panel or a dialog has read from the server, by reading it again:
// - after each connect,
// - after the inputs of the store that it names,
// - and if the server does not announce its changes: after each change by the user, on the return to the page, and at
//   intervals that grow while nobody uses the page.
// Nothing is read while it is out of sight, and the pauses between reads grow while changes keep coming.

import { MadangError } from '../../sdk.js';
import { createOvertaking } from '../../sync/overtaking.js';

/** @import { Event } from '../../sdk.js' */
/** @import { App, Input } from '../../types.js' */

/**
 * @typedef {object} Rules
 * @property {(input: Input) => unknown} [isChangedBy]
 * @property {boolean} [polls] Whether it also changes unannounced. Without `isChangedBy` it does.
 * @property {number} [lag_ms] How long after an input the server may still give the old answer.
 * @property {() => number} [requests] How many a read takes. All waits are that many times as long.
 */

const PAUSE_MS = 200;
const PAUSE_MAX_MS = 10_000;
const POLL_MS = 8_000;
const POLL_MAX_MS = 300_000;
/** What is due but out of sight looks this often whether it is back. */
const LOOK_MS = 500;
/** A message can be found this long after its event at the latest. */
export const INDEX_LAG_MS = 1_000;

/**
 * An `isChangedBy` for events of rooms: those that are pushed, and those that fill a gap.
 * @type {(test: (event: Event) => unknown) => (input: Input) => boolean}
 */
export const byEvent =
  (test) =>
  ({ type, where, event, events }) => {
    const heard = type === 'event_heard' ? [event] : type === 'page_loaded' && where === 'missed' ? events : [];
    return /** @type {Event[]} */ (heard).some(test);
  };

/** @type {(room: string, ...kinds: Event['kind'][]) => (input: Input) => boolean} */
export const byKinds = (room, ...kinds) => byEvent((event) => event.room === room && kinds.includes(event.kind));

/** @type {(message: { room: string, seq: number }) => (input: Input) => boolean} */
export const byTarget = ({ room, seq }) =>
  byEvent((event) => event.room === room && 'target' in event && event.target === seq);

/** @type {Rules} For what the inbox tells of in part, such as logins and reports. */
export const WITH_INBOX = { isChangedBy: ({ type }) => type === 'inbox_changed', polls: true };

/**
 * Follows until `el` leaves the page. Returns `reload()`, which reads at once and never rejects. The caller makes the
 * first read with it.
 * @param {Pick<App, 'store'>} app
 * @param {Element} el
 * @param {(isAsked: boolean) => Promise<unknown>} read What is not asked for must not ask the user for a fresh proof.
 * @param {Rules & { failed?(error: unknown): unknown }} rules `failed` hears of the errors that the user should see.
 * @returns {() => Promise<void>}
 */
export function follow({ store }, el, read, rules) {
  const { isChangedBy, polls = !isChangedBy, lag_ms = 0, requests = () => 1, failed } = rules;
  /** @type {ReturnType<typeof createOvertaking<Input>>} */
  const overtaking = createOvertaking();
  const ended = new AbortController();
  let isDue = false;
  let isPausing = false;
  let pause_ms = PAUSE_MS;
  let poll_ms = POLL_MS;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let pollTimer;

  /** The members of a room hear of a change together, and must not all ask at once. @param {number} ms */
  const spread = (ms) => ms * Math.max(1, requests()) * (1 + Math.random() / 2);

  function isOver() {
    if (!el.isConnected) ended.abort();
    return ended.signal.aborted;
  }

  /** @param {boolean} isAsked */
  async function reload(isAsked) {
    isDue = false;
    try {
      // Whether an input concerns the rows may show only when they are there.
      const [, inputs] = await overtaking.during(read(isAsked));
      if (isChangedBy && inputs.some(isChangedBy)) changedSoon();
    } catch (error) {
      const isPassing = error instanceof MadangError && error.temporary;
      if (isPassing) {
        pause_ms = Math.max(pause_ms, error.retryAfterMs);
        void changed();
      }
      if (isAsked || !isPassing) await failed?.(error);
    }
  }

  async function changed() {
    isDue = true;
    if (isPausing) return;
    isPausing = true;
    await sleep(spread(pause_ms));
    while (isDue && !isOver()) {
      // A part may hide itself while it has nothing to show.
      const isInSight = !document.hidden && el.parentElement?.getClientRects().length;
      if (isInSight && store.state.connection.state === 'online') {
        pause_ms = Math.min(2 * pause_ms, PAUSE_MAX_MS);
        await reload(false);
        await sleep(spread(pause_ms));
      } else await sleep(LOOK_MS);
    }
    pause_ms = PAUSE_MS;
    isPausing = false;
  }

  const changedSoon = () => void (lag_ms > 0 ? setTimeout(changed, lag_ms) : changed());

  /** @param {number} after_ms */
  function poll(after_ms) {
    clearTimeout(pollTimer);
    poll_ms = after_ms;
    pollTimer = setTimeout(() => {
      if (isOver()) return;
      void changed();
      poll(Math.min(2 * poll_ms, POLL_MAX_MS));
    }, spread(poll_ms));
  }

  // By then the caller has put `el` into the page.
  queueMicrotask(() => {
    const stop = store.subscribe(({ connection }, input) => {
      if (isOver()) return stop();
      overtaking.heard(input);
      const isConnect = input.type === 'connection_changed' && connection.state === 'online';
      if (isConnect || (polls && input.type === 'change_made')) void changed();
      else if (isChangedBy?.(input)) changedSoon();
    });
    if (!polls) return;
    const options = { signal: ended.signal, capture: true };
    for (const name of ['pointerdown', 'keydown'])
      addEventListener(name, () => poll_ms > POLL_MS && poll(POLL_MS), options);
    for (const name of ['focus', 'visibilitychange']) addEventListener(name, changed, { signal: ended.signal });
    poll(POLL_MS);
  });

  return () => reload(true);
}

/** @param {number} ms */
const sleep = (ms) => new Promise((done) => setTimeout(done, ms));
