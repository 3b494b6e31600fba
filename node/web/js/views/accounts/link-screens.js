// @ts-check
// The screens that secret links open: choosing a password, and confirming a mail address.

import { deviceName } from '../../browser-storage.js';
import { h } from '../../dom.js';
import { errorText, t } from '../../i18n/index.js';
import { MadangError } from '../../sdk.js';
import { checkResetLink, confirmMail, resetPassword } from '../../sync/authentication.js';
import { field, form } from '../shared/form.js';
import { newPasswordIn } from './account-rules.js';
import { cardScreen } from './auth-frame.js';
import { forgotButton } from './forgot-password.js';
import { codeField, passwordField, unlessRefused } from './secret-fields.js';

/** @import { App, ResponseOf, View } from '../../types.js' */

/** @param {unknown} error */
const isOver = (error) => error instanceof MadangError && error.name === 'link_expired';

/**
 * @param {() => void} onclick
 * @param {'action.cancel' | 'auth.continue'} label
 */
const leaveButton = (onclick, label) => h('button', { type: 'button', data: { do: 'leave' }, onclick }, t(label));

/**
 * @param {Pick<App, 'setLanguage'>} app
 * @param {string} link
 * @param {{ leave(): void, start(session: { user: string, token: string }): void }} then
 * @returns {View}
 */
export function resetView(app, link, { leave, start }) {
  const { el, show } = cardScreen(app, t('reset.title'));

  /** @param {unknown} error */
  function fail(error) {
    const retry = h('button', { type: 'button', class: 'primary', onclick: check }, t('connection.retry'));
    show(
      h('p', { class: 'problem', role: 'alert' }, isOver(error) ? t('reset.over') : errorText(error)),
      isOver(error) ? forgotButton() : retry,
      leaveButton(leave, 'auth.continue'),
    );
  }

  /** @param {ResponseOf<'check_reset_link'>} account */
  function ask({ user, second_factor }) {
    // A password manager stores the password under this name.
    const name = field(t('auth.user'), { name: 'user', autocomplete: 'username', readonly: true, value: user });
    const password = passwordField(t('account.newPassword'), 'new');
    const code = codeField('either');
    code.el.hidden = !second_factor;
    const action = async () => {
      const secret = await newPasswordIn(password.input, { user });
      if (secret === null) return;
      const fields = { link, password: secret, device: deviceName(), ...(code.read() && { code: code.read() }) };
      try {
        const session = await unlessRefused(resetPassword(fields), { code });
        if (session !== null) start(session);
      } catch (error) {
        if (!isOver(error)) throw error;
        fail(error);
      }
    };
    const fields = [
      name.el,
      password.el,
      code.el,
      h('p', { class: 'hint' }, t('account.passwordNote'), ' ', t('history.stays')),
    ];
    show(form({ fields, submit: t('reset.submit'), action }), leaveButton(leave, 'action.cancel'));
  }

  const check = () => checkResetLink({ link }).then(ask, fail);
  void check();
  return { el };
}

/**
 * It waits for a click, because programs that scan mail open its links too.
 * @param {Pick<App, 'setLanguage'>} app
 * @param {string} link
 * @param {{ leave(): void }} then
 * @returns {View}
 */
export function confirmMailView(app, link, { leave }) {
  const { el, show } = cardScreen(app, t('mail.confirmTitle'));
  const action = async () => {
    try {
      await confirmMail({ link });
      show(h('p', { role: 'status' }, t('mail.done')), leaveButton(leave, 'auth.continue'));
    } catch (error) {
      if (!isOver(error)) throw error;
      show(h('p', { class: 'problem', role: 'alert' }, t('mail.over')), leaveButton(leave, 'auth.continue'));
    }
  };
  show(
    form({ fields: [h('p', {}, t('mail.confirmText'))], submit: t('mail.confirm'), action }),
    leaveButton(leave, 'action.cancel'),
  );
  return { el };
}
