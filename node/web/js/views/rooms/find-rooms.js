// Finds rooms by what is typed of their name, or of the other user's name or id.

import { matching, serverPrefixes } from '../../name-match.js';
import { findsRooms } from '../../state/permissions.js';
import { listedRooms, roomName, sortedRooms } from '../../state/rooms.js';

/** The rooms that match, best first, and otherwise in the order of the list. Hidden ones are found by their name. */
export const findRooms = (state, typed) =>
  typed.trim() === ''
    ? listedRooms(state)
    : matching(sortedRooms(state), typed.trim(), (room) => [roomName(state, room), room.peer?.user]);

let loading = null;

/** The list loads page by page, but a search is about all rooms. After a failure, the next letter tries again. */
export async function loadAllRooms(app) {
  const load = async () => {
    while (app.store.state.nextRooms) await app.sync.loadRooms(false);
  };
  loading ??= load().catch(() => {});
  await loading;
  loading = null;
}

/**
 * Returns `find(typed)`, which loads the user's rooms and resolves with open rooms beside them: the first page of the
 * directory, which is read once, and from a longer one those with a word that begins with the first one.
 */
export function openRoomFinder(app) {
  const page = (fields) => app.call('open_rooms', { limit: 100, ...fields });
  let first = null;
  return async (typed = '') => {
    await loadAllRooms(app);
    if (!findsRooms(app.store.state)) return [];
    first ??= await page();
    const prefixes = first.next ? serverPrefixes(typed.split(/[\s_-]/)[0]) : [];
    const pages = [first, ...(await Promise.all(prefixes.map((search) => page({ search }))))];
    const found = new Map(pages.flatMap(({ rooms }) => rooms).map((room) => [room.room, room]));
    return [...found.values()].filter(({ room }) => !app.store.state.rooms.get(room)?.my);
  };
}
