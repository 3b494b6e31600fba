// The menu of a room in the list: what is done with a room without opening it.

import { h, iconButton } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { allows, may } from '../../state/permissions.js';
import { isSelfChat, mutedUntil, roomName, unreadInRoom } from '../../state/rooms.js';
import { openMenu, SEPARATOR } from '../shared/menu.js';
import { onMenuRequest } from '../shared/menu-request.js';
import { toast } from '../shared/toast.js';
import { inviteDialog } from './invite.js';
import { confirmLeaving, hideRoom, mustHandOver } from './leave.js';
import { FOREVER_MS, roomPreferencesDialog, setPreferences } from './room-preferences.js';

/** Gives a menu to each row of `list` that has a `roomMenuButton`. */
export function offerRoomMenus(app, list) {
  onMenuRequest(
    list,
    (target) => target.closest('li:has(> [data-do=room-menu])')?.querySelector('.room-item'),
    (link, point) => roomMenu(app, link.dataset.room, point ?? link),
  );
}

/** An invitation is answered in its room, so it has none. */
export const roomMenuButton = (app, room, name) =>
  room.my.state === 'joined' &&
  iconButton('dots', t('rooms.actions', { name }), (press) => roomMenu(app, room.room, press.currentTarget), {
    'aria-haspopup': 'menu',
    data: { do: 'room-menu' },
  });

function roomMenu(app, id, anchor) {
  const { state } = app.store;
  const room = state.rooms.get(id);
  // It may have gone during a long press.
  if (room?.my?.state !== 'joined') return;
  const name = roomName(state, room) ?? t('room.untitled');
  openMenu(anchor, items(app, room), {
    label: t('rooms.actions', { name }),
    about: h('p', { class: 'about-message', dir: 'auto' }, name),
  });
}

function items(app, room) {
  const { room: id, my, kind } = room;
  const one = (name, icon, text, run) => ({ name, icon, run, label: t(text) });
  const set = (fields) => () => setPreferences(app, id, fields);
  const { markAllRead, markRoomUnread } = app.sync.readMarks;
  const unread = async () => (await markRoomUnread(id)) || toast(t('rooms.nothingToMark'));
  return [
    my.unread > 0 && one('read-room', 'check', 'rooms.markRead', () => markAllRead(room)),

    unreadInRoom(my) === 0 && one('unread-room', 'unread', 'message.markUnread', unread),
    one('pin-room', 'pin', my.pinned ? 'rooms.unpin' : 'preferences.pin', set({ pinned: !my.pinned })),
    mutedUntil(room, Date.now()) > 0
      ? one('end-quiet', 'bell', 'rooms.endDnd', set({ quiet_until_ms: 0 }))
      : one('quiet', 'quiet', 'rooms.dnd', set({ quiet_until_ms: FOREVER_MS })),
    one('my-room', 'settings', 'preferences.title', () => roomPreferencesDialog(app, id)),
    SEPARATOR,
    may(room, 'invite') && one('invite', 'plus', 'room.invite', () => inviteDialog(app, room)),
    kind === 'direct' && one('hide', 'close', 'room.hide', () => hideRoom(app, id)),
    !isSelfChat(app.store.state, room) &&
      allows(app.store.state, 'leave_rooms') &&
      !mustHandOver(room) && { ...one('leave', 'leave', 'room.leave', () => confirmLeaving(app, id)), danger: true },
  ];
}
