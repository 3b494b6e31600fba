// A device while its client is connected: finds its secret rooms, hands them their pushes, and keeps its stock filled.

import type { Event } from '../api.js';
import type { BaseClient } from '../base-client.js';
import type { BaseClientEvents } from '../base-types.js';
import { reconnectDelayMs } from '../connection/reconnect.js';
import type { MadangError } from '../errors.js';
import { refill } from './device.js';
import { errorOf } from './errors.js';
import { checkHistory, describe, expireHistory } from './kept-check.js';
import { forgetHistory } from './kept-room.js';
import { Links } from './links.js';
import type { Identity } from './mls.js';
import { pause } from './pause.js';
import { type DeviceContext, Records } from './records.js';
import { current } from './requests.js';
import { type RoomObserver, SecretRoom } from './room.js';
import { RoomStore } from './room-store.js';
import type { SecretStorage } from './storage.js';
import { pinPeer } from './trust.js';

export interface DeviceObserver extends Omit<RoomObserver, 'onAdded' | 'onCaughtUp'> {
  /** Another tab has erased this device, or replaced it. */
  onLost(): void;
  /** A link has given the storage another person key. */
  onPersonKey(): void;
}

/** Rooms that are walked at the same time after a connect. */
const WALKS_AT_ONCE = 4;
const ROOMS_PAGE = 100;
const SECRET_KINDS = new Set(['commit', 'devices', 'secret_change']);

export class RunningDevice {
  readonly me: Identity;
  readonly links: Links;
  readonly #stopped = new AbortController();
  readonly signal = this.#stopped.signal;
  readonly #context: DeviceContext;
  readonly #observer: RoomObserver;
  readonly #rooms = new Map<string, SecretRoom>();
  /** Walks after a connect that have not ended. A refill may delete keys that they need. */
  #resumes = 0;
  #isRefilling = false;
  /** Rooms whose history is being compared with the log → whether that was asked for again. */
  readonly #checking = new Map<string, boolean>();

  constructor(client: BaseClient, storage: SecretStorage, me: Identity, observer: DeviceObserver) {
    const { signal } = this.#stopped;
    const records = new Records(storage, me.user, { key: me.key, signal, onLost: observer.onLost });
    this.me = me;
    this.#context = { client, me, records, signal };
    this.#observer = {
      emit: (name, value) => signal.aborted || observer.emit(name, value),
      whenHeld: observer.whenHeld,
      onNoDevice: observer.onNoDevice,
      onCaughtUp: (room) => void this.#checkHistory(room),
      onAdded: () => void this.#refill(),
    };
    this.links = new Links(this.#context, {
      onChange: (link) => this.#observer.emit('link', link),
      onPersonKey: () => signal.aborted || observer.onPersonKey(),
      onTrust: () => this.trustChanged(),
      onHistory: (rooms) => this.historyAdded(rooms),
    });
  }

  stop(error: MadangError): void {
    this.#stopped.abort(error);
  }

  room(id: string): SecretRoom {
    const room = this.#rooms.get(id) ?? new SecretRoom(this.#context, id, this.#observer);
    this.#rooms.set(id, room);
    return room;
  }

  /** What was accepted or compared in one room holds in all. */
  async trustChanged(): Promise<void> {
    for (const room of [...this.#rooms.values()]) await room.accept([]);
  }

  hear(push: BaseClientEvents['push']): void {
    if (this.links.hear(push)) return;
    if (push.name === 'event') {
      const event = push.body;
      if (event.kind === 'room_deleted' || event.kind === 'changed')
        void this.#persist(this.signal, () => this.#roomChanged(event));
      if (this.#rooms.has(event.room) || SECRET_KINDS.has(event.kind)) this.room(event.room).hear(event);
    }
    if (push.name === 'head') this.#rooms.get(push.body.room)?.reach(push.body.last_seq);
    if (push.name === 'receipt') void this.#rooms.get(push.body.room)?.markerMoved(push.body.user);
    // The server is asked before anything is deleted: a tab may get this push late, when the user is back.
    if (push.name === 'room_removed') this.#rooms.get(push.body.room)?.check();
    if (push.name === 'room_added' && push.body.secret && push.body.my?.state === 'joined')
      this.room(push.body.room).check();
  }

  /** One try, if there is a connection. `historyAdded` goes on trying. */
  async checkHistoryNow(rooms: string[]): Promise<void> {
    const { client, records } = this.#context;
    for (const room of rooms)
      if (client.state.state === 'online')
        await checkHistory(this.#context, new RoomStore(records, room)).catch(() => {});
  }

  /** These rooms have got messages that the walk has not met. */
  historyAdded(rooms: string[]): void {
    for (const room of rooms) {
      this.#observer.emit('history', { room });
      this.#rooms.get(room)?.historyChanged();
    }
  }

  /** Walks all secret rooms, and then fills the stock. It tries until it is done or the connection ends. */
  async resume(connection: AbortSignal): Promise<void> {
    const seen = new Set<string>();
    this.#resumes += 1;
    await this.#persist(connection, async () => {
      const { client, records } = this.#context;
      const stored = [...(await records.list('state/')), ...(await records.list('outbox/'))];
      await this.#resumeRooms(seen, [...this.#rooms.keys(), ...stored.map(([key]) => key.split('/')[1] ?? '')]);
      await this.links.resume();
      const pages = [];
      for await (const page of client.pages('rooms', { limit: ROOMS_PAGE })) pages.push(page);
      const joined = pages
        .flatMap(({ rooms }) => rooms)
        .filter((room) => room.secret && room.my?.state === 'joined' && !this.links.take(room));
      for (const { room, kind, peer } of joined) if (kind === 'direct' && peer) await pinPeer(records, room, peer.user);
      await this.#resumeRooms(
        seen,
        joined.map(({ room }) => room),
      );
      for (const page of pages) current(page);
      for (const room of joined) await describe(this.#context, room);
      await expireHistory(this.#context, joined);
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

  async #checkHistory(room: string): Promise<void> {
    const isRunning = this.#checking.has(room);
    this.#checking.set(room, true);
    if (isRunning) return;
    while (this.#checking.get(room)) {
      this.#checking.set(room, false);
      await this.#persist(this.signal, async () => {
        const store = new RoomStore(this.#context.records, room);
        if (await checkHistory(this.#context, store)) this.historyAdded([room]);
      });
    }
    this.#checking.delete(room);
  }

  /** Only its push tells that a room was deleted: later the server responds as if the user had left, or as after a restore. */
  async #roomChanged({ room, kind }: Event): Promise<void> {
    const { client, records } = this.#context;
    if (!(await records.get(`secret/${room}`))) return;
    if (kind === 'changed') return describe(this.#context, { ...(await client.call('room', { room })), room });
    const store = new RoomStore(records, room);
    // Without keys the walk adds nothing more.
    await store.change((change) => change.setGroup(null));
    await forgetHistory(store);
    this.#observer.emit('history', { room });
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
