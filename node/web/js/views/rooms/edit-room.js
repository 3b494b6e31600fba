// The dialog that edits a room's picture, title and topic.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { roomName } from '../../state/rooms.js';
import { openDialog } from '../shared/dialog.js';
import { field, form } from '../shared/form.js';
import { pictureChooser } from '../shared/picture-chooser.js';
import { roomAvatar, roomFace } from './room-avatar.js';

export function editRoomDialog(app, room) {
  const loaded = (answer) => app.store.dispatch({ type: 'room_loaded', room: answer });
  const change = async (fields) => loaded(await app.call('set_room', { room: room.room, ...fields }));
  const now = () => app.store.state.rooms.get(room.room) ?? room;
  const before = { title: room.title, topic: room.topic, picture: room.picture_path ? '' : room.picture };

  openDialog(t('room.edit'), (close) => {
    const { face, buttons } = pictureChooser(app, {
      permission: 'upload_files',
      draw(shown) {
        const name = roomName(app.store.state, now()) ?? t('room.untitled');
        return shown ? roomFace(room, name, shown) : roomAvatar(app, now(), name);
      },
      has: () => Boolean(now().picture_path),
      async set(file) {
        const answer = await app.request(`/v1/rooms/${room.room}/picture`, { method: 'PUT', body: file });
        loaded(await answer.json());
        fields.picture.input.value = before.picture = '';
      },
      unset: () => change({ picture: '' }),
    });
    const fields = {
      title: field(t('room.title'), { name: 'title', maxlength: 128, value: before.title, autofocus: true }),
      topic: field(
        t('room.topic'),
        { tag: 'textarea', name: 'topic', rows: 3, maxlength: 512, value: before.topic },
        t('room.topicHint'),
      ),
      picture: field(
        t('room.picture'),
        { name: 'picture', maxlength: 512, inputmode: 'url', spellcheck: 'false', value: before.picture },
        t('room.pictureHint'),
      ),
    };
    const address = h(
      'details',
      { class: 'picture-address', open: before.picture !== '' },
      h('summary', {}, t('room.pictureElsewhere')),
      fields.picture.el,
    );
    return form({
      fields: [h('div', { class: 'room-picture' }, face, buttons), fields.title.el, fields.topic.el, address],
      submit: t('action.save'),
      action: async () => {
        const wanted = Object.entries(fields).map(([name, { input }]) => [name, input.value.trim()]);
        const changed = wanted.filter(([name, value]) => value !== before[name]);
        if (changed.length > 0) await change(Object.fromEntries(changed));
        close();
      },
    });
  });
}
