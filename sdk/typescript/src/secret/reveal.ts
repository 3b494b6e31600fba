// Gives events the shapes of a plain room, from the records. Words come only from there: a text, an edit or a reaction
// that the server has written itself is never shown.

import type { Content, Event, ReactionCount } from '../api.js';
import type { CommitRecord } from './commits.js';
import { checkedKey, isSameMessage } from './kept-room.js';
import type { MessageRecord } from './messages.js';
import type { Records } from './records.js';
import { eventKey } from './room-store.js';
import type { OfKind, SecretEvent, SecretFile, SecretMessage, SecretReaction } from './types.js';

/** Without `records` nothing is readable. */
export async function reveal(records: Records | null, room: string, event: Event, me: string): Promise<SecretEvent> {
  const recordAt = async <Record>(seq: number) => records?.get<Record>(eventKey(room, seq));
  switch (event.kind) {
    case 'message': {
      const record = await recordAt<MessageRecord>(event.seq);
      // It may be from before a restore, and not yet set aside.
      const isOther = record && !isSameMessage(record, event) && (await records?.get(checkedKey(room))) !== true;
      return message(event, isOther ? undefined : record, me);
    }
    case 'secret_change':
    case 'edited':
    case 'reacted':
      return change(event, await recordAt<MessageRecord>(event.target), me);
    case 'commit': {
      const { cid, previous, restart } = event;
      const record = await recordAt<CommitRecord>(event.seq);
      const trees = record?.added && { added: record.added, removed: record.removed };
      return { ...headOf(event), kind: 'commit', cid, previous, ...(restart && { restart }), ...trees };
    }
    default:
      return event;
  }
}

/** A message as the device has it, without its event. */
export function keptMessage(room: string, record: MessageRecord, me: string): SecretMessage {
  const { seq, user, cid, at_ms = 0 } = record;
  return message({ room, seq, at_ms, user, kind: 'message', cid, text: '' }, record, me);
}

const headOf = ({ room, seq, at_ms, user }: Event) => ({ room, seq, at_ms, user });

function message(event: OfKind<'message'>, record: MessageRecord | undefined, me: string): SecretMessage {
  const { cid, content, pinned_ms } = event;
  const bare = { ...headOf(event), kind: 'message' as const, cid, text: '' };
  const deleted = event.deleted ?? record?.deleted;
  if (deleted) return { ...bare, deleted };
  const shown = { ...bare, ...(pinned_ms !== undefined && { pinned_ms }) };
  if (record?.words === undefined || record.user !== event.user || record.cid !== cid) {
    const opaque: Content = content?.type === 'opaque' ? content : { type: 'opaque', scheme: 'mls', data: '' };
    if (record?.withheld && !record.words) return { ...shown, content: opaque, unreadable: 'unaccepted' };
    return { ...shown, content: opaque, unreadable: record === undefined ? 'earlier' : 'failed' };
  }
  const { edited, reactions = [] } = record;
  const { file, reply, ...words } = record.words;
  return {
    ...shown,
    ...words,
    ...(reply && reply < event.seq && { reply }),
    ...(file && { content: mediaOf(file), secret_file: file }),
    ...(edited && { edited: { at_ms: edited.at_ms, count: edited.count } }),
    ...(reactions.length > 0 && { reactions: counted(reactions, me) }),
  };
}

function change(
  event: OfKind<'secret_change' | 'edited' | 'reacted'>,
  record: MessageRecord | undefined,
  me: string,
): SecretEvent {
  const head = { ...headOf(event), target: event.target };
  const cid = ('cid' in event && event.cid) || '';
  if (record?.copy?.seq === event.seq && record.user === event.user)
    return {
      ...head,
      ...record.copy,
      kind: 'secret_change',
      cid,
      data: '',
      message: keptMessage(event.room, record, me),
    };
  const read = record?.changes?.find(
    (each) => each.seq === event.seq && each.user === event.user && (!cid || (each.cid ?? cid) === cid),
  );
  if (read === undefined) return { ...head, kind: 'secret_change', cid, data: ('data' in event && event.data) || '' };
  if (read.reaction) return { ...head, kind: 'reacted', ...read.reaction };
  const words = record?.edited?.seq === event.seq ? record.words : undefined;
  return {
    ...head,
    kind: 'edited',
    cid,
    ...(words && { text: words.text }),
    ...(words?.mentions && { mentions: words.mentions }),
  };
}

function mediaOf({ key: _, sha256: __, ...media }: SecretFile): Content {
  return media;
}

function counted(reactions: SecretReaction[], me: string): ReactionCount[] {
  const counts = new Map<string, ReactionCount>();
  for (const { emoji, user } of reactions) {
    const before = counts.get(emoji);
    counts.set(emoji, { ...before, emoji, count: (before?.count ?? 0) + 1, ...(user === me && { mine: true }) });
  }
  return [...counts.values()];
}
