// Ports for servers that are stopped and started again while other test files run.
//
// The system would hand a port from `listen(0)` to another process as soon as its server is away. So these lie below the
// range that it hands out (from 32768 on Linux), and each process has a block of its own.

import { createServer } from 'node:net';

const FIRST_PORT = 24_000;
const BLOCK_PORTS = 100;
const BLOCKS = 60;

const ports = ownPorts();

/** Distinct free ports, which no other test file gets while this one runs. */
export const freePorts = (count) => Promise.all(Array.from({ length: count }, async () => (await ports.next()).value));

/** A process owns a block while it listens on the block's first port. */
async function* ownPorts() {
  for (let n = 0; n < BLOCKS; n++) {
    // Files that follow each other get different blocks.
    const first = FIRST_PORT + ((process.pid + n) % BLOCKS) * BLOCK_PORTS;
    if (!(await listening(first))) continue;
    for (let port = first + 1; port < first + BLOCK_PORTS; port++) {
      const probe = await listening(port);
      if (!probe) continue;
      await new Promise((resolve) => probe.close(resolve));
      yield port;
    }
  }
  throw new Error(`no free port from ${FIRST_PORT} to ${FIRST_PORT + BLOCKS * BLOCK_PORTS}`);
}

/** Resolves with a server that does not keep the process alive, or with null if the port is taken. */
const listening = (port) =>
  new Promise((resolve, reject) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', (error) => (error.code === 'EADDRINUSE' ? resolve(null) : reject(error)));
    server.listen(port, '127.0.0.1', () => resolve(server.unref()));
  });
