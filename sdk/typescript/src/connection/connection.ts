// Stays connected: dials, resumes by cursor, and comes back after a break, to another node if need be.
//
// A `connect` that an overloaded node refuses is repeated three times on its WebSocket, and then at the next node. If
// the node's deadline for `connect` passes meanwhile, the client reconnects. A connected client stays with its node
// during an overload.

import type { Connected, TokenRenewed } from '../api.js';
import { abort } from '../deferred.js';
import { asMadangError, closed, MadangError, NotSent, offline, reportBug } from '../errors.js';
import { wrongAddresses } from './address-check.js';
import { NearestNode } from './nearest-node.js';
import { NodeAddresses } from './node-addresses.js';
import { NodeCheck } from './node-check.js';
import { isDead } from './probe.js';
import { afterClose, reconnectDelayMs } from './reconnect.js';
import { Socket, type SocketEvents, type WebSocketClass } from './socket.js';
import { TokenRenewal } from './token-renewal.js';

/**
 * - `connecting`, also while a new token is fetched
 * - `online`. With `resume: 'ok'` all that was missed has been pushed. `server` is the server's whole answer.
 * - `waiting` until the next try
 * - `closed` for good: by the application, or with the error that ended it
 */
export type ConnectionState =
  | { state: 'connecting' }
  | { state: 'online'; resume: Connected['resume']; server: Connected }
  | { state: 'waiting'; untilMs: number }
  | { state: 'closed'; error: MadangError };

/**
 * Gets a new token: because the server refused the old one, for the reason in `error`, or because it `expires` soon.
 * `later`: there is none now, ask again. `logged_out`: there will be none.
 */
export type RenewToken = (error: MadangError) => Promise<{ token: string } | 'later' | 'logged_out'>;

export interface ConnectionOptions {
  urls: readonly string[];
  WebSocket: WebSocketClass;
  renewToken: RenewToken | undefined;
  /** The rooms whose events are pushed, if not all. */
  followed?(): readonly string[] | undefined;
  onState(state: ConnectionState): void;
  onPush(name: string, body: unknown): void;
  /** All that was pushed before can be left out after a break. */
  onCursor?(cursor: string): void;
  /** A new token took the place of the one in use, while connected. */
  onToken?(token: string): void;
}

/** What the client needs of a connection: one of its own (`Connection`), or that of all tabs (`SharedConnection`). */
export type ClientConnection = Pick<
  Connection,
  | 'addresses'
  | 'state'
  | 'token'
  | 'tokens'
  | 'session'
  | 'start'
  | 'stop'
  | 'check'
  | 'networkLost'
  | 'leaveIfSilent'
  | 'command'
  | 'endOthers'
>;

/** The handshake may take seconds when many clients return at once. */
const OPEN_MS = 10_000;
/** What was missed comes before the answer to `connect`, which takes a while on a slow line. */
const RESUME_MS = 60_000;
const RENEW_TOKEN_MS = 20_000;
/** The server says something every `ping_ms`. More silence than this on top means that the connection is dead. */
const PING_LATE_MS = 5_000;
/** A connection that ends earlier does not start the back-off anew. */
const STABLE_MS = 1_000;
/** A handshake that is silent for this long when the device wakes up may have begun on a network that is gone. */
const STUCK_MS = 3_000;
/** Repeats of a refused `connect` on its socket, which spare a busy node the handshakes. Then another may have room. */
const CONNECT_REPEATS_MAX = 3;
/** The close code for a late `connect`. It can come while a repeat waits. */
const AUTH_DEADLINE = 3501;

export class Connection {
  readonly addresses: NodeAddresses;
  readonly #options: ConnectionOptions;
  readonly #nodeCheck: NodeCheck;
  readonly #nearest = new NearestNode();
  #state: ConnectionState = { state: 'closed', error: offline() };
  #session = new AbortController();
  #user = '';
  #token = '';
  #cursor: string | undefined;
  #socket: Socket | null = null;
  /** The socket that is being asked whether it lives. */
  #probed: Socket | null = null;
  #silenceMaxMs = OPEN_MS;
  #onlineAt = 0;
  #attempt = 0;
  #outageAt = 0;
  #drainMs: number | null = null;
  #retryTimer: ReturnType<typeof setTimeout> | undefined;
  #silenceTimer: ReturnType<typeof setTimeout> | undefined;
  readonly #renewal = new TokenRenewal(() => this.#renewInTime());

  constructor(options: ConnectionOptions) {
    this.#options = options;
    this.addresses = new NodeAddresses(options.urls);
    this.#nodeCheck = new NodeCheck(this.addresses, (better) => {
      this.addresses.redirect([better]);
      this.#lost();
    });
  }

  get state(): ConnectionState {
    return this.#state;
  }

  get token(): string {
    return this.#token;
  }

  /** Those of all sessions that this client uses. */
  get tokens(): readonly string[] {
    return [this.#token];
  }

  /** Aborts with the error of `closed`. What belongs to one user's session must not go on in the next one. */
  get session(): AbortSignal {
    return this.#session.signal;
  }

  /** An empty `user` is whoever has the token. Goes on from `cursor`, if another connection came that far. */
  start(user: string, token: string, cursor?: string): void {
    if (this.session.aborted) this.#session = new AbortController();
    this.#user = user;
    this.#token = token;
    this.#cursor = cursor;
    this.#attempt = 0;
    this.#dial();
  }

  stop(error: MadangError = closed()): void {
    // First: what `#drop` breaks would report a break.
    abort(this.#session, error);
    this.#drop();
    this.#enter({ state: 'closed', error });
  }

  /** Looks at once whether the connection still works: the device woke up, or the network changed. */
  check(): void {
    const [{ state }, socket] = [this.#state, this.#socket];
    if (state === 'online' && socket !== null) return void (this.leaveIfSilent() || this.#probe(socket));
    if (state !== 'waiting' && (socket?.silentMs ?? 0) < STUCK_MS) return;
    this.#attempt = 0;
    this.#dial();
  }

  /** Does what is due. To be called where timers run late. */
  catchUp(): void {
    if (this.#state.state !== 'waiting') this.leaveIfSilent();
    else if (Date.now() >= this.#state.untilMs) this.#dial();
  }

  /** The device says that it has no network. A node on the same machine may still answer, which a new connection shows. */
  networkLost(): void {
    if (this.#state.state === 'online') this.#lost();
  }

  /** No other tab uses this connection. */
  endOthers(): void {}

  /** After a device has slept, a dead connection looks open. To be called before anything is sent on it. */
  leaveIfSilent(): boolean {
    const isSilent = this.#socket !== null && this.#socket.silentMs > this.#silenceMaxMs;
    if (isSilent) this.#lost();
    return isSilent;
  }

  async command(operation: string, request: unknown, timeoutMs: number): Promise<unknown> {
    this.leaveIfSilent();
    const socket = this.#socket;
    if (socket === null || this.#state.state !== 'online') throw new NotSent();
    const answer = socket.command(operation, forNode(this.#state.server, operation, request), timeoutMs);
    answer.then(
      (said) => socket === this.#socket && this.#nodeCheck.answered(said),
      (error: unknown) => socket === this.#socket && this.#nodeCheck.failed(error),
    );
    const move = () => this.#moveNearer();
    answer.then(move, move);
    return answer;
  }

  async #probe(socket: Socket): Promise<void> {
    if (socket === this.#probed) return;
    this.#probed = socket;
    const hasDied = await isDead(socket, (onOpen) => this.#open({ onOpen, onPush() {}, onClose() {} }));
    if (socket !== this.#socket) return;
    this.#probed = null;
    if (!hasDied) return this.#moveNearer();
    this.#attempt = 0;
    this.#dial();
  }

  /** Resumes at a nearer node, if one was found. Not while a command waits: it would fail, and may not be repeatable. */
  #moveNearer(): void {
    const { nearer } = this.#nearest;
    if (nearer === undefined || !this.#socket?.isIdle) return;
    this.addresses.redirect([nearer]);
    this.#dial();
  }

  #dial(): void {
    this.#drop();
    this.#silenceMaxMs = OPEN_MS;
    try {
      const socket = this.#open({
        onOpen: () => void this.#connect(socket),
        onPush: (name, body) => this.#push(name, body),
        onClose: (code) => this.#ended(code),
      });
      this.#socket = socket;
    } catch (error) {
      // The platform does not allow this address: a page on https none on http, and none that its policy lacks.
      if (this.addresses.isOwn) return this.stop(asMadangError(error));
      this.#state = { state: 'connecting' };
      return this.#lost();
    }
    this.#watchSilence();
    this.#enter({ state: 'connecting' });
  }

  #open(events: SocketEvents): Socket {
    return new Socket(`${this.addresses.current.replace(/^http/, 'ws')}/v1/ws`, this.#options.WebSocket, events);
  }

  async #connect(socket: Socket, repeats = 0): Promise<void> {
    const request = { token: this.#token, cursor: this.#cursor, follow: this.#options.followed?.() };
    try {
      const answer = (await socket.command('connect', request, RESUME_MS)) as Connected;
      if (socket === this.#socket) this.#connected(socket, answer);
    } catch (thrown) {
      if (socket !== this.#socket) return;
      const error = asMadangError(thrown);
      const mayStay = error.name === 'overloaded' && error.retryAfterMs > 0 && error.retryAfterMs < OPEN_MS;
      if (!mayStay || repeats >= CONNECT_REPEATS_MAX) return this.#refused(error);
      this.#retryTimer = setTimeout(() => void this.#connect(socket, repeats + 1), error.retryAfterMs);
    }
  }

  #connected(socket: Socket, server: Connected): void {
    const { user, cursor, nodes, limits, ping_ms, resume } = server;
    if (this.#user !== '' && user !== this.#user) {
      const message = `the token is that of ${user}, not of ${this.#user}`;
      return this.stop(new MadangError({ name: 'wrong_user', message }));
    }
    this.#reach(cursor);
    this.addresses.recommend(nodes);
    socket.frameBytesMax = limits.frame_bytes_max;
    this.#silenceMaxMs = ping_ms + PING_LATE_MS;
    this.#onlineAt = Date.now();
    if (server.token_ms !== undefined && this.#options.renewToken !== undefined) this.#renewal.start(server.token_ms);
    if (server.regions) void this.#nearest.race(this.addresses.all).then(() => this.#moveNearer());
    this.#enter({ state: 'online', resume, server });
  }

  async #renewInTime(): Promise<number | null> {
    const socket = this.#socket;
    const answer = await this.#options.renewToken?.(expires());
    if (typeof answer !== 'object' || socket === null || socket !== this.#socket) return null;
    const { token } = answer;
    const { token_ms } = (await socket.command('renew_token', { token }, RENEW_TOKEN_MS)) as TokenRenewed;
    if (socket !== this.#socket) return null;
    this.#token = token;
    this.#options.onToken?.(token);
    return token_ms ?? Infinity;
  }

  #refused(error: MadangError): void {
    if (error.name === 'unauthenticated' || error.name === 'suspended') void this.#renew(error);
    else if (error.temporary) this.#lost(error.retryAfterMs);
    else this.stop(error);
  }

  #push(name: string, body: unknown): void {
    if (name === 'cursor') this.#reach(body as string);
    else if (name === 'drain') {
      const { reconnect_after_ms, nodes } = body as { reconnect_after_ms: number; nodes: string[] };
      this.#drainMs = reconnect_after_ms;
      this.addresses.redirect(nodes);
    } else this.#options.onPush(name, body);
  }

  #reach(cursor: string): void {
    this.#cursor = cursor;
    this.#options.onCursor?.(cursor);
  }

  #ended(code: number): void {
    if (this.#onlineAt === 0) void this.#stopAtWrongAddresses();
    const next = afterClose(code);
    if (next === 'again' || code === AUTH_DEADLINE) this.#lost();
    else if (next === 'login') void this.#renew(closedBy('logged_out', code));
    else this.stop(closedBy('refused', code));
  }

  /** Addresses that have worked are not given up. */
  async #stopAtWrongAddresses(): Promise<void> {
    const { session } = this;
    const error = await wrongAddresses(this.addresses.all);
    if (error !== undefined && !session.aborted && this.#onlineAt === 0) this.stop(error);
  }

  async #renew(error: MadangError): Promise<void> {
    const { renewToken } = this.#options;
    if (renewToken === undefined) return this.stop(error);
    this.#drop();
    const asking = { state: 'connecting' } as const;
    this.#enter(asking);
    const answer = await renewToken(error).catch((thrown: unknown) => {
      // `fetch` too fails with a TypeError, so it is asked again.
      reportBug(thrown);
      return 'later' as const;
    });
    if (this.#state !== asking) return;
    if (answer === 'logged_out') return this.stop(error);
    if (answer !== 'later') this.#token = answer.token;
    this.#lost();
  }

  /** Comes back after the time that the server named, else after one with full jitter. */
  #lost(retryAfterMs = 0): void {
    const wasOnline = this.#state.state === 'online';
    if (wasOnline && Date.now() - this.#onlineAt >= STABLE_MS) this.#attempt = 0;
    // The node that was connected is tried once more, unless it has named others.
    if (!wasOnline && this.#drainMs === null) this.addresses.next();
    this.#drop();
    if (this.#attempt === 0) this.#outageAt = Date.now();
    const outageMs = Math.max(0, Date.now() - this.#outageAt);
    const delayMs = retryAfterMs || (this.#drainMs ?? 0) + reconnectDelayMs(this.#attempt, outageMs);
    // The back-off doubles with each round over all nodes: the only one that works may admit the client on its return.
    this.#attempt += 1 / this.addresses.all.length;
    this.#drainMs = null;
    this.#retryTimer = setTimeout(() => this.#dial(), delayMs);
    this.#enter({ state: 'waiting', untilMs: Date.now() + delayMs });
  }

  #drop(): void {
    clearTimeout(this.#retryTimer);
    clearTimeout(this.#silenceTimer);
    this.#renewal.stop();
    this.#nodeCheck.stop();
    this.#nearest.stop();
    this.#socket?.close();
    this.#socket = null;
  }

  #watchSilence(): void {
    const leftMs = this.#silenceMaxMs - (this.#socket?.silentMs ?? 0);
    this.#silenceTimer = setTimeout(
      () => {
        if (!this.leaveIfSilent()) this.#watchSilence();
      },
      Math.max(1_000, leftMs + 1),
    );
  }

  #enter(state: ConnectionState): void {
    this.#state = state;
    this.#options.onState(state);
  }
}

/** A request as this node takes it. One without a cache may be of a release that refuses the field `cached`. */
export const forNode = ({ cache }: Connected, operation: string, request: unknown): unknown =>
  operation === 'history' && !cache ? { ...(request as object), cached: undefined } : request;

const expires = () => new MadangError({ name: 'expires', message: 'the token expires soon' });

const closedBy = (name: string, code: number) =>
  new MadangError({ name, code, message: `the server ended the connection (close code ${code})` });
