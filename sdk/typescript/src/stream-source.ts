// Reads the iterable of a live message ahead of its parts.

import { characterStart, toBytes } from './live-text.js';

/** Where Hermes lacks the symbol, Babel gives async generators this key. */
export const ASYNC_ITERATOR: typeof Symbol.asyncIterator = Symbol.asyncIterator ?? ('@@asyncIterator' as never);

export class Source {
  hasEnded = false;
  failure: { thrown: unknown } | null = null;
  readonly #iterator: AsyncIterator<string>;
  #buffer = new Uint8Array(0);
  #length = 0;
  #wake = () => {};

  constructor(texts: AsyncIterable<string>) {
    this.#iterator = texts[ASYNC_ITERATOR]();
  }

  /** All text so far, in whole characters. */
  get bytes(): Uint8Array {
    return this.#buffer.subarray(0, this.#length);
  }

  /** Ends the iterable when it has more than `bytesMax`. */
  async read(bytesMax: number): Promise<void> {
    // A piece may end in the middle of a surrogate pair.
    let half = '';
    try {
      while (!this.hasEnded) {
        const { done, value } = await this.#iterator.next();
        if (this.hasEnded) return;
        if (!done && typeof value !== 'string') throw new TypeError(`stream takes texts, not ${typeof value}`);
        const text = done ? half : half + value;
        half = !done && /[\ud800-\udbff]$/.test(text) ? text.slice(-1) : '';
        this.#add(toBytes(text.slice(0, text.length - half.length)), bytesMax);
        if (done) this.hasEnded = true;
        if (done || text !== half) this.#wake();
      }
    } catch (thrown) {
      if (!this.hasEnded) this.failure = { thrown };
      this.stop();
    }
  }

  /** Resolves when there is more text, or will be none, or after this time. */
  more(withinMs: number): Promise<void> {
    if (this.hasEnded) return Promise.resolve();
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, withinMs);
      this.#wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }

  /** Does not wait for the iterator: a generator returns only once its next text has come. */
  stop(): void {
    if (this.hasEnded) return;
    this.hasEnded = true;
    this.#wake();
    (async () => this.#iterator.return?.())().catch(() => {});
  }

  #add(bytes: Uint8Array, bytesMax: number): void {
    const fitting = characterStart(bytes, bytesMax - this.#length);
    if (this.#length + fitting > this.#buffer.length) {
      const larger = new Uint8Array(2 * (this.#length + fitting));
      larger.set(this.bytes);
      this.#buffer = larger;
    }
    this.#buffer.set(bytes.subarray(0, fitting), this.#length);
    this.#length += fitting;
    if (fitting < bytes.length) this.stop();
  }
}
