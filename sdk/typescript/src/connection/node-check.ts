// Finds a better node when the connected one answers but cannot serve. The client leaves only for a node that may be
// ready: if none is, or its own is, it stays and reads.
//
// It asks `/readyz` after three `unavailable` or `timeout` errors in a row, or one `stale` response, and keeps asking
// while no node is ready. If a proxy blocks `/readyz`, it tries only one other node, until a minute has passed without
// errors.

import { asMadangError } from '../errors.js';
import { request } from './http.js';
import type { NodeAddresses } from './node-addresses.js';
import { reconnectDelayMs } from './reconnect.js';

/** These say that the node, or the cluster, cannot serve. */
const FAILURES = new Set(['unavailable', 'timeout']);
/** After so many of them in a row the nodes are asked. */
const FAILURES_MAX = 3;
/** The least time between two checks, and how long a node may take to answer. */
const CHECK_MS = 3_000;
/** An outage is over after this time without trouble. One answer does not tell: some commands need no majority. */
const CALM_MS = 60_000;

export class NodeCheck {
  readonly #addresses: NodeAddresses;
  readonly #onBetter: (url: string) => void;
  #failures = 0;
  #checkedAt = -Infinity;
  #troubleAt = -Infinity;
  /** Whether the client has left for a `hidden` node in this outage. */
  #hasGuessed = false;
  /** Set from when a check is due until the last one is over. */
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(addresses: NodeAddresses, onBetter: (url: string) => void) {
    this.#addresses = addresses;
    this.#onBetter = onBetter;
  }

  /** A command was answered. With `stale` the node may be cut off, or a shard has failed for all nodes. */
  answered(answer: unknown): void {
    if ((answer as { stale?: boolean } | null | undefined)?.stale === true) this.#trouble(FAILURES_MAX);
    else this.#failures = 0;
  }

  failed(error: unknown): void {
    if (FAILURES.has(asMadangError(error).name)) this.#trouble(1);
  }

  /** The connection has ended. */
  stop(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#failures = 0;
  }

  #isCalm(): boolean {
    return Date.now() - this.#troubleAt > CALM_MS;
  }

  #trouble(failures: number): void {
    if (this.#isCalm()) this.#hasGuessed = false;
    this.#troubleAt = Date.now();
    this.#failures += failures;
    if (this.#failures >= FAILURES_MAX && this.#timer === undefined && this.#addresses.all.length > 1)
      this.#checkLater(0);
  }

  #checkLater(attempt: number): void {
    const delayMs = Math.max(0, this.#checkedAt + CHECK_MS - Date.now()) + reconnectDelayMs(attempt);
    this.#timer = setTimeout(() => void this.#check(attempt), delayMs);
  }

  async #check(attempt: number): Promise<void> {
    const timer = this.#timer;
    this.#checkedAt = Date.now();
    const [own = '', ...others] = this.#addresses.all;
    const mine = await readiness(own);
    const stays = mine === 'ready' || (mine === 'hidden' && this.#isCalm());
    const found = stays ? [] : await Promise.all(others.map(readiness));
    if (timer !== this.#timer) return;
    const ready = others[found.indexOf('ready')];
    const better = ready ?? (this.#hasGuessed ? undefined : others[found.indexOf('hidden')]);
    if (better !== ready) this.#hasGuessed = true;
    if (stays) this.stop();
    else if (better === undefined) this.#checkLater(attempt + 1);
    else this.#onBetter(better);
  }
}

/** `hidden`: a proxy does not let the question through. */
export const readiness = (url: string) =>
  request({ method: 'HEAD', url: `${url}/readyz`, timeoutMs: CHECK_MS }).then(
    () => 'ready' as const,
    (error: unknown) => (asMadangError(error).temporary ? ('failing' as const) : ('hidden' as const)),
  );
