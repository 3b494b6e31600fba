// Previews of the web pages to which messages link.

import { parseMarkdown } from '../text/markdown.js';
import { leavesOf } from '../text/plain-text.js';
import { shownText } from '../text/unfinished.js';
import { isWriting } from './messages.js';
import { isSecretRoom } from './secret.js';

/** These show what they are about themselves. */
const WITHOUT = new Set(['image', 'voice', 'file', 'opaque']);

/** Message → its first link or null. Each redraw asks for it. */
const links = new WeakMap();

/** The first link to a web page in the text of a message, unless a spoiler hides it: `{ text, href }`, or null. */
export function linkIn(message) {
  // An address that is being written may be there in part.
  if (message.deleted || isWriting(message) || !message.text || WITHOUT.has(message.content?.type)) return null;
  if (!links.has(message)) {
    const link = leavesOf(parseMarkdown(shownText(message))).find(({ href = '' }) => /^http/i.test(href));
    links.set(message, link ? { text: link.address, href: link.href } : null);
  }
  return links.get(message);
}

/** What is known about the page to which a message links: `undefined` before it is loaded, null if there is nothing. */
export function previewOf({ webPreviews, rooms }, message) {
  const link = webPreviews === null || isSecretRoom({ rooms }, message.room) ? null : linkIn(message);
  return link === null ? null : webPreviews.get(link.text);
}
