// @ts-check
// Changing one's password: the part of the account dialog, and the screen for a password that was handed out.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { form, refuse } from '../shared/form.js';
import { toast } from '../shared/toast.js';
import { newPasswordIn } from './account-rules.js';
import { cardScreen } from './auth-frame.js';
import { forgotButton } from './forgot-password.js';
import { accountName, passwordField, unlessRefused } from './secret-fields.js';
import { sectionButton } from './security-section.js';

/** @import { Profile } from '../../sdk.js' */
/** @import { App, Call, View } from '../../types.js' */

/**
 * @param {Call} call
 * @param {Profile | null} me
 * @param {() => void} [done]
 */
function passwordForm(call, me, done) {
  const label = t(me?.must_change_password ? 'password.given' : 'account.oldPassword');
  const old = passwordField(label, 'current', 'old_password');
  const wanted = passwordField(t('account.newPassword'), 'new', 'new_password');
  return form({
    fields: [
      old.el,
      wanted.el,
      h('p', { class: 'hint' }, t('account.passwordNote'), ' ', t('history.stays')),
      me && accountName(me.user),
    ],
    submit: t('account.changePassword'),
    action: async (el) => {
      const [old_password, new_password] = [old.input.value, await newPasswordIn(wanted.input, me ?? {})];
      if (new_password === null) return;
      if (new_password === old_password) return refuse(wanted.input, t('password.same'));
      const request = call('change_password', { old_password, new_password });
      if ((await unlessRefused(request, { password: old })) === null) return;
      el.reset();
      done?.();
      toast(t('account.passwordChanged'));
    },
  });
}

/** @param {App} app */
export const passwordSection = (app) =>
  h(
    'section',
    {},
    h('details', {}, h('summary', {}, t('account.password')), passwordForm(app.call, app.store.state.me)),
    h('div', {}, forgotButton()),
  );

/**
 * `done()` is called once the user has chosen a password, here or in another tab.
 * @param {Pick<App, 'setLanguage' | 'logOut' | 'call'>} app
 * @param {Profile} me
 * @param {() => void} done
 * @returns {View & { close(): void }}
 */
export function passwordDemandView(app, me, done) {
  const { el, show } = cardScreen(app, t('reset.title'));
  const look = async () => {
    const now = await app.call('me').catch(() => me);
    if (!now.must_change_password && el.isConnected) done();
  };
  addEventListener('focus', look);
  show(
    h('p', {}, t('password.demanded')),
    passwordForm(app.call, me, done),
    sectionButton('log-out', t('account.logOut'), app.logOut),
  );
  return { el, close: () => removeEventListener('focus', look) };
}
