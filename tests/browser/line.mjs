// The line between a browser and a node: counts requests, is cut, and changes answers as a node of another release would.

import { once } from 'node:events';
import { request as ask, createServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { connect } from 'node:net';
import { freePorts } from './ports.mjs';

/**
 * Returns `{ url, requests, bytes, answers, waits, rename, cut(), mend() }`. `requests` are the paths that were asked for, and
 * `bytes` has `[path, length of the body]` for each answer. `answers` maps a path to a function that gets the node's
 * answer `{ status, headers, body }` and returns another. `rename(path)` returns the path to ask the node for.
 * `waits` maps a path to a promise for which its answer waits. With `tls`, a key and a certificate, it is a proxy with https.
 */
export async function lineTo(url, { port: wanted = null, tls = null } = {}) {
  const { hostname: host, port } = new URL(url);
  const requests = [];
  const answers = new Map();
  const sockets = new Set();
  const server = tls ? createTlsServer(tls) : createServer();
  const forwarded = tls ? { 'x-forwarded-for': '127.0.0.1', 'x-forwarded-proto': 'https' } : {};
  server.on('request', (request, response) => {
    requests.push(request.url);
    const change = answers.get(request.url.split('?')[0]) ?? ((answer) => answer);
    const headers = { ...request.headers, ...forwarded };
    if (answers.size > 0) {
      headers['accept-encoding'] = 'identity';
      delete headers['if-none-match'];
    }
    const onward = ask(
      { host, port, path: line.rename(request.url), method: request.method, headers },
      async (answer) => {
        const parts = [];
        for await (const part of answer) parts.push(part);
        await line.waits.get(request.url);
        const { status, headers, body } = change({
          status: answer.statusCode,
          headers: answer.headers,
          body: Buffer.concat(parts),
        });
        line.bytes.push([request.url, body.length]);
        const { 'transfer-encoding': _, ...kept } = headers;
        response.writeHead(status, { ...kept, ...(status !== 304 && { 'content-length': body.length }) });
        response.end(request.method === 'HEAD' ? undefined : body);
      },
    );
    onward.on('error', () => response.destroy());
    request.pipe(onward);
  });
  server.on('upgrade', (request, socket, head) => {
    requests.push(request.url);
    const onward = connect(port, host, () => {
      const lines = request.rawHeaders.flatMap((name, at, all) => (at % 2 === 0 ? [`${name}: ${all[at + 1]}`] : []));
      lines.push(...Object.entries(forwarded).map((header) => header.join(': ')));
      onward.write(`${request.method} ${request.url} HTTP/1.1\r\n${lines.join('\r\n')}\r\n\r\n`);
      onward.write(head);
      onward.pipe(socket).pipe(onward);
    });
    for (const end of [socket, onward]) end.on('error', () => [socket, onward].forEach((each) => void each.destroy()));
    sockets.add(onward);
  });
  server.on('connection', (socket) => {
    sockets.add(socket);
    socket.on('close', () => sockets.delete(socket));
  });
  const own = wanted ?? (await freePorts(1))[0];
  const listen = async () => {
    server.listen(own, '127.0.0.1');
    await once(server, 'listening');
  };
  await listen();
  const cut = async () => {
    const closed = once(server, 'close');
    server.close();
    for (const socket of sockets) socket.destroy();
    await closed;
  };
  const line = {
    url: `${tls ? 'https' : 'http'}://127.0.0.1:${own}`,
    requests,
    bytes: [],
    answers,
    waits: new Map(),
    rename: (path) => path,
    cut,
    mend: listen,
  };
  return line;
}
