// @ts-check
// The panels that an address can name.

import { roomFilesPanel } from '../views/files/room-files.js';
import { threadsPanel } from '../views/messages/my-threads.js';
import { pinsPanel } from '../views/messages/pinned-messages.js';
import { savedPanel } from '../views/messages/saved.js';
import { inboxPanel } from '../views/notifications/inbox.js';
import { directoryPanel } from '../views/people/directory.js';
import { searchPanel } from '../views/search/search.js';

/** @import { App } from '../types.js' */

/** @type {Map<string, (app: App) => void>} */
const OF_PAGE = new Map([
  ['directory', directoryPanel],
  ['inbox', inboxPanel],
  ['saved', savedPanel],
  ['search', searchPanel],
  ['threads', threadsPanel],
]);

/** Those of `isOfRoom` in state/place.js. @type {Map<string, (app: App, room: string) => void>} */
const OF_ROOM = new Map([
  ['files', roomFilesPanel],
  ['pins', pinsPanel],
]);

/**
 * Builds the panel that the address names, once the page knows the user and the room. An unknown name leaves the address.
 * @param {App} app
 * @param {string} name
 */
export function buildPanel(app, name) {
  const { me, open, rooms } = app.store.state;
  if (me === null) return;
  const [ofPage, ofRoom] = [OF_PAGE.get(name), OF_ROOM.get(name)];
  if (ofPage) ofPage(app);
  else if (!ofRoom || open === null) app.router.closePanel();
  else if (rooms.get(open)?.my?.state === 'joined') ofRoom(app, open);
}
