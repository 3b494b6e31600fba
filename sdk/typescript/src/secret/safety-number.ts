// The number that two people compare to see that they have each other's keys (docs/secret-protocol.md).

const GROUPS = 12;
const GROUP_BYTES = 5;

/** Twelve groups of five digits, with a space between them. */
export async function safetyNumber(roster: Record<string, string[]>): Promise<string> {
  const lines = Object.entries(roster).flatMap(([user, keys]) => keys.map((key) => `${user} ${key}\n`));
  const hash = new DataView(await crypto.subtle.digest('SHA-512', new TextEncoder().encode(lines.sort().join(''))));
  return Array.from({ length: GROUPS }, (_, group) => {
    const at = group * GROUP_BYTES;
    return String((hash.getUint8(at) * 2 ** 32 + hash.getUint32(at + 1)) % 100_000).padStart(5, '0');
  }).join(' ');
}
