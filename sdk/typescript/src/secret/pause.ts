import { firstOf, unlessAborted } from '../deferred.js';

/** Resolves after the time, or when one of the signals aborts. */
export function pause(ms: number, ...signals: AbortSignal[]): Promise<void> {
  const timeUp = new AbortController();
  const timer = setTimeout(() => timeUp.abort(), ms);
  const first = firstOf(timeUp.signal, ...signals);
  return unlessAborted(first, () => new Promise<void>(() => {})).catch(() => clearTimeout(timer));
}
