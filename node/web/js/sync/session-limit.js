// @ts-check
// A shared computer's session ends soon after the last input. The server has the time, since the tab may be closed.

import { token } from '../browser-storage.js';
import { avoidsDisk } from '../database.js';

/** @import { BaseClient } from '../sdk.js' */

const LASTS_MS = 30 * 60_000;
const RENEW_MS = 60_000;

/** @param {BaseClient} client */
export function limitSharedSessions(client) {
  /** The token that the server has given an end. */
  let limited = '';
  let asked_ms = 0;

  // Over HTTP, because a session that must first set up a second factor has no connection.
  async function renew() {
    const own = avoidsDisk() && token.read();
    if (!own) return;
    asked_ms = Date.now();
    const response = await fetch(`${client.url}/v1/me/session-limit`, {
      method: 'POST',
      headers: { authorization: `Bearer ${own}`, 'content-type': 'application/json' },
      body: JSON.stringify({ for_ms: LASTS_MS }),
    }).catch(() => null);
    if (response?.ok) limited = own;
  }

  client.on('state', ({ state }) => {
    if ((state === 'connecting' || state === 'online') && limited !== token.read()) void renew();
  });
  const used = () => Math.abs(Date.now() - asked_ms) > RENEW_MS && renew();
  for (const name of ['pointerdown', 'keydown', 'wheel'])
    addEventListener(name, used, { passive: true, capture: true });
}
