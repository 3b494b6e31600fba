// The menu of a message. It offers what the user's role allows.

import { copyText } from '../../clipboard.js';
import { h, icon, plainButton } from '../../dom.js';
import { errorText, t } from '../../i18n/index.js';
import { draftKey } from '../../state/drafts.js';
import { isPicture } from '../../state/files.js';
import { withNames } from '../../state/mentions.js';
import { isPreviewed, mayActOn, messageRights } from '../../state/permissions.js';
import { authorName } from '../../state/profiles.js';
import { isSaved, offersSaved } from '../../state/saved.js';
import { messageAt } from '../../state/thread.js';
import { withWaitingChanges } from '../../state/waiting.js';
import { opener } from '../files/message-file.js';
import { personDialog } from '../people/person-card.js';
import { reportDialog } from '../people/report.js';
import { sanctionDialog } from '../rooms/bans.js';
import { confirmDialog } from '../shared/dialog.js';
import { openEmojiPicker, recentEmoji, rememberEmoji } from '../shared/emoji-picker.js';
import { openMenu, SEPARATOR } from '../shared/menu.js';
import { closingWith } from '../shared/removed.js';
import { toast } from '../shared/toast.js';
import { editsDialog } from './edit-history.js';
import { forwardDialog } from './forward.js';
import { previewText } from './message-content.js';
import { reactionsDialog } from './reactions.js';
import { setSaved } from './saved.js';
import { deleteKeepingCaption } from './take-back.js';

/** So many reactions are offered at once. The picker has all others. */
const QUICK_REACTIONS = 6;

/**
 * `place` says where the message is shown: `{ room }`, or `{ room, thread }` in an open thread. The menu opens at
 * `anchor` (shared/menu.js), or else at the message.
 */
export function messageMenu(app, { room, thread = null }, seq, anchor = null) {
  const state = app.store.state;
  const message = messageAt(state, room, seq);
  if (message?.kind !== 'message' || message.deleted) return;
  const rights = messageRights(state.rooms.get(room), message, state.me?.user, state.me?.may_not);
  const row = document.querySelector(`${thread === null ? '.room-column' : '.thread'} .message[data-seq="${seq}"]`);
  const at = anchor ?? row?.querySelector('.line > *') ?? row ?? { x: innerWidth / 2, y: 0 };
  const about = closingWith(app, { room, seq }, h('p', { class: 'about-message' }, previewText(message, state)));
  const menu = openMenu(
    at,
    [
      rights.react && emojiRow(app, room, message, () => menu.close()),
      ...items(app, { room, thread }, message, rights, row),
    ],
    { label: t('message.actions'), about },
  );
  row?.classList.add('has-menu');
  menu.addEventListener('close', () => row?.classList.remove('has-menu'));
}

/** One line for each action: `one(name, icon, run)` has the text `message.NAME`. */
function items(app, { room, thread }, message, rights, row) {
  const key = draftKey(room, thread);
  const { seq } = message;
  const isMember = !isPreviewed(app.store.state, room);
  const pinned = message.pinned_ms !== undefined;
  const saved = isSaved(app.store.state, message);
  const one = (name, icon, run) => ({ name, icon, run, label: t(`message.${name}`) });
  const copy = (text) => async () => toast(t((await copyText(text)) ? 'message.copied' : 'message.notCopied'));
  const text = withNames(message, app.store.state.names);
  const nextTile = rights.edit && text && row?.matches('.tile') && row.nextElementSibling;
  const remove = () =>
    confirmDialog(
      t('message.delete'),
      nextTile ? `${t('message.deleteText')} ${t('message.captionStays')}` : t('message.deleteText'),
      t('message.delete'),
      () =>
        nextTile
          ? deleteKeepingCaption(app, room, seq, Number(nextTile.dataset.seq))
          : app.call('delete', { room, seq }),
    );
  return [
    isMember && isPicture(message) && one('view', 'picture', opener(app, message)),
    rights.reply && one('reply', 'reply', () => app.actions.reply(room, seq, key)),
    rights.thread && thread === null && one('thread', 'thread', () => app.threads.open(room, message.thread ?? seq)),
    rights.edit && one('edit', 'pen', () => app.actions.edit(room, seq, key)),
    rights.forward && one('forward', 'send', () => forwardDialog(app, message)),
    SEPARATOR,
    text && one('copyText', 'copy', copy(text)),
    one('copyLink', 'link', copy(linkTo(room, seq))),
    isMember &&
      mayBeUnread(app.store.state, message) &&
      one('markUnread', 'unread', () => app.sync.readMarks.markUnread(message)),
    isMember &&
      offersSaved(app.store.state) &&
      one(saved ? 'unsave' : 'save', 'bookmark', () => setSaved(app, message, !saved)),
    rights.pin && one(pinned ? 'unpin' : 'pin', 'pin', () => app.actions.pin(room, seq, !pinned)),
    SEPARATOR,
    rights.edits && one('edits', 'clock', () => editsDialog(app, message)),
    isMember && message.reactions?.length > 0 && one('whoReacted', 'smile', () => reactionsDialog(app, room, seq)),
    message.user !== app.store.state.me?.user && one('sender', 'person', () => personDialog(app, message.user)),
    rights.report && one('report', 'alert', () => reportDialog(app, { room, seq })),
    rights.delete && { ...one('delete', 'bin', remove), danger: true },
    ...againstSender(app, message),
  ];
}

/** The list of members is no way to find one writer in a crowd. */
function againstSender(app, message) {
  const { state } = app.store;
  const { room, user, sender } = message;
  if (!sender || user === state.me?.user || !mayActOn(state.rooms.get(room), 'moderate', sender.role)) return [];
  const reset = () => app.call('reset_nickname', { room, user }).catch((error) => toast(errorText(error)));
  const ban = () => sanctionDialog(app, room, user, authorName(state, message), 'ban');
  return [
    sender.nickname && { name: 'reset-nickname', icon: 'pen', run: reset, label: t('nickname.reset') },
    { name: 'ban', icon: 'leave', run: ban, label: t('moderation.ban'), danger: true },
  ];
}

const mayBeUnread = (state, { user, imported }) => user !== state.me?.user && !imported;

const hasOwn = (app, message, emoji) =>
  withWaitingChanges(app.store.state, message).reactions?.some((each) => each.emoji === emoji && each.mine) ?? false;

/** Lets the user choose any emoji. One that they have reacted with already is removed. */
export function pickReaction(app, room, seq, anchor, then = () => {}) {
  openEmojiPicker(anchor, (emoji) => {
    const message = messageAt(app.store.state, room, seq);
    if (message) void app.actions.react(room, seq, emoji, !hasOwn(app, message, emoji));
    then();
  });
}

function emojiRow(app, room, message, close) {
  const { seq } = message;
  const more = plainButton(
    'more-emoji',
    icon('plus'),
    (press) => pickReaction(app, room, seq, press.currentTarget, close),
    { role: 'menuitem', 'aria-label': t('emoji.more'), title: t('emoji.more') },
  );
  const one = (emoji) => {
    const mine = hasOwn(app, message, emoji);
    const onclick = () => {
      close();
      rememberEmoji(emoji);
      void app.actions.react(room, seq, emoji, !mine);
    };
    return h(
      'button',
      { type: 'button', role: 'menuitemcheckbox', 'aria-checked': String(mine), data: { emoji }, onclick },
      emoji,
    );
  };
  return h(
    'div',
    { class: 'emoji-row', role: 'group', 'aria-label': t('message.react') },
    recentEmoji(QUICK_REACTIONS).map(one),
    more,
  );
}

/** The address that opens this page at a message. */
const linkTo = (room, seq) => new URL(`#${room}/${seq}`, location.href.split('#')[0]).href;
