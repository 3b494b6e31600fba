// The list of rooms in the store of events, for a start without a connection. It has no secret rooms.

import type { Event, Room } from '../api.js';
import type { EventStore } from './event-store.js';

/** The key of its record. */
const LIST = 'list';
const ROOMS_MAX = 200;
/** Of the store's budget. */
const SHARE = 1 / 8;
const WRITE_EVERY_MS = 5_000;
const DAY_MS = 86_400_000;

export class StoredList {
  readonly #store: EventStore;
  /** What the storage does not have yet. */
  #rooms: readonly Room[] | null = null;
  /** Set while the next write must wait. */
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(store: EventStore) {
    this.#store = store;
  }

  /** Last messages that are too old by now leave the storage. */
  read(): Promise<Room[] | undefined> {
    return this.#store.transact(async (records) => {
      const stored = records.listBytes > 0 ? await records.read<Room[]>(LIST) : [];
      const rooms = stored.map((room) => withoutExpired(room, Date.now()));
      if (rooms.some((room, at) => room !== stored[at])) records.listBytes = records.write(LIST, rooms);
      return rooms;
    });
  }

  /** Writes it now, or together with the next changes. */
  keep(rooms: readonly Room[]): void {
    this.#rooms = rooms;
    if (this.#timer === undefined) this.#writeAndPause();
  }

  flush(): void {
    const rooms = this.#rooms;
    clearTimeout(this.#timer);
    [this.#rooms, this.#timer] = [null, undefined];
    if (rooms === null) return;
    const kept = fitting(rooms, this.#store.bytesMax * SHARE);
    void this.#store.transact(async (records) => {
      records.listBytes = records.write(LIST, kept.length > 0 ? kept : null);
    });
  }

  #writeAndPause(): void {
    const hasChanged = this.#rooms !== null;
    this.flush();
    if (hasChanged) this.#timer = setTimeout(() => this.#writeAndPause(), WRITE_EVERY_MS);
  }
}

function fitting(rooms: readonly Room[], bytesMax: number): Room[] {
  let bytes = 0;
  const first = rooms.filter(({ secret }) => !secret).slice(0, ROOMS_MAX);
  return first.filter((room) => {
    bytes += new TextEncoder().encode(JSON.stringify(room)).length;
    return bytes <= bytesMax;
  });
}

function withoutExpired(room: Room, now_ms: number): Room {
  const days = room.retention?.days;
  const isOld = (event?: Event | null) => days && event && event.at_ms + days * DAY_MS <= now_ms;
  const { last_in_room, ...rest } = room;
  return isOld(room.last) ? { ...rest, last: null } : isOld(last_in_room) ? rest : room;
}
