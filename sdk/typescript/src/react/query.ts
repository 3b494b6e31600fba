// What hooks read from the server and keep up to date. All components that show the same thing share one query, which
// ends with the last of them.

import type { Client } from '../client.js';
import { reconnectDelayMs } from '../connection/reconnect.js';
import { asMadangError, type MadangError } from '../errors.js';

/** The changes of a busy room are read together. */
const READ_GAP_MS = 1_000;

export interface Source<Value> {
  /** Sources with the same key read the same. */
  key: string;
  /** It is read again when the user enters or leaves this room. */
  room?: string;
  read(): Promise<{ value: Value; stale?: boolean; renewMs?: number }>;
  /** Returns the functions that remove its handlers. */
  listen?(query: Query<Value>): (() => void)[];
}

export interface Outcome<Value> {
  value?: Value | undefined;
  error: MadangError | null;
}

export const NO_OUTCOME: Outcome<never> = { error: null };

const queries = new WeakMap<Client, Map<string, unknown>>();
const find = <Value>(client: Client, key: string) => queries.get(client)?.get(key) as Query<Value> | undefined;

export const outcomeOf = <Value>(client: Client, key: string): Outcome<Value> =>
  find<Value>(client, key)?.outcome ?? NO_OUTCOME;

/** Calls `changed` whenever `outcomeOf` changes. Returns a function that ends that. */
export function watch<Value>(client: Client, key: string, source: Source<Value>, changed: () => void): () => void {
  const all = queries.get(client) ?? new Map<string, unknown>();
  const query = find<Value>(client, key) ?? new Query(client, source);
  queries.set(client, all.set(key, query));
  query.watchers.add(changed);
  return () => {
    query.watchers.delete(changed);
    // A component that takes the place of this one subscribes in the same turn.
    queueMicrotask(() => {
      if (query.watchers.size > 0 || all.get(key) !== query) return;
      query.end();
      all.delete(key);
    });
  };
}

export class Query<Value> {
  outcome: Outcome<Value> = NO_OUTCOME;
  readonly watchers = new Set<() => void>();
  readonly #client: Client;
  readonly #source: Source<Value>;
  readonly #ends: (() => void)[];
  /** During a read: the pushes that its response may lack. */
  #patches: ((value: Value) => Value)[] | null = null;
  #isDue = false;
  #failures = 0;
  #gap: ReturnType<typeof setTimeout> | undefined;
  #renewal: ReturnType<typeof setTimeout> | undefined;

  constructor(client: Client, source: Source<Value>) {
    this.#client = client;
    this.#source = source;
    const membership = () => client.rooms.get(source.room ?? '')?.my?.state;
    let known = membership();
    this.#ends = [
      // Pushes other than events are not replayed after a break.
      client.on('state', () => this.reread()),
      client.on('rooms', () => {
        // A room that only appears in the list changes nothing of what could be read already.
        if (known !== membership() && (known !== undefined || this.outcome.value === undefined)) this.reread();
        known = membership();
      }),
      ...(source.listen?.(this) ?? []),
    ];
    this.reread();
  }

  reread(): void {
    this.#isDue = true;
    queueMicrotask(() => void this.#readIfDue());
  }

  /** Applies a push. `change` returns the same value if the push does not concern it. */
  patch(change: (value: Value) => Value): void {
    this.#patches?.push(change);
    const { value, error } = this.outcome;
    if (value !== undefined) this.#show(change(value), error);
  }

  end(): void {
    for (const end of this.#ends) end();
    clearTimeout(this.#gap);
    clearTimeout(this.#renewal);
  }

  async #readIfDue(): Promise<void> {
    const isWanted = this.#isDue && this.watchers.size > 0 && this.#client.state.state === 'online';
    if (!isWanted || this.#patches !== null || this.#gap !== undefined) return;
    this.#isDue = false;
    clearTimeout(this.#renewal);
    this.#patches = [];
    const renewMs = await this.#read(this.#patches);
    this.#patches = null;
    if (this.watchers.size === 0) return;
    if (renewMs !== undefined) this.#renewal = setTimeout(() => this.reread(), renewMs);
    this.#gap = setTimeout(() => {
      this.#gap = undefined;
      void this.#readIfDue();
    }, READ_GAP_MS);
  }

  /** Resolves with the time after which to read again, if there is one. */
  async #read(patches: ((value: Value) => Value)[]): Promise<number | undefined> {
    try {
      const { value, stale, renewMs } = await this.#source.read();
      const patched = patches.reduce<Value>((before, change) => change(before), value);
      this.#show(patched, null);
      if (stale) return reconnectDelayMs(this.#failures++);
      this.#failures = 0;
      return renewMs;
    } catch (thrown) {
      const error = asMadangError(thrown);
      this.#show(error.temporary ? this.outcome.value : undefined, error);
      return error.temporary ? error.retryAfterMs + reconnectDelayMs(this.#failures++) : undefined;
    }
  }

  #show(value: Value | undefined, error: MadangError | null): void {
    if (value === this.outcome.value && error === this.outcome.error) return;
    this.outcome = { value, error };
    for (const changed of [...this.watchers]) changed();
  }
}
