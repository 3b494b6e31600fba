// Finds the node that responds fastest, in a cluster that has several regions.
//
// A client cannot tell its region, so it measures, with four requests to each of up to eight nodes. It moves only for a
// clear gain, and then stays: moving costs a resume, and measuring again would let noise move clients back and forth.

import { readiness } from './node-check.js';

/** A smaller gain is not worth a reconnect, and may be noise. */
const GAIN_MIN_MS = 30;
/** Requests to each node. The fastest counts: the first may have to open a connection, and any may be delayed. */
const PROBES = 4;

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
    const [ownMs, ...trips] = await Promise.all([own, ...others].map(roundTripMs));
    if (race !== this.#race) return;
    const bestMs = Math.min(...trips.map((ms) => ms ?? Infinity));
    if (ownMs !== undefined && ownMs - bestMs >= GAIN_MIN_MS) this.#nearer = others[trips.indexOf(bestMs)];
    this.#settled = [own, this.#nearer ?? own];
  }

  /** The connection has ended. */
  stop(): void {
    this.#race = this.#nearer = undefined;
  }
}

/** The shortest of a few round trips to a node, or nothing if the node is not ready. */
async function roundTripMs(url: string): Promise<number | undefined> {
  let bestMs = Infinity;
  for (let probe = 0; probe < PROBES; probe++) {
    const began = Date.now();
    if ((await readiness(url)) !== 'ready') return undefined;
    bestMs = Math.min(bestMs, Date.now() - began);
  }
  return bestMs;
}
