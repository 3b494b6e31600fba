// The dialog that invites people to a room: by name, or with a link.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { notReached } from '../../state/mention-choices.js';
import { knownPeople } from '../../state/people.js';
import { allows, may } from '../../state/permissions.js';
import { peoplePicker } from '../people/people-picker.js';
import { openDialog } from '../shared/dialog.js';
import { form } from '../shared/form.js';
import { toast } from '../shared/toast.js';
import { defaultRoomSection } from './default-room.js';
import { quickLink } from './invite-links.js';

const PEOPLE_MAX = 50;
const OUTCOMES = { joined: 'people.alreadyIn', invited: 'people.alreadyInvited' };

/** On a closed server a user may be able to invite only those with whom they share another room. */
export const offersInvite = (state, room) =>
  may(room, 'invite') && (allows(state, 'find_people') || outsiders(state, room.room).length > 0);

export function inviteDialog(app, { room }) {
  openDialog(t('room.invite'), (close) => {
    // Who knows nobody here yet begins with the link.
    const isLinkFirst = outsiders(app.store.state, room).length === 0;
    const people = peoplePicker(app, {
      name: 'user',
      label: t('people.who'),
      max: PEOPLE_MAX,
      offers: true,
      autofocus: !isLinkFirst,
      from: { known: (state) => outsiders(state, room) },
    });
    const byName = form({
      fields: [people.el],
      submit: t('room.invite'),
      action: async () => {
        const users = await people.users();
        if (users === null) return;
        const outcomes = await invite(app, room, users);
        close();
        for (const [key, handles] of outcomes) toast(t(key, { users: handles.join(', ') }));
      },
    });
    const byLink = h('section', {}, quickLink(app, room, isLinkFirst ? { class: 'primary', autofocus: true } : {}));
    if (isLinkFirst) byName.querySelector('[type=submit]').classList.remove('primary');
    return [...(isLinkFirst ? [byLink, h('section', {}, byName)] : [byName, byLink]), defaultRoomSection(app, room)];
  });
}

/** Offers to invite those whom a message mentions, but does not reach because they are not in the room. */
export function inviteMentioned(app, room, mentioned) {
  const { state } = app.store;
  const users = notReached(state, room, mentioned);
  if (users.length === 0) return;
  const text = t('mentions.outsideText', { names: users.map((user) => state.names.get(user) ?? user).join(', ') });
  if (!offersInvite(state, state.rooms.get(room))) return toast(text);
  openDialog(t('room.invite'), (close) =>
    form({
      fields: [h('p', {}, text)],
      submit: t('room.invite'),
      beside: h('button', { type: 'button', onclick: close }, t('action.cancel')),
      action: async () => {
        await invite(app, room, users);
        close();
      },
    }),
  );
}

/** Resolves with a map from what is to be said to those of whom it is true. The server answers a repeat like the first. */
async function invite(app, room, users) {
  const outcomes = new Map();
  try {
    for (const user of users) {
      const key = OUTCOMES[(await memberOf(app, room, user))?.state] ?? 'people.invitedToast';
      await app.call('invite', { room, user });
      outcomes.set(key, [...(outcomes.get(key) ?? []), `@${user}`]);
    }
  } finally {
    await app.sync.loadMembers(room);
  }
  return outcomes;
}

/** Of a large room the page knows only some members. */
async function memberOf(app, room, user) {
  const { list, next } = app.store.state.members.get(room) ?? { next: true };
  const members = next ? (await app.call('members', { room, search: user, limit: 1 })).members : list;
  return members.find((member) => member.user === user);
}

/** Known people who are neither in the room nor invited. */
function outsiders(state, room) {
  const inside = new Set((state.members.get(room)?.list ?? []).map((member) => member.user));
  return knownPeople(state).filter(({ user }) => !inside.has(user));
}
