// @ts-check
// The buttons of a room's signals, and the signs that rise from them. The live chat of the element has them too, so they
// take nothing from the page.

import { h } from '../../dom.js';

/** @type {Record<string, string>} Other kinds are shown by their name. */
export const SIGNS = { heart: '❤️', like: '👍', clap: '👏', laugh: '😂', wow: '😮', sad: '😢', fire: '🔥', party: '🎉' };
/** For one push, which stands for half a second, and in all. */
const RISING_PER_PUSH_MAX = 5;
const RISING_MAX = 30;
const PUSH_MS = 500;
const RISE_MS = 1_600;

export const signOf = (/** @type {string} */ kind) => (Object.hasOwn(SIGNS, kind) ? SIGNS[kind] : kind);

/** @param {(kind: string) => void} onTap */
export function signalsView(onTap) {
  const el = h('div', { class: 'signals', role: 'group', hidden: true });
  /** @type {Map<string, { button: HTMLButtonElement, count: HTMLElement, own: number }>} `own` taps have risen already. */
  const shown = new Map();

  /** @param {string} kind */
  function add(kind) {
    const count = h('small', { 'aria-hidden': 'true' });
    const button = h('button', { type: 'button', data: { signal: kind }, onclick: tap }, signOf(kind), count);
    const signal = { button, count, own: 0 };
    function tap() {
      signal.own += 1;
      rise(kind, button, 0);
      onTap(kind);
    }
    shown.set(kind, signal);
    el.append(button);
  }

  /** @type {(kind: string, button: HTMLElement, delay: number) => void} */
  function rise(kind, button, delay) {
    if (document.hidden || matchMedia('(prefers-reduced-motion: reduce)').matches) return;
    if (el.querySelectorAll('.rising').length >= RISING_MAX) return;
    const sign = h('span', { class: 'rising', 'aria-hidden': 'true' }, signOf(kind));
    button.append(sign);
    const translate = ['0 -16px', `${Math.random() * 40 - 30}px ${-120 - Math.random() * 80}px`];
    const rising = sign.animate({ translate, opacity: [1, 0.9, 0] }, { duration: RISE_MS, delay, easing: 'ease-out' });
    rising.onfinish = () => sign.remove();
  }

  return {
    el,
    /** @type {(kinds: readonly string[], maySignal: boolean, label: string) => void} */
    update(kinds, maySignal, label) {
      if (kinds.join() !== [...shown.keys()].join()) {
        shown.clear();
        el.replaceChildren();
        for (const kind of kinds) add(kind);
      }
      el.hidden = kinds.length === 0;
      el.ariaLabel = label;
      for (const { button } of shown.values()) button.disabled = !maySignal;
    },
    /** Each button counts the taps since it appeared, which also shows them without motion. @param {Record<string, number>} taps */
    hear(taps) {
      for (const [kind, n] of Object.entries(taps)) {
        const signal = shown.get(kind);
        if (signal === undefined) continue;
        const total = Number(signal.count.dataset.total ?? 0) + n;
        signal.count.dataset.total = String(total);
        signal.count.textContent = total.toLocaleString('en', { notation: 'compact' });
        const others = Math.min(RISING_PER_PUSH_MAX, n - signal.own);
        signal.own = Math.max(0, signal.own - n);
        for (let at = 0; at < others; at++) rise(kind, signal.button, Math.random() * PUSH_MS);
      }
    },
  };
}
