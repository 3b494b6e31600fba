// A push service on this machine. Firefox speaks with it as with Mozilla's, in JSON over a WebSocket, and the node posts
// to the addresses that it gives out (RFC 8030).

import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { WebSocketServer } from 'ws';

/** What Firefox answers to a push: its worker has it, or it cannot be decrypted. */
export const ANSWER = { delivered: 100, notDecrypted: 101 };

/**
 * Resolves with `{ port, pushes, push(channel, body), stop() }`. `pushes` are those of the node: `{ channel, body,
 * answer }`, where `answer` is null until Firefox has given one. `push` sends a body as if it came from the node, and
 * resolves with the answer.
 */
export async function startPushService() {
  /** The browser's connection for each subscription. */
  const channels = new Map();
  /** Takes the answer to each push, by its version. */
  const waiting = new Map();
  const pushes = [];

  const push = (channelID, body) =>
    new Promise((resolve) => {
      const version = randomUUID();
      waiting.set(version, resolve);
      const data = body.toString('base64url');
      const headers = { encoding: 'aes128gcm' };
      say(channels.get(channelID), { messageType: 'notification', channelID, version, data, headers });
    });

  const http = createServer(async (request, response) => {
    const channel = request.url.slice(1);
    if (request.method !== 'POST' || !channels.has(channel)) return response.writeHead(404).end();
    const received = { channel, body: await buffer(request), answer: null };
    pushes.push(received);
    response.writeHead(201).end();
    received.answer = await push(channel, received.body);
  });
  http.listen(0, '127.0.0.1');
  await once(http, 'listening');
  const { port } = http.address();

  const ANSWERS = {
    hello: () => ({ uaid: randomUUID(), use_webpush: true }),
    register(socket, { channelID }) {
      channels.set(channelID, socket);
      return { channelID, pushEndpoint: `http://127.0.0.1:${port}/${channelID}` };
    },
    unregister(_, { channelID }) {
      channels.delete(channelID);
      return { channelID };
    },
    ack(_, { updates }) {
      for (const { version, code } of updates) waiting.get(version)?.(code);
    },
  };
  const sockets = new WebSocketServer({ server: http });
  sockets.on('connection', (socket) =>
    socket.on('message', (text) => {
      // A ping is an empty object.
      const { messageType, ...request } = JSON.parse(text);
      if (messageType === undefined) return socket.send('{}');
      const answer = ANSWERS[messageType]?.(socket, request);
      if (answer) say(socket, { messageType, status: 200, ...answer });
    }),
  );

  async function stop() {
    for (const socket of sockets.clients) socket.terminate();
    http.close();
    http.closeAllConnections();
    await once(http, 'close');
  }

  return { port, pushes, push, stop };
}

const say = (socket, message) => socket.send(JSON.stringify(message));
