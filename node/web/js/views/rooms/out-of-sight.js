// @ts-check
// The strip below the room list. It repeats the unread direct chats and mentions that are scrolled out of sight, so that
// the list can keep its order.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { drawList } from '../shared/live-list.js';

/** @import { VNode } from '../../preact.js' */

/** A row of which less shows is out of sight. */
const SHARE_MIN = 0.75;

/** `show(rows)` takes links of the list in `scroll`, each with its row for the strip. @param {HTMLElement} scroll */
export function outOfSight(scroll) {
  const el = h('ul', { class: 'out-of-sight', 'aria-label': t('list.outOfSight') });
  let rows = /** @type {Map<Element, VNode>} */ (new Map());
  const shares = /** @type {WeakMap<Element, number>} */ (new WeakMap());
  const observer = new IntersectionObserver(draw, { root: scroll, threshold: SHARE_MIN });

  /** @param {IntersectionObserverEntry[]} changes */
  function draw(changes) {
    for (const { target, intersectionRatio } of changes) shares.set(target, intersectionRatio);
    const shown = [...rows].flatMap(([link, row]) => ((shares.get(link) ?? 1) < SHARE_MIN ? row : []));
    drawList(shown, el);
  }

  /** @param {typeof rows} next */
  function show(next) {
    for (const link of rows.keys()) {
      if (next.has(link)) continue;
      observer.unobserve(link);
      shares.delete(link);
    }
    rows = next;
    for (const link of rows.keys()) observer.observe(link);
    draw([]);
  }

  return { el, show };
}
