// @ts-check
// Which part of the frame is on the screen. A frame cannot ask that, and an observer of its whole page is silent while a
// tall frame moves through a low window. So it observes strips.

import { h } from '../dom.js';

/** @import { Band } from './types.js' */

const STRIPS = 64;
/** A strip counts if so much of it shows. A frame may be a little wider than the screen. */
const SHOWN = 0.75;

/** @type {Band | null} */
export const NOTHING = { top: 0, bottom: 0 };

/** @param {(band: Band | null) => void} onChange Null is the whole frame. */
export function watchBand(onChange) {
  const strips = Array.from({ length: STRIPS }, () => h('div'));
  /** @type {Set<Element>} */
  const shown = new Set();

  function report() {
    const boxes = [...shown].map((strip) => strip.getBoundingClientRect());
    if (shown.size === 0 || shown.size === STRIPS) return onChange(shown.size === 0 ? NOTHING : null);
    onChange({ top: Math.min(...boxes.map(({ top }) => top)), bottom: Math.max(...boxes.map(({ bottom }) => bottom)) });
  }

  const observer = new IntersectionObserver(
    (entries) => {
      for (const { target, intersectionRatio, boundingClientRect } of entries)
        if (intersectionRatio >= SHOWN && boundingClientRect.height > 0) shown.add(target);
        else shown.delete(target);
      report();
    },
    { threshold: SHOWN },
  );
  document.body.append(h('div', { class: 'strips' }, strips));
  for (const strip of strips) observer.observe(strip);
  addEventListener('resize', report);
}
