// The beginning of a long message, for as long as nobody asks for the rest.

/** A line counts as much as this many characters. */
const LINE_CHARS = 40;
const CHARS_MAX = 500;
/** A rest shorter than this is no reason to cut. */
const REST_MIN = 250;
const INLINE = new Set(['strong', 'em', 'del', 'spoiler', 'named', 'cell']);

/** Returns the first blocks of a tree (text/markdown.js) that fit, or null if all of them do. */
export function shortened(blocks) {
  const room = { left: CHARS_MAX };
  const first = take(blocks, room);
  return room.left < -REST_MIN ? first : null;
}

/** Goes through all nodes, so that `left` tells how much too long they are. */
function take(nodes, room) {
  const taken = [];
  for (const node of nodes) {
    const fits = room.left > 0;
    const part = partOf(node, room);
    if (fits) taken.push(part);
  }
  return taken;
}

function partOf(node, room) {
  if (node.text !== undefined) return cut(node, room);
  if (!INLINE.has(node.type)) room.left -= LINE_CHARS;
  const part = { ...node };
  for (const name of ['children', 'lines', 'items', 'blocks']) if (node[name]) part[name] = take(node[name], room);
  return part;
}

/** Cuts a text between words, and never within a character. */
function cut(node, room) {
  const { text } = node;
  const fits = charsThatFit(text, room.left);
  room.left -= text.length + LINE_CHARS * (text.split('\n').length - 1);
  if (fits >= text.length) return node;
  const start = text.slice(0, fits).replace(/[\uD800-\uDBFF]$/, '');
  return { ...node, text: `${start.replace(/\s+\S{0,20}$/, '')}…` };
}

function charsThatFit(text, left) {
  let at = 0;
  for (let used = 0; at < text.length && used < left; at++) used += text[at] === '\n' ? LINE_CHARS : 1;
  return at;
}
