// A session with the server: logs in, stays connected, carries out operations, sends messages and uploads files. `Client`
// adds rooms and timelines.

import type { ClientLimits, Connected, OperationName, Operations, UploadedFile } from './api.js';
import type { BaseClientEvents, PagedOperation, RequestOptions, Sendable, Session } from './base-types.js';
import { wrongAddresses } from './connection/address-check.js';
import { type Call, type CallOptions, Calls } from './connection/calls.js';
import { type ClientConnection, Connection, type ConnectionState } from './connection/connection.js';
import { endSession, post, request } from './connection/http.js';
import type { Platform } from './connection/platform.js';
import { reconnectDelayMs } from './connection/reconnect.js';
import { repeat } from './connection/repeat.js';
import { Deferred, firstOf, unlessAborted } from './deferred.js';
import { Emitter, oncePerTurn } from './emitter.js';
import { type Enrolment, enrol } from './enrolment.js';
import { asMadangError, closed, MadangError, reportBug } from './errors.js';
import { newId } from './new-id.js';
import { type ClientOptions, type Settings, settings } from './options.js';
import type { UnsentMessage } from './outbox/outbox.js';
import { Sender } from './outbox/sender.js';
import { clear } from './outbox/storage.js';
import { nextRequest } from './paging.js';
import { Presses } from './presses.js';
import { sameOr } from './snapshot.js';
import { type Opening, type Streamed, type StreamOptions, stream } from './stream.js';
import { SharedConnection } from './tabs/shared-connection.js';
import { TypingNotices } from './typing.js';
import { type UploadOptions, upload } from './upload.js';

/** A body may be a large picture on a slow line. */
const BODY_MS = 300_000;

/** @internal The user of all server keys. */
export const SERVER = '_server';

/** @internal Whether it is the user of a watch link's code. */
export const isGuest = (user: string): boolean => user.startsWith('_guest-');

/** @internal The server has refused the token, or another tab has logged out. */
export const SESSION_OVER = new Set(['logged_out', 'unauthenticated', 'suspended']);

type Online = Extract<ConnectionState, { state: 'online' }>;

/**
 * For applications that keep rooms and messages in a store of their own. They hear each `event` as it is pushed: after a
 * break some come again, and `state` says in `resume` whether others are to be read.
 *
 * - `applyToRoom`, `applyToMessage` and `withOwnVote` return an updated room or message.
 * - For a room that may be stale, store `mergeRoom(known, room)`. Never remove a room because a stale list lacks it.
 *   Fetch such a list until it is current, even after a resume that is `ok`.
 * - `new WatchedRoom(client, room)` watches an open room, also if the token is the code of a watch link.
 * - `LiveTexts` keeps the texts of live messages up to date, and `new EventStore(client, options)` keeps events on the
 *   device.
 */
export class BaseClient<Events extends BaseClientEvents = BaseClientEvents> extends Emitter<Events> {
  /** @internal */
  protected readonly settings: Settings;
  /** @internal */
  protected readonly connection: ClientConnection;
  /** @internal */
  protected readonly calls: Calls;
  /** @internal The rooms whose events are pushed, if not all. */
  protected followed: readonly string[] | undefined;
  #typing: TypingNotices;
  #presses: Presses;
  #sender: Sender | null = null;
  #unsent: UnsentMessage[] = [];
  #user = '';
  #isLoggedOut = false;
  #server: Connected | undefined;
  #stopWatching: (() => void)[] = [];
  #ready = new Deferred<void>();
  readonly #atLogOut = new Set<() => Promise<void>>();

  /** `urls` are addresses of one or more nodes: `https://chat.example.org`. The client learns of the others. */
  constructor(urls: string | readonly string[], options: ClientOptions = {}) {
    super();
    this.settings = settings(options);
    const { WebSocket, renewToken, shareConnection } = this.settings;
    const Class = shareConnection ? SharedConnection : Connection;
    this.connection = new Class({
      urls: typeof urls === 'string' ? [urls] : urls,
      WebSocket,
      renewToken,
      followed: () => this.followed,
      onState: (state) => this.#enter(state),
      onPush: (name, body) => {
        this.calls.plainWords.learn(body);
        this.hear(name, body);
        this.emit('push', { name, body } as Events['push']);
      },
    });
    this.connection.addresses.recommend(this.settings.knownUrls);
    this.calls = new Calls(this.connection, this.settings);
    this.#typing = new TypingNotices(this.calls.call);
    this.#presses = new Presses(this.calls.call);
  }

  /** The user who is logged in, or an empty text. */
  get user(): string {
    return this.#isLoggedOut ? '' : this.#user;
  }

  /** @internal Whose things the storages hold, also after the session has ended. */
  get lastUser(): string {
    return this.#user;
  }

  /** @internal */
  get platform(): Platform {
    return this.settings.platform;
  }

  /** @internal Aborts when the client is closed. */
  get session(): AbortSignal {
    return this.connection.session;
  }

  /** @internal The promise of the last `connect`. */
  protected get ready(): Promise<void> {
    return this.#ready.promise;
  }

  get state(): ConnectionState {
    return this.connection.state;
  }

  /** What the server takes, once it has said so. */
  get limits(): ClientLimits | undefined {
    return this.#server?.limits;
  }

  /** Messages on their way, so that they can be shown already. It is the same array until one comes or goes. */
  get unsent(): UnsentMessage[] {
    this.#unsent = sameOr(this.#unsent, this.#sender?.messages ?? []);
    return this.#unsent;
  }

  /** The address of the node that is connected, or the next one to try, without a slash at the end. */
  get url(): string {
    return this.connection.addresses.current;
  }

  /** All addresses that the client knows, in the order in which it would try them. */
  get urls(): readonly string[] {
    return this.connection.addresses.all;
  }

  /** Set by `signUp` and `logIn`. Keep it, also after a logout, and send it as `device_key` with the user's next login. */
  deviceKey: string | undefined;

  /** Creates a user and connects. */
  signUp(fields: Operations['sign_up']['request'], enrolment?: Enrolment): Promise<Session> {
    // After other errors an answer may have got lost: to repeat it would find the name taken.
    return this.#enterAs('users', fields, ({ name }) => name === 'overloaded', enrolment);
  }

  /**
   * Logs in and connects. Tries all addresses for as long as a call may take. If it rejects with `code_required`, call it
   * again with `code`. If the server demands a second factor that the account lacks, `enrolment` sets one up.
   */
  logIn(fields: Operations['login']['request'], enrolment?: Enrolment): Promise<Session> {
    return this.#enterAs('login', fields, ({ temporary }) => temporary, enrolment);
  }

  /**
   * Connects, and stays connected until `close`. Resolves once the client is ready, however long that takes. Rejects if
   * the session is not valid, or the address wrong. Without a `user` it is whoever has the token: then the storages are
   * opened once the server has named the user, and the connection is shared only from when no other tab has one.
   *
   * A `Client` that connects as the same user again keeps the rooms and timelines of the connection before.
   */
  connect({ user = '', token }: { user?: string; token: string }): Promise<void> {
    this.close();
    this.#user = user;
    this.#isLoggedOut = false;
    this.#sender = this.#createSender(user);
    this.#typing = new TypingNotices(this.calls.call);
    this.#presses = new Presses(this.calls.call);
    this.begin(user);
    const { platform } = this.settings;
    this.#stopWatching = [
      // Timers run late in the background, or not at all.
      platform.onForeground(() => (platform.isForeground() ? this.connection.check() : this.leftForeground())),
      platform.onNetwork((hasNetwork) => (hasNetwork ? this.connection.check() : this.connection.networkLost())),
    ];
    this.#ready = new Deferred();
    this.connection.start(user, token);
    return this.#ready.promise;
  }

  /**
   * Closes, forgets the user and what is unsent, and ends the session on the server. All tabs that share the connection
   * are logged out.
   */
  async logOut(): Promise<void> {
    this.connection.endOthers();
    this.close();
    // A guest has no session.
    const tokens = isGuest(this.#user) ? [] : this.connection.tokens;
    const ended = tokens.map((token) => endSession(this.url, token, this.settings.timeoutMs));
    const cleared = clear(this.settings.storage, this.#user).catch((error: unknown) => {
      throw notCleared(error);
    });
    const erased = [...this.#atLogOut].map((erase) => erase());
    this.#forgetUser();
    // Neither waits for the other: the session ends whatever the storage does.
    for (const outcome of await Promise.allSettled([...ended, cleared, ...erased]))
      if (outcome.status === 'rejected') throw outcome.reason;
  }

  /** Disconnects. Nothing happens any more until `connect`. */
  close(): void {
    if (this.#sender !== null) this.connection.stop(closed());
  }

  /**
   * Asks the server whether the connection works, and reconnects if not. The `platform` does it when a device wakes up
   * or its network changes.
   */
  check(): void {
    this.connection.check();
  }

  /**
   * Carries out an operation of docs/operations.md. It waits for a connection, and is repeated after a break where that
   * is harmless.
   */
  call<Name extends OperationName>(
    operation: Name,
    request: Operations[Name]['request'],
    options?: CallOptions,
  ): Promise<Operations[Name]['answer']> {
    return this.calls.call(operation, request, options);
  }

  /**
   * All pages of a list, each when it is asked for: `for await (const { members } of client.pages('members', …))`.
   * `history` and `thread` go towards older events, or with `after` or `from_ms` towards newer ones. They begin with
   * the newest page, or with `after: 0` the oldest.
   */
  async *pages<Name extends PagedOperation>(
    operation: Name,
    request: Operations[Name]['request'],
  ): AsyncGenerator<Operations[Name]['answer'], void> {
    for (let next: object | null = { ...request }; next !== null;) {
      const page: Operations[Name]['answer'] = await this.call(operation, next as typeof request);
      next = nextRequest(operation, next, page);
      yield page;
    }
  }

  /**
   * Sends a message: a text, or an object with more. Resolves once it is in the log for good. It waits for a connection,
   * and arrives once and in order.
   *
   * While the server is overloaded, the outbox tries one message at a time, keeps the order of each room, and speeds up
   * with each success.
   */
  async send(room: string, message: string | Sendable): Promise<Operations['send']['answer']> {
    if (this.#sender === null) throw closed();
    this.calls.plainWords.check('send', { room });
    this.#typing.sent(room);
    // The connection may have died while the device slept.
    this.connection.leaveIfSilent();
    const fields = typeof message === 'string' ? { text: message } : message;
    return this.#sender.send({ text: '', cid: newId(), ...fields, room });
  }

  /**
   * Writes a message live: listeners see each text as the iterable gives it. Resolves once the whole message is
   * durable. It goes on at another node after a break, and ends the iterable if a reader asks to stop. It sends at most
   * 50 parts a second, keeps the message open during a pause, and resends what a failed node has lost.
   *
   * - If there is neither text nor a button, the message ends as `failed`, and it resolves with an empty `text`.
   * - If the iterable or `atEnd` throws, or a part is refused, the message ends as `failed`, and it rejects with that
   *   error.
   * - If no node accepts a part for two minutes, it rejects, and the message ends as `abandoned`.
   * - If the message of this `cid` is already finished or stopped, it resolves with that message.
   */
  stream(room: string, texts: AsyncIterable<string>, options: StreamOptions = {}): Promise<Streamed> {
    const { session } = this.connection;
    const call: Call = (...asked) => unlessAborted(session, () => this.calls.call(...asked));
    const open = async (message: Opening) => {
      await unlessAborted(session, () => this.#ready.promise);
      const sent = await (this.user === SERVER ? call('server_send', { ...message, room }) : this.send(room, message));
      return { ...sent, bytesMax: this.limits?.text_bytes_max ?? 0 };
    };
    return this.#sender === null ? Promise.reject(closed()) : stream({ call, room, open }, texts, options);
  }

  /**
   * Presses a button of a message. Its sender hears of it once, also after a double click or a break. Another press
   * within 500 ms, or before the response, counts as the same one.
   */
  press(room: string, seq: number, button: string): Promise<Operations['press']['answer']> {
    return this.#presses.press(room, seq, button);
  }

  /**
   * Call it with every key: others are told as often as they need. `false`: the user has given up the text. A notice
   * that an overloaded server refuses is dropped.
   */
  typing(room: string, on = true): void {
    this.#typing.typing(room, on);
  }

  /**
   * Asks the connected node over HTTP, with the session's token: for the few things that are no operations, such as
   * `PUT /v1/me/picture`. Resolves with an answer of 2xx.
   */
  request(path: string, options: RequestOptions = {}): Promise<Response> {
    const { method = 'GET', headers = {}, ...rest } = options;
    const { token } = this.connection;
    const timeoutMs = rest.body === undefined ? this.settings.timeoutMs : BODY_MS;
    return request({ method, url: this.url + path, headers, timeoutMs, ...(token && { token }), ...rest });
  }

  /** Uploads a file to a room, once there is a connection. A message then names it: `{ content: { type: file.type, file: file.file } }`. */
  upload(room: string, file: Blob, options: UploadOptions = {}): Promise<UploadedFile> {
    const { session } = this.connection;
    // It takes the upload off the signals that outlive it.
    const done = new AbortController();
    const signal = options.signal === undefined ? session : firstOf(options.signal, session, done.signal);
    const access = async () => {
      await unlessAborted(signal, () => this.calls.online);
      // An encrypted file has this name.
      if (options.name !== 'secret') this.calls.plainWords.check('upload', { room });
      return { url: this.url, token: this.connection.token };
    };
    return unlessAborted(session, () => upload(access, room, file, { ...options, signal })).finally(() => done.abort());
  }

  /** @internal Refuses plain words for this room from now on. */
  markSecret(room: string): void {
    this.calls.plainWords.secretRooms.add(room);
  }

  /** @internal `logOut` calls this, and waits for it. Returns a function that ends that. */
  atLogOut(erase: () => Promise<void>): () => void {
    this.#atLogOut.add(erase);
    return () => void this.#atLogOut.delete(erase);
  }

  /** @internal A session begins, before it connects. It is also called without a user when one has ended. */
  protected begin(_user: string): void {}

  /** @internal What else is due before the client is ready. Repeated after a failure while the connection lasts. */
  protected async synchronise(_resume: Online['resume']): Promise<void> {}

  /** @internal */
  protected disconnected(): void {}

  /** @internal A phone may now end the app without a word. */
  protected leftForeground(): void {}

  /** @internal */
  protected hear(name: string, body: unknown): void {
    this.emit(name as keyof Events, body as Events[keyof Events]);
  }

  async #enterAs(
    path: string,
    fields: { password: string },
    mayRepeat: (error: MadangError) => boolean,
    enrolment?: Enrolment,
  ): Promise<Session> {
    const { addresses } = this.connection;
    const attempt = (leftMs: number) =>
      post<Operations['login']['answer']>(`${addresses.current}/v1/${path}`, fields, leftMs).catch((error: unknown) => {
        addresses.next();
        throw error;
      });
    const login = await repeat(this.settings.timeoutMs, attempt, mayRepeat).catch(async (error: unknown) => {
      const isNoRoute = [404, 405].includes(asMadangError(error).status);
      throw (isNoRoute && (await wrongAddresses(addresses.all))) || error;
    });
    const { user, token } = login;
    this.deviceKey = login.device_key;
    await this.connect({ user, token }).catch(async (error: unknown) => {
      if (asMadangError(error).name !== 'second_factor_required') throw error;
      const { url, settings } = this;
      try {
        if (enrolment === undefined) throw error;
        await enrol({ url, token, timeoutMs: settings.timeoutMs }, fields.password, enrolment);
      } catch (failure) {
        // Nobody gets this token, and its session would count towards the user's limit.
        await endSession(url, token, settings.timeoutMs).catch(() => {});
        throw failure;
      }
      await this.connect({ user, token });
    });
    return { user, token };
  }

  /** The next person at this device must see nothing of the last. */
  #forgetUser(): void {
    this.#isLoggedOut = true;
    this.#server = undefined;
    this.calls.plainWords.secretRooms.clear();
    this.begin('');
  }

  #createSender(user: string): Sender {
    const { storage, outboxMax, sendTries, countsOverload, timeoutMs } = this.settings;
    return new Sender({
      user,
      storage,
      outboxMax,
      sendTries,
      countsOverload,
      command: (request) => {
        // It may have waited since before the room was known.
        this.calls.plainWords.check('send', request);
        return this.connection.command('send', request, timeoutMs);
      },
      onOthersSend: () => this.connection.check(),
      onChange: oncePerTurn(() => this.emit('unsent', this.unsent as Events['unsent'])),
      onFailure: (failure) => this.emit('send_failed', failure as Events['send_failed']),
    });
  }

  #enter(state: ConnectionState): void {
    if (state.state === 'online') {
      this.#server = state.server;
      if (state.server.user !== this.#user) this.#named(state.server.user);
      this.#sender?.connected();
      void this.#synchronise(state);
    } else {
      this.#sender?.disconnected();
      this.disconnected();
    }
    this.calls.enter(state);
    if (state.state === 'closed') {
      for (const stop of this.#stopWatching.splice(0)) stop();
      this.#sender?.close(state.error);
      this.#sender = null;
      this.#ready.reject(state.error);
      if (SESSION_OVER.has(state.error.name)) this.#forgetUser();
    }
    this.emit('state', state as Events['state']);
  }

  /** After a `connect` without a user. A renewed token may then be that of yet another one. */
  #named(user: string): void {
    const wasUnknown = this.#user === '';
    this.#user = user;
    if (wasUnknown) this.#sender?.open(user);
    else {
      this.#sender?.close();
      this.#sender = this.#createSender(user);
    }
    this.begin(user);
  }

  /** A node that has just started may refuse. */
  async #synchronise(online: Online): Promise<void> {
    const began = Date.now();
    for (let attempt = 0; this.state === online; attempt++) {
      try {
        // What a `reset` needs happens once.
        await this.synchronise(attempt === 0 ? online.resume : 'ok');
        return this.#ready.resolve();
      } catch (error) {
        if (reportBug(error) && this.state === online) return this.connection.stop(asMadangError(error));
        const delayMs = asMadangError(error).retryAfterMs || reconnectDelayMs(attempt, Date.now() - began);
        await new Promise((resolve) => setTimeout(resolve, delayMs));
      }
    }
  }
}

const notCleared = (error: unknown) =>
  new MadangError({
    name: 'storage_failed',
    message: `the storage still has unsent messages: ${asMadangError(error).message}`,
  });
