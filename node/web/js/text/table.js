// Tables in a message: a line of headings, a line of dashes with as many cells, and the lines with a bar below them.
//
// A line is parsed before it is split, so a bar within code, the name of a link or a spoiler ends no cell. Short rows are not filled
// up: the size of a table grows only with its text.

import { parseInline } from './inline.js';

/**
 * @typedef {{ from: number, text: string }} Line A line of a message that begins at `from`.
 * @typedef {{ type: string, at?: number, text?: string, children?: Inline[] }} Inline A node of inline.js.
 * @typedef {{ type: 'cell', children: Inline[] }} Cell
 * @typedef {{ type: 'row', children: Cell[] }} Row
 * @typedef {'start' | 'center' | 'end'} Align
 * @typedef {{ type: 'table', aligns: Align[], children: Row[] }} Table Its first row has the headings.
 */

const DASHES = /^:?-+:?$/;
/** Two bars are the mark of a spoiler, and `\|` is a bar within a cell. */
const BARS = /\\\||\|+/g;
const SINGLE_BAR = /(?<![|\\])\|(?!\|)/g;

/**
 * The table that begins at a line, and the index of the line after it.
 * @param {Line[]} lines
 * @param {number} at
 * @param {(line: Line) => boolean} beginsBlock Whether a line begins something else, although it has a bar.
 * @returns {[Table, number] | null}
 */
export function table(lines, at, beginsBlock) {
  const aligns = lines[at].text.includes('|') && alignsOf(lines[at + 1]?.text ?? '');
  if (!aligns) return null;
  const rows = [rowOf(lines[at])];
  if (rows[0].children.length !== aligns.length) return null;
  let end = at + 2;
  while (lines[end]?.text.includes('|') && !beginsBlock(lines[end])) rows.push(rowOf(lines[end++]));
  return [{ type: 'table', aligns, children: rows }, end];
}

/**
 * @param {string} text
 * @returns {Align[] | null} Null if it is no line of dashes.
 */
function alignsOf(text) {
  if (!text.includes('|')) return null;
  const inner = text.trim().replace(/^\||\|$/g, '');
  const cells = inner.split('|').map((cell) => cell.trim());
  if (!cells.every((cell) => DASHES.test(cell))) return null;
  return cells.map((cell) => (!cell.endsWith(':') ? 'start' : cell.startsWith(':') ? 'center' : 'end'));
}

/**
 * @param {Line} line
 * @returns {Row}
 */
function rowOf({ from, text }) {
  /** @type {Inline[][]} */
  const cells = [[]];
  /** @type {(node: Inline) => Inline} */
  const withBars = (node) =>
    node.children
      ? { ...node, children: node.children.map(withBars) }
      : { ...node, text: text.slice(node.at - from, node.at - from + node.text.length) };
  // To the parser a bar is a space, so it ends a web address.
  for (const node of parseInline(text.replace(SINGLE_BAR, '\t'), from).map(withBars)) {
    if (node.type === 'text') addText(cells, node);
    else cells.at(-1).push(node);
  }
  const all = cells.map(trimmed);
  // The bars at both ends may be left out.
  const inner = all.slice(all[0].length === 0 ? 1 : 0, all.at(-1).length === 0 ? -1 : undefined);
  return { type: 'row', children: inner.map((children) => ({ type: 'cell', children })) };
}

/**
 * Adds a text to the last cell, and begins a new one at each bar.
 * @param {Inline[][]} cells
 * @param {Inline} node
 */
function addText(cells, { at, text }) {
  let from = 0;
  const add = (to) => cells.at(-1).push({ type: 'text', at: at + from, text: text.slice(from, to) });
  for (const { 0: bars, index } of text.matchAll(BARS)) {
    if (bars.startsWith('||')) continue;
    add(index);
    from = index + 1;
    if (bars === '|') cells.push([]);
  }
  add(text.length);
}

/**
 * A cell without the spaces at its ends.
 * @param {Inline[]} nodes
 * @returns {Inline[]}
 */
const trimmed = (nodes) =>
  nodes.flatMap((node, index) => {
    if (node.type !== 'text') return [node];
    const rest = index === 0 ? node.text.trimStart() : node.text;
    const text = index === nodes.length - 1 ? rest.trimEnd() : rest;
    return text === '' ? [] : [{ ...node, at: node.at + node.text.length - rest.length, text }];
  });
