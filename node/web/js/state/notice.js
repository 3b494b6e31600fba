// The notice of a room: its newest pin by somebody who is not blocked. An entry is `{ message, outdated }`. `message` is null if there is none.
// `outdated` is null, or a new object whenever the server has to be asked (sync/notice.js).

import { applyToRows } from '../sdk.js';
import { messageAt } from './thread.js';

/** Only these change which message it is, or its words. */
const KINDS = new Set(['pinned', 'edited', 'secret_change', 'deleted', 'expired']);

const put = (state, room, entry) => ({ ...state, notices: new Map(state.notices).set(room, entry) });
const askAgain = (state, room, message = state.notices.get(room)?.message ?? null) =>
  room === null ? state : put(state, room, { message, outdated: {} });

function heard(state, { event }) {
  const { room, kind, user, target, on, before } = event;
  const known = state.notices.get(room);
  if (known === undefined || !KINDS.has(kind)) return state;
  const { message, outdated } = known;
  const isHit = message !== null && (kind === 'expired' ? message.seq < before : message.seq === target);
  if (kind === 'pinned' && on && state.blocks.has(user)) return state;
  if (kind === 'pinned' && on) {
    // Most readers have the message, so a large room does not ask all at once.
    const pinned = outdated === null ? messageAt(state, room, target) : undefined;
    return pinned === undefined ? askAgain(state, room) : put(state, room, { message: pinned, outdated });
  }
  if (isHit && kind !== 'edited' && kind !== 'secret_change') return askAgain(state, room, null);
  // The answer that is on its way may be older than this event.
  if (outdated !== null) return askAgain(state, room);
  return isHit ? put(state, room, { message: applyToRows([message], event)[0], outdated }) : state;
}

export const notices = {
  room_opened: (state, { room }) => askAgain(state, room),
  connection_lost: (state) => askAgain(state, state.open),
  event_heard: heard,

  /** What was not pushed. A page at the end of the log may have passed over some of it. */
  page_loaded(state, { room, where, events }) {
    const isNews = (where === 'missed' || where === 'newer') && events.some(({ kind }) => KINDS.has(kind));
    return isNews || where === 'newest' ? askAgain(state, room) : state;
  },

  /** `asked` is the `outdated` for which it was asked. */
  notice_loaded: (state, { room, message, asked }) =>
    state.notices.get(room)?.outdated === asked ? put(state, room, { message, outdated: null }) : state,

  room_removed(state, { room }) {
    const left = new Map(state.notices);
    return left.delete(room) ? { ...state, notices: left } : state;
  },
};
