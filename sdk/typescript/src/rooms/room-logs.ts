// Brings each event of each joined room once and in order of `seq`. What the server did not push is read from the
// history: after a long absence, or while a busy room gets less ("Hot rooms" in docs/protocol.md).

import type { Event, Page } from '../api.js';
import { asMadangError, reportBug } from '../errors.js';
import type { Delivered } from '../outbox/storage.js';

/** Events between `after` and `before` were not read, because they were too many, or a backup was restored. */
export interface Skipped {
  room: string;
  after: number;
  before: number;
}

export interface RoomLogsOptions {
  /** Reads the events behind a seq, oldest first. */
  read(room: string, after: number): Promise<Page>;
  onEvent(event: Event): void;
  onSkipped(skipped: Skipped): void;
  /** A room is delivered through this seq. Null: it is forgotten. Called before the event. */
  onMoved?(room: string, seq: number | null): void;
  /** The most missed events of one room that are read. */
  catchUpMax: number;
}

interface Log {
  /** All events up to here were delivered, or were there before the client. */
  through: number;
  /** The log is known to go through here. */
  end: number;
  /**
   * How much `through` says.
   * - `known`: exactly what it means
   * - `listed`: it is from a list of rooms, which may be ahead of the pushes. Events before it still count.
   * - `entering`: the user is joining, and the answer that says where is on its way
   */
  begins: 'known' | 'listed' | 'entering';
  timer?: ReturnType<typeof setTimeout>;
  reading: boolean;
}

/** Rooms that are read at the same time. */
const READS_AT_ONCE = 4;
/** A push that is later than this does not come. */
const PUSH_LATE_MS = 1_000;
const RETRY_MS = 5_000;
/** What the server says to those who are not in the room any more. */
const NO_MEMBER = new Set(['forbidden', 'not_found']);

export class RoomLogs {
  readonly #options: RoomLogsOptions;
  readonly #logs = new Map<string, Log>();
  /** Busy room → the time over which clients spread their reads. It may be told before the room is. */
  readonly #spreads = new Map<string, number>();
  readonly #queue = new Set<string>();
  #reads = 0;
  #breaks = 0;
  /** Whether all rooms that the user was in are known. */
  #isComplete = false;

  constructor(options: RoomLogsOptions) {
    this.#options = options;
  }

  /** An earlier client has delivered these rooms so far. All others were entered since. */
  restore(delivered: Delivered): void {
    this.#isComplete = true;
    for (const [room, seq] of Object.entries(delivered)) this.#add(room, seq, 'known');
  }

  /**
   * The log is shorter than what an earlier client has delivered: the cluster was restored from a backup. Where the backup
   * ended is not known, so any event may be new.
   */
  rewind(room: string, lastSeq: number): void {
    this.#move(room, this.#add(room, lastSeq, 'known'), lastSeq);
    if (lastSeq > 0) this.#options.onSkipped({ room, after: 0, before: lastSeq + 1 });
  }

  /** An event was pushed. */
  hear(event: Event): void {
    const { room, seq } = event;
    const log = this.#logs.get(room) ?? this.#add(room, seq - 1, this.#isComplete ? 'entering' : 'known');
    log.end = Math.max(log.end, seq);
    const isNext = seq === log.through + 1 || (log.begins === 'listed' && seq <= log.through);
    if (isNext && log.begins !== 'entering') this.#deliver(log, event);
    else this.#readAfter(room, log, 0);
  }

  /**
   * The user is in this room. Of one that was entered meanwhile, all after the read mark is new: it begins where the user
   * joined, and moves when the user sends or reads. What is not pushed of that is read.
   */
  joined(room: string, readSeq: number, lastSeq: number): void {
    const known = this.#logs.get(room);
    if (known === undefined && !this.#isComplete) return this.#move(room, this.#add(room, lastSeq, 'listed'), lastSeq);
    const log = known ?? this.#add(room, readSeq, 'known');
    if (known === undefined || log.begins === 'entering') {
      log.begins = 'known';
      this.#move(room, log, readSeq);
    }
    log.end = Math.max(log.end, lastSeq);
    // Most of it is on its way as pushes.
    this.#readAfter(room, log, PUSH_LATE_MS);
  }

  /** The log goes through here, and not all of it was pushed. */
  reaches(room: string, lastSeq: number): void {
    const log = this.#logs.get(room);
    if (log === undefined) return;
    log.end = Math.max(log.end, lastSeq);
    this.#readAfter(room, log, 0);
  }

  spread(room: string, spreadMs: number): void {
    if (spreadMs > 0) return void this.#spreads.set(room, spreadMs);
    this.#spreads.delete(room);
    const log = this.#logs.get(room);
    if (log !== undefined) this.#readAfter(room, log, 0);
  }

  /** The user is no longer in the room. */
  forget(room: string): void {
    clearTimeout(this.#logs.get(room)?.timer);
    if (this.#logs.delete(room)) this.#options.onMoved?.(room, null);
    this.#spreads.delete(room);
  }

  clear(): void {
    this.#isComplete = false;
    for (const room of this.#logs.keys()) this.forget(room);
  }

  /** From now on an unknown room counts as one that the user has entered since. */
  complete(): void {
    this.#isComplete = true;
  }

  /** The rooms were read on a new connection: reads go on. The server reports again which rooms are shed. */
  connected(): void {
    for (const [room, log] of this.#logs) this.#readAfter(room, log, PUSH_LATE_MS * Math.random());
  }

  disconnected(): void {
    this.#breaks += 1;
    for (const log of this.#logs.values()) {
      clearTimeout(log.timer);
      delete log.timer;
    }
    this.#spreads.clear();
    this.#queue.clear();
  }

  #add(room: string, seq: number, begins: Log['begins']): Log {
    const log: Log = { through: seq, end: seq, begins, reading: false };
    this.#logs.set(room, log);
    return log;
  }

  #move(room: string, log: Log, seq: number): void {
    log.through = seq;
    this.#options.onMoved?.(room, seq);
  }

  #deliver(log: Log, event: Event): void {
    this.#move(event.room, log, event.seq);
    log.begins = 'known';
    this.#options.onEvent(event);
  }

  #readAfter(room: string, log: Log, delayMs: number): void {
    if (log.end <= log.through || log.begins === 'entering' || log.reading || log.timer !== undefined) return;
    const spreadMs = this.#spreads.get(room);
    const waitMs = spreadMs === undefined ? delayMs : spreadMs * Math.random();
    log.timer = setTimeout(() => {
      delete log.timer;
      this.#queue.add(room);
      this.#next();
    }, waitMs);
  }

  #next(): void {
    for (const room of this.#queue) {
      if (this.#reads >= READS_AT_ONCE) return;
      this.#queue.delete(room);
      const log = this.#logs.get(room);
      if (log !== undefined && !log.reading) void this.#read(room, log);
    }
  }

  async #read(room: string, log: Log): Promise<void> {
    this.#reads += 1;
    log.reading = true;
    let retry = false;
    try {
      while (log.through < log.end && this.#logs.get(room) === log) {
        this.#skipTooMany(room, log);
        const { events, stale } = await this.#options.read(room, log.through);
        if (this.#logs.get(room) !== log) break;
        // A handler may close the client: the rest of the page is then left to the next one.
        const breaks = this.#breaks;
        for (const event of events) if (event.seq > log.through && breaks === this.#breaks) this.#deliver(log, event);
        if (events.length > 0) continue;
        // A node without a majority may not have them yet.
        if (stale) retry = true;
        else log.end = log.through;
        break;
      }
    } catch (thrown) {
      const { name } = asMadangError(thrown);
      if (NO_MEMBER.has(name)) this.forget(room);
      // Without a connection the next one goes on here.
      else retry = !reportBug(thrown) && name !== 'offline' && name !== 'closed';
    } finally {
      this.#reads -= 1;
      log.reading = false;
      this.#next();
    }
    if (retry && this.#logs.get(room) === log) this.#readAfter(room, log, RETRY_MS * (0.5 + Math.random()));
  }

  #skipTooMany(room: string, log: Log): void {
    const first = log.end - this.#options.catchUpMax + 1;
    if (first <= log.through + 1) return;
    const skipped = { room, after: log.through, before: first };
    this.#move(room, log, first - 1);
    this.#options.onSkipped(skipped);
  }
}
