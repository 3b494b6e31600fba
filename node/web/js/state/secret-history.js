// @ts-check
// What the state knows of the history of secret rooms on this device (sync/secret-history.js).

/** @import { Event } from '../sdk.js' */
/** @import { State } from '../types.js' */

/** @type {(state: State, room: string) => { message: Event | null } | undefined} */
const noticeOf = (state, room) => /** @type {never} */ (state.notices.get(room));

/** @type {(state: State, room: string) => Event[]} The room's messages, wherever the page shows them. */
export const shownMessages = (state, room) =>
  [
    ...(state.timelines.get(room)?.events ?? []),
    ...state.quoted,
    state.rooms.get(room)?.last,
    noticeOf(state, room)?.message,
  ].flatMap((event) => (event?.kind === 'message' && event.room === room ? [event] : []));

export const secretHistory = {
  /** @type {(state: State) => State} Listeners hear only of an input that gives a new state. */
  secret_history_changed: (state) => ({ ...state }),

  /** @type {(state: State, input: { problem: State['secretStorage'] }) => State} */
  secret_storage_changed: (state, { problem }) => ({ ...state, secretStorage: problem }),

  /** @type {(state: State, input: { room: string, length: number }) => State} */
  lost_messages_counted: (state, { room, length }) => ({ ...state, lostMessages: new Map([[room, length]]) }),

  /**
   * Messages as they were, and as they read now. One that an event has changed meanwhile stays.
   * @type {(state: State, input: { room: string, changed: [Event, Event][] }) => State}
   */
  secret_messages_changed(state, { room: id, changed }) {
    const anew = new Map(changed);
    const now = (/** @type {Event} */ event) => anew.get(event) ?? event;
    const [log, room, notice] = [state.timelines.get(id), state.rooms.get(id), noticeOf(state, id)];
    return {
      ...state,
      quoted: state.quoted.map(now),
      ...(log && { timelines: new Map(state.timelines).set(id, { ...log, events: log.events.map(now) }) }),
      ...(room?.last && { rooms: new Map(state.rooms).set(id, { ...room, last: now(room.last) }) }),
      ...(notice?.message && { notices: new Map(state.notices).set(id, { ...notice, message: now(notice.message) }) }),
    };
  },
};
