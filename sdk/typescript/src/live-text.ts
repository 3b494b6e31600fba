// Joins the parts of messages that are written live. Offsets count the UTF-8 bytes of the whole text.

import type { Pushes } from './api.js';

type Part = Pushes['part'];
type Where = Pick<Part, 'room' | 'seq'>;

const encoder = new TextEncoder();
/** A text may begin with U+FEFF, which counts. React Native has no decoder. */
const decoder = globalThis.TextDecoder && new TextDecoder('utf-8', { ignoreBOM: true });

/** @internal */
export const toBytes = (text: string): Uint8Array => encoder.encode(text);

/** @internal */
export const toText = (bytes: Uint8Array): string =>
  decoder?.decode(bytes) ??
  decodeURIComponent(Array.from(bytes, (byte) => `%${byte.toString(16).padStart(2, '0')}`).join(''));

/** @internal The offset itself, or where the character begins that it is in. At most the end. */
export function characterStart(bytes: Uint8Array, offset: number): number {
  let at = Math.min(offset, bytes.length);
  while (((bytes[at] ?? 0) & 0xc0) === 0x80) at -= 1;
  return at;
}

/** The text after a part. A repeat or an overlap is harmless. Null: something is missing before it, so ask `live_text`. */
export function withPart(text: string, part: Pick<Part, 'offset' | 'text'>): string | null {
  const bytes = toBytes(text);
  if (part.offset === bytes.length) return text + part.text;
  if (characterStart(bytes, part.offset) !== part.offset) return null;
  const end = part.offset + toBytes(part.text).length;
  const rest = characterStart(bytes, end) === end ? toText(bytes.subarray(end)) : '';
  return toText(bytes.subarray(0, part.offset)) + part.text + rest;
}

export interface LiveTextsOptions {
  /** The message as the application keeps it, if it does. */
  message(room: string, seq: number): { text: string; live?: string } | undefined;
  /** Calls `live_text`. */
  read(where: Where): Promise<{ text: string; live?: string }>;
  /** A message that is being written has this text now. */
  onText(room: string, seq: number, text: string): void;
  /** A message that the application has as `writing` has ended. Read it again, unless its event comes first. */
  onEnd?(room: string, seq: number): void;
}

/** Parts of one message that wait for a read. Later ones are left to the next read. */
const WAITING_MAX = 500;
/** Messages of which a part came first. The oldest is forgotten: its next part shows the gap. */
const EARLY_MAX = 200;
/** Between two reads of one message. A new leader lacks the text until the sender has repeated it. */
const READ_GAP_MS = 250;

/** Keeps the texts of an application's messages up to date: applies parts, and reads what is missing. */
export class LiveTexts {
  readonly #options: LiveTextsOptions;
  /** The messages that are being read, with the parts that came meanwhile. */
  readonly #reads = new Map<string, { parts: Part[]; isAskedAgain: boolean }>();
  readonly #early = new Set<string>();

  constructor(options: LiveTextsOptions) {
    this.#options = options;
  }

  /** The push `part`. */
  hear(part: Part): void {
    const key = keyOf(part);
    if (this.#options.message(part.room, part.seq) === undefined) {
      this.#early.add(key);
      const [oldest = key] = this.#early;
      if (this.#early.size > EARLY_MAX) this.#early.delete(oldest);
    } else if (!this.#apply(part)) {
      this.check(part);
      const parts = this.#reads.get(key)?.parts;
      if (parts !== undefined && parts.length < WAITING_MAX) parts.push(part);
    }
  }

  /** A pushed message is kept now. Its text is read only if a part has overtaken it. */
  opened(message: Where): void {
    if (this.#early.delete(keyOf(message))) this.check(message);
  }

  /** Reads the text if the message is being written: for those of a page of history, and for all after a break. */
  check({ room, seq }: Where): void {
    const known = this.#reads.get(keyOf({ room, seq }));
    if (known !== undefined) known.isAskedAgain = true;
    else void this.#read({ room, seq });
  }

  async #read(where: Where): Promise<void> {
    const read = { parts: [] as Part[], isAskedAgain: true };
    this.#reads.set(keyOf(where), read);
    try {
      while (read.isAskedAgain && this.#textOf(where) !== undefined) {
        read.isAskedAgain = false;
        // After a failure the next part, the next connection or the end of the message brings the text.
        const answer = await this.#options.read(where).catch(() => null);
        if (answer !== null) this.#apply({ ...where, offset: 0, text: answer.text });
        if (answer?.live !== undefined && answer.live !== 'writing' && this.#textOf(where) !== undefined)
          return this.#options.onEnd?.(where.room, where.seq);
        const parts = read.parts.splice(0);
        const fits = parts.map((part) => this.#apply(part));
        if (parts.length > 0 && parts.length < WAITING_MAX && !fits.includes(false)) read.isAskedAgain = false;
        if (read.isAskedAgain) await new Promise((resolve) => setTimeout(resolve, READ_GAP_MS));
      }
    } finally {
      this.#reads.delete(keyOf(where));
    }
  }

  /** False if something is missing before the part. */
  #apply(part: Part): boolean {
    const before = this.#textOf(part);
    if (before === undefined) return true;
    const after = withPart(before, part);
    if (after !== null && after !== before) this.#options.onText(part.room, part.seq, after);
    return after !== null;
  }

  #textOf({ room, seq }: Where): string | undefined {
    const message = this.#options.message(room, seq);
    return message?.live === 'writing' ? message.text : undefined;
  }
}

const keyOf = ({ room, seq }: Where) => `${room} ${seq}`;
