// @ts-check
// The bubble of a message: its text, poll or file.

import { t } from '../../i18n/index.js';
import { isStoredHere } from '../../state/files.js';
import { isWriting } from '../../state/messages.js';
import { isPreviewed } from '../../state/permissions.js';
import { authorName } from '../../state/profiles.js';
import { v } from '../../vdom.js';
import { messageFile } from '../files/message-file.js';
import { Poll } from '../polls/poll.js';
import { endedEmpty, endText } from './live.js';
import { MEDIA, opaqueText } from './message-content.js';
import { richText } from './rich-text.js';

/** @import { VNode } from '../../preact.js' */
/** @import { EventMessage as Message } from '../../sdk.js' */
/** @import { App, State } from '../../types.js' */
/** @typedef {{ type: 'image' | 'voice' | 'file', name?: string, url?: string }} Media */

/** One to three emoji without text are shown large. */
const EMOJI_ONLY =
  /^(?:\p{Extended_Pictographic}(?:\uFE0F|\p{Emoji_Modifier})?(?:\u200D\p{Extended_Pictographic}\uFE0F?)*){1,3}$/u;

/** @type {(app: App, message: Message, state: State) => VNode} */
export function bubble(app, message, state) {
  if (message.deleted) return v('div', { class: 'bubble deleted' }, t('message.deleted'));
  const type = message.content?.type ?? 'text';
  if (type === 'opaque') return v('div', { class: 'bubble deleted' }, opaqueText(message));
  if (endedEmpty(message)) return v('div', { class: 'bubble deleted' }, endText(message));
  if (message.poll) return v('div', { class: 'bubble' }, v(Poll, { app, message }, richText(app, message, state)));
  const large = type === 'text' && !message.live && EMOJI_ONLY.test(message.text);
  const forwarded =
    message.forward &&
    v(
      'span',
      { class: 'forwarded' },
      t('message.forwarded', { name: authorName(state, { user: message.forward.user }) }),
    );
  if (MEDIA.has(type)) return mediaBubble(app, message, state, forwarded);
  const note = isWriting(message) && message.text.trim() === '' && v('span', { class: 'live-note' }, t('live.writing'));
  return v(
    'div',
    { class: `bubble${large ? ' emoji' : ''}`, dir: 'auto', 'aria-busy': isWriting(message) || null },
    forwarded,
    note,
    large ? message.text : richText(app, message, state),
  );
}

/** Stands for a blocked person's message. @type {(app: App, room: string, message: Message) => VNode} */
export function blockedBubble(app, room, { seq }) {
  const show = () => app.store.dispatch({ type: 'blocked_message_shown', room, seq });
  const props = { type: 'button', class: 'show-more', 'data-do': 'show-blocked', onclick: show };
  return v('div', { class: 'bubble blocked' }, t('message.blocked'), ' ', v('button', props, t('message.showBlocked')));
}

/** A file with its caption below. @type {(app: App, message: Message, state: State, forwarded?: VNode) => VNode} */
function mediaBubble(app, message, state, forwarded) {
  const { text } = message;
  const content = /** @type {Media} */ (message.content);
  const here = isStoredHere(content) && !isPreviewed(state, message.room);
  return v(
    'div',
    { class: `bubble${here ? ` with-${content.type}` : ''}`, dir: 'auto' },
    forwarded,
    here ? messageFile(app, message) : mediaLink(content),
    text && v('div', { class: 'caption' }, richText(app, message, state)),
  );
}

/** Media that are kept elsewhere, or only for members, are not loaded. There is a link, or else the name. @param {Media} content */
function mediaLink(content) {
  const label = `${t(`content.${content.type}`)}${content.name ? ` · ${content.name}` : ''}`;
  if (!/^https?:\/\//.test(content.url ?? '')) return v('span', { class: 'media' }, label);
  return v('a', { class: 'media', href: content.url, target: '_blank', rel: 'noopener noreferrer' }, label);
}
