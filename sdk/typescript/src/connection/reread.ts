// Repeats a read whose response was stale or partial. The server does not announce that a shard is back.

import { asMadangError, reportBug } from '../errors.js';
import { reconnectDelayMs } from './reconnect.js';

/** Added to the backoff, which may be zero. */
const DELAY_MIN_MS = 1_000;
/** After these errors the read is not repeated: the next connection reads again, or the user has lost the right to. */
const FINAL = new Set(['offline', 'closed', 'forbidden', 'not_found']);

/** @internal Runs one read at a time, after a random delay that grows to 31 s, or more if the server asks for it. */
export class Reread {
  readonly #read: () => Promise<unknown>;
  #attempt = 0;
  #isDue = false;
  #isReading = false;
  #timer: ReturnType<typeof setTimeout> | undefined;

  /** `read` passes its response to `after`. If it fails, it is repeated. */
  constructor(read: () => Promise<unknown>) {
    this.#read = read;
  }

  /** Schedules the next read if this response is stale, and otherwise stops. */
  after({ stale }: { stale?: boolean }): void {
    if (stale) this.schedule();
    else this.stop();
  }

  schedule(retryAfterMs = 0): void {
    this.#isDue = true;
    if (this.#isReading) return;
    const leastMs = Math.max(DELAY_MIN_MS, retryAfterMs);
    this.#timer ??= setTimeout(() => void this.#run(), leastMs + reconnectDelayMs(this.#attempt++));
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#isDue = false;
    this.#attempt = 0;
  }

  async #run(): Promise<void> {
    this.#timer = undefined;
    this.#isDue = false;
    this.#isReading = true;
    let retryAfterMs = 0;
    try {
      await this.#read();
    } catch (error) {
      this.#isDue ||= !reportBug(error) && !FINAL.has(asMadangError(error).name);
      retryAfterMs = asMadangError(error).retryAfterMs;
    }
    this.#isReading = false;
    if (this.#isDue) this.schedule(retryAfterMs);
  }
}
