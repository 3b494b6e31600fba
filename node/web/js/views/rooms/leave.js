// The ways in which a user takes a room out of their list: a room is left, and a direct chat can also be hidden.

import { t } from '../../i18n/index.js';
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
  confirmDialog(t('room.leave'), secret ? `${t('secret.leaveText')} ${text}` : text, t('room.leave'), async () => {
    await app.call('leave', { room });
    app.store.dispatch({ type: 'room_removed', room });
  });
}
