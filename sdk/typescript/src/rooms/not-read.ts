// Counts the people who have not read each message, from the receipts of a room.

import type { Event, Receipt } from '../api.js';
import { readsRoom } from './unread.js';

/**
 * Returns seq → how many members have not read the message. `events` are of one room, oldest first; `receipts` is the
 * answer of `receipts`, with later pushes applied. `leftOut` are members who do not count, such as bots and the user.
 *
 * Receipts do not say who has read a thread, so replies that stand only there have no number. Nor have deleted messages,
 * and live ones until their end, which a receipt must then reach.
 */
export function countNotRead(
  events: readonly Event[],
  receipts: Iterable<Pick<Receipt, 'user' | 'read_seq'>>,
  leftOut: Iterable<string> = [],
): Map<number, number> {
  const readers = new Map([...receipts].map(({ user, read_seq }) => [user, read_seq]));
  for (const user of leftOut) readers.delete(user);
  const counts = new Map<number, number>();
  for (const event of [...events].reverse()) {
    if (event.kind !== 'message' || (event.thread !== undefined && event.reply !== event.thread)) continue;
    // Who writes in the room has read what is before, but gets no receipt for it.
    const known = readers.get(event.user);
    if (known !== undefined && readsRoom(event)) readers.set(event.user, Math.max(known, event.seq));
    if (event.deleted || event.live === 'writing') continue;
    const newsAt = event.live_end_seq ?? event.seq;
    let count = 0;
    for (const [user, read_seq] of readers) if (read_seq < newsAt && user !== event.user) count++;
    counts.set(event.seq, count);
  }
  return counts;
}
