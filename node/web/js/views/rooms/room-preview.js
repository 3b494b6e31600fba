// @ts-check
// The messages of an open room that the user has not joined. They are read when it is opened, and not kept.

import { h } from '../../dom.js';
import { errorText, fullTime, t } from '../../i18n/index.js';
import { isFolded } from '../../state/blocked.js';
import { authorName } from '../../state/profiles.js';
import { isOnlyInThread } from '../../state/thread.js';
import { render, v } from '../../vdom.js';
import { isFlat, onLayout } from '../messages/layout.js';
import { previewText } from '../messages/message-content.js';
import { richText } from '../messages/rich-text.js';

/** @import { App, State } from '../../types.js' */
/** @typedef {Extract<import('../../sdk.js').Event, { kind: 'message' }>} Message */

/** A page may have only joins and reactions, so one step reads up to this many to find messages. */
const PAGES_MAX = 5;
const MESSAGES_MIN = 20;

/** @param {App} app @param {string} room */
export function roomPreview(app, room) {
  const el = h('div', { class: 'room-preview', tabindex: 0, role: 'group', 'aria-label': t('room.messages') });
  let messages = /** @type {Message[]} */ ([]);
  /** Where the next page ends, or null at the beginning of the room. @type {{ before?: number } | null} */
  let next = {};
  let [isLoading, problem] = [false, ''];
  let { names } = app.store.state;

  async function load() {
    if (isLoading) return;
    [isLoading, problem] = [true, ''];
    draw();
    try {
      const wanted = messages.length + MESSAGES_MIN;
      for (let pages = 0; next && pages < PAGES_MAX && messages.length < wanted; pages++) await loadPage();
    } catch (error) {
      problem = errorText(error);
    }
    isLoading = false;
    draw();
  }

  async function loadPage() {
    const { events, more } = await app.call('history', { room, ...next });
    const page = events.filter((event) => event.kind === 'message').filter((it) => !it.deleted && !isOnlyInThread(it));
    for (const user of page.flatMap((it) => [it.user, ...(it.mentions?.users ?? [])])) app.sync.requestName(user);
    messages = [...page, ...messages];
    next = more && events[0] ? { before: events[0].seq } : null;
  }

  /** Files, polls and threads need a membership, so they are only named. @param {Message} message */
  function row(message) {
    const { state } = app.store;
    const isText = (message.content?.type ?? 'text') === 'text' && !isFolded(state, message);
    const replies = message.replies && t('message.replies', { n: message.replies.count });
    return v(
      'li',
      { key: message.seq },
      v('strong', { dir: 'auto' }, authorName(state, message)),
      v(
        'small',
        {},
        [(message.bot || message.webhook) && t('message.program'), fullTime(message.at_ms), replies]
          .filter(Boolean)
          .join(' · '),
      ),
      v('div', { class: 'bubble', dir: 'auto' }, isText ? richText(app, message, state) : previewText(message, state)),
    );
  }

  function draw() {
    el.classList.toggle('flat', isFlat());
    const label = t(isLoading ? 'room.loading' : problem ? 'thread.again' : 'rooms.more');
    const more = next && v('button', { type: 'button', class: 'quiet', onclick: load }, label);
    render(v('div', {}, v('p', { class: 'hint', role: 'status' }, problem), more, v('ol', {}, messages.map(row))), el);
  }

  void load();
  return {
    el,
    destroy: onLayout(() => el.classList.toggle('flat', isFlat())),
    /** @param {State} state */
    update(state) {
      if (names !== state.names) draw();
      ({ names } = state);
    },
  };
}
