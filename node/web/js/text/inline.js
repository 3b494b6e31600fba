// Marks within a line of a message: **bold**, *italic*, _italic_, ~~strike~~, ||spoiler||, `code`, web addresses and
// [named links](https://example.org).
//
// Hangul may touch the marks, as in `**강조(굵게)**는`. What people type without meaning a mark stays as it is: `*^^*`,
// `네~~`, `2*3`, `김**님`, `snake_case`. A mark has at most one open place, so the time grows only with the text, and
// elements are nested no deeper than there are kinds of marks.

import { LINK_START, linkAt, namedLinkAt } from './links.js';

/** A name behind an @ may contain marks. A blank line ends all marks. */
const NEXT = new RegExp(
  `\`+|\\*+|_+|~+|\\|+|\\[|\\\\[*\`~]|@[a-z0-9][a-z0-9._-]*|\\n[ \\t]*(?=\\n)|${LINK_START}`,
  'giu',
);
const TYPES = { '**': 'strong', '*': 'em', _: 'em', '~~': 'del', '||': 'spoiler' };
/** Three stars are bold and italic. Longer rows of a mark are decoration. */
const MARKS = { '***': ['**', '*'], '**': ['**'], '*': ['*'], _: ['_'], '~~': ['~~'], '||': ['||'] };
/** Whatever stands between these is hidden, also signs alone. */
const SPOILER = '||';

const SPACE = /\s/;
const LETTER = /\p{L}/u;
/** Emoticons such as `*^^*` have none of these. */
const CONTENT = /[\p{L}\p{N}\p{Extended_Pictographic}]/u;
/** What may stand before an opening mark, and right within it. */
const BEFORE = /[\s([{<「『《〈【“‘"'*_~|]/;
const OPENING_BRACKET = /[([{<「『《〈【“‘]/;
const CLOSING_BRACKET = /[)\]}>」』》〉】”’,]/;

/**
 * Parses a part of a message that begins at `offset`. Returns a list of nodes:
 * - `{ type: 'text' | 'code', at, text }`, with the text as it stands in the message at `at`
 * - `{ type: 'link', at, text, href }`
 * - `{ type: 'named', children, href, leadsTo }` (text/links.js)
 * - `{ type: 'strong' | 'em' | 'del' | 'spoiler', at, children }`
 */
export const parseInline = (text, offset = 0) => parse(text, offset, scan(text));

/** The name of a link has nothing else to click. */
function parseName(text, offset) {
  const pieces = scan(text).filter(({ type, mark }) => type !== 'link' && mark !== SPOILER);
  return parse(text, offset, pieces);
}

function parse(text, offset, pieces) {
  pairUp(text, pieces);
  return treeOf(text, pieces, offset);
}

/** Splits the text into marks, code and links. What lies between them is text. */
function scan(text) {
  const codeEnd = codeEnds(text);
  const found = [];
  NEXT.lastIndex = 0;
  for (let match = NEXT.exec(text); match !== null; match = NEXT.exec(text)) {
    const piece = pieceAt(text, match.index, match[0], codeEnd);
    if (piece === null) continue;
    found.push(piece);
    NEXT.lastIndex = piece.end;
  }
  return found;
}

function pieceAt(text, at, token, codeEnd) {
  if (token[0] === '`') {
    const close = codeEnd.get(at);
    return close === undefined ? null : { type: 'code', at, end: close + token.length, size: token.length };
  }
  if (token[0] === '\\') return { type: 'escape', at, end: at + 2 };
  if (token[0] === '\n') return { type: 'break', at, end: at + token.length };
  if (token[0] === '@') return null;
  if (token === '[') {
    const named = namedLinkAt(text, at);
    return named && { type: 'named', at, ...named };
  }
  if (/^[*_~|]/.test(token)) return { type: 'mark', at, end: at + token.length, mark: token, used: [] };
  const link = linkAt(text, at, token);
  return link && { type: 'link', at, ...link };
}

/** Where the code ends that begins at a row of backticks: at the next row of the same length in the line. */
function codeEnds(text) {
  const ends = new Map();
  let next = new Map();
  for (const { 0: ticks, index } of [...text.matchAll(/`+|\n/g)].reverse()) {
    if (ticks === '\n') next = new Map();
    else {
      if (next.has(ticks.length)) ends.set(index, next.get(ticks.length));
      next.set(ticks.length, index);
    }
  }
  return ends;
}

/** Finds the marks that belong together, and notes them in `used`. */
function pairUp(text, pieces) {
  const open = new Map();
  let [at, content, space] = [0, -1, -1];
  for (const piece of pieces) {
    const between = text.slice(at, piece.at);
    if (CONTENT.test(between)) content = piece.at;
    if (SPACE.test(between)) space = piece.at;
    at = piece.end;
    if (piece.type === 'break') open.clear();
    else if (piece.type !== 'mark') content = piece.end;
    else pair(text, piece, open, { content, space });
  }
}

/** `last` has the ends of the last content and the last space before this mark. */
function pair(text, piece, open, last) {
  const marks = MARKS[piece.mark] ?? [];
  const [before, after] = [text[piece.at - 1] ?? '\n', text[piece.end] ?? '\n'];
  // What was opened last is closed first.
  const closing = marks.filter((mark) => open.has(mark)).sort((a, b) => open.get(b).order - open.get(a).order);
  if (closing.length > 0 && mayClose(piece.mark, before, after)) {
    for (const mark of closing) close(piece, mark, open, last);
    return;
  }
  if (!mayOpen(piece.mark, before, after)) return;
  marks.forEach((mark, index) => {
    const withinWord = LETTER.test(before);
    open.set(mark, { piece, order: piece.at + index, withinWord });
  });
}

function close(piece, mark, open, last) {
  const start = open.get(mark);
  // An outer mark that is closed leaves no inner one open.
  if (start === undefined) return;
  open.delete(mark);
  const holds = mark === '**' || last.content > start.piece.at;
  if (mark !== SPOILER && (!holds || (start.withinWord && last.space > start.piece.at))) return;
  for (const [other, { order }] of open) if (order > start.order) open.delete(other);
  start.piece.used.push({ mark, opens: true });
  // What was closed last is the outermost.
  start.piece.used.sort((a, b) => b.mark.length - a.mark.length);
  piece.used.push({ mark, opens: false });
}

function mayOpen(mark, before, after) {
  if (mark === SPOILER) return !SPACE.test(after) && !/[a-z0-9]/i.test(before);
  if (SPACE.test(after) || CLOSING_BRACKET.test(after)) return false;
  return BEFORE.test(before) || (mark === '**' && !/[a-z0-9]/i.test(before));
}

function mayClose(mark, before, after) {
  if (mark === SPOILER) return !SPACE.test(before);
  if (SPACE.test(before) || OPENING_BRACKET.test(before)) return false;
  return mark === '**' || !/[a-z0-9]/i.test(after);
}

function treeOf(text, pieces, offset) {
  const root = [];
  const path = [root];
  let at = 0;
  const add = (from, to) => addText(path.at(-1), offset + from, text.slice(from, to));
  for (const piece of pieces) {
    add(at, piece.at);
    at = piece.end;
    if (piece.type === 'mark') addMark(path, piece, offset, add);
    else if (piece.type === 'code') path.at(-1).push(codeOf(text, piece, offset));
    else if (piece.type === 'named') path.at(-1).push(namedOf(piece, offset));
    else if (piece.type === 'link')
      path.at(-1).push({ type: 'link', at: offset + piece.at, text: text.slice(piece.at, at), href: piece.href });
    else add(piece.type === 'escape' ? piece.at + 1 : piece.at, at);
  }
  add(at, text.length);
  return root;
}

/** What no pair uses of a row of stars is text outside of the pair. */
function addMark(path, { at, end, used }, offset, add) {
  const size = used.reduce((sum, { mark }) => sum + mark.length, 0);
  const opens = used[0]?.opens;
  if (opens !== false) add(at, end - size);
  for (const { mark } of used) {
    if (!opens) path.pop();
    else {
      const node = { type: TYPES[mark], at: offset + at, children: [] };
      path.at(-1).push(node);
      path.push(node.children);
    }
  }
  if (opens === false) add(at + size, end);
}

/** Text without marks in between is one node. */
function addText(nodes, at, text) {
  const last = nodes.at(-1);
  if (text === '') return;
  if (last?.type === 'text' && last.at + last.text.length === at) last.text += text;
  else nodes.push({ type: 'text', at, text });
}

const namedOf = ({ at, name, href, leadsTo }, offset) => ({
  type: 'named',
  children: parseName(name, offset + at + 1),
  href,
  leadsTo,
});

/** One space on either side keeps backticks apart: `` `a` ``. */
function codeOf(text, { at, end, size }, offset) {
  const start = offset + at + size;
  const code = text.slice(at + size, end - size);
  return code.startsWith(' ') && code.endsWith(' ') && code.trim() !== ''
    ? { type: 'code', at: start + 1, text: code.slice(1, -1) }
    : { type: 'code', at: start, text: code };
}
