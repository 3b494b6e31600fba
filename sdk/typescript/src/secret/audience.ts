// Whom a room's messages are meant for, and which of their devices can still follow the log.

import type { Event } from '../api.js';
import { listOf } from './devices.js';
import { freeBytes } from './fields.js';
import type { Payload } from './payload.js';
import type { RoomState } from './room-store.js';
import type { SecretDelivery } from './types.js';

export interface Audience {
  members: string[];
  invited: string[];
  /** False: events may have been missed, so the server has to be asked who is invited. */
  isListed: boolean;
  /** The last event that has changed these lists. */
  changedSeq: number;
  /** For each device of the tree, by its key: the oldest commit that it may have yet to take. 0: it has written since. */
  needs: Record<string, number>;
  /** Retention has removed the events before this seq. */
  oldestSeq: number;
  /** The last event after which own messages have to be judged again, and what was judged last (recipients.ts). */
  lossSeq: number;
  judged: string;
  /** Users who may have lost messages, but whose read marker can still show that they have not. */
  unsure: string[];
  /** The `start` before which the log was searched for unread messages (missed.ts). */
  searched: number | null;
  /** The newest message of others that was decrypted. */
  readableSeq: number;
  lastCopy?: SecretDelivery['lastCopy'];
}

/** A state of 0.3.0 has none. */
export function audienceOf(state: RoomState): Audience {
  state.audience ??= {
    ...{ members: [], invited: [], isListed: false, changedSeq: 0, oldestSeq: 0 },
    ...{ lossSeq: 0, judged: '', unsure: [], searched: null, readableSeq: 0 },
    needs: Object.fromEntries(
      listOf(state.revision === null ? {} : state.roster).map(({ key }) => [key, state.commitSeq]),
    ),
  };
  return state.audience;
}

/** Members and invited users who cannot decrypt what is encrypted now. */
export function absentOf(state: RoomState): string[] {
  const { members, invited } = audienceOf(state);
  return [...members, ...invited].filter((user) => !Object.hasOwn(state.roster, user));
}

/** A message names them, for the other devices of its sender. Not if its text leaves no space. */
export function withAbsent(state: RoomState, plain: Payload, dataBytesMax = Infinity): object {
  const named = { ...plain, absent: absentOf(state) };
  return plain.type === 'message' && named.absent.length > 0 && freeBytes(named, dataBytesMax) >= 0 ? named : plain;
}

/** A device that was away cannot get past a commit that has expired. Only a new welcome helps it. */
export function isRestartDue(state: RoomState): boolean {
  const { needs, oldestSeq } = audienceOf(state);
  return Object.values(needs).some((seq) => seq > 0 && seq < oldestSeq);
}

/** Before the walk takes the event. `leaver` is the user whom it takes out of the room. */
export function followAudience(state: RoomState, event: Event, leaver: string | undefined): void {
  const audience = audienceOf(state);
  if (event.seq > state.through + 1) {
    Object.assign(audience, { isListed: false, oldestSeq: event.seq, lossSeq: event.seq });
    // Its welcome has expired, so what follows was not sent before it was added.
    if (state.revision === null && state.through < state.firstSeq && state.firstSeq < event.seq) state.isFailed = true;
  }
  if (event.kind === 'expired') audience.oldestSeq = Math.max(audience.oldestSeq, event.before);
  if (leaver || (event.kind === 'message' && audience.unsure.includes(event.user))) audience.lossSeq = event.seq;
  const user = leaver ?? (event.kind === 'invited' ? event.target : event.kind === 'joined' ? event.user : undefined);
  if (user === undefined) return;
  const without = (users: string[]) => users.filter((each) => each !== user);
  audience.members = [...without(audience.members), ...(event.kind === 'joined' ? [user] : [])];
  audience.invited = [...without(audience.invited), ...(event.kind === 'invited' ? [user] : [])];
  audience.changedSeq = event.seq;
}

/** After the device has taken a commit. Returns the users who have got a welcome by it. */
export function followTree(state: RoomState, { seq, restart }: { seq: number; restart?: boolean }, myKey: string) {
  const audience = audienceOf(state);
  const before = audience.needs;
  const others = listOf(state.roster).filter(({ key }) => key !== myKey);
  audience.needs = Object.fromEntries(others.map(({ key }) => [key, (!restart && before[key]) || seq]));
  if (Object.keys(before).some((key) => !(key in audience.needs))) audience.lossSeq = seq;
  return others.filter(({ key }) => restart || !(key in before)).map(({ user }) => user);
}
