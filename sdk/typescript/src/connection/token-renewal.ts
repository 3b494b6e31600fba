// Asks for a new token before the one in use expires, so that the connection need not end with it.

import { reportBug } from '../errors.js';

/** Of the time that is left, how much passes before the next try. */
const WAIT = 0.75;
/** With less time left, the connection ends, and the next one gets a new token. */
const LEFT_MS_MIN = 1_000;
/** The longest that timers can wait. */
const TIMER_MS_MAX = 2 ** 31 - 1;

export class TokenRenewal {
  /** Takes a new token into use. Answers how long it lasts, `null` if there is none now. */
  readonly #renew: () => Promise<number | null>;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(renew: () => Promise<number | null>) {
    this.#renew = renew;
  }

  /** The token in use lasts this long. */
  start(leftMs: number): void {
    this.stop();
    if (leftMs < LEFT_MS_MIN) return;
    const endsAt = Date.now() + leftMs;
    const timer = setTimeout(
      async () => {
        const renewedMs = await this.#renew().catch((error: unknown) => void reportBug(error));
        if (timer === this.#timer) this.start(renewedMs ?? endsAt - Date.now());
      },
      Math.min(leftMs * WAIT, TIMER_MS_MAX),
    );
    this.#timer = timer;
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }
}
