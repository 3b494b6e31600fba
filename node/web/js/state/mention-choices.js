// Whom a user can mention in a room, best first.

import { matching } from '../name-match.js';
import { knownPeople } from './people.js';
import { may } from './permissions.js';

const CHOICES_MAX = 20;
/** The words for everyone, in any language. */
const EVERYONE_NAMES = ['all', 'everyone', '모두', '전체'];

/** The joined members that the page knows, as a map from ids to names. `more` are members that a search found. */
export function knownMembers(state, room, more = []) {
  const joined = [...(state.members.get(room)?.list ?? []), ...more].filter((member) => member.state === 'joined');
  return new Map(
    joined.map(({ user, nickname, display_name }) => [user, nickname ?? state.names.get(user) ?? display_name]),
  );
}

/** People who are not in the room, if the page knows all members. Invited ones are neither in nor out. */
function outsiders(state, room) {
  const { list, next } = state.members.get(room) ?? { next: true };
  if (next || state.rooms.get(room)?.kind === 'direct') return [];
  const known = new Set(list.map((member) => member.user));
  return knownPeople(state)
    .filter(({ user }) => !known.has(user))
    .map(({ user, name }) => ({ user, name, outside: true }));
}

/** Which of these users a mention in the room does not reach. */
export const notReached = (state, room, users) => {
  const outside = new Set(outsiders(state, room).map(({ user }) => user));
  return users.filter((user) => outside.has(user));
};

/**
 * What a list offers after `@` and these letters: `{ user, name }`, and `{ everyone: true }` if the role allows it.
 * Those who wrote last come first. Who is not in the room has `outside`, and comes last.
 */
export function mentionChoices(state, room, typed, more = []) {
  const members = knownMembers(state, room, more);
  const messages = (state.timelines.get(room)?.events ?? []).filter((event) => event.kind === 'message');
  const writers = messages.map((event) => event.user).reverse();
  const people = [...new Set([...writers, ...byName(members)])]
    .filter((user) => members.has(user) && user !== state.me?.user)
    .map((user) => ({ user, name: members.get(user) }));
  const about = state.rooms.get(room);
  const everyone = about && about.kind !== 'direct' && may(about, 'mention_room') ? [{ everyone: true }] : [];
  const namesOf = (choice) => (choice.everyone ? EVERYONE_NAMES : [choice.name, choice.user]);
  const others = typed === '' ? [] : matching(outsiders(state, room), typed, namesOf);
  return [...matching([...people, ...everyone], typed, namesOf), ...others].slice(0, CHOICES_MAX);
}

const byName = (members) =>
  [...members].sort(([, a], [, b]) => String(a).localeCompare(String(b))).map(([user]) => user);
