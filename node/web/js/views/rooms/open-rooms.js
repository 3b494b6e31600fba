// The dialog that lists open rooms to join.

import { plainButton, searchInput } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { typedKeys } from '../../name-match.js';
import { v } from '../../vdom.js';
import { openDialog } from '../shared/dialog.js';
import { selectField } from '../shared/form.js';
import { vButton } from '../shared/live-list.js';
import { pagedList } from '../shared/paged-list.js';
import { joinLinkDialog } from './join-link.js';
import { vRoomAvatar } from './room-avatar.js';

const ORDERS = ['title', 'busiest', 'largest'];

export function browseDialog(app) {
  openDialog(t('rooms.browse'), (close) => {
    const filter = searchInput(t('browse.filter'), { autofocus: true, class: 'search', oninput: () => list.draw() });
    const order = selectField(
      t('browse.order'),
      'order',
      ORDERS.map((name) => [name, t(`order.${name}`)]),
    );
    const list = pagedList({
      app,
      look: 'open-rooms',
      async load(next) {
        const { value } = order.input;
        const fields = { limit: 100, ...(value !== 'title' && { order: value }), ...(next && { next }) };
        const page = await app.call('open_rooms', fields);
        return { ...page, rows: page.rooms };
      },
      row: (room) => openRoomRow(app, room, close),
      isShown: ({ title, topic }) =>
        [title, topic].some((text) => typedKeys(text ?? '').includes(typedKeys(filter.value))),
      none: t('browse.none'),
    });
    order.input.addEventListener('change', list.restart);
    const byLink = plainButton('join-link', t('links.join'), () => {
      close();
      joinLinkDialog(app);
    });
    return [filter, order.el, list.el, byLink];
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
