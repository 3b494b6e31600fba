// A copy of what this tab has not sent, where other tabs and the worker find it. A phone may end a page at any time, and
// then the next one that opens takes over what is left (state/restored.js).

import { tabId } from './browser-storage.js';
import { holdTab, withOpenTabs } from './open-tabs.js';
import { newId } from './sdk.js';
import { forget, readAll, UNSENT, write } from './shared-storage.js';

const SAVE_AFTER_MS = 300;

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

export function createUnsentBackup() {
  const id = newId();
  /** Whether this browser can tell which tabs are open. */
  const shares = holdTab(id);
  let timer = 0;
  let latest = null;

  function save() {
    clearTimeout(timer);
    const { outbox, drafts } = latest;
    return outbox.length + drafts.length > 0 ? write(UNSENT + id, withSecretApart(latest)) : forget(UNSENT + id);
  }

  return {
    /** Typing changes the copy soon, everything else at once: nothing may come back that was sent. */
    change(user, { outbox, drafts }) {
      if (!shares) return;
      const typed = latest?.outbox.length === outbox.length && latest.drafts.length <= drafts.length;
      latest = { user, outbox, drafts };
      clearTimeout(timer);
      if (typed) timer = setTimeout(save, SAVE_AFTER_MS);
      else void save();
    },

    /**
     * Passes what closed tabs of this user left to `use({ outbox, drafts })`, and deletes it there. The drafts that `use`
     * returns stay for a later page.
     */
    async takeOver(user, use) {
      if (!shares) return;
      // After a reload the tab itself knows better.
      const before = tabId.read();
      tabId.write(id);
      await withOpenTabs(async (isOpen) => {
        const left = [...(await readAll(UNSENT))].filter(([tab]) => !isOpen(tab));
        const later = new Map();
        for (const [tab, unsent] of left)
          if (tab !== before && unsent.user === user) later.set(tab, use(withSecret(unsent)));
        // What this tab kept may be another user's.
        await (latest === null ? forget(UNSENT + id) : save());
        for (const [tab] of left) {
          const drafts = later.get(tab) ?? [];
          await (drafts.length > 0 ? write(UNSENT + tab, { user, outbox: [], drafts }) : forget(UNSENT + tab));
        }
      });
    },

    /** The session ends. */
    clear() {
      clearTimeout(timer);
      latest = null;
    },
  };
}
