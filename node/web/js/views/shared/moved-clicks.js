// @ts-check
// A button may move away between press and release, as when a new row comes above it. A browser then drops the click,
// or gives a tap to what has taken the place. Here the pressed button gets it, if the release is where the button was.

/** @type {(box: DOMRect, point: PointerEvent) => boolean} */
const covers = (box, { x, y }) => box.left <= x && x < box.right && box.top <= y && y < box.bottom;

/** An element if it is still there. A link that has gone to another list is found by its address. @param {Element} el */
export const inPage = (el) =>
  el.isConnected ? el : document.querySelector(`a[href="${CSS.escape(el.getAttribute('href') ?? '')}"]`);

export function deliverMovedClicks() {
  let pressed = /** @type {{ target: Element, el: Element, box: DOMRect } | null} */ (null);
  let isDelivered = false;

  /** @param {PointerEvent} event */
  function down({ target, button }) {
    const el = button === 0 && target instanceof Element && target.closest('button, a[href], summary, [role=option]');
    pressed = el ? { target, el, box: el.getBoundingClientRect() } : null;
    isDelivered = false;
  }

  /** @param {PointerEvent} release */
  function up(release) {
    if (pressed === null) return;
    const { target, el, box } = pressed;
    pressed = null;
    isDelivered = covers(box, release) && !(target.isConnected && covers(el.getBoundingClientRect(), release));
    if (!isDelivered) return;
    // Without a count it would pass for a click of the keyboard.
    inPage(el)?.dispatchEvent(Object.defineProperty(new MouseEvent('click', release), 'detail', { value: 1 }));
  }

  /** Clicks of keys and scripts have no count. @param {MouseEvent} click */
  function clicked(click) {
    if (!isDelivered || !click.isTrusted || click.detail === 0) return;
    click.preventDefault();
    click.stopPropagation();
  }

  addEventListener('pointerdown', down, true);
  addEventListener('pointerup', up, true);
  addEventListener('click', clicked, true);
}
