// Adds up a user's taps, so that a fast finger stays within the rate of `signal`.

const SUM_MS = 300;
/** The most that one request takes. Further taps are dropped. */
const COUNT_MAX = 10;

/** Returns the function for each tap. A refused request is not repeated. */
export function sumTaps(send: (kind: string, count: number) => Promise<unknown>): (kind: string) => void {
  const counts = new Map<string, number>();

  /** The rate is for all kinds together, so they take turns. */
  function sendOldest(): void {
    const [oldest] = counts;
    if (oldest === undefined) return;
    counts.delete(oldest[0]);
    send(...oldest).catch(() => {});
    if (counts.size > 0) setTimeout(sendOldest, SUM_MS);
  }

  return (kind) => {
    if (counts.size === 0) setTimeout(sendOldest, SUM_MS);
    counts.set(kind, Math.min(COUNT_MAX, (counts.get(kind) ?? 0) + 1));
  };
}
