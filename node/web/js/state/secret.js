// @ts-check
// Secret rooms in the state: their status, and their messages as the page shows and stores them.

import { typeOf } from './files.js';
import { namedIn } from './mentions.js';

/** @import { Event, Mentions, Room } from '../sdk.js' */
/** @import { SecretEvent, SecretFile, SecretLink, SecretStatus } from '../sdk-secret.js' */
/** @import { State } from '../types.js' */

/** More than a user has devices. */
const LINKS_MAX = 32;
const SOUND = /^audio\/(?:webm|ogg|mp4|mpeg|aac|wav|x-wav|flac)(?=;|$)/;
/** What only the ciphertext of a message has. */
const HIDDEN = new Set(['reply', 'mentions', 'reactions', 'edited', 'secret_file']);

/** @type {(state: Pick<State, 'rooms'>, room: string | null) => boolean} */
export const isSecretRoom = ({ rooms }, room) => room !== null && rooms.get(room)?.secret === true;

/**
 * The mentioned users whose names the page may ask for. The server must not learn whom a secret message mentions, and
 * the list of members has their names.
 * @type {(state: Pick<State, 'rooms'>, room: string, message?: { mentions?: Mentions }) => readonly string[]}
 */
export const mentionedInPlain = (state, room, message) =>
  state.rooms.has(room) && !isSecretRoom(state, room) ? namedIn(message ?? {}) : [];

/**
 * An event without what was decrypted. A message becomes opaque, whatever the server has put into it.
 * @param {Event} event
 * @returns {Event}
 */
export function sealed(event) {
  if (event.kind === 'secret_change') {
    const { room, seq, at_ms, user, kind, cid, target } = event;
    return { room, seq, at_ms, user, kind, cid, target, data: '' };
  }
  if (event.kind !== 'message' || event.deleted) return event;
  const open = /** @type {typeof event} */ (
    Object.fromEntries(Object.entries(event).filter(([name]) => !HIDDEN.has(name)))
  );
  return { ...open, text: '', content: { type: 'opaque', scheme: 'mls', data: '' } };
}

/** @type {(room: Room) => Room} A room as the browser may store it. */
export function sealedRoom(room) {
  if (!room.secret) return room;
  const { last_in_room: _, ...rest } = room;
  return { ...rest, last: room.last && sealed(room.last) };
}

/**
 * How a file is shown, and the type of its blob. The sender chooses both and no server has checked them, so only raster
 * pictures and sounds keep theirs: an SVG or HTML blob would run under the page's origin.
 * @param {SecretFile} file
 */
export function shownAs({ type, mime = '' }) {
  if (type === 'image' && typeOf({ mime, duration_ms: undefined }) === 'image') return { type, mime };
  const [sound] = SOUND.exec(mime) ?? [];
  return type === 'voice' && sound ? { type, mime: sound } : { type: 'file', mime: 'application/octet-stream' };
}

/**
 * Gives the content of a file what sync/secret-files.js needs to decrypt it.
 * @param {SecretEvent} event
 * @returns {Event}
 */
export function withFile(event) {
  if (event.kind === 'secret_change' && event.message)
    return /** @type {Event} */ ({ ...event, message: withFile(event.message) });
  const file = 'secret_file' in event && event.secret_file;
  if (!file) return /** @type {Event} */ (event);
  const content = { ...event.content, type: shownAs(file).type, encrypted: { room: event.room, seq: event.seq, file } };
  return /** @type {Event} */ (/** @type {unknown} */ ({ ...event, content }));
}

/**
 * The users to whom a commit has added devices, and those from whom it has removed some.
 * @param {Event | SecretEvent} event
 */
export function deviceChanges(event) {
  const usersIn = (/** @type {unknown} */ devices) => (event.kind === 'commit' ? Object.keys(devices ?? {}) : []);
  return { added: usersIn('added' in event && event.added), removed: usersIn('removed' in event && event.removed) };
}

/** @type {(event: Event) => boolean} */
export function changesDevices(event) {
  const { added, removed } = deviceChanges(event);
  return added.length + removed.length > 0;
}

/** @type {(state: State, input: { room: string, last: Event | null }) => State} `last` is its decrypted last message. */
function withLast(state, { room: id, last }) {
  const room = state.rooms.get(id);
  if (room === undefined) return state;
  const isCurrent = last !== null && room.last?.seq === last.seq && !('deleted' in room.last);
  return { ...state, rooms: new Map(state.rooms).set(id, { ...room, secret: true, ...(isCurrent && { last }) }) };
}

export const secrets = {
  /** @type {(state: State, input: { event: SecretEvent }) => State} A copy may be that of the room's last message. */
  event_heard: (state, { event }) =>
    event.kind === 'secret_change' && event.message
      ? withLast(state, { room: event.room, last: event.message })
      : state,

  secret_room_known: withLast,

  /** @type {(state: State) => State} */
  secrets_wanted: (state) => (state.wantsSecrets ? state : { ...state, wantsSecrets: true }),

  /** @type {(state: State, input: { room: string, status: SecretStatus }) => State} */
  secret_status_heard: (state, { room, status }) => ({ ...state, secrets: new Map(state.secrets).set(room, status) }),

  /** @type {(state: State, input: { link: SecretLink }) => State} */
  secret_link_heard: (state, { link }) => ({
    ...state,
    secretLinks: new Map([...state.secretLinks].slice(-LINKS_MAX)).set(link.id, link),
  }),

  /** @type {(state: State, input: { links: SecretLink[] }) => State} */
  secret_links_listed: (state, { links }) => ({ ...state, secretLinks: new Map(links.map((link) => [link.id, link])) }),

  /** @type {(state: State, input: { sessions: State['ownSessions'], linkedKeys: State['linkedKeys'] }) => State} */
  own_sessions_loaded: (state, { sessions, linkedKeys }) => ({ ...state, ownSessions: sessions, linkedKeys }),

  /** @type {(state: State, input: { room: string }) => State} */
  room_removed(state, { room }) {
    const left = new Map(state.secrets);
    return left.delete(room) ? { ...state, secrets: left } : state;
  },
};
