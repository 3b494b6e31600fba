// Sends what closed pages left unsent, when the browser has a connection again. Only Chromium wakes the worker for it; in
// other browsers the next page sends it. Messages for secret rooms always wait for a page, which can encrypt them.

import { withOpenTabs } from '../open-tabs.js';
import { read, readAll, SESSION, UNSENT, write } from '../shared-storage.js';
import { toSend, unanswered } from '../state/outbox.js';

/** Pages that open wait until the worker is done (open-tabs.js). */
const SEND_WITHIN_MS = 10_000;

/** Rejects if something is left, so that the browser tries again later. */
export async function sendOrphans() {
  const session = await read(SESSION);
  if (session === null) return;
  const left = await withOpenTabs(async (isOpen) => {
    const signal = AbortSignal.timeout(SEND_WITHIN_MS);
    const send = (unsent) => sendAll(unsent, session.token, signal);
    let waiting = 0;
    for (const [tab, unsent] of await readAll(UNSENT)) {
      // An open page sends its messages itself. It may be closed before.
      const outbox = isOpen(tab) || unsent.user !== session.user ? unsent.outbox : await send(unsent);
      waiting += outbox.flatMap(([, entries]) => entries.filter(({ status }) => status !== 'failed')).length;
      // An empty copy stays: a page takes a missing one for lost.
      if (outbox !== unsent.outbox) await write(UNSENT + tab, { ...unsent, outbox });
    }
    return waiting;
  });
  if (left > 0) throw new Error(`${left} messages wait`);
}

/** Returns the outbox without what was sent. */
async function sendAll({ outbox }, token, signal) {
  const left = [];
  for (const [room, entries] of outbox) {
    const rest = await sendRoom(room, entries, token, signal);
    if (rest.length > 0) left.push([room, rest]);
  }
  return left;
}

/** In order, each after the one before. The first that fails keeps those behind it. */
async function sendRoom(room, entries, token, signal) {
  const sent = new Set();
  for (const message of toSend(entries.map(unanswered))) {
    const response = await fetch(`v1/rooms/${room}/messages`, {
      method: 'POST',
      headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
      body: JSON.stringify(message),
      signal,
    }).catch(() => null);
    // The page tells what was refused.
    if (!response?.ok) break;
    sent.add(message.cid);
  }
  return entries.filter(({ cid }) => !sent.has(cid));
}
