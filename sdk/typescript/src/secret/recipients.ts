// The sender's side of a delivery: for whose devices each own message was encrypted, and whom it has not reached. That is
// in the message's record, and so lasts as long as the history. An index has the messages that somebody lacks.

import { absentOf, audienceOf } from './audience.js';
import type { Devices } from './devices.js';
import { historyOf } from './kept-room.js';
import type { MessageRecord } from './messages.js';
import { missedOf } from './missed.js';
import { isCount, isText, isUser, type Payload } from './payload.js';
import { eventKey, type RoomChange, type RoomState } from './room-store.js';
import type { Undelivered } from './types.js';
import { type Leaf, leafOf, leavesOf } from './warnings.js';

/**
 * - `sent`: one of the devices may still decrypt it
 * - `read`: they have ended, and the user's read marker had passed it
 * - `unsure`: they have ended, and nothing shows that it was read
 * - `waiting`: a copy follows by itself
 * - `missed`: a copy needs the sender's word
 */
const STATES = ['sent', 'read', 'unsure', 'waiting', 'missed'] as const;

export interface Recipient {
  user: string;
  is: (typeof STATES)[number];
  /** The message, or the last copy that was made for this user. */
  seq: number;
  /** The tags of the device keys and person keys for which that was encrypted. None: the user was not in the tree. */
  devices: string[];
  persons: string[];
}

/** The newest are in the index. */
const UNDELIVERED_MAX = 1_000;

/** 96 bits of a key: a large room has a thousand for each message. */
const tagOf = (key: string) => key.slice(0, 16);
const indexKey = (room: string) => `delivery/${room}/undelivered`;
const lacks = ({ is }: Recipient) => is !== 'sent' && is !== 'read';

export function isRecipient(value: unknown): value is Recipient {
  const { user, is, seq, devices, persons } = (value ?? {}) as Recipient;
  const areTags = [devices, persons].every((tags) => Array.isArray(tags) && tags.every(isText));
  return isUser(user) && STATES.includes(is) && isCount(seq) && areTags;
}

export async function undeliveredOf(change: RoomChange): Promise<Undelivered[]> {
  const all = (await change.get<Undelivered[]>(indexKey(change.room))) ?? [];
  return all.filter(({ seq }) => seq >= (change.state.audience?.oldestSeq ?? 0));
}

/** Changes the recipients of a message. Without `changed`, only the index follows the record. */
export async function revise(change: RoomChange, seq: number, changed?: (known: Recipient[]) => Recipient[]) {
  const key = eventKey(change.room, seq);
  const record = await change.get<MessageRecord>(key);
  const recipients = record && !record.deleted ? (changed?.(record.recipients ?? []) ?? record.recipients) : undefined;
  if (changed && recipients) change.put(key, { ...record, recipients });
  const [before, own] = [await undeliveredOf(change), entryOf(seq, recipients)];
  const others = before.filter((each) => each.seq !== seq);
  if (own.length > 0 || others.length < before.length) putIndex(change, [...others, ...own]);
}

/** Only for the event that has brought the words: a later one under its name must not give them other recipients. */
export function messageSent(change: RoomChange, seq: number, absent = absentOf(change.state)): Promise<void> {
  const leaves = leavesOf(change.state);
  const users = new Set([...Object.keys(change.state.roster), ...absent]);
  return revise(change, seq, () => [...users].map((user) => reached(user, seq, leaves)));
}

/** An own message is in the log, of an epoch that this device has not seen. */
export function sentToUnknown(change: RoomChange, seq: number, me: string): Promise<void> {
  const { members, invited } = audienceOf(change.state);
  const others = [...members, ...invited].filter((user) => user !== me);
  return revise(change, seq, () => others.map((user) => ({ ...reached(user, seq, []), is: 'missed' })));
}

/** An own copy is in the log. A client of profile 1 does not read it. */
export function copySent(
  change: RoomChange,
  { target, notice }: Payload & { type: 'copy' },
  seq: number,
): Promise<void> {
  const leaves = leavesOf(change.state).filter(({ key }) => !change.state.outdated?.includes(key));
  const after = (known: Recipient): Recipient => {
    if (!lacks(known)) return known;
    const now = reached(known.user, seq, leaves);
    // What the sender has asked for waits, as a new message does.
    if (!Object.hasOwn(change.state.roster, known.user)) return notice ? now : known;
    return now.is === 'sent' ? now : { ...known, is: 'missed' };
  };
  return revise(change, target, (before) => {
    const [audience, all] = [audienceOf(change.state), before.map(after)];
    const users = all.filter((one) => one.seq > target).map(({ user }) => user);
    if (target >= (audience.lastCopy?.target ?? 0)) audience.lastCopy = { target, seq, users };
    return all;
  });
}

/** Any leaf may say so. It gets a copy unasked only of what was encrypted for it, or for ended devices of its person key. */
export async function missedHeard(
  change: RoomChange,
  { events, found }: Payload & { type: 'missed' },
  by: Omit<Leaf, 'person'>,
  me: string,
) {
  const inTree = new Set(leavesOf(change.state).map(({ key }) => tagOf(key)));
  const person = tagOf(leafOf(change.state, by).person);
  const isOwed = ({ is, devices, persons }: Recipient) =>
    devices.includes(tagOf(by.key)) ||
    (is !== 'read' && persons.includes(person) && !devices.some((tag) => inTree.has(tag)));
  for (const [target, seq] of events) {
    const record = await change.get<MessageRecord>(eventKey(change.room, target));
    if (record?.user !== me || !record.words) continue;
    // A message of 0.3.0 has no recipients.
    const all =
      record.recipients ??
      Object.keys(change.state.roster).map((user) => ({ ...reached(user, target, []), is: 'read' as const }));
    const after = (known: Recipient): Recipient =>
      known.user !== by.user || known.seq !== seq || known.is === 'waiting'
        ? known
        : { ...known, is: found ? 'read' : isOwed(known) ? 'waiting' : 'missed' };
    await revise(change, target, () => all.map(after));
  }
}

/** The whole tree reads a copy. So none goes unasked once it has a person for whom the message was not meant. */
export function mayCopyUnasked(state: RoomState, { recipients = [] }: MessageRecord, myPerson: string): boolean {
  const byUser = new Map(recipients.map((each) => [each.user, each]));
  return leavesOf(state).every(({ user, person }) => {
    const known = byUser.get(user);
    const isAwaited = known?.is === 'waiting' && known.persons.length === 0;
    return person === myPerson || isAwaited || known?.persons.includes(tagOf(person));
  });
}

/** What the server says of a room as of `seq`. */
export interface Evidence {
  seq: number;
  devices: Devices;
  /** Read markers by user. Null: they were not requested. */
  markers: Map<string, number> | null;
}

/** Finds the own messages whose recipients have lost all devices that could decrypt them. False: it needs the markers. */
export async function judge(
  change: RoomChange,
  { seq: asOf, devices, markers }: Evidence,
  me: string,
): Promise<boolean> {
  const audience = audienceOf(change.state);
  const history = (await historyOf(change, change.room, 'event')).map(([, record]) => record);
  const own = history.filter(({ user, recipients }) => user === me && recipients);
  const alive = new Set(Object.values(devices).flat().map(tagOf));
  const present = new Set([...audience.members, ...audience.invited]);
  const isCutOff = (one: Recipient) =>
    one.user !== me &&
    (one.is === 'sent' || one.is === 'unsure') &&
    one.seq <= asOf &&
    !one.devices.some((tag) => alive.has(tag));
  if (markers === null && own.some(({ recipients }) => recipients?.some(isCutOff))) return false;
  const verdictOn = await readingOf(change, history, markers);
  const index: Undelivered[] = [];
  const unsure = new Set<string>();
  for (const record of own) {
    const recipients = (record.recipients ?? [])
      .filter(({ user }) => present.has(user))
      .map((one): Recipient => (isCutOff(one) ? { ...one, is: verdictOn(one) } : one));
    if (JSON.stringify(recipients) !== JSON.stringify(record.recipients))
      change.put(eventKey(change.room, record.seq), { ...record, recipients });
    for (const { user, is } of recipients) if (is === 'unsure') unsure.add(user);
    index.push(...entryOf(record.seq, recipients));
  }
  if (index.length > 0 || (await change.get(indexKey(change.room)))) putIndex(change, index);
  audience.unsure = [...unsure];
  return true;
}

/** A device says what it has missed before it moves its marker or writes. So both count, unless that word may be lost. */
async function readingOf(change: RoomChange, history: MessageRecord[], markers: Evidence['markers']) {
  const { state } = change;
  const lastWritten = new Map(history.map(({ user, seq }) => [user, seq]));
  const silent = new Set(leavesOf(state).flatMap(({ user, key }) => (state.outdated?.includes(key) ? user : [])));
  const unheard = (await missedOf(change))
    .filter(({ target, seq }) => target !== seq)
    .map(({ user, target, seq }) => {
      const written = history.findLast((record) => record.user === user && record.seq < seq)?.seq ?? 0;
      return { user, from: Math.max(target, written), to: seq };
    });
  return ({ user, is, seq }: Recipient): Recipient['is'] => {
    const isUnheard = unheard.some((each) => each.user === user && each.from <= seq && seq < each.to);
    if (isUnheard || (is === 'unsure' && silent.has(user))) return 'missed';
    return Math.max(markers?.get(user) ?? 0, lastWritten.get(user) ?? 0) >= seq ? 'read' : 'unsure';
  };
}

function reached(user: string, seq: number, leaves: Leaf[]): Recipient {
  const own = leaves.filter((leaf) => leaf.user === user);
  const persons = [...new Set(own.map(({ person }) => tagOf(person)))];
  return { user, is: own.length > 0 ? 'sent' : 'waiting', seq, devices: own.map(({ key }) => tagOf(key)), persons };
}

function entryOf(seq: number, recipients: Recipient[] = []): Undelivered[] {
  const users = (...states: Recipient['is'][]) =>
    recipients.flatMap(({ user, is }) => (states.includes(is) ? user : []));
  return recipients.some(lacks) ? [{ seq, waiting: users('waiting'), missed: users('missed', 'unsure') }] : [];
}

function putIndex(change: RoomChange, entries: Undelivered[]): void {
  const newest = entries.sort((one, other) => one.seq - other.seq).slice(-UNDELIVERED_MAX);
  change.put(indexKey(change.room), newest.length > 0 ? newest : null);
}
