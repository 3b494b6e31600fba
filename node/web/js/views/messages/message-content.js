// The content of a message: its text, media, the quoted message, reactions and marks.

import { h, icon } from '../../dom.js';
import { fullTime, t } from '../../i18n/index.js';
import { isFolded } from '../../state/blocked.js';
import { isStoredHere, isVideo } from '../../state/files.js';
import { withNames } from '../../state/mentions.js';
import { isWriting } from '../../state/messages.js';
import { authorName } from '../../state/profiles.js';
import { quotedAt } from '../../state/quotes.js';
import { unreadInThread } from '../../state/rooms.js';
import { isSaved } from '../../state/saved.js';
import { previewOf } from '../../state/web-previews.js';
import { plainText } from '../../text/plain-text.js';
import { shownText } from '../../text/unfinished.js';
import { messageFile } from '../files/message-file.js';
import { pollView } from '../polls/poll.js';
import { endedEmpty, endText, liveBubble } from './live.js';
import { richText } from './rich-text.js';

/** One to three emoji without text are shown large. */
const EMOJI_ONLY =
  /^(?:\p{Extended_Pictographic}(?:\uFE0F|\p{Emoji_Modifier})?(?:\u200D\p{Extended_Pictographic}\uFE0F?)*){1,3}$/u;
const MEDIA = new Set(['image', 'voice', 'file']);

/** Message → its text without marks. Lists ask for it at each redraw. */
const plainTexts = new WeakMap();

function plainOf(message) {
  const known = plainTexts.get(message) ?? plainText(shownText(message));
  plainTexts.set(message, known);
  return known;
}

/** In a secret room the device knows why it cannot read a message. */
const opaqueText = ({ unreadable }) =>
  t({ earlier: 'secret.earlier', failed: 'secret.failed' }[unreadable] ?? 'content.opaque');

/** A message as plain text, for lists and screen readers. `state` has the names of those whom it mentions. */
export function previewText(message, state) {
  if (message.deleted) return t('message.deleted');
  if (isFolded(state, message)) return t('message.blocked');
  if (isWriting(message)) return t('live.writing');
  if (endedEmpty(message)) return endText(message);
  const type = message.content?.type ?? 'text';
  if (type === 'opaque') return opaqueText(message);
  const text = withNames({ ...message, text: plainOf(message) }, state.names);
  if (type === 'poll') return `[${t('content.poll')}] ${text}`;
  if (!MEDIA.has(type)) return text;
  const { content } = message;
  // Pictures and recordings have names like IMG_2041.
  const name = type === 'file' || !isStoredHere(content) ? content.name : '';
  const label = isVideo(content) ? t('files.video') : t(`content.${type}`);
  return `[${label}] ${text || name || ''}`.trim();
}

/** `unfolded` has the long messages that are shown in full (rich-text.js). */
export function bubble(app, message, state, unfolded) {
  if (message.deleted) return h('div', { class: 'bubble deleted' }, t('message.deleted'));
  const type = message.content?.type ?? 'text';
  if (type === 'opaque') return h('div', { class: 'bubble deleted' }, opaqueText(message));
  if (isWriting(message)) return liveBubble(app, message, state, unfolded);
  if (endedEmpty(message)) return h('div', { class: 'bubble deleted' }, endText(message));
  if (message.poll)
    return h('div', { class: 'bubble' }, pollView(app, message, richText(app, message, state, unfolded)));
  const large = type === 'text' && !message.live && EMOJI_ONLY.test(message.text);
  const forwarded =
    message.forward &&
    h('span', { class: 'forwarded' }, t('message.forwarded', { name: nameOf(state, message.forward.user) }));
  if (MEDIA.has(type)) return mediaBubble(app, message, state, forwarded, unfolded);
  return h(
    'div',
    { class: `bubble${large ? ' emoji' : ''}`, dir: 'auto' },
    forwarded,
    large ? message.text : richText(app, message, state, unfolded),
  );
}

/** Stands for a message of somebody whom the user has blocked. */
export function blockedBubble(app, room, { seq }) {
  const show = ({ currentTarget }) => {
    currentTarget.closest('.message').focus({ preventScroll: true });
    app.store.dispatch({ type: 'blocked_message_shown', room, seq });
  };
  const props = { type: 'button', class: 'show-more', data: { do: 'show-blocked' }, onclick: show };
  return h('div', { class: 'bubble blocked' }, t('message.blocked'), ' ', h('button', props, t('message.showBlocked')));
}

/** A file with its caption below. */
function mediaBubble(app, message, state, forwarded, unfolded) {
  const { content, text } = message;
  const here = isStoredHere(content);
  return h(
    'div',
    { class: `bubble${here ? ` with-${content.type}` : ''}`, dir: 'auto' },
    forwarded,
    here ? messageFile(app, message) : mediaLink(content, content.type),
    text && h('div', { class: 'caption' }, richText(app, message, state, unfolded)),
  );
}

const nameOf = (state, user) => authorName(state, { user });

/** Media that are kept elsewhere are not loaded. There is a link, or the name if there is no web address. */
function mediaLink(content, type) {
  const label = `${t(`content.${type}`)}${content.name ? ` · ${content.name}` : ''}`;
  if (!/^https?:\/\//.test(content.url ?? '')) return h('span', { class: 'media' }, label);
  return h('a', { class: 'media', href: content.url, target: '_blank', rel: 'noopener noreferrer' }, label);
}

/** The page does not load a room's picture either. It shows a link. */
export function pictureLink(picture) {
  if (!/^https?:\/\//.test(picture)) return h('p', { class: 'kind' }, `${t('room.picture')}: ${picture}`);
  return h('a', { class: 'kind', href: picture, target: '_blank', rel: 'noopener noreferrer' }, t('room.picture'));
}

/** The quoted message above a reply. A click shows it. */
export function quote(app, room, seq, state) {
  const target = quotedAt(state, room, seq);
  const text = target ? `${authorName(state, target)}: ${previewText(target, state)}` : t('message.earlier');
  return h(
    'button',
    {
      type: 'button',
      class: 'quote',
      tabindex: -1,
      data: { do: 'to-quoted' },
      'aria-label': t('message.answers', { text }),
      onclick: () => app.showMessage(room, seq),
    },
    text,
  );
}

/** The reactions below a message. A click adds or removes the user's own. */
export function reactions(app, room, message) {
  if (!message.reactions?.length) return null;
  return h(
    'ul',
    { class: 'reactions', 'aria-label': t('message.reactions') },
    message.reactions.map(({ emoji, count, mine = false }) =>
      h(
        'li',
        {},
        h(
          'button',
          {
            type: 'button',
            tabindex: -1,
            class: `reaction${mine ? ' mine' : ''}`,
            'aria-pressed': String(mine),
            data: { emoji },
            onclick: () => app.actions.react(room, message.seq, emoji, !mine),
          },
          h('span', {}, emoji),
          h('span', { class: 'count' }, String(count)),
        ),
      ),
    ),
  );
}

/** The link from a message to its thread. */
export function threadLink(app, room, { seq, thread, replies }) {
  if (!thread && !replies) return null;
  const unread = unreadInThread(app.store.state, room, seq);
  return h(
    'button',
    {
      type: 'button',
      class: 'thread-link',
      tabindex: -1,
      data: { do: 'open-thread' },
      onclick: () => app.threads.open(room, thread ?? seq),
    },
    icon('thread'),
    replies ? t('message.replies', { n: replies.count }) : t('message.inThread'),
    unread > 0 && h('span', { class: 'badge mentioned' }, t('threads.new', { n: unread })),
  );
}

/** The marks beside the time: saved, pinned, edited, sent by a server. */
export function marks(message, state) {
  const { edited, pinned_ms, deleted, server } = message;
  return [
    !deleted &&
      isSaved(state, message) &&
      h(
        'span',
        { class: 'saved-mark', role: 'img', 'aria-label': t('saved.mark'), title: t('saved.mark') },
        icon('bookmark'),
      ),
    pinned_ms !== undefined &&
      h(
        'span',
        { class: 'message-mark', title: t('message.pinned') },
        h('span', { 'aria-hidden': 'true' }, '📌'),
        h('span', { class: 'sr-only' }, t('message.pinned')),
      ),
    edited && !deleted && h('span', { class: 'message-mark', title: fullTime(edited.at_ms) }, t('message.edited')),
    server && h('span', { class: 'message-mark by-server', title: t('server.markText') }, t('server.mark')),
  ].filter(Boolean);
}

/** Equal for two messages that look the same. */
export function contentSignature(message, room, state) {
  const { content, edited, deleted, reactions: reacted, replies, pinned_ms, forward, reply } = message;
  const target = reply && quotedAt(state, room, reply);
  const quoted = target && [authorName(state, target), previewText(target, state)];
  return JSON.stringify([
    // A text that grows is changed in place (live.js).
    isWriting(message) || withNames(message, state.names),
    message.live,
    message.unreadable,
    state.names.get(message.stopped_by),
    message.buttons,
    message.pressed,
    content,
    edited,
    deleted,
    reacted,
    replies,
    replies && unreadInThread(state, room, message.seq),
    pinned_ms,
    isSaved(state, message),
    forward && nameOf(state, forward.user),
    quoted,
    // `undefined` would become null.
    previewOf(state, message) ?? typeof previewOf(state, message),
  ]);
}
