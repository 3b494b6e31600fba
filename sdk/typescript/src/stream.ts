// Writes a message live from an async iterable. It keeps the whole text, since a new leader has none of the parts.

import type { Call } from './connection/calls.js';
import { repeat } from './connection/repeat.js';
import { asMadangError, MadangError } from './errors.js';
import { characterStart, toBytes, toText } from './live-text.js';
import type { UnsentMessage } from './outbox/outbox.js';

/** `buttons` and `mentions` count from the end on. `user` is for server keys: the member who writes, else it is the system. */
export type StreamOptions = Partial<
  Pick<UnsentMessage, 'cid' | 'reply' | 'thread' | 'mentions' | 'custom' | 'buttons'> & { user: string }
>;

/** A message that is written to its end, and durable. */
export interface Streamed {
  seq: number;
  text: string;
  /** A reader has asked to stop, and the iterable was ended. */
  stopped: boolean;
}

interface Target {
  call: Call;
  room: string;
  /** Logs the empty message. Resolves with its seq, and the longest text that the server takes. */
  open(): Promise<{ seq: number; bytesMax: number }>;
  /** What `finish` adds to the text. */
  atEnd: Pick<StreamOptions, 'buttons' | 'mentions'>;
}

/** What comes faster is joined: nobody sees more than 50 parts a second. */
const PART_GAP_MS = 20;
/** While the iterable is silent, an empty part keeps the message open, and finds a wish to stop or a new leader. */
const KEEP_ALIVE_MS = 2_000;
/** Fits a frame of 64 KiB even if JSON escapes every byte. */
const PART_BYTES_MAX = 8_192;
/** How long one part is tried. By then a server that is still there has closed the message. */
const PATIENCE_MS = 120_000;

export async function stream(target: Target, texts: AsyncIterable<string>): Promise<Streamed> {
  const source = new Source(texts);
  try {
    const { seq, bytesMax } = await target.open();
    void source.read(bytesMax);
    const where = { room: target.room, seq };
    const streamed = await write(target, seq, source).catch(async (error: unknown) => {
      if (!(error instanceof MadangError) || error.name !== 'live_ended') throw error;
      // The server has stopped it, or an earlier process with the same `cid` has finished it.
      const { text, live } = await target.call('live_text', where);
      if (live === 'abandoned') throw error;
      return { seq, text, stopped: live === 'stopped' };
    });
    if (source.isCut) throw tooLarge(bytesMax);
    return streamed;
  } finally {
    source.stop();
  }
}

async function write({ call, room, atEnd }: Target, seq: number, source: Source): Promise<Streamed> {
  const patiently = <Answer>(work: () => Promise<Answer>) => repeat(PATIENCE_MS, work, ({ temporary }) => temporary);
  let stopped = false;
  for (let offset = 0; ; ) {
    if (offset === source.bytes.length) await source.more(KEEP_ALIVE_MS);
    const { bytes, hasEnded, failure } = source;
    // It is not finished, since it is not whole: the server marks it as abandoned.
    if (failure !== null && offset === bytes.length) throw failure.thrown;
    const end = characterStart(bytes, offset + PART_BYTES_MAX);
    const part = { room, seq, offset, text: toText(bytes.subarray(offset, end)) };
    const nextAt = Date.now() + PART_GAP_MS;
    try {
      if (hasEnded && failure === null && end === bytes.length) {
        await patiently(() => call('finish', { ...part, ...atEnd }));
        return { seq, text: toText(bytes), stopped };
      }
      const { stop_asked } = await patiently(() => call('append', part));
      offset = end;
      stopped ||= stop_asked === true;
      if (stopped) source.stop();
    } catch (thrown) {
      const { name, length } = asMadangError(thrown);
      // If the server is not behind, it has another text, which no repeat changes.
      if (name !== 'wrong_offset' || length === undefined || length >= offset) throw thrown;
      offset = characterStart(bytes, length);
    }
    const waitMs = Math.min(PART_GAP_MS, nextAt - Date.now());
    if (waitMs > 0) await new Promise((resolve) => setTimeout(resolve, waitMs));
  }
}

/** Reads the iterable ahead of the parts. */
class Source {
  hasEnded = false;
  /** It had more than a message takes. */
  isCut = false;
  failure: { thrown: unknown } | null = null;
  readonly #iterator: AsyncIterator<string>;
  #buffer = new Uint8Array(0);
  #length = 0;
  #wake = () => {};

  constructor(texts: AsyncIterable<string>) {
    this.#iterator = texts[Symbol.asyncIterator]();
  }

  /** All text so far, in whole characters. */
  get bytes(): Uint8Array {
    return this.#buffer.subarray(0, this.#length);
  }

  async read(bytesMax: number): Promise<void> {
    this.#buffer = new Uint8Array(bytesMax);
    // A piece may end in the middle of a surrogate pair.
    let half = '';
    try {
      while (!this.hasEnded) {
        const { done, value } = await this.#iterator.next();
        if (this.hasEnded) return;
        if (!done && typeof value !== 'string') throw new TypeError(`stream takes texts, not ${typeof value}`);
        const text = done ? half : half + value;
        half = !done && /[\ud800-\udbff]$/.test(text) ? text.slice(-1) : '';
        this.#add(toBytes(text.slice(0, text.length - half.length)));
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

  #add(bytes: Uint8Array): void {
    const fitting = characterStart(bytes, this.#buffer.length - this.#length);
    this.#buffer.set(bytes.subarray(0, fitting), this.#length);
    this.#length += fitting;
    this.isCut = fitting < bytes.length;
    if (this.isCut) this.stop();
  }
}

const tooLarge = (bytesMax: number) =>
  new MadangError({
    name: 'too_large',
    message: `the text has more than the ${bytesMax} bytes of a message (limits.text_bytes_max): it ends with what fits`,
  });
