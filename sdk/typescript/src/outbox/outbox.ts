// The order of sending: a pure machine. Messages to a room leave in order and a few at a time, each naming the one before
// it, so that none overtakes another even if some are refused or repeated.

import type { Operations } from '../api.js';

/** A message as it waits to be sent. The `cid` makes its repeats harmless. */
export type UnsentMessage = Omit<Operations['send']['request'], 'after'>;

/** A `cid` is unique for one user and room. */
export const keyOf = ({ room, cid }: { room: string; cid: string }) => `${room} ${cid}`;

interface Entry {
  message: UnsentMessage;
  sending: boolean;
  /** Refusals without an answer that counts. */
  tries: number;
}

/** The server takes 256 commands without a reply. */
const IN_FLIGHT_MAX = 64;
const ROOM_IN_FLIGHT_MAX = 16;

export class Outbox {
  readonly #rooms = new Map<string, Entry[]>();
  #inFlight = 0;
  /** How many may be in flight now. */
  #window = IN_FLIGHT_MAX;
  size = 0;

  get messages(): UnsentMessage[] {
    return [...this.#rooms.values()].flatMap((entries) => entries.map(({ message }) => message));
  }

  /** Adds a message behind those of its room, unless it is known. */
  add(message: UnsentMessage): void {
    const entries = this.#rooms.get(message.room) ?? [];
    if (entries.some((entry) => entry.message.cid === message.cid)) return;
    this.#rooms.set(message.room, entries);
    entries.push({ message, sending: false, tries: 0 });
    this.size += 1;
  }

  /** The messages to send now, except to rooms that pause. They count as sent until one of the functions below. */
  next(pauses: (room: string) => boolean): Operations['send']['request'][] {
    const out: Operations['send']['request'][] = [];
    for (const [room, entries] of this.#rooms) {
      if (pauses(room)) continue;
      let after: string | undefined;
      for (const entry of entries.slice(0, ROOM_IN_FLIGHT_MAX)) {
        if (!entry.sending) {
          if (this.#inFlight >= this.#window) return out;
          out.push({ ...entry.message, ...(after !== undefined && { after }) });
          entry.sending = true;
          this.#inFlight += 1;
        }
        after = entry.message.cid;
      }
    }
    return out;
  }

  /** It is in the log, or never will be. */
  remove({ room, cid }: UnsentMessage): void {
    const entries = this.#rooms.get(room) ?? [];
    const at = entries.findIndex(({ message }) => message.cid === cid);
    if (at < 0) return;
    this.#rest(entries[at]);
    entries.splice(at, 1);
    this.size -= 1;
    this.#window = Math.min(IN_FLIGHT_MAX, this.#window + 1);
    if (entries.length === 0) this.#rooms.delete(room);
  }

  /** It is to be sent again. Returns how often that was so. `counts` is false if the refusal was not about it. */
  again({ room, cid }: UnsentMessage, { counts }: { counts: boolean }): number {
    const entry = this.#rooms.get(room)?.find(({ message }) => message.cid === cid);
    if (entry === undefined) return 0;
    this.#rest(entry);
    entry.tries += counts ? 1 : 0;
    return entry.tries;
  }

  /**
   * The server is overloaded: one message at a time, and one more with each that ends, as in TCP's slow start. This room
   * goes last, since only its shard may be busy.
   */
  slowDown(room: string): void {
    this.#window = 1;
    const entries = this.#rooms.get(room);
    this.#rooms.delete(room);
    if (entries) this.#rooms.set(room, entries);
  }

  /** A message and all behind it: if it may have arrived, they must not overtake it. */
  from({ room, cid }: UnsentMessage): UnsentMessage[] {
    const entries = this.#rooms.get(room) ?? [];
    const at = entries.findIndex(({ message }) => message.cid === cid);
    return at < 0 ? [] : entries.slice(at).map(({ message }) => message);
  }

  #rest(entry: Entry | undefined): void {
    if (entry?.sending) this.#inFlight -= 1;
    if (entry) entry.sending = false;
  }
}
