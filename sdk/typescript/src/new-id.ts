const hex = (number: number, digits: number) => number.toString(16).padStart(digits, '0');

/**
 * A random id. `crypto.randomUUID` exists only on https and localhost, not on a plain local network. React Native has no
 * `crypto` at all, and a `Math.random` with few states: there the time keeps ids apart, and they are no secrets.
 */
export function newId(): string {
  const bytes = globalThis.crypto?.getRandomValues?.(new Uint8Array(16));
  if (bytes !== undefined) return Array.from(bytes, (byte) => hex(byte, 2)).join('');
  return hex(Date.now(), 12) + Array.from({ length: 5 }, () => hex(Math.floor(Math.random() * 0x10000), 4)).join('');
}
