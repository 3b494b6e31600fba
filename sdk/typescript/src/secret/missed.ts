// The receiver's side of a delivery: what this device could not read. The user's read marker stays before it until its
// sender was told. Only that is ever reported: to acknowledge each message would cost an event for each reader.

import { audienceOf } from './audience.js';
import type { MessageRecord } from './messages.js';
import { eventKey, type RoomChange } from './room-store.js';
import type { OfKind } from './types.js';

/** A message, or a change of the message `target`, which may have been its copy. */
export interface Missed {
  seq: number;
  target: number;
  user: string;
  /**
   * - `unread`: another device of the user may yet read it
   * - `found`: an archive has brought it, so the report has to be taken back
   * - `unheard`: the message is here, but this may have been a report
   */
  is: 'unread' | 'due' | 'told' | 'found' | 'unheard';
}

/** The newest are kept. */
const MISSED_MAX = 2_000;

const missedKey = (room: string) => `delivery/${room}/missed`;

export const missedOf = async (change: RoomChange) => (await change.get<Missed[]>(missedKey(change.room))) ?? [];

export async function changeMissed(change: RoomChange, changed: (known: Missed) => Missed | []): Promise<void> {
  const before = await missedOf(change);
  const after = before.flatMap(changed);
  if (after.length < before.length || after.some((each, at) => each !== before[at]))
    change.put(missedKey(change.room), after.length > 0 ? after : null);
}

/** Notes an event of another user, unless the history has it. What was meant for this device is reported at once. */
export async function noteMissed(change: RoomChange, event: OfKind<'message' | 'secret_change'>): Promise<void> {
  const { seq, user } = event;
  const target = event.kind === 'message' ? seq : event.target;
  const record = await change.get<MessageRecord>(eventKey(change.room, target));
  const isKnown =
    event.kind === 'message' ? event.deleted || record?.words : record?.changes?.some((each) => each.seq === seq);
  if (isKnown) return;
  const hasFailed = seq === target && record && !record.withheld;
  const missed: Missed = { seq, target, user, is: record?.words ? 'unheard' : hasFailed ? 'due' : 'unread' };
  const all = [...(await missedOf(change)).filter((each) => each.seq !== seq), missed];
  change.put(missedKey(change.room), all.sort((one, other) => one.seq - other.seq).slice(-MISSED_MAX));
}

/** Those that pass the test, and are still missing. The others have arrived since, are gone, or have no sender to tell. */
export async function stillMissed(change: RoomChange, isWanted: (missed: Missed) => boolean): Promise<Missed[]> {
  const wanted = (await missedOf(change)).filter(
    (each) => each.is !== 'unheard' && each.is !== 'found' && isWanted(each),
  );
  const over = new Set<number>();
  const found = new Set<number>();
  for (const { seq, target, user, is } of wanted) {
    const { members, isListed, oldestSeq } = audienceOf(change.state);
    const record = await change.get<MessageRecord>(eventKey(change.room, target));
    if (record?.words || record?.deleted || target < oldestSeq || (isListed && !members.includes(user))) over.add(seq);
    if (is !== 'unread' && record?.words && !record.copy) found.add(seq);
  }
  if (over.size > 0)
    await changeMissed(change, (each) =>
      found.has(each.seq) ? { ...each, is: 'found' } : over.has(each.seq) ? [] : each,
    );
  return wanted.filter(({ seq }) => !over.has(seq));
}

/** How far the marker may move for a user who has seen the room through `seq`. Only a later message takes it past a gap. */
export async function readLimit(change: RoomChange, marker: number, seq: number): Promise<number> {
  const { readableSeq } = audienceOf(change.state);
  const holds = (each: Missed) => each.is !== 'told' || (each.seq === each.target && each.seq > readableSeq);
  const [first] = await stillMissed(change, (each) => each.seq > marker && each.seq <= seq && holds(each));
  return first ? first.seq - 1 : seq;
}
