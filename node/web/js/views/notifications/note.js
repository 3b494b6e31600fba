// A notification inside the page: one at a time, in a corner. A click leads to what it is about.

import { notificationAddress } from '../../address.js';
import { h, iconButton } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { avatar } from '../../vdom.js';
import { personAvatar } from '../people/person-avatar.js';

const SHOWN_MS = 7_000;

/** `follow(address)` leads to what a note is about. */
export function createNotes(app, follow) {
  /** `{ el, tag, room }` of the note in sight, or null. */
  let shown = null;

  app.store.subscribe((state, { type }) => {
    if (type === 'session_ended' || (type === 'room_opened' && state.open === shown?.room)) remove();
  });

  function remove() {
    shown?.el.remove();
    shown = null;
  }

  /** The room itself shows what comes in it, and the list shows plain messages. */
  function isInSight({ room, thread, reason }) {
    if (thread === undefined && room !== undefined && room === app.store.state.open) return true;
    const list = document.querySelector('.sidebar:not([inert])');
    return reason === 'message' && list?.offsetWidth > 0 && document.querySelector('dialog[open]') === null;
  }

  /** Shows it above everything, also above dialogs. Returns false if it needs no note. */
  function show(notification) {
    if (isInSight(notification)) return false;
    const { tag, room } = notification;
    remove();
    const el = h('div', { class: 'note', data: { tag } }, content(notification));
    shown = { el, tag, room };
    [...document.querySelectorAll('#toasts, dialog[open] > .toasts')].at(-1).append(el);
    // Not from under the focus.
    const leave = () => {
      if (el.matches(':focus-within')) setTimeout(leave, SHOWN_MS);
      else if (shown?.el === el) remove();
    };
    setTimeout(leave, SHOWN_MS);
    return true;
  }

  function content(notification) {
    const { tag, user, room, title, words, unread } = notification;
    const open = () => {
      remove();
      follow(notificationAddress(notification));
    };
    return [
      h(
        'button',
        { type: 'button', class: 'note-link', data: { do: 'notification', tag }, onclick: open },
        user ? personAvatar(app, user, title) : avatar(room ?? tag, title),
        h('span', { class: 'note-text' }, h('strong', {}, title), words && h('span', { dir: 'auto' }, words)),
        unread > 1 &&
          h(
            'span',
            { class: 'badge', 'aria-label': t('rooms.unread', { n: unread }) },
            unread > 99 ? '99+' : `${unread}`,
          ),
      ),
      iconButton('close', t('action.close'), remove, { data: { do: 'close-note' } }),
    ];
  }

  /** The note with this tag gets other words, or is `closed`. */
  function change(notification) {
    if (shown?.tag !== notification.tag) return;
    if (notification.closed) remove();
    else shown.el.replaceChildren(...content(notification));
  }

  return { show, change };
}
