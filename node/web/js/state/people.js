// Names and pictures of people, and the members of rooms.

import { rankOf } from './permissions.js';
import { isOnline } from './presence.js';
import { SYSTEM, withLanguage, withProfiles } from './profiles.js';
import { sortedRooms } from './rooms.js';

export const people = {
  language_changed: withLanguage,
  names_loaded: (state, { profiles, partial }) => ({ ...state, ...withProfiles(state, profiles, { partial }) }),

  members_loaded(state, { room, members, next, first, partial = false }) {
    const before = first ? undefined : state.members.get(room);
    const list = [...(before?.list ?? []), ...members];
    // A closed server gives the nickname in place of the name, which must not outlast it.
    const profiles = members.filter(({ nickname, display_name }) => !nickname || nickname !== display_name);
    return {
      ...state,
      ...withProfiles(state, profiles, { partial }),
      members: new Map(state.members).set(room, { list, next, partial: partial || before?.partial === true }),
    };
  },
};

/** The members of a room in three lists: online, offline and invited. Each is sorted by role, then by name. */
export function membersByPresence(state, room) {
  const name = (member) => member.nickname ?? state.names.get(member.user) ?? member.user;
  const list = [...(state.members.get(room)?.list ?? [])];
  list.sort((a, b) => rankOf(b.role) - rankOf(a.role) || name(a).localeCompare(name(b)));
  return {
    here: list.filter((member) => member.state === 'joined' && isOnline(state, member.user)),
    away: list.filter((member) => member.state === 'joined' && !isOnline(state, member.user)),
    invited: list.filter((member) => member.state === 'invited'),
  };
}

/** People as `{ user, name }`: contacts and those with whom the user has a direct room, then everybody else by name. */
export function knownPeople({ contacts, names, me, ...state }) {
  const friends = [...contacts.values()].filter((contact) => contact.state === 'contact').map(({ user }) => user);
  const peers = sortedRooms(state).flatMap(({ peer }) => (peer ? [peer.user] : []));
  const close = new Set([...peers, ...friends]);
  const person = (user) => ({ user, name: names.get(user) ?? user });
  const others = [...names.keys()].filter((user) => !close.has(user));
  return [...close, ...others]
    .filter((user) => user !== me?.user && user !== SYSTEM && !state.deletedUsers.has(user))
    .map((user) => ({ ...person(user), isClose: close.has(user) }));
}
