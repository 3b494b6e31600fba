// Draws the formatted text of a message (text/markdown.js), with its mentions and links.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { splitMentions } from '../../state/mentions.js';
import { isWriting } from '../../state/messages.js';
import { parseMarkdown } from '../../text/markdown.js';
import { boxOf, bulletOf, HIDDEN } from '../../text/plain-text.js';
import { shortened } from '../../text/shortened.js';
import { shownText } from '../../text/unfinished.js';
import { personDialog } from '../people/person-card.js';
import { codeBlock } from './code-block.js';

/**
 * Returns the elements of the text. A long one ends with a button that shows the rest. `unfolded` has the messages whose
 * rest is shown and the spoilers that are open, and outlives redraws.
 */
export function richText(app, message, state, unfolded = new Set()) {
  const key = `${message.user} ${message.cid}`;
  const draw = drawer(app, message, state, spoilers(`${key} ${message.edited?.at_ms}`, unfolded));
  // What the user has seen grow does not fold at its end.
  if (isWriting(message)) unfolded.add(key);
  const blocks = parseMarkdown(shownText(message));
  const start = unfolded.has(key) ? null : shortened(blocks);
  if (start === null) return draw.blocks(blocks);
  const text = h('div', { class: 'folded' }, draw.blocks(start));
  const more = h(
    'button',
    { type: 'button', class: 'show-more', data: { do: 'show-more' }, onclick: unfold },
    t('message.more'),
  );
  function unfold() {
    unfolded.add(key);
    text.dispatchEvent(new Event('unfolded', { bubbles: true }));
    const row = text.closest('.message');
    text.replaceChildren(...draw.blocks(blocks));
    more.remove();
    row?.focus({ preventScroll: true });
  }
  return [text, more];
}

/** Returns `spoiler(node, draw)`. The words are not in the page until they are asked for, so nothing reads or copies them. */
function spoilers(message, unfolded) {
  return ({ at }, draw) => {
    const key = `${message} ${at}`;
    const words = () => h('span', { class: 'spoiler' }, draw());
    if (unfolded.has(key)) return words();
    const show = (press) => {
      if (press.type === 'keydown' && press.key !== 'Enter' && press.key !== ' ') return;
      press.preventDefault();
      unfolded.add(key);
      const row = cover.closest('.message');
      cover.replaceWith(words());
      row?.focus({ preventScroll: true });
    };
    const label = t('message.spoiler');
    const props = { role: 'button', tabindex: 0, title: label, 'aria-label': label, data: { do: 'spoiler' } };
    const cover = h('span', { class: 'spoiler covered', ...props, onclick: show, onkeydown: show }, HIDDEN);
    return cover;
  };
}

const link = (href, props, ...children) =>
  h('a', { href, target: '_blank', rel: 'noopener noreferrer', ...props }, ...children);

/** Where it leads stands beside the name, since phones have no pointer. The name cannot turn its letters around. */
const namedLink = ({ href, leadsTo }, name) =>
  link(
    href,
    { class: 'named', title: href },
    h('bdi', {}, name),
    ' ',
    h('span', { class: 'leads-to', dir: 'ltr' }, `(${leadsTo})`),
  );

/** A cell of a table with at most so many characters stays on one line. */
const SHORT_CELL_CHARS = 16;

/** The box of a task takes the place of a bullet, and follows a number. */
function markers(item) {
  const bullet = h('span', { class: 'marker' }, bulletOf(item));
  if (item.done === undefined) return [bullet];
  const label = t(item.done ? 'message.taskDone' : 'message.taskOpen');
  const box = h('span', { class: 'marker', role: 'img', 'aria-label': label }, boxOf(item));
  return bulletOf(item) === '•' ? [box] : [bullet, box];
}

function drawer(app, message, state, spoiler) {
  const { mentions } = message;
  const users = new Set(mentions?.users ?? []);
  const ELEMENTS = { strong: 'strong', em: 'em', del: 'del' };

  /** Highlights only the mentions that the server confirmed. Other words with an @ are plain text. */
  function words(text) {
    if (mentions === undefined) return [text];
    return splitMentions(text, users).map((part) => {
      const isMention = part.everyone ? mentions.room === true : part.user !== undefined;
      if (!isMention) return part.text;
      const mine = part.everyone || part.user === state.me?.user;
      const { user } = part;
      if (user === undefined) return h('span', { class: `mention${mine ? ' mine' : ''}` }, part.text);
      // The keyboard finds people in the panel beside the room.
      return h(
        'span',
        { class: `mention${mine ? ' mine' : ''}`, title: `@${user}`, onclick: () => personDialog(app, user) },
        `@${state.names.get(user) ?? user}`,
      );
    });
  }

  function inline(node) {
    if (node.type === 'text') return words(node.text);
    if (node.type === 'code') return [h('code', {}, node.text)];
    if (node.type === 'link') return [link(node.href, {}, node.text)];
    const children = () => node.children.flatMap(inline);
    if (node.type === 'named') return [namedLink(node, children())];
    if (node.type === 'spoiler') return [spoiler(node, children)];
    return [h(ELEMENTS[node.type], {}, children())];
  }

  function block(node) {
    if (node.type === 'code') return codeBlock(node, { isGrowing: isWriting(message) });
    // It is none of the page's own headings, by which screen readers find their way.
    if (node.type === 'heading')
      return h('p', { class: 'heading', data: { level: node.level } }, h('strong', {}, node.children.flatMap(inline)));
    if (node.type === 'quote') return h('blockquote', {}, blocks(node.children));
    if (node.type === 'rule') return h('hr');
    if (node.type === 'table') return table(node);
    if (node.type === 'list') return h('ul', {}, node.items.map(item));
    return h('p', {}, node.children.flatMap(inline));
  }

  const item = (node) =>
    h('li', {}, markers(node), h('div', {}, node.children.flatMap(inline), node.blocks.map(block)));

  /** It takes the focus, so that the keyboard can scroll it. */
  function table({ aligns, children: rows }) {
    const row = ({ children: cells }, index) =>
      h(
        'tr',
        {},
        cells.map(({ children }, column) => {
          const tag = index === 0 && children.length > 0 ? 'th' : 'td';
          const cell = h(tag, { data: { align: aligns[column] ?? 'start' } }, children.flatMap(inline));
          cell.classList.toggle('long-cell', cell.textContent.length > SHORT_CELL_CHARS);
          return cell;
        }),
      );
    const props = { class: 'table', tabindex: 0, role: 'group', 'aria-label': t('message.table') };
    return h('div', props, h('table', {}, h('tbody', {}, rows.map(row))));
  }

  /** A single paragraph needs no element. */
  function blocks(nodes) {
    return nodes.length === 1 && nodes[0].type === 'paragraph' ? nodes[0].children.flatMap(inline) : nodes.map(block);
  }

  return { blocks };
}
