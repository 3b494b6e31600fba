// Loads the profiles of users that the page shows but does not know, or knows only from an earlier visit.

import { SYSTEM, systemName } from '../state/profiles.js';
import { despiteOverload } from './overload.js';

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

  /** It has a name at once, in the language of the page. Its profile may bring another. */
  function nameSystem() {
    if (store.state.names.get(SYSTEM) !== systemName(store.state))
      store.dispatch({ type: 'names_loaded', profiles: [{ user: SYSTEM }] });
    if (requested.has(SYSTEM)) return;
    requested.add(SYSTEM);
    load(SYSTEM);
  }

  function load(user) {
    queue.push(user);
    void loadNext();
  }

  async function loadNext() {
    if (inFlight >= AT_ONCE || queue.length === 0) return;
    const user = queue.shift();
    if (user !== SYSTEM && isKnown(user)) return loadNext();
    inFlight++;
    try {
      store.dispatch({ type: 'names_loaded', profiles: [await despiteOverload(() => call('profile', { user }))] });
    } catch (error) {
      if (error.temporary) requested.delete(user);
    } finally {
      inFlight--;
      void loadNext();
    }
  }

  return request;
}
