// @ts-check
// Quoted messages that lie outside the windows (sync/quotes.js).

import { applyToRows } from '../sdk.js';
import { messageAt } from './thread.js';

/** @import { State } from '../types.js' */
/** @import { Event } from '../sdk.js' */

/** Beyond this many the oldest is dropped. It is loaded again when its quote is drawn. */
const QUOTED_MAX = 200;

/**
 * @param {State} state
 * @param {string} room
 * @param {number} seq
 * @returns {Event | undefined}
 */
export const quotedAt = (state, room, seq) =>
  state.quoted.find((event) => event.seq === seq && event.room === room) ?? messageAt(state, room, seq);

/**
 * @param {State} state
 * @param {string} room
 * @param {Event[]} events
 * @returns {State}
 */
function after(state, room, events) {
  const changes = events.filter(({ kind }) =>
    ['edited', 'secret_change', 'deleted', 'expired', 'named'].includes(kind),
  );
  if (changes.length === 0 || !state.quoted.some((message) => message.room === room)) return state;
  const changed = (/** @type {Event} */ message) =>
    changes.reduce((kept, event) => applyToRows(kept, { ...event, room }, ''), [message]);
  return { ...state, quoted: state.quoted.flatMap((message) => (message.room === room ? changed(message) : message)) };
}

export const quotes = {
  /** @type {(state: State, input: { message: Event }) => State} */
  quote_loaded: (state, { message }) => ({ ...state, quoted: [...state.quoted, message].slice(-QUOTED_MAX) }),
  /** @type {(state: State, input: { event: Event }) => State} */
  event_heard: (state, { event }) => after(state, event.room, [event]),
  /** @type {(state: State, input: { room: string, events: Event[], where: string }) => State} */
  page_loaded: (state, { room, events, where }) => (where === 'missed' ? after(state, room, events) : state),
  /** @type {(state: State, input: { first?: boolean }) => State} After a break, edits and deletions may have been missed. */
  rooms_loaded: (state, { first }) => (first && state.quoted.length > 0 ? { ...state, quoted: [] } : state),
};
