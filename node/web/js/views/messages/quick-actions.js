// The actions on the message under the pointer or with the focus: a small bar, and the ways to its menu. There is
// one bar for a whole list. It moves from message to message.

import { h, iconButton } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { draftKey } from '../../state/drafts.js';
import { messageRights } from '../../state/permissions.js';
import { messageAt } from '../../state/thread.js';
import { recentEmoji } from '../shared/emoji-picker.js';
import { onMenuRequest } from '../shared/menu-request.js';
import { messageMenu, pickReaction } from './message-actions.js';
import { showWhoReacted } from './reaction-tip.js';
import { onSwipe } from './swipe.js';

/** So many reactions take one click. */
const ONE_CLICK_REACTIONS = 3;

/** `place` is `{ room }`, or `{ room, thread }` in an open thread. `list` has the elements of the messages. */
export function quickActions(app, place, list) {
  const { room, thread = null } = place;
  const bar = h('div', { class: 'quick-actions', role: 'group', 'aria-label': t('message.actions') });
  let shown = null;

  function showOn(row) {
    const seq = Number(row?.dataset.seq);
    const state = app.store.state;
    const message = row?.dataset.status === 'logged' && messageAt(state, room, seq);
    if (!message || message.deleted) return hide();
    const rights = messageRights(state.rooms.get(room), message, state.me?.user, state.me?.may_not);
    const host = row.querySelector('.line') ?? row;
    if (shown === message && bar.parentElement === host) return;
    shown = message;
    const one = (name, icon, label, action) => iconButton(icon, label, action, { data: { do: name } });
    bar.replaceChildren(
      ...[
        ...(rights.react
          ? recentEmoji(ONE_CLICK_REACTIONS).map((emoji) => reactionButton(app, room, message, emoji))
          : []),
        rights.react &&
          one('react', 'smile', t('message.react'), (press) => pickReaction(app, room, seq, press.currentTarget)),
        rights.reply &&
          one('quick-reply', 'reply', t('message.reply'), () => app.actions.reply(room, seq, draftKey(room, thread))),
        rights.thread &&
          thread === null &&
          one('quick-thread', 'thread', t('message.thread'), () => app.threads.open(room, message.thread ?? seq)),
        one('message-actions', 'dots', t('message.actions'), (press) =>
          messageMenu(app, place, seq, press.currentTarget),
        ),
      ].filter(Boolean),
    );
    bar.lastElementChild.setAttribute('aria-haspopup', 'menu');
    host.append(bar);
    const { left, right } = list.getBoundingClientRect();
    // The sender's face stays in reach.
    keepWithin(bar, { left: row.classList.contains('own') ? left : host.getBoundingClientRect().left, right });
  }

  function hide() {
    // An open dialog returns the focus to the bar.
    if (document.querySelector('dialog[open]')) return;
    shown = null;
    bar.remove();
  }

  const rowOf = (target) => target.closest?.('.message');
  /** The message with the focus, or null. */
  let focused = null;

  list.addEventListener('pointerover', ({ target, pointerType }) => {
    if (pointerType !== 'touch' && rowOf(target)) showOn(rowOf(target));
  });
  list.addEventListener('pointerleave', () => (focused ? showOn(focused) : hide()));
  list.addEventListener('focusin', ({ target }) => {
    focused = rowOf(target);
    // A press also gives the focus to a message.
    if (target.matches(':focus-visible')) showOn(focused);
  });
  list.addEventListener('focusout', ({ relatedTarget }) => {
    if (list.contains(relatedTarget)) return;
    // A redraw removes the focused element, and the observer below needs to know which message it was.
    setTimeout(() => {
      if (focused?.isConnected && !list.contains(document.activeElement)) focused = null;
    });
    if (!list.matches(':hover')) hide();
  });
  new MutationObserver(() => {
    if (focused === null || focused.isConnected || document.activeElement !== document.body) return;
    list.querySelector(`.message[data-seq="${Number(focused.dataset.seq)}"]`)?.focus({ preventScroll: true });
  }).observe(list, { childList: true, subtree: true });
  onMenuRequest(
    list,
    // Links, fields and players have a menu of the browser.
    (target) => (target.closest('a, input, .voice, .deleted') ? null : target.closest('.message[data-status=logged]')),
    (row, point) => messageMenu(app, place, Number(row.dataset.seq), point),
  );
  showWhoReacted(app, room, list);
  onSwipe(list, (row) => {
    const { state } = app.store;
    const message = messageAt(state, room, Number(row.dataset.seq));
    const mayReply = message && !message.deleted && messageRights(state.rooms.get(room), message, state.me?.user).reply;
    return mayReply ? () => app.actions.reply(room, message.seq, draftKey(room, thread)) : null;
  });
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
  const props = { title: label, 'aria-label': label, 'aria-pressed': String(mine), data: { do: 'quick-react' } };
  const onclick = () => app.actions.react(room, seq, emoji, !mine);
  return h('button', { type: 'button', class: 'icon-button', ...props, onclick }, emoji);
}
