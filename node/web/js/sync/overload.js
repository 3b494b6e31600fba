// @ts-check
// An overloaded server has done nothing, so each request that it refuses can be repeated.

/** @import { MadangError } from '../sdk.js' */

const RETRY_MS = 1_000;

const sleep = (/** @type {number} */ ms) => new Promise((done) => setTimeout(done, ms));

/**
 * Repeats `work` after the waits that the server names, but not after `untilMs`.
 * @template Result
 * @param {() => Promise<Result>} work
 */
export async function despiteOverload(work, untilMs = Infinity, wait = sleep) {
  for (;;) {
    try {
      return await work();
    } catch (thrown) {
      const error = /** @type {MadangError} */ (thrown);
      const waitMs = error.retryAfterMs || RETRY_MS;
      if (error.name !== 'overloaded' || Date.now() + waitMs > untilMs) throw error;
      await wait(waitMs);
    }
  }
}
