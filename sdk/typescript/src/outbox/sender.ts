// Sends the messages of the outbox: each once, in order, and for as long as it takes.

import type { Operations } from '../api.js';
import { reconnectDelayMs } from '../connection/reconnect.js';
import { Deferred } from '../deferred.js';
import { asMadangError, closed, type ErrorFields, fieldsOf, MadangError, reportBug } from '../errors.js';
import { canShareTabs, TabGroup } from '../tabs/tab-group.js';
import { keyOf, Outbox, type UnsentMessage } from './outbox.js';
import type { OutboxStorage } from './storage.js';

type Sent = Operations['send']['answer'];

/** What tabs that share a storage tell each other: a message was added to it, or what became of one. */
type Notice = { added: true } | Outcome;
type Outcome = { room: string; cid: string } & ({ sent: Sent } | { refused: ErrorFields });

export interface SendFailure {
  message: UnsentMessage;
  error: MadangError;
}

export interface SenderOptions {
  /** Empty until the server has named the user: see `open`. */
  user: string;
  storage: OutboxStorage;
  outboxMax: number;
  sendTries: number;
  /** Whether `overloaded` uses up tries: the application has asked for a limit. */
  countsOverload: boolean;
  /** Sends one message on the connection there is. */
  command(request: Operations['send']['request']): Promise<unknown>;
  /** Another tab relies on the connection of this one, which may be hidden and have slept. */
  onOthersSend(): void;
  onChange(): void;
  /** A message failed for which no `send` of this client waits: it is from an earlier page, or from another tab. */
  onFailure(failure: SendFailure): void;
}

interface Waiting {
  message: UnsentMessage;
  sent: Deferred<Sent>;
}

/** The sender is told of a longer wait, instead of the message waiting in silence. */
const WAIT_MAX_MS = 60_000;
/** These are no failures of the server: the sender is too fast, or the message before is not there yet. */
const NO_FAILURES = new Set(['rate_limited', 'slow_mode', 'out_of_order']);
/** In the place of a room: a node that has refused one send refuses the next ones of the connection too. */
const ALL_ROOMS = '*';

export class Sender {
  readonly #options: SenderOptions;
  #outbox = new Outbox();
  readonly #waiting = new Map<string, Waiting>();
  /** Until when nothing is sent to a room. */
  readonly #pauses = new Map<string, number>();
  #pauseTimer: ReturnType<typeof setTimeout> | undefined;
  /** The tabs that share the storage: the leader sends. Null if there can be no others. */
  #tabs: TabGroup<Notice> | null = null;
  #user = '';
  #leads = false;
  #loaded: Promise<void> = Promise.resolve();
  #loadTimer: ReturnType<typeof setTimeout> | undefined;
  #loadFailures = 0;
  /** Resolves once the storage no longer has what is finished. */
  #removed: Promise<unknown> = Promise.resolve();
  /** What is finished while the storage is being read. */
  #finished: Set<string> | null = null;
  #online = false;

  constructor(options: SenderOptions) {
    this.#options = options;
    if (options.user !== '') this.open(options.user);
  }

  /** Begins to use this user's part of the storage. What was sent until now goes behind what is there. */
  open(user: string): void {
    this.#user = user;
    const { sharedAs } = this.#options.storage;
    // Without locks each tab sends what it finds: the server takes each `cid` once.
    if (sharedAs === undefined || !canShareTabs()) this.#lead();
    else
      this.#tabs = new TabGroup<Notice>({
        name: `${sharedAs}-${user}`,
        onLead: () => this.#lead(),
        onFollow: () => this.#follow(),
        onAsked: () => this.#pump(),
        onMessage: (notice) => this.#hear(notice),
      });
    for (const { message } of [...this.#waiting.values()]) void this.#store(message);
  }

  /** What this client knows to be on its way, oldest first in each room. */
  get messages(): UnsentMessage[] {
    const own = [...this.#waiting.values()].map(({ message }) => message);
    return [...new Map([...this.#outbox.messages, ...own].map((message) => [keyOf(message), message])).values()];
  }

  /** Resolves once the message is in the log. */
  async send(message: UnsentMessage): Promise<Sent> {
    const { outboxMax } = this.#options;
    const known = this.#waiting.get(keyOf(message));
    if (known !== undefined) return known.sent.promise;
    if (Math.max(this.#waiting.size, this.#outbox.size) >= outboxMax) throw full(outboxMax);
    const sent = new Deferred<Sent>();
    this.#waiting.set(keyOf(message), { message, sent });
    if (this.#user === '') this.#options.onChange();
    else await this.#store(message);
    return sent.promise;
  }

  connected(): void {
    this.#online = true;
    this.#pump();
  }

  disconnected(): void {
    this.#online = false;
  }

  /** What is in the storage waits there for the next client. */
  close(error: MadangError = closed()): void {
    this.#online = false;
    this.#leads = false;
    this.#tabs?.leave();
    clearTimeout(this.#loadTimer);
    clearTimeout(this.#pauseTimer);
    for (const { sent } of this.#waiting.values()) sent.reject(error);
    this.#waiting.clear();
  }

  async #store(message: UnsentMessage): Promise<void> {
    try {
      await this.#options.storage.add(this.#user, message);
    } catch (error) {
      return this.#settle({ room: message.room, cid: message.cid, refused: fieldsOf(notStored(error)) });
    }
    if (this.#leads) {
      await this.#loaded;
      // It may have been read from the storage, and refused already.
      if (this.#waiting.has(keyOf(message))) this.#outbox.add(message);
      this.#pump();
    } else {
      this.#tabs?.tell({ added: true });
      this.#tabs?.ask();
    }
    this.#options.onChange();
  }

  #lead(): void {
    this.#leads = true;
    this.#load();
  }

  /** Another tab sends from now on. What is under way here is sent there again, and taken once. */
  #follow(): void {
    this.#leads = false;
    clearTimeout(this.#loadTimer);
    this.#outbox = new Outbox();
    this.#options.onChange();
  }

  /** Messages of an earlier page or of other tabs come first. */
  #load(): void {
    this.#loaded = this.#loaded.then(() => this.#read()).catch((error: unknown) => this.#loadLater(error));
  }

  /** What is finished stays out: it would be sent again. */
  async #read(): Promise<void> {
    const finished = new Set<string>();
    this.#finished = finished;
    try {
      await this.#removed;
      const messages = await this.#options.storage.read(this.#user);
      if (!this.#leads) return;
      for (const message of messages) if (!finished.has(keyOf(message))) this.#outbox.add(message);
    } finally {
      this.#finished = null;
    }
    this.#loadFailures = 0;
    this.#options.onChange();
    this.#pump();
  }

  /** Other tabs wait for what could not be read. */
  #loadLater(error: unknown): void {
    reportBug(error);
    if (!this.#leads) return;
    clearTimeout(this.#loadTimer);
    this.#loadFailures += 1;
    this.#loadTimer = setTimeout(() => this.#load(), reconnectDelayMs(this.#loadFailures));
  }

  #pump(): void {
    if (!this.#online) return;
    const now = Date.now();
    for (const [room, untilMs] of this.#pauses) if (untilMs <= now) this.#pauses.delete(room);
    if (!this.#pauses.has(ALL_ROOMS))
      for (const request of this.#outbox.next((room) => this.#pauses.has(room))) void this.#transmit(request);
    if (this.#pauses.size === 0) return;
    clearTimeout(this.#pauseTimer);
    this.#pauseTimer = setTimeout(() => this.#pump(), Math.min(...this.#pauses.values()) - now);
  }

  async #transmit(request: Operations['send']['request']): Promise<void> {
    const { after: _, ...message } = request;
    try {
      const sent = (await this.#options.command(request)) as Sent;
      this.#finish(message, { room: message.room, cid: message.cid, sent });
    } catch (thrown) {
      this.#refused(message, asMadangError(thrown));
    }
    this.#pump();
  }

  #refused(message: UnsentMessage, error: MadangError): void {
    // The next connection goes on.
    if (error.name === 'offline') return void this.#outbox.again(message, { counts: false });
    if (!error.temporary || error.retryAfterMs > WAIT_MAX_MS) return this.#fail(message, error);
    const { sendTries, countsOverload } = this.#options;
    const isOverload = error.name === 'overloaded';
    const tries = this.#outbox.again(message, { counts: isOverload ? countsOverload : !NO_FAILURES.has(error.name) });
    if (tries >= sendTries) for (const each of this.#outbox.from(message)) this.#fail(each, error);
    else if (!isOverload) this.#pause(message.room, Math.max(error.retryAfterMs, reconnectDelayMs(tries)));
    if (!isOverload) return;
    this.#outbox.slowDown(message.room);
    this.#pause(ALL_ROOMS, error.retryAfterMs || reconnectDelayMs(2));
  }

  /** `#pump`, which follows, sets the timer. */
  #pause(room: string, delayMs: number): void {
    if (!this.#pauses.has(room)) this.#pauses.set(room, Date.now() + delayMs);
  }

  #fail(message: UnsentMessage, error: MadangError): void {
    if (!this.#waiting.has(keyOf(message))) this.#options.onFailure({ message, error });
    this.#finish(message, { room: message.room, cid: message.cid, refused: fieldsOf(error) });
  }

  #finish(message: UnsentMessage, notice: Outcome): void {
    this.#outbox.remove(message);
    this.#finished?.add(keyOf(message));
    this.#settle(notice);
    this.#tabs?.tell(notice);
    // If this fails, the message is repeated one day, and the server knows its cid.
    const removal = this.#options.storage.remove(this.#user, message).catch(reportBug);
    this.#removed = this.#removed.then(() => removal);
    this.#options.onChange();
  }

  #hear(notice: Notice): void {
    if (!('added' in notice)) return this.#settle(notice);
    if (!this.#leads) return;
    this.#options.onOthersSend();
    this.#load();
  }

  #settle(notice: Outcome): void {
    const waiting = this.#waiting.get(keyOf(notice));
    this.#waiting.delete(keyOf(notice));
    if ('sent' in notice) waiting?.sent.resolve(notice.sent);
    else waiting?.sent.reject(new MadangError(notice.refused));
    if (waiting !== undefined) this.#options.onChange();
  }
}

const full = (outboxMax: number) =>
  new MadangError({
    name: 'outbox_full',
    message: `${outboxMax} messages wait to be sent already (option outboxMax)`,
    temporary: true,
  });

const notStored = (error: unknown) =>
  new MadangError({ name: 'storage_failed', message: `the message was not stored: ${asMadangError(error).message}` });
