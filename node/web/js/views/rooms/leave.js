// The ways in which a room leaves the list: the user leaves it or is removed, and a direct chat can also be hidden.

import { t } from '../../i18n/index.js';
import { roomName } from '../../state/rooms.js';
import { waitsToBeAsked } from '../../sync/secret-device.js';
import { keepOrEraseDialog } from '../accounts/log-out.js';
import { confirmDialog } from '../shared/dialog.js';
import { toast } from '../shared/toast.js';

/** An owner cannot leave while others are in the room. */
export const mustHandOver = ({ kind, my, members }) => kind !== 'direct' && my.role === 'owner' && members > 1;

export async function hideRoom(app, room) {
  app.store.dispatch({ type: 'room_hidden', room });
  if (app.store.state.open === room) await app.go(null);
  toast(t('room.hidden'));
}

export function confirmLeaving(app, room) {
  const { kind, secret } = app.store.state.rooms.get(room) ?? {};
  const text = t(kind === 'direct' ? 'room.leaveDirectText' : 'room.leaveText');
  const leave = async (erases = false) => {
    await app.call('leave', { room });
    app.store.dispatch({ type: 'room_removed', room, isOwn: true });
    if (erases) await (await app.secret.kept()).forget(room);
  };
  if (secret && !waitsToBeAsked(app.store.state))
    keepOrEraseDialog(t('room.leave'), { text, keep: t('history.keepRoom'), erase: t('history.eraseRoom') }, leave);
  else confirmDialog(t('room.leave'), text, t('room.leave'), leave);
}

/** Says why a room has gone. Its removal can overtake the event with the reason. Returns `stop()`. */
export function announceRemovals(store, say = toast) {
  let last = store.state;
  /** The room whose end needs no more words. */
  let explained = null;
  return store.subscribe((state, { type, event, room = event?.room, isOwn, isRefused }) => {
    const before = last;
    last = state;
    const known = before.rooms.get(room);
    if (known?.my?.state !== 'joined') return;
    const tell = (key) => say(t(key, { name: roomName(before, known) ?? t('room.untitled') }));
    if (type === 'event_heard' && event.seq > known.last_seq) {
      const isOut = ['kicked', 'banned'].includes(event.kind) && event.target === state.me?.user;
      if (isOut) tell('room.youWereRemoved');
      if (isOut || (event.kind === 'left' && event.user === state.me?.user)) explained = room;
    } else if (type === 'room_removed') {
      if (room === explained) explained = null;
      else if (room === before.open && !isOwn && !isRefused) tell('room.youAreOut');
    }
  });
}
