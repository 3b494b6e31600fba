// @ts-check
// The fields for a password and for a code of the second factor, and the server's refusals of them.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { MadangError } from '../../sdk.js';
import { field, refuse } from '../shared/form.js';

/** @typedef {{ el: HTMLElement, input: HTMLInputElement }} Field */

/**
 * A password, with a button that shows it in clear.
 * @param {string} label
 * @param {'current' | 'new'} kind
 * @param {string} [name]
 * @returns {Field}
 */
export function passwordField(label, kind, name = 'password') {
  const props = { name, type: 'password', autocomplete: `${kind}-password`, required: true };
  // These matter while it is in clear: a spelling checker may send the text to its maker.
  const asTyped = { autocapitalize: 'none', autocorrect: 'off', spellcheck: 'false' };
  const { el, input } = field(label, { ...props, ...asTyped }, kind === 'new' ? t('auth.passwordHint') : null);
  const toggle = h('button', {
    type: 'button',
    class: 'quiet',
    'aria-controls': input.id,
    data: { do: 'show-password' },
    onclick: () => show(input.type === 'password'),
  });
  /** @param {boolean} isClear */
  function show(isClear) {
    input.type = isClear ? 'text' : 'password';
    toggle.textContent = t(isClear ? 'password.hide' : 'password.show');
    // Browsers offer to store a password only from a field of that type, and remember the text of any other.
    if (isClear) input.form?.addEventListener('submit', () => show(false), { once: true, capture: true });
  }
  show(false);
  el.classList.add('password-field');
  input.after(toggle);
  return { el, input };
}

/**
 * Tells a password manager whose password a form asks for.
 * @param {string} user
 */
export const accountName = (user) =>
  h('input', { hidden: true, readonly: true, autocomplete: 'username', value: user });

/**
 * A code. `read()` returns it without the space that apps show in it.
 * @param {'app' | 'either'} kind Whether a recovery code would do as well.
 * @returns {Field & { read(): string }}
 */
export function codeField(kind) {
  const props = { name: 'code', autocomplete: 'one-time-code', autocapitalize: 'none', spellcheck: 'false' };
  const { el, input } = field(
    t('factor.code'),
    { ...props, maxlength: 64, inputmode: kind === 'app' && 'numeric' },
    t(kind === 'app' ? 'factor.codeOfApp' : 'factor.codeHint'),
  );
  return { el, input, read: () => input.value.replace(/\s/g, '') };
}

/**
 * Resolves with the response, or with null if a field was refused, which then shows why. A hidden field for the code
 * appears when the server asks for one.
 * @template Response
 * @param {Promise<Response>} request
 * @param {{ password?: Field, code?: Field }} fields
 * @returns {Promise<Response | null>}
 */
export async function unlessRefused(request, { password, code }) {
  try {
    return await request;
  } catch (error) {
    if (!(error instanceof MadangError)) throw error;
    if (code && error.name === 'code_required' && code.el.hidden) {
      code.el.hidden = false;
      code.input.focus();
    } else if (code && ['code_required', 'wrong_code'].includes(error.name)) {
      code.el.hidden = false;
      refuse(code.input, t(error.name === 'wrong_code' ? whyWrong(code.input.value) : 'error.code_required'));
      code.input.select();
    } else if (password && error.name === 'unauthenticated') refuse(password.input, t('password.wrong'));
    else throw error;
    return null;
  }
}

/** The server takes the digits of any script. Recovery codes have 16 characters or more. @param {string} typed */
function whyWrong(typed) {
  const plain = typed.replace(/[^\p{L}\p{N}]/gu, '');
  return /^\p{N}{6}$|.{16}/u.test(plain) ? 'error.wrong_code' : 'factor.noCode';
}
