// The types that the parts of the page share. A file takes them with `/** @import { App } from './types.js' */`.

import type { createActions } from './actions.js';
import type en from './i18n/en.js';
import type { createRouter } from './routing/router.js';
import type {
  BaseClient,
  BaseClientEvents,
  ClientLimits,
  Contact,
  Event,
  Invitation,
  LogPage,
  LogWindow,
  MadangError,
  Member,
  MyPresence,
  OperationName,
  Operations,
  PageQuery,
  Presence,
  Profile,
  Receipt,
  Room,
} from './sdk.js';
import type { SecretLink, SecretStatus } from './sdk-secret.js';
import type { OwnSections } from './state/sections.js';
import type { createActivity } from './sync/activity.js';
import type { createFileAddresses } from './sync/file-addresses.js';
import type { createNotifications } from './sync/notifications.js';
import type { createOwnProfile } from './sync/own-profile.js';
import type { createSearcher } from './sync/searcher.js';
import type { createSecret } from './sync/secret.js';
import type { createSender } from './sync/sender.js';
import type { createSync } from './sync/sync.js';
import type { createUploader } from './sync/uploader.js';
import type { createWebPreviews } from './sync/web-previews.js';
import type { createUnsentFiles } from './unsent-files.js';
import type { createVoicePlayer } from './views/files/voice-player.js';

export type RequestOf<Name extends OperationName> = Operations[Name]['request'];
export type ResponseOf<Name extends OperationName> = Operations[Name]['answer'];

/** Carries out an operation. A request without required fields may be left out. */
export type Call = <Name extends OperationName>(
  operation: Name,
  ...request: Record<string, never> extends RequestOf<Name> ? [RequestOf<Name>?] : [RequestOf<Name>]
) => Promise<ResponseOf<Name>>;

/** The key of a text in the dictionaries. */
export type TextKey = keyof typeof en;

/** What `h` takes as a child. */
export type Child = Node | string | null | undefined | false;

/** What `h` takes as properties: listeners, `data`, and attributes. */
export type Props = {
  [Name in keyof HTMLElementEventMap as `on${Name}`]?:
    | ((event: HTMLElementEventMap[Name]) => unknown)
    | null
    | undefined
    | false;
} & { data?: Record<string, string | number>; [attribute: string]: unknown };

/** A room, or with the seq of its root one of its threads. */
export interface Place {
  room: string;
  thread?: number;
}

/** A row, and the distance of its text from the upper edge of the view. */
export interface Position {
  seq: number;
  top: number;
}

/** Where the user is in a room or a thread (state/reading.js). */
export interface Reading {
  /** The view stays at the end. */
  following: boolean;
  /** The line "New messages" follows this seq. */
  divider: number | null;
  /** The new messages wait for the user, so the view does not pass their line. */
  unseen: boolean;
  /** The page has moved the view past unread messages, so reaching the end does not read them. */
  skipped: boolean;
  /** Where the user has left it, and how far it was read then. */
  position: (Position & { readSeq: number }) | null;
}

/** A message on its way to the server (state/outbox.js). */
export interface OutboxEntry {
  cid: string;
  text: string;
  at_ms: number;
  status: 'waiting' | 'sending' | 'sent' | 'failed';
  error: string | null;
  /** The fields of the error, for its sentence. */
  detail?: object;
  /** Its room is secret. */
  secret?: true;
  extra?: Pick<RequestOf<'send'>, 'thread' | 'reply' | 'mentions'>;
  file?: {
    name?: string;
    mime: string;
    duration_ms: number | undefined;
    upload?: string;
    slow?: boolean;
    stored?: unknown;
  };
}

/** A window over the log of a room (state/timeline.js). */
export interface Timeline extends LogWindow, Reading {
  loading: 'first' | 'newest' | 'around' | 'older' | 'newer' | 'again' | null;
  opensAt: 'unread' | 'end';
  restored: boolean;
}

/** The open thread. */
export interface Thread extends Timeline {
  room: string;
  seq: number;
  root: Event | null;
  sought: { seq: number } | null;
  error: MadangError | null;
}

/** A current `page`, or one that is `stored` (sync/device.js). */
export type Device = Record<'page' | 'stored', (query: PageQuery) => Promise<LogPage>>;

/** The state of the page. `EMPTY` of store.js says what each field means. */
export interface State {
  me: Profile | null;
  session: string | null;
  limits: ClientLimits | null;
  connection: { state: 'connecting' | 'online' | 'waiting' | 'stopped'; untilMs?: number; code?: number };
  savedAt_ms: number | null;
  open: string | null;
  refused: string | null;
  panel: string | null;
  peopleShown: boolean;
  /** `closed` says why nobody can write in a direct room (state/blocked.js). */
  rooms: ReadonlyMap<string, Room & { closed?: 'blocked' | 'deleted' | undefined }>;
  nextRooms: string | null | undefined;
  roomsStatus: 'current' | 'stale' | 'partial';
  sections: OwnSections | null;
  hidden: ReadonlyMap<string, number>;
  timelines: ReadonlyMap<string, Timeline>;
  outbox: ReadonlyMap<string, readonly OutboxEntry[]>;
  uploads: ReadonlyMap<string, number>;
  keepsFiles: boolean;
  waiting: readonly import('./state/waiting.js').Change[];
  saved: ReadonlySet<string> | null;
  search: unknown;
  removals: readonly unknown[];
  notices: ReadonlyMap<string, unknown>;
  thread: Thread | null;
  quoted: readonly Event[];
  ownPresence: MyPresence | null;
  drafts: ReadonlyMap<string, { room: string; text: string }>;
  names: ReadonlyMap<string, string>;
  productName: string | null;
  pictures: ReadonlyMap<string, string>;
  bots: ReadonlySet<string>;
  deletedUsers: ReadonlySet<string>;
  restoredNames: ReadonlySet<string>;
  presence: ReadonlyMap<string, Presence>;
  members: ReadonlyMap<string, { list: Member[]; next: string | null }>;
  typing: ReadonlyMap<string, ReadonlyMap<string, number>>;
  receipts: ReadonlyMap<string, ReadonlyMap<string, Receipt>>;
  invitations: ReadonlyMap<string, Invitation>;
  contacts: ReadonlyMap<string, Contact>;
  contactsPartial: boolean;
  blocks: ReadonlySet<string>;
  shownBlocked: ReadonlySet<string>;
  blockedReactions: ReadonlyMap<string, { count: number; users: string[] }>;
  blockedPins: ReadonlySet<string>;
  inboxUnread: number;
  inboxChanges: number;
  pausedUntil_ms: number;
  /** Which messages notify the account; null while the server has no such choice. */
  notify: ResponseOf<'notification_settings'>['notify'] | null;
  webPreviews: ReadonlyMap<string, unknown> | null;
  offersWebPreviews: boolean;
  pushOffered: boolean;
  offersSecretRooms: boolean;
  wantsSecrets: boolean;
  secretStorage: 'failed' | 'lost' | null;
  lostMessages: ReadonlyMap<string, number>;
  secrets: ReadonlyMap<string, SecretStatus>;
  secretLinks: ReadonlyMap<string, SecretLink>;
  ownSessions: Readonly<ResponseOf<'sessions'>['sessions']>;
  linkedKeys: readonly string[] | null;
}

/** A fact in the past tense, with the fields that its reducers read. */
export interface Input {
  type: string;
  [field: string]: unknown;
}

export interface Store {
  readonly state: State;
  dispatch(input: Input): void;
  /** Returns the function that ends it, as `onPaint` does. */
  subscribe(listener: (state: State, input: Input) => void): () => void;
  onPaint(painter: (state: State) => void): () => void;
  paint(): void;
}

export interface View {
  el: HTMLElement;
  update?(state: State): void;
  destroy?(): void;
}

/** What main.js gives to each view. */
export interface App {
  store: Store;
  router: ReturnType<typeof createRouter>;
  call: Call;
  /** For what loads unasked: it rejects where `call` would ask the user for a fresh proof. */
  callWithoutProof: Call;
  /** Now or never. */
  callOnce: Call;
  /** Returns the function that ends it. */
  onPush(listener: (push: BaseClientEvents['push']) => void): () => void;
  request: BaseClient['request'];
  press: BaseClient['press'];
  actions: ReturnType<typeof createActions>;
  activity: ReturnType<typeof createActivity>;
  addresses: ReturnType<typeof createFileAddresses>;
  files: ReturnType<typeof createUnsentFiles>;
  notifications: ReturnType<typeof createNotifications>;
  ownProfile: ReturnType<typeof createOwnProfile>;
  player: ReturnType<typeof createVoicePlayer>;
  searcher: ReturnType<typeof createSearcher>;
  secret: ReturnType<typeof createSecret>;
  sender: ReturnType<typeof createSender>;
  sync: ReturnType<typeof createSync>;
  threads: { open: App['router']['openThread']; close(): void };
  uploader: ReturnType<typeof createUploader>;
  webPreviews: ReturnType<typeof createWebPreviews>;
  pictureOf(user: string): string | null;
  urlOf(path: string): string;
  reportTyping(room: string, on: boolean): void;
  go(room: string | null): Promise<void>;
  showMessage(room: string, seq: number): Promise<void>;
  showNewest(room: string): void;
  startSession(token: string, code?: string | null): void;
  logOut(): void;
  hasUnsent(): boolean;
  endSession(message: string | null): void;
  invitation: string | null;
  setLanguage(tag: string): void;
  reconnect(): void;
}
