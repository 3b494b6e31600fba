// The events on the device: a cache of `history` and `thread` that follows the logs of its rooms. A room enters it when a
// page of it is read. No failure of the storage fails a read: the server has everything.

import type { Event, FoundEvent, FoundMessages, Page, Room } from '../api.js';
import { type BaseClient, SESSION_OVER } from '../base-client.js';
import type { BaseClientEvents } from '../base-types.js';
import type { Client } from '../client.js';
import type { Call } from '../connection/calls.js';
import type { ConnectionState } from '../connection/connection.js';
import { asMadangError, MadangError, reportBug } from '../errors.js';
import { type LogPage, type PageQuery, pageAsOf } from '../rooms/log-window.js';
import { withOwnVote } from '../rooms/messages.js';
import { matcher, positionOf, type SearchQuery } from './search.js';
import { type EventStorage, isFull } from './storage.js';
import type { Summary } from './stored-log.js';
import { Damaged, expiresAt, StoredRooms } from './stored-rooms.js';

export interface EventStoreOptions {
  storage: EventStorage;
  /**
   * The most bytes of all records, as UTF-8. Default: 32 MiB. If the storage is full, the store gives up half of what
   * it has.
   */
  bytesMax?: number;
  /** A room that has missed more events is dropped, since any of them may be a deletion. Default: 10,000. */
  missedMax?: number;
  /** How the server is asked. Default: `client.call`. */
  call?: Call;
}

/** What this connection has said of a room. `stale`: neither served nor stored for now. */
interface Standing {
  is: 'kept' | 'stale' | 'not kept';
  days: number | undefined;
}

/** Pushes are gathered for this long, or up to this many, and written together. */
const GATHER_MS = 1_000;
const GATHERED_MAX = 1_000;
const RETRY_MS = 5_000;
/** A read does not wait longer for the storage if it can ask the server. */
const STORAGE_MS = 2_000;
const EXPIRY_EVERY_MS = 3_600_000;
const ROOMS_AT_ONCE = 3;
/** All cursors of a cluster begin alike, until it is restored from a backup. */
const CLUSTER_CHARS = 6;
const NO_MEMBER = new Set(['forbidden', 'not_found']);

/** Asks the server for a page. */
export const fetchPage = (call: Call, { thread, ...query }: PageQuery): Promise<Page> =>
  thread === undefined ? call('history', { ...query, cached: true }) : call('thread', { ...query, seq: thread });

/**
 * The events on the device. A `Client` with the option `store` has one as `client.store`. With a `BaseClient`, make it
 * yourself, and call `note`, `voted` and `flush`. Tabs can share one storage. If it fails, reads go to the server.
 */
export class EventStore {
  readonly #client: BaseClient;
  readonly #storage: EventStorage;
  readonly #call: Call;
  readonly #missedMax: number;
  /** @internal */
  bytesMax: number;
  /** What the last transaction has found. */
  #bytes = 0;
  readonly #standings = new Map<string, Standing>();
  /** Room → how long its log is known to be. */
  readonly #ends = new Map<string, number>();
  /** Busy rooms. They catch up only when they are read. */
  readonly #shed = new Set<string>();
  readonly #catchingUp = new Map<string, Promise<void>>();
  /** As of the last transaction. Another tab may have changed them since. */
  #summaries = new Map<string, Summary>();
  #gathered: Event[] = [];
  #queue: Promise<unknown> = Promise.resolve();
  #isSlow = false;
  #hasReported = false;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #dueMs = Infinity;
  #isFollowing = false;
  #retryAtMs = 0;

  constructor(
    client: BaseClient | Client,
    { storage, bytesMax = 32 << 20, missedMax = 10_000, call }: EventStoreOptions,
  ) {
    this.#client = client as BaseClient;
    this.#storage = storage;
    this.bytesMax = bytesMax;
    this.#missedMax = missedMax;
    this.#call = call ?? ((...asked) => client.call(...asked));
    this.#client.on('push', (push) => this.#hear(push));
    this.#client.on('state', (state) => this.#enter(state));
    client.atLogOut(() => this.erase());
  }

  /**
   * A current page: from the device if it has it, after fetching what the room has missed, or else from the server. It
   * is a page of `history`, or of a `thread`, and is stored. It may be shorter than `limit`: go by `more`.
   */
  async page(query: PageQuery): Promise<LogPage> {
    const { room } = query;
    if (!this.#standings.has(room)) await this.#learn(room);
    let page = await this.#inTime(this.#current(query));
    const missed = this.#missed(room);
    if (!page && !this.#isSlow && missed > 0 && missed <= this.#pageSize && query.after === undefined)
      page = await this.#inTime(this.#catchUp(room).then(() => this.#current(query)));
    return page ?? (await this.#fetch(query, Date.now())).page;
  }

  /**
   * A page as the device has it, without a request. It ends where the device has a gap. Null: it has nothing there. The
   * page may be outdated.
   */
  async stored(query: PageQuery): Promise<LogPage | null> {
    return (await this.transact(async (rooms) => (await rooms.log(query.room))?.page(query)))?.page ?? null;
  }

  /**
   * Searches the stored messages, without a request. The newest come first. The query is that of the operation
   * `search`. A word matches any part of a text.
   */
  async search(query: SearchQuery): Promise<FoundMessages> {
    const { limit = 20, next } = query;
    const match = matcher(query);
    let hits: [string, FoundEvent][] = [];
    await this.flush();
    // One room at a time, so that other reads need not wait for all.
    for (const room of query.room ? [query.room] : [...this.#summaries.keys()]) {
      const events = await this.transact(async (rooms) => (await rooms.log(room))?.events());
      for (const hit of events?.flatMap(match) ?? []) hits.push([positionOf(hit), hit]);
      hits = hits.filter(([position]) => !next || position < next);
      hits = hits.sort(([one], [other]) => (one < other ? 1 : -1)).slice(0, limit + 1);
    }
    const last = hits.length > limit && hits[limit - 1];
    return { found: hits.slice(0, limit).map(([, hit]) => hit), ...(last && { next: last[0] }) };
  }

  /** The server has sent these rooms, so the store need not ask for them. */
  note(rooms: readonly Room[]): void {
    this.#followIn(this.#standings.size === 0 ? 0 : GATHER_MS);
    for (const { room, my, secret, stale, retention, last_seq } of rooms) {
      const is = stale ? 'stale' : my?.state === 'joined' && !secret ? 'kept' : 'not kept';
      const standing: Standing = { is, days: retention?.days };
      this.#standings.set(room, Object.assign(this.#standings.get(room) ?? standing, standing));
      this.#reaches(room, last_seq);
    }
  }

  /** The server has taken the user's vote. Of a secret poll no event tells that. */
  async voted(room: string, seq: number, answers: readonly number[]): Promise<void> {
    await this.transact(async (rooms) => (await rooms.log(room))?.change(seq, (poll) => withOwnVote(poll, answers)));
  }

  /**
   * Writes the pushes that are gathered, which are those of the last second. A `Client` does that when it goes to the
   * background.
   */
  async flush(): Promise<void> {
    await this.transact(async () => {});
  }

  /** Removes a room from the device. */
  async forget(room: string): Promise<void> {
    this.#standings.delete(room);
    this.#ends.delete(room);
    await this.transact((rooms) => rooms.remove(room));
  }

  /** Removes everything from the device. Rejects with `storage_failed`. */
  async erase(): Promise<void> {
    this.#standings.clear();
    this.#gathered = [];
    await this.#enqueue(() => this.#clear()).catch((error: unknown) => {
      const message = `the storage still has events: ${asMadangError(error).message}`;
      throw new MadangError({ name: 'storage_failed', message });
    });
  }

  get #isOnline(): boolean {
    return this.#client.state.state === 'online';
  }

  get #pageSize(): number {
    return this.#client.limits?.history_page_max ?? 0;
  }

  #enter(state: ConnectionState): void {
    if (state.state === 'closed' || (state.state === 'online' && state.resume !== 'ok')) {
      this.#standings.clear();
      this.#ends.clear();
    }
    this.#retryAtMs = 0;
    if (state.state === 'closed' && SESSION_OVER.has(state.error.name)) this.erase().catch(() => {});
    else if (state.state === 'online' || this.#gathered.length > 0) void this.flush();
    // The application's list of rooms usually comes sooner.
    if (state.state === 'online') return this.#followIn(RETRY_MS);
    this.#shed.clear();
    if (state.state !== 'closed') return;
    clearTimeout(this.#timer);
    this.#dueMs = Infinity;
  }

  #hear({ name, body }: BaseClientEvents['push']): void {
    if (name === 'room_added') this.note([body]);
    else if (name === 'room_removed') void this.forget(body.room);
    else if (name === 'head') this.#reaches(body.room, body.last_seq);
    else if (name === 'shed') {
      this.#shed[body.level === 'none' ? 'delete' : 'add'](body.room);
      this.#followIn(GATHER_MS + body.spread_ms * Math.random());
    } else if (name === 'event') {
      this.#reaches(body.room, body.seq);
      // Only the room says which limit holds now.
      if (body.kind === 'changed' && body.retention !== undefined) this.#standings.delete(body.room);
      // A tab that is closed by now may have stored the room.
      const removes = body.kind === 'deleted' || body.kind === 'expired';
      if (!removes && !this.#summaries.has(body.room)) return;
      if (this.#gathered.push(copyOf(body)) >= GATHERED_MAX) void this.flush();
      if (removes) this.#followIn(0);
    }
  }

  #reaches(room: string, seq: number): void {
    this.#ends.set(room, Math.max(seq, this.#ends.get(room) ?? 0));
    if (this.#summaries.has(room)) this.#followIn(GATHER_MS);
  }

  /** How many events the stored room lacks. Below 0 it has more than this connection has heard of. */
  #missed(room: string): number {
    const summary = this.#standings.get(room)?.is === 'kept' && this.#summaries.get(room);
    return summary ? (this.#ends.get(room) ?? 0) - summary.applied : 0;
  }

  #current(query: PageQuery): Promise<LogPage | undefined> {
    const { room } = query;
    return this.transact(async (rooms) => {
      const log = await rooms.log(room);
      if (!log || !this.#isOnline || this.#standings.get(room)?.is !== 'kept') return undefined;
      log.summary.used_ms = Date.now();
      const found = log.summary.applied === this.#ends.get(room) ? await log.page(query) : null;
      return found?.isWhole && !found.page.events.some(hasSecretVotes) ? found.page : undefined;
    });
  }

  /** `used_ms` is given if somebody reads the page. Only then may its room enter the storage. */
  async #fetch(query: PageQuery, used_ms?: number): Promise<{ page: Page; kept?: Promise<unknown> }> {
    const { room } = query;
    const [standing, end] = [this.#standings.get(room), this.#ends.get(room) ?? 0];
    const page = await this.#asMember(room, fetchPage(this.#call, query));
    if (page.stale || standing?.is !== 'kept' || standing !== this.#standings.get(room)) return { page };
    // The caller may change its page.
    const [copy, applied] = [copyOf(page), pageAsOf(query, page, end)];
    this.#reaches(room, applied);
    const isLost = this.#missed(room) > this.#missedMax;
    const kept = this.transact(async (rooms) => {
      if (isLost) await rooms.remove(room);
      const log = (await rooms.log(room)) ?? (used_ms && rooms.create(room, { applied, used_ms, days: standing.days }));
      if (log) await log.keep(query, copy, applied);
    });
    void kept.then(() => this.#missed(room) > 0 && this.#followIn(GATHER_MS));
    return { page, kept };
  }

  async #learn(room: string): Promise<void> {
    this.note([await this.#asMember(room, this.#call('room', { room }))]);
  }

  #asMember<T>(room: string, response: Promise<T>): Promise<T> {
    const isKnown = this.#standings.has(room);
    return response.catch((error: unknown) => {
      if (!NO_MEMBER.has(asMadangError(error).name)) throw error;
      // It may be only a thread that is not found, so the room is asked for.
      if (isKnown && this.#standings.delete(room)) this.#followIn(0);
      else void this.forget(room);
      throw error;
    });
  }

  #followIn(ms: number): void {
    if (Date.now() + ms >= this.#dueMs || this.#client.state.state === 'closed') return;
    clearTimeout(this.#timer);
    this.#dueMs = Date.now() + ms;
    this.#timer = setTimeout(() => {
      this.#dueMs = Infinity;
      void this.#follow();
    }, ms);
  }

  /** Brings all stored rooms up to date, the last read ones first. */
  async #follow(): Promise<void> {
    await this.flush();
    if (!this.#isOnline) return;
    if (this.#isFollowing || Date.now() < this.#retryAtMs) return this.#followIn(GATHER_MS);
    this.#isFollowing = true;
    const rooms = [...this.#summaries].sort(([, one], [, other]) => other.used_ms - one.used_ms).values();
    const work = async () => {
      for (const [room] of rooms) {
        if (!this.#isOnline || this.#shed.has(room)) continue;
        const error = await this.#catchUp(room).catch(asMadangError);
        if (!error || reportBug(error) || NO_MEMBER.has(error.name) || !this.#isOnline) continue;
        this.#retryAtMs = Date.now() + error.retryAfterMs + RETRY_MS * (0.5 + Math.random());
        this.#followIn(this.#retryAtMs - Date.now());
        if (error.name === 'rate_limited' || error.name === 'overloaded') return;
      }
    };
    await Promise.all(Array.from({ length: ROOMS_AT_ONCE }, work));
    this.#isFollowing = false;
  }

  #catchUp(room: string): Promise<void> {
    const running = this.#catchingUp.get(room) ?? this.#readMissed(room).finally(() => this.#catchingUp.delete(room));
    this.#catchingUp.set(room, running);
    return running;
  }

  async #readMissed(room: string): Promise<void> {
    const applied = () => this.#summaries.get(room)?.applied ?? 0;
    const before = applied();
    if (!this.#standings.has(room) || this.#missed(room) < 0) await this.#learn(room);
    if (this.#missed(room) === 0) return;
    const end = this.#ends.get(room) ?? 0;
    // A log gets shorter if an operator puts back a copy of the data folder.
    if (end < before || this.#missed(room) > this.#missedMax) return this.transact((rooms) => rooms.remove(room));
    if (this.#gathered.length > 0) await this.flush();
    while (this.#missed(room) > 0 && applied() < end) {
      const after = applied();
      await (await this.#fetch({ room, after, limit: this.#pageSize })).kept;
      if (applied() === after) return this.#followIn(RETRY_MS);
    }
  }

  #inTime<T>(work: Promise<T>): Promise<T | undefined> {
    return new Promise((resolve, reject) => {
      const giveUp = () => {
        this.#isSlow = true;
        resolve(undefined);
      };
      const timer = setTimeout(giveUp, this.#isSlow ? 0 : STORAGE_MS);
      work.then(resolve, reject).finally(() => clearTimeout(timer));
    });
  }

  /** @internal Runs some work after all that was heard so far. Resolves with nothing if the storage fails. */
  transact<T>(work: (rooms: StoredRooms) => Promise<T>): Promise<T | undefined> {
    const { user, state } = this.#client;
    const cluster = state.state === 'online' ? state.server.cursor.slice(0, CLUSTER_CHARS) : undefined;
    const heard = this.#gathered.splice(0);
    if (user === '') return Promise.resolve(undefined);
    const attempt = async () => {
      const [result, summaries] = await this.#storage.transact(async (table) => {
        const rooms = await StoredRooms.open(table, { user, cluster });
        for (const [room, summary] of rooms.summaries) {
          const standing = this.#standings.get(room);
          if (standing?.is === 'not kept') await rooms.remove(room);
          if (standing?.is === 'kept') summary.days = standing.days;
        }
        for (const event of heard) await (await rooms.log(event.room))?.hear(event);
        await rooms.expire(Date.now());
        this.#bytes = rooms.bytes;
        const result = await work(rooms);
        await rooms.commit(this.bytesMax);
        return [result, rooms.summaries] as const;
      });
      this.#summaries = summaries;
      const expiresInMs = Math.min(...[...summaries.values()].map(expiresAt)) - Date.now();
      if (expiresInMs < Infinity) this.#followIn(Math.min(Math.max(expiresInMs, RETRY_MS), EXPIRY_EVERY_MS));
      return result;
    };
    return this.#enqueue(() => this.#recovering(attempt));
  }

  /** A full storage halves the budget, which leaves room for unsent messages. What cannot be kept current is erased. */
  async #recovering<T>(attempt: () => Promise<T>): Promise<T | undefined> {
    try {
      return await attempt().catch((error: unknown) => {
        if (!isFull(error)) throw error;
        this.bytesMax = this.#bytes / 2;
        return attempt();
      });
    } catch (error) {
      this.#hasReported ||= reportBug(error);
      if (this.#summaries.size > 0) this.#followIn(RETRY_MS);
      this.#summaries = new Map();
      if (isFull(error) || error instanceof Damaged) await this.#clear().catch(() => {});
      return undefined;
    } finally {
      this.#isSlow = false;
    }
  }

  async #clear(): Promise<void> {
    this.#summaries = new Map();
    await this.#storage.transact(async (table) => void (await table.clear()));
  }

  #enqueue<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#queue.then(work);
    this.#queue = result.catch(() => {});
    return result;
  }
}

/** React Native has no `structuredClone`. */
const copyOf = <Json>(value: Json): Json => JSON.parse(JSON.stringify(value));

/** Only the server knows how the user has voted on another device. */
const hasSecretVotes = (event: Event) =>
  event.kind === 'message' &&
  event.content?.type === 'poll' &&
  event.content.secret &&
  Boolean(event.poll?.voters || event.poll?.mine);
