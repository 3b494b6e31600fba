// Takes messages that are gone (state/removed.js) out of lists and dialogs.

import { isRemoved } from '../../state/removed.js';
import { pagedList } from './paged-list.js';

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

/**
 * The element of a `pagedList` whose rows show messages: `messageOf(value)` has their `room` and `seq`. It loads again
 * after each event that `isChangedBy(event)` names.
 */
export function messageList(app, { messageOf = (value) => value, isChangedBy = () => false, ...rest }) {
  const { el, drop, reload } = pagedList({
    ...rest,
    app,
    // A message may go while its page is on the way.
    isShown: (value) => !isRemoved(app.store.state, messageOf(value)),
  });
  onRemovals(app, el, (isGone) => drop((value) => isGone(messageOf(value))));
  const stop = app.store.subscribe((_, input) => {
    if (input.type !== 'event_heard') return;
    if (!el.isConnected) stop();
    else if (isChangedBy(input.event)) void reload();
  });
  return el;
}
