// A device while its client is connected: finds its secret rooms, hands them their pushes, and keeps its stock filled.

import type { BaseClient } from '../base-client.js';
import type { BaseClientEvents } from '../base-types.js';
import { reconnectDelayMs } from '../connection/reconnect.js';
import type { MadangError } from '../errors.js';
import { refill } from './device.js';
import { errorOf } from './errors.js';
import type { Identity } from './mls.js';
import { pause } from './pause.js';
import { type DeviceContext, Records } from './records.js';
import { current } from './requests.js';
import { type RoomObserver, SecretRoom } from './room.js';
import type { SecretStorage } from './storage.js';

export interface DeviceObserver extends Omit<RoomObserver, 'onAdded'> {
  /** Another tab has erased this device, or replaced it. */
  onLost(): void;
}

/** Rooms that are walked at the same time after a connect. */
const WALKS_AT_ONCE = 4;
const ROOMS_PAGE = 100;
const SECRET_KINDS = new Set(['commit', 'devices', 'secret_change']);

export class RunningDevice {
  readonly #stopped = new AbortController();
  readonly #context: DeviceContext;
  readonly #observer: RoomObserver;
  readonly #rooms = new Map<string, SecretRoom>();
  /** Walks after a connect that have not ended. A refill may delete keys that they need. */
  #resumes = 0;
  #isRefilling = false;

  constructor(client: BaseClient, storage: SecretStorage, me: Identity, observer: DeviceObserver) {
    const { signal } = this.#stopped;
    const records = new Records(storage, me.user, { key: me.key, signal, onLost: observer.onLost });
    this.#context = { client, me, records, signal };
    this.#observer = {
      emit: (name, value) => signal.aborted || observer.emit(name, value),
      onNoDevice: observer.onNoDevice,
      onAdded: () => void this.#refill(),
    };
  }

  get key(): string {
    return this.#context.me.key;
  }

  get signal(): AbortSignal {
    return this.#stopped.signal;
  }

  stop(error: MadangError): void {
    this.#stopped.abort(error);
  }

  room(id: string): SecretRoom {
    const room = this.#rooms.get(id) ?? new SecretRoom(this.#context, id, this.#observer);
    this.#rooms.set(id, room);
    return room;
  }

  hear(push: BaseClientEvents['push']): void {
    if (push.name === 'event') {
      const event = push.body;
      if (this.#rooms.has(event.room) || SECRET_KINDS.has(event.kind)) this.room(event.room).hear(event);
    }
    if (push.name === 'head') this.#rooms.get(push.body.room)?.reach(push.body.last_seq);
    // The server is asked before anything is deleted: a tab may get this push late, when the user is back.
    if (push.name === 'room_removed') this.#rooms.get(push.body.room)?.check();
    if (push.name === 'room_added' && push.body.secret && push.body.my?.state === 'joined')
      this.room(push.body.room).check();
  }

  /** Walks all secret rooms, and then fills the stock. It tries until it is done or the connection ends. */
  async resume(connection: AbortSignal): Promise<void> {
    const seen = new Set<string>();
    this.#resumes += 1;
    await this.#persist(connection, async () => {
      const { client, records } = this.#context;
      const stored = [...(await records.list('state/')), ...(await records.list('outbox/'))];
      await this.#resumeRooms(seen, [...this.#rooms.keys(), ...stored.map(([key]) => key.split('/')[1] ?? '')]);
      const pages = [];
      for await (const page of client.pages('rooms', { limit: ROOMS_PAGE })) pages.push(page);
      const joined = pages.flatMap(({ rooms }) => rooms).filter((room) => room.secret && room.my?.state === 'joined');
      await this.#resumeRooms(
        seen,
        joined.map(({ room }) => room),
      );
      for (const page of pages) current(page);
    });
    this.#resumes -= 1;
    await this.#refill();
  }

  async #resumeRooms(seen: Set<string>, ids: string[]): Promise<void> {
    const due = [...new Set(ids)].filter((id) => !seen.has(id));
    for (const id of due) seen.add(id);
    // All rooms get their pushes from now on.
    const queue = due.map((id) => this.room(id)).values();
    const work = async () => {
      for (const room of queue) if (!this.signal.aborted) await room.resume();
    };
    await Promise.all(Array.from({ length: WALKS_AT_ONCE }, work));
  }

  async #refill(): Promise<void> {
    if (this.#resumes > 0 || this.#isRefilling) return;
    this.#isRefilling = true;
    await this.#persist(this.signal, () => refill(this.#context));
    this.#isRefilling = false;
  }

  /** After a final error the work waits for the next connect. */
  async #persist(until: AbortSignal, work: () => Promise<void>): Promise<void> {
    for (let attempt = 0; !until.aborted && !this.signal.aborted; attempt++) {
      try {
        return await work();
      } catch (thrown) {
        const error = errorOf(thrown);
        if (!error.temporary) return;
        await pause(error.retryAfterMs || reconnectDelayMs(attempt), until, this.signal);
      }
    }
  }
}
