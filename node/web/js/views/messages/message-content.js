// A message as plain text, and what stands around its bubble: the quoted message, reactions and marks.

import { fullTime, t } from '../../i18n/index.js';
import { isStoredHere, isVideo } from '../../state/files.js';
import { withNames } from '../../state/mentions.js';
import { isWriting } from '../../state/messages.js';
import { isPreviewed } from '../../state/permissions.js';
import { authorName, briefAuthorName } from '../../state/profiles.js';
import { quotedAt } from '../../state/quotes.js';
import { unreadInThread } from '../../state/rooms.js';
import { isSaved } from '../../state/saved.js';
import { isFolded } from '../../state/without-blocked.js';
import { plainText } from '../../text/plain-text.js';
import { shownText } from '../../text/unfinished.js';
import { v, vIcon } from '../../vdom.js';
import { endedEmpty, endText } from './live.js';
import { replyCount } from './rows.js';

export const MEDIA = new Set(['image', 'voice', 'file']);

/** Message → its text without marks. Lists ask for it at each redraw. */
const plainTexts = new WeakMap();

function plainOf(message) {
  const known = plainTexts.get(message) ?? plainText(shownText(message));
  plainTexts.set(message, known);
  return known;
}

/** In a secret room the device knows why it cannot read a message. */
export const opaqueText = (message) =>
  t(
    { earlier: 'secret.earlier', failed: 'secret.failed', unaccepted: 'trust.withheld' }[message.unreadable] ??
      'content.opaque',
  );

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

/** The quoted message above a reply. A click shows it. */
export function quote(app, room, seq, state) {
  const target = quotedAt(state, room, seq);
  const line = (nameOf) => (target ? `${nameOf(state, target)}: ${previewText(target, state)}` : t('message.earlier'));
  return v(
    'button',
    {
      type: 'button',
      class: 'quote',
      tabindex: -1,
      'data-do': 'to-quoted',
      'aria-label': t('message.answers', { text: line(authorName) }),
      onclick: () => app.showMessage(room, seq),
    },
    line(briefAuthorName),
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
            disabled: isPreviewed(app.store.state, room),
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
