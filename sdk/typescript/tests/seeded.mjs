// Random numbers that a seed repeats.

import { createHash } from 'node:crypto';

/** A function that gives an integer from 0 to below its argument. */
export function seeded(seed) {
  let drawn = 0;
  return (below) => createHash('sha256').update(`${seed} ${drawn++}`).digest().readUInt32BE() % below;
}
