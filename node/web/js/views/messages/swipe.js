// A finger that draws a message to the left answers it. To the right is the phone's own gesture for going back.

import { h, icon } from '../../dom.js';

/** From here on a move is a swipe, if it is sideways. */
const BEGIN_PX = 12;
/** A message follows this far, and is answered if it is let go here. */
const FULL_PX = 56;

/** `actionOf(row)` returns what a swipe does with a message, or null. */
export function onSwipe(list, actionOf) {
  let swipe = null;

  list.addEventListener('pointerdown', ({ pointerType, isPrimary, target, clientX, clientY }) => {
    end();
    const row = target.closest('.message[data-status=logged]:not(.tile)');
    if (pointerType !== 'touch' || !isPrimary || row === null || target.closest('input, video, .voice')) return;
    // Wide code and tables scroll instead.
    const wide = target.closest('pre, .table');
    if (wide?.scrollWidth > wide?.clientWidth) return;
    swipe = { row, x: clientX, y: clientY, action: actionOf(row), sign: null, by: 0 };
  });

  list.addEventListener('pointermove', ({ clientX, clientY }) => {
    if (!swipe?.action) return;
    const [left, down] = [swipe.x - clientX, Math.abs(clientY - swipe.y)];
    if (swipe.sign === null) {
      if (left < BEGIN_PX || left < 2 * down) return;
      swipe.sign = h('span', { class: 'swipe-sign' }, icon('reply'));
      swipe.row.append(swipe.sign);
    }
    swipe.by = Math.min(Math.max(left, 0), FULL_PX);
    swipe.row.style.translate = `${-swipe.by}px`;
    swipe.sign.style.width = `${swipe.by}px`;
    swipe.sign.classList.toggle('full', swipe.by === FULL_PX);
  });

  list.addEventListener('pointerup', () => {
    if (swipe?.by === FULL_PX) swipe.action();
    end();
  });
  // The browser scrolls instead.
  list.addEventListener('pointercancel', end);

  function end() {
    swipe?.sign?.remove();
    swipe?.row.style.removeProperty('translate');
    swipe = null;
  }
}
