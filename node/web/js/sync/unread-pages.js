// @ts-check
// The numbers in the title and on badges are sums over the loaded rooms. So the list is loaded until it has all that
// the server counts as unread.

/** @import { Unread } from '../sdk.js' */
/** @import { Call, State, Store } from '../types.js' */

/**
 * @param {State} state
 * @param {Unread} total
 */
function lacksSome({ rooms }, total) {
  const mine = [...rooms.values()].flatMap(({ my }) => my ?? []);
  const threads = mine.flatMap((my) => my.threads ?? []);
  const countUnread = (/** @type {{ unread: number }[]} */ all) => all.filter(({ unread }) => unread > 0).length;
  return countUnread(mine) < total.rooms || countUnread(threads) < (total.threads ?? 0);
}

/**
 * Runs after the first page of the list.
 * @param {Store} store
 * @param {Call} call
 * @param {() => Promise<void>} loadNextPage
 */
export async function loadUnreadPages(store, call, loadNextPage) {
  if (!store.state.nextRooms) return;
  const total = await call('unread');
  while (store.state.nextRooms && lacksSome(store.state, total)) await loadNextPage();
}
