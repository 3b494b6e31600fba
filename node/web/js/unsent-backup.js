// A copy of what this tab has not sent, where other tabs and the worker find it. A phone may end a page at any time, and
// then an open tab, or the next one that opens, takes over what is left.

import { sendingTabs, tabPages } from './browser-storage.js';
import { holdTab, untilClosed, withOpenTabs } from './open-tabs.js';
import { newId } from './sdk.js';
import { forget, read, readAll, UNSENT, write } from './shared-storage.js';

const SAVE_AFTER_MS = 300;
/** A page that is only reloaded has taken back its own by then. */
const RELOAD_MS = 2_000;

/** A duplicated tab has the same drafts. */
const isSame = (one, other) => JSON.stringify(one) === JSON.stringify(other);
const isSecret = ([, entries]) => entries.some(({ secret }) => secret);

/** The worker, and pages of earlier releases, send what is in `outbox` as plain text. */
function withSecretApart({ outbox, ...rest }) {
  const secretOutbox = outbox.filter(isSecret);
  return {
    ...rest,
    outbox: outbox.filter((room) => !isSecret(room)),
    ...(secretOutbox.length > 0 && { secretOutbox }),
  };
}

const withSecret = ({ outbox, secretOutbox = [], ...rest }) => ({ ...rest, outbox: [...outbox, ...secretOutbox] });

/** `onLost()`: a closed tab had unsent messages, and there is no copy of them. */
export function createUnsentBackup(store, onLost) {
  const id = newId();
  /** Whether this browser can tell which tabs are open. */
  const shares = holdTab(id);
  /** After a reload the tab itself knows better than the copies of its earlier pages. */
  const [before, earlier] = [tabPages.last(), tabPages.read()];
  const watched = new Set([id]);
  let timer = 0;
  let latest = null;
  let version = 0;

  /** Resolves with whether the copy is stored. */
  async function save() {
    clearTimeout(timer);
    if (!shares || latest === null) return false;
    const { outbox, drafts } = latest;
    sendingTabs.write(id, outbox.length > 0);
    return outbox.length + drafts.length > 0 ? write(UNSENT + id, withSecretApart(latest)) : forget(UNSENT + id);
  }

  function watch(tab) {
    if (watched.has(tab)) return;
    watched.add(tab);
    void untilClosed(tab).then(() => watched.delete(tab) && setTimeout(takeOver, RELOAD_MS));
  }

  /** Takes the messages of this user's closed tabs. A page that `opens` also takes drafts. */
  async function takeOver({ opens = false } = {}) {
    if (!shares || latest === null) return;
    // A tab that opens after the locks were read would seem closed.
    const tabs = new Set([...sendingTabs.read(), ...(await readAll(UNSENT)).keys()]);
    await withOpenTabs(async (isOpen) => {
      for (const tab of tabs) {
        if (isOpen(tab)) watch(tab);
        else await takeFrom(tab, await read(UNSENT + tab), opens);
      }
    });
  }

  async function takeFrom(tab, copy, opens) {
    const user = latest?.user;
    if (user === undefined || (copy && copy.user !== user)) return;
    // The tab that this one is a duplicate of may have written more since.
    const isKnown = copy?.version ? copy.version <= earlier.get(tab) : opens && tab === before;
    let drafts = [];
    if (!isKnown && copy === null && sendingTabs.read().includes(tab)) onLost();
    if (!isKnown && copy?.user === user) {
      const own = store.state.drafts;
      // An earlier page may have taken some, and ended before it had deleted them.
      const left = tabPages.left().get(tab);
      const found = copy.drafts.filter(([key]) => left?.includes(key) ?? true);
      drafts = found.filter(([key, draft]) => !opens || (own.has(key) && !isSame(own.get(key), draft)));
      if (drafts.length < found.length) tabPages.leave(tab, [...new Map(drafts).keys()]);
      store.dispatch({ type: 'unsent_found', outbox: withSecret(copy).outbox, drafts: opens ? found : [] });
      // In a full storage theirs is the only copy.
      if (!(await save()) || latest?.user !== user) return;
    }
    sendingTabs.write(tab, false);
    await (drafts.length > 0
      ? write(UNSENT + tab, { user, outbox: [], drafts, version: copy.version })
      : forget(UNSENT + tab));
  }

  if (shares) addEventListener('storage', () => sendingTabs.read().forEach(watch));

  return {
    save,
    takeOver,
    /** Typing changes the copy soon. A draft that has gone does so at once: nothing may come back that was sent. */
    change(unsent, { isInTab }) {
      const isTyped = latest === null || latest.drafts.length <= unsent.drafts.length;
      latest = { ...unsent, version: ++version };
      if (isInTab) tabPages.write(id, version);
      else tabPages.forget();
      clearTimeout(timer);
      if (isTyped) timer = setTimeout(save, SAVE_AFTER_MS);
      else void save();
    },
    /** The session ends. Resolves with whether what it `leaves` is stored as if by a closed tab, for any tab of its user. */
    async end(leaves) {
      latest = null;
      clearTimeout(timer);
      for (const tab of sendingTabs.read()) sendingTabs.write(tab, false);
      if (leaves !== null && !(shares && (await write(UNSENT + newId(), withSecretApart(leaves))))) return false;
      void forget(UNSENT + id);
      return true;
    },
  };
}
