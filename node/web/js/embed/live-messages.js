// @ts-check
// The messages of the live chat, each as one line of plain text. It stays at the end until the user scrolls up.

import { h } from '../dom.js';
import { render, v } from '../vdom.js';
import { setText, wordFor } from './live-words.js';

/** @import { EventMessage } from '../sdk.js' */
/** @import { Words } from './live-words.js' */

/** So near the end the list goes on following it. */
const END_PX = 24;
const SYSTEM = '_server';

export function liveMessages() {
  const list = h('ol');
  const empty = h('p', { class: 'no-messages' });
  const scroll = h('div', { class: 'live-scroll', role: 'log', tabindex: 0, onscroll: scrolled }, empty, list);
  const jump = h('button', { type: 'button', class: 'primary', hidden: true, data: { do: 'jump' }, onclick: toEnd });
  const el = h('div', { class: 'live-messages' }, scroll, jump);
  let isFollowing = true;
  /** Where the list was when it last went to its end. */
  let endTop = 0;
  let newestSeq = 0;
  new ResizeObserver(() => isFollowing && toEnd()).observe(scroll);

  function toEnd() {
    scroll.scrollTop = scroll.scrollHeight;
    endTop = scroll.scrollTop;
    isFollowing = true;
    jump.hidden = true;
  }

  function scrolled() {
    const isAtEnd = scroll.scrollHeight - scroll.scrollTop - scroll.clientHeight < END_PX;
    // The event of `toEnd` comes a frame late, when the list may have another size.
    if (isAtEnd || scroll.scrollTop !== endTop) isFollowing = isAtEnd;
    if (isAtEnd) jump.hidden = true;
  }

  /** @type {(messages: readonly EventMessage[], words: Words, isLoaded: boolean) => void} */
  function update(messages, words, isLoaded) {
    const shown = messages.filter(isShown);
    const seq = shown.at(-1)?.seq ?? 0;
    scrolled();
    render(
      shown.map((message) => row(message, words)),
      list,
    );
    scroll.ariaLabel = words.title;
    setText(jump, words.newMessages);
    setText(empty, isLoaded && shown.length === 0 ? words.start : '');
    if (isFollowing) toEnd();
    else if (seq > newestSeq) jump.hidden = false;
    newestSeq = seq;
  }

  return { el, update };
}

/** @param {EventMessage} message */
function isShown({ deleted, thread, reply, content }) {
  const isOnlyInThread = thread !== undefined && reply !== thread;
  return !deleted && !isOnlyInThread && content?.type !== 'opaque';
}

/** A mark has a box of its own before the name, which no name can imitate. @type {(message: EventMessage, words: Words) => import('../preact.js').VNode} */
function row(message, words) {
  const { seq, user, sender, webhook, bot, content, text } = message;
  const mark = user === SYSTEM ? 'system' : bot || webhook ? 'bot' : sender?.role;
  const name = user === SYSTEM ? '' : (webhook?.name ?? sender?.name ?? words.someone);
  const attached = content && content.type !== 'system' && wordFor(words, content.type);
  return v(
    'li',
    { key: seq, 'data-seq': seq },
    mark && [v('span', { class: 'role' }, wordFor(words, mark)), ' '],
    name && [v('bdi', { class: 'name' }, name), ' '],
    v('bdi', { class: 'text' }, attached ? `${attached} ${text}` : text),
  );
}
