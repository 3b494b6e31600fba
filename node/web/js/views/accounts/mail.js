// @ts-check
// A part of the account dialog: the mail address to which the server sends a link if the password is forgotten.

import { currentLanguage, t } from '../../i18n/index.js';
import { signUpPolicy } from '../../sync/authentication.js';
import { confirmDialog, openDialog } from '../shared/dialog.js';
import { field, form, refuse } from '../shared/form.js';
import { passwordField, unlessRefused } from './secret-fields.js';
import { loadedSection, sectionButton } from './security-section.js';

/** @import { App, ResponseOf } from '../../types.js' */

/**
 * `read()` returns the address, or null if the text is none, which the field then shows.
 * @param {string} hint
 */
export function addressField(hint) {
  const props = { name: 'address', type: 'email', autocomplete: 'email', maxlength: 254, required: true };
  const { el, input } = field(t('mail.address'), props, hint);
  function read() {
    if (input.validity.valid) return input.value;
    refuse(input, t('mail.rule'));
    return null;
  }
  return { el, input, read };
}

/** @param {App} app */
export function mailSection(app) {
  /** The address that was shown last. A new password may remove it. */
  let shown = '';
  return loadedSection(app, 'mail', t('mail.title'), async (reload) => {
    /** @type {[ResponseOf<'sign_up_policy'>, ResponseOf<'mail'>]} */
    const [{ mail: sends }, { address, confirmed, pending }] = await Promise.all([
      signUpPolicy(null),
      app.call('mail'),
    ]);
    const ended = !address && shown;
    shown = address || shown;
    // An address from the time when the server sent mail can still be removed.
    if (!sends && !address) return null;
    const remove = () =>
      confirmDialog(t('mail.remove'), t('mail.removeText', { address }), t('mail.remove'), async () => {
        await app.call('remove_mail');
        shown = '';
        await reload();
      });
    const unconfirmed = pending ?? (confirmed ? null : address);
    const change = !address ? 'mail.add' : unconfirmed ? 'mail.again' : 'mail.change';
    const state = !sends ? 'mail.off' : !address ? 'mail.none' : confirmed ? 'mail.confirmed' : 'mail.waiting';
    return {
      text: ended
        ? t('mail.ended', { address: ended })
        : t(sends && pending && confirmed ? 'mail.pending' : state, { address, pending }),
      buttons: [
        sends && sectionButton('set-mail', t(change), () => addressDialog(app, unconfirmed ?? '', reload)),
        Boolean(address) && sectionButton('remove-mail', t('mail.remove'), remove, 'danger'),
      ],
    };
  });
}

/**
 * @param {App} app
 * @param {string} typed
 * @param {() => Promise<void>} reload
 */
function addressDialog(app, typed, reload) {
  const address = addressField(t('mail.addressHint'));
  const password = passwordField(t('account.oldPassword'), 'current');
  address.input.value = typed;
  const action = async () => {
    const wanted = address.read();
    if (wanted === null) return;
    const request = app.call('set_mail', {
      address: wanted,
      password: password.input.value,
      language: currentLanguage(),
    });
    if ((await unlessRefused(request, { password })) === null) return;
    await reload();
    close();
  };
  const close = openDialog(t('mail.title'), () =>
    form({ fields: [address.el, password.el], submit: t('mail.send'), action }),
  );
  address.input.focus();
}
