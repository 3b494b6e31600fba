// The plaintext of an MLS message. Any member may send any bytes, so only fields of the right type are taken.

import type { Mentions } from '../api.js';
import type { SecretFile } from './types.js';

export interface Words {
  text: string;
  reply?: number;
  mentions?: Mentions;
  file?: SecretFile;
}

export type Payload = { cid: string } & (
  | ({ type: 'message' } & Words)
  | { type: 'edit'; target: number; text: string }
  | { type: 'reaction'; target: number; emoji: string; on: boolean }
  /** `of` is the cid of the message. `notice`: its sender has asked for this copy. */
  | ({ type: 'copy'; target: number; of: string; edited?: true; notice?: true } & Words)
  /** The events that a device could not read, each with the message that it is, or is about. `found` takes that back. */
  | { type: 'missed'; target: number; events: [target: number, seq: number][]; found?: true }
);

type Fields<Name extends string> = { [Each in Name]?: unknown };

const EMOJI_BYTES_MAX = 64;
export const MENTIONS_MAX = 50;
export const WAVEFORM_MAX = 64;
export const REPORTED_MAX = 100;

export const isText = (value: unknown) => typeof value === 'string';
export const isCount = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0;
export const isUser = (value: unknown): value is string => isText(value) && /^[a-z0-9][a-z0-9._-]{1,31}$/.test(value);
export const isEmoji = (value: unknown): value is string =>
  isText(value) && /^[^\p{Cc}\p{Z}]+$/u.test(value) && new TextEncoder().encode(value).length <= EMOJI_BYTES_MAX;

/** Null if it is no payload that this release knows. */
export function parsePayload(plain: string): Payload | null {
  let fields: Fields<
    | 'type'
    | 'cid'
    | 'text'
    | 'reply'
    | 'mentions'
    | 'file'
    | 'target'
    | 'emoji'
    | 'on'
    | 'of'
    | 'edited'
    | 'notice'
    | 'events'
    | 'found'
  >;
  try {
    fields = JSON.parse(plain) ?? {};
  } catch {
    return null;
  }
  const { type, cid, text, reply, target, emoji, on, of, edited, notice, events, found } = fields;
  if (!isText(cid)) return null;
  if (type === 'edit') return isCount(target) && isText(text) ? { type, cid, target, text } : null;
  if (type === 'reaction') {
    return isCount(target) && isEmoji(emoji) && typeof on === 'boolean' ? { type, cid, target, emoji, on } : null;
  }
  if (type === 'missed') {
    const isPair = (each: unknown) => Array.isArray(each) && each.length === 2 && each.every(isCount);
    const isList = Array.isArray(events) && events.length <= REPORTED_MAX && events.every(isPair);
    return isCount(target) && isList ? { type, cid, target, events, ...(found === true && { found }) } : null;
  }
  if ((type !== 'message' && type !== 'copy') || !isText(text)) return null;
  const file = fields.file ? fileOf(fields.file) : undefined;
  if (file === null || (text === '' && file === undefined)) return null;
  const mentions = fields.mentions ? mentionsOf(fields.mentions) : undefined;
  const words = { text, ...(isCount(reply) && { reply }), ...(mentions && { mentions }), ...(file && { file }) };
  if (type === 'message') return { type, cid, ...words };
  if (!isCount(target) || !isText(of)) return null;
  return { type, cid, target, of, ...words, ...(edited === true && { edited }), ...(notice === true && { notice }) };
}

function mentionsOf({ room, users }: Fields<keyof Mentions>): Mentions | undefined {
  const named = Array.isArray(users) ? users.filter(isUser).slice(0, MENTIONS_MAX) : [];
  if (room !== true && named.length === 0) return undefined;
  return { ...(room === true && { room }), ...(named.length > 0 && { users: named }) };
}

function fileOf(fields: Fields<keyof SecretFile>): SecretFile | null {
  const { file, key, sha256, type, name, mime, bytes, width, height, duration_ms, waveform } = fields;
  if (!isText(file) || !isText(key)) return null;
  return {
    file,
    key,
    ...(isText(sha256) && { sha256 }),
    type: type === 'image' || type === 'voice' ? type : 'file',
    name: isText(name) ? name : 'file',
    mime: isText(mime) ? mime : 'application/octet-stream',
    bytes: isCount(bytes) ? bytes : 0,
    ...(isCount(width) && { width }),
    ...(isCount(height) && { height }),
    ...(isCount(duration_ms) && { duration_ms }),
    ...(Array.isArray(waveform) && { waveform: waveform.filter(isCount).slice(0, WAVEFORM_MAX) }),
  };
}
