// @ts-check
// Watches an open room while it is shown: a preview for its events, and a joined room for its crowd. The events go the
// way of a member's (sync.js), so the windows fill their gaps themselves.

import { isPreviewed } from '../state/permissions.js';

/** @import { MadangError, Pushes, Watching } from '../sdk.js' */
/** @import { App, State } from '../types.js' */

/** After a refusal. A preview is read as often meanwhile. */
const RETRY_MS = 5_000;

/**
 * @param {App} app
 * @param {string} room
 * @param {(crowd: Pushes['crowd']) => void} onCrowd
 */
export function keepWatch(app, room, onCrowd) {
  const { store, sync } = app;
  /** These operations have no route over HTTP, so the types lack them. */
  const call = /** @type {(operation: string, fields: object) => Promise<unknown>} */ (app.callOnce);
  /** @type {State['connection'] | null} The connection on which the room is watched. A watch ends with it. */
  let watchedOn = null;
  let timer = 0;

  /** @param {State} state */
  function isWanted(state) {
    const { my, features, signals = [] } = state.rooms.get(room) ?? {};
    if (state.connection.state !== 'online') return false;
    return my?.state === 'joined' ? features?.preview || signals.length > 0 : isPreviewed(state, room);
  }

  /** @param {State} state */
  function update(state) {
    if (!isWanted(state)) stop();
    else if (watchedOn !== state.connection) void begin(state.connection);
  }

  /** @param {State['connection']} connection */
  async function begin(connection) {
    watchedOn = connection;
    try {
      const watching = /** @type {Watching} */ (await call('watch', { room, limit: 1 }));
      if (watchedOn !== connection) return;
      const isNewer = watching.room.last_seq > (store.state.rooms.get(room)?.last_seq ?? 0);
      if (isNewer && isPreviewed(store.state, room)) store.dispatch({ type: 'room_loaded', room: watching.room });
      sync.receivePush('head', { room, last_seq: watching.page.through_seq });
      onCrowd({ room, watchers: watching.watchers });
    } catch (thrown) {
      const { temporary, retryAfterMs } = /** @type {MadangError} */ (thrown);
      if (watchedOn !== connection || !(temporary || isPreviewed(store.state, room))) return;
      clearTimeout(timer);
      timer = setTimeout(readAndWatch, retryAfterMs + RETRY_MS);
    }
  }

  /** The room says what has become of the user's right to it. */
  async function readAndWatch() {
    const connection = watchedOn;
    if (isPreviewed(store.state, room)) await sync.openRoom(room);
    if (connection === null || watchedOn !== connection) return;
    watchedOn = null;
    update(store.state);
  }

  function stop() {
    clearTimeout(timer);
    if (watchedOn === store.state.connection) call('unwatch', { room }).catch(() => {});
    watchedOn = null;
  }

  const stopListening = app.onPush(({ name, body }) => {
    if (name === 'crowd' && body.room === room) onCrowd(body);
    if (name === 'unwatched' && body.room === room) void readAndWatch();
  });
  // The connection may be that of another tab, and outlast this one.
  addEventListener('pagehide', stop);

  return {
    update,
    destroy() {
      stop();
      stopListening();
      removeEventListener('pagehide', stop);
    },
  };
}
