// @ts-check
// The connection of a closed button. It counts anew after each break, so it needs no cursor, and simply ends with its
// token. The SDK's connection would not fit into its 10 KB.

import { afterClose, reconnectDelayMs } from '../../../../sdk/typescript/src/connection/reconnect.js';
import { Socket } from '../../../../sdk/typescript/src/connection/socket.js';

/** @import { ElementLink } from './types.js' */
/** @import { Connected, MadangError } from '../sdk.js' */

const PATIENCE_MS = 10_000;
const NEEDS_TOKEN = ['', 'logged_out', 'unauthenticated', 'suspended'];

export const pause = (/** @type {number} */ ms) => new Promise((resolve) => setTimeout(resolve, ms));

/**
 * @param {ElementLink} link
 * @param {(user: string) => void} onOnline With an empty name for a visitor, who gets no connection.
 * @param {(name: string) => void} onPush
 */
export function stayConnected(link, onOnline, onPush) {
  const home = new URL('.', location.href).href.slice(0, -1);
  let isStopped = false;
  let attempt = 0;
  let hangUp = () => {};
  const connection = {
    token: '',
    /** The first is the current one. */
    urls: [home],
    /** Null unless it is online. @type {Socket | null} */
    socket: null,
    stop() {
      isStopped = true;
      hangUp();
    },
  };

  /** It never leaves TLS. @param {readonly string[]} first */
  function order(first) {
    const all = new Set([...first, home, ...link.urls]);
    connection.urls = [...all].filter((url) => url.startsWith('https:') || url.startsWith(location.protocol));
  }

  /** Resolves with why the connection has ended. @type {(url: string) => Promise<Partial<MadangError>>} */
  const visit = (url) =>
    new Promise((resolve) => {
      let pingMs = 0;
      /** @param {Partial<MadangError>} why */
      const end = (why = { name: 'offline', temporary: true }) => {
        clearInterval(watch);
        connection.socket = null;
        socket.close();
        resolve(why);
      };
      const online = (/** @type {unknown} */ response) => {
        const server = /** @type {Connected} */ (response);
        [pingMs, attempt] = [server.ping_ms, 0];
        connection.socket = socket;
        order([url, ...server.nodes]);
        link.report({ state: 'online', resume: server.resume, server }, connection.urls);
        onOnline(server.user);
      };
      const socket = new Socket(`${url.replace('http', 'ws')}/v1/ws`, WebSocket, {
        onOpen: () => void socket.command('connect', { token: connection.token }, PATIENCE_MS).then(online, end),
        onPush,
        onClose(code) {
          const next = afterClose(code);
          const name = next === 'login' ? 'logged_out' : 'refused';
          end({ name, message: `the server ended the connection (close code ${code})`, temporary: next === 'again' });
        },
      });
      const watch = setInterval(() => socket.silentMs > pingMs + PATIENCE_MS && end(), PATIENCE_MS / 2);
      hangUp = end;
    });

  async function run() {
    let error = /** @type {MadangError} */ ({ name: '' });
    for (let outageAt = 0; !isStopped; attempt += 1 / connection.urls.length) {
      const response = NEEDS_TOKEN.includes(error.name) ? await link.renewToken(error) : connection;
      if (response === 'logged_out') return onOnline('');
      if (typeof response === 'object' && !isStopped) {
        connection.token = response.token;
        order(connection.urls);
        const [url = home] = connection.urls;
        // Some browsers throw for an address that the frame's policy lacks.
        error = /** @type {MadangError} */ (await visit(url).catch(() => ({ name: 'offline', temporary: true })));
        if (error.temporary) order([...connection.urls.slice(1), url]);
        else if (!NEEDS_TOKEN.includes(error.name)) return link.report({ state: 'closed', error }, []);
      }
      if (attempt === 0) outageAt = Date.now();
      await pause(error.retryAfterMs || reconnectDelayMs(attempt, Date.now() - outageAt));
    }
  }

  void run();
  return connection;
}
