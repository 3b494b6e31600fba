// @ts-check
// Whom the viewer of a live chat has blocked.

import { isGuest } from '../../../../sdk/typescript/src/base-client.js';

/** @import { BaseClient } from '../../../../sdk/typescript/src/base-client.js' */
/** @import { EventMessage } from '../sdk.js' */

/**
 * Returns `isShown(message)`. No message is shown before the server has answered once.
 * @param {BaseClient} client
 * @param {() => void} onChange
 */
export function liveBlocks(client, onChange) {
  /** @type {Set<string> | null} */
  let blocks = null;

  async function readAll() {
    /** @type {Set<string>} */
    const all = new Set();
    if (isGuest(client.user)) return all;
    for (let page = await client.call('blocks', { limit: 200 }); ;) {
      for (const { user } of page.blocks) all.add(user);
      if (!page.next) return all;
      page = await client.call('blocks', { limit: 200, next: page.next });
    }
  }

  async function load() {
    // The chat goes on while the user's shard is down.
    blocks = await readAll().catch(() => blocks ?? new Set());
    onChange();
  }

  client.on('state', ({ state }) => state === 'online' && load());
  client.on('push', ({ name }) => name === 'block' && load());

  return (/** @type {EventMessage} */ { user, forward }) =>
    blocks !== null && !blocks.has(user) && !blocks.has(forward?.user ?? '');
}
