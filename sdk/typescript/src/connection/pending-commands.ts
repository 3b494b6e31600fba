// Commands that wait for their responses. A line carries everything in order, so on a slow one a command waits behind the
// earlier ones, and its response behind pushes. To fail it for that wait would put its repeat into the same queue.

import { offline, timedOut } from '../errors.js';

interface Pending {
  operation: string;
  resolve(answer: unknown): void;
  reject(error: Error): void;
  sentAt: number;
  /** When an earlier command last got its response. */
  movedAt: number;
  timer?: ReturnType<typeof setTimeout>;
}

/** The client repeats these after a timeout, so they also wait while pushes arrive. */
const REPEATED = new Set(['send', 'connect']);
/** Pushes may never end. */
const BEHIND_PUSHES_MAX_MS = 300_000;

export class PendingCommands {
  readonly #pending = new Map<number, Pending>();
  readonly #onTimeout: ((sentAt: number) => void) | undefined;
  #pushedAt = 0;

  constructor(onTimeout?: (sentAt: number) => void) {
    this.#onTimeout = onTimeout;
  }

  get size(): number {
    return this.#pending.size;
  }

  /** Calls `send`, and rejects with `timeout` once the command has not moved up for `timeoutMs`. Ids must grow. */
  add(id: number, operation: string, timeoutMs: number, send: () => void): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const sentAt = Date.now();
      const command: Pending = { operation, resolve, reject, sentAt, movedAt: sentAt };
      const waitFrom = (since: number) => {
        const expire = () => {
          const movedAt = this.#movedAt(command);
          if (movedAt > since) return waitFrom(movedAt);
          this.#pending.delete(id);
          reject(timedOut(operation));
          this.#onTimeout?.(sentAt);
        };
        // The wall clock may have jumped.
        command.timer = setTimeout(expire, Math.max(0, timeoutMs - Math.max(0, Date.now() - since)));
      };
      waitFrom(sentAt);
      this.#pending.set(id, command);
      send();
    });
  }

  /** A response has come. Returns its command, unless that has timed out. */
  take(id: number): Pending | undefined {
    const command = this.#pending.get(id);
    this.#pending.delete(id);
    clearTimeout(command?.timer);
    const now = Date.now();
    for (const [other, behind] of this.#pending) if (other > id) behind.movedAt = now;
    return command;
  }

  pushed(): void {
    this.#pushedAt = Date.now();
  }

  /** No response will come. */
  break(): void {
    for (const { reject, timer } of this.#pending.values()) {
      clearTimeout(timer);
      reject(offline());
    }
    this.#pending.clear();
  }

  #movedAt({ operation, sentAt, movedAt }: Pending): number {
    if (!REPEATED.has(operation)) return movedAt;
    return Math.max(movedAt, Math.min(this.#pushedAt, sentAt + BEHIND_PUSHES_MAX_MS));
  }
}
