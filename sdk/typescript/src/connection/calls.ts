// Carries out operations. One that a break or a busy server prevents is repeated until its time is over, if a repeat
// is harmless. It ends with the session in which it was asked for.

import { type OperationName, type Operations, REPEATABLE } from '../api.js';
import { Deferred, throwIfAborted, unlessAborted } from '../deferred.js';
import { MadangError, NotSent, offline } from '../errors.js';
import { PlainWords } from '../plain-words.js';
import type { ClientConnection, ConnectionState } from './connection.js';
import { repeat } from './repeat.js';

export interface CallOptions {
  /** Fails at once without a connection, and is not repeated: for what nobody wants later. */
  once?: boolean;
}

export type Call = <Name extends OperationName>(
  operation: Name,
  request: Operations[Name]['request'],
  options?: CallOptions,
) => Promise<Operations[Name]['answer']>;

function isRepeatable(operation: string, request: unknown): boolean {
  const field = REPEATABLE[operation];
  return typeof field === 'string' ? typeof (request as Record<string, unknown>)[field] === 'string' : field === true;
}

/** With these errors the server has done nothing. */
const NOTHING_DONE = new Set(['rate_limited', 'overloaded', 'slow_mode']);

export interface CallsOptions {
  timeoutMs: number;
  callsMax: number;
}

export class Calls {
  readonly plainWords = new PlainWords();
  readonly #connection: ClientConnection;
  readonly #options: CallsOptions;
  /** Resolves with the connection, and rejects if there will be none. */
  #online = new Deferred<void>();
  #isSettled = false;
  #running = 0;

  constructor(connection: ClientConnection, options: CallsOptions) {
    this.#connection = connection;
    this.#options = options;
    this.enter(connection.state);
  }

  readonly call: Call = async (operation, request, { once = false } = {}) => {
    this.plainWords.check(operation, request);
    if (this.#running >= this.#options.callsMax) throw tooMany(this.#options.callsMax);
    this.#running += 1;
    const { session } = this.#connection;
    try {
      const work = () =>
        once
          ? this.#connection.command(operation, request, this.#options.timeoutMs)
          : this.#repeat(session, operation, request);
      const response = await unlessAborted(session, work);
      this.plainWords.learn(response);
      return response as never;
    } finally {
      this.#running -= 1;
    }
  };

  enter(state: ConnectionState): void {
    if (this.#isSettled) this.#online = new Deferred();
    this.#isSettled = state.state === 'online' || state.state === 'closed';
    if (state.state === 'online') this.#online.resolve();
    if (state.state === 'closed') this.#online.reject(state.error);
  }

  #repeat(session: AbortSignal, operation: string, request: unknown): Promise<unknown> {
    const attempt = async (leftMs: number) => {
      throwIfAborted(session);
      const until = Date.now() + leftMs;
      this.#connection.leaveIfSilent();
      await this.#untilOnline(leftMs);
      return this.#connection.command(operation, request, Math.max(1, until - Date.now()));
    };
    const mayRepeat = (error: MadangError) =>
      error instanceof NotSent || NOTHING_DONE.has(error.name) || (error.temporary && isRepeatable(operation, request));
    return repeat(this.#options.timeoutMs, attempt, mayRepeat);
  }

  /** Rejects if there will be no connection any more. */
  get online(): Promise<void> {
    return this.#online.promise;
  }

  async #untilOnline(leftMs: number): Promise<void> {
    const late = new Deferred<never>();
    const timer = setTimeout(() => late.reject(offline()), leftMs);
    await Promise.race([this.online, late.promise]).finally(() => clearTimeout(timer));
  }
}

const tooMany = (callsMax: number) =>
  new MadangError({
    name: 'too_many_calls',
    message: `${callsMax} calls wait for an answer already (option callsMax)`,
    temporary: true,
  });
