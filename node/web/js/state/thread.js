// Where a message stands: in its room, in the open thread, or in both.

import { messageRights } from './permissions.js';

/**
 * Whether a message stands only in its thread. One that also answers the root message stands in the room too. The server
 * counts unread messages by the same rule.
 * @param {{ seq?: number, thread?: number, reply?: number }} event
 */
export const isOnlyInThread = ({ thread, reply }) => thread !== undefined && reply !== thread;

/** Finds a message of a room in the timeline or in the open thread. */
export function messageAt(state, room, seq) {
  const known = state.timelines.get(room)?.events.find((event) => event.seq === seq);
  if (known !== undefined || state.thread?.room !== room) return known;
  return [state.thread.root, ...state.thread.events].find((event) => event?.seq === seq);
}

/** The newest text that the user may edit, of the thread with this root or, if it is null, of the room. */
export function lastEditable(state, id, root) {
  const room = state.rooms.get(id);
  const events =
    root === null
      ? (state.timelines.get(id)?.events ?? []).filter((event) => event.thread === undefined)
      : (state.thread?.events ?? []);
  const isEditable = (event) =>
    event.kind === 'message' && event.text !== '' && messageRights(room, event, state.me?.user, state.me?.may_not).edit;
  return room && events.findLast(isEditable);
}
