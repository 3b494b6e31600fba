// Makes another member the owner of a room.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { knownMembers } from '../../state/mention-choices.js';
import { confirmDialog, openDialog } from '../shared/dialog.js';
import { form } from '../shared/form.js';
import { peoplePicker } from './people-picker.js';

export function confirmHandOver(app, room, user, name) {
  confirmDialog(t('people.handOver'), t('people.handOverText', { name }), t('people.handOver'), async () => {
    await app.call('set_role', { room, user, role: 'owner' });
    await Promise.all([app.sync.loadMembers(room), app.sync.loadRoom(room)]);
  });
}

/** Asks for the member first. */
export function handOverDialog(app, room) {
  const others = (state) =>
    [...knownMembers(state, room)]
      .filter(([user]) => user !== state.me?.user)
      .map(([user, name]) => ({ user, name, isClose: true }));
  const search = (prefix) =>
    app.call('members', { room, search: prefix }).then((page) => ({ ...page, users: page.members }));
  openDialog(t('people.handOver'), (close) => {
    const whom = peoplePicker(app, {
      name: 'user',
      label: t('people.who'),
      offers: true,
      autofocus: true,
      from: { known: others, search },
    });
    return form({
      fields: [h('p', {}, t('room.ownerLeaves')), whom.el],
      submit: t('people.handOver'),
      action: async () => {
        const users = await whom.users();
        if (users === null) return;
        close();
        confirmHandOver(app, room, users[0], app.store.state.names.get(users[0]) ?? users[0]);
      },
    });
  });
}
