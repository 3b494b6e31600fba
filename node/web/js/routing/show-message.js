// @ts-check
// Leads to one message: in its room, or in its thread if it stands only there.

import { errorText } from '../i18n/index.js';
import { isOnlyInThread, messageAt } from '../state/thread.js';
import { THREE_COLUMNS } from '../views/shared/screen.js';
import { toast } from '../views/shared/toast.js';

/** @import { App } from '../types.js' */

/**
 * @param {App} app
 * @param {() => { reveal?(seq: number): boolean | undefined, seek?(seq: number): void } | null} view The page's view.
 * @param {string} room
 * @param {number} seq
 */
export async function showMessage({ store, router, sync }, view, room, seq) {
  const known = room === store.state.open && messageAt(store.state, room, seq);
  if (known && isOnlyInThread(known)) return router.openThread(room, known.thread, seq);
  // The thread or the members would cover the message.
  if (room === store.state.open && !THREE_COLUMNS.matches) {
    router.closeThread();
    router.showPeople(false);
    store.paint();
  }
  if (room === store.state.open && view()?.reveal?.(seq)) return;
  try {
    await router.go(room);
    if (store.state.open !== room || (store.state.refused === room && !store.state.rooms.has(room))) return;
    sync.readMarks.cancelReadMark(room);
    const isLoaded = store.state.timelines.get(room)?.events.some((event) => event.seq === seq);
    const reply = isLoaded ? null : await sync.loadAround(room, seq);
    if (store.state.open !== room) return;
    if (reply?.thread !== undefined) return router.openThread(room, reply.thread, seq);
    // The answers may come before the frame that shows this room's view.
    store.paint();
    view()?.seek?.(seq);
    store.paint();
  } catch (error) {
    toast(errorText(error));
  }
}
