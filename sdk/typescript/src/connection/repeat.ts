// Tries again what a break or a busy server prevented, for a limited time.

import { asMadangError, type MadangError } from '../errors.js';
import { reconnectDelayMs } from './reconnect.js';

/** Timers may fire early by the wall clock. A try in the remaining moment would only replace the real error with `offline`. */
const TRY_MS_MIN = 50;

/**
 * Calls `work` with the time that is left, until it succeeds. Rejects with its error if that must not be repeated, or if
 * the time is over.
 */
export async function repeat<Result>(
  timeoutMs: number,
  work: (leftMs: number) => Promise<Result>,
  mayRepeat: (error: MadangError) => boolean,
): Promise<Result> {
  const began = Date.now();
  const until = began + timeoutMs;
  for (let attempt = 0; ; attempt++) {
    try {
      return await work(Math.max(1, until - Date.now()));
    } catch (thrown) {
      const error = asMadangError(thrown);
      const delayMs = error.retryAfterMs || reconnectDelayMs(attempt, Date.now() - began);
      if (!mayRepeat(error) || Date.now() + delayMs + TRY_MS_MIN >= until) throw error;
      await new Promise((resolve) => setTimeout(resolve, delayMs));
    }
  }
}
