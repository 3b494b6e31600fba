// The menus of a room: in the list what is done without opening it, and behind its title its settings.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { allows, may } from '../../state/permissions.js';
import { isSelfChat, mutedUntil, roomName, unreadInRoom } from '../../state/rooms.js';
import { roomFilesPanel } from '../files/room-files.js';
import { openMenu, SEPARATOR } from '../shared/menu.js';
import { onMenuRequest } from '../shared/menu-request.js';
import { toast } from '../shared/toast.js';
import { editRoomDialog } from './edit-room.js';
import { inviteDialog, offersInvite } from './invite.js';
import { confirmLeaving, hideRoom, mustHandOver } from './leave.js';
import { nicknameDialog } from './nickname.js';
import { FOREVER_MS, roomPreferencesDialog, setPreferences } from './room-preferences.js';
import { hasSettings, settingsDialog } from './room-settings.js';
import { moveRoomMenu, rowMenuButton, sectionMenu } from './sections.js';
import { listenersDialog } from './webhooks.js';

const one = (name, icon, text, run) => ({ name, icon, run, label: t(text) });

/** Gives a menu to each row of `list` that has a `roomMenuButton`, and to the headings of sections. */
export function offerRoomMenus(app, list) {
  onMenuRequest(
    list,
    (target) => target.closest('li:has(> [data-do=room-menu])')?.querySelector('.room-item'),
    (link, point) => roomMenu(app, link.dataset.room, point ?? link),
  );
  onMenuRequest(
    list,
    (target) => target.closest('[data-section] > .group-head'),
    (head, point) => sectionMenu(app, head.parentElement.dataset.section, point ?? head),
  );
}

/** An invitation is answered in its room, so it has none. */
export const roomMenuButton = (app, room, name) =>
  room.my.state === 'joined' && rowMenuButton('room-menu', name, (anchor) => roomMenu(app, room.room, anchor));

function roomMenu(app, id, anchor) {
  const { state } = app.store;
  const room = state.rooms.get(id);
  // It may have gone during a long press.
  if (room?.my?.state !== 'joined') return;
  const name = roomName(state, room) ?? t('room.untitled');
  // The row may have gone by the time the next menu opens.
  const { x, bottom: y = anchor.y } = anchor.getBoundingClientRect?.() ?? anchor;
  openMenu(anchor, items(app, room, { x, y }), {
    label: t('rooms.actions', { name }),
    about: h('p', { class: 'about-message', dir: 'auto' }, name),
  });
}

function items(app, room, anchor) {
  const { room: id, my } = room;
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
    ...sharedItems(app, room, anchor, []),
  ];
}

/** The menu behind the title of the open room. */
export function titleMenu(app, id, anchor) {
  const room = app.store.state.rooms.get(id);
  if (room?.my?.state !== 'joined') return;
  const settings = [
    room.kind === 'open' && one('nickname', 'person', 'nickname.title', () => nicknameDialog(app, id)),
    may(room, 'describe') && one('edit-room', 'pen', 'room.edit', () => editRoomDialog(app, room)),
    hasSettings(room) && one('settings', 'settings', 'settings.title', () => settingsDialog(app, id)),
    room.kind !== 'direct' &&
      !room.secret &&
      one('listeners', 'send', 'listeners.title', () => listenersDialog(app, id)),
  ];
  const files = !room.secret && one('room-files', 'picture', 'files.ofRoom', () => roomFilesPanel(app, id));
  const label = t('rooms.actions', { name: anchor.textContent });
  openMenu(anchor, [files, ...sharedItems(app, room, anchor, settings)], { label });
}

function sharedItems(app, room, anchor, settings) {
  const { state } = app.store;
  const id = room.room;
  return [
    state.sections && one('move-room', 'folder', 'sections.move', () => moveRoomMenu(app, id, anchor)),
    one('my-room', 'bell', 'preferences.title', () => roomPreferencesDialog(app, id)),
    SEPARATOR,
    offersInvite(state, room) && one('invite', 'plus', 'room.invite', () => inviteDialog(app, room)),
    ...settings,
    SEPARATOR,
    room.kind === 'direct' && one('hide', 'close', 'room.hide', () => hideRoom(app, id)),
    !isSelfChat(state, room) &&
      allows(state, 'leave_rooms') &&
      !mustHandOver(room) && { ...one('leave', 'leave', 'room.leave', () => confirmLeaving(app, id)), danger: true },
  ];
}
