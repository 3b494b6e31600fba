// A message in a list outside its room: author, time and text, as a button that shows it in its room.

import { h } from '../../dom.js';
import { shortTime, t } from '../../i18n/index.js';
import { handleOf } from '../../state/profiles.js';
import { roomName } from '../../state/rooms.js';
import { personAvatar } from '../people/person-avatar.js';
import { previewText } from './message-content.js';

/** `more` stands below the text. `close` lets the list give way to the room. A click shows the message, or does `open`. */
export function messageLink(app, event, close, more, text = previewText(event, app.store.state), open = null) {
  const { state } = app.store;
  const name = event.webhook?.name ?? state.names.get(event.user) ?? handleOf(event.user);
  app.sync.requestName(event.user);
  const go = () => {
    close();
    app.showMessage(event.room, event.seq);
  };
  return h(
    'button',
    { type: 'button', class: 'message-link', data: { do: 'go-to', seq: event.seq }, onclick: open ?? go },
    personAvatar(app, event.user, name),
    h(
      'span',
      { class: 'message-link-text' },
      h('span', { class: 'message-link-author' }, h('strong', {}, name), h('time', {}, shortTime(event.at_ms))),
      h('span', { class: 'message-link-preview', dir: 'auto' }, text),
      more,
    ),
  );
}

/** The title of a room, for lists with messages of many rooms. */
export function roomTitle(state, id) {
  const room = state.rooms.get(id);
  return (room && roomName(state, room)) || t('room.untitled');
}
