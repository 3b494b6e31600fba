// @ts-check
// What the views about devices and trust share.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { v } from '../../vdom.js';
import { openDialog } from '../shared/dialog.js';
import { drawList, whileShown } from '../shared/live-list.js';

/** @import { ComponentChildren, VNode } from '../../preact.js' */
/** @import { App, State } from '../../types.js' */

/** @param {State} state All that these views show of it. */
export const trustInputs = ({ secrets, secretLinks, ownSessions, linkedKeys, names, me }) => [
  secrets,
  secretLinks,
  ownSessions,
  linkedKeys,
  names,
  me,
];

/** @type {(state: State, key: string | null) => string} The name of the session that has this key. */
export function deviceName({ ownSessions }, key) {
  const session = ownSessions.find(({ secret_key }) => secret_key === key);
  return session ? session.device || t('account.unknownDevice') : t('trust.unknownDevice');
}

/** @type {(...buttons: ComponentChildren[]) => VNode} */
export const actions = (...buttons) => v('div', { key: 'actions', class: 'actions' }, buttons);

/** @type {(name: string, text: string, ...buttons: ComponentChildren[]) => VNode} A line that asks for a decision. */
export const trustNote = (name, text, ...buttons) =>
  v('div', { key: name, class: 'secret-note changed', 'data-note': name }, v('span', {}, text), v('div', {}, buttons));

/**
 * Opens a dialog that follows the state, and returns its element.
 * @param {App} app
 * @param {string} title
 * @param {(state: State, close: () => void) => ComponentChildren} content
 */
export function liveDialog(app, title, content) {
  // It may scroll, and have nothing else that takes the focus.
  const el = h('div', { class: 'safety', tabindex: 0, role: 'group', 'aria-label': title });
  const close = openDialog(title, () => el);
  whileShown(app, el, trustInputs, (state) => drawList(content(state, close), el));
  return el.closest('dialog');
}
