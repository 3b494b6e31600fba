// What the page reads from a poll.

export const hasEnded = ({ ended_ms, ends_ms }, now_ms) => ended_ms !== undefined || ends_ms <= now_ms;

/** The user's choice after a press on one answer. A press on a chosen one takes it back. */
export function choiceAfter({ multiple }, chosen, answer) {
  if (chosen.includes(answer)) return chosen.filter((other) => other !== answer);
  return multiple ? [...chosen, answer] : [answer];
}
