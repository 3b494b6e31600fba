// Keeps the texts of messages that are written live up to date: applies their parts, and reads what is missing.

import { LiveTexts } from '../sdk.js';
import { isWriting } from '../state/messages.js';
import { messageAt } from '../state/thread.js';

/** After these the page may show a message whose parts it has not heard. */
const SHOWING = new Set(['connection_changed', 'room_opened', 'page_loaded']);

/** Returns the function that takes the push `part`. */
export function keepLiveTexts(store, call) {
  const texts = new LiveTexts({
    message: (room, seq) => messageAt(store.state, room, seq),
    onText: (room, seq, text) => store.dispatch({ type: 'live_text_grew', room, seq, text }),
    read: (where) => call('live_text', where),
  });

  store.subscribe(({ connection, open, timelines, thread }, { type, event }) => {
    if (type === 'event_heard' && isWriting(event)) texts.opened(event);
    if (!SHOWING.has(type) || connection.state !== 'online') return;
    const shown = [...(timelines.get(open)?.events ?? []), thread?.root, ...(thread?.events ?? [])];
    for (const seq of new Set(shown.filter(isWriting).map(({ seq }) => seq))) texts.check({ room: open, seq });
  });
  return (part) => texts.hear(part);
}
