// A watched room ("Watching" in docs/protocol.md). Whatever tells of its log, be it a push or a page, is a stretch of
// seqs. A stretch is taken once it touches what is known, and while one waits, the history is read.

import type { Event, Operations, Page, Pushes, Room, Watching } from '../api.js';
import type { BaseClient } from '../base-client.js';
import type { BaseClientEvents, Sendable } from '../base-types.js';
import type { ConnectionState } from '../connection/connection.js';
import { reconnectDelayMs } from '../connection/reconnect.js';
import { Deferred } from '../deferred.js';
import { Emitter, oncePerTurn } from '../emitter.js';
import { asMadangError, MadangError } from '../errors.js';
import { withPart } from '../live-text.js';
import { applyToRows, type MessageEvent } from '../rooms/messages.js';
import { applyToRoom } from '../rooms/room-list.js';
import type { Skipped } from '../rooms/room-logs.js';
import { sumTaps } from './taps.js';

export interface WatchOptions {
  /** How many of the newest messages are kept. Default: 200. */
  messagesMax?: number;
  /** After a break in which the log has grown by more events, it begins anew at the end. Default: 1,000. */
  catchUpMax?: number;
}

export interface WatchEvents {
  /** Each event that is new to `messages`, once and in order. Seqs have holes where people have joined or left. */
  event: Event;
  /** `messages`, `room`, `watchers` or `maySignal` has changed. */
  change: undefined;
  /** The taps of each kind since the last time, the user's own included. */
  signals: Record<string, number>;
  /** More was missed than `catchUpMax`. `messages` begins anew. */
  skipped: Skipped;
  /** It is over. The name is the `reason` of `unwatched`, a refusal of the server, or `closed`. */
  end: MadangError;
}

/** What a watch needs of a `BaseClient` or a `Client`. */
export interface WatchingClient extends Pick<BaseClient, 'state' | 'user' | 'call' | 'send'> {
  on<Name extends 'push' | 'state'>(name: Name, handler: (value: BaseClientEvents[Name]) => unknown): () => void;
}

/** All that a watcher gets of the log between two seqs. */
interface Stretch {
  after: number;
  through: number;
  events: readonly Event[];
}

const PAGE = 200;
/** Beyond this many the oldest is dropped, and read from the history. */
const WAITING_MAX = 1_000;

export class WatchedRoom extends Emitter<WatchEvents> {
  readonly #client: WatchingClient;
  readonly #id: string;
  readonly #options: Required<WatchOptions>;
  readonly #ready = new Deferred<void>();
  readonly #stopListening: (() => void)[];
  readonly #changed = oncePerTurn(() => this.emit('change', undefined));
  readonly #tap: (kind: string) => void;
  #room: Room | undefined;
  #messages: MessageEvent[] = [];
  #watchers = 0;
  #maySignal = false;
  #seq = 0;
  #waiting: Stretch[] = [];
  /** What the next `watch` asks for: the newest page, or what follows the seq. Null while the server pushes. */
  #due: 'newest' | 'after' | null = 'newest';
  /** The time over which the watchers of a busy room spread their reads. */
  #spreadMs = 0;
  #isAsking = false;
  #isEnded = false;
  #joining: Promise<void> | null = null;

  /** Begins at once, on a client whose `connect` was called. A connection has one watch for a room. */
  constructor(client: WatchingClient, room: string, { messagesMax = 200, catchUpMax = 1_000 }: WatchOptions = {}) {
    super();
    this.#client = client;
    this.#id = room;
    this.#options = { messagesMax, catchUpMax };
    this.#tap = sumTaps((kind, count) => client.call('signal', { room, kind, count }, { once: true }));
    this.#stopListening = [
      client.on('push', (push) => this.#hear(push)),
      client.on('state', (state) => this.#enter(state)),
    ];
    this.#enter(client.state);
  }

  /** Resolves with the first page, however long that takes. Rejects if the watch ends before. */
  get ready(): Promise<void> {
    return this.#ready.promise;
  }

  /** The room as it is now, from `ready` on. */
  get room(): Room | undefined {
    return this.#room;
  }

  /** The newest messages as they are now, each with the current name in `sender`. The same array until one changes. */
  get messages(): MessageEvent[] {
    return this.#messages;
  }

  /** How many connections watch the room. */
  get watchers(): number {
    return this.#watchers;
  }

  /** Whether the server takes this user's signals. The kinds are in `room.signals`. */
  get maySignal(): boolean {
    return this.#maySignal;
  }

  /** Call it with each tap. Taps are added up for 300 ms, and dropped if they cannot be sent. */
  signal(kind: string): void {
    if (!this.#isEnded) this.#tap(kind);
  }

  /** Joins the room if need be, and sends as `client.send` does. */
  async send(message: string | Sendable): Promise<Operations['send']['answer']> {
    await this.join();
    return this.#client.send(this.#id, message);
  }

  /** Joins the room if need be, and sets the user's name there. An empty text removes it. */
  async setNickname(nickname: string): Promise<void> {
    await this.join();
    await this.#client.call('set_nickname', { room: this.#id, nickname });
    // A nickname before the first message logs no event.
    this.#takeMembership(await this.#client.call('room', { room: this.#id }));
  }

  /** Makes the user a member. The watch goes on. */
  async join(): Promise<void> {
    this.#joining ??= this.#join().finally(() => {
      this.#joining = null;
    });
    await this.#joining;
  }

  close(): void {
    if (this.#isEnded) return;
    this.#command('unwatch', {}).catch(() => {});
    this.#end(new MadangError({ name: 'closed', message: 'the watch was closed' }));
  }

  async #join(): Promise<void> {
    await this.ready;
    if (this.#room?.my?.state === 'joined') return;
    this.#takeMembership(await this.#client.call('join', { room: this.#id }));
  }

  /** The rest of such a room may be older than the events that have come meanwhile. */
  #takeMembership({ my }: Room): void {
    if (this.#room === undefined) return;
    this.#room = { ...this.#room, my };
    this.#changed();
  }

  #enter(state: ConnectionState): void {
    if (state.state === 'closed') return this.#end(state.error);
    if (state.state !== 'online') return;
    this.#spreadMs = 0;
    if (state.resume === 'reset') {
      this.#seq = 0;
      this.#waiting = [];
      this.#due = 'newest';
    }
    this.#watchAgain();
  }

  #hear({ name, body }: BaseClientEvents['push']): void {
    if ((body as { room?: string }).room !== this.#id) return;
    if (name === 'event') this.#add({ after: body.seq - 1, through: body.seq, events: [body] });
    else if (name === 'skip') this.#add({ after: body.after, through: body.through, events: [] });
    else if (name === 'head') this.#add({ after: body.last_seq, through: body.last_seq, events: [] });
    else if (name === 'shed') this.#spreadMs = body.level === 'none' ? 0 : body.spread_ms;
    else if (name === 'part') this.#hearPart(body);
    else if (name === 'crowd') this.#hearCrowd(body);
    else if (name === 'room_added') this.#takeMembership(body);
    else if (name === 'unwatched' && body.reason === 'left') this.#watchAgain();
    else if (name === 'unwatched') this.#end(unwatched(body.reason));
  }

  /** Only members can read what was written before. Others get the whole text at its end. */
  #hearPart(part: Pushes['part']): void {
    const message = this.#messages.findLast(({ seq }) => seq === part.seq);
    if (message?.live !== 'writing') return;
    const text = withPart(message.text, part);
    if (text === null) return;
    this.#messages = this.#messages.map((each) => (each === message ? { ...message, text } : each));
    this.#changed();
  }

  #hearCrowd({ watchers, signals }: Pushes['crowd']): void {
    if (watchers !== this.#watchers) this.#changed();
    this.#watchers = watchers;
    if (signals !== undefined) this.emit('signals', signals);
  }

  #watchAgain(): void {
    this.#due ??= 'after';
    void this.#ask();
  }

  #add(stretch: Stretch): void {
    this.#waiting.push(stretch);
    if (this.#waiting.length > WAITING_MAX) this.#waiting.shift();
    this.#takeWaiting();
    void this.#ask();
  }

  #takeWaiting(): void {
    while (this.#room !== undefined) {
      const next = this.#waiting.find(({ after }) => after <= this.#seq);
      if (next === undefined) return;
      this.#waiting.splice(this.#waiting.indexOf(next), 1);
      for (const event of next.events) if (event.seq > this.#seq && !this.#isEnded) this.#deliver(event);
      this.#seq = Math.max(this.#seq, next.through);
    }
  }

  #deliver(event: Event): void {
    const me = this.#client.user;
    this.#messages = applyToRows(this.#messages, event, me) as MessageEvent[];
    if (event.kind === 'message') this.#messages = [...this.#messages, event].slice(-this.#options.messagesMax);
    if (this.#room !== undefined && event.seq > this.#room.last_seq) this.#room = applyToRoom(this.#room, event, me);
    // Only the response to `watch` says whether the user may signal.
    if ((event.kind === 'muted' || event.kind === 'unmuted') && event.target === me) this.#watchAgain();
    this.emit('event', event);
    this.#changed();
  }

  /** Makes one request at a time, until the server pushes and nothing waits. The next connection goes on here. */
  async #ask(): Promise<void> {
    if (this.#isAsking) return;
    this.#isAsking = true;
    let failures = 0;
    while (!this.#isEnded && this.#client.state.state === 'online' && (this.#due || this.#waiting.length > 0)) {
      try {
        await (this.#due ? this.#watch(this.#due) : this.#readGap());
        failures = 0;
      } catch (thrown) {
        const error = asMadangError(thrown);
        failures += 1;
        if (error.temporary) await pause(error.retryAfterMs || reconnectDelayMs(failures));
        else this.#end(error);
      }
    }
    this.#isAsking = false;
  }

  async #watch(start: 'newest' | 'after'): Promise<void> {
    // A new connection may make it due again before the response is there.
    this.#due = null;
    let watching: Watching;
    try {
      watching = (await this.#command('watch', start === 'after' ? { after: this.#seq } : {})) as Watching;
    } catch (error) {
      if (this.#due !== 'newest') this.#due = start;
      throw error;
    }
    if (this.#isEnded) return;
    const stretch = stretchOf(watching.page);
    if (start === 'newest') this.#beginAfter(stretch.after);
    this.#room = watching.room;
    this.#watchers = watching.watchers;
    this.#maySignal = watching.may_signal;
    this.#add(stretch);
    this.#changed();
    this.#ready.resolve();
  }

  #beginAfter(seq: number): void {
    if (seq > this.#seq && this.#seq > 0) this.emit('skipped', { room: this.#id, after: this.#seq, before: seq + 1 });
    if (seq > this.#seq || this.#seq === 0) this.#messages = [];
    this.#seq = Math.max(this.#seq, seq);
  }

  async #readGap(): Promise<void> {
    if (this.#spreadMs > 0) await pause(this.#spreadMs * Math.random());
    if (this.#isEnded || this.#waiting.length === 0) return;
    const after = this.#seq;
    if (this.#waiting.every((stretch) => stretch.after - after > this.#options.catchUpMax)) {
      this.#due = 'newest';
      return;
    }
    const request = { room: this.#id, after, limit: PAGE, skip_members: true };
    const page = await this.#client.call('history', request, { once: true });
    this.#add({ ...stretchOf(page), after });
    if (this.#seq === after) throw notThereYet();
  }

  /** These have no route over HTTP, so `Operations` lacks them. */
  #command(operation: 'watch' | 'unwatch', fields: object): Promise<unknown> {
    return this.#client.call(operation as never, { room: this.#id, ...fields } as never, { once: true });
  }

  #end(error: MadangError): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    for (const stop of this.#stopListening) stop();
    this.#ready.reject(error);
    this.emit('end', error);
  }
}

function stretchOf({ events, from_seq = 1, through_seq = 0 }: Page): Stretch {
  return { after: from_seq - 1, through: through_seq, events };
}

const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

const unwatched = (reason: string) =>
  new MadangError({ name: reason, message: `the server has ended the watch: ${reason}` });

const notThereYet = () =>
  new MadangError({ name: 'unavailable', message: 'the node lacks the missed events so far', temporary: true });
