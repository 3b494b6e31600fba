// The code that two devices show while they link. The known device commits to its nonce before it sees the other, and
// reveals it afterwards. So whoever is between them cannot search for equal codes, and has one chance in a million.

import { fromBase64, toBase64 } from './base64.js';

/** A device's key and its nonce. */
export type Side = { key: string; nonce: string };

const NONCE_BYTES = 32;

const sha256 = async (bytes: BufferSource) => new Uint8Array(await crypto.subtle.digest('SHA-256', bytes));

export const newNonce = (): string => toBase64(crypto.getRandomValues(new Uint8Array(NONCE_BYTES)));

/** Only the one spelling of 32 bytes: base64 has spare bits, and each other spelling would give another code. */
export const isNonce = (value: unknown): value is string =>
  typeof value === 'string' && /^[A-Za-z0-9+/]{43}=$/.test(value) && toBase64(fromBase64(value)) === value;

export const commitmentOf = async (nonce: string): Promise<string> => toBase64(await sha256(fromBase64(nonce)));

export async function linkCode(user: string, room: string, known: Side, added: Side): Promise<string> {
  const lines = ['madang link code 1', user, room, known.key, added.key, known.nonce, added.nonce];
  const hash = await sha256(new TextEncoder().encode(`${lines.join('\n')}\n`));
  const number = hash.subarray(0, 5).reduce((sum, byte) => sum * 256 + byte, 0);
  const digits = String(number % 1_000_000).padStart(6, '0');
  return `${digits.slice(0, 3)} ${digits.slice(3)}`;
}
