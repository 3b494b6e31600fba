// @ts-check
// What the composer's keys need to know about the formatting of a text that is being written.

/** A fence, also within a quote or a list, that is not closed in its line. */
const OPENS_BLOCK = /^\s*(?:(?:[>*-]|\d+\.) +)*```(?!.*```)/;
/** What makes a line a quote, an item or a heading; then its words, between their stars. */
const LINE = /^( *(?:(?:[>*-]|\d+\.|#+) +)*)(\*{0,3})(\S(?:.*\S)??)\2(?= *$)/gm;

/** Whether a text ends within a block of code. @param {string} text */
export const endsInCodeBlock = (text) =>
  text.split('\n').reduce((isOpen, line) => (isOpen ? !line.trimEnd().endsWith('```') : OPENS_BLOCK.test(line)), false);

/** The same, or behind an opening backtick. @param {string} text */
export const endsInCode = (text) =>
  endsInCodeBlock(text) || text.slice(text.lastIndexOf('\n') + 1).split(/`+/).length % 2 === 0;

/**
 * Makes a selection italic (1 star) or bold (2), or plain again. Returns the range to replace, its new text, and the
 * selection afterwards.
 * @param {string} text
 * @param {[number, number]} selection
 * @param {1 | 2} stars
 * @returns {{ range: [number, number], text: string, selection: [number, number] }}
 */
export function toggleStars(text, [start, end], stars) {
  let [from, to] = [start, end];
  // Within a word most marks are text (inline.js).
  const word = stars === 1 ? /[\p{L}\p{N}]/u : /[a-z0-9]/i;
  const isWord = (/** @type {number} */ at) => word.test(text[at] ?? '');
  if (start === end && /[^\s*]/.test(text[start - 1] ?? '') && text.startsWith('*'.repeat(stars), end))
    return { range: [end, end], text: '', selection: [end + stars, end + stars] };
  while (isWord(from - 1) && (isWord(from) || from === to)) from--;
  while (isWord(to - 1) && /[a-z0-9]/i.test(text[to] ?? '')) to++;
  const isEmpty = from === to;
  while (text[from - 1] === '*' && text[to] === '*') [from, to] = [from - 1, to + 1];
  const toggled = (/** @type {number} */ had) => '*'.repeat(had ^ stars);
  if (isEmpty) {
    const mark = toggled(start - from);
    return { range: [from, to], text: mark + mark, selection: [from + mark.length, from + mark.length] };
  }
  const next = text
    .slice(from, to)
    .replace(LINE, (_, head, had, words) => head + toggled(had.length) + words + toggled(had.length));
  return { range: [from, to], text: next, selection: [start === end ? from + next.length : from, from + next.length] };
}
