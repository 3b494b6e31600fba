// Limits of the server are in bytes. People count characters.

const encoder = new TextEncoder();
export const bytesOf = (text) => encoder.encode(text).length;

/** What MLS adds to a plaintext. */
const MLS_BYTES = 176;
/** The most that the name of another message takes in a secret one, and the id, key and hash of a file. */
const TARGET_BYTES = 140;
const FILE_BYTES = 240;

/**
 * The bytes that a text may have in a secret room, where the server's limit holds for the whole message: as JSON,
 * encrypted, and in base64. It is never more than the device allows (`freeBytes` in the SDK).
 */
export function secretBytesMax(limit, { text, mentions, hasTarget, file }) {
  const json = JSON.stringify({ type: 'message', cid: 'x'.repeat(32), text, mentions, file });
  const around = bytesOf(json) - bytesOf(text) + (hasTarget ? TARGET_BYTES : 0) + (file ? FILE_BYTES : 0);
  return Math.max(0, Math.floor(limit / 4) * 3 - MLS_BYTES - around);
}

/**
 * How many more characters fit into a text, if they are like those in it. If it is too long: how many must go, as a
 * negative number.
 */
export function charactersLeft(text, bytesMax) {
  const bytes = bytesOf(text);
  const characters = [...text];
  if (bytes <= bytesMax) return Math.floor((bytesMax - bytes) / Math.max(bytes / Math.max(characters.length, 1), 1));
  let over = 0;
  for (let rest = bytes; rest > bytesMax; over++) rest -= bytesOf(characters[characters.length - 1 - over]);
  return -over;
}
