// @ts-check
// Replacing the person key, for a user who has lost a device or has none that could link this one.

import { t } from '../../i18n/index.js';
import { loadSessions, startOver } from '../../sync/secret-trust.js';
import { keepOrEraseDialog } from '../accounts/log-out.js';
import { confirmDialog } from '../shared/dialog.js';

/** @import { App } from '../../types.js' */

/** @type {(app: App, done?: () => unknown) => Promise<void>} It asks about other devices only if there are any. */
export async function startOverDialog(app, done) {
  const action = async (/** @type {boolean} */ wipe) => {
    await startOver(app, { wipe });
    await done?.();
  };
  const texts = { text: t('trust.lostText'), keep: t('trust.keepAll'), erase: t('trust.eraseAll') };
  if ((await loadSessions(app)).length > 1) keepOrEraseDialog(t('trust.startOver'), texts, action);
  else confirmDialog(t('trust.noOther'), texts.text, t('trust.begin'), () => action(false));
}
