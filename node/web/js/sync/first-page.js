// @ts-check
// Chooses the page at which a room or a thread opens: the one with the first unread message, however many there are.

import { isNewest, roomReadSeq } from '../sdk.js';
import { followedThread, unreadInRoom } from '../state/rooms.js';
import { isUnread, PAGE, reachesUnread } from '../state/timeline.js';

/** @import { Event, My, PageQuery, WindowPage } from '../sdk.js' */
/** @import { Device, Place } from '../types.js' */
/** @typedef {(bounds: Partial<PageQuery>) => Promise<WindowPage>} Read */
/** @typedef {WindowPage & { newest: boolean, after?: number }} First `newest`: the log ends with it. */

/** The search for the first unread message reads this many pages. The user scrolls through the rest. */
const PAGES_MAX = 40;

/** @type {(read: Read, my: My | null) => Promise<First>} */
export async function firstPage(read, my) {
  if (unreadInRoom(my) <= PAGE) {
    const page = await read({});
    if (reachesUnread({ ...page, from: page.events[0]?.seq ?? 0, older: page.more }, my))
      return { ...page, newest: true };
  }
  const marker = my ? roomReadSeq(my) : 0;
  let page = await read({ around: Math.max(1, marker) });
  for (let pages = 1; pages < PAGES_MAX && !page.events.some((event) => isUnread(event, my)); pages++) {
    // Reactions, edits and threads are in the log too, so pages without a message may come first.
    const next = await read({ after: page.events.at(-1)?.seq ?? marker });
    if (next.events.length === 0) break;
    page = { ...next, more: true };
  }
  return { ...page, newest: false };
}

/** @type {(read: Read, my: My | null, place: Place) => Promise<First>} */
export async function firstReplies(read, my, { thread }) {
  const newest = await read({});
  const { unread = 0, read_seq: after = 0 } = followedThread(my, thread) ?? {};
  if (!newest.more || unread === 0 || (newest.events[0]?.seq ?? 0) <= after) return { ...newest, newest: true };
  const page = await read({ after });
  const hasFirst = page.events.some((event) => event.kind === 'message' && event.thread_number === 1);
  return { ...page, after, more: !hasFirst, newest: !page.more };
}

/**
 * Reads a page. If the end of the log is all votes or presses, the page of the last message comes with it: it has their
 * result, and reading back to it would take one request for each hundred. Who came or left in between is not shown.
 * @type {(read: Device['page'], lastOf: () => Promise<Event | null | undefined>, query: PageQuery) => ReturnType<Device['page']>}
 */
export async function pastVotes(read, lastOf, query) {
  const page = await read(query);
  const has = (/** @type {Event['kind']} */ kind) => page.events.some((event) => event.kind === kind);
  if (!isNewest(query) || !page.more || has('message') || !(has('voted') || has('pressed'))) return page;
  const last = await lastOf();
  if (!last || last.seq > (page.events[0]?.seq ?? 0)) return page;
  const { events, more } = await read({ ...query, before: last.seq + 1 });
  return { ...page, events: [...events, ...page.events], more };
}
