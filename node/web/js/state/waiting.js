// @ts-check
// What the user has asked for and the server has not confirmed. Views lay it over the server's state, which stays as it
// is: so nothing has to be undone after a refusal, and nothing unconfirmed is stored.

import { withOwnVote } from '../sdk.js';

/** @import { EventMessage, Room } from '../sdk.js' */
/** @typedef {{ operation: string, room: string, seq: number, emoji?: string, on?: boolean, answers?: number[] }} Change */
/** @typedef {{ waiting: readonly Change[] }} State */

/** @type {(state: State, message: { room: string, seq: number }) => Change[]} */
export const waitingFor = ({ waiting }, { room, seq }) =>
  waiting.filter((each) => each.seq === seq && each.room === room);

/** @type {Record<string, (state: State, input: { change: Change }) => State>} */
export const waiting = {
  change_asked: (state, { change }) => ({ ...state, waiting: [...state.waiting, change] }),
  change_ended: (state, { change }) => ({ ...state, waiting: state.waiting.filter((each) => each !== change) }),
};

/** It is the same object if nothing waits. @type {(state: State, message: EventMessage) => EventMessage} */
export const withWaitingChanges = (state, message) =>
  message.deleted ? message : waitingFor(state, message).reduce(changed, message);

/** A change whose event has arrived changes nothing. @type {(message: EventMessage, change: Change) => EventMessage} */
function changed(message, { answers, emoji, on = true }) {
  if (answers) return withOwnVote(message, answers);
  const known = message.reactions ?? [];
  const before = known.find((each) => each.emoji === emoji);
  if (emoji === undefined || Boolean(before?.mine) === on) return message;
  const after = { emoji, count: (before?.count ?? 0) + (on ? 1 : -1), mine: on };
  const all = before ? known.map((each) => (each === before ? after : each)) : [...known, after];
  return { ...message, reactions: all.filter(({ count }) => count > 0) };
}

/** Only the server can count what has become unread. @type {(state: State, room: Room) => Room} */
export const withWaitingMark = ({ waiting }, room) =>
  room.my?.unread === 0 && waiting.some((each) => each.operation === 'mark_unread' && each.room === room.room)
    ? { ...room, my: { ...room.my, unread: 1 } }
    : room;
