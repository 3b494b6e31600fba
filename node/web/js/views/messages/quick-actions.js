// The actions on the message under the pointer or with the focus: a small bar, and the ways to its menu. There is
// one bar for a whole list. It moves from message to message.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { draftKey } from '../../state/drafts.js';
import { messageRights } from '../../state/permissions.js';
import { messageAt } from '../../state/thread.js';
import { withWaitingChanges } from '../../state/waiting.js';
import { render, v, vIconButton } from '../../vdom.js';
import { hasOpenDialog } from '../shared/dialog.js';
import { recentEmoji } from '../shared/emoji-picker.js';
import { onMenuRequest } from '../shared/menu-request.js';
import { messageMenu, pickReaction } from './message-actions.js';
import { showWhoReacted } from './reaction-tip.js';
import { isSameList } from './row-blocks.js';
import { onSwipe } from './swipe.js';

/** So many reactions take one click. */
const ONE_CLICK_REACTIONS = 3;

/** `list` has the elements of the messages of a place. Returns what brings the bar up to date with them. */
export function quickActions(app, place, list) {
  const { room, thread = null } = place;
  const bar = h('div', { class: 'quick-actions', role: 'group', 'aria-label': t('message.actions') });
  let shown = [];

  function showOn(row) {
    const seq = Number(row?.dataset.seq);
    const state = app.store.state;
    const message = row?.dataset.status === 'logged' && messageAt(state, room, seq);
    if (!message || message.deleted) return row?.contains(bar) ? bar.remove() : hide();
    const rights = messageRights(state.rooms.get(room), message, state.me?.user, state.me?.may_not);
    const host = row.querySelector('.line') ?? row;
    const now = [message, state.waiting, list.clientWidth, host.clientWidth, ...Object.values(rights)];
    if (bar.parentElement === host && isSameList(now, shown)) return;
    shown = now;
    const one = (name, icon, label, action, more) => vIconButton(icon, label, action, { 'data-do': name, ...more });
    const menu = (press) => messageMenu(app, place, seq, press.currentTarget);
    const buttons = [
      rights.react &&
        recentEmoji(ONE_CLICK_REACTIONS).map((emoji) =>
          reactionButton(app, room, withWaitingChanges(state, message), emoji),
        ),
      rights.react &&
        one('react', 'smile', t('message.react'), (press) => pickReaction(app, room, seq, press.currentTarget)),
      rights.reply &&
        one('quick-reply', 'reply', t('message.reply'), () => app.actions.reply(room, seq, draftKey(room, thread))),
      rights.thread &&
        thread === null &&
        one('quick-thread', 'thread', t('message.thread'), () => app.threads.open(room, message.thread ?? seq)),
      one('message-actions', 'dots', t('message.actions'), menu, { 'aria-haspopup': 'menu' }),
    ];
    render(buttons, bar);
    if (bar.parentElement !== host) host.append(bar);
    const { left, right } = list.getBoundingClientRect();
    // The sender's face stays in reach.
    keepWithin(bar, { left: row.classList.contains('own') ? left : host.getBoundingClientRect().left, right });
  }

  function hide() {
    // An open dialog returns the focus to the bar.
    if (!hasOpenDialog()) bar.remove();
  }

  /** The caption of an album is the text of its first picture. */
  const rowOf = (target) =>
    target.closest?.('.message') ?? target.closest?.('.album-caption')?.closest('.album').querySelector('.message');

  list.addEventListener('pointerover', ({ target, pointerType }) => {
    if (pointerType !== 'touch' && rowOf(target)) showOn(rowOf(target));
  });
  list.addEventListener('pointerleave', () => showOn(list.querySelector('.message:focus-within')));
  // A press also gives the focus to a message.
  list.addEventListener('focusin', ({ target }) => target.matches(':focus-visible') && showOn(rowOf(target)));
  list.addEventListener('focusout', ({ relatedTarget }) => {
    // The focus also goes while its element is being removed, and the bar cannot be removed then.
    if (!list.contains(relatedTarget)) setTimeout(() => list.matches(':hover, :focus-within') || hide());
  });
  onMenuRequest(
    list,
    // Links, fields and players have a menu of the browser.
    (target) =>
      target.closest('a, input, .voice, .deleted') ? null : rowOf(target)?.closest('.message[data-status=logged]'),
    (row, point) => messageMenu(app, place, Number(row.dataset.seq), point),
  );
  showWhoReacted(app, room, list);
  onSwipe(list, (row) => {
    const { state } = app.store;
    const message = messageAt(state, room, Number(row.dataset.seq));
    const mayReply = message && !message.deleted && messageRights(state.rooms.get(room), message, state.me?.user).reply;
    return mayReply ? () => app.actions.reply(room, message.seq, draftKey(room, thread)) : null;
  });
  return () => void (bar.isConnected && showOn(rowOf(bar)));
}

/** Without room beside the message the bar stands above it, and moves sideways as far as it must. */
function keepWithin(bar, inside) {
  const shift = () => {
    const { left, right } = bar.getBoundingClientRect();
    return Math.max(inside.left - left, 0) - Math.max(right - inside.right, 0);
  };
  bar.classList.remove('above');
  bar.style.translate = '';
  if (shift() === 0) return;
  bar.classList.add('above');
  bar.style.translate = `${shift()}px`;
}

/** It does not count as a choice of the emoji: the buttons would change places under the pointer. */
function reactionButton(app, room, { seq, reactions = [] }, emoji) {
  const mine = reactions.some((each) => each.emoji === emoji && each.mine);
  const label = t('message.reactWith', { emoji });
  const props = { title: label, 'aria-label': label, 'aria-pressed': String(mine), 'data-do': 'quick-react' };
  const onclick = () => app.actions.react(room, seq, emoji, !mine);
  return v('button', { type: 'button', class: 'icon-button', ...props, onclick }, emoji);
}
