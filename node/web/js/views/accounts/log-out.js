// @ts-check
// Ending a session, this one or another. Secret chats stay on its device unless the user chooses otherwise.

import { isSharedComputer } from '../../database.js';
import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { countSecrets, eraseSecrets } from '../../secret-storage.js';
import { waitsToBeAsked } from '../../sync/secret-device.js';
import { saveHistoryButton } from '../secret/history-file.js';
import { confirmDialog, openDialog } from '../shared/dialog.js';
import { actionButton, choice, form } from '../shared/form.js';
import { toast } from '../shared/toast.js';

/** @import { App, Child } from '../../types.js' */

/** @param {App} app */
const hasSecretRoom = ({ store }) => [...store.state.rooms.values()].some(({ secret }) => secret);

/** @param {App} app Whether this browser has been in a secret chat of its user. */
async function hasHistory({ store }) {
  const counts = await Promise.all(['secret', 'kept'].map((kind) => countSecrets(`${store.state.me?.user}/${kind}/`)));
  return counts.some(Boolean);
}

/**
 * Asks whether secret chats stay on a device.
 * @param {string} title It is also the button's label.
 * @param {{ text: Child, keep: string, erase: string, beside?: Child }} parts
 * @param {(erases: boolean) => unknown} action
 */
export function keepOrEraseDialog(title, { text, keep, erase, beside }, action) {
  let chosen = 'keep';
  const choices = [
    ['keep', t('history.keep'), keep],
    ['erase', t('history.erase'), erase],
  ];
  const choose = (/** @type {string} */ value) => {
    chosen = value;
  };
  openDialog(title, (/** @type {() => void} */ close) =>
    form({
      fields: [text && h('p', {}, text), choice(t('history.title'), 'history', choices, choose)],
      submit: title,
      danger: true,
      beside,
      action: async () => {
        await action(chosen === 'erase');
        close();
      },
    }),
  );
}

/** @param {App} app */
export async function askToLogOut(app) {
  const user = app.store.state.me?.user ?? '';
  const isKept = await hasHistory(app);
  const [title, beside] = [t('account.logOut'), saveHistoryButton(app)];
  const text = app.hasUnsent() && t('unsent.logOut');
  /** @param {boolean} erases */
  async function logOut(erases) {
    app.logOut();
    if (erases && !(await eraseSecrets(user))) toast(t('history.notErased'));
  }
  const hasSecrets = hasSecretRoom(app) && !waitsToBeAsked(app.store.state);
  if (isSharedComputer() && hasSecrets) {
    const fields = [text && h('p', {}, text), h('p', {}, t('history.shared'))];
    openDialog(title, () => form({ fields, submit: title, danger: true, beside, action: app.logOut }));
  } else if (isKept || hasSecrets)
    keepOrEraseDialog(title, { text, keep: t('history.keepHere'), erase: t('history.eraseHere'), beside }, logOut);
  else if (text) confirmDialog(t('unsent.title'), text, title, app.logOut);
  // Even without any history the browser may have the person key, which the user's first secret chat will need.
  else app.logOut();
}

/**
 * Ends another session of the user.
 * @param {App} app
 * @param {string} session
 * @param {() => unknown} done
 * @param {string} [key] Of its device for secret chats, if it is one.
 */
export function revokeButton(app, session, done, key) {
  /** @param {boolean} wipe */
  async function revoke(wipe) {
    await app.call('revoke', { session, ...(wipe && { wipe }) });
    await done();
  }
  async function ask() {
    // That device may have chats that the user has left.
    if (key === undefined && !hasSecretRoom(app)) return revoke(false);
    const texts = {
      text: hasSecretRoom(app) && t('trust.ifLost'),
      keep: t('history.keepThere'),
      erase: t('history.eraseThere'),
    };
    keepOrEraseDialog(t('account.revoke'), texts, revoke);
  }
  return actionButton(t('account.revoke'), ask, { class: 'danger', data: { do: 'revoke' } }, toast);
}
