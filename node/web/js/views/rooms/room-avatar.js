// The avatar of a room.

import { avatar, icon } from '../../dom.js';
import { isSelfChat } from '../../state/rooms.js';
import { personAvatar } from '../people/person-avatar.js';

/**
 * Direct rooms show the avatar of the other user. Others show their uploaded picture, or else their first letter; open
 * ones have a sign beside it. A picture at another host is never loaded: it would tell that host who looks.
 */
export function roomAvatar(app, room, name, here) {
  if (isSelfChat(app.store.state, room)) {
    const el = avatar(room.peer.user, name);
    el.replaceChildren(icon('pen'));
    return el;
  }
  if (room.kind === 'direct') return personAvatar(app, room.peer?.user ?? room.room, name, here);
  return roomFace(room, name, room.picture_path ? app.urlOf(room.picture_path) : null);
}

/** The avatar of a group or an open room with the picture at this address, or with none. */
export function roomFace({ room, kind }, name, picture) {
  const el = avatar(room, name, null, picture);
  el.classList.add('square', `of-${kind}`);
  return el;
}
