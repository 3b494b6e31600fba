// Plays one case of sdk/client-cases.json. What a case expects is compared first with the node, and then with the client.

import { randomUUID } from 'node:crypto';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { Driver } from './driver.mjs';
import { FaultProxy } from './proxy.mjs';

export const CASES = JSON.parse(await readFile(new URL('../../client-cases.json', import.meta.url), 'utf8'));

/** Each room begins with its creation, the invitation of the user, and her joining. */
const START_SEQ = 3;
const START_MS = 60_000;
const POLL_MS = 20;
const CALLS_AT_ONCE = 50;
const FAULTS = ['drop', 'hold', 'refuse', 'fail', 'change'];
/** Timers may fire a little early. */
const EARLY_MS = 20;

/** The routes of a node's operations. Those without parameters come first, so that `/rooms/open` is no room. */
export async function routesOf(url) {
  const { paths } = await (await fetch(`${url}/v1/openapi.json`)).json();
  const routes = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, { operationId }]) => ({
      operation: operationId,
      method: method.toUpperCase(),
      path,
      pattern: new RegExp(`^${path.replaceAll(/\{\w+\}/g, '[^/]+')}$`),
    })),
  );
  return routes.sort((a, b) => a.path.split('{').length - b.path.split('{').length);
}

/** Rejects with the step that has failed. `command` starts the driver, which has `limitMs` for each expectation. */
export async function play({ steps }, { url, routes, command, limitMs = 20_000 }) {
  const stage = new Stage({ url, routes, command, limitMs });
  let step = 'start';
  try {
    await stage.begin();
    for (step of steps) await stage.take(step);
  } catch (cause) {
    const place = step === 'start' ? step : `step ${steps.indexOf(step) + 1}, ${JSON.stringify(step)}`;
    throw new Error(`${place}: ${cause.message}\n${stage.driver?.errorOutput ?? ''}`.trim(), { cause });
  } finally {
    await stage.end();
  }
}

class Stage {
  driver;
  #options;
  #proxy;
  #folder;
  /** `me` and `jun` → token. The client has a session of its own. */
  #tokens = {};
  #clientToken;
  /** What `$me`, `$jun`, `$room`, `$other` and `$session` stand for. */
  #names = {};
  /** The events that the client has printed before its last restart. */
  #earlier = [];

  constructor(options) {
    this.#options = options;
    this.#proxy = new FaultProxy(options.url, options.routes);
  }

  async begin() {
    const password = randomUUID();
    for (const who of ['me', 'jun']) {
      const user = `${who}-${randomUUID().slice(0, 8)}`;
      this.#names[who] = user;
      this.#tokens[who] = (await this.#call(who, 'sign_up', { user, password })).token;
    }
    const { token, session } = await this.#call('nobody', 'login', { user: this.#names.me, password });
    this.#clientToken = token;
    this.#names.session = session;
    for (const title of ['room', 'other']) {
      const { room } = await this.#call('jun', 'create_room', { kind: 'group', title });
      await this.#call('jun', 'invite', { room, user: this.#names.me });
      await this.#call('me', 'join', { room });
      this.#names[title] = room;
    }
    this.#folder = await mkdtemp(join(tmpdir(), 'madang-case-'));
    await this.#proxy.listen();
    await this.#start();
  }

  async end() {
    await this.driver?.kill();
    this.#proxy.stop();
    if (this.#folder) await rm(this.#folder, { recursive: true, force: true });
  }

  async take(written) {
    const step = JSON.parse(JSON.stringify(written).replaceAll(/\$(\w+)/g, (_, name) => this.#names[name]));
    const [[verb, value]] = Object.entries(step);
    const { [verb]: _, ...more } = step;
    if (FAULTS.includes(verb)) return this.#proxy.add(value, { action: verb, ...more });
    switch (verb) {
      case 'me':
      case 'jun':
        return this.#act(verb, value, more);
      case 'send':
        return this.driver.tell({ send: { room: this.#names.room, text: value } });
      case 'client':
        return { kill: () => this.#kill(), start: () => this.#start() }[value]();
      case 'network':
        return { cut: () => this.#proxy.cut(), mend: () => this.#proxy.mend() }[value]();
      case 'pass':
        return this.#proxy.pass(value);
      case 'push':
        return this.#proxy.push(value);
      case 'close':
        return this.#proxy.close(value);
      case 'expect':
        return this.#expect(value, more.room ?? this.#names.room);
      default:
        throw new Error(`there is no step ${verb}`);
    }
  }

  async #start() {
    const start = { url: this.#proxy.url, user: this.#names.me, token: this.#clientToken, folder: this.#folder };
    this.driver = new Driver(this.#options.command, start);
    await this.#until('ready', () => this.driver.isReady, true, START_MS);
  }

  async #kill() {
    await this.driver.kill();
    this.#earlier.push(...this.driver.events);
  }

  async #act(who, operation, { with: fields = {}, times = 1 }) {
    const { path } = this.#route(operation);
    const room = path.includes('{room}') && { room: this.#names.room };
    const call = () => {
      const cid = operation === 'send' && { cid: randomUUID() };
      return this.#call(who, operation, { ...room, ...cid, ...fields });
    };
    for (let left = times; left > 0; left -= CALLS_AT_ONCE)
      await Promise.all(Array.from({ length: Math.min(left, CALLS_AT_ONCE) }, call));
  }

  async #expect(expected, room) {
    for (const [what, value] of Object.entries(expected)) {
      const until = (read) => this.#until(what, read, value);
      if (what === 'events') await this.#expectEvents(value, room);
      else if (what === 'counts') await this.#expectCounts(value, room);
      else if (what === 'log') await this.#expectLog(value, room);
      else if (what === 'outcomes') await until(() => this.driver.outcomes);
      else if (what === 'stopped') await until(() => this.driver.isStopped);
      else if (what === 'resumes') await until(() => this.#proxy.resumes);
      else if (what === 'pongs') await until(() => Math.min(this.#proxy.pongs, value));
      else if (what === 'caught') await until(() => Math.min(this.#proxy.caught, value));
      else if (what === 'pause_ms') await until(() => Math.min(Math.round(this.#proxy.pauseMs) + EARLY_MS, value));
      else throw new Error(`there is no expectation ${what}`);
    }
  }

  async #expectEvents(count, room) {
    const brief = ({ seq, text }) => (text ? `${seq} ${text}` : `${seq}`);
    const logged = await this.#history(room);
    sameAsNode('events', logged.length, count);
    const seqs = logged.map(({ seq }) => seq);
    await this.#until('the seqs of the events', () => this.#printed(room).map(({ seq }) => seq), seqs);
    // The history has the present text of a message that was edited, deleted or written live.
    const isChanged = new Set(logged.map(({ target }) => target));
    const unchanged = (events) => events.filter(({ seq }) => !isChanged.has(seq)).map(brief);
    await this.#until('the events', () => unchanged(this.#printed(room)), unchanged(logged), 0);
  }

  /** A client that was killed may repeat events that it has printed before. */
  #printed(room) {
    const ofRoom = (events) => events.filter((event) => event.room === room && event.seq > START_SEQ);
    const now = ofRoom(this.driver.events);
    const before = ofRoom(this.#earlier).filter(({ seq }) => seq < (now[0]?.seq ?? Infinity));
    return [...before, ...now];
  }

  async #expectCounts(expected, room) {
    const countsOf = ({ unread, mentions = 0, unread_in_threads = 0 }) => ({ unread, mentions, unread_in_threads });
    const { my, last_seq } = await this.#call('me', 'room', { room });
    sameAsNode('counts', countsOf(my), countsOf(expected));
    // Before the client has all events, its counts may be right by chance.
    const seen = () => Math.max(START_SEQ, ...this.#printed(room).map(({ seq }) => seq));
    await this.#until('the last seq', seen, last_seq);
    this.driver.forgetCounts();
    await this.#until('counts', () => countsOf(this.driver.counts(room) ?? {}), countsOf(expected));
  }

  async #expectLog(texts, room) {
    const isOwn = ({ kind, user }) => kind === 'message' && user === this.#names.me;
    const read = async () => (await this.#history(room)).filter(isOwn).map(({ text }) => text);
    await this.#until("the user's messages in the log", read, texts);
  }

  async #until(what, read, expected, limitMs = this.#options.limitMs) {
    const end = performance.now() + limitMs;
    for (;;) {
      const found = await read();
      if (isDeepStrictEqual(found, expected)) return;
      if (this.driver.failure) throw new Error(this.driver.failure);
      if (performance.now() >= end) throw new Error(`${what}: expected ${short(expected)}, but got ${short(found)}`);
      await setTimeout(POLL_MS);
    }
  }

  async #history(room) {
    const events = [];
    for (;;) {
      const page = await this.#call('jun', 'history', { room, after: START_SEQ + events.length, limit: 200 });
      events.push(...page.events);
      if (!page.more) return events;
    }
  }

  #route(name) {
    const route = this.#options.routes.find(({ operation }) => operation === name);
    if (route === undefined) throw new Error(`there is no operation ${name}`);
    return route;
  }

  /** Calls the node itself, past the proxy. */
  async #call(who, operation, request) {
    const { method, path } = this.#route(operation);
    const fields = Object.fromEntries(Object.entries(request).filter(([name]) => !path.includes(`{${name}}`)));
    const target = this.#options.url + path.replaceAll(/\{(\w+)\}/g, (_, name) => encodeURIComponent(request[name]));
    const token = this.#tokens[who];
    const headers = { 'content-type': 'application/json', ...(token && { authorization: `Bearer ${token}` }) };
    const response = ['GET', 'DELETE'].includes(method)
      ? await fetch(`${target}?${new URLSearchParams(fields)}`, { method, headers })
      : await fetch(target, { method, headers, body: JSON.stringify(fields) });
    const result = await response.json();
    if (!response.ok) throw new Error(`the node has refused ${operation}: ${result.title}: ${result.detail}`);
    return result;
  }
}

function sameAsNode(what, found, expected) {
  if (isDeepStrictEqual(found, expected)) return;
  throw new Error(`the case is wrong: it expects the ${what} ${short(expected)}, but the node has ${short(found)}`);
}

function short(value) {
  const text = JSON.stringify(value) ?? 'nothing';
  return text.length <= 200 ? text : `${text.slice(0, 100)} … ${text.slice(-100)}`;
}
