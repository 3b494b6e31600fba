// A dishonest server for secret rooms: a proxy in front of the test's node, and the devices that it invents.

import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { buffer } from 'node:stream/consumers';
import WebSocket, { WebSocketServer } from 'ws';
import { createClient } from '../../../tests/browser/api.mjs';
import * as mls from '../dist/esm/secret/mls.js';
import { newUser, until } from './people.mjs';

const same = (value) => value;
const changed = (json, change) => JSON.stringify(JSON.parse(json, (_, value) => value && change(value)));
const without = (headers, pattern) => Object.fromEntries([...headers].filter(([name]) => !pattern.test(name)));
const unlessInvalid = (work) =>
  work.catch((error) => (error instanceof mls.InvalidMls ? undefined : Promise.reject(error)));

export class DishonestServer {
  /** The MLS messages that clients have sent, in order, also those that the node has refused. */
  seen = { welcome: new Set(), commit: new Set(), data: new Set() };
  #t;

  /** `url` is that of the node. */
  constructor(t, url) {
    this.#t = t;
    this.url = url;
  }

  /**
   * An address for one client: `{ url, up, down, file }`. Replace `up` or `down` to change each value, at any depth, of the
   * JSON that the client sends or receives, and `file` to change the bytes of downloads.
   */
  async line() {
    const line = { up: same, down: same, file: same };
    const server = createServer((request, response) =>
      this.#relayRequest(line, request, response).catch(() => response.destroy()),
    );
    const sockets = new WebSocketServer({ server });
    sockets.on('connection', (socket, request) => this.#relaySocket(line, socket, request.url));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    this.#t.after(() => {
      for (const socket of sockets.clients) socket.terminate();
      server.close().closeAllConnections();
    });
    return Object.assign(line, { url: `http://127.0.0.1:${server.address().port}` });
  }

  /** A device under this user's name, of which the node knows nothing yet. `more` are further fields of its identity. */
  async stranger(user, more) {
    const me = { ...(await mls.newIdentity(user)), ...more };
    return new Stranger(this, me, await mls.newPackage(me, 'last_resort'));
  }

  #up(line, json) {
    return changed(json, (value) => {
      for (const [name, seen] of Object.entries(this.seen)) if (typeof value[name] === 'string') seen.add(value[name]);
      return line.up(value);
    });
  }

  async #relayRequest(line, request, response) {
    const sent = await buffer(request);
    const answer = await fetch(this.url + request.url, {
      method: request.method,
      headers: without(Object.entries(request.headers), /^(host|connection|content-length|transfer-encoding)$/),
      ...(sent.length > 0 && { body: /json/.test(request.headers['content-type']) ? this.#up(line, sent) : sent }),
    });
    const bytes = Buffer.from(await answer.arrayBuffer());
    response.writeHead(answer.status, without(answer.headers, /-(length|encoding)$/));
    response.end(/json/.test(answer.headers.get('content-type')) ? changed(bytes, line.down) : line.file(bytes));
  }

  #relaySocket(line, client, path) {
    const node = new WebSocket(this.url.replace('http', 'ws') + path, client.protocol);
    const opened = new Promise((resolve) => node.on('open', resolve));
    client.on('message', (frame) => opened.then(() => node.send(this.#up(line, frame))));
    node.on('message', (frame) => {
      for (const json of String(frame).split('\n').filter(Boolean)) client.send(changed(json, line.down));
    });
    client.on('close', () => node.terminate());
    node.on('close', (code) => (code >= 3000 ? client.close(code) : client.terminate()));
    // `close` follows.
    for (const socket of [client, node]) socket.on('error', () => {});
  }
}

/** It has only MLS, so no rule of the SDK keeps it from reading. */
class Stranger {
  #server;
  #me;
  #own;
  /** The group that it has started. */
  #group;

  constructor(server, me, own) {
    this.#server = server;
    this.#me = me;
    this.#own = own;
    Object.assign(this, { user: me.user, key: me.key, package: own.package });
  }

  /** Becomes a device at the node. The route is `login`, or `users` for a new user. */
  async enter(route = 'login') {
    const { url } = this.#server;
    this.api = createClient(url, (await createClient(url).post(route, newUser(this.user))).token);
    await this.api.post('me/key-packages', { batch: 1, packages: [], last_resort: this.package });
  }

  listedIn(room) {
    return until(async () => (await this.api.get(`rooms/${room}/secret`)).devices[this.user].includes(this.key));
  }

  /** Starts a new group with all devices of the room, so that no honest client has to add it. */
  async restart(room) {
    const { commit_seq: previous, devices } = await this.api.get(`rooms/${room}/secret`);
    devices[this.user] = devices[this.user].filter((key) => key !== this.key);
    const { packages } = await this.api.post(`rooms/${room}/key-packages`, { previous, devices });
    const alone = await mls.newGroup(this.#me, room);
    const { group, welcome } = await mls.makeCommit(alone.group, packages, {});
    const commit = { cid: randomUUID(), previous, group: alone.id, roster: mls.rosterOf(group), welcome };
    await this.api.post(`rooms/${room}/commits`, commit);
    this.#group = group;
  }

  /** After `restart`. */
  async write(room, payload) {
    const cid = randomUUID();
    const { group, data } = await mls.encrypt(this.#group, JSON.stringify({ ...payload, cid }));
    this.#group = group;
    await this.api.post(`rooms/${room}/secret-messages`, { cid, data, target: payload.target });
  }

  /** The texts and emojis that it can decrypt, by trying all that the proxy has seen in each epoch that it can reach. */
  async words(room) {
    const { welcome, commit, data } = this.#server.seen;
    const tryAll = async (messages, open) =>
      (await Promise.all([...messages].map((each) => unlessInvalid(open(each))))).filter(Boolean);
    const epochs = await tryAll(welcome, (each) => mls.join(this.#me, room, each, [this.#own]));
    if (this.#group) epochs.push({ group: this.#group });
    const payloads = [];
    for (const { group } of epochs) {
      epochs.push(...(await tryAll(commit, (each) => mls.applyCommit(group, each))));
      for (const { plain } of await tryAll(data, (each) => mls.decrypt(group, each))) payloads.push(JSON.parse(plain));
    }
    return [...new Set(payloads.flatMap(({ text, emoji }) => text ?? emoji ?? []))];
  }
}
