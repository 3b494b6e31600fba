// @ts-check
// The dialog for the user's name in an open room.

import { t } from '../../i18n/index.js';
import { openDialog } from '../shared/dialog.js';
import { field, form, refuse } from '../shared/form.js';

/** @type {(app: import('../../types.js').App, room: string) => void} */
export function nicknameDialog(app, room) {
  openDialog(t('nickname.title'), (/** @type {() => void} */ close) => {
    const value = app.store.state.rooms.get(room)?.my?.nickname;
    const name = field(
      t('nickname.title'),
      { name: 'nickname', maxlength: 32, autofocus: true, value },
      t('nickname.hint'),
    );
    async function action() {
      try {
        await app.call('set_nickname', { room, nickname: name.input.value.trim() });
      } catch (error) {
        if (/** @type {Error} */ (error).name !== 'already_exists') throw error;
        return refuse(name.input, t('nickname.taken'));
      }
      close();
      // A nickname before the first message logs no event.
      await Promise.all([app.sync.loadRoom(room), app.sync.loadMembers(room)]);
    }
    return form({ fields: name.el, submit: t('action.save'), action });
  });
}
