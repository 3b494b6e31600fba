// A live window on the newest part of a room's log. Pages never change but through later events, which are applied here,
// so that a room that was open before opens again without a request.

import type { Event, Page, Pushes } from '../api.js';
import { Emitter } from '../emitter.js';
import { MadangError } from '../errors.js';
import { LiveTexts, type LiveTextsOptions } from '../live-text.js';
import { sameOr } from '../snapshot.js';
import type { Streamed, StreamOptions } from '../stream.js';
import { applyToMessage, type MessageEvent, withOwnVote } from './messages.js';

export interface TimelineEvents {
  /** `events`, `hasOlder` or `lastSeq` has changed. */
  change: undefined;
}

export interface TimelineOptions {
  read(where: { before?: number; after?: number; limit?: number; cached?: boolean }): Promise<Page>;
  readLive: LiveTextsOptions['read'];
  stream(texts: AsyncIterable<string>, options?: StreamOptions): Promise<Streamed>;
  me: string;
  eventsMax: number;
}

/** These are about a message, and are applied to it. They are no rows of their own. */
const APPLIED = new Set<Event['kind']>(['edited', 'deleted', 'reacted', 'voted', 'pressed', 'expired']);
/** A larger gap is not read. The window starts anew at the end. */
const GAP_MAX = 200;

export class Timeline extends Emitter<TimelineEvents> {
  /** @internal How many components show it. It is kept up to date for them, whatever `timelinesMax` is. */
  viewers = 0;
  readonly #options: TimelineOptions;
  readonly #live: LiveTexts;
  #events: Event[] = [];
  #messages: MessageEvent[] = [];
  /** The log from the first row's seq through here is in the window. */
  #through = 0;
  /** The log is known to go through here. */
  #end = 0;
  #from = 0;
  #older = true;
  #reading: Promise<void> | null = null;

  /** @internal */
  constructor(options: TimelineOptions) {
    super();
    this.#options = options;
    this.#live = new LiveTexts({
      message: (_, seq) => this.#messages.findLast((message) => message.seq === seq),
      read: options.readLive,
      onText: (_, seq, text) => this.#change(seq, (message) => ({ ...message, text })),
      onEnd: (_, seq) => void this.#readEnded(seq).catch(() => {}),
    });
  }

  /** What stands in the log, oldest first: messages as they are now, and who came, left or changed the room. */
  get events(): readonly Event[] {
    return this.#events;
  }

  /** The messages among `events`. Both are the same array until something in them changes. */
  get messages(): MessageEvent[] {
    return this.#messages;
  }

  /** The newest event that is applied, be it only the end of a live message: what to give to `mark_read`. */
  get lastSeq(): number {
    return this.#through;
  }

  /** Whether the log has more before the first of `events`. */
  get hasOlder(): boolean {
    return this.#older;
  }

  /** Adds the page before the first event. Resolves with `hasOlder`. */
  async older(): Promise<boolean> {
    const before = this.#from;
    if (!this.#older || before === 0) return this.#older;
    if (this.#events.length >= this.#options.eventsMax) throw full(this.#options.eventsMax);
    const { events, more } = await this.#options.read({ before });
    // Another call was faster, or the window starts anew.
    if (before !== this.#from) return this.#older;
    this.#from = events[0]?.seq ?? before;
    this.#older = more;
    this.#show([...events.filter(isRow), ...this.#events]);
    this.checkLive(events);
    return more;
  }

  /** Writes a message live in this room, as `client.stream` does. */
  stream(texts: AsyncIterable<string>, options?: StreamOptions): Promise<Streamed> {
    return this.#options.stream(texts, options);
  }

  /** @internal */
  get isLoaded(): boolean {
    return this.#through > 0;
  }

  /** @internal Reads what the window lacks. Resolves when it reaches the end of the log. */
  refresh(): Promise<void> {
    this.#reading ??= this.#read();
    return this.#reading;
  }

  /** @internal The next event of the room. One that is further ahead means that some were skipped. */
  hear(event: Event): void {
    this.#end = Math.max(this.#end, event.seq);
    if (this.#reading === null && event.seq === this.#through + 1) this.#append([event]);
    else if (this.#through > 0 && event.seq > this.#through) this.refresh().catch(() => {});
    if (isBeingWritten(event)) this.#live.opened(event);
  }

  /** @internal */
  hearPart(part: Pushes['part']): void {
    this.#live.hear(part);
  }

  /** @internal Parts of these messages may have been missed. */
  checkLive(events: readonly Event[] = this.#events): void {
    for (const event of events) if (isBeingWritten(event)) this.#live.check(event);
  }

  /** @internal The server has taken the user's vote. */
  voted(seq: number, answers: readonly number[]): void {
    this.#change(seq, (message) => withOwnVote(message, answers));
  }

  #change(seq: number, changed: (message: MessageEvent) => MessageEvent): void {
    this.#show(this.#events.map((row) => (row.seq === seq && row.kind === 'message' ? changed(row) : row)));
  }

  /** The message has ended, and no event has said so yet. Only the log has its `buttons` and `custom`. */
  async #readEnded(seq: number): Promise<void> {
    const [now] = (await this.#options.read({ after: seq - 1, limit: 1 })).events;
    if (now?.kind === 'message' && now.seq === seq && !isBeingWritten(now))
      this.#change(seq, (known) => (isBeingWritten(known) ? now : known));
  }

  async #read(): Promise<void> {
    try {
      do {
        if (this.#through === 0 || this.#end - this.#through > GAP_MAX) await this.#restart();
        else {
          const { events } = await this.#options.read({ after: this.#through });
          this.#append(events);
          if (events.length === 0) break;
        }
      } while (this.#through < this.#end);
      this.checkLive();
    } finally {
      this.#reading = null;
    }
  }

  async #restart(): Promise<void> {
    const { events, more } = await this.#options.read({ cached: true });
    this.#from = events[0]?.seq ?? 0;
    this.#through = events.at(-1)?.seq ?? 0;
    this.#end = Math.max(this.#end, this.#through);
    this.#older = more;
    this.#show(events.filter(isRow));
  }

  #append(events: readonly Event[]): void {
    const rows = [...this.#events];
    for (const event of events) {
      if (event.seq <= this.#through) continue;
      this.#through = event.seq;
      if (event.kind === 'expired') this.#expire(rows, event.before);
      applyToRows(rows, event, this.#options.me);
      if (isRow(event)) rows.push(event);
    }
    const kept = rows.slice(-this.#options.eventsMax);
    if (kept.length < rows.length) {
      this.#from = kept[0]?.seq ?? this.#from;
      this.#older = true;
    }
    this.#show(kept);
    // Only a message that has ended can be edited. An older server drops the end together with the text.
    for (const event of events) if (event.kind === 'edited') this.#live.check({ room: event.room, seq: event.target });
  }

  /** The log has nothing before this seq any more. */
  #expire(rows: Event[], before: number): void {
    if (this.#from > before) return;
    const first = rows.findIndex(({ seq }) => seq >= before);
    rows.splice(0, first < 0 ? rows.length : first);
    this.#from = before;
    this.#older = false;
  }

  #show(events: Event[]): void {
    const messages = events.filter((event) => event.kind === 'message');
    this.#events = sameOr(this.#events, events);
    this.#messages = sameOr(this.#messages, messages);
    this.emit('change', undefined);
  }
}

const isBeingWritten = (event: Event) => event.kind === 'message' && event.live === 'writing';

const isRow = (event: Event) => !APPLIED.has(event.kind);

function applyToRows(rows: Event[], event: Event, me: string): void {
  const target = event.kind === 'message' ? event.thread : 'target' in event ? event.target : undefined;
  const at = typeof target === 'number' ? rows.findIndex(({ seq }) => seq === target) : -1;
  const message = rows[at];
  if (message?.kind === 'message') rows[at] = applyToMessage(message, event, me);
}

const full = (eventsMax: number) =>
  new MadangError({
    name: 'timeline_full',
    message: `the timeline has ${eventsMax} events already (option timelineEventsMax): read older ones with \`history\``,
  });
