// Keeps rooms, logs and timelines in step with the server: takes the pushes, and reads what is not pushed.

import type { Connected, Event, OperationName, Operations, Pushes, ReadMark, Room } from '../api.js';
import type { Call, CallOptions } from '../connection/calls.js';
import { Reread } from '../connection/reread.js';
import { reasonOf } from '../deferred.js';
import { oncePerTurn } from '../emitter.js';
import { asMadangError, MadangError, offline, reportBug } from '../errors.js';
import type { Delivered, OutboxStorage } from '../outbox/storage.js';
import type { EventStore } from '../store/event-store.js';
import { StoredList } from '../store/stored-list.js';
import type { Streamed, StreamOptions } from '../stream.js';
import { DeliveredWriter, positionsOf } from './delivered.js';
import { isNewest } from './log-window.js';
import type { MessageEvent } from './messages.js';
import { mergeRoom, RoomList, statusOf } from './room-list.js';
import { RoomLogs, type Skipped } from './room-logs.js';
import { RunningHandlers } from './running-handlers.js';
import { Timeline } from './timeline.js';
import { roomReadSeq, UnreadCounter } from './unread.js';

export interface RoomSyncEvents {
  /** Something was logged in a joined room. Each event comes once, in order of `seq`, also what was missed. */
  event: Event;
  /** The same, for messages only. Your own are among them. */
  message: MessageEvent;
  /** The same, for presses of buttons: `user` has pressed `button` of the message `target`. */
  pressed: Extract<Event, { kind: 'pressed' }>;
  /** More events were missed than `catchUpMax`, or a backup has made a log shorter than a position without a time. */
  skipped: Skipped;
  /** `client.rooms` changed, or its `status`. */
  rooms: RoomList;
}

export interface RoomSyncOptions {
  call: Call;
  stream(room: string, texts: AsyncIterable<string>, options?: StreamOptions): Promise<Streamed>;
  emit<Name extends keyof RoomSyncEvents>(name: Name, value: RoomSyncEvents[Name], running?: Promise<unknown>[]): void;
  /** Aborts when the client is closed. */
  session(): AbortSignal;
  storage: OutboxStorage;
  store: EventStore | undefined;
  isOnline(): boolean;
  isWatched(room: string): boolean;
  /** Whether the events of a joined room are pushed. */
  isFollowed(room: string): boolean;
  /** The client cannot go on. */
  onFailure(error: MadangError): void;
  /** The most events that the server gives at once. */
  historyPage(): number;
  catchUpMax(): number;
  /** Whether the application handles the events, and not only shows rooms and timelines. */
  needsAllEvents(): boolean;
  timelinesMax: number;
  timelineEventsMax: number;
}

const ANSWERS_ROOM = new Set<OperationName>([
  'archive',
  'create_room',
  'join',
  'join_link',
  'room',
  'set_my_room',
  'set_room',
  'unarchive',
]);
const ANSWERS_READ_MARK = new Set<OperationName>(['follow_thread', 'mark_read', 'mark_unread', 'unfollow_thread']);
const ROOMS_PAGE = 100;
const BLOCKS_PAGE = 200;
/** A room that is not followed is read at most this often. */
const UNFOLLOWED_EVERY_MS = 3_000;

export class RoomSync {
  readonly rooms: RoomList;
  readonly #options: RoomSyncOptions;
  readonly #logs: RoomLogs;
  readonly #running = new RunningHandlers();
  readonly #counter: UnreadCounter;
  readonly #stored: StoredList | undefined;
  /** Whom the user blocks. Their messages are not unread. */
  #blocked = new Set<string>();
  readonly #timelines = new Map<string, Timeline>();
  #me = '';
  /** Whether a room may be older than the cursor. Then even a resume that is `ok` does not bring all that is missing. */
  #outdated = true;
  readonly #reread = new Reread(() => this.#readRooms({ once: true }));
  /** Whether the server has sent a list. Until then the rooms are those from before, which the store has already. */
  #isListed = false;
  /** Whether the client has been ready since its start or a `reset`. */
  #wasReady = false;
  /** For each list that is being read: the rooms that were added or removed meanwhile, which is newer than the list. */
  readonly #overtaking = new Set<Map<string, 'added' | 'removed'>>();
  #connections = 0;
  /** The rooms that are not followed and have news, each with the timer of its next read. */
  readonly #behind = new Map<string, ReturnType<typeof setTimeout>>();
  /** Null if the storage does not keep how far rooms were delivered. */
  #writer: DeliveredWriter | null = null;
  /** Set while the storage is read. No log moves meanwhile: the list of rooms and the history bring it afterwards. */
  #restoring: Promise<void> | null = null;

  constructor(options: RoomSyncOptions) {
    this.#options = options;
    this.#stored = options.store && new StoredList(options.store);
    this.rooms = new RoomList(oncePerTurn(() => this.#roomsChanged()));
    this.#counter = new UnreadCounter({
      call: options.call,
      me: () => this.#me,
      isBlocked: (user) => this.#blocked.has(user),
      onCounts: (room, counts) => this.rooms.count(room, counts),
      onStale: () => this.#suspectOutdated(),
    });
    this.#logs = new RoomLogs({
      read: async (room, where) => {
        if (this.#running.areMany) await this.#running.untilFew(options.session());
        return options.call('history', { room, limit: options.historyPage(), ...where });
      },
      me: () => this.#me,
      isWatched: options.isWatched,
      isFollowed: options.isFollowed,
      onEvent: (event) => this.#deliver(event),
      onSkipped: (skipped) => options.emit('skipped', skipped),
      onMoved: (room, seq, atMs) => this.#writer?.note(room, seq, atMs),
      catchUpMax: options.catchUpMax,
    });
  }

  /** An empty `me` is nobody, or a user whom the server is yet to name. The same user keeps rooms and timelines. */
  start(me: string): void {
    const { storage } = this.#options;
    const isSame = me !== '' && (this.#me === me || this.#me === '');
    const [rooms, timelines] = isSame ? [this.rooms.list(), [...this.#timelines]] : [[], []];
    this.#me = me;
    this.end();
    this.#restoring = null;
    this.#logs.clear();
    this.#forget();
    this.rooms.restore(rooms);
    for (const [room, timeline] of timelines) {
      this.#timelines.set(room, timeline);
      timeline.outdate();
    }
    this.#connections += 1;
    if (me !== '' && rooms.length === 0) void this.#showStoredRooms();
    if (me === '' || storage.readDelivered === undefined) return;
    this.#writer = new DeliveredWriter(storage, me);
    this.#restoring = this.#restore(this.#writer, storage.readDelivered(me));
  }

  /** Nothing more of this session is written to the storage. */
  end(): void {
    this.#writer?.end();
    this.#writer = null;
  }

  /** Reads what the connection did not bring. Rejects if that fails: then it is to be called again. */
  async connected(resume: Connected['resume']): Promise<void> {
    this.#connections += 1;
    if (this.#restoring !== null) await this.#restoring;
    if (resume === 'reset') this.#reset();
    if (resume !== 'ok') this.#outdated = true;
    // Events were missed, perhaps in a room that the first list lacked. It is better to deliver too much of it.
    if (resume !== 'ok' && this.#wasReady) this.#logs.complete();
    if (this.#outdated) {
      // A backup may have made logs shorter, so that the right numbers would seem older.
      this.#counter.forget();
      await this.#readRooms();
    } else {
      // Another device may have read meanwhile. The totals save no request where one page must be read anyway.
      const rooms = this.rooms.list();
      const readsList = rooms.length <= ROOMS_PAGE && rooms.some(({ my }) => my?.unread);
      // Where this fails, the next connection brings the numbers.
      await this.#counter.recountAll(readsList ? 'always' : 'after a break').catch(reportBug);
    }
    this.#wasReady = true;
    this.#readBlocks().catch(reportBug);
    this.#logs.connected();
    for (const [room, timeline] of this.#timelines) {
      const isLeft = timeline.isRestored && !this.#outdated && this.rooms.get(room)?.my?.state !== 'joined';
      if (isLeft && this.#timelines.delete(room)) timeline.clear();
      else timeline.connected();
    }
    this.#writer?.begin();
  }

  disconnected(): void {
    this.#reread.stop();
    // The cursor has passed their heads.
    if (this.#behind.size > 0) this.#outdated = true;
    for (const timer of this.#behind.values()) clearTimeout(timer);
    this.#behind.clear();
    this.#logs.disconnected();
    this.#counter.pause();
    this.#writer?.flush();
    this.#stored?.flush();
  }

  followedChanged(): void {
    if (this.#options.isOnline()) this.#logs.followedChanged();
  }

  /** Writes what the store does not have yet. */
  flush(): void {
    this.#stored?.flush();
    void this.#options.store?.flush();
  }

  /** The newest part of a room's log. The ones opened last stay up to date. */
  async open(room: string): Promise<Timeline> {
    const timeline = this.timeline(room);
    if (!timeline.isLoaded || timeline.isRestored) await timeline.open();
    return timeline;
  }

  /** The same, before it is read. */
  timeline(room: string): Timeline {
    const timeline = this.#timelines.get(room) ?? this.#createTimeline(room);
    // In order of use: the first is the one to forget.
    this.#timelines.delete(room);
    this.#timelines.set(room, timeline);
    for (const [each, { viewers }] of this.#timelines) {
      if (this.#timelines.size <= this.#options.timelinesMax) break;
      if (viewers === 0 && each !== room) this.#timelines.delete(each);
    }
    return timeline;
  }

  hear<Name extends keyof Pushes>(name: Name, body: Pushes[Name]): void {
    this.#handlers[name]?.(body);
  }

  /** The answer to a command of this client. What it changes is pushed to the user's other devices only. */
  answered(operation: OperationName, request: object, answer: object): void {
    const room = 'room' in request ? String(request.room) : '';
    if (ANSWERS_ROOM.has(operation)) this.#add(answer as Room);
    else if (ANSWERS_READ_MARK.has(operation)) this.#counter.marked(room, answer as ReadMark);
    else if (operation === 'leave' || operation === 'decline') this.#remove(room);
    else if (operation === 'vote') {
      const { seq, answers } = request as Operations['vote']['request'];
      this.#timelines.get(room)?.voted(seq, answers);
      void this.#options.store?.voted(room, seq, answers);
    }
  }

  readonly #handlers: { [Name in keyof Pushes]?: (body: Pushes[Name]) => void } = {
    event: (event) => this.#me !== '' && this.#restoring === null && this.#logs.hear(event),
    part: (part) => this.#timelines.get(part.room)?.hearPart(part),
    head: ({ room, last_seq }) => {
      this.#logs.reaches(room, last_seq);
      if (!this.#options.isFollowed(room)) this.#readRoomSoon(room);
    },
    shed: ({ room, level, spread_ms }) => this.#logs.spread(room, level === 'none' ? 0 : spread_ms),
    room_added: (room) => this.#add(room),
    room_removed: ({ room }) => this.#remove(room),
    my_room: (preferences) => this.rooms.prefer(preferences),
    read: (mark) => this.#counter.marked(mark.room, mark),
    block: ({ user, blocked }) =>
      this.#block(blocked ? [...this.#blocked, user] : [...this.#blocked].filter((each) => each !== user)),
    size: (size) => this.rooms.resize(size),
  };

  /** Not once a list is being read: it would not remove the rooms that the user has left. */
  async #showStoredRooms(): Promise<void> {
    const connections = this.#connections;
    const rooms = await this.#stored?.read();
    if (rooms && connections === this.#connections) this.rooms.restore(rooms);
  }

  /** Without its events, only the room itself has its last message and its counts. */
  #readRoomSoon(room: string): void {
    if (this.#behind.has(room)) return;
    const read = async () => {
      this.#behind.delete(room);
      try {
        const sent = await this.#options.call('room', { room });
        if (this.rooms.get(room) !== undefined) this.#add(sent);
      } catch (error) {
        if (asMadangError(error).temporary) this.#suspectOutdated();
      }
    };
    this.#behind.set(room, setTimeout(read, UNFOLLOWED_EVERY_MS));
  }

  #roomsChanged(): void {
    if (this.#isListed) this.#stored?.keep(this.rooms.list());
    if (!this.#options.isOnline()) this.#stored?.flush();
    this.#options.emit('rooms', this.rooms);
  }

  async #restore(writer: DeliveredWriter, reading: Promise<Delivered | null>): Promise<void> {
    const delivered = await reading.catch(notRead);
    // Another session has begun.
    if (writer !== this.#writer) return;
    this.#restoring = null;
    if (delivered instanceof MadangError) return this.#options.onFailure(delivered);
    if (delivered === null) return;
    this.#logs.restore(positionsOf(delivered));
    writer.begin();
  }

  #deliver(event: Event): void {
    this.rooms.apply(event);
    this.#counter.heard(event);
    this.#timelines.get(event.room)?.hear(event);
    const { emit } = this.#options;
    const [writer, session] = [this.#writer, this.#options.session()];
    const running: Promise<unknown>[] = [];
    emit('event', event, running);
    if (event.kind === 'message') emit('message', event, running);
    if (event.kind === 'pressed') emit('pressed', event, running);
    for (const handler of running) {
      this.#running.add(handler);
      const finished = writer === this.#writer ? writer?.hold(event.room, event.seq) : undefined;
      void handler.then(finished, async (error: unknown) => {
        // The end of the session has interrupted it: the next one gets the event again.
        if (session.aborted && error instanceof MadangError && error.name === asMadangError(reasonOf(session)).name)
          return;
        // Left uncaught it ends the process, which must not meet the same event at each start.
        await finished?.();
        throw error;
      });
    }
  }

  /** A room that did not come in a list. */
  #add(room: Room): void {
    if (room.my === null) return;
    for (const changes of this.#overtaking) changes.set(room.room, 'added');
    this.#put(room);
    if (room.stale) this.#suspectOutdated();
  }

  #put(sent: Room): void {
    this.#options.store?.note([sent]);
    const room = mergeRoom(this.rooms.get(sent.room), sent);
    // One that the user only looks at from outside.
    if (room.my === null) return;
    this.rooms.put(room);
    this.#counter.loaded(room);
    if (room.my.state === 'joined' && this.#restoring === null)
      this.#logs.joined(room.room, roomReadSeq(room.my), room.last_seq, room.last?.at_ms);
  }

  #remove(room: string): void {
    for (const changes of this.#overtaking) changes.set(room, 'removed');
    this.rooms.remove(room);
    this.#counter.forget(room);
    this.#logs.forget(room);
    void this.#options.store?.forget(room);
    if (this.#timelines.get(room)?.isRestored) this.#timelines.get(room)?.clear();
    this.#timelines.delete(room);
  }

  /** The cursor is of another cluster. If that was restored from a backup of this one, the logs have the same beginning. */
  #reset(): void {
    // The handlers that still run hold seqs of the other cluster.
    this.#writer?.end();
    if (this.#options.needsAllEvents()) this.#logs.doubtAll();
    else this.#logs.clear();
    this.#forget();
  }

  #forget(): void {
    this.#outdated = true;
    this.#wasReady = this.#isListed = false;
    this.#counter.forget();
    this.#blocked.clear();
    if (this.#me === '') for (const timeline of this.#timelines.values()) timeline.clear();
    this.#timelines.clear();
    this.rooms.start(this.#me);
  }

  #suspectOutdated(): void {
    this.#outdated = true;
    this.#reread.schedule();
  }

  async #readRooms(options?: CallOptions): Promise<void> {
    const connection = this.#connections;
    const unlisted = new Set([...this.rooms.list().map(({ room }) => room), ...this.#logs.rooms()]);
    const changes = new Map<string, 'added' | 'removed'>();
    const flags = { stale: false, partial: false };
    this.#overtaking.add(changes);
    try {
      let next: string | null | undefined;
      do {
        const page = await this.#options.call('rooms', { limit: ROOMS_PAGE, ...(next && { next }) }, options);
        flags.stale ||= page.stale === true;
        flags.partial ||= page.partial === true;
        for (const room of page.rooms) {
          unlisted.delete(room.room);
          if (changes.get(room.room) === 'removed') continue;
          if (!room.stale) this.#logs.confirm(room.room, room.last_seq, room.last?.at_ms);
          this.#put(room);
        }
        next = page.next;
      } while (next);
    } finally {
      this.#overtaking.delete(changes);
    }
    // Pages from before a break may be older than what came after it.
    if (connection !== this.#connections) throw offline();
    for (const room of unlisted) {
      if (changes.has(room)) continue;
      // Only a current list shows that the user has left a room.
      if (flags.stale) this.rooms.markStale(room);
      else this.#remove(room);
    }
    this.#outdated = flags.stale;
    this.#isListed = true;
    if (!flags.partial) this.#logs.listed();
    this.rooms.setStatus(statusOf(flags));
    this.#reread.after(flags);
  }

  async #readBlocks(): Promise<void> {
    const [before, users] = [this.#blocked, [] as string[]];
    let next: string | null | undefined;
    do {
      const page = await this.#options.call('blocks', { limit: BLOCKS_PAGE, ...(next && { next }) }, { once: true });
      users.push(...page.blocks.map(({ user }) => user));
      next = page.next;
    } while (next);
    // A push has overtaken the answer.
    if (before !== this.#blocked) return this.#readBlocks();
    this.#block(users);
  }

  #block(users: string[]): void {
    const isSame = new Set(users).size === this.#blocked.size && users.every((user) => this.#blocked.has(user));
    this.#blocked = new Set(users);
    if (!isSame) this.#counter.recountAll('always').catch(reportBug);
  }

  #createTimeline(room: string): Timeline {
    const { call, store, isOnline, historyPage } = this.#options;
    const query = (where = {}) => ({ room, limit: historyPage(), ...where });
    const readStored = (where = {}) => (store && !isOnline() ? store.stored(query(where)) : null);
    return new Timeline({
      async read(where) {
        if (store === undefined) return call('history', query(isNewest(where) ? { cached: true } : where));
        return (where.before !== undefined && (await readStored(where))) || store.page(query(where));
      },
      readStored,
      readEvent: (seq) => call('history', { room, after: seq - 1, limit: 1 }),
      readLive: (where) => this.#options.call('live_text', where),
      stream: (texts, options) => this.#options.stream(room, texts, options),
      me: () => this.#me,
      eventsMax: this.#options.timelineEventsMax,
    });
  }
}

const notRead = (error: unknown) =>
  new MadangError({
    name: 'storage_failed',
    message: `the storage cannot tell how far rooms were delivered: ${asMadangError(error).message}`,
  });
