// Applies later events to messages: edits, deletion, reactions, pins and replies. The timeline and the open thread use it.

import { applyToMessage } from '../sdk.js';

/** Whether the text of a message is still growing. */
export const isWriting = (message) => message?.live === 'writing' && !message.deleted;

/** Whether a device of the user has sent it. What a server sends in the user's name has `cid`s of its own. */
export const wasSentBy = (event, user) => event.kind === 'message' && event.user === user && !event.server;

/** Returns a message after an event, and everything else as it is. */
const afterEvent = (row, event, me) =>
  row?.kind === 'message' ? applyToMessage(noted(row, event, me), event, me) : row;

const isOwnPress = (event, me) => event.kind === 'pressed' && event.user === me;

/** Adds what only an event tells: the button that the user `pressed` last, with its label if it was still there. */
function noted(message, event, me) {
  if (!isOwnPress(event, me)) return message;
  return { ...message, pressed: { label: message.buttons?.find(({ id }) => id === event.button)?.label } };
}

/** The same for a page of history, whose messages show all other effects of its events. */
export function withNotes(page, me) {
  const about = page.filter((event) => isOwnPress(event, me));
  const note = (message, event) => (event.target === message.seq ? noted(message, event, me) : message);
  return page.map((event) => (event.kind === 'message' ? about.reduce(note, event) : event));
}

/**
 * The marker must reach this for a row to be read. A message that was written live is news at its end.
 * @param {{ seq: number, live_end_seq?: number }} event
 */
export const newsAt = ({ seq, live_end_seq }) => live_end_seq ?? seq;

/** How far the marker may move when the rows up to `seq` were seen: to their ends, but not past the next row. */
export function readThrough(events, seq) {
  const next = events.find((event) => event.seq > seq)?.seq ?? Infinity;
  const ends = events.filter((event) => event.seq <= seq && newsAt(event) < next).map(newsAt);
  return Math.max(seq, ...ends);
}

/** Returns a list of messages after an event. The array stays the same if the event is about none of them. */
export function applyToEvents(events, event, me) {
  // The log has nothing before this seq any more.
  if (event.kind === 'expired' && events[0]?.seq < event.before) return events.filter(({ seq }) => seq >= event.before);
  const seq = event.kind === 'message' ? event.thread : event.target;
  const at = typeof seq === 'number' ? events.findIndex((each) => each.seq === seq) : -1;
  if (at < 0) return events;
  const next = afterEvent(events[at], event, me);
  return next === events[at] ? events : events.with(at, next);
}
