/** A promise that is settled from outside. */
export class Deferred<Value> {
  resolve!: (value: Value) => void;
  reject!: (error: Error) => void;
  readonly promise = new Promise<Value>((resolve, reject) => {
    this.resolve = resolve;
    this.reject = reject;
  });

  constructor() {
    // It may fail before anybody listens. Whoever listens later hears of it.
    this.promise.catch(() => {});
  }
}

/** The signals of React Native have no `reason` and no `throwIfAborted`. These functions do without. */
const reasons = new WeakMap<AbortSignal, unknown>();

export function abort(controller: AbortController, reason: unknown): void {
  if (!controller.signal.aborted) reasons.set(controller.signal, reason);
  controller.abort(reason);
}

export const reasonOf = (signal: AbortSignal): unknown =>
  signal.reason ?? reasons.get(signal) ?? Object.assign(new Error('it was aborted'), { name: 'AbortError' });

export function throwIfAborted(signal: AbortSignal | undefined): void {
  if (signal?.aborted) throw reasonOf(signal);
}

const waiting = new WeakMap<AbortSignal, Set<() => void>>();

/** Returns a function that ends the wait. All who wait share one listener, since Node.js warns of more than ten. */
function onAbort(signal: AbortSignal, handler: () => void): () => void {
  const handlers = waiting.get(signal) ?? new Set();
  if (!waiting.has(signal))
    signal.addEventListener('abort', () => {
      for (const each of handlers) each();
    });
  waiting.set(signal, handlers.add(handler));
  return () => void handlers.delete(handler);
}

/** Does the work. Rejects with the reason of `signal` as soon as that aborts, even if the work goes on. */
export async function unlessAborted<Value>(signal: AbortSignal, work: () => Promise<Value>): Promise<Value> {
  throwIfAborted(signal);
  const aborted = new Deferred<never>();
  const end = onAbort(signal, () => aborted.reject(reasonOf(signal) as Error));
  return Promise.race([work(), aborted.promise]).finally(end);
}

/** Aborts with the first of these. `AbortSignal.any` is missing in Safari before 17.4. */
export function firstOf(...signals: AbortSignal[]): AbortSignal {
  const first = new AbortController();
  for (const signal of signals) {
    if (signal.aborted) abort(first, reasonOf(signal));
    if (first.signal.aborted) break;
    const end = onAbort(signal, () => abort(first, reasonOf(signal)));
    onAbort(first.signal, end);
  }
  return first.signal;
}
