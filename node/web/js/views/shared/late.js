// @ts-check
// The one way to draw what a dialog or the staff page loads by itself. It moves nothing that can be pressed: what
// follows an element with `data-loading` is not shown yet (style/controls.css).

import { h } from '../../dom.js';
import { errorText, t } from '../../i18n/index.js';

/** @import { Child } from '../../types.js' */

/**
 * Fills `el` with what `load` resolves with, or with its error, and hides it if that is null. Returns the function that
 * does so again. `load` gets it too.
 * @param {HTMLElement} el
 * @param {(reload: () => Promise<void>) => Promise<Child[] | null>} load
 */
export function drawLate(el, load) {
  let loads = 0;
  async function reload() {
    const own = ++loads;
    const parts = await load(reload).catch((error) => [h('p', { class: 'problem', role: 'alert' }, errorText(error))]);
    // A button that is replaced between press and release gets no click.
    while (el.querySelector(':is(button, a, label):active')) await new Promise(requestAnimationFrame);
    if (own !== loads) return;
    const hadFocus = el.contains(document.activeElement);
    el.replaceChildren(...(parts ?? []).flatMap((part) => part || []));
    el.hidden = parts === null;
    el.removeAttribute('data-loading');
    /** @type {HTMLElement | null} */
    const first = el.querySelector(hadFocus ? 'button' : '[autofocus]');
    first?.focus({ preventScroll: true });
  }
  el.toggleAttribute('data-loading', true);
  el.append(h('p', { class: 'hint', role: 'status' }, t('room.loading')));
  void reload();
  return reload;
}
