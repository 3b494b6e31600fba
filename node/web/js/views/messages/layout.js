// @ts-check
// Whether messages stand in bubbles or flat below each other. The person's choice holds, or on a desktop the admin's.

import { layoutChoice, teamMemory } from '../../browser-storage.js';
import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { render, v } from '../../vdom.js';
import { PHONE } from '../shared/screen.js';

export const isFlat = () => (layoutChoice.read() || (!PHONE.matches && teamMemory.read().layout)) === 'flat';

/** Tells when the layout may have changed, also in another tab. Returns what ends that. @param {() => void} listener */
export function onLayout(listener) {
  const until = new AbortController();
  for (const type of ['layout-chosen', 'storage', 'resize']) addEventListener(type, listener, { signal: until.signal });
  return () => until.abort();
}

export function layoutSection() {
  const el = h('div', { class: 'layout-switch', role: 'group', 'aria-label': t('layout.title') });
  const button = (/** @type {'' | 'bubbles' | 'flat'} */ name) => {
    const onclick = () => {
      layoutChoice.write(name);
      dispatchEvent(new Event('layout-chosen'));
      draw();
    };
    const props = { type: 'button', 'aria-pressed': name === layoutChoice.read(), onclick };
    return v('button', props, t(`layout.${name || 'default'}`));
  };
  const draw = () => render([button(''), button('bubbles'), button('flat')], el);
  draw();
  return h('section', {}, h('h3', {}, t('layout.title')), el);
}
