// A copy is a message that its sender has encrypted again, for devices that could not read it. It takes the message's
// place there, and changes nothing elsewhere.

import type { Event } from '../api.js';
import { newId } from '../new-id.js';
import type { MessageRecord } from './messages.js';
import type { Payload, Words } from './payload.js';
import type { DeviceContext } from './records.js';
import { eventKey, type RoomStore } from './room-store.js';
import type { OfKind } from './types.js';

export type Copy = Payload & { type: 'copy' };
export type Originals = Map<number, OfKind<'message'>>;

export const copyOf = ({ seq, cid, edited }: MessageRecord, words: Words): Copy => ({
  ...{ type: 'copy', cid: newId(), target: seq, of: cid },
  ...words,
  ...(edited && { edited: true }),
});

/** The messages without a record of which these events may be copies. Otherwise any member could fill their places. */
export async function findOriginals({ client }: DeviceContext, store: RoomStore, events: Event[]): Promise<Originals> {
  const { room, records } = store;
  const found: Originals = new Map();
  const changes = events.filter((event) => event.kind === 'secret_change');
  if (changes.length === 0) return found;
  const { through, revision } = await store.state();
  for (const { seq, target } of revision === null ? [] : changes) {
    if (seq <= through || target > through || found.has(target) || (await records.get(eventKey(room, target))))
      continue;
    const limit = Math.min(changes.length, client.limits?.history_page_max ?? 1);
    const page = await client.call('history', { room, after: Math.max(0, target - 1), limit });
    for (const event of page.events) if (event.kind === 'message') found.set(event.seq, event);
  }
  return found;
}
