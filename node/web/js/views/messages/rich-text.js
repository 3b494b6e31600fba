// Draws the formatted text of a message (text/markdown.js), with its mentions and links.

import { t } from '../../i18n/index.js';
import { splitMentions, withNames } from '../../state/mentions.js';
import { isWriting } from '../../state/messages.js';
import { authorName } from '../../state/profiles.js';
import { parseMarkdown } from '../../text/markdown.js';
import { boxOf, bulletOf, HIDDEN, leavesOf } from '../../text/plain-text.js';
import { shortened } from '../../text/shortened.js';
import { shownText } from '../../text/unfinished.js';
import { useLayoutEffect, useMemo, useRef, useState, v } from '../../vdom.js';
import { personDialog } from '../people/person-card.js';
import { withRoomLinks } from '../rooms/room-links.js';
import { CodeBlock } from './code-block.js';

export const richText = (app, message, state) => v(RichText, { app, message, state });

/** A long text ends with a button that shows the rest. What the user has seen grow does not fold at its end. */
function RichText({ app, message, state }) {
  const [isWhole, setWhole] = useState(isWriting(message));
  const text = shownText(message);
  const blocks = useMemo(() => parseMarkdown(text), [text]);
  useKeptSelection(text);
  const start = isWhole ? null : shortened(blocks);
  const unfold = ({ currentTarget }) => {
    currentTarget.dispatchEvent(new Event('unfolded', { bubbles: true }));
    focusRow(currentTarget);
    setWhole(true);
  };
  const more = { type: 'button', class: 'show-more', 'data-do': 'show-more', onclick: unfold };
  return [drawer(app, message, state)(start ?? blocks), start && v('div', {}, v('button', more, t('message.more')))];
}

const focusRow = (el) => el.closest('.message')?.focus({ preventScroll: true });

/** Browsers end a selection in a text node that gets another text, even if it only grows. */
function useKeptSelection(text) {
  const drawn = useRef(text);
  const selection = drawn.current !== text && getSelection();
  const { anchorNode, anchorOffset, focusNode, focusOffset } = selection;
  const before = () => [anchorNode.data?.slice(0, anchorOffset), focusNode.data?.slice(0, focusOffset)].join('\n');
  const selected = (anchorNode instanceof Text || focusNode instanceof Text) && before();
  useLayoutEffect(() => {
    drawn.current = text;
    if (!selected || selection.anchorNode !== anchorNode || selection.focusNode !== focusNode) return;
    const isLost = selection.anchorOffset !== anchorOffset || selection.focusOffset !== focusOffset;
    const end = (node, offset) => [node, Math.min(offset, node.length ?? node.childNodes.length)];
    if (isLost && before() === selected)
      selection.setBaseAndExtent(...end(anchorNode, anchorOffset), ...end(focusNode, focusOffset));
  }, [text]);
}

/** The words are not in the page until they are asked for, so nothing reads or copies them. */
function Spoiler({ children }) {
  const [isOpen, setOpen] = useState(false);
  if (isOpen) return v('span', { key: 'open', class: 'spoiler' }, children);
  const show = (press) => {
    if (press.type === 'keydown' && press.key !== 'Enter' && press.key !== ' ') return;
    press.preventDefault();
    focusRow(press.currentTarget);
    setOpen(true);
  };
  const label = t('message.spoiler');
  const props = { role: 'button', tabindex: 0, title: label, 'aria-label': label, 'data-do': 'spoiler' };
  return v('span', { class: 'spoiler covered', ...props, onclick: show, onkeydown: show }, HIDDEN);
}

const link = (href, props, ...children) =>
  v('a', { href, target: '_blank', rel: 'noopener noreferrer', ...props }, ...children);

/** Where it leads stands beside the name, since phones have no pointer. The name cannot turn its letters around. */
const namedLink = ({ href, leadsTo }, name) =>
  link(
    href,
    { class: 'named', title: href },
    v('bdi', {}, name),
    ' ',
    v('span', { class: 'leads-to', dir: 'ltr' }, `(${leadsTo})`),
  );

/** A cell of a table with at most so many characters stays on one line. */
const SHORT_CELL_CHARS = 16;

/** The box of a task takes the place of a bullet, and follows a number. */
function markers(item) {
  const bullet = v('span', { class: 'marker' }, bulletOf(item));
  if (item.done === undefined) return [bullet];
  const label = t(item.done ? 'message.taskDone' : 'message.taskOpen');
  const box = v('span', { class: 'marker', role: 'img', 'aria-label': label }, boxOf(item));
  return bulletOf(item) === '•' ? [box] : [bullet, box];
}

function drawer(app, message, state) {
  const { mentions } = message;
  const users = new Set(mentions?.users ?? []);
  const ELEMENTS = { strong: 'strong', em: 'em', del: 'del' };

  /** Highlights only the mentions that the server confirmed. Other words with an @ are plain text. */
  function words(text) {
    if (mentions === undefined) return [withNames({ ...message, text }, state.names)];
    return splitMentions(text, users).map((part) => {
      const isMention = part.everyone ? mentions.room === true : part.user !== undefined;
      if (!isMention) return part.text;
      const mine = part.everyone || part.user === state.me?.user;
      const { user } = part;
      if (user === undefined) return v('span', { class: `mention${mine ? ' mine' : ''}` }, part.text);
      // The keyboard finds people in the panel beside the room.
      return v(
        'span',
        { class: `mention${mine ? ' mine' : ''}`, title: `@${user}`, onclick: () => personDialog(app, user) },
        `@${authorName(state, { user, room: message.room })}`,
      );
    });
  }

  const linked = (part) => (typeof part === 'string' ? withRoomLinks(app, part) : part);
  const inline = (node) => inlineOf(node, false);

  function inlineOf(node, isInLink) {
    if (node.type === 'text') return isInLink ? words(node.text) : words(node.text).flatMap(linked);
    if (node.type === 'code') return [v('code', {}, node.text)];
    if (node.type === 'link') return [link(node.href, {}, node.text)];
    const children = () => node.children.flatMap((each) => inlineOf(each, isInLink || node.type === 'named'));
    if (node.type === 'named') return [namedLink(node, children())];
    if (node.type === 'spoiler') return [v(Spoiler, { key: `${node.at} ${message.edited?.at_ms}` }, children())];
    return [v(ELEMENTS[node.type], {}, children())];
  }

  function block(node) {
    if (node.type === 'code') return v(CodeBlock, { ...node, isGrowing: isWriting(message) });
    // It is none of the page's own headings, by which screen readers find their way.
    if (node.type === 'heading')
      return v('p', { class: 'heading', 'data-level': node.level }, v('strong', {}, node.children.flatMap(inline)));
    if (node.type === 'quote') return v('blockquote', {}, blocks(node.children));
    if (node.type === 'rule') return v('hr');
    if (node.type === 'table') return table(node);
    if (node.type === 'list') return v('ul', {}, node.items.map(item));
    return v('p', {}, node.children.flatMap(inline));
  }

  const item = (node) =>
    v('li', {}, markers(node), v('div', {}, node.children.flatMap(inline), node.blocks.map(block)));

  /** It takes the focus, so that the keyboard can scroll it. */
  function table({ aligns, children: rows }) {
    const row = ({ children: cells }, index) =>
      v(
        'tr',
        {},
        cells.map(({ children }, column) => {
          const tag = index === 0 && children.length > 0 ? 'th' : 'td';
          const chars = leavesOf([{ type: 'paragraph', children }]).reduce(
            (sum, { text = '' }) => sum + text.length,
            0,
          );
          const props = { class: chars > SHORT_CELL_CHARS && 'long-cell', 'data-align': aligns[column] ?? 'start' };
          return v(tag, props, children.flatMap(inline));
        }),
      );
    const props = { class: 'table', tabindex: 0, role: 'group', 'aria-label': t('message.table') };
    return v('div', props, v('table', {}, v('tbody', {}, rows.map(row))));
  }

  /** A single paragraph needs no element, unless others may follow it. */
  function blocks(nodes) {
    const isBare = nodes.length === 1 && nodes[0].type === 'paragraph' && !message.live;
    return isBare ? nodes[0].children.flatMap(inline) : nodes.map(block);
  }

  return blocks;
}
