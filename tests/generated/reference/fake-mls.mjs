// MLS messages with the right framing and no cryptography, in base64. A node cannot tell them from real ones.

import { createHash } from 'node:crypto';

const hex = (text) => Buffer.from(text).toString('hex');
const base64 = (...parts) => Buffer.from(parts.join(''), 'hex').toString('base64');
const hash = (text) => createHash('sha256').update(text).digest('hex');
/** A vector of less than 64 bytes. */
const vector = (digits) => (digits.length / 2).toString(16).padStart(2, '0') + digits;
const noise = (seed) => vector(hash(seed));
const group = (room) => hex(room) + '07'.repeat(16);

const CAPABILITIES = ['0001', '0001', '000a', '', '0001'].map(vector).join('');
const LIFETIME = '00000000000000007fffffffffffffff';

/** Each `serial` gives another package of the user's one device. */
export function keyPackage(user, serial) {
  const leaf = [noise('leaf'), noise(user), '0001', vector(hex(user)), CAPABILITIES, '01', LIFETIME, '00', noise('')];
  return base64('00010005', '00010001', noise(`init ${serial}`), ...leaf, '00', noise(''));
}

export const groupId = (room) => base64(group(room));

export const WELCOME = base64('00010003', '0001', noise('secrets'), noise('group info'));

/** A message of epoch 1. */
export const message = (room) =>
  base64('00010002', vector(group(room)), '0000000000000001', '0100', noise('sender'), noise('ciphertext'));
