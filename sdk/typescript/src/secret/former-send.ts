// A new device takes over the outbox of the former one, whose last try may have arrived without a response.

import { readLog } from './kept-check.js';
import { makeWay } from './kept-room.js';
import { open, takeChange, takeMessage } from './messages.js';
import type { Unsent } from './outbox.js';
import { sentToUnknown } from './recipients.js';
import type { DeviceContext } from './records.js';
import { outboxKey, type RoomStore } from './room-store.js';

/** Before a message is encrypted. If the log has that try, the message moves from the outbox to the history. */
export async function settleFormerSend(device: DeviceContext, store: RoomStore, cid: string): Promise<void> {
  const key = outboxKey(store.room, cid);
  const tried = (await store.records.get<Unsent>(key))?.former;
  if (tried === undefined) return;
  const event = await findInEpoch(device, store.room, tried.commitSeq, cid);
  await store.change(async (change) => {
    const { former, ...unsent } = (await change.get<Unsent>(key)) ?? {};
    if (former === undefined) return;
    change.put(key, { ...unsent, sealed: former });
    if (event) await makeWay(change, event);
    if (event?.kind === 'message') await takeMessage(change, event, await open(change, event, device.me));
    if (event?.kind === 'secret_change')
      await takeChange(change, event, await open(change, event, device.me), new Map());
    if (await change.get(key)) change.put(key, unsent);
    else if (event?.kind === 'message') await sentToUnknown(change, event.seq, device.me.user);
  });
}

async function findInEpoch(device: DeviceContext, room: string, commitSeq: number, cid: string) {
  for (let after: number | undefined = commitSeq; after !== undefined; ) {
    const events = await readLog(device, room, after);
    for (const event of events) {
      if (event.kind === 'commit') return undefined;
      if (event.user === device.me.user && 'cid' in event && event.cid === cid) return event;
    }
    after = events.at(-1)?.seq;
  }
  return undefined;
}
