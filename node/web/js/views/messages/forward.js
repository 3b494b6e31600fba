// Forwards a message to another room.

import { h, searchInput } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { newId } from '../../sdk.js';
import { may } from '../../state/permissions.js';
import { isSelfChat, roomName } from '../../state/rooms.js';
import { findRooms, loadAllRooms } from '../rooms/find-rooms.js';
import { offersSelfChat, selfChat } from '../rooms/self-chat.js';
import { openDialog } from '../shared/dialog.js';
import { actionButton } from '../shared/form.js';
import { closingWith } from '../shared/removed.js';
import { toast } from '../shared/toast.js';
import { previewText } from './message-content.js';

export function forwardDialog(app, message) {
  openDialog(t('message.forward'), (close) => {
    const input = searchInput(t('rooms.filter'), {
      class: 'search',
      maxlength: 64,
      oninput: () => {
        draw();
        void loadAllRooms(app).then(draw);
      },
    });
    const none = h('p', { class: 'hint', role: 'status' });
    const list = h('div', { class: 'choices-list' });
    /** Room id → cid. A second press after a lost answer must not forward twice. */
    const cids = new Map();

    function draw() {
      const { state } = app.store;
      const targets = findRooms(state, input.value).filter((room) => may(room, 'send') && !room.secret);
      const buttons = targets.map((room) => button(room.room, roomName(state, room) ?? t('room.untitled')));
      if (offersSelfChat(state, input.value.trim()) && !targets.some((room) => isSelfChat(state, room)))
        buttons.push(button(null, t('self.title')));
      none.textContent = buttons.length === 0 ? t('rooms.noMatch') : '';
      list.replaceChildren(...buttons);
    }

    /** Without an `id` it forwards to the chat with oneself, which may not exist yet. */
    function button(id, name) {
      const forward = async () => {
        const room = id ?? (await selfChat(app));
        if (!cids.has(room)) cids.set(room, newId());
        await app.call('forward', { room, cid: cids.get(room), from_room: message.room, from_seq: message.seq });
        close();
        toast(t('message.forwardedToast'));
      };
      return actionButton(name, forward, { data: { room: id ?? 'self' } }, toast);
    }

    draw();
    const about = h('p', { class: 'about-message' }, previewText(message, app.store.state));
    return [closingWith(app, message, about), input, none, list];
  });
}
