// A text that breaks off, because it is still being written or was never finished. What it has opened counts as closed:
// code grows as code, and the first half of a spoiler stays hidden.

import { parseMarkdown } from './markdown.js';
import { HIDDEN, plainText } from './plain-text.js';

const BROKEN_OFF = new Set(['writing', 'stopped', 'abandoned', 'failed']);

/** The text of a message as the page formats it. */
export const shownText = ({ text, live, edited }) => (BROKEN_OFF.has(live) && !edited ? closed(text) : text);

const closed = (text) => withClosedCode(text) ?? withClosedSpoiler(text) ?? text;

function withClosedCode(text) {
  if (!text.includes('```')) return null;
  // The closing fence may be there in part.
  const whole = `${text.replace(/\n[ \t]*`{0,2}$/, '')}\n\`\`\``;
  return endsWithCode(parseMarkdown(whole).at(-1)) ? whole : null;
}

const endsWithCode = (block) =>
  block?.type === 'list' ? endsWithCode(block.items.at(-1).blocks.at(-1)) : block?.type === 'code';

function withClosedSpoiler(text) {
  if (!text.includes('||') || (text.endsWith('||') && plainText(text).endsWith(HIDDEN))) return null;
  // Bars close nothing after a space.
  const whole = `${text.replace(/\|{1,2}$/, '')}…||`;
  return plainText(whole).endsWith(HIDDEN) ? whole : null;
}
