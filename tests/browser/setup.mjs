// The common start of many tests: a node and two users, each with a browser and an API client.

import { signedUp } from './api.mjs';
import { launch } from './chromium.mjs';
import { withRecordings } from './failures.mjs';
import { startNode } from './node.mjs';
import { personAt } from './person.mjs';

/**
 * Minji creates the rooms. Haru joins them, or is only invited if `joins` is false. `host` and `guest` are their API
 * clients, in the same sessions. `rooms` has the ids in the order of `titles`. `flags` and `whole` are for `launch`. The
 * server has secret rooms only with `secretRooms`. The caller must call `end`.
 */
export async function startTwoPeople({
  id,
  titles,
  kind = 'group',
  joins = true,
  locales: [minjis, harus] = ['en-US', 'en-US'],
  settings = [],
  flags = [],
  whole = false,
  secretRooms = false,
}) {
  // Each new browser would load the cryptography and make its keys, which takes longer than most tests.
  const node = await startNode({ settings: [`safety.secret_rooms=${secretRooms}`, ...settings] });
  const { url } = node;
  let browser;
  const end = async () => {
    try {
      await browser?.close();
    } finally {
      await node.stop();
    }
  };
  try {
    browser = await launch(flags, { whole });
    const host = await signedUp(url, id('minji'), '민지');
    const guest = await signedUp(url, id('haru'), 'Haru');
    const rooms = [];
    for (const title of titles) {
      const members = kind === 'group' ? [id('haru')] : [];
      const { room } = await host.post('rooms', { kind, title, members });
      if (joins) await guest.post(`rooms/${room}/join`);
      rooms.push(room);
    }
    const [minji, haru] = await Promise.all([
      personAt(browser, url, { locale: minjis, token: host.token }),
      personAt(browser, url, { locale: harus, token: guest.token }),
    ]);
    return { node, url, browser, host, guest, rooms, minji, haru, end };
  } catch (error) {
    await withRecordings(error, 'start');
    await end();
    throw error;
  }
}

/** Opens a room for both users and waits until they can write. */
export async function openForBoth(people, title) {
  for (const person of people) {
    await person.openRoom(title);
    await person.page.locator('.composer-input').waitFor();
  }
}
