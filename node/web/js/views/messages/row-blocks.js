// @ts-check
// The rows of a timeline in blocks. A block far from the view keeps its elements, for screen readers and the browser's
// search, but the browser skips its layout, and it is drawn again only when its own messages, the names or a setting change.

import { h } from '../../dom.js';
import { render, v } from '../../vdom.js';
import { TimelineRow } from './row.js';
import { mayShareRow, rowsOf } from './rows.js';

/** @import { App, Place, State } from '../../types.js' */
/** @import { Event } from '../../sdk.js' */
/** @import { Content } from './rows.js' */

/**
 * `own` is what the block was drawn from, and `shared` what all blocks near the view are drawn from.
 * @typedef {{ el: HTMLElement, isNear: boolean, events: Event[], own: unknown[], shared: unknown[] }} Block
 */

const BLOCK_EVENTS = 12;
/** A block is near at this distance to the view. */
const NEAR_PX = 200;

/** @type {(a: readonly unknown[], b: readonly unknown[]) => boolean} */
export const isSameList = (a, b) => a.length === b.length && a.every((each, at) => each === b[at]);

/**
 * @param {App} app
 * @param {Place} place
 * @param {HTMLElement} scroll
 * @param {() => void} onNear A block has come near the view, and needs the next `draw`.
 */
export function createRowBlocks(app, place, scroll, onNear) {
  const el = h('div', { class: 'messages' });
  /** @type {Block[]} */
  let blocks = [];
  /** @type {Map<number, Block>} Seq → its block, which never changes: a moved element would lose the focus. */
  const homes = new Map();

  const observer = new IntersectionObserver(
    (entries) => {
      let hasCome = false;
      for (const { target, isIntersecting, rootBounds } of entries) {
        const block = blocks.find((each) => each.el === target);
        if (block === undefined || block.isNear === isIntersecting || !rootBounds?.width) continue;
        block.isNear = isIntersecting;
        hasCome ||= isIntersecting;
        if (isIntersecting) continue;
        // The entry's own height is that of the last frame. The block may have got rows since.
        block.el.style.height = `${block.el.getBoundingClientRect().height}px`;
        block.el.classList.add('far');
      }
      if (hasCome) onNear();
    },
    { root: scroll, rootMargin: `${NEAR_PX}px 0px` },
  );

  /** @returns {Block} */
  function newBlock() {
    const list = h('ol', { class: 'rows' });
    observer.observe(list);
    return { el: list, isNear: true, events: [], own: [], shared: [] };
  }

  /** @param {Block} block */
  function remove({ el: list }) {
    observer.unobserve(list);
    list.remove();
    render(null, list);
  }

  /**
   * Gives each event a block, and returns where each block starts.
   * @param {Event[]} events
   */
  function divide(events) {
    /** @type {Map<Block, number>} */
    const starts = new Map();
    let block = events.length === 0 ? blocks[0] : undefined;
    let start = 0;
    if (block) starts.set(block, 0);
    for (let at = 0; at < events.length; at++) {
      const event = /** @type {Event} */ (events[at]);
      const home = homes.get(event.seq);
      if (home !== undefined && home === block) continue;
      const isFree = home !== undefined && !starts.has(home);
      if (!block || ((isFree || at - start >= BLOCK_EVENTS) && !mayShareRow(events[at - 1], event))) {
        block = isFree ? home : newBlock();
        start = at;
        starts.set(block, at);
      }
      homes.set(event.seq, block);
    }
    return starts.size > 0 ? starts : starts.set(newBlock(), 0);
  }

  /**
   * @param {State} state
   * @param {Content} content
   * @param {unknown[]} shared
   */
  function draw(state, content, shared) {
    const { events, waiting, divider } = content;
    const starts = divide(events);
    const old = blocks;
    blocks = [...starts.keys()];
    for (const block of old) if (!starts.has(block)) remove(block);
    // Seqs that have left the window.
    if (homes.size > 2 * events.length + BLOCK_EVENTS) {
      const kept = new Set(events.map(({ seq }) => seq));
      for (const seq of homes.keys()) if (!kept.has(seq)) homes.delete(seq);
    }
    const bounds = [...starts.values(), events.length];
    blocks.forEach((block, index) => {
      const [from = 0, to = 0] = [bounds[index], bounds[index + 1]];
      const mine = events.slice(from, to);
      // Its height is no longer known. The observer reports anew where it is.
      if (!block.isNear && mine.some((event) => !block.events.includes(event))) {
        block.isNear = true;
        observer.unobserve(block.el);
        observer.observe(block.el);
      }
      const { el: list, isNear } = block;
      if (el.children[index] !== list) el.insertBefore(list, el.children[index] ?? null);
      const own = [
        content.isFlat,
        state.names,
        state.webPreviews === null,
        divider,
        to === events.length && waiting,
        ...events.slice(Math.max(0, from - 1), to + 1),
      ];
      if (isNear && list.classList.contains('far')) {
        list.classList.remove('far');
        list.style.height = '';
      }
      if (isSameList(own, block.own) && (!isNear || isSameList(shared, block.shared))) return;
      Object.assign(block, { own, shared: isNear ? shared : [], events: mine });
      const rows = rowsOf(state, { ...content, from, to, withCounts: isNear });
      render(
        rows.map((row) => v(TimelineRow, { key: row.key, app, place, row, state })),
        list,
      );
    });
  }

  /**
   * The rows with a seq that reach between two heights of the screen. The pictures of an album are such rows.
   * @param {number} upper
   * @param {number} lower
   */
  function rowsBetween(upper, lower) {
    const isBetween = (/** @type {Element} */ each) => {
      const { top, bottom } = each.getBoundingClientRect();
      return bottom > upper && top < lower;
    };
    return blocks
      .filter((block) => isBetween(block.el))
      .flatMap((block) => [...block.el.querySelectorAll('[data-seq]')])
      .filter((row) => row instanceof HTMLElement)
      .filter(isBetween);
  }

  return {
    el,
    draw,
    rowsBetween,
    /** @type {(seq: number) => HTMLElement | null} */
    rowAt: (seq) => homes.get(seq)?.el.querySelector(`[data-seq="${Number(seq)}"]`) ?? null,
    nearEvents: () => blocks.flatMap((block) => (block.isNear ? block.events : [])),
    destroy: () => blocks.forEach(remove),
  };
}
