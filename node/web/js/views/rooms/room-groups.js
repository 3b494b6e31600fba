// @ts-check
// The order of the room list: invitations and pinned rooms, the user's sections, and the other rooms.

import { roomListChoices } from '../../browser-storage.js';
import { currentLanguage, t } from '../../i18n/index.js';
import { listedRooms, roomName } from '../../state/rooms.js';
import { shownSections } from '../../state/sections.js';
import { PHONE } from '../shared/screen.js';

/** @import { Room } from '../../sdk.js' */
/** @import { State } from '../../types.js' */

/**
 * A part of the list. It has a heading if it has a `name`. `isOwn`: it is a section of the user.
 * @typedef {{ id: string, name: string | null, rooms: Room[], folded: boolean, isOwn: boolean }} RoomGroup
 */

/** @type {(id: string, name: string | null, rooms: Room[]) => RoomGroup} */
export const builtInGroup = (id, name, rooms) => ({
  id: `:${id}`,
  name,
  rooms,
  folded: name !== null && roomListChoices.has(`:${id}`),
  isOwn: false,
});

/**
 * No message changes the order on a desktop. A phone has the newest of the other rooms first, as messengers do.
 * @param {State} state
 * @returns {RoomGroup[]}
 */
export function roomGroups(state) {
  /** @type {Room[]} */
  const listed = listedRooms(state);
  const left = new Map(listed.map((room) => [room.room, room]));
  /** @type {(ids: string[]) => Room[]} */
  const take = (ids) => {
    const rooms = ids.flatMap((id) => left.get(id) ?? []);
    return rooms.filter(({ room }) => left.delete(room));
  };
  /** @type {(test: (room: Room) => boolean) => Room[]} */
  const takeAll = (test) => {
    const rooms = take([...left.values()].filter(test).map(({ room }) => room));
    return PHONE.matches ? rooms : rooms.sort(byName(state));
  };
  /** @param {Room} room */
  const isPinned = (room) => room.my?.pinned === true;

  const invited = takeAll(({ my }) => my?.state === 'invited');
  const own = shownSections(state).map((section) => ({
    ...section,
    rooms: take(section.rooms).sort((a, b) => Number(isPinned(b)) - Number(isPinned(a))),
    isOwn: true,
  }));
  const top = builtInGroup('top', null, [...invited, ...takeAll(isPinned)]);
  const direct = takeAll(({ kind }) => kind === 'direct' && !PHONE.matches);
  const others = takeAll(() => true);
  return [
    top,
    ...own,
    builtInGroup('rooms', PHONE.matches && own.length === 0 ? null : t('rooms.title'), others),
    builtInGroup('direct', t('list.direct'), direct),
  ].filter((group) => group.isOwn || group.rooms.length > 0);
}

/** @type {(state: State) => (a: Room, b: Room) => number} */
function byName(state) {
  const { compare } = new Intl.Collator(currentLanguage(), { numeric: true });
  return (a, b) => compare(roomName(state, a) ?? '', roomName(state, b) ?? '') || compare(a.room, b.room);
}
