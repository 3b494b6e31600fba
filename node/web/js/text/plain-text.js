// The text of a message without its marks, for lists, notifications and search results.

import { parseMarkdown } from './markdown.js';

const BETWEEN = { at: null, text: '\n' };
const SPACE = { at: null, text: ' ' };
const BETWEEN_CELLS = { at: null, text: ' · ' };
/** Stands for a spoiler of any length, as in the notifications that the server writes. */
export const HIDDEN = '▒▒▒';

/**
 * The texts of a tree in order, without what spoilers hide: parts of the message, and additions, whose `at` is null. The
 * leaf of a link has its `href`, and its `address` as it is written.
 */
export function leavesOf(blocks) {
  return blocks.flatMap((block, index) => [...(index > 0 ? [BETWEEN] : []), ...leavesIn(block)]);
}

function leavesIn(node) {
  switch (node.type) {
    case 'spoiler':
      return [{ at: null, text: HIDDEN }];
    case 'link':
      return [{ ...node, address: node.text }];
    case 'named':
      return [
        ...node.children.flatMap(leavesIn),
        { at: null, text: ` (${node.leadsTo})`, href: node.href, address: node.href },
      ];
    case 'quote':
    case 'table':
      return leavesOf(node.children);
    case 'row':
      return node.children.flatMap((cell, index) => [...(index > 0 ? [BETWEEN_CELLS] : []), ...leavesIn(cell)]);
    case 'rule':
      return [{ at: null, text: '—' }];
    case 'list':
      return node.items.flatMap((item, index) => [
        ...(index > 0 ? [BETWEEN] : []),
        // A bullet is as long as the mark that stands for it.
        { ...item.marker, text: bulletOf(item) },
        SPACE,
        ...(item.done === undefined ? [] : [{ at: null, text: `${boxOf(item)} ` }]),
        ...item.children.flatMap(leavesIn),
        ...item.blocks.flatMap((block) => [BETWEEN, ...leavesIn(block)]),
      ]);
    default:
      if (node.lines) return node.lines.flatMap((line, index) => (index > 0 ? [BETWEEN, line] : [line]));
      return node.children ? node.children.flatMap(leavesIn) : [node];
  }
}

/** Numbers stay as they are typed. */
export const bulletOf = ({ marker }) => (/\d/.test(marker.text) ? marker.text : '•');

export const boxOf = ({ done }) => (done ? '☑' : '☐');

export const plainText = (text) =>
  leavesOf(parseMarkdown(text))
    .map((leaf) => leaf.text)
    .join('');

/**
 * The plain text with what was found in it. `marks` are ranges of UTF-16 units, in order: in the message, and then in the
 * plain text.
 */
export function plainWithMarks(text, marks = []) {
  const found = [];
  let plain = '';
  let first = 0;
  for (const leaf of leavesOf(parseMarkdown(text))) {
    const end = leaf.at + leaf.text.length;
    while (leaf.at !== null && marks[first]?.[1] <= leaf.at) first++;
    for (let next = first; leaf.at !== null && marks[next]?.[0] < end; next++) {
      const [from, to] = marks[next];
      addRange(found, plain.length + Math.max(from - leaf.at, 0), plain.length + Math.min(to, end) - leaf.at);
    }
    plain += leaf.text;
  }
  return { text: plain, marks: found };
}

/** What was found may be partly bold. It stays one range. */
function addRange(found, from, to) {
  if (to <= from) return;
  if (found.at(-1)?.[1] === from) found.at(-1)[1] = to;
  else found.push([from, to]);
}
