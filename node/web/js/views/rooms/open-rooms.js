// The dialog that lists open rooms to join.

import { h, plainButton, searchInput } from '../../dom.js';
import { errorText, t } from '../../i18n/index.js';
import { typedKeys } from '../../name-match.js';
import { v } from '../../vdom.js';
import { openDialog } from '../shared/dialog.js';
import { actionButton, selectField } from '../shared/form.js';
import { drawList, vButton } from '../shared/live-list.js';
import { partialNote } from '../shared/partial-note.js';
import { toast } from '../shared/toast.js';
import { joinLinkDialog } from './join-link.js';
import { vRoomAvatar } from './room-avatar.js';

const ORDERS = ['title', 'busiest', 'largest'];

export function browseDialog(app) {
  openDialog(t('rooms.browse'), (close) => {
    const filter = searchInput(t('browse.filter'), { autofocus: true, class: 'search', oninput: draw });
    const order = selectField(
      t('browse.order'),
      'order',
      ORDERS.map((name) => [name, t(`order.${name}`)]),
    );
    order.input.addEventListener('change', reload);
    const list = h('ul', { class: 'open-rooms', 'data-loading': true });
    const note = h('p', { class: 'hint', role: 'status' }, t('room.loading'));
    const more = actionButton(t('rooms.more'), () => load(next), { class: 'quiet', hidden: true }, toast);
    const partial = partialNote({ retry: reload });
    let rooms = [];
    let next;
    let isPartial = false;

    async function load(from) {
      const asked = order.input.value;
      const fields = { limit: 100, ...(asked !== 'title' && { order: asked }), ...(from && { next: from }) };
      const answer = await app.call('open_rooms', fields);
      if (asked !== order.input.value) return;
      // A room that has moved up or down may be on two pages.
      const all = [...(from ? rooms : []), ...answer.rooms];
      rooms = [...new Map(all.map((room) => [room.room, room])).values()];
      isPartial = answer.partial === true || (isPartial && from !== null);
      partial.show(isPartial);
      next = answer.next;
      more.hidden = !next;
      draw();
    }

    function draw() {
      const words = typedKeys(filter.value);
      const found = rooms.filter((room) =>
        [room.title, room.topic].some((text) => typedKeys(text ?? '').includes(words)),
      );
      note.textContent = found.length === 0 && !isPartial ? t('browse.none') : '';
      const rows = found.map((room) => openRoomRow(app, room, close));
      drawList(rows, list);
    }

    async function reload() {
      await load(null).catch((error) => {
        note.textContent = errorText(error);
      });
      list.removeAttribute('data-loading');
    }

    void reload();
    const byLink = plainButton('join-link', t('links.join'), () => {
      close();
      joinLinkDialog(app);
    });
    return [filter, order.el, partial.el, note, list, more, byLink];
  });
}

function openRoomRow(app, room, close) {
  const name = room.title || t('room.untitled');
  const joined = room.my?.state === 'joined';
  const enter = async () => {
    const answer = joined ? room : await app.call('join', { room: room.room });
    app.store.dispatch({ type: 'room_loaded', room: answer });
    close();
    app.go(room.room);
  };
  return v(
    'li',
    { key: room.room, 'data-room': room.room },
    vRoomAvatar(app, room, name),
    v(
      'div',
      { class: 'open-room-text' },
      v('strong', {}, name),
      room.topic && v('span', {}, room.topic),
      v('small', {}, t('room.members', { n: room.members })),
    ),
    v(
      'span',
      { class: 'open-room-actions' },
      !joined && room.features.preview && v('a', { href: `#${room.room}`, onclick: () => close() }, t('browse.read')),
      vButton('enter', t(joined ? 'room.open' : 'room.join'), enter, joined ? null : 'primary'),
    ),
  );
}
