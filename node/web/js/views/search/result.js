// One found message: its room, sender and time, and its text with the found words marked.

import { withNames } from '../../state/mentions.js';
import { markedParts } from '../../state/search.js';
import { isFolded } from '../../state/without-blocked.js';
import { plainWithMarks } from '../../text/plain-text.js';
import { shownText } from '../../text/unfinished.js';
import { v } from '../../vdom.js';
import { previewText } from '../messages/message-content.js';
import { messageItem } from '../messages/message-link.js';

export function searchResult(app, { event, marks }, close) {
  const marked = event.text && marks?.length > 0 && !isFolded(app.store.state, event);
  const plain = marked && plainWithMarks(shownText(event), marks);
  const named = (text) => withNames({ ...event, text }, app.store.state.names);
  const text = marked
    ? markedParts(plain.text, plain.marks).map(({ text, marked }) =>
        marked ? v('mark', {}, named(text)) : named(text),
      )
    : previewText(event, app.store.state);
  return messageItem(app, event, close, text);
}
