// Checks what an application gives to `SecretRooms`. The server cannot, since it sees none of it.

import { newId } from '../new-id.js';
import { refusal } from './errors.js';
import { isCount, isEmoji, isText, isUser, MENTIONS_MAX, type Payload, WAVEFORM_MAX } from './payload.js';
import type { SecretFile, SecretSendable } from './types.js';

/** A test with what it expects, or the fields of an object. */
type Rule = [(value: unknown) => boolean, string] | Rules;
type Rules = { [name: string]: Rule };

const listOf = (max: number, isItem: (item: unknown) => boolean) => (value: unknown) =>
  Array.isArray(value) && value.length <= max && value.every(isItem);

const TEXT: Rule = [isText, 'a string'];
const COUNT: Rule = [isCount, 'a whole number from 0 on'];
const FLAG: Rule = [(value) => typeof value === 'boolean', 'true or false'];
const CID: Rule = [
  (value) => isText(value) && /^[!-~]{1,64}$/.test(value),
  '1 to 64 printable ASCII characters without spaces',
];
const FILE: Rules = {
  file: TEXT,
  key: TEXT,
  sha256: TEXT,
  may_have_location: FLAG,
  type: [(value) => value === 'image' || value === 'voice' || value === 'file', '`image`, `voice` or `file`'],
  name: TEXT,
  mime: TEXT,
  bytes: COUNT,
  width: COUNT,
  height: COUNT,
  duration_ms: COUNT,
  waveform: [listOf(WAVEFORM_MAX, isCount), `up to ${WAVEFORM_MAX} whole numbers from 0 on`],
};
const MESSAGE: Rules = {
  text: TEXT,
  cid: CID,
  reply: COUNT,
  mentions: { users: [listOf(MENTIONS_MAX, isUser), `up to ${MENTIONS_MAX} user ids`], room: FLAG },
  file: FILE,
};
const EMOJI: Rule = [isEmoji, '1 to 64 bytes without spaces or control characters'];
/** Other fields of an object may be absent or null. */
const REQUIRED = new Set(['file.file', 'file.key']);

/** The most that MLS adds to a plaintext: its header, signature and tags. */
export const MLS_BYTES = 176;

export const badField = (field: string, why: string) => refusal('bad_request', `field \`${field}\`: ${why}`);

function check(field: string, value: unknown, rule: Rule, prefix = `${field}.`): void {
  if (Array.isArray(rule)) {
    if (!rule[0](value)) throw badField(field, `expected ${rule[1]}`);
    return;
  }
  const known = Object.keys(rule).join(', ');
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw badField(field, `expected an object with the fields ${known}`);
  const given = new Map(Object.entries(value).filter(([, each]) => each !== undefined && each !== null));
  for (const name of given.keys())
    if (!Object.hasOwn(rule, name)) throw badField(prefix + name, `a secret room takes only ${known}`);
  for (const [name, inner] of Object.entries(rule))
    if (given.has(name) || REQUIRED.has(prefix + name)) check(prefix + name, given.get(name), inner);
}

export function messageOf(message: string | SecretSendable): Payload {
  const fields = typeof message === 'string' ? { text: message } : message;
  check('message', fields, MESSAGE, '');
  if (!fields.text && !fields.file) throw badField('text', 'a message needs a text or a file');
  return { ...fields, type: 'message', cid: fields.cid ?? newId(), text: fields.text ?? '' };
}

export function editOf(target: number, text: string, cid = newId()): Payload {
  check('seq', target, COUNT);
  check('text', text, TEXT);
  check('cid', cid, CID);
  return { type: 'edit', cid, target, text };
}

export function reactionOf(target: number, emoji: string, on: boolean): Payload {
  check('seq', target, COUNT);
  check('emoji', emoji, EMOJI);
  check('on', on, FLAG);
  return { type: 'reaction', cid: newId(), target, emoji, on };
}

export const checkSeq = (seq: number): void => check('seq', seq, COUNT);
export const checkFile = (file: SecretFile): void => check('file', file, FILE);

/** `dataBytesMax` is the server's limit, which holds for the ciphertext in base64. */
export const freeBytes = (plain: object, dataBytesMax: number): number =>
  Math.floor(dataBytesMax / 4) * 3 - MLS_BYTES - new TextEncoder().encode(JSON.stringify(plain)).length;

export function checkSize(payload: Payload, dataBytesMax: number): void {
  if (freeBytes(payload, dataBytesMax) >= 0) return;
  const limit = Math.max(0, freeBytes({ ...payload, text: '' }, dataBytesMax));
  const message = `field \`text\` is over the limit of ${limit} bytes, as JSON, that this secret message has room for`;
  throw refusal('too_large', message);
}
