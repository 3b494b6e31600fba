// The content of a message: its text, media, the quoted message, reactions and marks.

import { fullTime, t } from '../../i18n/index.js';
import { isFolded } from '../../state/blocked.js';
import { isStoredHere, isVideo } from '../../state/files.js';
import { withNames } from '../../state/mentions.js';
import { isWriting } from '../../state/messages.js';
import { authorName } from '../../state/profiles.js';
import { quotedAt } from '../../state/quotes.js';
import { unreadInThread } from '../../state/rooms.js';
import { isSaved } from '../../state/saved.js';
import { plainText } from '../../text/plain-text.js';
import { shownText } from '../../text/unfinished.js';
import { v, vIcon } from '../../vdom.js';
import { messageFile } from '../files/message-file.js';
import { Poll } from '../polls/poll.js';
import { endedEmpty, endText } from './live.js';
import { richText } from './rich-text.js';
import { replyCount } from './rows.js';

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

export function bubble(app, message, state) {
  if (message.deleted) return v('div', { class: 'bubble deleted' }, t('message.deleted'));
  const type = message.content?.type ?? 'text';
  if (type === 'opaque') return v('div', { class: 'bubble deleted' }, opaqueText(message));
  if (endedEmpty(message)) return v('div', { class: 'bubble deleted' }, endText(message));
  if (message.poll) return v('div', { class: 'bubble' }, v(Poll, { app, message }, richText(app, message, state)));
  const large = type === 'text' && !message.live && EMOJI_ONLY.test(message.text);
  const forwarded =
    message.forward &&
    v('span', { class: 'forwarded' }, t('message.forwarded', { name: nameOf(state, message.forward.user) }));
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

/** Stands for a message of somebody whom the user has blocked. */
export function blockedBubble(app, room, { seq }) {
  const show = () => app.store.dispatch({ type: 'blocked_message_shown', room, seq });
  const props = { type: 'button', class: 'show-more', 'data-do': 'show-blocked', onclick: show };
  return v('div', { class: 'bubble blocked' }, t('message.blocked'), ' ', v('button', props, t('message.showBlocked')));
}

/** A file with its caption below. */
function mediaBubble(app, message, state, forwarded) {
  const { content, text } = message;
  const here = isStoredHere(content);
  return v(
    'div',
    { class: `bubble${here ? ` with-${content.type}` : ''}`, dir: 'auto' },
    forwarded,
    here ? messageFile(app, message) : mediaLink(content, content.type),
    text && v('div', { class: 'caption' }, richText(app, message, state)),
  );
}

const nameOf = (state, user) => authorName(state, { user });

/** Media that are kept elsewhere are not loaded. There is a link, or the name if there is no web address. */
function mediaLink(content, type) {
  const label = `${t(`content.${type}`)}${content.name ? ` · ${content.name}` : ''}`;
  if (!/^https?:\/\//.test(content.url ?? '')) return v('span', { class: 'media' }, label);
  return v('a', { class: 'media', href: content.url, target: '_blank', rel: 'noopener noreferrer' }, label);
}

/** The quoted message above a reply. A click shows it. */
export function quote(app, room, seq, state) {
  const target = quotedAt(state, room, seq);
  const text = target ? `${authorName(state, target)}: ${previewText(target, state)}` : t('message.earlier');
  return v(
    'button',
    {
      type: 'button',
      class: 'quote',
      tabindex: -1,
      'data-do': 'to-quoted',
      'aria-label': t('message.answers', { text }),
      onclick: () => app.showMessage(room, seq),
    },
    text,
  );
}

/** The reactions below a message. A click adds or removes the user's own. */
export function reactions(app, room, message) {
  if (!message.reactions?.length) return null;
  return v(
    'ul',
    { class: 'reactions', 'aria-label': t('message.reactions') },
    message.reactions.map(({ emoji, count, mine = false }) =>
      v(
        'li',
        { key: emoji },
        v(
          'button',
          {
            type: 'button',
            tabindex: -1,
            class: `reaction${mine ? ' mine' : ''}`,
            'aria-pressed': String(mine),
            'data-emoji': emoji,
            onclick: () => app.actions.react(room, message.seq, emoji, !mine),
          },
          v('span', {}, emoji),
          v('span', { class: 'count' }, String(count)),
        ),
      ),
    ),
  );
}

/** The link from a message to its thread. */
export function threadLink(app, room, { seq, thread, replies }) {
  const n = replyCount(replies);
  if (!thread && n === 0) return null;
  const unread = unreadInThread(app.store.state, room, seq);
  return v(
    'button',
    {
      type: 'button',
      class: 'thread-link',
      tabindex: -1,
      'data-do': 'open-thread',
      onclick: () => app.threads.open(room, thread ?? seq),
    },
    vIcon('thread'),
    replies ? t('message.replies', { n }) : t('message.inThread'),
    unread > 0 && v('span', { class: 'badge mentioned' }, t('threads.new', { n: unread })),
  );
}

/** The marks beside the time: saved, pinned, edited, sent by a server. */
export function marks(message, state) {
  const { edited, pinned_ms, deleted, server } = message;
  return [
    !deleted &&
      isSaved(state, message) &&
      v(
        'span',
        { class: 'saved-mark', role: 'img', 'aria-label': t('saved.mark'), title: t('saved.mark') },
        vIcon('bookmark'),
      ),
    pinned_ms !== undefined &&
      v(
        'span',
        { class: 'message-mark', title: t('message.pinned') },
        v('span', { 'aria-hidden': 'true' }, '📌'),
        v('span', { class: 'sr-only' }, t('message.pinned')),
      ),
    edited && !deleted && v('span', { class: 'message-mark', title: fullTime(edited.at_ms) }, t('message.edited')),
    server && v('span', { class: 'message-mark by-server', title: t('server.markText') }, t('server.mark')),
  ];
}
