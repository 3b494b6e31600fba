// The history of one room in the storage. It outlives keys, sessions and memberships. A restore makes the server use seqs
// again, so a message is known by its seq, sender and cid together. One that is not in the log any more is set aside.

import type { Event, Room } from '../api.js';
import type { MessageRecord } from './messages.js';
import type { Records } from './records.js';
import { eventKey, type RoomChange, type RoomStore } from './room-store.js';
import type { KeptRoom } from './types.js';

/** What the server last said of a room. */
export type Description = Pick<KeptRoom, 'title' | 'peer' | 'days'>;

type Reader = Pick<Records, 'list'>;

const DAY_MS = 86_400_000;

export const descriptionKey = (room: string) => `kept/${room}`;
/** Without this record, the history has to be compared with the log (kept-check.ts). */
export const checkedKey = (room: string) => `checked/${room}`;
export const asideKey = (room: string, { seq, user, cid }: MessageRecord) =>
  `log/${room}/aside/${String(seq).padStart(16, '0')}/${user}/${cid}`;

/** A message that was decrypted, or the mark of a deleted one, which keeps an archive from bringing it back. */
export const isHistory = (record: MessageRecord | undefined): record is MessageRecord =>
  Boolean(record?.words ?? record?.withheld ?? record?.deleted);

export const isSameMessage = (record: MessageRecord, other: Event | MessageRecord): boolean =>
  (!('kind' in other) || other.kind === 'message') && other.user === record.user && other.cid === record.cid;

export const isExpired = ({ at_ms }: MessageRecord, days: number | undefined, nowMs: number): boolean =>
  at_ms !== undefined && days !== undefined && at_ms + days * DAY_MS <= nowMs;

export const descriptionOf = ({ title, default_title, peer, retention }: Room): Description => ({
  title: peer?.display_name || title || default_title || '',
  ...(peer && { peer: peer.user }),
  ...(retention?.days && { days: retention.days }),
});

/** The rooms that may have a history, in the order of their ids. */
export async function keptRooms(records: Reader): Promise<string[]> {
  const found = [...(await records.list('secret/')), ...(await records.list('kept/'))];
  return [...new Set(found.map(([key]) => key.split('/')[1] ?? ''))].sort();
}

/** In the order of their keys. Without a `place`: those in the log, and those that were set aside. */
export async function historyOf(records: Reader, room: string, place?: 'event' | 'aside') {
  const places = place ? [place] : ['aside', 'event'];
  const found = await Promise.all(places.map((each) => records.list<MessageRecord>(`log/${room}/${each}/`)));
  return found.flat().filter(([, record]) => isHistory(record));
}

/** The walk begins anew. Of its records only the history stays, which may have missed deletions or a restore. */
export async function keepHistory(change: RoomChange, walkedSince: number): Promise<void> {
  let hasHistory = false;
  for (const [key, record] of await change.list<MessageRecord>(`log/${change.room}/`)) {
    if (record.seq < walkedSince && !isHistory(record)) change.put(key, null);
    hasHistory ||= isHistory(record);
  }
  change.put(checkedKey(change.room), hasHistory ? null : true);
}

/** The log has this event. Sets aside another message that had its seq. */
export async function makeWay(change: RoomChange, event: Event): Promise<void> {
  const known = await change.get<MessageRecord>(eventKey(change.room, event.seq));
  if (isHistory(known) && !isSameMessage(known, event)) setAside(change, known);
}

export function setAside(change: RoomChange, record: MessageRecord): void {
  change.put(eventKey(change.room, record.seq), null);
  change.put(asideKey(change.room, record), record);
}

export const isWalked = ({ state }: RoomChange, seq: number) => seq > (state.start ?? seq) && seq <= state.through;

/**
 * Retention has removed the events before this seq. History that may never have been in this log is left to the comparison,
 * and what was set aside goes with the first message that is newer.
 */
export async function dropBefore(change: RoomChange, seq: number): Promise<void> {
  const { room } = change;
  const isChecked = (await change.get(checkedKey(room))) === true;
  const aside = new Map(await historyOf(change, room, 'aside'));
  let newestMs = 0;
  for (const [key, record] of await change.list<MessageRecord>(`log/${room}/`)) {
    if (!(record.seq < seq) || aside.has(key)) continue;
    if (isChecked || isWalked(change, record.seq) || !isHistory(record)) {
      newestMs = Math.max(newestMs, record.at_ms ?? 0);
      change.put(key, null);
    } else change.put(checkedKey(room), null);
  }
  for (const [key, { at_ms = 0 }] of aside) if (at_ms < newestMs) change.put(key, null);
}

export function forgetHistory(store: RoomStore): Promise<void> {
  return store.change(async (change) => {
    const { room } = change;
    const found = [...(await historyOf(change, room)), ...(await change.list(`log/${room}/early/`))];
    for (const [key] of found) change.put(key, null);
    change.put(descriptionKey(room), null);
  });
}
