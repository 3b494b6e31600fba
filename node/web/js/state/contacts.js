// Relations to other users: invitations, contacts and contact requests.

import { withProfiles } from './profiles.js';

const without = (map, key) => {
  if (!map.has(key)) return map;
  const copy = new map.constructor(map);
  copy.delete(key);
  return copy;
};

export const contacts = {
  invitations_loaded: (state, { invitations, stale }) => ({
    ...state,
    invitations: new Map([
      ...(stale ? state.invitations : []),
      ...invitations.map(({ room, by, at_ms }) => [room.room, { by, at_ms }]),
    ]),
  }),

  /** An invitation is answered, maybe on another device. */
  room_loaded: (state, { room }) =>
    room.my?.state === 'invited' ? state : { ...state, invitations: without(state.invitations, room.room) },
  room_removed: (state, { room }) => ({ ...state, invitations: without(state.invitations, room) }),

  contacts_loaded(state, { contacts, first, partial = false }) {
    const all = first ? new Map() : new Map(state.contacts);
    for (const { user, state: what, at_ms } of contacts) all.set(user, { state: what, at_ms });
    const contactsPartial = partial || (!first && state.contactsPartial);
    return { ...state, ...withProfiles(state, contacts, { partial }), contacts: all, contactsPartial };
  },

  contact_heard(state, { user, state: what, at_ms }) {
    const contacts =
      what === 'none' ? without(state.contacts, user) : new Map(state.contacts).set(user, { state: what, at_ms });
    return { ...state, contacts };
  },
};

/** User ids by relation, each list sorted by name. */
export function contactLists(state) {
  const name = (user) => state.names.get(user) ?? user;
  const all = [...state.contacts].sort(([a], [b]) => name(a).localeCompare(name(b)));
  const those = (what) => all.filter(([, contact]) => contact.state === what).map(([user]) => user);
  return {
    asking: those('asking'),
    contact: those('contact'),
    asked: those('asked'),
    blocked: [...state.blocks].sort(),
  };
}

export const requestsWaiting = (state) =>
  [...state.contacts.values()].filter((contact) => contact.state === 'asking').length;

/** The name of the user who sent the invitation to a room, if there is one. */
export function inviterOf(state, room) {
  const by = state.invitations.get(room)?.by;
  return by && (state.names.get(by) ?? by);
}
