// What the page reads from messages, and what it adds to them.

/** Whether the text of a message is still growing. */
export const isWriting = (message) => message?.live === 'writing' && !message.deleted;

/** Whether a device of the user has sent it. What a server sends in the user's name has `cid`s of its own. */
export const wasSentBy = (event, user) => event.kind === 'message' && event.user === user && !event.server;

/** Adds what only an event tells: the button that the user `pressed` last, with its label if it is still there. */
export function withPresses(rows, events, me) {
  const noted = (row, { target, button }) =>
    row.seq === target ? { ...row, pressed: { label: row.buttons?.find(({ id }) => id === button)?.label } } : row;
  const own = events.filter(({ kind, user }) => kind === 'pressed' && user === me);
  return own.length === 0 ? rows : rows.map((row) => own.reduce(noted, row));
}

/**
 * The marker must reach this for a row to be read. A message that was written live is news at its end.
 * @param {{ seq: number, live_end_seq?: number }} event
 */
export const newsAt = ({ seq, live_end_seq }) => live_end_seq ?? seq;

/** How far the marker may move when the rows up to `seq` were seen: to their ends, but not past the next row. */
export function readThrough(events, seq) {
  const next = events.find((event) => event.seq > seq)?.seq ?? Infinity;
  const ends = events.filter((event) => event.seq <= seq && newsAt(event) < next).map(newsAt);
  return Math.max(seq, ...ends);
}
