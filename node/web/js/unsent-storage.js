// Stores the outbox and the drafts in the browser's tab, and their files (unsent-files.js). They outlive a reload, and any
// end of the session but a logout (session-end.js).

import { sendingTabs, tabPages, unsentStore } from './browser-storage.js';
import { claims, eraseUnclaimed } from './session-end.js';

/** Messages with status `sent` are in the log already. */
const waiting = (outbox) =>
  [...outbox]
    .map(([room, entries]) => [room, entries.filter((entry) => entry.status !== 'sent')])
    .filter(([, entries]) => entries.length > 0);

/** The ids of all files that are not sent yet. */
const filesIn = ({ outbox, drafts }) =>
  new Set([
    ...[...outbox.values()].flatMap((entries) => entries.filter((entry) => entry.file).map(({ cid }) => cid)),
    ...[...drafts.values()].flatMap(({ files = [] }) => files.map(({ id }) => id)),
  ]);

/** `backup` has a copy for other tabs (unsent-backup.js). `onRisk()`: messages wait that would end with this tab. */
export function createUnsentStorage(store, files, backup, onRisk) {
  let user = null;
  let seen = store.state;
  const inTab = { outbox: true, drafts: true };
  let isCopied = true;
  let hasWarned = false;
  let saves = 0;

  const unsentIn = ({ outbox, drafts }) => ({ user, outbox: waiting(outbox), drafts: [...drafts] });
  const isAtRisk = () =>
    waiting(seen.outbox).some(([, entries]) => !isCopied || (!seen.keepsFiles && entries.some(({ file }) => file)));

  async function copy() {
    const save = ++saves;
    const isSaved = Boolean(await backup.save());
    // A slow save may succeed after a newer one has failed.
    if (isSaved && save < saves) return;
    isCopied = isSaved;
    const warns = isAtRisk() && seen.connection.state !== 'online';
    if (warns && !hasWarned) onRisk();
    hasWarned = warns;
  }

  store.subscribe((state, { type }) => {
    const changed = ['outbox', 'drafts'].filter((what) => state[what] !== seen[what]);
    seen = state;
    if (user === null) return;
    if (changed.length > 0) {
      const unsent = unsentIn(state);
      for (const what of changed) inTab[what] = unsentStore(user, what).write(unsent[what]) !== false;
      files.keepOnly(filesIn(state));
      backup.change(unsent, { isInTab: inTab.outbox && inTab.drafts });
    }
    // The browser may have evicted the copy, so each try to connect writes it again.
    if (changed.includes('outbox') || type === 'connection_changed') void copy();
    // What a tab has left just now goes out before this.
    if (type === 'send_queued' && state.connection.state !== 'online') void backup.takeOver();
  });

  return {
    isAtRisk,
    /** Whether any tab has some. */
    hasMessages: () => waiting(seen.outbox).length + sendingTabs.read().length > 0,
    copy,
    /** Restores what this user left in the tab, and takes over from closed ones. */
    restore(newUser) {
      if (user === newUser) return void backup.takeOver();
      user = newUser;
      // The browser may restore a closed tab whose user has logged out elsewhere since.
      const isClaimed = claims();
      eraseUnclaimed((owner) => owner === newUser || isClaimed(owner));
      files.open(newUser);
      store.dispatch({
        type: 'unsent_restored',
        outbox: unsentStore(newUser, 'outbox').read(),
        drafts: unsentStore(newUser, 'drafts').read(),
      });
      void backup.takeOver({ opens: true });
    },
    /** The session ends, or gives way to another. Call it before the state is emptied. */
    async end({ isLogout }) {
      const [left, { keepsFiles }] = [unsentIn(seen), seen];
      const waits = user !== null && !isLogout && left.outbox.length + left.drafts.length > 0;
      user = null;
      if (isLogout) {
        files.open(null);
        tabPages.forget();
      }
      const isStored = await backup.end(waits ? left : null);
      if (!waits || !isStored || !keepsFiles || user !== null) return;
      // Otherwise this tab would bring back what another one has sent or discarded by then.
      for (const what of ['outbox', 'drafts']) unsentStore(left.user, what).write([]);
      files.open(null);
    },
  };
}
