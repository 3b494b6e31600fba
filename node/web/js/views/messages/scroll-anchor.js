// @ts-check
// Keeps the place in a list of messages whose rows or width change: what is in view stays where it is.

/** @import { Position } from '../../types.js' */

/** A distance to the end below this counts as the end. */
const END_PX = 48;

/**
 * @param {HTMLElement} scroll
 * @param {(upper: number, lower: number) => HTMLElement[]} rowsBetween The rows with a seq between two heights.
 * @param {(seq: number) => HTMLElement | null} rowAt
 */
export function createScrollAnchor(scroll, rowsBetween, rowAt) {
  /** Where the end was when the page last scrolled there. It moves with the rows when something above them changes. */
  let endTop = 0;
  /** @type {Position[]} The rows that were in view when the list was scrolled to `heldTop`. */
  let held = [];
  let heldTop = 0;
  /** The message that the user has turned to last. While it is in view, the others move around it. */
  let chosen = 0;
  scroll.addEventListener('focusin', ({ target }) => {
    chosen = Number(/** @type {Element} */ (target).closest('[data-seq]')?.getAttribute('data-seq'));
  });

  function toEnd() {
    scroll.scrollTop = scroll.scrollHeight;
    endTop = scroll.scrollTop;
    [held, heldTop] = [[], endTop];
  }

  /** Whether somebody else has scrolled since the place was last kept, or the end followed. */
  const hasScrolled = () => scroll.scrollTop !== heldTop;

  const below = () => scroll.scrollHeight - scroll.scrollTop - scroll.clientHeight;

  /** While a message grows, the smallest step up leaves the end. Otherwise each new word would undo the step. */
  function isAtEnd() {
    const hasLeft = below() > 1 && scroll.scrollTop < endTop - 1 && scroll.querySelector('.writing') !== null;
    return below() < END_PX && !hasLeft;
  }

  /**
   * The rows in view, first those whose text begins there. The position is that of the text, because the author's name
   * above it may appear or vanish with the row before.
   * @returns {Position[]}
   */
  function positions() {
    const { top, bottom } = scroll.getBoundingClientRect();
    const all = rowsBetween(top, bottom).map((row) => ({ seq: Number(row.dataset.seq), top: textTop(row) - top }));
    return [...all.filter((row) => row.top >= 0), ...all.filter((row) => row.top < 0)];
  }

  /**
   * Scrolls so that the first of these rows that is still there is where it was.
   * @param {Position[]} before
   */
  function restore(before) {
    for (const { seq, top } of before) {
      const row = rowAt(seq);
      if (row === null) continue;
      const moved = textTop(row) - scroll.getBoundingClientRect().top - top;
      // Any assignment ends a swipe that is still rolling.
      if (Math.abs(moved) >= 0.5) scroll.scrollTop += moved;
      endTop += moved;
      return true;
    }
    return false;
  }

  /** Takes the present place as the one to keep. */
  function hold() {
    [held, heldTop] = [positions(), scroll.scrollTop];
  }

  /** Undoes what has moved the rows since `hold`, except scrolling. */
  function keep() {
    if (scroll.clientHeight === 0) return;
    // The browser itself scrolls up when the list gets too short.
    const scrolled = scroll.scrollTop < heldTop && below() < 1 ? 0 : scroll.scrollTop - heldTop;
    const first = held.filter(({ seq, top }) => seq === chosen && top >= 0);
    restore([...first, ...held].map(({ seq, top }) => ({ seq, top: top - scrolled })));
    hold();
  }

  return { toEnd, hasScrolled, below, isAtEnd, positions, restore, hold, keep, held: () => held };
}

/** @param {HTMLElement} row */
const textTop = (row) => (row.querySelector('.line') ?? row).getBoundingClientRect().top;
