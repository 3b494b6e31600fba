// What a device has sent that is not accepted. It has to be decrypted at once, but is shown only after the acceptance.
// The plaintext is in the record of its message, and so is deleted with it. An index says where to look.

import type { Event } from '../api.js';
import type { MessageRecord, Opened } from './messages.js';
import { eventKey, type RoomChange } from './room-store.js';

export type Head = Pick<Event, 'seq' | 'user' | 'at_ms'>;

/** Without `from`, it is a change by an accepted device, which waits only for its message. */
export type Withheld = Head & Opened;

/** For one message. Further changes stay unreadable. */
const WITHHELD_MAX = 100;

export const withheldKey = (room: string, seq?: number) =>
  `trust/withheld/${room}/${seq?.toString().padStart(16, '0') ?? ''}`;

export function withhold(change: RoomChange, record: MessageRecord, { seq, user, at_ms }: Head, opened: Opened): void {
  const withheld = [...(record.withheld ?? []), { ...opened, seq, user, at_ms }].slice(0, WITHHELD_MAX);
  change.put(eventKey(change.room, record.seq), { ...record, withheld });
  change.put(withheldKey(change.room, record.seq), record.seq);
}
