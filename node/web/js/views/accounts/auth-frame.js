// @ts-check
// The frame of the screens that come before the chat.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { teamLogo, teamName } from '../../team.js';
import { languageSwitch } from '../shared/language-switch.js';

/** @import { App, Child } from '../../types.js' */

export const authBrand = () =>
  h('div', { class: 'auth-brand' }, teamLogo(), teamName('h1'), h('p', {}, t('app.tagline')));

/**
 * A screen with one card. `show` replaces what stands below its title, and moves the focus there.
 * @param {Pick<App, 'setLanguage'>} app
 * @param {string} title
 */
export function cardScreen(app, title) {
  const heading = h('h2', { tabindex: -1 }, title);
  const body = h('div', { class: 'fields' }, h('p', { class: 'hint', role: 'status' }, t('room.loading')));
  const card = h('div', { class: 'auth-card' }, heading, body);
  /** @param {...Child} children */
  function show(...children) {
    body.replaceChildren(...children.flatMap((child) => child || []));
    // The card may not be part of the page yet.
    queueMicrotask(() => (firstField() ?? heading).focus());
  }
  const firstField = () => [...body.querySelectorAll('input')].find((input) => !input.readOnly);
  return { el: h('main', { class: 'auth with-link' }, authBrand(), card, languageSwitch(app)), show };
}
