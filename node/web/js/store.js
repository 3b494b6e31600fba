// The state of the page as a pure machine: `reduce(state, input)` returns the next state and has no side effects.
// Inputs are facts in the past tense (`event_heard`, `page_loaded`). The services in sync/ react to them. The state is
// immutable, so `old.rooms === new.rooms` means that no room changed.

import { blocked } from './state/blocked.js';
import { contacts } from './state/contacts.js';
import { drafts } from './state/drafts.js';
import { inbox } from './state/inbox.js';
import { webPreviews } from './state/loaded-previews.js';
import { notices } from './state/notice.js';
import { outbox } from './state/outbox.js';
import { people } from './state/people.js';
import { place } from './state/place.js';
import { presence } from './state/presence.js';
import { withProfiles } from './state/profiles.js';
import { quotes } from './state/quotes.js';
import { reading } from './state/reading.js';
import { removed } from './state/removed.js';
import { restored } from './state/restored.js';
import { rooms } from './state/rooms.js';
import { saved } from './state/saved.js';
import { search } from './state/search.js';
import { secrets } from './state/secret.js';
import { secretHistory } from './state/secret-history.js';
import { sections } from './state/sections.js';
import { timelines } from './state/timeline.js';
import { uploads } from './state/uploads.js';
import { waiting } from './state/waiting.js';

export const EMPTY = Object.freeze({
  /** The profile of the user, or null before it is loaded. */
  me: null,
  session: null,
  limits: null,
  connection: { state: 'connecting' },
  /** When the state was stored that the page shows until the server has sent a newer one, or null. */
  savedAt_ms: null,
  /** The id of the open room, or null while the list is open. */
  open: null,
  /** The open room, if the server has not let the user see it. */
  refused: null,
  /** The name of the open panel (routing/panels.js), or null. */
  panel: null,
  /** Whether the members of the open room are shown, unless a thread or a panel has their place. */
  peopleShown: false,
  /** Room id → room, as in the protocol. `nextRooms` is the cursor of the next page, undefined before the first one. */
  rooms: new Map(),
  nextRooms: undefined,
  /** Whether the list is `current`, `stale` or `partial`, as in the SDK. */
  roomsStatus: 'current',
  /** The user's sections, or null if the server has none (state/sections.js). */
  sections: null,
  /** Direct room that the user has hidden → its newest message then. */
  hidden: new Map(),
  /** Room id → timeline (state/timeline.js). */
  timelines: new Map(),
  /** Room id → the user's own messages on their way (state/outbox.js). */
  outbox: new Map(),
  /** Their other changes on the way, oldest first (state/waiting.js). */
  waiting: [],
  /** Cid → the part of its file that is uploaded, from 0 to 1. */
  uploads: new Map(),
  /** Whether files that wait outlive a reload. */
  keepsFiles: true,
  /** The keys of the saved messages, or null (state/saved.js). */
  saved: null,
  /** The last search, or null (state/search.js). */
  search: null,
  /** The messages that have gone last (state/removed.js). */
  removals: [],
  /** Room id → its notice (state/notice.js). */
  notices: new Map(),
  /** The open thread, or null (state/timeline.js). */
  thread: null,
  /** Quoted messages outside the windows (state/quotes.js). */
  quoted: [],
  /** The user's own presence, or null before the server reports it (state/presence.js). */
  ownPresence: null,
  /** Key → draft (state/drafts.js). */
  drafts: new Map(),
  /** User id → display name; user id → path of the picture; user id → presence; room id → members. */
  names: new Map(),
  /** The name of the system user, if the product has set one. */
  productName: null,
  pictures: new Map(),
  /** Those of them who are bots. */
  bots: new Set(),
  /** Those whose accounts are deleted. */
  deletedUsers: new Set(),
  /** Users whose name and picture the browser kept from earlier, until the server has sent them. */
  restoredNames: new Set(),
  presence: new Map(),
  members: new Map(),
  /** Room id → user id → end of the typing notice; room id → user id → read receipt. */
  typing: new Map(),
  receipts: new Map(),
  /** Room id → invitation; user id → contact; ids of blocked users. */
  invitations: new Map(),
  contacts: new Map(),
  /** Whether names of contacts could not be loaded. */
  contactsPartial: false,
  blocks: new Set(),
  /** The messages of blocked users that the user has asked to see (state/blocked.js). */
  shownBlocked: new Set(),
  /** Which of them have given a reaction, and which messages they have pinned. */
  blockedReactions: new Map(),
  blockedPins: new Set(),
  /** The number of unread entries in the inbox (state/inbox.js). */
  inboxUnread: 0,
  inboxChanges: 0,
  /** Until when all notifications are paused; 0: they are not. */
  pausedUntil_ms: 0,
  notify: null,
  /** Link in a message → preview of its web page, or null if it has none. All is null while there are no previews. */
  webPreviews: null,
  /** Whether the server fetches web pages. */
  offersWebPreviews: false,
  pushOffered: false,
  /** Whether the server has secret rooms; room id → the status of one (state/secret.js). */
  offersSecretRooms: false,
  secrets: new Map(),
  /** Whether the user has asked for them, which a shared computer waits for. */
  wantsSecrets: false,
  /** Id → link between two of the user's devices; the sessions that name them (state/secret-trust.js). */
  secretLinks: new Map(),
  ownSessions: [],
  /** On an unlinked device, the keys of the user's linked ones. Null while they are unknown. */
  linkedKeys: null,
  /** Whether their storage has `failed` or was `lost`; room id → how many of its messages only this device still has. */
  secretStorage: null,
  lostMessages: new Map(),
});

const PARTS = [
  restored,
  timelines,
  reading,
  quotes,
  notices,
  rooms,
  secrets,
  secretHistory,
  place,
  sections,
  outbox,
  waiting,
  uploads,
  drafts,
  search,
  removed,
  saved,
  people,
  presence,
  contacts,
  blocked,
  inbox,
  webPreviews,
];

export function reduce(state, input) {
  switch (input.type) {
    case 'session_started':
      return reduce({ ...EMPTY, connection: state.connection }, { type: 'room_opened', room: state.open });
    case 'session_ended':
      return EMPTY;
    case 'connection_changed':
      return connectionChanged(state, input.connection);
    // Subscribers hear only of a new state.
    case 'change_made':
      return { ...state };
    case 'me_loaded':
      return {
        ...state,
        me: input.profile,
        ...withProfiles(state, [input.profile]),
      };
    default:
      return PARTS.reduce((next, part) => part[input.type]?.(next, input) ?? next, state);
  }
}

function connectionChanged(state, connection) {
  if (connection.state !== 'online') return { ...state, connection };
  // The server reports presence again after each connect, because it may have changed.
  return {
    ...state,
    connection: { state: 'online' },
    session: connection.session,
    limits: connection.limits,
    offersSecretRooms: connection.secret_rooms === true,
    offersWebPreviews: connection.web_previews === true,
    webPreviews: connection.web_previews && connection.showsWebPreviews ? (state.webPreviews ?? new Map()) : null,
    presence: new Map([[connection.user, { state: 'online' }]]),
    typing: new Map(),
  };
}

/** Holds the state. Calls subscribers after each change, and painters at most once a frame. */
export function createStore(state = EMPTY) {
  const listeners = new Set();
  const painters = new Set();
  let due = false;

  const paint = () => {
    due = false;
    for (const painter of painters) painter(state);
  };
  const paintSoon = () => {
    // A hidden page gets no frames, but its title still counts unread messages.
    if (document.hidden) setTimeout(paint, 100);
    else requestAnimationFrame(paint);
  };
  return {
    get state() {
      return state;
    },
    dispatch(input) {
      const before = state;
      state = reduce(state, input);
      if (state === before) return;
      for (const listener of listeners) listener(state, input);
      if (due) return;
      due = true;
      paintSoon();
    },
    subscribe(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    onPaint(painter) {
      painters.add(painter);
      return () => painters.delete(painter);
    },
    paint,
  };
}
