// Stands between the client under test and a real node. It drops, holds, refuses or changes what a case names: a push,
// or an operation over WebSocket or HTTP.

import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { WebSocket, WebSocketServer } from 'ws';

const nameOf = (object) => Object.keys(object).find((key) => key !== 'id');

export class FaultProxy {
  url = '';
  /** How many pushes, responses and requests have met a fault. */
  caught = 0;
  pongs = 0;
  /** For each `connect` that has succeeded: its `resume`, or `none`. */
  resumes = [];
  /** The time from the last refusal to the next request for that operation. */
  pauseMs;
  #node;
  #routes;
  #server = createServer((request, response) => this.#request(request, response).catch(() => response.destroy()));
  #sockets = new Set();
  #clients = new WebSocketServer({ noServer: true });
  #isCut = false;
  /** Name of a push or an operation → `{ action, times, error, fields }`. */
  #faults = new Map();
  #held = [];
  #refusal;

  /** `routes` has `{ operation, method, path, pattern }` for each operation. */
  constructor(node, routes) {
    this.#node = node;
    this.#routes = routes;
    this.#server.on('connection', (socket) => this.#sockets.add(socket));
    this.#server.on('upgrade', (request, socket, head) => this.#upgrade(request, socket, head));
  }

  async listen() {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    this.url = `http://127.0.0.1:${this.#server.address().port}`;
  }

  stop() {
    this.cut();
    this.#server.close();
  }

  /** Breaks all connections, and each new one until `mend`. What was held is lost. */
  cut() {
    this.#isCut = true;
    this.#held = [];
    for (const socket of this.#sockets) socket.destroy();
    this.#sockets.clear();
  }

  mend() {
    this.#isCut = false;
  }

  close(code) {
    for (const client of this.#clients.clients) client.close(code);
  }

  push(object) {
    for (const client of this.#clients.clients) client.send(JSON.stringify(object));
  }

  add(name, fault) {
    this.#faults.set(name, { times: Infinity, ...fault });
  }

  /** Ends the fault with this name. What it has held for a WebSocket arrives in one frame. */
  pass(name) {
    this.#faults.delete(name);
    const due = this.#held.filter((each) => each.name === name);
    this.#held = this.#held.filter((each) => each.name !== name);
    for (const [deliver, held] of Map.groupBy(due, (each) => each.deliver)) deliver(held.map(({ object }) => object));
  }

  /** Returns the fault for this name if it has one of these actions, and counts it. */
  #catch(name, actions) {
    const fault = this.#faults.get(name);
    if (fault === undefined || fault.times === 0 || !actions.includes(fault.action)) return undefined;
    fault.times -= 1;
    this.caught += 1;
    return fault;
  }

  /** Returns the error for a request that must not reach the node. */
  #refuse(operation) {
    if (this.#refusal?.operation === operation) {
      this.pauseMs = performance.now() - this.#refusal.atMs;
      this.#refusal = undefined;
    }
    const fault = this.#catch(operation, ['refuse']);
    if (fault !== undefined) this.#refusal = { operation, atMs: performance.now() };
    return fault?.error;
  }

  /** Returns the push or response as the client is to get it now, if at all. `deliver` takes a list of held ones. */
  #filter(object, deliver) {
    const name = nameOf(object);
    const fault = this.#catch(name, ['drop', 'hold', 'fail', 'change']);
    switch (fault?.action) {
      case 'drop':
        return undefined;
      case 'hold':
        this.#held.push({ name, object, deliver });
        return undefined;
      case 'fail':
        return { id: object.id, error: fault.error };
      case 'change':
        return { ...object, [name]: { ...object[name], ...fault.fields } };
      default:
        return object;
    }
  }

  #upgrade(request, socket, head) {
    if (this.#isCut) return void socket.destroy();
    const node = new WebSocket(this.#node.replace(/^http/, 'ws') + request.url);
    socket.on('error', () => socket.destroy());
    socket.on('close', () => node.terminate());
    node.on('error', () => socket.destroy());
    node.on('open', () => this.#clients.handleUpgrade(request, socket, head, (client) => this.#join(client, node)));
  }

  #join(client, node) {
    const objectsOf = (frame) =>
      String(frame)
        .split('\n')
        .filter(Boolean)
        .map((line) => JSON.parse(line));
    const deliver = (objects) => client.send(objects.map((object) => JSON.stringify(object)).join('\n'));
    client.on('error', () => client.terminate());
    client.on('message', (frame) => {
      let commands;
      try {
        commands = objectsOf(frame);
      } catch {
        // The node judges what is not one object a line.
        return node.send(String(frame));
      }
      for (const command of commands) {
        const operation = nameOf(command);
        if (operation === undefined) this.pongs += 1;
        const error = operation && this.#refuse(operation);
        if (error) deliver([{ id: command.id, error }]);
        else node.send(JSON.stringify(command));
      }
    });
    node.on('message', (frame) => {
      const objects = objectsOf(frame).flatMap((object) => this.#filter(object, deliver) ?? []);
      for (const { connect } of objects) if (connect) this.resumes.push(connect.resume ?? 'none');
      if (objects.length > 0) deliver(objects);
    });
    // These two codes stand for the lack of one, and cannot be sent.
    node.on('close', (code) => (code === 1005 || code === 1006 ? client.terminate() : client.close(code)));
  }

  async #request(request, response) {
    if (this.#isCut) return void response.destroy();
    const { method, url, headers } = request;
    const [path] = url.split('?');
    const operation = this.#routes.find((route) => route.method === method && route.pattern.test(path))?.operation;
    const body = await text(request);
    const respond = (status, type, content) => response.writeHead(status, { 'content-type': type }).end(content);
    const deliver = ([{ error, [operation]: result }]) => {
      if (error === undefined) return respond(200, 'application/json', JSON.stringify(result));
      const { name, message, ...fields } = error;
      const problem = { type: `urn:madang:error:${name}`, title: name, detail: message, ...fields };
      return respond(error.status, 'application/problem+json', JSON.stringify(problem));
    };
    const error = this.#refuse(operation);
    if (error) return deliver([{ error }]);
    const kept = Object.entries(headers).filter(([name]) =>
      /^(authorization|content-type|idempotency-key)$/.test(name),
    );
    const answer = await fetch(this.#node + url, { method, headers: kept, ...(body && { body }) });
    const content = await answer.text();
    if (!answer.ok || !this.#faults.has(operation))
      return respond(answer.status, answer.headers.get('content-type') ?? 'text/plain', content);
    const object = this.#filter({ [operation]: JSON.parse(content) }, deliver);
    if (object !== undefined) deliver([object]);
  }
}
