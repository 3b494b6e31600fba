// @ts-check
// The server wants a fresh proof before it gives or takes a way into an account. The page asks for it here alone.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { MadangError } from '../../sdk.js';
import { openDialog } from '../shared/dialog.js';
import { form } from '../shared/form.js';
import { providerProof } from './provider-proof.js';
import { accountName, codeField, passwordField, unlessRefused } from './secret-fields.js';

/** @import { Call } from '../../types.js' */

/** @param {unknown} error */
export const needsProof = (error) => error instanceof MadangError && error.name === 'reauthentication_required';

/**
 * Returns `call` so that it asks for the proof when the server does, and then repeats the operation once. If the user
 * gives none, it rejects with the server's refusal.
 * @param {Call} call
 * @param {() => string} tokenOf Returns the token of the session.
 * @returns {Call}
 */
export const withFreshProof =
  (call, tokenOf) =>
  async (operation, ...fields) => {
    try {
      return await call(operation, ...fields);
    } catch (error) {
      if (!needsProof(error) || !(await askForProof(call, tokenOf()))) throw error;
      return call(operation, ...fields);
    }
  };

/**
 * Resolves with whether the user has given it. If the session ends meanwhile, it never resolves.
 * @param {Call} call
 * @param {string} token
 * @returns {Promise<boolean>}
 */
async function askForProof(call, token) {
  const [me, factor, { provider }] = await Promise.all([call('me'), call('second_factor'), call('sign_up_policy', {})]);
  return new Promise((resolve) => {
    const open = new AbortController();
    let isProved = false;
    const proved = () => {
      isProved = true;
      close();
    };
    const content = me.without_password
      ? providerProof(provider, token, proved, open.signal)
      : passwordProof(call, { user: me.user, hasFactor: factor.enabled }, proved, () => close());
    const close = openDialog(t('proof.title'), () => content);
    content.querySelector('input')?.focus();
    content.closest('dialog')?.addEventListener('close', () => {
      open.abort();
      resolve(isProved);
    });
  });
}

/**
 * @param {Call} call
 * @param {{ user: string, hasFactor: boolean }} account
 * @param {() => void} proved
 * @param {() => void} cancel
 * @returns {HTMLElement}
 */
function passwordProof(call, { user, hasFactor }, proved, cancel) {
  const password = passwordField(t('proof.password', { user }), 'current');
  const code = codeField('either');
  code.el.hidden = !hasFactor;
  const action = async () => {
    const proof = { password: password.input.value, ...(code.read() && { code: code.read() }) };
    if ((await unlessRefused(call('reauthenticate', proof), { password, code })) !== null) proved();
  };
  return form({
    fields: [h('p', {}, t('proof.text')), password.el, code.el, accountName(user)],
    beside: h('button', { type: 'button', onclick: cancel }, t('action.cancel')),
    submit: t('auth.continue'),
    action,
  });
}
