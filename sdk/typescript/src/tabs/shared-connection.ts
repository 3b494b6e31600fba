// One connection for all tabs of a browser. One tab holds it; the others hear what it hears, and send their commands
// through it. When the holder is gone or frozen, another tab goes on from the cursor.

import type { Pushes } from '../api.js';
import {
  type ClientConnection,
  Connection,
  type ConnectionOptions,
  type ConnectionState,
  forNode,
} from '../connection/connection.js';
import { endSession } from '../connection/http.js';
import { abort } from '../deferred.js';
import { closed, fieldsOf, MadangError, NotSent, offline } from '../errors.js';
import { newId } from '../new-id.js';
import { BROADCAST_VERSION, type Broadcast, follows, type Holding, type News, type Place } from './broadcast.js';
import { RemoteCommands, serveCommands } from './remote-commands.js';
import { TabGroup } from './tab-group.js';

type Told<Each = News> = Each extends News ? Omit<Each, 'at'> : never;

/**
 * After so much silence all other tabs are gone or frozen, and news would pile up for them. Hidden ones that are awake say
 * something every minute.
 */
const OTHERS_SILENT_MS = 150_000;
const LOG_OUT_MS = 20_000;

export class SharedConnection implements ClientConnection {
  readonly #options: ConnectionOptions;
  /** In use while this tab is the holder. */
  readonly #own: Connection;
  readonly #tab = newId();
  readonly #commands = new RemoteCommands(this.#tab, (command) => this.#group?.tell(command));
  readonly #serve: ReturnType<typeof serveCommands>;
  readonly #name: string;
  #group: TabGroup<Broadcast> | null = null;
  /** It has begun before it knew the user. It keeps its connection, and shares it as soon as no other tab does. */
  #isAlone = false;
  #session = new AbortController();
  #state: ConnectionState = { state: 'closed', error: offline() };
  #user = '';
  /** What the application gave, or what it was renewed to. The holder may have that of another session. */
  #given = '';
  #token = '';
  #replaced: string | undefined;
  #cursor: string | undefined;
  /** How far this tab has heard holders, or has told others as the holder. Null before it was welcomed. */
  #place: Place | null = null;
  #term = 0;
  /** When another tab was last heard, by the wall clock. */
  #othersAt = 0;
  #wasOnline = false;
  /** Something was missed that no holder repeats. */
  #isBehind = false;
  #dueTimer: ReturnType<typeof setTimeout> | undefined;
  /** Room → what the server last said about pushing less of it, while this tab is the holder. */
  readonly #shed = new Map<string, Pushes['shed']>();

  constructor(options: ConnectionOptions) {
    this.#options = options;
    this.#own = new Connection({
      ...options,
      onState: (state) => this.#holdingChanged(state),
      onPush: (name, body) => this.#pushed(name, body),
      onCursor: (cursor) => {
        this.#cursor = cursor;
        this.#tell({ cursor });
      },
      onToken: (token) => {
        this.#use(token, this.#token);
        this.#tell({ token });
      },
    });
    this.#name = `madang-connection-${BROADCAST_VERSION} ${[...this.addresses.all].sort().join(' ')}`;
    this.#serve = serveCommands(
      (...command) => this.#ownCommand(...command),
      (answer) => this.#group?.tell(answer),
    );
  }

  get addresses() {
    return this.#own.addresses;
  }

  get state(): ConnectionState {
    return this.#state;
  }

  get token(): string {
    return this.#token;
  }

  get tokens(): readonly string[] {
    return [...new Set([this.#token, this.#given])];
  }

  get session(): AbortSignal {
    return this.#session.signal;
  }

  get #isHolder(): boolean {
    return this.#isAlone || this.#group?.leads === true;
  }

  start(user: string, token: string): void {
    if (this.session.aborted) this.#session = new AbortController();
    this.#user = user;
    this.#given = this.#token = token;
    this.#replaced = undefined;
    this.#cursor = undefined;
    this.#place = null;
    this.#othersAt = 0;
    this.#wasOnline = this.#isBehind = false;
    this.#isAlone = user === '';
    if (this.#isAlone) return this.#own.start(user, token);
    this.#enter({ state: 'connecting' });
    this.#join(user).tell({ hello: this.#tab });
  }

  #join(user: string): TabGroup<Broadcast> {
    this.#group = new TabGroup<Broadcast>({
      name: `${this.#name} ${user}`,
      onLead: () => this.#hold(),
      onFollow: () => this.#letGo(),
      onAsked: () => this.#asked(),
      onMessage: (said) => this.#hear(said),
    });
    return this.#group;
  }

  stop(error: MadangError = closed()): void {
    const group = this.#group;
    this.#group = null;
    this.#isAlone = false;
    abort(this.#session, error);
    clearTimeout(this.#dueTimer);
    this.#own.stop(error);
    this.#commands.break();
    group?.leave();
    this.#enter({ state: 'closed', error });
  }

  /** The user logs out here, and so in all tabs. */
  endOthers(): void {
    this.#group?.tell({ loggedOut: this.tokens });
  }

  check(): void {
    if (this.#isHolder) return this.#own.check();
    this.#group?.tell({ check: true });
    this.#group?.ask();
  }

  networkLost(): void {
    if (this.#isHolder) this.#own.networkLost();
  }

  /** Other tabs leave it to the holder, if that is awake. */
  leaveIfSilent(): boolean {
    if (this.#isHolder) return this.#own.leaveIfSilent();
    this.#group?.ask();
    return false;
  }

  async command(operation: string, request: unknown, timeoutMs: number): Promise<unknown> {
    if (this.#isHolder) return this.#ownCommand(operation, request, timeoutMs);
    if (this.#state.state !== 'online') throw new NotSent();
    // Here too, since the holder may be a tab of an older release.
    const sent = forNode(this.#state.server, operation, request);
    this.leaveIfSilent();
    return this.#commands.send(operation, sent, timeoutMs);
  }

  async #ownCommand(operation: string, request: unknown, timeoutMs: number): Promise<unknown> {
    const response = await this.#own.command(operation, request, timeoutMs);
    // The watch was that of all tabs. Those that still want it watch again, as after leaving the room.
    if (operation === 'unwatch') this.#pushed('unwatched', { ...(request as object), reason: 'left' });
    return response;
  }

  #pushed(name: string, body: unknown): void {
    if (name === 'shed') this.#noteShed(body as Pushes['shed']);
    this.#tell({ push: [name, body] });
    this.#options.onPush(name, body);
  }

  /** This tab connects, and goes on where it has followed the holder before. */
  #hold(): void {
    const wasAlone = this.#isAlone;
    this.#isAlone = false;
    const begins = wasAlone ? null : this.#place;
    if (begins !== null) this.#othersAt = Date.now();
    clearTimeout(this.#dueTimer);
    this.#commands.break();
    this.#term = Math.max(this.#term + 1, Date.now());
    this.#place = { term: this.#term, n: 0 };
    this.#tell({ begins });
    if (!wasAlone) this.#own.start(this.#user, this.#token, this.#cursor);
  }

  /** This tab was frozen, and another one has gone on. What it has told since then is unknown here. */
  #letGo(): void {
    this.#own.stop();
    this.#place = null;
    this.#isBehind = true;
    this.#enter({ state: 'connecting' });
    this.#group?.tell({ hello: this.#tab });
  }

  #holdingChanged(state: ConnectionState): void {
    if (!this.#isHolder) return;
    if (state.state === 'closed') {
      this.#group?.tell({ ended: fieldsOf(state.error), refused: this.#own.token });
      if (this.#own.token === this.#given) return this.stop(state.error);
      // It was that of another tab.
      this.#token = this.#given;
      return this.#own.start(this.#user, this.#token, this.#cursor);
    }
    const { token } = this.#own;
    this.#use(token, token === this.#token ? this.#replaced : this.#token);
    // A new connection starts with nothing shed.
    if (state.state === 'connecting') this.#shed.clear();
    if (state.state === 'online' && this.#group === null) this.#join(state.server.user);
    this.#tell({ holding: this.#holding(state) });
    this.#enter(state);
  }

  /** A renewed token counts for all tabs that were given the one before. */
  #use(token: string, replaced: string | undefined): void {
    if (this.#given === replaced) this.#given = token;
    this.#token = token;
    this.#replaced = replaced;
  }

  #noteShed(shed: Pushes['shed']): void {
    if (shed.level === 'none') this.#shed.delete(shed.room);
    else this.#shed.set(shed.room, shed);
  }

  #holding(state: Holding['state']): Holding {
    return { state, token: this.#token, replaced: this.#replaced, urls: this.addresses.all };
  }

  #tell(told: Told): void {
    const { term, n } = this.#place ?? { term: this.#term, n: 0 };
    this.#place = { term, n: n + 1 };
    // Who waits for a holder has not said `hello` to this one yet.
    if (!this.#isAlone && (this.#hasOthers || 'begins' in told))
      this.#group?.tell({ ...told, at: this.#place } as News);
  }

  get #hasOthers(): boolean {
    return Date.now() - this.#othersAt < OTHERS_SILENT_MS;
  }

  /** Another tab is awake. If it was frozen, the next piece of news shows it that it has missed some. */
  #asked(): void {
    const hadOthers = this.#hasOthers;
    this.#othersAt = Date.now();
    if (!hadOthers && this.#cursor !== undefined) this.#tell({ cursor: this.#cursor });
    this.#own.catchUp();
  }

  #hear(said: Broadcast): void {
    if ('ended' in said) return this.#ended(said);
    if ('loggedOut' in said) return this.#loggedOut(said.loggedOut);
    if (this.#isAlone) return;
    if (this.#isHolder) this.#answer(said);
    else if ('tab' in said) 'command' in said || this.#commands.settle(said);
    else if ('welcome' in said) this.#welcomed(said);
    else if ('at' in said) this.#follow(said);
  }

  /** Who has another token waits for the holder to leave. */
  #ended({ ended, refused }: Extract<Broadcast, { ended: unknown }>): void {
    if (refused === this.#given) this.stop(new MadangError(ended));
    else this.#token = this.#given;
  }

  /** This tab may have a session that no other one knows. */
  #loggedOut(tokens: readonly string[]): void {
    if (!tokens.includes(this.#given)) void endSession(this.addresses.current, this.#given, LOG_OUT_MS).catch(() => {});
    this.stop(loggedOut());
  }

  #answer(said: Broadcast): void {
    if ('command' in said) void this.#serve(said);
    else if ('check' in said) this.#own.check();
    else if ('hello' in said && this.#state.state !== 'closed' && this.#place !== null) {
      this.#othersAt = Date.now();
      const holding = this.#holding(this.#state);
      const shed = [...this.#shed.values()];
      this.#group?.tell({ welcome: said.hello, at: this.#place, cursor: this.#cursor, holding, shed });
    }
  }

  #welcomed({ welcome, at, cursor, holding, shed }: Extract<Broadcast, { welcome: string }>): void {
    // A tab that has said `hello` twice is welcomed twice.
    if (welcome !== this.#tab || at.term < this.#term || at.term === this.#place?.term) return;
    this.#term = at.term;
    this.#place = at;
    this.#cursor = cursor ?? this.#cursor;
    for (const each of shed) this.#options.onPush('shed', each);
    this.#take(holding);
  }

  #follow(news: News): void {
    const next = this.#place === null ? 'missed' : follows(this.#place, news);
    if (next === 'known') return;
    this.#term = Math.max(this.#term, news.at.term);
    if ('begins' in news) this.#commands.break();
    if (next === 'missed') {
      // One `hello` is enough, until there is a new holder.
      if (this.#place !== null || 'begins' in news) this.#group?.tell({ hello: this.#tab });
      this.#isBehind ||= this.#place !== null;
      this.#place = null;
      return;
    }
    this.#place = news.at;
    if ('push' in news) this.#commands.pushed();
    if ('push' in news) this.#options.onPush(...news.push);
    else if ('cursor' in news) this.#cursor = news.cursor;
    else if ('token' in news) this.#use(news.token, this.#token);
    else if ('holding' in news) this.#take(news.holding);
  }

  #take({ state, token, replaced, urls }: Holding): void {
    this.#use(token, replaced);
    this.addresses.follow(urls);
    clearTimeout(this.#dueTimer);
    // The holder may be hidden, and its own timers late.
    if (state.state === 'waiting')
      this.#dueTimer = setTimeout(() => this.#group?.ask(), Math.max(0, state.untilMs - Date.now()));
    this.#enter(state);
  }

  #enter(state: ConnectionState): void {
    this.#state = state;
    if (state.state === 'online') {
      const resume = this.#isBehind && state.resume !== 'reset' ? 'limited' : state.resume;
      this.#state = { ...state, resume: this.#wasOnline ? resume : undefined };
      this.#wasOnline = true;
      this.#isBehind = false;
    }
    this.#options.onState(this.#state);
  }
}

const loggedOut = () => new MadangError({ name: 'logged_out', message: 'the user has logged out in another tab' });
