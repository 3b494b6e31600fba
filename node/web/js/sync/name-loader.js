// Loads the profiles of users that the page shows but does not know, or knows only from an earlier visit.

import { t } from '../i18n/index.js';
import { SYSTEM } from '../state/profiles.js';

const AT_ONCE = 8;
/** Lists of members and contacts arrive soon after the page has opened, and bring most names. */
const RESTORED_AFTER_MS = 5_000;

/** Returns `request(user)`. Each profile is loaded once, and only a few at a time. */
export function createNameLoader(store, call) {
  const requested = new Set();
  const queue = [];
  let inFlight = 0;

  const isKnown = (user) => store.state.names.has(user) && !store.state.restoredNames.has(user);

  function request(user) {
    if (user === SYSTEM) return nameSystem();
    if (isKnown(user) || requested.has(user)) return;
    requested.add(user);
    if (store.state.names.has(user)) setTimeout(() => load(user), RESTORED_AFTER_MS);
    else load(user);
  }

  /** Its name follows the language of the page. */
  function nameSystem() {
    if (store.state.names.get(SYSTEM) !== t('server.name'))
      store.dispatch({ type: 'names_loaded', profiles: [{ user: SYSTEM }] });
  }

  function load(user) {
    queue.push(user);
    void loadNext();
  }

  async function loadNext() {
    if (inFlight >= AT_ONCE || queue.length === 0) return;
    const user = queue.shift();
    if (isKnown(user)) return loadNext();
    inFlight++;
    try {
      store.dispatch({ type: 'names_loaded', profiles: [await call('profile', { user })] });
    } catch (error) {
      if (error.temporary) requested.delete(user);
    } finally {
      inFlight--;
      void loadNext();
    }
  }

  return request;
}
