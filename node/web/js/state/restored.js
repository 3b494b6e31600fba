// The lists as they were last shown. Messages are in the store of events (sync/device.js).

import { withLanguage } from './profiles.js';
import { sealedRoom } from './secret.js';

/** The lists are cut to what a user looks at first. */
const ROOMS_SAVED = 200;
const NAMES_SAVED = 1_000;
const DAY_MS = 86_400_000;

/**
 * The part of the state that is shown again before there is a connection. Null before the server has sent it. Nothing
 * decrypted is in it.
 */
export function toSave(state) {
  if (state.me === null || state.savedAt_ms !== null) return null;
  const { me, session, limits, open, rooms, names, pictures, contacts, blocks, sections, saved, notify } = state;
  const savedNames = new Map([...names].slice(-NAMES_SAVED));
  return {
    ...{ me, session, limits, open, contacts, blocks, sections, saved, notify },
    deletedUsers: new Set([...state.deletedUsers].filter((user) => savedNames.has(user))),
    rooms: new Map([...rooms].slice(0, ROOMS_SAVED).map(([id, room]) => [id, sealedRoom(room)])),
    names: savedNames,
    productName: state.productName,
    pictures: new Map([...pictures].filter(([user]) => savedNames.has(user))),
  };
}

/** What was saved, without the last messages that retention has removed since, and the `timelines` of release 0.3.0. */
export function stillKept(saved, now_ms) {
  const kept = ({ retention }, line) => (line?.at_ms + retention?.days * DAY_MS <= now_ms ? null : line);
  const current = (room) => ({ ...room, last: kept(room, room.last), last_in_room: kept(room, room.last_in_room) });
  return { ...saved, timelines: [], rooms: new Map([...saved.rooms].map(([id, room]) => [id, current(room)])) };
}

export const restored = {
  /** The server's answer may have come first. */
  state_restored(state, { saved: { open: _, timelines: __, at_ms, ...lists } }) {
    if (state.me !== null || state.rooms.size > 0) return state;
    return {
      // Another tab may have changed the language.
      ...withLanguage({ ...state, ...lists }),
      notify: state.notify ?? lists.notify ?? null,
      saved: state.saved ?? lists.saved ?? null,
      restoredNames: new Set(lists.names.keys()),
      savedAt_ms: at_ms,
    };
  },

  /** From now on the state is the server's. */
  rooms_loaded: (state, { first }) => (first && state.savedAt_ms !== null ? { ...state, savedAt_ms: null } : state),
};
