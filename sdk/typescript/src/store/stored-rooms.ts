// All that the device has, during one transaction: whose it is, which rooms, and what must go for retention and for the
// budget. Nothing is written before `commit`. No state outlives the transaction, so any number of tabs may take turns.

import type { EventTable } from './storage.js';
import { type Head, type Records, StoredLog, type Summary } from './stored-log.js';

/** Records of another version are dropped. */
const VERSION = 1;
const INDEX = 'index';
const DAY_MS = 86_400_000;

/** `cluster` is unknown without a connection. */
export interface Owner {
  user: string;
  cluster: string | undefined;
}

interface Index extends Owner {
  version: number;
  rooms: Record<string, Summary>;
  list_bytes?: number;
}

/** A record is missing or unreadable. */
export class Damaged extends Error {}

function parsed<T>(text: string | null | undefined): T {
  try {
    return JSON.parse(text ?? '');
  } catch {
    throw new Damaged();
  }
}

const bytesOf = (text: string) => new TextEncoder().encode(text).length;

/** When retention removes the first stored event of a room. */
export const expiresAt = ({ first_ms, days }: Summary) => (days ? first_ms + days * DAY_MS : Infinity);

export class StoredRooms implements Records {
  readonly #table: EventTable;
  readonly #index: Index;
  readonly #indexBefore: string;
  readonly #logs = new Map<string, StoredLog>();
  readonly #writes = new Map<string, string | null>();

  /** What belongs to another user, or to the cluster before it was restored, is erased. */
  static async open(table: EventTable, { user, cluster }: Owner): Promise<StoredRooms> {
    const text = await table.get(INDEX);
    if (text) {
      const index = parsed<Index>(text);
      const isOwn = index.version === VERSION && index.user === user && (cluster ?? index.cluster) === index.cluster;
      if (isOwn) return new StoredRooms(table, index);
      await table.clear();
    }
    return new StoredRooms(table, { version: VERSION, user, cluster, rooms: {} });
  }

  private constructor(table: EventTable, index: Index) {
    this.#table = table;
    this.#index = index;
    this.#indexBefore = JSON.stringify(index);
  }

  get summaries(): Map<string, Summary> {
    return new Map(Object.entries(this.#index.rooms));
  }

  get bytes(): number {
    return Object.values(this.#index.rooms).reduce(
      (sum, { bytes }) => sum + bytes,
      bytesOf(JSON.stringify(this.#index)) + this.listBytes,
    );
  }

  /** The size of the record of `StoredList`, or 0 if there is none. */
  get listBytes(): number {
    return this.#index.list_bytes ?? 0;
  }

  set listBytes(bytes: number) {
    this.#index.list_bytes = bytes;
  }

  async log(room: string): Promise<StoredLog | undefined> {
    const summary = Object.hasOwn(this.#index.rooms, room) ? this.#index.rooms[room] : undefined;
    return summary && (this.#logs.get(room) ?? this.#add(room, summary, await this.read(room)));
  }

  create(room: string, summary: Pick<Summary, 'applied' | 'used_ms' | 'days'>): StoredLog {
    return this.#add(room, { ...summary, bytes: 0, first_ms: 0 }, { spans: [], threads: {}, chunks: {} });
  }

  async remove(room: string): Promise<void> {
    await (await this.log(room))?.dropBefore(Infinity);
    this.#save();
  }

  async expire(now_ms: number): Promise<void> {
    this.#save();
    for (const [room, summary] of this.summaries)
      if (expiresAt(summary) <= now_ms)
        await (await this.log(room))?.dropOlderThan(now_ms - (summary.days ?? 0) * DAY_MS);
    this.#save();
  }

  async commit(bytesMax: number): Promise<void> {
    do this.#save();
    while (await this.#evict(bytesMax));
    if (JSON.stringify(this.#index) !== this.#indexBefore)
      this.write(INDEX, this.summaries.size + this.listBytes > 0 ? this.#index : null);
    for (const [key, text] of this.#writes)
      await (text === null ? this.#table.delete(key) : this.#table.set(key, text));
  }

  async read<T>(key: string): Promise<T> {
    return parsed(await this.#table.get(key));
  }

  write(key: string, value: object | null): number {
    const text = value && JSON.stringify(value);
    this.#writes.set(key, text);
    return bytesOf(text ?? '');
  }

  /**
   * Drops the oldest events of the room that was read longest ago. But first those of a room that has more than a quarter of
   * the budget, so that a busy room does not push out all others. Returns false if all fits.
   */
  async #evict(bytesMax: number): Promise<boolean> {
    const rooms = [...this.summaries].sort(([, one], [, other]) => one.used_ms - other.used_ms);
    const excess = this.bytes - bytesMax;
    const large = rooms.find(([, { bytes }]) => bytes > bytesMax / 4);
    const [room] = large ?? rooms[0] ?? [];
    if (excess <= 0 || room === undefined) return false;
    await (await this.log(room))?.dropBytes(large ? Math.min(excess, large[1].bytes - bytesMax / 4) : excess);
    return true;
  }

  #add(room: string, summary: Summary, head: Head): StoredLog {
    const log = new StoredLog(room, this.#index.user, summary, head, this);
    this.#index.rooms[room] = summary;
    this.#logs.set(room, log);
    return log;
  }

  #save(): void {
    for (const [room, log] of this.#logs) {
      log.save();
      if (log.summary.bytes > 0) continue;
      delete this.#index.rooms[room];
      this.#logs.delete(room);
    }
  }
}
