// @ts-check
// Keeps the words of a message that goes: they return to the composer, or a caption passes to the next picture.

import { MadangError, newId } from '../../sdk.js';
import { draftKey } from '../../state/drafts.js';
import { messageAt } from '../../state/thread.js';

/** @import { Mentions } from '../../sdk.js' */
/** @import { App } from '../../types.js' */
/** @typedef {{ room: string, text: string, thread?: number, reply?: number, mentions?: Mentions }} Words */

/** @type {(app: App, words: Words) => void} */
export function returnWords(app, { room, text, thread, reply, mentions }) {
  // Answering the root of its thread only says where a message stands.
  const message = { text, mentions, ...(reply !== thread && { reply }) };
  app.store.dispatch({ type: 'words_returned', room, key: draftKey(room, thread), message });
}

/** Makes a draft of a message that has failed. @type {(app: App, room: string, cid: string) => Promise<void>} */
export async function takeBack(app, room, cid) {
  const { store } = app;
  const bytes = await app.files.get(cid);
  const entry = store.state.outbox.get(room)?.find((each) => each.cid === cid);
  if (entry?.status !== 'failed') return;
  const thread = entry.extra?.thread;
  if (entry.file && bytes) {
    const { upload: _, slow: __, stored: ___, ...described } = entry.file;
    // Its id becomes a cid, and the old one is used up.
    const id = newId();
    void app.files.put(id, bytes);
    store.dispatch({ type: 'files_chosen', room, key: draftKey(room, thread), files: [{ ...described, id }] });
  }
  returnWords(app, { room, text: entry.text, ...entry.extra });
  store.dispatch({ type: 'send_discarded', room, cid });
  if (thread !== undefined && store.state.thread?.seq !== thread) void app.threads.open(room, thread);
}

/**
 * Deletes the first picture of an album, which has the caption of all. `next` is the seq of the second, once it has one.
 * @type {(app: App, room: string, seq: number, next: number) => Promise<void>}
 */
export async function deleteKeepingCaption(app, room, seq, next) {
  const first = messageAt(app.store.state, room, seq);
  const isPassed = !first?.text || (await passCaption(app, first, messageAt(app.store.state, room, next)));
  await app.call('delete', { room, seq });
  if (!isPassed) returnWords(app, first);
}

/** @type {(app: App, from: Words, to?: { seq: number, text: string }) => Promise<boolean>} */
async function passCaption(app, { room, text, mentions }, to) {
  if (to === undefined) return false;
  // An earlier try may have passed it.
  if (to.text) return to.text === text;
  try {
    await app.call('edit', { room, seq: to.seq, text, ...(mentions && { mentions }) });
    return true;
  } catch (error) {
    if (error instanceof MadangError && error.temporary) throw error;
    // A refusal must not keep the picture from being deleted.
    return false;
  }
}
