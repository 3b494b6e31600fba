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
  signal.throwIfAborted();
  const aborted = new Deferred<never>();
  const end = onAbort(signal, () => aborted.reject(signal.reason as Error));
  return Promise.race([work(), aborted.promise]).finally(end);
}

/** Aborts with the first of these. `AbortSignal.any` is missing in Safari before 17.4. */
export function firstOf(...signals: AbortSignal[]): AbortSignal {
  const first = new AbortController();
  for (const signal of signals) {
    if (signal.aborted) first.abort(signal.reason);
    if (first.signal.aborted) break;
    const end = onAbort(signal, () => first.abort(signal.reason));
    onAbort(first.signal, end);
  }
  return first.signal;
}
