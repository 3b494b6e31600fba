// Takes messages that are gone (state/removed.js) out of dialogs.

import { isRemoved } from '../../state/removed.js';

/** Calls `drop(isGone)` whenever messages have gone, until `el` leaves the page. */
export function onRemovals({ store }, el, drop) {
  let seen = store.state.removals;
  const stop = store.onPaint((state) => {
    if (!el.isConnected) return stop();
    if (state.removals === seen) return;
    seen = state.removals;
    drop((message) => isRemoved(state, message));
  });
}

/** Returns `el`, which is about a message. The dialog around it closes when that is gone. */
export function closingWith(app, message, el) {
  onRemovals(app, el, (isGone) => isGone(message) && el.closest('dialog').close());
  return el;
}
