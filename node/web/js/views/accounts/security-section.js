// @ts-check
// A part of the account dialog that says how something stands on the server, with buttons that change it.

import { h } from '../../dom.js';
import { MadangError } from '../../sdk.js';
import { drawLate } from '../shared/late.js';

/** @import { App, Child } from '../../types.js' */

/**
 * It is hidden while `load` resolves with null, and on a node that does not have its operations yet.
 * @param {App} app
 * @param {string} name
 * @param {string} title
 * @param {(reload: () => Promise<void>) => Promise<{ text: string, buttons: Child[] } | null>} load
 */
export function loadedSection(app, name, title, load) {
  const el = h('section', { class: 'security', hidden: true, 'aria-live': 'polite', data: { section: name } });
  drawLate(
    el,
    async (again) => {
      const shown = await load(again).catch((error) => (isUnknown(error) ? null : Promise.reject(error)));
      return shown && [h('h3', {}, title), h('p', {}, shown.text), h('div', { class: 'staff-links' }, shown.buttons)];
    },
    app,
  );
  return el;
}

/** @param {unknown} error */
const isUnknown = (error) => error instanceof MadangError && !error.temporary;

/**
 * @param {string} name
 * @param {string} label
 * @param {() => unknown} onclick
 * @param {'danger' | null} [kind]
 */
export const sectionButton = (name, label, onclick, kind = null) =>
  h('button', { type: 'button', class: kind, data: { do: name }, onclick }, label);
