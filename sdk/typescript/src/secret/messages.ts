// Decrypts messages, edits and reactions into records. A message's record has all its edits and reactions, so they are
// deleted with it.

import type { DeleteMark, EditMark } from '../api.js';
import type { Copy, Originals } from './copies.js';
import { isHistory } from './kept-room.js';
import { decrypt, type Identity, InvalidMls } from './mls.js';
import type { Unsent } from './outbox.js';
import { isText, isUser, type Payload, parsePayload, type Words } from './payload.js';
import type { Recipient } from './recipients.js';
import { eventKey, outboxKey, type RoomChange } from './room-store.js';
import { isAbout } from './stamp.js';
import type { OfKind, SecretReaction } from './types.js';
import { type Leaf, leafOf, trustIn } from './warnings.js';
import { type Head, type Withheld, withhold } from './withheld.js';

/** A `secret_change` that was read. An edit has no `reaction`, and its text is the message's until the next edit. */
export interface ChangeRecord {
  seq: number;
  user: string;
  cid?: string;
  reaction?: { emoji: string; on: boolean; count: number };
}

/** Without `words` it is deleted, or could not be read. */
export interface MessageRecord {
  seq: number;
  user: string;
  cid: string;
  /** Release 0.3.0 did not store it. */
  at_ms?: number;
  words?: Words;
  deleted?: DeleteMark;
  edited?: EditMark & { seq: number };
  reactions?: SecretReaction[];
  changes?: ChangeRecord[];
  withheld?: Withheld[];
  /** Of an own message. */
  recipients?: Recipient[];
  /** The copy that has brought its words. */
  copy?: { seq: number; notice?: true };
}

export interface Opened {
  payload: Payload;
  /** The message that its sender meant by `reply` or `target` (stamp.ts). */
  about?: string;
  /** The sender's device, if that is not accepted. */
  from?: Leaf;
  /** Of another device: its key, and whom it could not encrypt for. */
  key?: string;
  absent?: string[];
}

/** A change of a message that this device lacks, and that an archive may bring. `seq` is that of the message. */
interface EarlyChange {
  seq: number;
  head: Head;
  opened: Opened;
}

type Encrypted = OfKind<'message' | 'secret_change'>;

/** Of one message. A reaction with one more emoji stays unreadable, and so do changes older than these. */
export const EMOJIS_MAX = 50;
const CHANGES_MAX = 1_000;

export function hasPlaceFor(message: MessageRecord | undefined, emoji: string): boolean {
  return new Set([emoji, ...(message?.reactions ?? []).map((each) => each.emoji)]).size <= EMOJIS_MAX;
}

/** Resolves with whether the record has its words from this event. */
export async function takeMessage(change: RoomChange, event: OfKind<'message'>, opened: Opened | null) {
  const { seq, user, cid, deleted, content } = event;
  const file = content?.type === 'opaque' ? content.file : undefined;
  // An archive was here before the walk.
  if (!deleted && isHistory(await change.get<MessageRecord>(eventKey(change.room, seq)))) return false;
  const record: MessageRecord = { seq, user, cid, at_ms: event.at_ms };
  if (deleted) record.deleted = deleted;
  else if (opened?.payload.type === 'message' && opened.payload.file?.file === file) {
    if (opened.from) {
      withhold(change, record, event, opened);
      return false;
    }
    record.words = await wordsOf(change, opened.payload, opened.about);
  } else if (change.state.revision === null && !change.state.isFailed) return false;
  change.put(eventKey(change.room, seq), record);
  return record.words !== undefined;
}

/** They are no reply if this device has another message at that seq than their sender had. */
export async function wordsOf(
  change: RoomChange,
  payload: Payload & { type: 'message' },
  about?: string,
): Promise<Words> {
  const { type: _, cid: __, ...words } = payload;
  const { reply, ...alone } = words;
  return reply === undefined || isAbout(about, await change.get(eventKey(change.room, reply))) ? words : alone;
}

export async function takeChange(
  change: RoomChange,
  event: OfKind<'secret_change'>,
  opened: Opened | null,
  originals: Originals,
): Promise<void> {
  if (opened && opened.payload.type !== 'message' && opened.payload.target === event.target)
    await applyChange(change, event, opened, originals);
}

export async function applyChange(
  change: RoomChange,
  head: Head,
  opened: Opened,
  originals?: Originals,
): Promise<void> {
  const { seq, user, at_ms } = head;
  const { payload, about, from } = opened;
  if (payload.type === 'message' || payload.type === 'missed') return;
  if (payload.type === 'copy') return takeCopy(change, head, { ...opened, payload }, originals?.get(payload.target));
  const key = eventKey(change.room, payload.target);
  const known = await change.get<MessageRecord>(key);
  if (!isHistory(known)) {
    const early: EarlyChange = { seq: payload.target, head: { seq, user, at_ms }, opened };
    return change.put(`log/${change.room}/early/${early.seq}/${String(seq).padStart(16, '0')}`, early);
  }
  const isApplied = known.changes?.some((each) => each.user === user && each.cid === payload.cid);
  if (isApplied || known.deleted || !isAbout(about, known)) return;
  if (from || (known.withheld && !known.words)) return withhold(change, known, head, opened);
  if (known.words === undefined) return;
  const record = { ...known };
  const read: ChangeRecord = { seq, user, cid: payload.cid };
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

/** `logged` is the message as the server has it. */
async function takeCopy(
  change: RoomChange,
  head: Head,
  opened: Opened & { payload: Copy },
  logged?: OfKind<'message'>,
) {
  const { target: seq, of: cid, edited, notice, ...message } = opened.payload;
  const key = eventKey(change.room, seq);
  const bare = logged && !logged.deleted ? { seq, user: logged.user, cid: logged.cid, at_ms: logged.at_ms } : undefined;
  const known: MessageRecord | undefined = (await change.get<MessageRecord>(key)) ?? bare;
  if (known?.user !== head.user || known.cid !== cid || known.words || known.deleted) return;
  if (opened.from) return withhold(change, known, head, opened);
  const words = await wordsOf(change, { ...message, type: 'message' }, opened.about);
  change.put(key, { ...known, words });
  // Reactions may have come first. Of the edits, the copy has the newest.
  await takeEarlyChanges(change);
  change.put(key, {
    ...((await change.get<MessageRecord>(key)) ?? known),
    words,
    copy: { seq: head.seq, ...(notice && { notice }) },
    ...(edited && { edited: { seq: head.seq, at_ms: head.at_ms, count: 1 } }),
  } satisfies MessageRecord);
}

/** After an archive or a copy has added messages. */
export async function takeEarlyChanges(change: RoomChange): Promise<void> {
  for (const [key, { seq, head, opened }] of await change.list<EarlyChange>(`log/${change.room}/early/`)) {
    if (!isHistory(await change.get<MessageRecord>(eventKey(change.room, seq)))) continue;
    change.put(key, null);
    await applyChange(change, head, opened);
  }
}

export async function deleteMessage(change: RoomChange, seq: number, deleted: DeleteMark): Promise<void> {
  const key = eventKey(change.room, seq);
  const known = await change.get<MessageRecord>(key);
  if (known?.cid !== undefined) change.put(key, { seq, user: known.user, cid: known.cid, at_ms: known.at_ms, deleted });
  for (const [early] of await change.list(`log/${change.room}/early/${seq}/`)) change.put(early, null);
}

export async function open(change: RoomChange, event: Encrypted, me: Identity): Promise<Opened | null> {
  const { seq, at_ms, user, cid } = event;
  const data = dataOf(event);
  // MLS cannot decrypt an own message. Another device of the user may have used the same cid.
  const own = user === me.user ? await change.get<Unsent>(outboxKey(change.room, cid)) : undefined;
  if (own?.sealed !== undefined && (data === undefined || data === own.sealed.data)) {
    change.markSent(cid, { seq, at_ms, dup: false });
    return { ...(own.about && { about: own.about }), payload: own.payload };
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
    const { about, absent } = JSON.parse(opened.plain);
    const from = leafOf(change.state, { user, key: opened.key });
    const isAccepted = (await trustIn(change, me)).isAccepted(from);
    const sender = { key: opened.key, absent: Array.isArray(absent) ? absent.filter(isUser) : [] };
    return { payload, ...sender, ...(isText(about) && { about }), ...(!isAccepted && { from }) };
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
