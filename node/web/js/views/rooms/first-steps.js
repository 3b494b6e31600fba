// What leads somebody through the first minutes: to a room, to other people, and to the first admin.

import { h, plainButton } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { allows, findsRooms } from '../../state/permissions.js';
import { hasNoRooms } from '../../state/rooms.js';
import { teamLogo } from '../../team.js';
import { inviteDialog, offersInvite } from './invite.js';
import { newRoomDialog } from './new-room.js';
import { browseDialog } from './open-rooms.js';

/** The way to a first room, while the user has none. */
export function firstStepsView(app) {
  const admin = h('p', { class: 'hint' }, t('start.noAdmin'), ' ');
  // It keeps its place, or the buttons above it would move.
  admin.style.visibility = 'hidden';
  admin.append(h('a', { href: 'staff', data: { do: 'first-admin' } }, t('start.appoint')));
  const button = (name, text, open, props) =>
    h('button', { type: 'button', data: { do: name }, onclick: () => open(app), ...props }, text);
  const text = h('p');
  const create = button('first-room', t('start.firstRoom'), newRoomDialog, { class: 'primary' });
  const browse = button('first-browse', t('rooms.browse'), browseDialog);
  const el = h(
    'div',
    { class: 'first-steps', hidden: true },
    h('h2', {}, t('start.welcome')),
    text,
    create,
    browse,
    admin,
  );
  let isAsked = false;

  function update(state) {
    el.hidden = !hasNoRooms(state);
    create.hidden = !allows(state, 'create_rooms');
    browse.hidden = !findsRooms(state);
    const words = t(create.hidden ? 'start.waitText' : 'start.welcomeText');
    if (text.textContent !== words) text.textContent = words;
    // A product's customers do not run its server.
    if (el.hidden || isAsked || state.me?.may || state.connection.state !== 'online') return;
    isAsked = true;
    app.call('first_admin').then(
      ({ command }) => {
        if (command) admin.style.visibility = '';
      },
      () => {},
    );
  }
  return { el, update };
}

/** What stands where no room is open. */
export function noRoomView(app) {
  const steps = firstStepsView(app);
  const pick = h('p', {}, t('room.pick'));
  return {
    el: h('div', { class: 'empty' }, teamLogo(), pick, steps.el),
    update(state) {
      steps.update(state);
      pick.hidden = !steps.el.hidden;
    },
  };
}

/** The way to invite, for who is alone in a room and has invited nobody. */
export function aloneView(app, id) {
  const invite = () => inviteDialog(app, { room: id });
  const el = h(
    'div',
    { class: 'alone', hidden: true },
    h('span', {}, t('start.alone')),
    plainButton('invite-people', t('start.invitePeople'), invite, { class: 'primary' }),
  );
  return {
    el,
    update(state) {
      const room = state.rooms.get(id);
      // `members` counts only those who have joined, but the list has the invited ones too.
      const isAlone = room.members === 1 && state.members.get(id)?.list.length === 1;
      el.hidden = room.kind === 'direct' || !isAlone || room.archived || !offersInvite(state, room);
    },
  };
}
