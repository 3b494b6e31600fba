// @ts-check
// The steps that set up a second factor: the password, the app and its first code, and the recovery codes.

import { copyText } from '../../clipboard.js';
import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { saveFile } from '../../save-file.js';
import { form } from '../shared/form.js';
import { secretField } from '../shared/secret-dialog.js';
import { toast } from '../shared/toast.js';
import { codeField, passwordField, unlessRefused } from './secret-fields.js';
import { sectionButton } from './security-section.js';

/** @import { Call, ResponseOf } from '../../types.js' */

const SVG = 'http://www.w3.org/2000/svg';
/** Scanners need this many light modules around a QR code (ISO/IEC 18004). */
const QUIET_ZONE = 4;

/**
 * `confirmed(codes)` is called once the factor is in force.
 * @param {Call} call
 * @param {(codes: string[]) => void} confirmed
 * @returns {HTMLElement}
 */
export function factorSetup(call, confirmed) {
  const password = passwordField(t('account.oldPassword'), 'current');
  const action = async () => {
    const begun = await unlessRefused(call('begin_second_factor', { password: password.input.value }), { password });
    if (begun === null) return;
    const step = appStep(call, begun, confirmed);
    el.replaceChildren(step);
    step.focus();
  };
  const fields = [h('p', {}, t('factor.needs'), ' ', t('history.stays')), password.el];
  const el = h('div', {}, form({ fields, submit: t('auth.continue'), action }));
  return el;
}

/**
 * @param {Call} call
 * @param {ResponseOf<'begin_second_factor'>} begun
 * @param {(codes: string[]) => void} confirmed
 */
function appStep(call, { secret, uri, qr }, confirmed) {
  const code = codeField('app');
  const action = async () => {
    const response = await unlessRefused(call('confirm_second_factor', { code: code.read() }), { code });
    if (response !== null) confirmed(response.recovery_codes);
  };
  return h(
    'div',
    { class: 'fields step', tabindex: -1 },
    h('p', {}, t('factor.scan')),
    qrCode(qr),
    h('a', { class: 'button on-touch', href: uri }, t('factor.openApp')),
    secretField(t('factor.secret'), secret, { wraps: true }),
    form({ fields: [code.el], submit: t('factor.turnOn'), action }),
  );
}

/** @param {readonly string[]} rows A `1` is a dark module. */
function qrCode(rows) {
  const size = rows.length + 2 * QUIET_ZONE;
  const svg = document.createElementNS(SVG, 'svg');
  const path = document.createElementNS(SVG, 'path');
  const runs = rows.flatMap((row, y) =>
    [...row.matchAll(/1+/g)].map(({ 0: run, index }) => `M${index} ${y}h${run.length}v1H${index}z`),
  );
  svg.setAttribute('viewBox', `${-QUIET_ZONE} ${-QUIET_ZONE} ${size} ${size}`);
  svg.setAttribute('aria-hidden', 'true');
  path.setAttribute('d', runs.join(''));
  svg.append(path);
  return h('div', { class: 'qr', role: 'img', 'aria-label': t('factor.qr') }, svg);
}

/**
 * The recovery codes, which the server shows only once.
 * @param {readonly string[]} codes
 * @param {() => void} done
 */
export function recoveryCodes(codes, done) {
  const text = `${codes.join('\n')}\n`;
  const copy = async () => toast(t((await copyText(text)) ? 'secret.copied' : 'secret.notCopied'));
  const save = () => saveFile(new Blob([text], { type: 'text/plain' }), `recovery-codes-${location.hostname}.txt`);
  return h(
    'div',
    { class: 'fields step', tabindex: -1 },
    h('p', {}, t('factor.keepCodes')),
    h(
      'ul',
      { class: 'recovery-codes', 'aria-label': t('factor.codes') },
      codes.map((code) => h('li', {}, code)),
    ),
    h(
      'div',
      { class: 'staff-links' },
      sectionButton('copy-codes', t('links.copy'), copy),
      sectionButton('save-codes', t('factor.save'), save),
    ),
    h(
      'div',
      { class: 'actions' },
      h('button', { type: 'button', class: 'primary', data: { do: 'codes-kept' }, onclick: done }, t('factor.kept')),
    ),
  );
}
