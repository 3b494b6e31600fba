// Named events with typed values.

type Handler = (value: never) => unknown;

export class Emitter<Events extends object> {
  readonly #handlers = new Map<keyof Events, Set<Handler>>();

  /** Calls `handler` for each event of this name. Returns a function that ends it. */
  on<Name extends keyof Events>(name: Name, handler: (value: Events[Name]) => unknown): () => void {
    const handlers = this.#handlers.get(name) ?? new Set();
    this.#handlers.set(name, handlers.add(handler));
    return () => void handlers.delete(handler);
  }

  /**
   * An exception of a handler is reported like any other uncaught one, and stops neither its neighbours nor us. The
   * promises of handlers that have not finished are added to `running`.
   */
  protected emit<Name extends keyof Events>(name: Name, value: Events[Name], running?: Promise<unknown>[]): void {
    for (const handler of [...(this.#handlers.get(name) ?? [])]) {
      try {
        const result = handler(value as never);
        if (result instanceof Promise) running?.push(result);
      } catch (error) {
        queueMicrotask(() => {
          throw error;
        });
      }
    }
  }
}

/** Does the work once for all calls of the same turn. */
export function oncePerTurn(work: () => void): () => void {
  let waiting = false;
  return () => {
    if (waiting) return;
    waiting = true;
    queueMicrotask(() => {
      waiting = false;
      work();
    });
  };
}
