// @ts-check
// What the views leave out for a block. A blocked person's messages are folded until the user asks for one. Their other acts
// are not shown, except in totals that are the same for everybody, such as a poll's.

import { keyOf } from './blocked.js';

/** @import { Event, EventMessage, ReactionCount } from '../sdk.js' */
/** @import { State } from '../types.js' */
/** @import { Target } from './blocked.js' */

/** One response lists so many users. A more frequent reaction is shown as it is. */
export const REACTORS_MAX = 200;

/** @type {(state: Pick<State, 'blocks'>, message: Pick<EventMessage, 'user' | 'forward'>) => boolean} Also if it is forwarded. */
const isByBlocked = ({ blocks }, { user, forward }) => blocks.has(user) || blocks.has(forward?.user ?? '');

/** @type {(state: State, message: EventMessage) => boolean} */
export const isFolded = (state, message) =>
  isByBlocked(state, message) &&
  message.user !== state.me?.user &&
  !message.deleted &&
  !state.shownBlocked.has(keyOf(message));

/** These say who can read the room, which nobody may miss. */
const ALWAYS_SHOWN = new Set(['message', 'commit', 'listening']);

/** @type {(state: State, events: Event[]) => Event[]} Without the lines of blocked people, unless they concern the user. */
export const shownEvents = ({ blocks, me }, events) =>
  events.filter(
    (event) =>
      !blocks.has(event.user) || ALWAYS_SHOWN.has(event.kind) || ('target' in event && event.target === me?.user),
  );

/** @type {(state: State, message: Target, reaction: ReactionCount) => number | undefined} Undefined until it is loaded. */
export function blockedCount({ blocks, rooms, blockedReactions }, message, { emoji, count, mine }) {
  const { kind, closed } = rooms.get(message.room) ?? {};
  const isOnlyMine = mine && count === 1;
  if (blocks.size === 0 || isOnlyMine || count > REACTORS_MAX || (kind === 'direct' && !closed)) return 0;
  const known = blockedReactions.get(keyOf(message, emoji));
  return known?.count === count ? known.users.length : undefined;
}

/**
 * A message without the reactions and the pin of blocked people. A reaction can be any text, so one that may be theirs alone
 * waits until that is known.
 * @type {(state: State, message: EventMessage) => EventMessage}
 */
export function withoutBlocked(state, message) {
  const { pinned_ms: _, ...unpinned } = message;
  const shown = state.blockedPins.has(keyOf(message)) ? unpinned : message;
  const { reactions: all = [] } = message;
  const reactions = all.map((reaction) => {
    const isOfOthers = reaction.mine || reaction.count > state.blocks.size;
    const hidden = blockedCount(state, message, reaction) ?? (isOfOthers ? 0 : reaction.count);
    return hidden === 0 ? reaction : { ...reaction, count: reaction.count - hidden };
  });
  if (reactions.every((reaction, at) => reaction === all[at])) return shown;
  return { ...shown, reactions: reactions.filter(({ count }) => count > 0) };
}
