// What profile 2 adds to every plaintext: its version, and the name of the message that it refers to. A seq alone is the
// server's word, which could move a reply, an edit or a reaction to another message.

import { freeBytes } from './fields.js';
import type { MessageRecord } from './messages.js';
import type { Payload } from './payload.js';
import { eventKey, type RoomChange } from './room-store.js';

type Log = Pick<RoomChange, 'room' | 'get'>;

const PROFILE = 2;

export const aboutOf = ({ user, cid }: Pick<MessageRecord, 'user' | 'cid'>) => `${user} ${cid}`;

/** `meant` is the `about` of the time when it was written: a restore may have given its seq to another message since. */
export async function stamped(
  log: Log,
  payload: Payload,
  meant?: string,
): Promise<Payload & { v: number; about?: string }> {
  const seq = payload.type === 'message' || payload.type === 'copy' ? payload.reply : payload.target;
  const record = seq === undefined ? undefined : await log.get<MessageRecord>(eventKey(log.room, seq));
  const about = meant ?? (record?.cid && aboutOf(record));
  return { v: PROFILE, ...payload, ...(about && { about }) };
}

/** The version gives way to the longest text of profile 1. No check depends on it. */
export const fitted = <Plain extends object>(plain: Plain, dataBytesMax = Infinity): Plain =>
  freeBytes(plain, dataBytesMax) >= 0 ? plain : { ...plain, v: undefined };

/** Whether `about` allows this message. A sender of profile 1 names none, and neither does one who lacks the message. */
export const isAbout = (about: string | undefined, record: MessageRecord | undefined): boolean =>
  about === undefined || record === undefined || about === aboutOf(record);
