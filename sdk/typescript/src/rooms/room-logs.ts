// Brings each event of each joined room once and in order of `seq`. What the server did not push is read from the
// history: after a long absence, or while a busy room gets less ("Hot rooms" in docs/protocol.md).

import type { Event, Page } from '../api.js';
import { asMadangError, reportBug } from '../errors.js';
import type { Position } from './delivered.js';

/** Events between `after` and `before` were not read, because they were too many. */
export interface Skipped {
  room: string;
  after: number;
  before: number;
}

export interface RoomLogsOptions {
  /** Reads a page of the history. */
  read(room: string, where: { after: number } | { before: number; limit?: number }): Promise<Page>;
  me(): string;
  /** Its events may be pushed although the user is not in it. */
  isWatched?(room: string): boolean;
  /** What the other rooms miss is read once they are followed again. */
  isFollowed?(room: string): boolean;
  onEvent(event: Event): void;
  onSkipped(skipped: Skipped): void;
  /** A room is delivered through this seq. Null: it is forgotten. Called before the event. */
  onMoved?(room: string, seq: number | null, atMs?: number): void;
  /** The most missed events of one room that are read. */
  catchUpMax(): number;
}

interface Log {
  /** All events up to here were delivered, or were there before the client. */
  through: number;
  /** As in a `Position`. */
  atMs: number | undefined;
  /** The log is known to go through here. */
  end: number;
  /**
   * How much `through` says.
   * - `known`: exactly what it means
   * - `listed`: it is from a list of rooms, which may be ahead of the pushes. Events before it still count.
   * - `entering`: the user is joining, and the answer that says where is on its way
   * - `doubted`: it is from an earlier client or another cluster, or is only a read mark. Events before it count if they
   *   are newer than `atMs`, and the user was in the room.
   */
  begins: 'known' | 'listed' | 'entering' | 'doubted';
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
  /** Until all rooms are listed: the newest time that an earlier client has stored. Rooms that it lacks were entered since. */
  #absentSinceMs: number | undefined;

  constructor(options: RoomLogsOptions) {
    this.#options = options;
  }

  /** An earlier client has delivered these rooms so far. All others were entered since. */
  restore(positions: Map<string, Position>): void {
    for (const [room, { seq, atMs }] of positions) this.#add(room, seq, 'known').atMs = atMs;
    this.doubtAll();
  }

  /** The cluster may have been restored from a backup, so a seq that was delivered may now be that of another event. */
  doubtAll(): void {
    this.#isComplete = true;
    this.#absentSinceMs = 0;
    for (const [room, { through, atMs, timer }] of [...this.#logs]) {
      clearTimeout(timer);
      // A new object ends the reads of the old one.
      this.#logs.set(room, { through, atMs, end: 0, begins: 'doubted', reading: false });
      this.#absentSinceMs = Math.max(this.#absentSinceMs, atMs ?? Date.now());
    }
  }

  /** A current list has this room, whose newest message is of this time. Without news, the history need not be read. */
  confirm(room: string, lastSeq: number, messageMs = 0): void {
    const log = this.#logs.get(room);
    if (log?.begins !== 'doubted' || log.through !== lastSeq || messageMs > (log.atMs ?? Infinity)) return;
    log.begins = 'known';
    log.atMs ??= Math.max(messageMs, Date.now());
    this.#move(room, log, lastSeq);
  }

  rooms(): Iterable<string> {
    return this.#logs.keys();
  }

  /** An event was pushed. */
  hear(event: Event): void {
    const { room, seq } = event;
    const mayBeOutside = this.#isComplete || this.#options.isWatched?.(room);
    const log = this.#logs.get(room) ?? this.#add(room, seq - 1, mayBeOutside ? 'entering' : 'known');
    log.end = Math.max(log.end, seq);
    const isNext = seq === log.through + 1 || (log.begins === 'listed' && seq <= log.through);
    if (isNext && log.begins !== 'entering' && log.begins !== 'doubted') this.#deliver(log, event);
    else this.#readAfter(room, log, 0);
  }

  /**
   * The user is in this room. Of one that was entered meanwhile, all after the read mark is new: it begins where the user
   * joined, and moves when the user sends or reads. What is not pushed of that is read.
   */
  joined(room: string, readSeq: number, lastSeq: number, messageMs = 0): void {
    const known = this.#logs.get(room);
    if (known === undefined && !this.#isComplete) {
      const listed = this.#add(room, lastSeq, 'listed');
      // The list has no time for other events than messages.
      listed.atMs = Math.max(messageMs, Date.now());
      return this.#move(room, listed, lastSeq);
    }
    const log = known ?? this.#add(room, readSeq, 'known');
    if (known === undefined || log.begins === 'entering') {
      // After an absence the mark may have moved already, by a message that waited in the storage.
      log.begins = this.#absentSinceMs === undefined ? 'known' : 'doubted';
      log.atMs = this.#absentSinceMs;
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
    this.#absentSinceMs = undefined;
    for (const room of this.#logs.keys()) this.forget(room);
  }

  /** From now on an unknown room counts as one that the user has entered since. */
  complete(): void {
    this.#isComplete = true;
  }

  /** A list had all rooms. */
  listed(): void {
    this.complete();
    this.#absentSinceMs = undefined;
  }

  /** The rooms were read on a new connection: reads go on. The server reports again which rooms are shed. */
  connected(): void {
    for (const [room, log] of this.#logs) this.#readAfter(room, log, PUSH_LATE_MS * Math.random());
  }

  /** Reads what the rooms have missed that are followed now. */
  followedChanged(): void {
    for (const [room, log] of this.#logs) this.#readAfter(room, log, 0);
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
    const log: Log = { through: seq, atMs: undefined, end: seq, begins, reading: false };
    this.#logs.set(room, log);
    return log;
  }

  #move(room: string, log: Log, seq: number): void {
    log.through = seq;
    this.#options.onMoved?.(room, seq, log.atMs);
  }

  #deliver(log: Log, event: Event): void {
    log.atMs = Math.max(log.atMs ?? 0, event.at_ms);
    this.#move(event.room, log, event.seq);
    log.begins = 'known';
    this.#options.onEvent(event);
  }

  #readAfter(room: string, log: Log, delayMs: number): void {
    const isCurrent = log.end <= log.through && log.begins !== 'doubted';
    if (isCurrent || log.begins === 'entering' || log.reading || log.timer !== undefined) return;
    if (this.#options.isFollowed?.(room) === false) return;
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
      if (log.begins === 'doubted') retry = !(await this.#findBeginning(room, log));
      while (!retry && log.through < log.end && this.#logs.get(room) === log) {
        this.#skipTooMany(room, log);
        const { events, stale } = await this.#options.read(room, { after: log.through });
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

  /** Goes back to the newest event that is not new. Usually that is the first one read. False: try again later. */
  async #findBeginning(room: string, log: Log): Promise<boolean> {
    const isOld = (event: Event) => event.at_ms <= (log.atMs ?? Infinity) || this.#isEntry(event);
    let page = await this.#options.read(room, { before: log.through + 1, limit: 1 });
    for (;;) {
      if (page.stale || this.#logs.get(room) !== log) return false;
      const [oldest] = page.events;
      const found = page.events.filter(isOld).pop();
      if (found !== undefined || oldest === undefined || !page.more) {
        // `confirm` may have been faster.
        if (log.begins === 'doubted') this.#beginAfter(room, log, found);
        return true;
      }
      page = await this.#options.read(room, { before: oldest.seq });
    }
  }

  #beginAfter(room: string, log: Log, event: Event | undefined): void {
    const seq = event?.seq ?? 0;
    // The log is shorter than it was, and without a time any of its events may be new.
    const isUnsure = log.atMs === undefined && seq > 0 && seq < log.through;
    log.begins = 'known';
    log.atMs ??= event?.at_ms;
    this.#move(room, log, seq);
    if (isUnsure) this.#options.onSkipped({ room, after: 0, before: seq + 1 });
  }

  #isEntry({ kind, user }: Event): boolean {
    return kind === 'created' || (kind === 'joined' && user === this.#options.me());
  }

  #skipTooMany(room: string, log: Log): void {
    const first = log.end - this.#options.catchUpMax() + 1;
    if (first <= log.through + 1) return;
    const skipped = { room, after: log.through, before: first };
    this.#move(room, log, first - 1);
    this.#options.onSkipped(skipped);
  }
}
