// Whether somebody attends the page. Only then is anything read, and only then does the server hold notifications back.
// An open page before an empty chair looks like reading otherwise.

import { host } from '../host.js';

const INPUTS = ['pointerdown', 'pointermove', 'click', 'keydown', 'input', 'wheel', 'touchmove'];
/** Until the server has named its own time. */
const FOCUS_MS = 30_000;
/**
 * People read on a phone without touching it, and its screen goes dark by itself once it is put away. So this much more
 * time passes before a page in sight counts as left alone.
 */
const TOUCH_FACTOR = 10;

/** `isTouch()` tells whether the device has only a touch screen. */
export function createAttention(
  store,
  { now = () => Date.now(), isTouch = () => matchMedia('(hover: none) and (pointer: coarse)').matches } = {},
) {
  /** Somebody has just opened the page. */
  let input_ms = now();

  function isAttended() {
    const focus_ms = store.state.limits?.focus_ms ?? FOCUS_MS;
    if (document.hidden || host?.isInSight === false) return false;
    // People read a frame without clicking into it.
    const hasFocus = () => host !== undefined || document.hasFocus();
    return isTouch() ? now() - input_ms < focus_ms * TOUCH_FACTOR : hasFocus() && now() - input_ms < focus_ms;
  }

  return {
    isAttended,
    isTouch,
    /** `onInput` runs at each input and when the user comes back to the page, `onChange` when the user turns away. */
    listen(onInput, onChange) {
      const used = ({ isTrusted }) => {
        if (!isTrusted) return;
        input_ms = now();
        onInput();
      };
      for (const name of INPUTS) document.addEventListener(name, used, { passive: true, capture: true });
      document.addEventListener('visibilitychange', (change) => (document.hidden ? onChange() : used(change)));
      addEventListener('focus', used);
      addEventListener('sight-changed', () => used({ isTrusted: true }));
      addEventListener('blur', onChange);
      // A dialog no longer covers the room.
      document.addEventListener('close', onChange, { capture: true });
    },
  };
}
