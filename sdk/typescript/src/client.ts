// The client: what most applications use. It adds rooms and timelines to the session.

import type { OperationName, Operations, Pushes, UploadedFile } from './api.js';
import { BaseClient, isGuest, SERVER } from './base-client.js';
import type { BaseClientEvents, Session } from './base-types.js';
import type { CallOptions } from './connection/calls.js';
import { unlessAborted } from './deferred.js';
import { asMadangError, closed } from './errors.js';
import type { ClientOptions } from './options.js';
import { isPicked, type PickedFile, readPicked } from './picked-file.js';
import type { MessageEvent } from './rooms/messages.js';
import type { RoomList } from './rooms/room-list.js';
import { RoomSync, type RoomSyncEvents } from './rooms/room-sync.js';
import type { Timeline } from './rooms/timeline.js';
import { EventStore } from './store/event-store.js';
import type { UploadOptions } from './upload.js';
import { WatchedRoom, type WatchOptions } from './watch/watch.js';

/** All pushes of docs/protocol.md, except those that the client itself turns into events and connections. */
export interface ClientEvents extends Omit<BaseClientEvents, 'event'>, RoomSyncEvents {}

/** Until the server has named its own limit. */
const HISTORY_PAGE = 50;
/** For a client whose events only update its rooms and timelines. */
const CATCH_UP_MAX = 1_000;
/** The code of a link begins with the id of its room. */
const ROOM_ID_CHARS = 26;
const OF_LOGS = new Set<keyof ClientEvents>(['event', 'message', 'pressed']);

export class Client extends BaseClient<ClientEvents> {
  /** The events on the device, if the option `store` or the `platform` has a storage for them. */
  readonly store: EventStore | undefined;
  readonly #sync: RoomSync;
  /** The active steps of load shedding, by room. */
  readonly #shed = new Map<string, string[]>();
  /** For each of the application's handlers of logged events, the function that removes it. */
  readonly #consumers = new Set<() => void>();
  readonly #watches = new Map<string, WatchedRoom>();

  /** `urls` are addresses of one or more nodes: `https://chat.example.org`. The client learns of the others. */
  constructor(urls: string | readonly string[], options: ClientOptions = {}) {
    super(urls, options);
    const store = options.store ?? this.platform.store;
    this.store = store && new EventStore(this, { call: this.calls.call, ...store });
    this.#sync = new RoomSync({
      store: this.store,
      isOnline: () => this.state.state === 'online',
      isWatched: (room) => this.#watches.has(room),
      isFollowed: (room) => this.#watches.has(room) || (this.followed?.includes(room) ?? true),
      call: this.calls.call,
      stream: (...given) => this.stream(...given),
      emit: (name, value, running) => this.emit(name, value as ClientEvents[typeof name], running),
      session: () => this.connection.session,
      storage: this.settings.storage,
      onFailure: (error) => this.connection.stop(error),
      historyPage: () => this.limits?.history_page_max ?? HISTORY_PAGE,
      catchUpMax: () => options.catchUpMax ?? (this.#needsAllEvents() ? Infinity : CATCH_UP_MAX),
      needsAllEvents: () => this.#needsAllEvents(),
      timelinesMax: this.settings.timelinesMax,
      timelineEventsMax: this.settings.timelineEventsMax,
    });
  }

  /** The user's rooms, kept up to date. */
  get rooms(): RoomList {
    return this.#sync.rooms;
  }

  override on<Name extends keyof ClientEvents>(
    name: Name,
    handler: (value: ClientEvents[Name]) => unknown,
  ): () => void {
    const remove = super.on(name, handler);
    if (OF_LOGS.has(name)) this.#consumers.add(remove);
    return () => {
      this.#consumers.delete(remove);
      remove();
    };
  }

  /** @internal Like `on`, for a view that can do without the events of a long absence. */
  observe<Name extends keyof ClientEvents>(name: Name, handler: (value: ClientEvents[Name]) => unknown): () => void {
    return super.on(name, handler);
  }

  override connect(session: Session): Promise<void> {
    return super.connect(session);
  }

  override async call<Name extends OperationName>(
    operation: Name,
    request: Operations[Name]['request'],
    options?: CallOptions,
  ): Promise<Operations[Name]['answer']> {
    const answer = await super.call(operation, request, options);
    this.#sync.answered(operation, request, answer);
    return answer;
  }

  /** It also takes the `{ uri }` of a phone's picker. */
  override async upload(room: string, file: Blob | PickedFile, options: UploadOptions = {}): Promise<UploadedFile> {
    if (!isPicked(file)) return super.upload(room, file, options);
    const { blob, ...described } = await unlessAborted(this.session, () => readPicked(file));
    return super.upload(room, blob, { ...described, ...options });
  }

  /** The newest part of a room's log, kept up to date. */
  open(room: string): Promise<Timeline> {
    return this.#sync.open(room);
  }

  /**
   * Watches an open room without joining it, and goes on after each break. Resolves with the newest messages. While a room
   * is watched, another call gives the same watch.
   */
  async watch(room: string, options?: WatchOptions): Promise<WatchedRoom> {
    if (this.state.state === 'closed') throw closed();
    await this.ready;
    const watch = this.#watches.get(room) ?? this.#beginWatch(room, options);
    await watch.ready;
    return watch;
  }

  /** Connects with the code of a watch link in place of a session, and watches the link's room. */
  async watchAsGuest(code: string, options?: WatchOptions): Promise<WatchedRoom> {
    await super.connect({ token: code });
    return this.watch(code.slice(0, ROOM_ID_CHARS), options);
  }

  /**
   * Gets the events of only these joined rooms, up to 100, also after a break; without `rooms`, of all again. The others
   * stay current in `rooms`, some seconds late. Their events and timelines wait until they are followed again.
   */
  async follow(rooms?: readonly string[]): Promise<void> {
    const before = this.followed;
    const own = rooms && [...rooms];
    this.followed = own;
    this.#sync.followedChanged();
    if (this.state.state === 'closed') return;
    try {
      await this.call('follow' as never, { rooms } as never);
    } catch (error) {
      // The next connection begins with the list.
      if (asMadangError(error).name === 'offline') return;
      if (this.followed === own) this.followed = before;
      this.#sync.followedChanged();
      throw error;
    }
  }

  /** @internal Whether it hears the events again that an earlier process has not finished. */
  get keepsPositions(): boolean {
    return this.settings.storage.readDelivered !== undefined;
  }

  /** @internal The timeline that `open` resolves with. */
  timeline(room: string): Timeline {
    return this.#sync.timeline(room);
  }

  /** @internal Whether the node leaves out these pushes of a room for now. */
  isShed(room: string, step: string): boolean {
    return this.#shed.get(room)?.includes(step) ?? false;
  }

  /**
   * The room's notice, which is its newest pin, or null. Call it again after `pinned`, `expired`, and any event whose
   * `target` is that message.
   */
  async notice(room: string): Promise<MessageEvent | null> {
    const event = (await this.call('pins', { room, limit: 1 })).pins[0]?.event;
    return event?.kind === 'message' ? event : null;
  }

  /** @internal */
  protected override begin(user: string): void {
    this.#sync.start(isGuest(user) ? '' : user);
  }

  /** @internal */
  protected override synchronise(resume: Parameters<RoomSync['connected']>[0]): Promise<void> {
    // Keys and guests are in no room, and may not ask for a list of them.
    return this.user === SERVER || isGuest(this.user) ? Promise.resolve() : this.#sync.connected(resume);
  }

  /** @internal */
  protected override disconnected(): void {
    this.#shed.clear();
    this.#sync.disconnected();
  }

  /** @internal */
  protected override leftForeground(): void {
    this.#sync.flush();
  }

  /** @internal */
  protected override hear(name: string, body: unknown): void {
    if (name === 'shed') {
      const { room, shed } = body as Pushes['shed'];
      if (shed?.length) this.#shed.set(room, shed);
      else this.#shed.delete(room);
    }
    if (name === 'room_removed') this.#shed.delete((body as Pushes['room_removed']).room);
    this.#sync.hear(name as keyof Pushes, body as never);
    // These come out of the synchronisation, in order and without holes.
    if (name !== 'event') super.hear(name, body);
  }

  #beginWatch(room: string, options?: WatchOptions): WatchedRoom {
    const watch = new WatchedRoom(this, room, options);
    this.#watches.set(room, watch);
    watch.on('end', () => this.#watches.delete(room));
    watch.ready.catch(() => this.#watches.get(room) === watch && this.#watches.delete(room));
    return watch;
  }

  #needsAllEvents(): boolean {
    return this.keepsPositions || this.#consumers.size > 0;
  }
}
