// The avatar of a room.

import { isSelfChat } from '../../state/rooms.js';
import { Avatar, toElement, v, vAvatar, vIcon } from '../../vdom.js';
import { vPersonAvatar } from '../people/person-avatar.js';

/**
 * Direct rooms show the avatar of the other user. Others show their uploaded picture, or else their first letter; open
 * ones have a sign beside it. A picture at another host is never loaded: it would tell that host who looks.
 */
export function vRoomAvatar(app, room, name, here) {
  if (isSelfChat(app.store.state, room)) return v(Avatar, { id: room.peer.user, name, sign: vIcon('pen') });
  if (room.kind === 'direct') return vPersonAvatar(app, room.peer?.user ?? room.room, name, here);
  return vRoomFace(room, name, room.picture_path ? app.urlOf(room.picture_path) : null);
}

/** The avatar of a group or an open room with the picture at this address, or with none. */
const vRoomFace = ({ room, kind }, name, picture) => vAvatar(room, name, `square of-${kind}`, picture);

export const roomAvatar = (...args) => toElement(vRoomAvatar(...args));
export const roomFace = (...args) => toElement(vRoomFace(...args));
