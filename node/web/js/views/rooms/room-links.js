// @ts-check
// `#room` as a link. The room is looked up at the click, so a message causes no request of those who only read it.

import { host } from '../../host.js';
import { errorText } from '../../i18n/index.js';
import { sortedRooms } from '../../state/rooms.js';
import { ROOM_TAG, roomsTagged } from '../../text/room-tags.js';
import { v } from '../../vdom.js';
import { searchPanel } from '../search/search.js';
import { switcherDialog } from '../search/switcher.js';
import { toast } from '../shared/toast.js';
import { openRoomFinder } from './find-rooms.js';

/** @import { App } from '../../types.js' */

/** @param {App} app @param {string} text */
export function withRoomLinks(app, text) {
  if (!text.includes('#') || host?.room) return [text];
  return text.split(ROOM_TAG).map((part, at) => {
    const onclick = (/** @type {Event} */ click) => {
      click.preventDefault();
      follow(app, part).catch((error) => toast(errorText(error)));
    };
    return at % 2 === 0 ? part : v('a', { class: 'room-link', href: '#', onclick }, `#${part}`);
  });
}

/** The user's own rooms come first. What names no room is a hashtag. @param {App} app @param {string} tag */
async function follow(app, tag) {
  const { open, rooms } = app.store.state;
  // The words of a secret room stay on the device.
  const isSecret = rooms.get(open ?? '')?.secret;
  const own = () => roomsTagged(sortedRooms(app.store.state), tag);
  // A particle may follow the title.
  const start = isSecret ? '' : /^(?:[가-힣]{1,2}|[^가-힣]+)/.exec(tag)?.[0];
  const others = own().length > 0 ? [] : await openRoomFinder(app)(start);
  if (app.store.state.open !== open) return;
  const [room, second] = own().length > 0 ? own() : roomsTagged(others, tag);
  if (room && !second) return app.go(room.room);
  if (room || isSecret) return switcherDialog(app, room?.title ?? tag);
  app.searcher.change({ text: `#${tag}` }, { now: true });
  searchPanel(app);
}
