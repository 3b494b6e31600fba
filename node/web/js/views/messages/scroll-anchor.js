// Keeps the place in a list of messages whose rows change: what is in view stays where it is.

/** A distance to the end below this counts as the end. */
const END_PX = 48;

/** `numbered()` returns the elements that have a seq. */
export function createScrollAnchor(scroll, numbered) {
  /** Where the end was when the page last scrolled there. It moves with the rows when something above them changes. */
  let endTop = 0;

  function toEnd() {
    scroll.scrollTop = scroll.scrollHeight;
    endTop = scroll.scrollTop;
  }

  /** While a message grows, the smallest step up leaves the end. Otherwise each new word would undo the step. */
  function isAtEnd() {
    const below = scroll.scrollHeight - scroll.scrollTop - scroll.clientHeight;
    const hasLeft = below > 1 && scroll.scrollTop < endTop - 1 && scroll.querySelector('.writing') !== null;
    return below < END_PX && !hasLeft;
  }

  /** The visible rows: their seq and the position of their text. */
  function visibleRows() {
    const { top: upper, bottom: lower } = scroll.getBoundingClientRect();
    const isInSight = (el) => {
      const { top, bottom } = el.getBoundingClientRect();
      return bottom > upper && top < lower;
    };
    return numbered()
      .filter(isInSight)
      .map((el) => ({ seq: el.dataset.seq, top: textTop(el) }));
  }

  /**
   * Scrolls so that the first of these rows whose text begins in view is where it was before. Its element may be a new
   * one. The position is that of the text, because the author's name above it may appear or vanish with the row before.
   */
  function restorePosition(before) {
    const rows = new Map(numbered().map((el) => [el.dataset.seq, el]));
    const known = before.filter(({ seq }) => rows.has(seq));
    if (known.length === 0) return;
    const { top: upper } = scroll.getBoundingClientRect();
    const fixed = known.find(({ top }) => top >= upper) ?? known[0];
    const moved = textTop(rows.get(fixed.seq)) - fixed.top;
    // Any assignment ends a swipe that is still rolling.
    if (moved !== 0) scroll.scrollTop += moved;
    endTop += moved;
  }

  return { toEnd, isAtEnd, visibleRows, restorePosition };
}

const textTop = (row) => (row.querySelector('.line') ?? row).getBoundingClientRect().top;
