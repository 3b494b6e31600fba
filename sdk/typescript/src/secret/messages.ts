// Decrypts messages, edits and reactions into records. A message's record has all its edits and reactions, so they are
// deleted with it.

import type { DeleteMark, EditMark } from '../api.js';
import { decrypt, type Identity, InvalidMls } from './mls.js';
import type { Unsent } from './outbox.js';
import { type Payload, parsePayload, type Words } from './payload.js';
import { eventKey, outboxKey, type RoomChange } from './room-store.js';
import type { OfKind, SecretReaction } from './types.js';

/** A `secret_change` that was read. An edit has no `reaction`, and its text is the message's until the next edit. */
export interface ChangeRecord {
  seq: number;
  user: string;
  reaction?: { emoji: string; on: boolean; count: number };
}

/** Without `words` it is deleted, or could not be read. */
export interface MessageRecord {
  seq: number;
  user: string;
  cid: string;
  words?: Words;
  deleted?: DeleteMark;
  edited?: EditMark & { seq: number };
  reactions?: SecretReaction[];
  changes?: ChangeRecord[];
}

type Encrypted = OfKind<'message' | 'secret_change'>;

/** Of one message. A reaction with one more emoji stays unreadable, and so do changes older than these. */
export const EMOJIS_MAX = 50;
const CHANGES_MAX = 1_000;

export function hasPlaceFor(message: MessageRecord | undefined, emoji: string): boolean {
  return new Set([emoji, ...(message?.reactions ?? []).map((each) => each.emoji)]).size <= EMOJIS_MAX;
}

export async function takeMessage(change: RoomChange, event: OfKind<'message'>, me: Identity): Promise<void> {
  const { seq, user, cid, deleted, content } = event;
  const payload = await payloadOf(change, event, me);
  const file = content?.type === 'opaque' ? content.file : undefined;
  const record: MessageRecord = { seq, user, cid };
  if (deleted) record.deleted = deleted;
  else if (payload?.type === 'message' && payload.file?.file === file) {
    const { type: _, cid: __, ...words } = payload;
    record.words = words;
  } else if (change.state.revision === null && !change.state.isFailed) return;
  change.put(eventKey(change.room, seq), record);
}

export async function takeChange(change: RoomChange, event: OfKind<'secret_change'>, me: Identity): Promise<void> {
  const { seq, user, at_ms, target } = event;
  const payload = await payloadOf(change, event, me);
  if (payload === null || payload.type === 'message' || payload.target !== target) return;
  const key = eventKey(change.room, target);
  const known = await change.get<MessageRecord>(key);
  if (known?.words === undefined) return;
  const record = { ...known };
  const read: ChangeRecord = { seq, user };
  if (payload.type === 'edit') {
    if (user !== known.user || (payload.text === '' && !known.words.file)) return;
    record.words = { ...known.words, text: payload.text };
    record.edited = { seq, at_ms, count: (known.edited?.count ?? 0) + 1 };
  } else {
    const { emoji, on } = payload;
    if (on && (seq > (change.state.reactionsOffSeq ?? seq) || !hasPlaceFor(known, emoji))) return;
    const before = known.reactions ?? [];
    const own = before.find((each) => each.user === user && each.emoji === emoji);
    record.reactions = on
      ? [...before, ...(own ? [] : [{ emoji, user, at_ms }])]
      : before.filter((each) => each !== own);
    read.reaction = { emoji, on, count: record.reactions.filter((each) => each.emoji === emoji).length };
  }
  change.put(key, { ...record, changes: [...(known.changes ?? []), read].slice(-CHANGES_MAX) });
}

export async function deleteMessage(change: RoomChange, seq: number, deleted: DeleteMark): Promise<void> {
  const key = eventKey(change.room, seq);
  const known = await change.get<MessageRecord>(key);
  if (known?.cid !== undefined) change.put(key, { seq, user: known.user, cid: known.cid, deleted });
}

async function payloadOf(change: RoomChange, event: Encrypted, me: Identity): Promise<Payload | null> {
  const { seq, at_ms, user, cid } = event;
  const data = dataOf(event);
  // MLS cannot decrypt an own message. Another device of the user may have used the same cid.
  const own = user === me.user ? await change.get<Unsent>(outboxKey(change.room, cid)) : undefined;
  if (own?.sealed !== undefined && (data === undefined || data === own.sealed.data)) {
    change.markSent(cid, { seq, at_ms, dup: false });
    return own.payload;
  }
  const group = await change.group();
  if (group === null || !data) return null;
  try {
    const opened = await decrypt(group, data);
    const payload = parsePayload(opened.plain);
    change.setGroup(opened.group);
    // A server that lies about a refusal gets the same message again in the next epoch.
    if (opened.by !== user || payload?.cid !== cid || change.state.lastCids[opened.key] === cid) return null;
    change.state.lastCids[opened.key] = cid;
    return payload;
  } catch (thrown) {
    if (thrown instanceof InvalidMls) return null;
    throw thrown;
  }
}

/** Undefined if the message is deleted. */
function dataOf(event: Encrypted): string | undefined {
  if (event.kind === 'secret_change') return event.data || undefined;
  if (event.deleted) return undefined;
  return event.content?.type === 'opaque' && event.content.scheme === 'mls' ? event.content.data : '';
}
