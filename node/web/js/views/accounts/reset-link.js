// @ts-check
// Makes a link with which somebody chooses a new password: for oneself, or as an admin for another user.

import { h } from '../../dom.js';
import { fullTime, t } from '../../i18n/index.js';
import { openDialog } from '../shared/dialog.js';
import { form } from '../shared/form.js';
import { secretContent } from '../shared/secret-dialog.js';

/** @import { App } from '../../types.js' */

/**
 * Asks first. Then the same dialog shows the link.
 * @param {Pick<App, 'call'>} app
 * @param {string | null} user Null for oneself.
 */
export function resetLinkDialog(app, user) {
  const action = async () => {
    const { link, expires_ms } = await app.call('create_reset_link', user === null ? {} : { user });
    const href = new URL(`./#reset/${link}`, location.href).href;
    const note = t(user === null ? 'reset.ownNote' : 'reset.note', { user, time: fullTime(expires_ms) });
    const use = h('a', { class: 'button', href, data: { do: 'use-link' } }, t('reset.useHere'));
    const [text, ...rest] = secretContent([[t('reset.link'), href]], note, close);
    const shown = h('div', { class: 'fields' }, text, user === null && use, rest);
    question.replaceWith(shown);
    (user === null ? use : shown.querySelector('input'))?.focus();
  };
  const question = form({
    fields: [h('p', {}, t(user === null ? 'reset.ownText' : 'reset.text', { user }))],
    beside: h('button', { type: 'button', onclick: () => close() }, t('action.cancel')),
    submit: t('reset.create'),
    action,
  });
  const close = openDialog(t('reset.link'), () => question);
}
