// @ts-check
// The user's second factor: its part of the account dialog, and the screen where the server demands one.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { factorCall } from '../../sync/authentication.js';
import { openDialog } from '../shared/dialog.js';
import { form } from '../shared/form.js';
import { cardScreen } from './auth-frame.js';
import { factorSetup, recoveryCodes } from './factor-setup.js';
import { codeField, passwordField, unlessRefused } from './secret-fields.js';
import { loadedSection, sectionButton } from './security-section.js';

/** @import { App, View } from '../../types.js' */
/** @typedef {() => Promise<void>} Reload */

/** @param {App} app */
export const factorSection = (app) =>
  loadedSection(app, 'second-factor', t('factor.title'), async (reload) => {
    const { enabled, required, available, recovery_codes_left: n } = await app.call('second_factor');
    if (!enabled && !available) return null;
    // One name for both, so that the focus returns to the button that takes the place of the other.
    const setUp = sectionButton('second-factor', t('factor.setUp'), () => setupDialog(app, reload));
    const renew = sectionButton('second-factor', t('factor.renew'), () => renewDialog(app, reload));
    const end = sectionButton('end-factor', t('factor.turnOff'), () => endDialog(app, reload), 'danger');
    if (!enabled) return { text: t('factor.off'), buttons: [setUp] };
    const text = [t('factor.on', { n }), required && t('factor.required')].filter(Boolean).join(' ');
    return { text, buttons: [renew, end] };
  });

/**
 * Shows the codes in the place of `step`.
 * @param {HTMLElement} step
 * @param {string[]} codes
 * @param {() => void} done
 */
function showCodes(step, codes, done) {
  const shown = recoveryCodes(codes, done);
  step.replaceWith(shown);
  shown.focus();
}

/**
 * @param {App} app
 * @param {Reload} reload
 */
function setupDialog(app, reload) {
  const steps = factorSetup(app.call, (codes) => {
    showCodes(steps, codes, close);
    void reload();
  });
  const close = openDialog(t('factor.title'), () => steps);
  steps.querySelector('input')?.focus();
}

/**
 * Opens a dialog that asks for the password and a code.
 * @template Response
 * @param {'renew' | 'turnOff'} what
 * @param {(proof: { password: string, code: string }) => Promise<Response>} request
 * @param {(response: Response, step: HTMLElement, close: () => void) => Promise<void>} then
 */
function proofDialog(what, request, then) {
  const password = passwordField(t('account.oldPassword'), 'current');
  const code = codeField('either');
  const action = async () => {
    const proof = { password: password.input.value, code: code.read() };
    const response = await unlessRefused(request(proof), { password, code });
    if (response !== null) await then(response, step, close);
  };
  const fields = [h('p', {}, t(`factor.${what}Text`)), password.el, code.el];
  const step = form({ fields, submit: t(`factor.${what}`), danger: what === 'turnOff', action });
  const close = openDialog(t('factor.title'), () => step);
  password.input.focus();
}

/** @type {(app: App, reload: Reload) => void} */
const renewDialog = (app, reload) =>
  proofDialog(
    'renew',
    (proof) => app.call('renew_recovery_codes', proof),
    ({ recovery_codes }, step, close) => {
      showCodes(step, recovery_codes, close);
      return reload();
    },
  );

/** @type {(app: App, reload: Reload) => void} */
const endDialog = (app, reload) =>
  proofDialog(
    'turnOff',
    (proof) => app.call('end_second_factor', proof),
    (_, _step, close) => reload().then(close),
  );

/**
 * For a session that can do nothing else. `done()` is called when it is worth connecting again.
 * @param {Pick<App, 'setLanguage' | 'logOut'>} app
 * @param {string} token
 * @param {() => void} done
 * @returns {View & { close(): void }}
 */
export function factorDemandView(app, token, done) {
  const { el, show } = cardScreen(app, t('factor.title'));
  const call = factorCall(token);
  const watching = new AbortController();
  const steps = factorSetup(call, (codes) => {
    watching.abort();
    // Another language would draw the screen anew, without the codes.
    el.querySelector('.language-switch')?.remove();
    show(recoveryCodes(codes, done));
  });
  /** The factor may have been set up in another tab, or the demand or the session may have ended. */
  const look = async () => {
    const isOver = await call('second_factor').then(
      ({ enabled, required }) => enabled || !required,
      (error) => error.name === 'unauthenticated',
    );
    if (isOver && !watching.signal.aborted) done();
  };
  addEventListener('focus', look, { signal: watching.signal });
  show(h('p', {}, t('factor.demanded')), steps, sectionButton('log-out', t('account.logOut'), app.logOut));
  return { el, close: () => watching.abort() };
}
