// Gives the messages of the outbox to the client, which sends each once and in order, for as long as it takes.

import { newId } from '../sdk.js';
import { toSend } from '../state/outbox.js';

/** The event of a message follows its answer. If it is later than this, the page loads it from the history. */
const EVENT_LATE_MS = 2_000;

export function createSender(store, client, fillGap) {
  let pumping = false;

  /** `file` is one of the draft's files (state/drafts.js). Its id becomes the cid. */
  function send(room, text, extra, file) {
    const { id: cid = newId(), ...described } = file ?? {};
    const more = { ...(extra && { extra }), ...(file && { file: described }) };
    store.dispatch({ type: 'send_queued', room, cid, text, at_ms: Date.now(), ...more });
  }

  /** Hands over what is ready, once there is a connection. Runs after each change of the outbox or the connection. */
  function pump() {
    // Sending changes the outbox and so calls this function again. The outer call already covers the whole list.
    if (pumping || client.state.state !== 'online') return;
    pumping = true;
    for (const [room, entries] of store.state.outbox)
      for (const message of toSend(entries)) void transmit(room, message);
    pumping = false;
  }

  async function transmit(room, message) {
    const { cid } = message;
    store.dispatch({ type: 'send_started', room, cid });
    try {
      const { seq, at_ms } = await client.send(room, message);
      store.dispatch({ type: 'send_acked', room, cid, seq, at_ms });
      setTimeout(() => isStillSent(room, cid) && fillGap(room, true), EVENT_LATE_MS);
    } catch (error) {
      // The next connection sends it, if there is one.
      if (client.state.state === 'closed') store.dispatch({ type: 'send_delayed', room, cid });
      else
        store.dispatch({ type: 'send_failed', room, cid, error: error.name, detail: { ...error, at_ms: Date.now() } });
    }
  }

  const isStillSent = (room, cid) =>
    store.state.outbox.get(room)?.find((entry) => entry.cid === cid)?.status === 'sent';

  return {
    send,
    pump,
    retry: (room, cid) => store.dispatch({ type: 'send_retried', room, cid }),
    discard: (room, cid) => store.dispatch({ type: 'send_discarded', room, cid }),
  };
}
