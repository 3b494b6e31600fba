// The messages that are gone: deleted, expired, or in a room that the user is no longer in. Lists and dialogs have
// copies of messages, which no event changes, so they look here (views/shared/paged-list.js, removed.js).

/** The state keeps this many removals. A view looks at them at the next paint. */
export const REMOVALS_MAX = 1_000;

/** A removal is about the messages of a room from `from` through `through`. */
export const isRemoved = ({ removals }, { room, seq }) =>
  removals.some((each) => each.room === room && each.from <= seq && seq <= each.through);

function removalsOf(room, { kind, seq, target, before, deleted }) {
  if (kind === 'deleted') return [{ room, from: target, through: target }];
  if (kind === 'expired') return [{ room, from: 0, through: before - 1 }];
  // A page of history may lack the event, if that is later.
  return kind === 'message' && deleted ? [{ room, from: seq, through: seq }] : [];
}

function withRemovals(state, added) {
  if (added.length === 0) return state;
  const { search } = state;
  const found = search?.found.filter(({ event }) => !isRemoved({ removals: added }, event));
  return {
    ...state,
    removals: [...state.removals, ...added].slice(-REMOVALS_MAX),
    ...(found?.length !== search?.found.length && { search: { ...search, found } }),
  };
}

export const removed = {
  event_heard: (state, { event }) => withRemovals(state, removalsOf(event.room, event)),
  page_loaded: (state, { room, events }) =>
    withRemovals(
      state,
      events.flatMap((event) => removalsOf(room, event)),
    ),
  room_removed: (state, { room }) => withRemovals(state, [{ room, from: 0, through: Infinity }]),

  room_loaded: (state, { room }) => withoutRemovalOf(state, [room]),
  rooms_loaded: (state, { rooms }) => withoutRemovalOf(state, rooms),
};

/** The user may have come back into a room, or to its preview. */
function withoutRemovalOf(state, rooms) {
  const readable = new Set(
    rooms
      .filter(({ room, my, features }) => my?.state === 'joined' || (features?.preview && room === state.open))
      .map(({ room }) => room),
  );
  const removals = state.removals.filter(({ room, through }) => through !== Infinity || !readable.has(room));
  return removals.length === state.removals.length ? state : { ...state, removals };
}
