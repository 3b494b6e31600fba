// @ts-check
// The rooms in which two of the user's devices link are the SDK's own. The page sees neither them nor their pushes.

import { isLinkRoom, MadangError } from '../sdk.js';

/** @import { OperationName, Room } from '../sdk.js' */
/** @typedef {(name: string, body: unknown) => void} Deliver */

/** More than a user has devices. */
const KNOWN_MAX = 32;

/** @param {() => unknown} onFound The code that answers a request may not be loaded yet. */
export function createLinkRooms(onFound) {
  /** @type {string[]} */
  let known = [];

  /** @param {Room} room */
  function hides(room) {
    if (!isLinkRoom(room)) return false;
    if (!known.includes(room.room)) known = [...known, room.room].slice(-KNOWN_MAX);
    onFound();
    return true;
  }

  /** @type {(operation: OperationName, response: unknown) => unknown} */
  function without(operation, response) {
    if (operation === 'room' && hides(/** @type {Room} */ (response)))
      throw new MadangError({ name: 'not_found', message: 'this room only links two devices' });
    if (operation !== 'rooms') return response;
    const page = /** @type {{ rooms: Room[] }} */ (response);
    return { ...page, rooms: page.rooms.filter((room) => !hides(room)) };
  }

  /** @type {(deliver: Deliver) => Deliver} */
  const before = (deliver) => (name, body) => {
    const room = /** @type {Room} */ (body ?? {});
    const isHidden = name === 'room_added' ? hides(room) : name !== 'room_removed' && known.includes(room.room);
    if (!isHidden) deliver(name, body);
  };

  return { without, before };
}
