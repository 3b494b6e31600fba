// A phone: runs the app on Hermes, and plays the native modules of Android with real sockets and files.

import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import WebSocket from 'ws';

/** Hermes has no input but its prompt, which takes a line as code. */
const callOf = (name, given) =>
  `${name}(${JSON.stringify(given)
    .slice(1, -1)
    .replace(/[^ -~]/g, escaped)})\n`;
const escaped = (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;

export class Device {
  /** AsyncStorage, which outlives the app. */
  items = new Map();
  /** What the app shows, and all messages that it has heard since its start. */
  shown = {};
  heard = [];
  /** What the app has not caught, or has logged as an error. */
  errors = [];
  hasNetwork = true;
  #program;
  #child;
  #sockets = new Map();
  #requests = new Map();
  #blobs = new Map();
  #timers = new Set();
  /** In the background: the timers that are due. Android holds them back, while sockets go on. */
  #held = null;
  #acts = new Map();
  #lastAct = 0;

  constructor(program) {
    this.#program = program;
  }

  get stored() {
    return [...this.items.values()].join();
  }

  async start(...given) {
    [this.shown, this.heard, this.#held] = [{}, [], null];
    const { hermes, bundle } = this.#program;
    const child = spawn(hermes, ['-w'], { stdio: ['pipe', 'pipe', 'inherit'] });
    this.#child = child;
    child.stdin.on('error', () => {});
    child.stdin.write(callOf('void (0, eval)', [bundle]));
    createInterface(child.stdout).on('line', (line) => {
      if (child !== this.#child) return;
      if (line.startsWith('@')) this.#hear(...JSON.parse(line.slice(1)));
      else if (/Uncaught|Error/.test(line)) this.#fail(line);
    });
    await this.act('start', ...given);
  }

  /** The system ends the app without a word. */
  async kill() {
    const child = this.#child;
    this.#child = undefined;
    for (const socket of this.#sockets.values()) socket.terminate();
    for (const request of this.#requests.values()) request.abort();
    for (const timer of this.#timers) clearTimeout(timer);
    for (const all of [this.#sockets, this.#requests, this.#timers, this.#blobs]) all.clear();
    if (child?.kill('SIGKILL')) await once(child, 'exit');
  }

  /** Calls one of the `actions` of app.cjs. */
  act(name, ...given) {
    return new Promise((resolve, reject) => {
      this.#acts.set(++this.#lastAct, (error, value) => (error ? reject(new Error(error)) : resolve(value)));
      this.#tell('act', this.#lastAct, name, ...given);
    });
  }

  /** With `timersRun`, as on iOS in the seconds before the app is suspended. */
  toBackground({ timersRun = false } = {}) {
    if (!timersRun) this.#held = [];
    this.#emit('appStateDidChange', { app_state: 'background' });
  }

  toForeground() {
    this.#emit('appStateDidChange', { app_state: 'active' });
    for (const id of this.#held ?? []) this.#tell('answer', id);
    this.#held = null;
  }

  /** Nothing passes on the open sockets any more, and neither side is told. */
  loseConnections({ onlyResponses = false } = {}) {
    for (const socket of this.#sockets.values()) socket.passes = { out: socket.passes.out && onlyResponses };
  }

  /** `type` is that of NetInfo: `none`, `wifi` or `cellular`. */
  changeNetwork(type) {
    this.loseConnections();
    this.hasNetwork = type !== 'none';
    this.#emit('network', { type, isConnected: this.hasNetwork });
  }

  #tell(...given) {
    this.#child?.stdin.write(callOf('fromDevice', given));
  }

  #emit(name, value) {
    this.#tell('event', name, value);
  }

  #fail(text) {
    this.errors.push(text);
    for (const settle of this.#acts.values()) settle(text);
  }

  #hear(name, ...given) {
    const child = this.#child;
    // What ends after the app has is not for the next one.
    const emit = (...event) => child === this.#child && this.#emit(...event);
    this.#natives(emit)[name](...given);
  }

  #bytesOf({ blobId, offset, size }) {
    return this.#blobs.get(blobId).subarray(offset, offset + size);
  }

  #natives(emit) {
    const promised = {
      getItem: (key) => this.items.get(key) ?? null,
      setItem: (key, text) => void this.items.set(key, text),
      removeItem: (key) => void this.items.delete(key),
      getAllKeys: () => [...this.items.keys()],
      readAsText: (blob) => this.#bytesOf(blob).toString(),
    };
    return {
      ask: (id, name, ...given) => this.#tell('answer', id, null, promised[name](...given)),
      done: (id, ...outcome) => this.#acts.get(id)(...outcome),
      shown: (shown) => Object.assign(this, { shown }),
      heard: (text) => this.heard.push(text),
      log: console.log,
      warn: console.warn,
      error: (text) => this.#fail(text),
      uncaught: (text) => this.#fail(text),
      timer: (id, ms) => {
        const timer = setTimeout(() => {
          this.#timers.delete(timer);
          if (this.#held) this.#held.push(id);
          else this.#tell('answer', id);
        }, ms);
        this.#timers.add(timer);
      },
      createFromParts: (parts, blobId) => {
        const bytes = parts.map(({ type, data }) => (type === 'blob' ? this.#bytesOf(data) : Buffer.from(data)));
        this.#blobs.set(blobId, Buffer.concat(bytes));
      },
      connect: (url, protocols, _, id) => this.#connect(emit, id, url, protocols),
      send: (text, id) => this.#sockets.get(id)?.passes.out && this.#sockets.get(id).send(text),
      close: (status, _, id) => this.#sockets.get(id)?.passes.out && this.#sockets.get(id).close(status),
      sendRequest: (...given) => void this.#request(emit, ...given),
      abortRequest: (id) => this.#requests.get(id)?.abort(),
    };
  }

  #connect(emit, id, url, protocols) {
    if (!this.hasNetwork) return emit('websocketFailed', { id, message: 'no network' });
    // Both systems name the server as the origin.
    const socket = new WebSocket(url, protocols, { origin: new URL(url.replace(/^ws/, 'http')).origin });
    this.#sockets.set(id, Object.assign(socket, { passes: { in: true, out: true } }));
    const pass = (name, fields) => socket.passes.in && emit(name, { id, ...fields });
    socket.on('open', () => pass('websocketOpen', { protocol: socket.protocol }));
    socket.on('message', (data) => pass('websocketMessage', { type: 'text', data: String(data) }));
    socket.on('error', () => {});
    socket.on('close', (code) => pass(code === 1006 ? 'websocketFailed' : 'websocketClosed', { code }));
  }

  async #request(emit, method, url, id, headers, { string, blob }, responseType) {
    const cancelled = new AbortController();
    this.#requests.set(id, cancelled);
    try {
      const body = blob ? this.#bytesOf(blob) : string;
      if (!this.hasNetwork && !url.startsWith('file:')) throw new Error('no network');
      const response = url.startsWith('file:')
        ? new Response(await readFile(fileURLToPath(url)))
        : await fetch(url, { method, headers, body, signal: cancelled.signal });
      const bytes = Buffer.from(await response.arrayBuffer());
      const data = { blobId: randomUUID(), offset: 0, size: bytes.length };
      this.#blobs.set(data.blobId, bytes);
      if (body) emit('didSendNetworkData', [id, body.length, body.length]);
      emit('didReceiveNetworkResponse', [id, response.status, Object.fromEntries(response.headers), url]);
      emit('didReceiveNetworkData', [id, responseType === 'blob' ? data : bytes.toString()]);
      emit('didCompleteNetworkResponse', [id, null]);
    } catch (error) {
      emit('didCompleteNetworkResponse', [id, String(error)]);
    }
  }
}
