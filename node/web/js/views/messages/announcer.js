// Reads new messages of others to screen readers. One that is written live is read once, at its end.

import { h } from '../../dom.js';
import { isWriting } from '../../state/messages.js';
import { authorName } from '../../state/profiles.js';
import { isFolded } from '../../state/without-blocked.js';
import { endAfterText } from './live.js';
import { previewText } from './message-content.js';

export function createAnnouncer() {
  const el = h('div', { class: 'sr-only', 'aria-live': 'polite' });
  let writing = new Set();

  /** `events` are all that are shown. `added` is the one that has just come, if there is one. */
  function update(state, events, added) {
    const news = events.filter((event) => event.kind === 'message' && (event === added || writing.has(event.seq)));
    writing = new Set(events.filter(isWriting).map(({ seq }) => seq));
    const words = news
      .filter((message) => !isWriting(message) && !message.deleted && message.user !== state.me?.user)
      .filter((message) => !isFolded(state, message))
      .flatMap((message) => [
        `${authorName(state, message)}: ${previewText(message, state)}`,
        endAfterText(message) ?? [],
      ])
      .flat();
    if (words.length > 0) el.textContent = words.join('\n');
  }

  return { el, update };
}
