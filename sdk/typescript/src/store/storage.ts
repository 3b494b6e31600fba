// Where the store of events keeps its records: texts by key.

/** A `Map<string, string>` is one. Each method may return a promise. */
export interface EventTable {
  get(key: string): string | null | undefined | Promise<string | null | undefined>;
  set(key: string, value: string): unknown;
  delete(key: string): unknown;
  clear(): unknown;
}

/** `indexedDbEvents()` in browsers, or yours. */
export interface EventStorage {
  /**
   * Runs `work` as one transaction: nobody else writes meanwhile, and all of its changes are stored or none. `work` waits
   * only for the table, and may be run again. A storage that is full rejects with the name `QuotaExceededError`.
   */
  transact<T>(work: (table: EventTable) => Promise<T>): Promise<T>;
}

export const isFull = (error: unknown) => (error as Error | null)?.name === 'QuotaExceededError';
