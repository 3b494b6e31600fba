// @ts-check
// Leads to what a notification is about: a message, a room, the inbox or the devices.

import { forget, read, TARGET } from './shared-storage.js';

/** A phone may open the page at its start instead. After this time the user meant to do that. */
const FRESH_MS = 60_000;

/**
 * @param {import('./types.js').App} app
 * @param {() => void} openDevices
 */
export function createNotificationTarget(app, openDevices) {
  /** @param {string} fragment An address such as `#<room>/<seq>`. */
  function follow(fragment) {
    void forget(TARGET);
    app.router.visit(fragment);
  }

  /** Follows the notification that was chosen before this page opened, unless the address already says more. */
  async function followStored() {
    const chosen = await read(TARGET);
    if (chosen === null) return;
    if (location.hash.length <= 1 && Date.now() - chosen.at_ms < FRESH_MS) follow(chosen.address);
    else void forget(TARGET);
  }

  /** The devices wait until the page knows whose they are. */
  let wantsDevices = false;
  function showDevices() {
    wantsDevices = app.store.state.me === null;
    if (!wantsDevices) openDevices();
  }
  app.store.subscribe(({ me }) => wantsDevices && me !== null && showDevices());

  return { follow, followStored, showDevices };
}
