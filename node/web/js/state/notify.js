// @ts-check
// Which messages of a room notify the user. The server decides by the same rule.

/** @import { ResponseOf, State } from '../types.js' */
/** @typedef {ResponseOf<'room'>} Room */

/** In a room with more people, plain messages notify only those who have chosen all. */
const SMALL_MEMBERS_MAX = 100;

/** What the account's choice means in a room. @type {(state: State, room: Room) => 'all' | 'mentions' | 'nothing'} */
export function accountNotifyOf({ notify }, { kind, members }) {
  if (notify === 'all' || notify === 'nothing') return notify;
  const isQuieter = notify === 'mentions' || members > SMALL_MEMBERS_MAX || (notify === 'groups' && kind === 'open');
  return isQuieter && kind !== 'direct' ? 'mentions' : 'all';
}

/** The user's choice for this room, if there is one. @param {Room} room */
export const chosenNotifyOf = ({ my }) => (my?.notify_all ? 'all' : my?.notify);

/** @type {typeof accountNotifyOf} */
export const notifyOf = (state, room) => chosenNotifyOf(room) ?? accountNotifyOf(state, room);
