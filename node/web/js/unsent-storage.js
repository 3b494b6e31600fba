// Stores the outbox and the drafts in the browser's tab, and their files (unsent-files.js). They outlive a reload and end
// with the session, unless a newer login has displaced it: then they wait for the same user.

import { displacedUser, forgetUnsent, unsentStore } from './browser-storage.js';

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

/** A duplicated tab has the same drafts. */
const isSame = (one, other) => JSON.stringify(one) === JSON.stringify(other);

/** `backup` has a copy for other tabs (unsent-backup.js). */
export function createUnsentStorage(store, files = NO_FILES, backup = NO_BACKUP) {
  let user = null;
  let { outbox, drafts } = store.state;

  store.subscribe((state) => {
    if (user !== null && state.outbox !== outbox) unsentStore(user, 'outbox').write(waiting(state.outbox));
    if (user !== null && state.drafts !== drafts) unsentStore(user, 'drafts').write([...state.drafts]);
    if (user !== null && (state.outbox !== outbox || state.drafts !== drafts)) files.keepOnly(filesIn(state));
    if (user !== null && (state.outbox !== outbox || state.drafts !== drafts))
      backup.change(user, { outbox: waiting(state.outbox), drafts: [...state.drafts] });
    ({ outbox, drafts } = state);
  });

  return {
    /** Restores what this user left in the tab. */
    restore(newUser) {
      if (user === newUser) return;
      user = newUser;
      displacedUser.write(null);
      forgetUnsent({ but: newUser });
      void files.open(newUser);
      store.dispatch({
        type: 'unsent_restored',
        outbox: unsentStore(newUser, 'outbox').read(),
        drafts: unsentStore(newUser, 'drafts').read(),
      });
      void backup.takeOver(newUser, (unsent) => {
        const own = store.state.drafts;
        store.dispatch({ type: 'unsent_found', ...unsent });
        return unsent.drafts.filter(([key, draft]) => own.has(key) && !isSame(own.get(key), draft));
      });
    },
    /** Deletes it for the next user of the browser, but for that of a displaced user. */
    clear() {
      const but = displacedUser.read();
      user = null;
      forgetUnsent({ but });
      backup.clear();
      if (but === null) void files.clear();
    },
  };
}

function ignore() {}

/** For tests of the texts alone. */
const NO_BACKUP = { change: ignore, takeOver: ignore, clear: ignore };
const NO_FILES = { open: ignore, keepOnly: ignore, clear: ignore };
