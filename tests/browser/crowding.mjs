// Checks that nothing lies on a control, and that no text is squeezed. Both look only at the topmost dialog, if one is open.

import assert from 'node:assert/strict';

/** These open on request over whatever is there, and close with the next click or move. */
const POPUPS = '[role=listbox], [role=menu], [role=tooltip], [popover], .suggestions, .quick-actions';
/** Notifications come and go by the clock, so only a test that waits for one can check it. */
const NOTES = '.note';

/** A control may be covered only where scrolling frees it. `notes` also counts notifications as covers. */
export async function uncovered({ page }, { notes = false } = {}) {
  const covered = await page.evaluate(
    (ignored) => {
      const within = [...document.querySelectorAll('dialog[open], [aria-modal]')].at(-1) ?? document.body;
      const label = (el) =>
        `${el.tagName}.${el.dataset.do ?? el.getAttribute('class')} “${el.textContent.slice(0, 30)}”`;
      const ancestors = (el) => (el.parentElement ? [el.parentElement, ...ancestors(el.parentElement)] : []);
      const isInside = (box, x, y) => x > box.left && x < box.right && y > box.top && y < box.bottom;
      const floats = (el) => /fixed|absolute|sticky/.test(getComputedStyle(el).position);
      // On a phone a panel takes the place of the room.
      const isScreen = (el) => el.offsetWidth >= innerWidth && el.offsetHeight >= 0.9 * innerHeight;

      function coverOf(control) {
        const box = control.getClientRects()[0];
        const clips = ancestors(control).filter((el) => getComputedStyle(el).overflow !== 'visible');
        const scroller = clips.find((el) => /auto|scroll/.test(getComputedStyle(el).overflowY));
        for (const across of [0.2, 0.5, 0.8])
          for (const down of [0.2, 0.5, 0.8]) {
            const [x, y] = [box.left + across * box.width, box.top + down * box.height];
            if (!clips.every((el) => isInside(el.getBoundingClientRect(), x, y))) continue;
            const hit = document.elementFromPoint(x, y);
            if (!hit || control.contains(hit) || hit.contains(control) || hit.closest(ignored)) continue;
            if (hit.closest('label')?.control === control) continue;
            const layer = [hit, ...ancestors(hit)].find(floats);
            const cover = layer && !layer.contains(control) ? layer : null;
            if (cover && isScreen(cover)) continue;
            if (!(cover && scroller && scrollsFree(box, cover.getBoundingClientRect(), scroller))) return cover ?? hit;
          }
        return null;
      }

      function scrollsFree(box, cover, { scrollTop, scrollHeight, clientHeight }) {
        return (
          box.bottom - cover.top <= scrollHeight - clientHeight - scrollTop + 1 ||
          cover.bottom - box.top <= scrollTop + 1
        );
      }

      return [...within.querySelectorAll('button, a[href], input, textarea, select, summary')]
        .filter((el) => el.checkVisibility({ opacityProperty: true, visibilityProperty: true }))
        .filter((el) => !el.closest('[inert], .sr-only') && getComputedStyle(el).pointerEvents !== 'none')
        .flatMap((control) => {
          const cover = coverOf(control);
          return cover ? `${label(cover)} lies on ${label(control)}` : [];
        });
    },
    notes ? POPUPS : `${POPUPS}, ${NOTES}`,
  );
  assert.deepEqual(covered, []);
}

/** A text is squeezed if it gets less than so many times its font size, and for that reason… */
const WIDTHS_EM = {
  /** …is cut off, */
  cut: 5,
  /** …or has a line break within a word, or two more lines than its author wrote. */
  broken: 8,
};

export async function unsqueezed({ page }) {
  const squeezed = await page.evaluate((widths) => {
    const within = [...document.querySelectorAll('dialog[open], [aria-modal]')].at(-1) ?? document.body;
    const range = document.createRange();
    function linesOf(node, from = 0, to = node.length) {
      range.setStart(node, from);
      range.setEnd(node, to);
      return new Set([...range.getClientRects()].filter(({ width }) => width > 0).map(({ top }) => Math.round(top)))
        .size;
    }
    const breaksWord = (node) =>
      [...node.data.matchAll(/[\p{L}\p{N}]+/gu)].some(
        ({ 0: word, index }) => linesOf(node, index, index + word.length) > 1,
      );

    const found = [];
    const walker = document.createTreeWalker(within, NodeFilter.SHOW_TEXT);
    for (let node = walker.nextNode(); node; node = walker.nextNode()) {
      let el = node.parentElement;
      if (node.data.trim() === '' || !el.checkVisibility() || el.closest('.sr-only, [inert], option, .avatar'))
        continue;
      const em = Number.parseFloat(getComputedStyle(el).fontSize);
      while (/^(inline|contents)$/.test(getComputedStyle(el).display)) el = el.parentElement;
      const width = el.getBoundingClientRect().width;
      const isCut = el.scrollWidth > el.clientWidth + 1 && getComputedStyle(el).overflowX !== 'auto';
      if (
        (isCut && width < widths.cut * em) ||
        (width < widths.broken * em && (linesOf(node) > node.data.split('\n').length + 1 || breaksWord(node)))
      )
        found.push(`“${node.data.trim().slice(0, 30)}” has ${Math.round(width)} px in ${el.tagName}.${el.className}`);
    }
    return found;
  }, WIDTHS_EM);
  assert.deepEqual(squeezed, []);
}
