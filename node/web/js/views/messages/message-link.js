// A message in a list outside its room: author, time and text, as a button that shows it in its room.

import { shortTime, t } from '../../i18n/index.js';
import { handleOf } from '../../state/profiles.js';
import { roomName } from '../../state/rooms.js';
import { v } from '../../vdom.js';
import { vPersonAvatar } from '../people/person-avatar.js';
import { previewText } from './message-content.js';

/** `more` stands below the text. `close` lets the list give way to the room. `props` are for the button. */
export function messageLink(app, event, close, more, text = previewText(event, app.store.state), props = {}) {
  const { state } = app.store;
  const name = event.webhook?.name ?? state.names.get(event.user) ?? handleOf(event.user);
  app.sync.requestName(event.user);
  const go = () => {
    close();
    app.showMessage(event.room, event.seq);
  };
  return v(
    'button',
    { type: 'button', class: 'message-link', 'data-do': 'go-to', 'data-seq': event.seq, onclick: go, ...props },
    vPersonAvatar(app, event.user, name),
    v(
      'span',
      { class: 'message-link-text' },
      v('span', { class: 'message-link-author' }, v('strong', {}, name), v('time', {}, shortTime(event.at_ms))),
      v('span', { class: 'message-link-preview', dir: 'auto' }, text),
      more,
    ),
  );
}

/** The row of a message in a list of many rooms. */
export function messageItem(app, event, close, text) {
  const room = v('small', {}, roomTitle(app.store.state, event.room));
  return v('li', { key: `${event.room}/${event.seq}` }, messageLink(app, event, close, room, text));
}

/** Rooms outside the loaded list need a name too. */
export function loadRoomsOf({ store, sync }, rows) {
  const unknown = new Set(rows.map(({ room }) => room).filter((room) => room && !store.state.rooms.has(room)));
  return Promise.allSettled([...unknown].map((room) => sync.loadRoom(room)));
}

/** The title of a room, for lists with messages of many rooms. */
export function roomTitle(state, id) {
  const room = state.rooms.get(id);
  return (room && roomName(state, room)) || t('room.untitled');
}
