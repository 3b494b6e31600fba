// Messages that are written live, in the timelines and in the open thread. Their end is an event like all others
// (messages.js).

import { isWriting } from './messages.js';
import { thread } from './thread.js';

export const live = {
  /** A message that is being written has this text now (sync/live.js). */
  live_text_grew(state, { room, seq, text }) {
    const isIt = (event) => event?.seq === seq && isWriting(event);
    const grown = (event) => (isIt(event) ? { ...event, text } : event);
    const timeline = state.timelines.get(room);
    const open = state.thread?.room === room && [state.thread.root, ...state.thread.events].some(isIt) && state.thread;
    return {
      ...state,
      ...(timeline?.events.some(isIt) && {
        timelines: new Map(state.timelines).set(room, { ...timeline, events: timeline.events.map(grown) }),
      }),
      ...(open && { thread: { ...open, root: grown(open.root), events: open.events.map(grown) } }),
    };
  },

  /** A timeline has every event of the log. A page of a thread may be older than an end that was pushed before it. */
  live_end_learned(state, { room, seq }) {
    const open = state.thread;
    const isStale = open?.room === room && open.events.some((event) => event.seq === seq && isWriting(event));
    return isStale ? { ...state, thread: { ...open, behind: true } } : state;
  },

  /** In a hot room the ends come by pages of the timeline, also those in the open thread. */
  page_loaded: (state, { room, events }) =>
    events
      .filter((event) => event.kind === 'edited' && event.live !== undefined)
      .reduce((next, event) => thread.event_heard(next, { event: { room, ...event } }), state),
};
