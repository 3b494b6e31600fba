// The history as text, for a file or for another device of the user. An archive is a list of parts. Each is one line of
// JSON, and stands alone: {"v":1,"rooms":[{"room","title","peer"?,"days"?,"messages":[…]}]}. It has no key of a device.

import { refusal } from './errors.js';
import {
  asideKey,
  checkedKey,
  type Description,
  descriptionKey,
  historyOf,
  isHistory,
  isSameMessage,
  keptRooms,
} from './kept-room.js';
import { type ChangeRecord, type MessageRecord, takeEarlyChanges } from './messages.js';
import { isCount, isEmoji, isText, isUser, parsePayload, type Words } from './payload.js';
import { isRecipient } from './recipients.js';
import type { Records } from './records.js';
import { eventKey, type RoomChange, RoomStore } from './room-store.js';
import type { LoadedHistory } from './types.js';

/** `lost`: it was set aside. */
type ArchivedMessage = MessageRecord & { lost?: true };
type ArchivedRoom = Description & { room: string; messages: ArchivedMessage[] };

const VERSION = 1;
/** In one write, during which the room waits. */
const MESSAGES_AT_ONCE = 200;
/** The last time that a `Date` can have. */
const TIME_MAX_MS = 8.64e15;

export const badArchive = (why: string) => refusal('bad_archive', `no history was read: ${why}`);

/** The part that follows `cursor`. It ends with the message that reaches `bytesMax`. `count` omits deleted messages. */
export async function exportPart(records: Records, cursor: string | null, bytesMax: number) {
  const rooms: ArchivedRoom[] = [];
  let [bytes, count] = [0, 0];
  const part = (next: string | null) => ({ data: JSON.stringify({ v: VERSION, rooms }), count, next });
  for (const room of await keptRooms(records)) {
    if (room < (cursor?.split('/')[1] ?? '')) continue;
    const messages: ArchivedMessage[] = [];
    const head = { room, title: '', ...(await records.get<Description>(descriptionKey(room))), messages };
    for (const [key, record] of await historyOf(records, room)) {
      if (key <= (cursor ?? '') || !(record.words ?? record.deleted)) continue;
      const message = messageOf({ ...record, lost: key !== eventKey(room, record.seq) });
      if (messages.push(message) === 1) rooms.push(head);
      bytes += new TextEncoder().encode(JSON.stringify(messages.length === 1 ? head : message)).length + 1;
      if (record.words) count += 1;
      if (bytes >= bytesMax) return part(key);
    }
  }
  return part(null);
}

/** Adds what the history lacks. To repeat it changes nothing. `messages` counts as `exportPart` does. */
export async function importPart(records: Records, data: string): Promise<LoadedHistory> {
  const rooms = parsePart(data);
  for (const { room, messages, ...description } of rooms)
    for (let at = 0; at < messages.length; at += MESSAGES_AT_ONCE)
      await new RoomStore(records, room).change(async (change) => {
        if (!(await change.get(descriptionKey(room)))) change.put(descriptionKey(room), description);
        for (const message of messages.slice(at, at + MESSAGES_AT_ONCE)) await merge(change, message);
        await takeEarlyChanges(change);
        change.put(checkedKey(room), null);
      });
  const messages = rooms.flatMap((each) => each.messages).filter(({ words }) => words).length;
  return { rooms: rooms.map(({ room }) => room), messages };
}

/** Takes only known fields, and throws `bad_archive` unless all of them have the right type. */
export function parsePart(data: string): ArchivedRoom[] {
  let json: unknown;
  try {
    json = JSON.parse(data);
  } catch {
    throw badArchive('it is not JSON');
  }
  const { v, rooms } = fieldsOf(json);
  if (v !== VERSION) throw badArchive('it is of another version, so load it with the release that has saved it');
  return listOf(rooms, ({ room, title, peer, days, messages }) => ({
    room: checked(room, isRoom),
    title: checked(title, isText),
    ...(peer !== undefined && { peer: checked(peer, isUser) }),
    ...(days !== undefined && { days: checked(days, isPositive) }),
    messages: listOf(messages, messageOf),
  }));
}

/** A deletion wins. Otherwise a copy is replaced only by one that has seen later edits or reactions. */
async function merge(change: RoomChange, { lost, ...record }: ArchivedMessage): Promise<void> {
  const [place, aside] = [eventKey(change.room, record.seq), asideKey(change.room, record)];
  const [there, setAside] = [await change.get<MessageRecord>(place), await change.get<MessageRecord>(aside)];
  const isInLog = there ? isSameMessage(record, there) : !lost && !setAside;
  const known = isInLog ? there : setAside;
  const lastChange = ({ changes }: MessageRecord) => changes?.at(-1)?.seq ?? 0;
  const isNewer = known?.words === undefined || lastChange(record) > lastChange(known);
  if (isHistory(known) && (known.deleted || !(record.deleted || isNewer))) return;
  change.put(isInLog ? place : aside, record);
}

type Fields = Record<string, unknown>;

function messageOf({
  seq,
  user,
  cid,
  at_ms,
  lost,
  deleted,
  words,
  edited,
  reactions,
  changes,
  recipients,
}: Fields): ArchivedMessage {
  const head: ArchivedMessage = {
    seq: checked(seq, isPositive),
    user: checked(user, isText),
    cid: checked(cid, isText),
    ...(at_ms !== undefined && { at_ms: checked(at_ms, isTime) }),
    ...(lost === true && { lost }),
  };
  if (deleted !== undefined) return { ...head, deleted: markOf(fieldsOf(deleted)) };
  return {
    ...head,
    words: wordsOf(fieldsOf(words)),
    ...(edited !== undefined && { edited: editOf(fieldsOf(edited)) }),
    ...(reactions !== undefined && {
      reactions: listOf(reactions, ({ emoji, ...mark }) => ({ emoji: checked(emoji, isEmoji), ...markOf(mark) })),
    }),
    ...(changes !== undefined && { changes: listOf(changes, changeOf) }),
    ...(recipients !== undefined && { recipients: listOf(recipients, (each) => checked(each, isRecipient)) }),
  };
}

function wordsOf({ text, reply, mentions, file }: Fields): Words {
  const payload = parsePayload(JSON.stringify({ type: 'message', cid: '', text, reply, mentions, file }));
  if (payload?.type !== 'message') throw badArchive('a message has no words');
  const { type: _, cid: __, ...words } = payload;
  return words;
}

const markOf = ({ user, at_ms }: Fields) => ({ user: checked(user, isText), at_ms: checked(at_ms, isTime) });

const editOf = ({ seq, at_ms, count }: Fields) => ({
  seq: checked(seq, isPositive),
  at_ms: checked(at_ms, isTime),
  count: checked(count, isCount),
});

function changeOf({ seq, user, cid, reaction }: Fields): ChangeRecord {
  const head = { seq: checked(seq, isPositive), user: checked(user, isText), ...(isText(cid) && { cid }) };
  if (reaction === undefined) return head;
  const { emoji, on, count } = fieldsOf(reaction);
  return { ...head, reaction: { emoji: checked(emoji, isEmoji), on: on === true, count: checked(count, isCount) } };
}

const isRoom = (value: unknown): value is string => isText(value) && /^[0-9A-Z]{26}$/.test(value);
const isPositive = (value: unknown): value is number => isCount(value) && value > 0;
const isTime = (value: unknown): value is number => isCount(value) && value <= TIME_MAX_MS;
const fieldsOf = (value: unknown) =>
  checked(value, (each): each is Fields => typeof each === 'object' && each !== null);
const listOf = <Item>(value: unknown, itemOf: (fields: Fields) => Item): Item[] =>
  checked(value, Array.isArray).map((each) => itemOf(fieldsOf(each)));

function checked<Value>(value: unknown, is: (value: unknown) => value is Value): Value {
  if (!is(value)) throw badArchive('a field is missing, or has a wrong type');
  return value;
}
