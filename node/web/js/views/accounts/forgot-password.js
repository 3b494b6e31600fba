// @ts-check
// "Forgot your password?": sends a link by mail if the server can, and says who else can make one.

import { h } from '../../dom.js';
import { currentLanguage, t } from '../../i18n/index.js';
import { requestReset, signUpPolicy } from '../../sync/authentication.js';
import { openDialog } from '../shared/dialog.js';
import { form } from '../shared/form.js';
import { drawLate } from '../shared/late.js';
import { addressField } from './mail.js';
import { unlessRefused } from './secret-fields.js';

export function forgotButton() {
  const onclick = () => openDialog(t('forgot.title'), forgotView);
  return h('button', { type: 'button', class: 'quiet', data: { do: 'forgot' }, onclick }, t('forgot.title'));
}

function forgotView() {
  const byMail = h('div', { class: 'fields', 'aria-live': 'polite' });
  drawLate(byMail, async () =>
    (await signUpPolicy(null)).mail ? [mailForm(byMail), h('h3', {}, t('forgot.otherWays'))] : null,
  );
  return [byMail, h('p', {}, t('forgot.ask'))];
}

/** @param {HTMLElement} within */
function mailForm(within) {
  const address = addressField(t('forgot.addressHint'));
  address.input.autofocus = true;
  const action = async () => {
    const typed = address.read();
    if (typed === null) return;
    if ((await unlessRefused(requestReset({ address: typed, language: currentLanguage() }), {})) === null) return;
    const sent = h('p', { class: 'invited', tabindex: -1, data: { do: 'sent' } }, t('forgot.sent', { address: typed }));
    within.firstChild?.replaceWith(sent);
    sent.focus();
  };
  return form({ fields: [address.el], submit: t('forgot.send'), action });
}
