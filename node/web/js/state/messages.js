// Applies later events to messages: edits, deletion, reactions, pins and replies. The timeline and the open thread use it.

import { applyToMessage } from '../sdk.js';

/** Whether the text of a message is still growing. */
export const isWriting = (message) => message?.live === 'writing' && !message.deleted;

/** Returns a message after an event, and everything else as it is. */
const afterEvent = (row, event, me) => (row?.kind === 'message' ? applyToMessage(row, event, me) : row);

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
