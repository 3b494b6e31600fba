// The one place that decides what becomes of a test that cannot run on this machine, like tests/support/src/skip.rs.

import { appendFileSync } from 'node:fs';

/** Thrown where something is found to be missing. `harness.mjs` catches it and calls `skip`. */
export class Missing extends Error {
  /** `what` names it, and how to get it. */
  constructor(what) {
    super(`needs ${what}`);
  }
}

/** Ends the running test, or the tests of the running hook, unless `isThere`. */
export function needs(isThere, what) {
  if (!isThere) throw new Missing(what);
}

/** Fails the test `t` if `CI` is set. Otherwise skips it, and adds a line to the file that `MADANG_SKIPPED` names. */
export function skip(t, missing, { CI, MADANG_SKIPPED } = process.env) {
  const reason = missing.message.replaceAll('\n', ' ');
  if (CI) throw new Error(`${t.name} cannot run, and CI is set: it ${reason}`);
  // One write, so that the lines of files that run at once do not mix.
  if (MADANG_SKIPPED) appendFileSync(MADANG_SKIPPED, `${t.name}: ${reason}\n`);
  t.skip(reason);
}
