// What the browser kept from earlier: the page as it was last shown, and what closed tabs have not sent.

import { unanswered } from './outbox.js';
import { isSecretRoom, sealedRoom } from './secret.js';
import { dividerAt, START } from './timeline.js';

/** The lists are cut to what a user looks at first. */
const ROOMS_SAVED = 200;
const EVENTS_SAVED = 60;
const NAMES_SAVED = 1_000;

/**
 * The part of the state that is shown again before there is a connection. Null before the server has sent it. Nothing
 * decrypted is in it: this copy would not follow deletions.
 */
export function toSave(state) {
  if (state.me === null || state.savedAt_ms !== null) return null;
  const { me, session, limits, open, rooms, names, pictures, timelines, contacts, blocks } = state;
  const savedNames = new Map([...names].slice(-NAMES_SAVED));
  const isSaved = ([room, { newest, through }]) =>
    newest && through > 0 && rooms.has(room) && !isSecretRoom(state, room);
  return {
    me,
    session,
    limits,
    open,
    contacts,
    blocks,
    sections: state.sections,
    rooms: new Map([...rooms].slice(0, ROOMS_SAVED).map(([id, room]) => [id, sealedRoom(room)])),
    names: savedNames,
    pictures: new Map([...pictures].filter(([user]) => savedNames.has(user))),
    timelines: new Map([...timelines].filter(isSaved).map(withEnd)),
  };
}

/** A timeline with its newest rows only. */
function withEnd([room, { events, from, through, applied, older }]) {
  const kept = events.slice(-EVENTS_SAVED);
  const cut = kept.length < events.length;
  return [room, { events: kept, from: cut ? kept[0].seq : from, through, applied, older: older || cut }];
}

export const restored = {
  /** The server's answer may have come first. */
  state_restored(state, { saved: { open: _, at_ms, timelines, ...lists } }) {
    if (state.me !== null || state.rooms.size > 0) return state;
    const shown = [...timelines].map(([room, known]) => [
      room,
      { ...START, ...known, ...dividerAt(lists.rooms.get(room)?.my), restored: true },
    ]);
    return {
      ...state,
      ...lists,
      restoredNames: new Set(lists.names.keys()),
      timelines: new Map([...state.timelines, ...shown]),
      savedAt_ms: at_ms,
    };
  },

  /**
   * From now on the state is the server's. Rooms in which nothing has happened since are complete. Of the others, the
   * open one stays until its first page arrives, and so do those that a partial list lacks.
   */
  rooms_loaded(state, { first, rooms, partial }) {
    if (!first || state.savedAt_ms === null) return state;
    const ends = new Map(rooms.map(({ room, last_seq }) => [room, last_seq]));
    const timelines = [...state.timelines]
      .map(([room, known]) => [room, { ...known, restored: known.restored && known.through !== ends.get(room) }])
      .filter(([room, { restored }]) => !restored || room === state.open || (partial && !ends.has(room)));
    return { ...state, timelines: new Map(timelines), savedAt_ms: null };
  },

  /** Another tab was closed before it could send this. */
  unsent_found(state, { outbox, drafts }) {
    const rooms = new Map(state.outbox);
    for (const [room, entries] of outbox) {
      const known = rooms.get(room) ?? [];
      const cids = new Set(known.map(({ cid }) => cid));
      const left = entries.filter(({ cid }) => !cids.has(cid)).map(unanswered);
      if (left.length > 0) rooms.set(room, [...left, ...known]);
    }
    return { ...state, outbox: rooms, drafts: new Map([...drafts, ...state.drafts]) };
  },
};
