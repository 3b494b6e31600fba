// What the device has of one room, during one transaction. It has each event as `history` returns it, so nothing remains of
// a text that was edited or deleted.
//
// Records: `<room>` is the head, and `<room>/<n>` has the events whose seq divided by CHUNK is n.

import type { Event, Page } from '../api.js';
import { isNewest, type LogPage, type PageQuery } from '../rooms/log-window.js';
import { applyToMessage, type MessageEvent, targetsOf } from '../rooms/messages.js';
import { fromOn, merged, type Span, spanAt, spanOf } from './spans.js';

const CHUNK = 64;
const chunkOf = (seq: number) => Math.floor(seq / CHUNK);

/** The records of a transaction. */
export interface Records {
  /** Throws if the record is missing. */
  read<T>(key: string): Promise<T>;
  /** Returns its bytes. Null removes it. */
  write(key: string, value: object | null): number;
}

/** What is known of a room without reading its records. */
export interface Summary {
  /** All stored messages show the effects of the log through here. Some may show later ones too. */
  applied: number;
  bytes: number;
  used_ms: number;
  /** The time of the first stored event. */
  first_ms: number;
  /** The room's retention. */
  days?: number | undefined;
}

export interface Head {
  /** Here all events are stored. */
  spans: Span[];
  /** Root → where all its replies are stored, apart from `spans`. */
  threads: Record<number, Span[]>;
  chunks: Record<number, { bytes: number; first_ms: number; threads: number[] }>;
}

export class StoredLog {
  readonly summary: Summary;
  readonly #room: string;
  readonly #me: string;
  readonly #head: Head;
  readonly #records: Records;
  readonly #chunks = new Map<number, Event[]>();
  readonly #changed = new Set<number>();
  #isHeadChanged = false;

  constructor(room: string, me: string, summary: Summary, head: Head, records: Records) {
    this.summary = summary;
    this.#room = room;
    this.#me = me;
    this.#head = head;
    this.#records = records;
  }

  /** Takes a pushed event if it is the next one. What it removes goes even if it is not. */
  async hear(event: Event): Promise<void> {
    if (event.seq <= this.summary.applied) return;
    const isNext = event.seq === this.summary.applied + 1;
    if (isNext || event.kind === 'deleted' || event.kind === 'expired') await this.#apply(event);
    if (!isNext) return;
    await this.#put(event);
    this.#cover([event.seq, event.seq]);
    this.summary.applied = event.seq;
  }

  /** Takes a page of the server, whose messages show the effects of the log through `asOf`. */
  async keep(query: PageQuery, page: Page, asOf: number): Promise<void> {
    const { applied } = this.summary;
    const span = spanOf(query, page, asOf);
    // These have overtaken the page. Without all of them it might bring back what is deleted.
    const later = await this.#take([asOf + 1, applied], 'first', Infinity);
    if (later.length < applied - asOf) return;
    if (query.thread === undefined) {
      const first = page.events[0]?.seq ?? 0;
      if (span[0] < first) await this.#expire(first);
      if (span[0] <= applied + 1 && span[1] > applied) {
        for (const event of page.events) if (event.seq > applied) await this.#apply(event);
        this.summary.applied = span[1];
      }
    }
    for (const event of page.events) await this.#put(later.reduce((kept, next) => this.#after(kept, next), event));
    this.#cover(span, query.thread);
    for (const event of later) if (event.kind === 'expired') await this.#expire(event.before);
  }

  /**
   * A page, or null if the device lacks that part of the log. It ends at a gap. It `isWhole` if the server would not give
   * more at once, or if the next page goes on at the gap anyway.
   */
  async page(query: PageQuery): Promise<{ page: LogPage; isWhole: boolean } | null> {
    const { thread, before, after, around, limit } = query;
    const { applied } = this.summary;
    const own = thread === undefined ? [] : [[1, thread] satisfies Span, ...(this.#head.threads[thread] ?? [])];
    const spans = merged([...this.#head.spans, ...own]);
    const seq = around ?? (after !== undefined ? after + 1 : (before ?? 0) - 1);
    const span = isNewest(query) ? spans.at(-1) : spanAt(spans, seq);
    if (span === undefined) return null;
    const [from, through] = span;
    const isAtEnd = through >= applied && span === spans.at(-1);
    // Events from the middle on are read forwards, and the others backwards.
    const middle = isNewest(query) ? through + 1 : (before ?? seq);
    const olderMax = after !== undefined ? 0 : around !== undefined ? Math.floor(limit / 2) : limit;
    const older = olderMax === 0 ? [] : await this.#take([from, middle - 1], 'last', olderMax + 1, thread);
    const hasOlder = older.length > olderMax;
    if (hasOlder) older.shift();
    const newerMax = olderMax === limit ? 0 : limit - older.length;
    const newer = newerMax === 0 ? [] : await this.#take([middle, through], 'first', newerMax + 1, thread);
    const hasNewer = newer.length > newerMax;
    if (hasNewer) newer.pop();
    const events = [...older, ...newer];
    const more = after !== undefined ? hasNewer || !isAtEnd : hasOlder || from > 1;
    if (events.length === 0 && (more || (isNewest(query) && !isAtEnd))) return null;
    const hasStart = older.length === olderMax || from === 1;
    const hasEnd = isAtEnd || (around !== undefined && newer.length === newerMax);
    const isWhole = (before ?? after) !== undefined ? events.length > 0 : hasStart && hasEnd;
    const stored_seq = isNewest(query) ? Math.min(applied, through) : applied;
    return { page: { events, more, stored_seq }, isWhole };
  }

  events(): Promise<Event[]> {
    return this.#take([1, Infinity], 'first', Infinity);
  }

  async change(seq: number, changed: (message: MessageEvent) => MessageEvent): Promise<void> {
    await this.#map(chunkOf(seq), (kept) => (kept.seq === seq && kept.kind === 'message' ? changed(kept) : kept));
  }

  /** Drops events from the beginning, as retention does. The server may still have them. */
  async dropOlderThan(at_ms: number): Promise<void> {
    for (const number of this.#numbers()) {
      const young = (await this.#chunk(number)).find((event) => event.at_ms > at_ms);
      if (young !== undefined) return this.dropBefore(young.seq);
    }
    await this.dropBefore(Infinity);
  }

  /** Drops the oldest chunks that have at least so many bytes. */
  async dropBytes(bytes: number): Promise<void> {
    let dropped = 0;
    for (const number of this.#numbers()) {
      if (dropped >= bytes) return this.dropBefore(number * CHUNK);
      dropped += this.#head.chunks[number]?.bytes ?? 0;
    }
    await this.dropBefore(Infinity);
  }

  async dropBefore(seq: number): Promise<void> {
    for (const number of this.#numbers().filter((each) => each * CHUNK < seq))
      this.#set(number, number < chunkOf(seq) ? [] : (await this.#chunk(number)).filter((kept) => kept.seq >= seq));
    const threads = Object.entries(this.#head.threads).map(([root, spans]) => [root, fromOn(spans, seq)] as const);
    this.#head.threads = Object.fromEntries(threads.filter(([, spans]) => spans.length > 0));
    this.#head.spans = fromOn(this.#head.spans, seq);
    this.#isHeadChanged = true;
  }

  /** Writes what has changed. A room without events has no records, and 0 bytes. */
  save(): void {
    if (!this.#isHeadChanged) return;
    for (const number of this.#changed) {
      const events = this.#chunks.get(number) ?? [];
      const bytes = this.#records.write(`${this.#room}/${number}`, events.length === 0 ? null : events);
      const threads = [...new Set(events.flatMap((event) => (event.kind === 'message' && event.thread) || []))];
      if (events[0] === undefined) delete this.#head.chunks[number];
      else this.#head.chunks[number] = { bytes, first_ms: events[0].at_ms, threads };
    }
    const chunks = Object.values(this.#head.chunks);
    const headBytes = this.#records.write(this.#room, chunks.length === 0 ? null : this.#head);
    this.summary.bytes = chunks.reduce((sum, { bytes }) => sum + bytes, headBytes);
    this.summary.first_ms = chunks[0]?.first_ms ?? 0;
    this.#changed.clear();
    this.#isHeadChanged = false;
  }

  async #apply(event: Event): Promise<void> {
    if (event.kind === 'expired') return this.#expire(event.before);
    const numbers = targetsOf(event).map(chunkOf);
    // Any message may have the name or the role of its sender.
    if (event.kind === 'named' || event.kind === 'role') numbers.push(...this.#numbers());
    // Earlier edits have the text too. They lie between the message and this event.
    if (event.kind === 'edited' || event.kind === 'deleted')
      numbers.push(...this.#numbers().filter((number) => number > chunkOf(event.target)));
    for (const number of new Set(numbers)) await this.#map(number, (kept) => this.#after(kept, event));
  }

  /** A stored event as `history` returns it after a later one. */
  #after(kept: Event, event: Event): Event {
    if (kept.kind === 'message') return withEditCounted(applyToMessage(kept, event, this.#me), event);
    if (kept.kind !== 'edited' || (event.kind !== 'edited' && event.kind !== 'deleted')) return kept;
    if (kept.target !== event.target || kept.seq >= event.seq) return kept;
    const { text: _text, data: _data, mentions: _mentions, buttons: _buttons, custom: _custom, ...overwritten } = kept;
    return overwritten;
  }

  /** The log has nothing before this seq. */
  async #expire(before: number): Promise<void> {
    await this.dropBefore(before);
    this.#cover([1, before - 1]);
  }

  #cover(span: Span, thread?: number): void {
    if (thread === undefined) this.#head.spans = merged([...this.#head.spans, span]);
    else this.#head.threads[thread] = merged([...(this.#head.threads[thread] ?? []), span]);
    this.#isHeadChanged = true;
  }

  /** The first or last events of a span, oldest first. With `thread`, only its replies. */
  async #take([from, through]: Span, end: 'first' | 'last', count: number, thread?: number): Promise<Event[]> {
    const isWanted = (event: Event) =>
      event.seq >= from &&
      event.seq <= through &&
      (thread === undefined || (event.kind === 'message' && event.thread === thread));
    const mayHave = (number: number) =>
      thread === undefined || this.#changed.has(number) || this.#head.chunks[number]?.threads.includes(thread);
    const numbers = this.#numbers().filter(
      (each) => each >= chunkOf(from) && each <= chunkOf(through) && mayHave(each),
    );
    const events: Event[] = [];
    for (const number of end === 'first' ? numbers : numbers.reverse()) {
      if (events.length >= count) break;
      events[end === 'first' ? 'push' : 'unshift'](...(await this.#chunk(number)).filter(isWanted));
    }
    return end === 'first' ? events.slice(0, count) : events.slice(-count);
  }

  async #put(event: Event): Promise<void> {
    const events = await this.#chunk(chunkOf(event.seq));
    const [before, after] = [events.filter(({ seq }) => seq < event.seq), events.filter(({ seq }) => seq > event.seq)];
    this.#set(chunkOf(event.seq), [...before, event, ...after]);
  }

  async #map(number: number, changed: (event: Event) => Event): Promise<void> {
    const before = await this.#chunk(number);
    const events = before.map(changed);
    if (events.some((event, at) => event !== before[at])) this.#set(number, events);
  }

  #set(number: number, events: Event[]): void {
    this.#chunks.set(number, events);
    this.#changed.add(number);
    this.#isHeadChanged = true;
  }

  async #chunk(number: number): Promise<Event[]> {
    if (!this.#chunks.has(number) && number in this.#head.chunks)
      this.#chunks.set(number, await this.#records.read(`${this.#room}/${number}`));
    return this.#chunks.get(number) ?? [];
  }

  #numbers(): number[] {
    const numbers = new Set([...Object.keys(this.#head.chunks).map(Number), ...this.#changed]);
    return [...numbers].sort((one, other) => one - other);
  }
}

/** `history` also counts an edit whose event has no text, which `applyToMessage` does not. */
function withEditCounted(message: MessageEvent, event: Event): MessageEvent {
  if (event.kind !== 'edited' || event.target !== message.seq || event.live !== undefined) return message;
  const { at_ms = 0, count = 0 } = message.edited ?? {};
  if (message.deleted || message.live === 'writing' || event.at_ms <= at_ms) return message;
  return { ...message, edited: { at_ms: event.at_ms, count: count + 1 } };
}
