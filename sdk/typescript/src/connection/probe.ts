// Finds out within a second or so whether a connection has died without a word, as it does when a phone sleeps or changes
// its network. A short timeout would also end a connection that is only slow. So a second socket races with a question on
// the first: a slow line or a busy node delays the handshake as well.

import type { Socket } from './socket.js';

/** The head start of the question. */
const ANSWER_MS = 500;
/** If no second socket opens either, the first is given up after this time. */
const GIVE_UP_MS = 10_000;

/** `openSecond` opens another socket to the same node. */
export async function isDead(socket: Socket, openSecond: (onOpen: () => void) => Socket): Promise<boolean> {
  let second: Socket | undefined;
  let timer: ReturnType<typeof setTimeout> | undefined;
  let heard = Infinity;
  const overtaken = new Promise<void>((resolve) => {
    timer = setTimeout(() => {
      // What came until now may have lain in a buffer while the app slept.
      heard = socket.frames;
      second = openSecond(resolve);
    }, ANSWER_MS);
  });
  // Any user may ask this, and a refusal is an answer too.
  await Promise.race([overtaken, socket.command('nodes', {}, GIVE_UP_MS).catch(() => {})]);
  clearTimeout(timer);
  second?.close();
  return socket.frames === heard;
}
