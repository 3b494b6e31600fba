// What is unread in other rooms: the way to the next one, reading all at once, and the number on a phone's Back button.

import { h, iconButton, plainButton } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { unreadTotal } from '../../state/rooms.js';
import { IS_APPLE } from '../keys.js';
import { confirmDialog, hasOpenDialog } from '../shared/dialog.js';
import { toast } from '../shared/toast.js';
import { loadAllRooms } from './find-rooms.js';
import { roomGroups } from './room-groups.js';

/** So many rooms are marked at the same time. */
const AT_ONCE = 8;

/** What these rooms add to the number in the title. Silenced ones add only their mentions. */
const unreadIn = (state, rooms) => unreadTotal({ ...state, rooms: new Map(rooms.map((room) => [room.room, room])) });

/** Opens the next unread room below the open one, or above it if `by` is -1. The list goes round. */
async function goToUnread(app, by) {
  await loadAllRooms(app);
  const { state } = app.store;
  const rooms = roomGroups(state).flatMap((group) => group.rooms);
  if (by < 0) rooms.reverse();
  const at = rooms.findIndex(({ room }) => room === state.open);
  // Only a room's own choice leaves it out.
  const isUnread = (room) => unreadIn({ ...state, notify: 'all' }, [room]) > 0;
  const next = [...rooms.slice(at + 1), ...rooms.slice(0, Math.max(at, 0))].find(isUnread);
  if (next === undefined) toast(t('unread.none'));
  else await app.go(next.room);
}

/** Others see it as receipts, which cannot be taken back, so it asks first. */
export const readAllDialog = (app) =>
  confirmDialog(t('unread.readAll'), t('unread.readAllText'), t('unread.readAll'), () => readAll(app));

/** It asks the server which rooms are unread, since the page may have only the first of them. */
async function readAll(app) {
  const unread = [];
  let isPartial = false;
  let next = null;
  do {
    const page = await app.call('rooms', { limit: 100, ...(next && { next }) });
    unread.push(...page.rooms.filter(({ my }) => my?.state === 'joined' && my.unread > 0));
    isPartial ||= page.partial === true;
    next = page.next;
  } while (next);
  // A room that may fail must not stop the others.
  unread.sort((a, b) => Number(a.stale === true) - Number(b.stale === true));
  const read = app.sync.readMarks.markAllRead;
  for (let at = 0; at < unread.length; at += AT_ONCE) await Promise.all(unread.slice(at, at + AT_ONCE).map(read));
  if (isPartial) toast(t('unread.partial'));
}

/** Handles the keys that `unreadActions` names, and those for the room before. */
export function unreadKeyPressed(app, key) {
  if (!key.shiftKey || key.ctrlKey || key.metaKey || key.isComposing || hasOpenDialog()) return;
  const by = key.altKey && { ArrowDown: 1, ArrowUp: -1 }[key.key];
  // On Apple's keyboards these keys select text.
  if (by && !(IS_APPLE && key.target.value)) void goToUnread(app, by);
  else if (key.key === 'Escape' && !key.altKey) readAllDialog(app);
  else return;
  key.preventDefault();
  key.stopPropagation();
}

/** The two actions as buttons that show their keys. `close` closes the dialog in which they stand. */
export function unreadActions(app, close) {
  const button = (name, label, keys, run) => {
    const onclick = () => {
      close();
      run();
    };
    const shown = h(
      'kbd',
      {},
      keys
        .replace('ArrowDown', '↓')
        .replace('Escape', 'Esc')
        .replace('Alt', IS_APPLE ? '⌥' : 'Alt'),
    );
    return plainButton(name, [label, shown], onclick, { class: 'quiet', 'aria-keyshortcuts': keys });
  };
  return h(
    'div',
    { class: 'unread-actions' },
    button('next-unread', t('unread.next'), 'Alt+Shift+ArrowDown', () => goToUnread(app, 1)),
    button('read-all', t('unread.readAll'), 'Shift+Escape', () => readAllDialog(app)),
  );
}

/** The button that leads from a room back to the list, with the number of what is unread there. */
export function backButton(app, id) {
  const el = iconButton('back', t('action.back'), () => app.go(null), { class: 'icon-button back' });
  const count = h('span', { class: 'back-count', hidden: true });
  el.append(count);
  let drawn = 0;

  function update(state) {
    const n = unreadIn(
      state,
      [...state.rooms.values()].filter(({ room }) => room !== id),
    );
    if (n === drawn) return;
    drawn = n;
    count.hidden = n === 0;
    count.textContent = n > 99 ? '99+' : String(n);
    el.setAttribute('aria-label', n === 0 ? t('action.back') : t('unread.back', { n: count.textContent }));
  }

  return { el, update };
}
