// @ts-check
// The one way to draw what a dialog or the staff page loads by itself. It moves nothing that can be pressed: what
// follows an element with `data-loading` is not shown yet (style/controls.css).

import { h } from '../../dom.js';
import { errorText, t } from '../../i18n/index.js';
import { follow } from './follow.js';

/** @import { App, Child } from '../../types.js' */
/** @import { Rules } from './follow.js' */

/**
 * Fills `el` with what `load` resolves with, or with its error, and hides it if that is null. Returns the function that
 * does so again. `load` gets it too. With `app` it follows its data, which a form must not: it would lose what is typed.
 * @param {HTMLElement} el
 * @param {(reload: () => Promise<void>) => Promise<Child[] | null>} load
 * @param {Pick<App, 'store'>} [app]
 * @param {Rules} [rules]
 */
export function drawLate(el, load, app, rules = {}) {
  let loads = 0;
  /** @type {Node | null} */
  let drawn = null;

  /** @type {(parts: Child[] | null, own?: number) => Promise<void>} */
  async function draw(parts, own = loads) {
    // A button that is replaced between press and release gets no click.
    while (el.querySelector(':is(button, a, label):active')) await new Promise(requestAnimationFrame);
    const next = h('div', { hidden: parts === null }, parts ?? []);
    // What has not changed keeps its elements, and so the selection and the place of a screen reader.
    if (own !== loads || next.isEqualNode(drawn)) return;
    drawn = next.cloneNode(true);
    const focused = el.contains(document.activeElement) ? document.activeElement : null;
    el.replaceChildren(...next.childNodes);
    el.hidden = parts === null;
    el.removeAttribute('data-loading');
    /** @type {HTMLElement | null} */
    const heir = focused
      ? (el.querySelector(selectorOf(focused)) ?? el.querySelector('button'))
      : el.querySelector('[autofocus]');
    heir?.focus({ preventScroll: true });
  }

  async function read() {
    const own = ++loads;
    await draw(await load(reload), own);
  }

  /** @param {unknown} error */
  const failed = (error) => draw([h('p', { class: 'problem', role: 'alert' }, errorText(error))]);
  /** @type {() => Promise<void>} */
  const reload = app ? follow(app, el, read, { ...rules, failed }) : () => read().catch(failed);
  el.toggleAttribute('data-loading', true);
  el.append(h('p', { class: 'hint', role: 'status' }, t('room.loading')));
  void reload();
  return reload;
}

/** Finds a control again in the next drawing. @param {Element} control */
const selectorOf = (control) =>
  ['data-session', 'data-do', 'href']
    .flatMap((name) => {
      const value = control.closest(`[${name}]`)?.getAttribute(name);
      return value ? `[${name}="${CSS.escape(value)}"]` : [];
    })
    .join(' ') || 'button';
