// Compiled and run outside this package, against what `npm pack` makes.

import { type Act, Client, type Event, type EventKind, indexedDbStorage, MadangError, type Room } from 'madang';
import { fileStorage, folderSecrets } from 'madang/node';
import { SecretRooms } from 'madang/secret';

class Unused {
  onopen = null;
  onmessage = null;
  onclose = null;
  onerror = null;
  send(): void {}
  close(): void {}
}

const client = new Client(['http://127.0.0.1:1'], { WebSocket: Unused, storage: fileStorage('unsent') });

void new SecretRooms(client, { storage: folderSecrets('secrets') }).close();

export const kinds: [EventKind, Act] = [
  { kind: 'deleted', target: 2 },
  { act: 'invited', link: 'link' },
];

/** Never called: what it says is for the compiler. */
export async function typed(): Promise<Room | undefined> {
  const { seq } = await client.send('room', 'text');
  const { events } = await client.call('history', { room: 'room', before: seq });
  // @ts-expect-error: no such operation
  await client.call('histories', { room: 'room' });
  // @ts-expect-error: no such field
  await client.call('history', { room: 'room', from: 1 });
  // @ts-expect-error: a field is missing
  await client.call('history', {});
  client.on('event', (event: Event) => {
    if (event.kind === 'reacted') event.emoji.toUpperCase();
    // @ts-expect-error: only messages have a text of their own
    if (event.kind === 'joined') event.text;
  });
  client.on('presence', ({ user, state }) => user + state);
  for await (const { members } of client.pages('members', { room: 'room' })) members[0]?.display_name.trim();
  for await (const { events } of client.pages('history', { room: 'room', after: 0 })) events[0]?.seq.toFixed();
  indexedDbStorage();
  return events[0] && client.rooms.get(events[0].room);
}

const error = await client.send('room', 'text').catch((thrown: unknown) => thrown);
if (!(error instanceof MadangError) || error.name !== 'closed') throw error;
console.log('esm');
