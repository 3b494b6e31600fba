// @ts-check
// A part of the account dialog that says how something stands on the server, with buttons that change it.

import { h } from '../../dom.js';
import { errorText } from '../../i18n/index.js';
import { MadangError } from '../../sdk.js';

/** @import { Child } from '../../types.js' */

/**
 * It is hidden while `load` resolves with null, and on a node that does not have its operations yet. The event `reload`
 * loads it again.
 * @param {string} name
 * @param {string} title
 * @param {(reload: () => Promise<void>) => Promise<{ text: string, buttons: Child[] } | null>} load
 */
export function loadedSection(name, title, load) {
  const heading = h('h3', {}, title);
  const state = h('p', { role: 'status' });
  const buttons = h('div', { class: 'staff-links' });
  const el = h('section', { class: 'security', hidden: true, data: { section: name } }, heading, state, buttons);
  async function reload() {
    const shown = await load(reload).catch((error) =>
      isUnknown(error) ? null : { text: errorText(error), buttons: [] },
    );
    el.hidden = shown === null;
    state.textContent = shown?.text ?? '';
    buttons.replaceChildren(...(shown?.buttons ?? []).flatMap((button) => button || []));
  }
  el.addEventListener('reload', reload);
  void reload();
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
