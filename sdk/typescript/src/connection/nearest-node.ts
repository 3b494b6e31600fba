// Finds the node that responds first, in a cluster that has several regions.

import { readiness } from './node-check.js';

/** A smaller gain is not worth a reconnect, and may be noise. */
const GAIN_MIN_MS = 30;

export class NearestNode {
  /** The node at which the last race was run, and its winner. A client that is at one of them stays. */
  #settled: readonly string[] = [];
  #race: object | undefined;
  #nearer: string | undefined;

  /** The node to move to, once a race has found one. */
  get nearer(): string | undefined {
    return this.#nearer;
  }

  /** The first address is that of the connected node. Resolves when the race is over, and never rejects. */
  async race([own = '', ...others]: readonly string[]): Promise<void> {
    if (others.length === 0 || this.#settled.includes(own)) return;
    const race = {};
    this.#race = race;
    const found = await Promise.all([timed(own), Promise.any(others.map(timed))]).catch(() => undefined);
    if (race !== this.#race) return;
    if (found !== undefined && found[0].ms - found[1].ms >= GAIN_MIN_MS) this.#nearer = found[1].url;
    this.#settled = [own, this.#nearer ?? own];
  }

  /** The connection has ended. */
  stop(): void {
    this.#race = this.#nearer = undefined;
  }
}

/** One round trip to a node. Rejects unless the node is ready. */
async function timed(url: string): Promise<{ url: string; ms: number }> {
  const check = async () => {
    if ((await readiness(url)) !== 'ready') throw new Error(`${url} is not ready`);
  };
  // The first request may have to open a connection.
  await check();
  const began = Date.now();
  await check();
  return { url, ms: Date.now() - began };
}
