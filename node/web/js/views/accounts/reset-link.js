// @ts-check
// An admin makes a link with which a user chooses a new password.

import { h } from '../../dom.js';
import { fullTime, t } from '../../i18n/index.js';
import { openDialog } from '../shared/dialog.js';
import { form } from '../shared/form.js';
import { secretContent } from '../shared/secret-dialog.js';

/** @import { App } from '../../types.js' */

/**
 * Asks first. Then the same dialog shows the link.
 * @param {Pick<App, 'call'>} app
 * @param {string} user
 */
export function resetLinkDialog(app, user) {
  const action = async () => {
    const { link, expires_ms } = await app.call('create_reset_link', { user });
    const href = new URL(`./#reset/${link}`, location.href).href;
    const note = t('reset.note', { user, time: fullTime(expires_ms) });
    const shown = h('div', { class: 'fields' }, secretContent([[t('reset.link'), href]], note, close));
    question.replaceWith(shown);
    shown.querySelector('input')?.focus();
  };
  const question = form({
    fields: [h('p', {}, t('reset.text', { user }))],
    beside: h('button', { type: 'button', onclick: () => close() }, t('action.cancel')),
    submit: t('reset.create'),
    action,
  });
  const close = openDialog(t('reset.link'), () => question);
}
