// Operations and pushes, made from a node's /v1/openapi.json: `npm run types`.

/** What something is about. */
export interface About {
  /** When it happened. */
  at_ms: number;
  change?: ChangeOfAccount;
  /** For a login: the device's name; empty if none was given. */
  device?: string;
  /** Why it concerns the user. */
  reason: NotificationReason;
  /** The room; absent for contact requests, reports, logins and changes of the account. */
  room?: string;
  /** Seq of the event in the room. */
  seq?: number;
  /** For a login: its session, which `revoke` ends. */
  session?: string;
  /** Identifies the room, thread, message or person that it is about. A newer one with the same tag replaces the older one. */
  tag: string;
  /** The seq of the thread's root, or of the message that received a reaction. */
  thread?: number;
  /** Who caused it. */
  user: string;
}

/** An account, as the staff sees it. */
export interface Account {
  /** When the account was created. */
  created_ms: number;
  /** The number of sessions. */
  devices: number;
  /** The name shown to other users. */
  display_name: string;
  /** Present and true if the user logs in by single sign-on, with another issuer's tokens or by OpenID Connect. */
  logs_in_elsewhere?: boolean;
  role?: StaffRole;
  suspended?: Suspension;
  /** The user. */
  user: string;
}

/** Which messages notify in the rooms that have no choice of their own: `all`, `mentions` or `nothing`, as for a room. `default` means all in rooms of up to 100 people, and mentions in larger ones. `groups` means mentions in open rooms too. */
export type AccountNotify = 'default' | 'all' | 'groups' | 'mentions' | 'nothing';

/** An account with its sessions. */
export interface AccountWithSessions {
  /** When the account was created. */
  created_ms: number;
  /** The number of sessions. */
  devices: number;
  /** The name shown to other users. */
  display_name: string;
  /** Present and true if the user logs in by single sign-on, with another issuer's tokens or by OpenID Connect. */
  logs_in_elsewhere?: boolean;
  role?: StaffRole;
  /** The number of rooms that the user is in. */
  rooms: number;
  /** Whether the account has a second factor. */
  second_factor: boolean;
  /** The sessions, oldest first. */
  sessions: Array<SessionInfo>;
  suspended?: Suspension;
  /** The user. */
  user: string;
}

/** A page of accounts. */
export interface Accounts {
  /** The accounts. */
  accounts: Array<Account>;
  /** Where the next page starts, if there is one. */
  next?: string;
  /** Present and true while a shard cannot be read at all: its accounts are missing. Then `stale` is true too. */
  partial?: boolean;
  /** Present and true while a shard has no majority or this node is cut off: the response may be outdated. */
  stale?: boolean;
}

/** A page of rooms, newest first. It may have fewer than `limit` although more follow. */
export interface AllRooms {
  /** Where the next page starts, if there is one. */
  next?: string;
  /** Present and true while a shard cannot be read at all: its rooms are missing. Then `stale` is true too. */
  partial?: boolean;
  /** The rooms. */
  rooms: Array<SharedRoom>;
  /** Present and true while a shard has no majority or this node is cut off: the response may be outdated. */
  stale?: boolean;
}

/** The part was accepted. It is not durable until `finish` succeeds. */
export interface Appended {
  /** The length of the whole text so far, in UTF-8 bytes. */
  length: number;
  /** Present and true if a member has called `ask_to_stop`. The sender should call `finish` now. */
  stop_asked?: boolean;
}

/** A page of the audit log, newest first. */
export interface Audit {
  /** The entries. */
  entries: Array<AuditEntry>;
  /** Where the next page starts, if there is one. */
  next?: string;
  /** Present and true while a shard cannot be read at all: its entries are missing. Then `stale` is true too. */
  partial?: boolean;
  /** Present and true while a shard has no majority or this node is cut off: the response may be outdated. */
  stale?: boolean;
}

/** Who has acted: operators, the staff and the moderators of rooms (`staff`), or server keys (`keys`). */
export type AuditActor = 'staff' | 'keys';

/** An action of a moderator or a member of the staff. */
export type AuditEntry = (AuditEntryAppointed | AuditEntryReport | AuditEntryRoom | AuditEntryInvited | AuditEntryAccountDeleted | AuditEntryInvitationRevoked | AuditEntrySuspended | AuditEntryRestored | AuditEntrySecondFactorRemoved | AuditEntrySessionEnded | AuditEntryReadmitted | AuditEntryPasswordRenewed | AuditEntryResetLinkMade | AuditEntryCommunitySet | AuditEntryKeyMade | AuditEntryKeyRevoked | AuditEntryServer);

/** Deleted the account of a user. */
export interface AuditEntryAccountDeleted {
  act: 'account_deleted';
  /** When it was taken. */
  at_ms: number;
  /** The user who took it. */
  by: string;
  /** The title that the entry's room has now. Absent for rooms that are direct or deleted, or have no title. */
  room_title?: string;
  /** The user. */
  user: string;
}

/** Changed somebody's role in the staff. */
export interface AuditEntryAppointed {
  act: 'appointed';
  /** When it was taken. */
  at_ms: number;
  /** The user who took it. */
  by: string;
  /** The new role. */
  role: StaffRole;
  /** The title that the entry's room has now. Absent for rooms that are direct or deleted, or have no title. */
  room_title?: string;
  /** The user. */
  user: string;
}

/** Changed a setting of the community, or as `operator` one of the cluster. */
export interface AuditEntryCommunitySet {
  act: 'community_set';
  /** When it was taken. */
  at_ms: number;
  /** The user who took it. */
  by: string;
  /** A field of `set_community`, `team_logo`, or a setting such as `safety.admins`. With `subject_given` or `subject_removed`, the user in `value` has got or lost a login by single sign-on. With `exported` or `exported_with_hashes`, `madang export` has read the rooms in `value`, or all if it is empty. */
  field: string;
  /** The title that the entry's room has now. Absent for rooms that are direct or deleted, or have no title. */
  room_title?: string;
  /** The new value as text. Empty if it was removed. */
  value: string;
}

/** Revoked an invitation to sign up. */
export interface AuditEntryInvitationRevoked {
  act: 'invitation_revoked';
  /** When it was taken. */
  at_ms: number;
  /** The user who took it. */
  by: string;
  /** The invitation. */
  link: string;
  /** The title that the entry's room has now. Absent for rooms that are direct or deleted, or have no title. */
  room_title?: string;
}

/** Created a sign-up invitation. */
export interface AuditEntryInvited {
  act: 'invited';
  /** When it was taken. */
  at_ms: number;
  /** The user who took it. */
  by: string;
  /** The invitation. */
  link: string;
  /** The title that the entry's room has now. Absent for rooms that are direct or deleted, or have no title. */
  room_title?: string;
}

/** Created a server key. */
export interface AuditEntryKeyMade {
  act: 'key_made';
  /** When it was taken. */
  at_ms: number;
  /** The user who took it. */
  by: string;
  /** The key's name. */
  name: string;
  /** The title that the entry's room has now. Absent for rooms that are direct or deleted, or have no title. */
  room_title?: string;
}

/** Revoked a server key. */
export interface AuditEntryKeyRevoked {
  act: 'key_revoked';
  /** When it was taken. */
  at_ms: number;
  /** The user who took it. */
  by: string;
  /** The key's name. */
  name: string;
  /** The title that the entry's room has now. Absent for rooms that are direct or deleted, or have no title. */
  room_title?: string;
}

/** Gave a user a new password. */
export interface AuditEntryPasswordRenewed {
  act: 'password_renewed';
  /** When it was taken. */
  at_ms: number;
  /** The user who took it. */
  by: string;
  /** The title that the entry's room has now. Absent for rooms that are direct or deleted, or have no title. */
  room_title?: string;
  /** The user. */
  user: string;
}

/** Allowed a single sign-on user to get a new account, after an operator had deleted the old one. */
export interface AuditEntryReadmitted {
  act: 'readmitted';
  /** When it was taken. */
  at_ms: number;
  /** The user who took it. */
  by: string;
  /** The title that the entry's room has now. Absent for rooms that are direct or deleted, or have no title. */
  room_title?: string;
  /** The deleted account. */
  user: string;
}

/** Changed the state of a report. */
export interface AuditEntryReport {
  act: 'report';
  /** When it was taken. */
  at_ms: number;
  /** The user who took it. */
  by: string;
  /** The note of the staff member. */
  note: string;
  /** The report. */
  report: string;
  /** The title that the entry's room has now. Absent for rooms that are direct or deleted, or have no title. */
  room_title?: string;
  /** The new state. */
  state: ReportState;
}

/** Created a reset link for a user. */
export interface AuditEntryResetLinkMade {
  act: 'reset_link_made';
  /** When it was taken. */
  at_ms: number;
  /** The user who took it. */
  by: string;
  /** The title that the entry's room has now. Absent for rooms that are direct or deleted, or have no title. */
  room_title?: string;
  /** The user. */
  user: string;
}

/** Ended a suspension. */
export interface AuditEntryRestored {
  act: 'restored';
  /** When it was taken. */
  at_ms: number;
  /** The user who took it. */
  by: string;
  /** The title that the entry's room has now. Absent for rooms that are direct or deleted, or have no title. */
  room_title?: string;
  /** The user. */
  user: string;
}

/** Acted on a room or its members. */
export interface AuditEntryRoom {
  act: 'room';
  /** When it was taken. */
  at_ms: number;
  /** The user who took it. */
  by: string;
  /** The action. */
  deed: RoomDeed;
  /** The reason, if one was given. */
  reason?: string;
  role?: Role;
  /** The room. */
  room: string;
  /** The title that the entry's room has now. Absent for rooms that are direct or deleted, or have no title. */
  room_title?: string;
  /** The seq of the deleted message, or of the event with the new settings. */
  seq?: number;
  /** The user affected, if there is one. */
  user?: string;
}

/** Removed the second factor of a user. */
export interface AuditEntrySecondFactorRemoved {
  act: 'second_factor_removed';
  /** When it was taken. */
  at_ms: number;
  /** The user who took it. */
  by: string;
  /** The title that the entry's room has now. Absent for rooms that are direct or deleted, or have no title. */
  room_title?: string;
  /** The user. */
  user: string;
}

/** A product's server changed something. */
export interface AuditEntryServer {
  act: 'server';
  /** When it was taken. */
  at_ms: number;
  /** The user who took it. */
  by: string;
  /** What it did. */
  deed: KeyDeed;
  /** The name of its key. */
  name: string;
  /** The room, if it was about one. */
  room?: string;
  /** The title that the entry's room has now. Absent for rooms that are direct or deleted, or have no title. */
  room_title?: string;
  /** The seq of the message. */
  seq?: number;
  /** The user affected, or as whom it sent. */
  user?: string;
}

/** Ended a session of a user. */
export interface AuditEntrySessionEnded {
  act: 'session_ended';
  /** When it was taken. */
  at_ms: number;
  /** The user who took it. */
  by: string;
  /** The title that the entry's room has now. Absent for rooms that are direct or deleted, or have no title. */
  room_title?: string;
  /** The user. */
  user: string;
}

/** Suspended a user in the whole cluster. */
export interface AuditEntrySuspended {
  act: 'suspended';
  /** When it was taken. */
  at_ms: number;
  /** The user who took it. */
  by: string;
  /** The reason; may be empty. */
  reason: string;
  /** The title that the entry's room has now. Absent for rooms that are direct or deleted, or have no title. */
  room_title?: string;
  /** When the suspension ends. */
  until_ms: number;
  /** The user. */
  user: string;
}

/** What an authenticator app needs, in three forms. All are secret, and are shown only in this response. */
export interface AuthenticatorSetup {
  /** The URI as a QR code: one text for each row, with `1` for a dark module and `0` for a light one. Draw it with a light border of four modules. */
  qr: Array<string>;
  /** The key in Base32, for typing. */
  secret: string;
  /** The `otpauth://` URI. */
  uri: string;
}

/** A banned user. */
export interface BanInfo {
  /** When it was imposed. */
  at_ms: number;
  /** The user who imposed the ban. */
  by: string;
  /** Present and true if the account was deleted. */
  deleted?: boolean;
  /** The name shown to other users. */
  display_name: string;
  /** The reason, shown to people; may be empty. */
  reason: string;
  /** When it ends; 9007199254740991: never. */
  until_ms: number;
  /** The user. */
  user: string;
}

/** What a ban has deleted. */
export interface BanOutcome {
  /** How many messages were deleted, up to 1,000. Absent if none. */
  deleted?: number;
  /** Present and true if more are left: repeat the request. */
  more?: boolean;
}

/** A page of bans. */
export interface Bans {
  /** The bans in force, ordered by user id. */
  bans: Array<BanInfo>;
  /** Where the next page starts, if there is one. */
  next: (string | null);
  /** Present and true while a shard cannot be read at all: its users are shown by their ids. Then `stale` is true too. */
  partial?: boolean;
  /** Present and true while a shard has no majority or this node is cut off: the response may be outdated. */
  stale?: boolean;
}

/** A blocked user. */
export interface BlockInfo {
  /** When the user was blocked. */
  at_ms: number;
  /** The user. */
  user: string;
}

/** A page of blocked users, ordered by user id. */
export interface Blocks {
  /** The users. */
  blocks: Array<BlockInfo>;
  /** Where the next page starts, if there is one. */
  next?: string;
}

/** A token of a bot, without its secret. */
export interface BotToken {
  /** When it was created. */
  created_ms: number;
  /** Its name; empty if none was given. */
  name: string;
  /** Whether a connection uses it now. */
  online: boolean;
  /** Its scopes. */
  scopes: Array<Scope>;
  /** When it was last used, accurate to about five minutes. */
  seen_ms: number;
  /** The id of the token. */
  session: string;
}

/** The tokens of a bot. */
export interface BotTokens {
  /** The tokens, oldest first. */
  tokens: Array<BotToken>;
}

/** The caller's bots. */
export interface Bots {
  /** The bots, oldest first. */
  bots: Array<Profile>;
}

/** A button below a message. */
export interface Button {
  /** The id that a press refers to: 1 to 64 bytes, unique in the message. */
  id: string;
  /** The text on the button: one line of up to 80 characters. */
  label: string;
  /** Whether its first press removes it, for everybody. */
  once?: boolean;
  style?: ButtonStyle;
}

/** How a button is highlighted: `primary` for the usual choice, `danger` for an action that is hard to undo. */
export type ButtonStyle = 'primary' | 'danger';

/** What has happened to the ways into an account. */
export type ChangeOfAccount = 'password_changed' | 'password_reset' | 'password_given' | 'reset_link_made' | 'mail_set' | 'mail_confirmed' | 'mail_removed' | 'factor_added' | 'factor_removed' | 'recovery_codes_renewed' | 'wrong_codes' | 'wrong_passwords' | 'session_ended' | 'role_changed' | 'suspended' | 'restored' | 'bot_token_made' | 'bot_deleted' | 'deleted' | 'bot_token_revoked';

/** The changes of a room's profile and settings. Only changed fields are present. */
export interface Changed {
  custom?: Custom;
  features?: FeaturesChange;
  /** Whether the room is frozen. */
  frozen?: boolean;
  /** The new picture; empty if it was removed. */
  picture?: string;
  /** The path of the picture on every node, if it was uploaded. It needs no token. */
  picture_path?: string;
  /** The maximum number of members. */
  places_max?: number;
  retention?: KeptMessages;
  rights?: RightsChange;
  /** The kinds of signals. */
  signals?: Array<string>;
  /** Seconds between two messages of one member; 0: no slow mode. */
  slow_mode_s?: number;
  /** The new title. */
  title?: string;
  /** The new topic. */
  topic?: string;
}

/** What is wrong with a password. */
export interface CheckedPassword {
  weakness?: PasswordWeakness;
}

/** A reset link that is valid. */
export interface CheckedResetLink {
  /** Whether `reset_password` needs a `code`. */
  second_factor: boolean;
  /** The user whose password it sets. */
  user: string;
}

/** A key package of one device. */
export interface ClaimedKeyPackage {
  /** The key of the device. */
  key: string;
  /** The key package, in base64. */
  package: string;
  /** The user of the device. */
  user: string;
}

/** The key packages that were handed out. */
export interface ClaimedKeyPackages {
  /** One for each requested device that may be in the group. */
  packages: Array<ClaimedKeyPackage>;
}

/** Limits that clients have to know. */
export interface ClientLimits {
  /** Commands that may wait for a reply at the same time. */
  commands_in_flight_max: number;
  /** The largest file that can be uploaded, in bytes. 0: none can. */
  file_bytes_max: number;
  /** How long a `focus` request stays valid, in milliseconds. */
  focus_ms: number;
  /** The longest frame, in bytes. */
  frame_bytes_max: number;
  /** The most events on a page of history. */
  history_page_max: number;
  /** Messages that all members together may send to one room per second, on average. 0: no limit. */
  room_sends_per_second: number;
  /** Messages that one user may send to one room at once, after a pause. */
  sends_burst: number;
  /** Messages that one user may send to one room per second, on average. */
  sends_per_second: number;
  /** The longest text of a message, in bytes. */
  text_bytes_max: number;
}

/** The state of the cluster. Its other fields list the nodes, the gateways and the raft groups. */
export type ClusterReport = Record<string, unknown>;

/** The `error` in the response to a command over WebSocket. */
export interface CommandError {
  /** The error's code in the error table. */
  code: number;
  /** The field of the request that is wrong. */
  field?: string;
  /** With `wrong_offset`: the bytes that the live message has. */
  length?: number;
  /** The limit that is reached. */
  limit?: number;
  /** Details for people. */
  message: string;
  /** Its name there. */
  name: string;
  /** What the staff, or the operator's content hook, gave as the reason. */
  note?: string;
  /** The cause, if the error has several: `too_many_sessions`, `wiped`, `wrong_password`, `password_expired`, `password_short`, `password_common`, `password_like_name`, `password_unchanged`, `password_changed`, `other_login`, `too_many_attempts`, `too_many_mails`, `has_second_factor`, `no_second_factor`, `needs_second_factor`, `no_user`, `no_room`, `no_message`, `no_file`, `not_member`, `invite_only`, `inviter_lost_right`, `direct_room`, `owner_leaves`, `room_full`, `nickname_taken`, `too_many`, `too_many_rooms`, `too_many_invitations`, `file_too_large`, `user_storage_full`, `server_storage_full`, `too_many_uploads`, `poll_ended`, `no_button`, `still_writing`, `private`, `blocked_by_you`, `not_asked`, `yourself`, `not_staff`, `of_staff`, `report_taken`, `report_not_taken`, `report_closed`, `forbidden_word`, `forbidden_link`. More may come. */
  reason?: string;
  /** How long to wait before trying again, if waiting helps. */
  retry_after_ms?: number;
  /** Whether the same command may succeed later. */
  temporary: boolean;
  /** The user whom it is about. */
  user?: string;
}

/** The settings of the community that are in force on the responding node. */
export interface ConfiguredSettings {
  /** `files.file_bytes_max`: the largest file; 0: no uploads. */
  file_bytes_max: number;
  /** The fields that the operator's settings decide, whatever `set_community` has stored. */
  fixed: Array<string>;
  layout?: PageLayout;
  /** `push.contact`: whom the browsers' push services can contact; empty: no Web Push. */
  push_contact: string;
  /** `auth.second_factor`: who must use a second factor. */
  second_factor: SecondFactorPolicy;
  /** `auth.sign_up`: who may create an account. */
  sign_up: SignUpBy;
  /** `auth.strong_passwords`: whether weak new passwords are refused. */
  strong_passwords: boolean;
  /** The path of the team's logo. Absent if there is none. */
  team_logo?: string;
  /** The team's name; empty: none. */
  team_name: string;
  /** `files.user_bytes_max`: the total size of one user's files; 0: no limit. */
  user_bytes_max: number;
  /** `safety.web_previews`: whether links get previews. */
  web_previews: boolean;
  /** Whether there is a `push_contact`, so that notifications reach closed browsers. */
  web_push: boolean;
}

/** Opens a WebSocket session; the first command of a connection. */
export interface Connect {
  /** The last cursor of the previous connection, to resume from there. */
  cursor?: string;
  /** Up to 100 rooms, as in the operation `follow`. It holds for what was missed too. */
  follow?: Array<string>;
  /** The token of a login, or the code of a watch link. */
  token: string;
}

/** The session is open. */
export interface Connected {
  /** Present and true if this node has a cache, which `history` may use with `cached`. */
  cache?: boolean;
  /** The cursor to resume from if this connection breaks. */
  cursor: string;
  /** Limits for clients. */
  limits: ClientLimits;
  /** The node that handles this connection. */
  node: string;
  /** Nodes to connect to if this one becomes unreachable, the best first. May be empty, and may include this node. */
  nodes: Array<string>;
  /** How often an idle connection is pinged, in milliseconds. */
  ping_ms: number;
  /** Present and true if the nodes are in several regions, so that one of `nodes` may be nearer than this one. */
  regions?: boolean;
  resume?: Resume;
  /** Present and true if secret rooms can be used. */
  secret_rooms?: boolean;
  /** The session of the token. */
  session: string;
  /** How long the token is valid, in milliseconds; absent: as long as the session exists. */
  token_ms?: number;
  /** The user of the session. */
  user: string;
  /** Present and true if `web_preview` fetches pages. */
  web_previews?: boolean;
}

/** A contact, or a pending contact request. */
export interface Contact {
  /** Time of the last change of `state`. */
  at_ms: number;
  /** Present and true if the account was deleted. */
  deleted?: boolean;
  /** The name shown to other users. */
  display_name: string;
  /** The path of the user's picture, if there is one. */
  picture?: string;
  /** The state of the contact. */
  state: ContactState;
  /** The other user. */
  user: string;
}

/** The state of a contact, as one user sees it: `asked` (this user has sent a request), `asking` (the other user has), `contact` or `none`. */
export type ContactState = 'none' | 'asked' | 'asking' | 'contact';

/** A page of contacts and contact requests, ordered by user id. */
export interface Contacts {
  /** The contacts. */
  contacts: Array<Contact>;
  /** Where the next page starts, if there is one. */
  next?: string;
  /** Present and true while a shard cannot be read at all: its users are shown by their ids. Then `stale` is true too. */
  partial?: boolean;
  /** Present and true while a shard has no majority or this node is cut off: the response may be outdated. */
  stale?: boolean;
}

/** What a message contains besides its text, such as a file or a poll. */
export type Content = (ContentImage | ContentVoice | ContentFile | ContentSystem | ContentOpaque | ContentPoll);

/** Any file. */
export interface ContentFile {
  /** The size in bytes. */
  bytes?: number;
  /** The playing time. */
  duration_ms?: number;
  /** The id of a file that the sender uploaded to this room and has not sent yet. */
  file?: string;
  /** The height in pixels. */
  height?: number;
  /** The id of the file in the clients' media service. */
  media?: string;
  /** The MIME type, with or without parameters. */
  mime?: string;
  /** The name of the file for people, up to 255 characters. */
  name?: string;
  type: 'file';
  /** An http or https address. */
  url?: string;
  /** How loud a voice message is over time: up to 64 numbers from 0 to 100. */
  waveform?: Array<number>;
  /** The width in pixels. */
  width?: number;
}

/** A picture. The message's text is its caption and may be empty, as for all media. */
export interface ContentImage {
  /** The size in bytes. */
  bytes?: number;
  /** The playing time. */
  duration_ms?: number;
  /** The id of a file that the sender uploaded to this room and has not sent yet. */
  file?: string;
  /** The height in pixels. */
  height?: number;
  /** The id of the file in the clients' media service. */
  media?: string;
  /** The MIME type, with or without parameters. */
  mime?: string;
  /** The name of the file for people, up to 255 characters. */
  name?: string;
  type: 'image';
  /** An http or https address. */
  url?: string;
  /** How loud a voice message is over time: up to 64 numbers from 0 to 100. */
  waveform?: Array<number>;
  /** The width in pixels. */
  width?: number;
}

/** Content that the clients encrypted; the server never looks into it. */
export interface ContentOpaque {
  /** The encrypted data, base64. */
  data: string;
  /** Only in messages of secret rooms: the id of the encrypted file. */
  file?: string;
  /** The encryption scheme, 1 to 64 printable ASCII characters. */
  scheme: string;
  type: 'opaque';
}

/** A poll. The message's text is its question. */
export interface ContentPoll {
  /** 2 to 20 different answers, each one line of up to 100 characters. */
  answers: Array<string>;
  /** For how long it accepts votes, up to a year. If absent, until somebody ends it. */
  for_ms?: number;
  /** Whether a voter may choose several answers. */
  multiple?: boolean;
  /** Whether it is hidden who has voted, and for what. */
  secret?: boolean;
  type: 'poll';
}

/** An announcement for the room; only moderators and above may send one. */
export interface ContentSystem {
  type: 'system';
}

/** A voice message. */
export interface ContentVoice {
  /** The size in bytes. */
  bytes?: number;
  /** The playing time. */
  duration_ms?: number;
  /** The id of a file that the sender uploaded to this room and has not sent yet. */
  file?: string;
  /** The height in pixels. */
  height?: number;
  /** The id of the file in the clients' media service. */
  media?: string;
  /** The MIME type, with or without parameters. */
  mime?: string;
  /** The name of the file for people, up to 255 characters. */
  name?: string;
  type: 'voice';
  /** An http or https address. */
  url?: string;
  /** How loud a voice message is over time: up to 64 numbers from 0 to 100. */
  waveform?: Array<number>;
  /** The width in pixels. */
  width?: number;
}

/** A new token of a bot. */
export interface CreatedBotToken {
  /** The id of the token. */
  session: string;
  /** The token. Without a `secret` it is shown only now. */
  token: string;
}

/** Data of your own: a JSON object of up to 4,096 bytes, up to 8 deep. */
export type Custom = Record<string, unknown>;

/** A default room, which every user joins automatically. */
export interface DefaultRoom {
  /** The admin who marked it. */
  by: string;
  paused?: DefaultRoomPause;
  /** The room. */
  room: string;
  /** Its title. */
  title: string;
}

/** Why no users are added to a default room: it is `full` or `archived`, or the admin who set it has lost the right to do so (`lapsed`). Another admin takes it over by setting it again. */
export type DefaultRoomPause = 'full' | 'archived' | 'lapsed';

/** The default rooms, which every user joins automatically. */
export interface DefaultRooms {
  /** The rooms, in the order in which they were marked. */
  rooms: Array<DefaultRoom>;
}

/** The deletion of a message. */
export interface DeleteMark {
  /** When it was deleted. */
  at_ms: number;
  /** The user who deleted it. */
  user: string;
}

/** What has become of a notification for one device. The manual's page on push notifications explains each value. */
export type DeviceResult = 'delivered' | 'shown' | 'token_refused' | 'service_down' | 'settings_refused' | 'request_refused' | 'waiting' | 'no_push_service' | 'session_expired' | 'address_taken';

/** How a device is notified: over its open connection (`page`), by Web Push (`web`), by Firebase Cloud Messaging (`fcm`), by Apple's push service (`apns`), or by the operator's `webhook`. */
export type DeviceType = 'page' | 'web' | 'fcm' | 'apns' | 'webhook';

/** The order of the directory of open rooms. */
export type DirectoryOrder = 'title' | 'largest' | 'busiest';

/** A reply of a webhook that did not become a message. */
export interface DroppedReply {
  /** When it was refused. */
  at_ms: number;
  /** The room that it was for. */
  room: string;
  /** The message of the error. */
  why: string;
}

/** The edits of a message, in short. */
export interface EditMark {
  /** When it was last edited. */
  at_ms: number;
  /** How often it was edited here: 0 if all its edits were before an import. */
  count: number;
}

/** The earlier versions of a message, oldest first. */
export interface Edits {
  /** Every version that an edit has replaced. */
  versions: Array<Version>;
}

/** An object without fields. */
export type Empty = Record<string, never>;

/** An entry of the inbox. */
export interface Entry {
  /** When it happened. */
  at_ms: number;
  change?: ChangeOfAccount;
  /** For a login: the device's name; empty if none was given. */
  device?: string;
  message?: Event;
  /** Why it concerns the user. */
  reason: NotificationReason;
  reason_message?: Event;
  /** The room; absent for contact requests, reports, logins and changes of the account. */
  room?: string;
  /** Seq of the event in the room. */
  seq?: number;
  /** For a login: its session, which `revoke` ends. */
  session?: string;
  /** Identifies the room, thread, message or person that it is about. A newer one with the same tag replaces the older one. */
  tag: string;
  /** The seq of the thread's root, or of the message that received a reaction. */
  thread?: number;
  /** Whether it is unread. */
  unread: boolean;
  /** Who caused it. */
  user: string;
}

/** One entry of a room's log. */
export type Event = (EventMessage | EventEdited | EventDeleted | EventReacted | EventPinned | EventVoted | EventPollEnded | EventPressed | EventCommit | EventDevices | EventSecretChange | EventCreated | EventJoined | EventLeft | EventInvited | EventKicked | EventRole | EventNamed | EventWatchLinkRevoked | EventChanged | EventBanned | EventUnbanned | EventMuted | EventUnmuted | EventArchived | EventUnarchived | EventRoomDeleted | EventListening | EventExpired);

/** The user archived the room: it is read-only now. */
export interface EventArchived {
  /** When it was logged. */
  at_ms: number;
  kind: 'archived';
  /** The room. */
  room: string;
  /** Its position in the room's log: 1, 2, 3 … without gaps. */
  seq: number;
  /** Only in posts to the product's webhook: `sub` in that user's tokens, if it is known. */
  subject?: string;
  /** The user who caused it. */
  user: string;
}

/** The user banned somebody. */
export interface EventBanned {
  /** When it was logged. */
  at_ms: number;
  kind: 'banned';
  /** The reason, shown to people; may be empty. */
  reason: string;
  /** The room. */
  room: string;
  /** Its position in the room's log: 1, 2, 3 … without gaps. */
  seq: number;
  /** Only in posts to the product's webhook: `sub` in that user's tokens, if it is known. */
  subject?: string;
  /** The banned user. */
  target: string;
  /** When the ban ends; 9007199254740991: never. */
  until_ms: number;
  /** The user who caused it. */
  user: string;
}

/** The user changed the room's profile or settings; only changed fields are present. */
export interface EventChanged {
  /** When it was logged. */
  at_ms: number;
  custom?: Custom;
  features?: FeaturesChange;
  /** Whether the room is frozen. */
  frozen?: boolean;
  kind: 'changed';
  /** The new picture; empty if it was removed. */
  picture?: string;
  /** The path of the picture on every node, if it was uploaded. It needs no token. */
  picture_path?: string;
  /** The maximum number of members. */
  places_max?: number;
  retention?: KeptMessages;
  rights?: RightsChange;
  /** The room. */
  room: string;
  /** Its position in the room's log: 1, 2, 3 … without gaps. */
  seq: number;
  /** The kinds of signals. */
  signals?: Array<string>;
  /** Seconds between two messages of one member; 0: no slow mode. */
  slow_mode_s?: number;
  /** Only in posts to the product's webhook: `sub` in that user's tokens, if it is known. */
  subject?: string;
  /** The new title. */
  title?: string;
  /** The new topic. */
  topic?: string;
  /** The user who caused it. */
  user: string;
}

/** The user changed the group of a secret room. `secret_commit` returns the commit. */
export interface EventCommit {
  /** When it was logged. */
  at_ms: number;
  /** The committer's own id for the commit. */
  cid: string;
  kind: 'commit';
  /** The seq of the commit before it; 0: there is none. */
  previous: number;
  /** Present and true if it starts a new group. */
  restart?: boolean;
  /** The room. */
  room: string;
  /** Its position in the room's log: 1, 2, 3 … without gaps. */
  seq: number;
  /** Only in posts to the product's webhook: `sub` in that user's tokens, if it is known. */
  subject?: string;
  /** The user who caused it. */
  user: string;
}

/** The room was created. */
export interface EventCreated {
  /** When it was logged. */
  at_ms: number;
  kind: 'created';
  /** The room. */
  room: string;
  /** Its kind. */
  room_kind: RoomKind;
  /** Its position in the room's log: 1, 2, 3 … without gaps. */
  seq: number;
  /** Only in posts to the product's webhook: `sub` in that user's tokens, if it is known. */
  subject?: string;
  /** Its title. */
  title: string;
  /** The user who caused it. */
  user: string;
}

/** The user deleted a message. */
export interface EventDeleted {
  /** When it was logged. */
  at_ms: number;
  kind: 'deleted';
  /** The room. */
  room: string;
  /** Its position in the room's log: 1, 2, 3 … without gaps. */
  seq: number;
  /** Only in posts to the product's webhook: `sub` in that user's tokens, if it is known. */
  subject?: string;
  /** The seq of the message. */
  target: number;
  /** For a reply in a thread: the seq of the root. */
  thread?: number;
  /** With `thread`: the root's `replies.deleted` afterwards. */
  thread_deleted?: number;
  /** The user who caused it. */
  user: string;
}

/** The user's devices have reached a secret room, or have changed. `secret_room` returns them. */
export interface EventDevices {
  /** When it was logged. */
  at_ms: number;
  kind: 'devices';
  /** The room. */
  room: string;
  /** Its position in the room's log: 1, 2, 3 … without gaps. */
  seq: number;
  /** Only in posts to the product's webhook: `sub` in that user's tokens, if it is known. */
  subject?: string;
  /** The user who caused it. */
  user: string;
}

/** The user edited a message. */
export interface EventEdited {
  /** When it was logged. */
  at_ms: number;
  /** The buttons that the message has now; `[]`: none. If absent, they stay. */
  buttons?: Array<Button>;
  /** The sender's own id for the edit, if there is one. */
  cid?: string;
  custom?: Custom;
  /** The new data, for an opaque message. */
  data?: string;
  kind: 'edited';
  live?: LiveState;
  mentions?: Mentions;
  /** The room. */
  room: string;
  /** Its position in the room's log: 1, 2, 3 … without gaps. */
  seq: number;
  /** With `live`: the user who has stopped it. */
  stopped_by?: string;
  /** Only in posts to the product's webhook: `sub` in that user's tokens, if it is known. */
  subject?: string;
  /** The seq of the message. */
  target: number;
  /** The new text; absent if the message was edited again or deleted since. */
  text?: string;
  /** The user who caused it. */
  user: string;
}

/** Retention has removed the room's oldest events. No user caused this, so `user` has no meaning. */
export interface EventExpired {
  /** When it was logged. */
  at_ms: number;
  /** The seq of the oldest event that is left. */
  before: number;
  kind: 'expired';
  /** The room. */
  room: string;
  /** Its position in the room's log: 1, 2, 3 … without gaps. */
  seq: number;
  /** Only in posts to the product's webhook: `sub` in that user's tokens, if it is known. */
  subject?: string;
  /** The user who caused it. */
  user: string;
}

/** The user invited another user. */
export interface EventInvited {
  /** When it was logged. */
  at_ms: number;
  kind: 'invited';
  /** The room. */
  room: string;
  /** Its position in the room's log: 1, 2, 3 … without gaps. */
  seq: number;
  /** Only in posts to the product's webhook: `sub` in that user's tokens, if it is known. */
  subject?: string;
  /** The invited user. */
  target: string;
  /** The user who caused it. */
  user: string;
}

/** The user joined. */
export interface EventJoined {
  /** When it was logged. */
  at_ms: number;
  kind: 'joined';
  /** The room. */
  room: string;
  /** Its position in the room's log: 1, 2, 3 … without gaps. */
  seq: number;
  /** Only in posts to the product's webhook: `sub` in that user's tokens, if it is known. */
  subject?: string;
  /** The user who caused it. */
  user: string;
}

/** The user kicked a member. */
export interface EventKicked {
  /** When it was logged. */
  at_ms: number;
  kind: 'kicked';
  /** The room. */
  room: string;
  /** Its position in the room's log: 1, 2, 3 … without gaps. */
  seq: number;
  /** Only in posts to the product's webhook: `sub` in that user's tokens, if it is known. */
  subject?: string;
  /** The kicked member. */
  target: string;
  /** The user who caused it. */
  user: string;
}

/** The user left the room, or declined an invitation. */
export interface EventLeft {
  /** When it was logged. */
  at_ms: number;
  kind: 'left';
  /** The room. */
  room: string;
  /** Its position in the room's log: 1, 2, 3 … without gaps. */
  seq: number;
  /** Only in posts to the product's webhook: `sub` in that user's tokens, if it is known. */
  subject?: string;
  /** The user who caused it. */
  user: string;
}

/** The user created or took over a webhook that receives the room's events. */
export interface EventListening {
  /** When it was logged. */
  at_ms: number;
  kind: 'listening';
  /** The webhook's name. */
  name: string;
  /** The room. */
  room: string;
  /** Its position in the room's log: 1, 2, 3 … without gaps. */
  seq: number;
  /** Only in posts to the product's webhook: `sub` in that user's tokens, if it is known. */
  subject?: string;
  /** The user who caused it. */
  user: string;
}

/** The user sent a message. */
export interface EventMessage {
  /** When it was logged. */
  at_ms: number;
  /** Present and true if a bot sent it. */
  bot?: boolean;
  /** The buttons below the message. */
  buttons?: Array<Button>;
  /** The sender's own id for the message. */
  cid: string;
  content?: Content;
  custom?: Custom;
  deleted?: DeleteMark;
  edited?: EditMark;
  forward?: Forwarded;
  /** Present and true if it was imported without read markers, as from Slack. It sends no notification and never counts as unread. */
  imported?: boolean;
  /** The id that it had in the program from which `madang import` has brought it. It has sent no notification. */
  imported_id?: string;
  /** Present and true if it was sent with `keep_unread`: it has marked nothing as read for its sender. */
  keep_unread?: boolean;
  kind: 'message';
  live?: LiveState;
  /** The seq of the event that has ended a live message. A read marker or a receipt covers the message from there on. */
  live_end_seq?: number;
  mentions?: Mentions;
  /** When the message was pinned; absent if it is not. */
  pinned_ms?: number;
  poll?: PollResult;
  /** The number of reactions for each emoji, in the order in which the emojis were first used. */
  reactions?: Array<ReactionCount>;
  replies?: ThreadMark;
  /** The seq of the message that this one replies to. */
  reply?: number;
  /** The room. */
  room: string;
  sender?: NameInRoom;
  /** Its position in the room's log: 1, 2, 3 … without gaps. */
  seq: number;
  /** Present and true if it was sent with a server key. If it was sent as the system, the `user` of the event is `_server`. */
  server?: boolean;
  /** The users who may stop a live message, if its sender has named them. */
  stop_by?: Array<string>;
  /** The user who has stopped a live message. */
  stopped_by?: string;
  /** Only in posts to the product's webhook: `sub` in that user's tokens, if it is known. */
  subject?: string;
  /** The text after all edits; empty if the message was deleted. */
  text: string;
  /** The seq of the message that started the thread, if this one belongs to a thread. */
  thread?: number;
  /** The number of this reply in its thread, from 1. */
  thread_number?: number;
  /** The user who caused it. */
  user: string;
  webhook?: WebhookAuthor;
}

/** The user muted a member. */
export interface EventMuted {
  /** When it was logged. */
  at_ms: number;
  kind: 'muted';
  /** The room. */
  room: string;
  /** Its position in the room's log: 1, 2, 3 … without gaps. */
  seq: number;
  /** Only in posts to the product's webhook: `sub` in that user's tokens, if it is known. */
  subject?: string;
  /** The muted member. */
  target: string;
  /** When the mute ends; 9007199254740991: never. */
  until_ms: number;
  /** The user who caused it. */
  user: string;
}

/** The user changed or removed a member's nickname in an open room. */
export interface EventNamed {
  /** When it was logged. */
  at_ms: number;
  kind: 'named';
  now?: NameInRoom;
  /** The room. */
  room: string;
  /** Its position in the room's log: 1, 2, 3 … without gaps. */
  seq: number;
  /** Only in posts to the product's webhook: `sub` in that user's tokens, if it is known. */
  subject?: string;
  /** The member. */
  target: string;
  /** The user who caused it. */
  user: string;
}

/** The user pinned or unpinned a message. */
export interface EventPinned {
  /** When it was logged. */
  at_ms: number;
  kind: 'pinned';
  /** Whether it was pinned. */
  on: boolean;
  /** The room. */
  room: string;
  /** Its position in the room's log: 1, 2, 3 … without gaps. */
  seq: number;
  /** Only in posts to the product's webhook: `sub` in that user's tokens, if it is known. */
  subject?: string;
  /** The seq of the message. */
  target: number;
  /** The user who caused it. */
  user: string;
}

/** The user ended a poll. */
export interface EventPollEnded {
  /** When it was logged. */
  at_ms: number;
  kind: 'poll_ended';
  /** The room. */
  room: string;
  /** Its position in the room's log: 1, 2, 3 … without gaps. */
  seq: number;
  /** Only in posts to the product's webhook: `sub` in that user's tokens, if it is known. */
  subject?: string;
  /** The seq of the poll. */
  target: number;
  /** The user who caused it. */
  user: string;
}

/** The user pressed a button. */
export interface EventPressed {
  /** When it was logged. */
  at_ms: number;
  /** The id of the button. */
  button: string;
  kind: 'pressed';
  /** Present and true if the press has removed the button. */
  once?: boolean;
  /** The room. */
  room: string;
  /** Its position in the room's log: 1, 2, 3 … without gaps. */
  seq: number;
  /** Only in posts to the product's webhook: `sub` in that user's tokens, if it is known. */
  subject?: string;
  /** The seq of the message. */
  target: number;
  /** The user who caused it. */
  user: string;
}

/** The user added or removed a reaction. */
export interface EventReacted {
  /** When it was logged. */
  at_ms: number;
  /** How many people react with this emoji after that. */
  count: number;
  /** The emoji. */
  emoji: string;
  kind: 'reacted';
  /** Whether it was added. */
  on: boolean;
  /** The room. */
  room: string;
  /** Its position in the room's log: 1, 2, 3 … without gaps. */
  seq: number;
  /** Only in posts to the product's webhook: `sub` in that user's tokens, if it is known. */
  subject?: string;
  /** The seq of the message. */
  target: number;
  /** The user who caused it. */
  user: string;
}

/** The user changed a member's role. */
export interface EventRole {
  /** When it was logged. */
  at_ms: number;
  kind: 'role';
  /** The new role. */
  role: Role;
  /** The room. */
  room: string;
  /** Its position in the room's log: 1, 2, 3 … without gaps. */
  seq: number;
  /** Only in posts to the product's webhook: `sub` in that user's tokens, if it is known. */
  subject?: string;
  /** The member. */
  target: string;
  /** The user who caused it. */
  user: string;
}

/** The user deleted the room. This is its last event. */
export interface EventRoomDeleted {
  /** When it was logged. */
  at_ms: number;
  kind: 'room_deleted';
  /** The room. */
  room: string;
  /** Its position in the room's log: 1, 2, 3 … without gaps. */
  seq: number;
  /** Only in posts to the product's webhook: `sub` in that user's tokens, if it is known. */
  subject?: string;
  /** The user who caused it. */
  user: string;
}

/** The user edited a message of a secret room, or reacted to it. */
export interface EventSecretChange {
  /** When it was logged. */
  at_ms: number;
  /** The sender's own id for the change. */
  cid: string;
  /** The encrypted change, base64. */
  data: string;
  kind: 'secret_change';
  /** The room. */
  room: string;
  /** Its position in the room's log: 1, 2, 3 … without gaps. */
  seq: number;
  /** Only in posts to the product's webhook: `sub` in that user's tokens, if it is known. */
  subject?: string;
  /** The seq of the message. */
  target: number;
  /** The user who caused it. */
  user: string;
}

/** The user took the room out of the archive. */
export interface EventUnarchived {
  /** When it was logged. */
  at_ms: number;
  kind: 'unarchived';
  /** The room. */
  room: string;
  /** Its position in the room's log: 1, 2, 3 … without gaps. */
  seq: number;
  /** Only in posts to the product's webhook: `sub` in that user's tokens, if it is known. */
  subject?: string;
  /** The user who caused it. */
  user: string;
}

/** The user lifted a ban. */
export interface EventUnbanned {
  /** When it was logged. */
  at_ms: number;
  kind: 'unbanned';
  /** The room. */
  room: string;
  /** Its position in the room's log: 1, 2, 3 … without gaps. */
  seq: number;
  /** Only in posts to the product's webhook: `sub` in that user's tokens, if it is known. */
  subject?: string;
  /** The user whose ban was lifted. */
  target: string;
  /** The user who caused it. */
  user: string;
}

/** The user unmuted a member. */
export interface EventUnmuted {
  /** When it was logged. */
  at_ms: number;
  kind: 'unmuted';
  /** The room. */
  room: string;
  /** Its position in the room's log: 1, 2, 3 … without gaps. */
  seq: number;
  /** Only in posts to the product's webhook: `sub` in that user's tokens, if it is known. */
  subject?: string;
  /** The member. */
  target: string;
  /** The user who caused it. */
  user: string;
}

/** The user voted in a poll, or changed or withdrew a vote. In a secret poll, `user` has no meaning. */
export interface EventVoted {
  /** The indexes of the answers that the user has chosen now; absent in a secret poll. */
  answers?: Array<number>;
  /** When it was logged. */
  at_ms: number;
  /** The votes for each answer after that. */
  counts: Array<number>;
  kind: 'voted';
  /** The room. */
  room: string;
  /** Its position in the room's log: 1, 2, 3 … without gaps. */
  seq: number;
  /** Only in posts to the product's webhook: `sub` in that user's tokens, if it is known. */
  subject?: string;
  /** The seq of the poll. */
  target: number;
  /** The user who caused it. */
  user: string;
  /** How many people have voted after that. */
  voters: number;
}

/** The user revoked a watch link. */
export interface EventWatchLinkRevoked {
  /** When it was logged. */
  at_ms: number;
  kind: 'watch_link_revoked';
  /** The id of the link. */
  link: string;
  /** The room. */
  room: string;
  /** Its position in the room's log: 1, 2, 3 … without gaps. */
  seq: number;
  /** Only in posts to the product's webhook: `sub` in that user's tokens, if it is known. */
  subject?: string;
  /** The user who caused it. */
  user: string;
}

/** A notification, and why it was sent or not. */
export interface ExplainedNotification {
  /** When its cause happened. */
  at_ms: number;
  /** How many it stands for. Those of one room or thread that are held back for the same cause, one after another, are listed as the newest of them. */
  count: number;
  /** The result of each device that it was meant for. */
  devices: Array<SessionResult>;
  /** What has become of it. */
  outcome: NotificationOutcome;
  /** Why it concerns the user. */
  reason: NotificationReason;
  /** The room, if it is about one. */
  room?: string;
  /** Seq of the event in the room. */
  seq?: number;
  /** Who caused it. */
  user: string;
}

/** The features of a room that can be turned on and off. */
export interface Features {
  /** Presence: members see whether others are online. */
  presence: boolean;
  /** Present and true if people can read and `watch` this open room without joining it. */
  preview?: boolean;
  /** Reactions to messages. */
  reactions: boolean;
  /** Receipts: members see how far others have read. */
  receipts: boolean;
  /** Threads. */
  threads: boolean;
  /** Typing notices. */
  typing: boolean;
}

/** Features to turn on or off; absent ones stay as they are. */
export interface FeaturesChange {
  /** Whether members see who is online. */
  presence?: boolean;
  /** Whether people can read and `watch` the room without joining it. Only for open rooms, and off in a new one. */
  preview?: boolean;
  /** Reactions to messages. */
  reactions?: boolean;
  /** Read receipts. */
  receipts?: boolean;
  /** Threads. */
  threads?: boolean;
  /** Typing notices. */
  typing?: boolean;
}

/** Addresses of files. They need no token, and stay the same for an hour. */
export interface FileAddresses {
  /** For each file id, a path that every node serves. Append `&size=small` or `&size=large` for a smaller picture, or `&download=1` for a download. */
  addresses: Record<string, string>;
  /** For how many milliseconds the paths are valid, at least. */
  valid_ms: number;
}

/** The response of the content filter's hook. */
export type FilterAnswer = Record<string, unknown>;

/** The request to the content filter's hook. */
export interface FilterQuestion {
  custom?: Custom;
  /** The room, if it is in one. */
  room?: string;
  /** All that others would see. */
  text: string;
  /** Who wrote it. */
  user: string;
  /** Where it would appear. */
  what: 'message' | 'room' | 'profile' | 'status';
}

/** How the first admin is appointed. */
export interface FirstAdmin {
  /** The command that an operator runs on the server to make the caller an admin. Absent if there is an admin. */
  command?: string;
}

/** Says of which joined rooms this connection gets the events. */
export interface FollowRooms {
  /** Up to 100 rooms. If absent, all rooms. */
  rooms?: Array<string>;
}

/** A thread that the caller follows. */
export interface FollowedThread {
  /** Its newest reply. */
  last: Event;
  /** How many of them mention the caller. */
  mentions: number;
  /** The message that started the thread. */
  root: Event;
  /** Unread replies that appear only in this thread. */
  unread: number;
}

/** A page of followed threads: those with unread replies first, and within both groups by the newest reply. */
export interface FollowedThreads {
  /** Where the next page starts, if there is one. */
  next: (string | null);
  /** Present and true while a shard cannot be read at all: its threads are missing. Then `stale` is true too. */
  partial?: boolean;
  /** Present and true while a shard has no majority or this node is cut off: the response may be outdated. */
  stale?: boolean;
  /** The threads. */
  threads: Array<FollowedThread>;
}

/** The original of a forwarded message. */
export interface Forwarded {
  /** When it was sent. */
  at_ms: number;
  /** The room. */
  room: string;
  /** The seq in that room. */
  seq: number;
  /** The sender. */
  user: string;
}

/** A message that was found. */
export interface FoundEvent {
  /** The message. */
  event: Event;
  /** The parts of its text that matched: pairs of start and end, in UTF-16 code units. */
  marks: Array<Array<number>>;
}

/** A page of found messages, the newest first. */
export interface FoundMessages {
  /** The messages. There may be fewer than `limit` even if there is a next page. */
  found: Array<FoundEvent>;
  /** Where the next page begins; absent on the last one. */
  next?: string;
  /** Present and true if some rooms could not be searched, or not all of their messages are indexed yet. Also if the time for the search was over: it then continues at `next`. */
  partial?: boolean;
  /** Present if `text` found nothing, and `other_forms` had the search repeated: the words that were searched. */
  searched_for?: string;
}

/** What the guests of a watch link may do beside reading. */
export interface GuestRights {
  /** Load the files of messages. */
  files: boolean;
  /** Send signals. */
  signals: boolean;
}

/** What a message carries besides its words. */
export type HasContent = 'image' | 'file' | 'link';

/** A node is well. */
export interface Health {
  status: 'alive' | 'ready';
}

/** A page of the caller's inbox, newest first. */
export interface Inbox {
  /** The entries of the page. */
  entries: Array<Entry>;
  /** For the next page; absent: this is the last one. */
  next?: string;
  /** Present and true while a shard has no majority or this node is cut off: the response may be outdated. */
  stale?: boolean;
  /** How many entries are unread, on all pages. */
  unread: number;
}

/** How many entries of the inbox are unread. */
export interface InboxUnread {
  /** The number of unread entries, which is also the app's badge. */
  unread: number;
}

/** A room with a page of its members, by user id. */
export interface InspectedRoom {
  /** The members. */
  members: Array<SharedRoomMember>;
  /** Where the next page starts, if there is one. */
  next?: string;
  /** The room. */
  room: SharedRoom;
}

/** A pending invitation. */
export interface Invitation {
  /** When it was sent. */
  at_ms: number;
  /** The user who sent the invitation. */
  by?: string;
  /** The room. */
  room: Room;
}

/** The caller's pending invitations, newest first. */
export interface Invitations {
  /** The invitations. */
  invitations: Array<Invitation>;
  /** Present and true while a shard cannot be read at all: its rooms are missing. Then `stale` is true too. */
  partial?: boolean;
  /** Present and true while a shard has no majority or this node is cut off: the response may be outdated. */
  stale?: boolean;
}

/** Which messages a room keeps. Others are removed permanently. */
export interface KeptMessages {
  /** Those that are less than this many days old; absent: of any age. */
  days?: number;
  /** This many of the newest; absent: any number. */
  messages?: number;
}

/** What a product's server did with its key. */
export type KeyDeed = 'user_set' | 'room_made' | 'room_set' | 'member_added' | 'role_set' | 'member_removed' | 'sent' | 'finished' | 'webhook_set' | 'webhook_deleted' | 'message_changed' | 'message_deleted' | 'room_deleted' | 'member_banned' | 'member_unbanned' | 'member_muted' | 'member_unmuted' | 'room_archived' | 'room_unarchived' | 'token_made' | 'token_revoked' | 'user_suspended' | 'user_restored' | 'user_deleted';

/** Something that a server key may be allowed to do. */
export type KeyScope = 'users' | 'rooms' | 'send' | 'webhook' | 'read' | 'write' | 'moderate' | 'accounts' | 'bots';

/** The language of the texts that the server adds to notifications. */
export type Language = 'en' | 'ko';

/** The last result of a device. */
export interface LastDeviceResult {
  /** When it happened. */
  at_ms: number;
  /** After a failure: the status of the push service's response, or why there was none. For people to read. */
  detail?: string;
  /** What has happened. */
  result: DeviceResult;
}

/** What an invitation link shows to somebody without an account. */
export interface LinkCard {
  /** The display name of the user who created the link. */
  host: string;
  /** The number of joined members. */
  members: number;
  /** Whether somebody with this link can sign up. */
  sign_up: boolean;
  /** The title of the room. */
  title: string;
}

/** An invitation link. */
export interface LinkInfo {
  /** The user who created it. */
  by: string;
  /** The secret code of the link: whoever has it can join. */
  code: string;
  /** When it was created. */
  created_ms: number;
  /** The id of the link. */
  link: string;
  /** Present and true while it is also a sign-up invitation. */
  sign_up?: boolean;
  /** When it expires; 9007199254740991: never. */
  until_ms: number;
  /** How many users have joined through it. */
  uses: number;
  /** How many users may join through it; null: any number. */
  uses_max: (number | null);
  watch?: GuestRights;
}

/** The invitation links of a room. */
export interface Links {
  /** The valid links, oldest first. */
  links: Array<LinkInfo>;
}

/** The state of a live message: still `writing`, `finished` by its sender, `stopped` after `ask_to_stop`, `abandoned` because its sender sent no more parts, or `failed` because its sender could not complete it. */
export type LiveState = 'writing' | 'finished' | 'stopped' | 'abandoned' | 'failed';

/** The text of a live message so far. */
export interface LiveText {
  /** Its length in UTF-8 bytes, which is the offset of the next part. */
  length: number;
  /** The state of the message. */
  live: LiveState;
  /** The whole text. */
  text: string;
}

/** What the caller's device needs of a commit. */
export interface LoggedCommit {
  /** The commit in base64. Absent if it is a restart, or has added the caller's device. */
  commit?: string;
  /** The devices that are in the group afterwards, as the committer has declared them: lists of keys by user id. */
  roster: Record<string, Array<string>>;
  /** The welcome in base64, if the commit has added the caller's device. */
  welcome?: string;
}

/** The new session. */
export interface LoggedIn {
  /** Keep it, also after a logout, and send it with the next `login`. It opens nothing, and ends with the password. */
  device_key?: string;
  /** Nodes to connect to, the best first. Empty: keep using the current address. */
  nodes: Array<string>;
  /** The session. */
  session: string;
  /** The token of the session; it is secret. */
  token: string;
  /** The user that logged in. */
  user: string;
}

/** An OpenID Connect provider. A person's first login there creates an account here, if the person has the required claims or an invitation, or if everybody is admitted. */
export interface LoginProvider {
  /** The provider's name. */
  label: string;
  /** The URL that a browser opens to log in. The browser is then redirected back to the chat page. */
  url: string;
}

/** What became of a test mail. */
export interface MailTested {
  /** Whether the SMTP server has accepted it. */
  accepted: boolean;
  /** The reply of that server, or why there is none. */
  reply: string;
}

/** A file that was uploaded to the room (`file`), or that is stored elsewhere: at `url`, or under the id `media` in the clients' media service. For an uploaded file, the node fills in the name, type and size. */
export interface Media {
  /** The size in bytes. */
  bytes?: number;
  /** The playing time. */
  duration_ms?: number;
  /** The id of a file that the sender uploaded to this room and has not sent yet. */
  file?: string;
  /** The height in pixels. */
  height?: number;
  /** The id of the file in the clients' media service. */
  media?: string;
  /** The MIME type, with or without parameters. */
  mime?: string;
  /** The name of the file for people, up to 255 characters. */
  name?: string;
  /** An http or https address. */
  url?: string;
  /** How loud a voice message is over time: up to 64 numbers from 0 to 100. */
  waveform?: Array<number>;
  /** The width in pixels. */
  width?: number;
}

/** One member. */
export interface Member {
  /** Present and true if the user is a bot. */
  bot?: boolean;
  /** Present and true if the account was deleted. */
  deleted?: boolean;
  /** The name shown to other users. */
  display_name: string;
  /** When the member's mute ends; 9007199254740991: never. Absent: the member is not muted. */
  muted_until_ms?: number;
  /** The member's nickname in an open room, if there is one. Show it in place of `display_name`. */
  nickname?: string;
  /** Whether the member is connected now. */
  online: boolean;
  /** The path of the member's picture, if there is one. */
  picture?: string;
  /** Whether the member is online, idle or offline. */
  presence: State;
  /** The member's role. */
  role: Role;
  /** Joined or invited. */
  state: MemberState;
  /** The user. */
  user: string;
}

/** Whether a user has joined a room or is invited. */
export type MemberState = 'joined' | 'invited';

/** A page of members. */
export interface Members {
  /** The members. A page of search results may be short or empty although there are more. */
  members: Array<Member>;
  /** Where the next page starts, if there is one. */
  next: (string | null);
  /** Present and true while a shard cannot be read at all: its users are shown by their ids, and a search may miss them. Then `stale` is true too. */
  partial?: boolean;
  /** Present and true while a shard has no majority or this node is cut off: the response may be outdated. */
  stale?: boolean;
}

/** A page of messages that mention the caller, newest first. */
export interface MentionList {
  /** The messages. */
  mentions: Array<Event>;
  /** Where the next page starts, if there is one. */
  next: (string | null);
  /** Present and true while a shard cannot be read at all: its messages are missing. Then `stale` is true too. */
  partial?: boolean;
  /** Present and true while a shard has no majority or this node is cut off: the response may be outdated. */
  stale?: boolean;
}

/** The users that a message mentions. */
export interface Mentions {
  /** Whether everybody in the room is mentioned. */
  room?: boolean;
  /** Users mentioned by name, up to 50. */
  users?: Array<string>;
}

/** A message. */
export interface Message {
  /** Present and true if a bot sent it. */
  bot?: boolean;
  /** The buttons below the message. */
  buttons?: Array<Button>;
  /** The sender's own id for the message. */
  cid: string;
  content?: Content;
  custom?: Custom;
  deleted?: DeleteMark;
  edited?: EditMark;
  forward?: Forwarded;
  /** Present and true if it was imported without read markers, as from Slack. It sends no notification and never counts as unread. */
  imported?: boolean;
  /** The id that it had in the program from which `madang import` has brought it. It has sent no notification. */
  imported_id?: string;
  /** Present and true if it was sent with `keep_unread`: it has marked nothing as read for its sender. */
  keep_unread?: boolean;
  live?: LiveState;
  /** The seq of the event that has ended a live message. A read marker or a receipt covers the message from there on. */
  live_end_seq?: number;
  mentions?: Mentions;
  /** When the message was pinned; absent if it is not. */
  pinned_ms?: number;
  poll?: PollResult;
  /** The number of reactions for each emoji, in the order in which the emojis were first used. */
  reactions?: Array<ReactionCount>;
  replies?: ThreadMark;
  /** The seq of the message that this one replies to. */
  reply?: number;
  sender?: NameInRoom;
  /** Present and true if it was sent with a server key. If it was sent as the system, the `user` of the event is `_server`. */
  server?: boolean;
  /** The users who may stop a live message, if its sender has named them. */
  stop_by?: Array<string>;
  /** The user who has stopped a live message. */
  stopped_by?: string;
  /** The text after all edits; empty if the message was deleted. */
  text: string;
  /** The seq of the message that started the thread, if this one belongs to a thread. */
  thread?: number;
  /** The number of this reply in its thread, from 1. */
  thread_number?: number;
  webhook?: WebhookAuthor;
}

/** A message is saved. */
export interface MessageSaved {
  dropped?: SavedMessage;
}

/** The caller's membership in a room. */
export interface My {
  /** How many of them mention the caller, by name or together with everybody. */
  mentions: number;
  /** When the caller's mute ends; 9007199254740991: never. Absent: the caller is not muted. */
  muted_until_ms?: number;
  /** The caller's nickname in an open room, if there is one. */
  nickname?: string;
  /** The caller's choice of which messages notify. Absent if that is `all`, or if the account's choice holds. */
  notify?: RoomNotify;
  /** Present and true if the caller has chosen `all` for this room. */
  notify_all?: boolean;
  /** Whether the room is at the top of the caller's list. */
  pinned: boolean;
  /** Until when the caller wants no notifications from the room; 0: notifications are on. */
  quiet_until_ms: number;
  /** Everything up to this seq is read, in threads too. */
  read_seq: number;
  /** As in the push `read`; absent: 0. */
  read_version?: number;
  /** The caller's role. */
  role: Role;
  /** How far the room itself is read; absent: as far as `read_seq`. */
  room_read_seq?: number;
  /** Joined or invited. */
  state: MemberState;
  /** The threads that the caller follows; absent: none. */
  threads?: Array<ThreadReadMark>;
  /** Unread messages from other people; 0 while the caller is only invited. */
  unread: number;
  /** How many of `unread` appear only in threads. Absent if there are none. */
  unread_in_threads?: number;
}

/** The caller's mail address. */
export interface MyMail {
  /** The address; absent if there is none. */
  address?: string;
  /** Whether it is confirmed. Only then does it get reset links. */
  confirmed: boolean;
  /** The address that replaces the confirmed one as soon as it is confirmed itself. */
  pending?: string;
}

/** The caller's own presence settings. */
export interface MyPresence {
  /** Whether others see the caller as offline. */
  invisible: boolean;
  status?: Status;
}

/** The account-wide webhook of a bot, or of the product. */
export interface MyWebhook {
  /** When it was set. */
  created_ms: number;
  refused_reply?: DroppedReply;
  /** Present and true if reports are posted. */
  reports?: boolean;
  /** The secret with which requests are signed, as in Standard Webhooks. Only `set_my_webhook` returns it. */
  secret?: string;
  /** Since when it has failed or been off. */
  since_ms?: number;
  /** Whether events reach `url`. */
  state: WebhookState;
  /** After how long unread messages are posted. Absent if they are not. */
  unread_after_ms?: number;
  /** Where events are posted to. */
  url: string;
  /** What went wrong last. */
  why?: string;
}

/** How a member of an open room is shown now. It holds for the member's earlier messages too. */
export interface NameInRoom {
  /** The nickname, or else the display name as of the member's last message. */
  name: string;
  /** Present and true if it is a nickname. */
  nickname?: boolean;
  role?: Role;
}

/** A new reset link. */
export interface NewResetLink {
  /** When it expires. */
  expires_ms: number;
  /** The secret code, which only this response shows. The chat page opens it at `/#reset/` followed by the code. */
  link: string;
}

/** A new webhook. Its secrets are shown only now. */
export interface NewWebhook {
  /** The secret with which requests to `address` are signed, as in Standard Webhooks. */
  secret?: string;
  /** The URL to which programs post messages. Anybody who knows it can post. */
  url: string;
  /** The id of the webhook. */
  webhook: string;
}

/** The nodes to connect to. */
export interface Nodes {
  /** Limits for clients. */
  limits: ClientLimits;
  /** Addresses of nodes, the best first. Empty: keep using the current address. */
  nodes: Array<string>;
}

/** A notification for an open page. */
export interface Notification {
  /** When it happened. */
  at_ms: number;
  /** How many entries of the inbox are unread. */
  badge: number;
  change?: ChangeOfAccount;
  /** Only in `notification_changed`: the notification has ended, and has no text. */
  closed?: boolean;
  /** For a login: the device's name; empty if none was given. */
  device?: string;
  /** The same for each repeat. */
  id: string;
  /** Why it concerns the user. */
  reason: NotificationReason;
  /** The room; absent for contact requests, reports, logins and changes of the account. */
  room?: string;
  /** Seq of the event in the room. */
  seq?: number;
  /** For a login: its session, which `revoke` ends. */
  session?: string;
  /** Identifies the room, thread, message or person that it is about. A newer one with the same tag replaces the older one. */
  tag: string;
  /** The rest, as the user's settings allow. */
  text: string;
  /** The seq of the thread's root, or of the message that received a reaction. */
  thread?: number;
  /** The first line. */
  title: string;
  /** Who caused it. */
  user: string;
}

/** What has become of a notification. The manual's page on push notifications explains each value. */
export type NotificationOutcome = 'sent' | 'not_delivered' | 'retrying' | 'given_up' | 'sending' | 'looking' | 'delayed' | 'merged' | 'read_before' | 'no_device' | 'paused' | 'quiet_hours' | 'room_silenced' | 'room_setting' | 'account_setting' | 'blocked' | 'inbox_only';

/** What the push webhook receives. */
export interface NotificationPost {
  data: NotificationPostData;
  type: 'notification';
}

/** A notification for one device. */
export interface NotificationPostData {
  /** The device, as given to `subscribe`. */
  address: string;
  /** When it happened. */
  at_ms: number;
  /** How many entries of the inbox are unread. */
  badge: number;
  /** The rest, as the user's settings allow. */
  body: string;
  /** Only for a device that `closes`: show nothing, and close the one with this tag. */
  closed?: boolean;
  /** The same for each repeat. */
  id: string;
  language: Language;
  reason: NotificationReason;
  /** The room. */
  room?: string;
  /** The message. */
  seq?: number;
  /** It replaces the notification with this tag, and should make no sound. */
  silent?: boolean;
  /** It replaces an earlier notification with this tag. */
  tag: string;
  /** The thread of the message. */
  thread?: number;
  /** The first line. */
  title: string;
  /** The user who is notified. */
  to: string;
  /** Where the chat page shows it. */
  url: string;
}

/** Why something concerns the user. */
export type NotificationReason = 'message' | 'reaction' | 'thread' | 'everybody' | 'reply' | 'mention' | 'direct' | 'invitation' | 'contact_request' | 'report' | 'login' | 'account';

/** A user's devices and settings, and what has become of the user's last notifications. */
export interface NotificationReport {
  /** The devices that are logged in, oldest first. */
  devices: Array<NotifiedDevice>;
  /** The last 20 notifications, newest first. */
  notifications: Array<ExplainedNotification>;
  /** Which messages notify in the rooms that have no choice of their own. */
  notify: AccountNotify;
  /** Until when notifications are paused, if they are. */
  paused_until_ms?: number;
  quiet_hours?: QuietTimes;
  /** Since when `notifications` is complete. Absent if the record is unavailable, because the node that keeps it does not respond or runs an older release. */
  recorded_since_ms?: number;
  /** The rooms that have a choice of their own, or are silenced. */
  rooms: Array<RoomNotifyChoice>;
}

/** The caller's settings for notifications. */
export interface NotificationSettings {
  device?: DeviceType;
  /** Present and true if the account is less than a week old. A client may then replace `default` with a choice of its own. */
  new_account?: boolean;
  /** Which messages notify in the rooms that have no choice of their own. */
  notify: AccountNotify;
  /** Until when notifications are paused, if they are. */
  paused_until_ms?: number;
  quiet_hours?: QuietTimes;
  /** What a notification shows. */
  show: Shows;
  /** The public key with which browsers subscribe to Web Push. Absent if this cluster has no Web Push. */
  web_push_key?: string;
}

/** A device that is logged in, and how it is notified. */
export interface NotifiedDevice {
  /** Its name; empty if none was given. */
  device: string;
  last?: LastDeviceResult;
  /** Its session. */
  session: string;
  type?: DeviceType;
}

/** A command of a bot in a room. */
export interface OfferedCommand {
  /** The bot. */
  bot: string;
  /** What it does. */
  description: string;
  /** The name after the slash. */
  name: string;
  /** Its arguments. */
  usage?: string;
}

/** A command of the calling bot. */
export interface OwnCommand {
  /** What the command does: one line of up to 100 characters. */
  description: string;
  /** The name after the slash: 1 to 32 characters of `a-z 0-9 _ -`, or letters of other scripts. */
  name: string;
  /** Its arguments, such as `<city>`: one line of up to 100 characters. */
  usage?: string;
}

/** The commands of the calling bot. */
export interface OwnCommands {
  /** The bot's commands, up to 50. */
  commands: Array<OwnCommand>;
}

/** The device of the caller's session. */
export interface OwnSecretDevice {
  /** The highest `batch` that it has published. */
  batch: number;
  /** Its signature key, 32 bytes in base64. Absent: this session is no device. */
  key?: string;
  /** How many of its key packages are left, without the last resort. */
  packages: number;
  /** When the account's person key was last reset; 0: never. Absent if the account has had no device. */
  person_since_ms?: number;
}

/** A page of a room's log, oldest first. */
export interface Page {
  /** Present and true if the page is from a gateway's cache, as the request has permitted. */
  cached?: boolean;
  /** The events. */
  events: Array<Event>;
  /** With `skip_members`, but not with `around`: the page stands for the log from this seq on. Give it as `before` for the next older page. */
  from_seq?: number;
  /** Whether there are more events in the requested direction (for `around`: older ones). */
  more: boolean;
  /** Present and true while a shard has no majority or this node is cut off: the response may be outdated. */
  stale?: boolean;
  /** With `from_seq`: the page stands for the log through this seq. Give it as `after` for the next newer page. */
  through_seq?: number;
}

/** How the chat page shows messages on a desktop, unless a person has chosen otherwise: in `bubbles`, or `flat` in one column. */
export type PageLayout = 'bubbles' | 'flat';

/** Why a password is easy to guess. */
export type PasswordWeakness = 'short' | 'common' | 'name';

/** A page of search results. */
export interface People {
  /** Where the next page starts, if there is one. */
  next?: string;
  /** Present and true while a shard cannot be read at all: its users are missing. Then `stale` is true too. */
  partial?: boolean;
  /** Present and true while a shard has no majority or this node is cut off: the response may be outdated. */
  stale?: boolean;
  /** The users found. */
  users: Array<Person>;
}

/** Something that the product can allow the users of a closed server. */
export type Permission = 'find_people' | 'find_rooms' | 'create_rooms' | 'rename' | 'leave_rooms' | 'create_bots' | 'delete_account' | 'set_picture' | 'set_status' | 'edit_messages' | 'delete_messages' | 'upload_files';

/** A user found by a search. */
export interface Person {
  /** Present and true if the user is a bot. */
  bot?: boolean;
  /** The name shown to other users. */
  display_name: string;
  /** The path of the user's picture, if there is one. */
  picture?: string;
  /** The user. */
  user: string;
}

/** One pinned message. */
export interface PinnedMessage {
  /** When it was pinned. */
  at_ms: number;
  /** The message. */
  event: Event;
  /** The user who pinned it. */
  user: string;
}

/** A page of pinned messages, the newest pin first. */
export interface Pins {
  /** Where the next page starts, if there is one. */
  next: (string | null);
  /** The pins. */
  pins: Array<PinnedMessage>;
}

/** The answers and options of a poll. Its question is the text of the message. */
export interface PollContent {
  /** 2 to 20 different answers, each one line of up to 100 characters. */
  answers: Array<string>;
  /** For how long it accepts votes, up to a year. If absent, until somebody ends it. */
  for_ms?: number;
  /** Whether a voter may choose several answers. */
  multiple?: boolean;
  /** Whether it is hidden who has voted, and for what. */
  secret?: boolean;
}

/** The current result of a poll. */
export interface PollResult {
  /** The votes for each answer. */
  counts: Array<number>;
  /** When somebody ended it. */
  ended_ms?: number;
  /** When it ends automatically. No event is logged at that time. */
  ends_ms?: number;
  /** The indexes of the answers that the caller has chosen. Only in `history`, `thread` and `pins`, not in pushes. */
  mine?: Array<number>;
  /** How many people have voted. */
  voters: number;
}

/** One user's vote. */
export interface PollVote {
  /** The indexes of the chosen answers. */
  answers: Array<number>;
  /** The voter. */
  user: string;
}

/** A page of the votes in a poll, by user. Of a secret poll it has only the caller's own. */
export interface PollVotes {
  /** Where the next page starts, if there is one. */
  next: (string | null);
  /** The votes. */
  votes: Array<PollVote>;
}

/** The answer to a poll. */
export interface Polled {
  /** The cursor of the next poll. */
  cursor: string;
  /** What was pushed. */
  pushes: Array<Push>;
  resume?: Resume;
}

/** The same as a form, which may also be `multipart/form-data`. */
export type PostedForm = Record<string, unknown>;

/** What a program posts into a room. */
export type PostedMessage = Record<string, unknown>;

/** A user's presence as others see it. */
export interface Presence {
  /** When the user was last active; absent while the user is online, and if it is unknown. */
  last_active_ms?: number;
  /** Whether the user is online. */
  state: State;
  status?: Status;
  /** The user. */
  user: string;
}

/** The presence of users, in the order of the request. */
export interface Presences {
  /** Present and true while a shard cannot be read at all: its users are shown as offline. Then `stale` is true too. */
  partial?: boolean;
  /** Present and true while a shard has no majority or this node is cut off: the response may be outdated. */
  stale?: boolean;
  /** The users. */
  users: Array<Presence>;
}

/** The room that an invitation link leads to. */
export interface Preview {
  /** Whether the caller has already joined. */
  joined: boolean;
  /** Its kind. */
  kind: RoomKind;
  /** The number of joined members. */
  members: number;
  /** Its picture, empty if it has none. */
  picture: string;
  /** The path of the picture on every node, if it was uploaded. It needs no token. */
  picture_path?: string;
  /** The room. */
  room: string;
  /** Present and true if it is a secret room, which is encrypted end to end. */
  secret?: boolean;
  /** Its title. */
  title: string;
  /** Its topic. */
  topic: string;
}

/** The caller's privacy settings. */
export interface Privacy {
  /** Whether searches of all users find the caller. `members` of a shared room always does. */
  findable: boolean;
  /** Whether read receipts are hidden from other users. If so, only the caller's own devices learn what is read from then on, and `mark_read` does not move `received_seq`. */
  private_reading: boolean;
}

/** The HTTP form, `application/problem+json` (RFC 9457). */
export interface Problem {
  /** The error's code in the error table. */
  code: number;
  /** Details for people. */
  detail: string;
  /** The field of the request that is wrong. */
  field?: string;
  /** With `wrong_offset`: the bytes that the live message has. Send again from there. */
  length?: number;
  /** The limit that is reached. */
  limit?: number;
  /** What the staff, or the operator's content hook, gave as the reason. */
  note?: string;
  /** The cause, if the error has several. `CommandError` lists them. */
  reason?: string;
  /** How long to wait before trying again, if waiting helps. */
  retry_after_ms?: number;
  /** The HTTP status. */
  status: number;
  /** Whether the same request may succeed later. */
  temporary: boolean;
  /** The error's name in the error table. */
  title: string;
  /** `urn:madang:error:` and the name. */
  type: string;
  /** The user whom it is about. */
  user?: string;
}

/** The public profile of a user. */
export interface Profile {
  /** Present and true if the user is a bot. */
  bot?: boolean;
  /** When the account was created. */
  created_ms: number;
  custom?: Custom;
  /** Present and true if the account was deleted. The display name is then "Deleted user", which a living user may have too. */
  deleted?: boolean;
  /** The name shown to other users. */
  display_name: string;
  /** Only in the responses to `me` and `server_user`, on a closed server: what the user may do. */
  may?: Array<Permission>;
  /** Only in the response to `me`: present and true if `delete_account` takes `messages`. */
  may_erase?: boolean;
  /** Beside `may`: which of `delete_account`, `set_picture`, `set_status`, `edit_messages`, `delete_messages` and `upload_files` the user lacks. */
  may_not?: Array<Permission>;
  /** Only in the response to `me`: present and true if an admin or the operator has handed the password out. Have the user choose another. */
  must_change_password?: boolean;
  /** The user who owns the bot. */
  owner?: string;
  /** The path of the user's picture, if there is one. It needs no token. */
  picture?: string;
  /** Only in `me`, and in `profile` for a server key with the scope `accounts`: `sub` in the user's tokens. */
  subject?: string;
  /** The login name. */
  user: string;
  /** Only in the response to `me`: present and true if the account has no password, because its user logs in by single sign-on. */
  without_password?: boolean;
}

/** A push. As JSON it is an object without `id` whose only key is the name of the push. */
export type Push = (PushEvent | PushRoomAdded | PushRoomRemoved | PushRead | PushMyRoom | PushMyNotifications | PushSections | PushInbox | PushNotification | PushNotificationChanged | PushReceipt | PushContact | PushBlock | PushSaved | PushProfileChanged | PushPresence | PushMyPresence | PushTyping | PushPart | PushShed | PushHead | PushSkip | PushCrowd | PushUnwatched | PushSize | PushCursor | PushDrain);

/** The user blocked or unblocked somebody on another device. */
export interface PushBlock {
  block: PushBlockData;
}

/** The user blocked or unblocked somebody on another device. */
export interface PushBlockData {
  /** Whether the other user is blocked now. */
  blocked: boolean;
  /** The other user. */
  user: string;
}

/** The state of a contact changed. */
export interface PushContact {
  contact: PushContactData;
}

/** The state of a contact changed. */
export interface PushContactData {
  /** Time of the change. */
  at_ms: number;
  /** The new state. */
  state: ContactState;
  /** The other user. */
  user: string;
}

/** The crowd of a watched room, at most twice a second. */
export interface PushCrowd {
  crowd: PushCrowdData;
}

/** The crowd of a watched room, at most twice a second. */
export interface PushCrowdData {
  /** The room. */
  room: string;
  /** The taps of each kind since the last push, the user's own included. Absent if there are none. */
  signals?: Record<string, number>;
  /** How many connections watch it, on all nodes. */
  watchers: number;
}

/** A cursor that covers all earlier pushes. The next connection resumes from there if this one breaks. */
export interface PushCursor {
  /** A cursor that covers all earlier pushes. The next connection resumes from there if this one breaks. */
  cursor: string;
}

/** The node is about to stop: the client should connect elsewhere. */
export interface PushDrain {
  drain: PushDrainData;
}

/** The node is about to stop: the client should connect elsewhere. */
export interface PushDrainData {
  /** The nodes to connect to, the best first; empty: this one. */
  nodes: Array<string>;
  /** How long the client waits before it connects again. */
  reconnect_after_ms: number;
}

/** An event was logged in a room that the user has joined, or that the connection watches. Events of a room come in order of `seq`. */
export interface PushEvent {
  /** An event was logged in a room that the user has joined, or that the connection watches. Events of a room come in order of `seq`. */
  event: Event;
}

/** The length of a room's log. Clients read the events that were not pushed from `history`. */
export interface PushHead {
  head: PushHeadData;
}

/** The length of a room's log. Clients read the events that were not pushed from `history`. */
export interface PushHeadData {
  /** The seq of the newest event. */
  last_seq: number;
  /** The room. */
  room: string;
}

/** The user's inbox changed. */
export interface PushInbox {
  inbox: PushInboxData;
}

/** The user's inbox changed. */
export interface PushInboxData {
  /** The tags of entries that were read on any device, or removed. Their notifications can be closed. */
  read: Array<string>;
  /** How many entries are unread, also for the badge. */
  unread: number;
}

/** The user changed which messages notify the account, on any device. */
export interface PushMyNotifications {
  my_notifications: PushMyNotificationsData;
}

/** The user changed which messages notify the account, on any device. */
export interface PushMyNotificationsData {
  /** The new choice. */
  notify: AccountNotify;
}

/** The user changed their own presence settings, on any device. */
export interface PushMyPresence {
  /** The user changed their own presence settings, on any device. */
  my_presence: MyPresence;
}

/** The user changed their own settings for a room on another device. */
export interface PushMyRoom {
  my_room: PushMyRoomData;
}

/** The user changed their own settings for a room on another device. */
export interface PushMyRoomData {
  /** The user's choice for this room. Absent if that is `all`, or if there is none. */
  notify?: RoomNotify;
  /** Present and true if the user has chosen `all` for this room. */
  notify_all?: boolean;
  /** Whether the room is at the top of the user's list. */
  pinned: boolean;
  /** Until when the user wants no notifications from the room; 0: notifications are on. */
  quiet_until_ms: number;
  /** The room. */
  room: string;
}

/** A notification for the user. A client that shows it calls `notification_shown`. */
export interface PushNotification {
  /** A notification for the user. A client that shows it calls `notification_shown`. */
  notification: Notification;
}

/** The notification with this tag is updated silently, or is `closed`. A client that has applied the change, or does not show the notification, calls `notification_shown`. */
export interface PushNotificationChanged {
  /** The notification with this tag is updated silently, or is `closed`. A client that has applied the change, or does not show the notification, calls `notification_shown`. */
  notification_changed: Notification;
}

/** New text of a live message. It may be lost: after a gap, call `live_text`. */
export interface PushPart {
  part: PushPartData;
}

/** New text of a live message. It may be lost: after a gap, call `live_text`. */
export interface PushPartData {
  /** The length of the whole text before this part, in UTF-8 bytes. */
  offset: number;
  /** The room. */
  room: string;
  /** The seq of the message. */
  seq: number;
  /** The part. */
  text: string;
}

/** The presence of a contact, or of a member of one of the user's rooms, changed. */
export interface PushPresence {
  /** The presence of a contact, or of a member of one of the user's rooms, changed. */
  presence: Presence;
}

/** The name, picture or custom data of a user has changed. A client that shows them reads `profile` again. */
export interface PushProfileChanged {
  profile_changed: PushProfileChangedData;
}

/** The name, picture or custom data of a user has changed. A client that shows them reads `profile` again. */
export interface PushProfileChangedData {
  /** The user. */
  user: string;
}

/** A read marker of the user moved, on any device, or the user has begun to follow a thread. */
export interface PushRead {
  read: PushReadData;
}

/** A read marker of the user moved, on any device, or the user has begun to follow a thread. */
export interface PushReadData {
  /** The counts include the room's events up to this seq. If absent, they include the events received so far. */
  last_seq?: number;
  /** How many of them mention the user. */
  mentions: number;
  /** Everything up to this seq is read, in threads too. */
  read_seq: number;
  /** Of two states with the same `last_seq`, the one with the greater version is newer. Absent if 0. */
  read_version?: number;
  /** The room. */
  room: string;
  /** How far the room itself is read; absent: as far as `read_seq`. */
  room_read_seq?: number;
  /** The threads that the user follows; absent: none. */
  threads?: Array<ThreadReadMark>;
  /** Unread messages from other people. */
  unread: number;
  /** How many of `unread` appear only in threads. Absent if there are none. */
  unread_in_threads?: number;
}

/** A member of a room has read or received more messages, as far as others may see it. */
export interface PushReceipt {
  receipt: PushReceiptData;
}

/** A member of a room has read or received more messages, as far as others may see it. */
export interface PushReceiptData {
  /** Everything up to this seq is read. */
  read_seq: number;
  /** Everything up to this seq has reached a device. */
  received_seq: number;
  /** The room. */
  room: string;
  /** The member. */
  user: string;
}

/** The user was invited to a room, or joined one on another device. */
export interface PushRoomAdded {
  /** The user was invited to a room, or joined one on another device. */
  room_added: Room;
}

/** The user left a room, declined an invitation or was removed. */
export interface PushRoomRemoved {
  room_removed: PushRoomRemovedData;
}

/** The user left a room, declined an invitation or was removed. */
export interface PushRoomRemovedData {
  /** The room. */
  room: string;
}

/** The user saved a message or took it out of the saved ones, on any device. */
export interface PushSaved {
  saved: PushSavedData;
}

/** The user saved a message or took it out of the saved ones, on any device. */
export interface PushSavedData {
  /** The message's room. */
  room: string;
  /** Whether it is saved now. */
  saved: boolean;
  /** Its seq. */
  seq: number;
}

/** The user's sections changed, on any device. Of two values the one with the greater version is newer. */
export interface PushSections {
  /** The user's sections changed, on any device. Of two values the one with the greater version is newer. */
  sections: Sections;
}

/** Load shedding in a room changed: the room is so expensive for the node that listeners get fewer pushes for a while, or they get all of them again. */
export interface PushShed {
  shed: PushShedData;
}

/** Load shedding in a room changed: the room is so expensive for the node that listeners get fewer pushes for a while, or they get all of them again. */
export interface PushShedData {
  /** The highest step in force; `none`: everything is pushed. */
  level: string;
  /** The room. */
  room: string;
  /** All steps in force, in the order in which they are taken. */
  shed: Array<string>;
  /** Clients spread the reads that replace missing pushes over this time. */
  spread_ms: number;
}

/** The number of members of a room, sent shortly after it changed. */
export interface PushSize {
  size: PushSizeData;
}

/** The number of members of a room, sent shortly after it changed. */
export interface PushSizeData {
  /** How many users have joined. */
  members: number;
  /** The room. */
  room: string;
}

/** A watched room has events that watchers do not get. A client that has the room up to `after` or further now has it through `through`. */
export interface PushSkip {
  skip: PushSkipData;
}

/** A watched room has events that watchers do not get. A client that has the room up to `after` or further now has it through `through`. */
export interface PushSkipData {
  /** The seq before the first of them. */
  after: number;
  /** The room. */
  room: string;
  /** The seq of the last one. */
  through: number;
}

/** Somebody is typing in a room, or has stopped. A notice expires by itself after a while. */
export interface PushTyping {
  typing: PushTypingData;
}

/** Somebody is typing in a room, or has stopped. A notice expires by itself after a while. */
export interface PushTypingData {
  /** Whether the user is typing. */
  on: boolean;
  /** The room. */
  room: string;
  /** The user who types. */
  user: string;
}

/** The server has ended a watch. */
export interface PushUnwatched {
  unwatched: PushUnwatchedData;
}

/** The server has ended a watch. */
export interface PushUnwatchedData {
  /** Why. */
  reason: UnwatchReason;
  /** The room. */
  room: string;
}

/** New quiet hours. `{}` removes them. */
export interface QuietHoursAsked {
  /** When they begin, such as `22:00`. */
  from?: string;
  /** The IANA name of the time zone, such as `Asia/Seoul`. */
  time_zone?: string;
  /** When they end, such as `07:00`. */
  to?: string;
}

/** Hours of each day in which no notifications are sent. They may span midnight. A time that occurs twice when summer time ends refers to its first occurrence. */
export interface QuietTimes {
  /** When it begins, such as `22:00`. */
  from: string;
  /** The IANA name of the time zone, such as `Asia/Seoul`. */
  time_zone: string;
  /** When it ends, such as `07:00`. */
  to: string;
}

/** A copy of a message, made when it was reported. */
export interface QuotedMessage {
  /** When the message was sent. */
  at_ms: number;
  /** The seq in the room's log. */
  seq: number;
  /** The text, cut off after 2,000 bytes. In a secret room it is empty, or the `words` of the report. */
  text: string;
  /** The sender. */
  user: string;
}

/** One user's reaction. */
export interface Reaction {
  /** When the user reacted. */
  at_ms: number;
  /** The emoji. */
  emoji: string;
  /** The user. */
  user: string;
}

/** How many users react to a message with one emoji. */
export interface ReactionCount {
  /** The number of users. */
  count: number;
  /** The emoji. */
  emoji: string;
  /** Whether the caller is one of them. Only in `history`, `thread` and `pins`, not in pushes. */
  mine?: boolean;
}

/** A page of a message's reactions. */
export interface Reactions {
  /** Where the next page starts, if there is one. */
  next: (string | null);
  /** The reactions, ordered by emoji, then user. */
  reactions: Array<Reaction>;
}

/** The caller's read markers in a room, and what is unread. */
export interface ReadMark {
  /** The counts include the room's events up to this seq. If absent, they include the events received so far. */
  last_seq?: number;
  /** How many of them mention the user, by name or together with everybody. */
  mentions: number;
  /** Everything up to this seq is read, in threads too. */
  read_seq: number;
  /** Of two states with the same `last_seq`, the one with the greater version is newer. Absent if 0. */
  read_version?: number;
  /** How far the room itself is read; absent: as far as `read_seq`. */
  room_read_seq?: number;
  /** The threads that the user follows; absent: none. */
  threads?: Array<ThreadReadMark>;
  /** Unread messages from other people. */
  unread: number;
  /** How many of `unread` appear only in threads. Absent if there are none. */
  unread_in_threads?: number;
}

/** How much of a room is read. */
export type ReadScope = 'all' | 'room';

/** How far a member has received and read the messages of a room. */
export interface Receipt {
  /** Everything up to this seq is read. */
  read_seq: number;
  /** Everything up to this seq has reached a device. */
  received_seq: number;
  /** The room's newest seq when the member had joined. For messages up to it, the member is neither a reader nor missing. Absent while the member's shard is unavailable. */
  since?: number;
  /** The member. */
  user: string;
}

/** The receipts of a room's members. */
export interface Receipts {
  /** One receipt for each joined member. */
  receipts: Array<Receipt>;
}

/** How far messages of a room have reached one of the caller's devices. */
export interface ReceivedMark {
  /** Everything up to this seq has reached a device. */
  received_seq: number;
}

/** New recovery codes. */
export interface RecoveryCodes {
  /** Each works once in place of a code of the app. They are shown only in this response. */
  recovery_codes: Array<string>;
}

/** Replaces the token of a connection. Only tokens that expire need it: those of another issuer. */
export interface RenewToken {
  /** A newer token of the same user and device. */
  token: string;
}

/** A generated password. */
export interface RenewedPassword {
  /** The password. It is shown only in this response. */
  password: string;
}

/** A report. */
export interface Report {
  /** When it was made. */
  at_ms: number;
  /** The user who made the report. */
  by: string;
  /** The reported message and those around it. Empty from 30 days after the report was closed (`safety.reported_files_ms`). */
  context: Array<QuotedMessage>;
  /** The reporter's explanation. */
  note: string;
  /** The reason. */
  reason: ReportReason;
  /** Its id. */
  report: string;
  /** The room of the message, if a message was reported. */
  room?: string;
  /** Only in `reports`: that room's title. Absent if it has none, is direct or deleted, or its shard is unavailable. */
  room_title?: string;
  /** The seq of the message, if a message was reported. */
  seq?: number;
  /** The state of the report. */
  state: ReportState;
  /** The newest changes of its state, oldest first. */
  steps: Array<ReportStep>;
  /** Present and true if the text of the reported message comes from the reporter, who may have invented it. */
  unverified?: boolean;
  /** The reported user, or the sender of the reported message. */
  user: string;
}

/** What `reports` asks for. */
export interface ReportPost {
  data: ReportPostData;
  type: 'report.created';
}

/** A new report. */
export interface ReportPostData {
  report: Report;
  room_custom?: Custom;
  /** Only for the product's webhook: the room's `key`. */
  room_key?: string;
  /** The subjects of the report's `by` and `user`, by user id. */
  subjects: Record<string, string>;
  /** The id of the webhook. */
  webhook: string;
}

/** The reason of a report. */
export type ReportReason = 'spam' | 'harassment' | 'hate' | 'violence' | 'sexual' | 'other';

/** The state of a report. */
export type ReportState = 'open' | 'taken' | 'resolved' | 'dismissed';

/** A change of a report's state. */
export interface ReportStep {
  /** When it was made. */
  at_ms: number;
  /** The member of the staff who made it. */
  by: string;
  /** The note of the staff member. */
  note: string;
  /** The new state. */
  state: ReportState;
}

/** The report was added to the queue. */
export interface Reported {
  /** Its id. */
  report: string;
}

/** A page of the report queue, oldest first. */
export interface Reports {
  /** Where the next page starts, if there is one. */
  next?: string;
  /** The reports. */
  reports: Array<Report>;
}

/** Whether the session could resume from the cursor. */
export type Resume = 'ok' | 'limited' | 'reset';

/** Which messages a room keeps from now on. A field that is absent or 0 uses the operator's limit for all rooms. */
export interface RetentionChange {
  /** Those that are less than this many days old. */
  days?: number;
  /** This many of the newest. */
  messages?: number;
}

/** The minimum role for each right that the room can configure. */
export interface Rights {
  /** To delete other people's messages. */
  delete_others: Role;
  /** To change title, topic and picture. */
  describe: Role;
  /** To invite users, by name or by link. */
  invite: Role;
  /** To mention everybody in a message. */
  mention_room: Role;
  /** To pin messages. */
  pin: Role;
  /** To send messages. */
  send: Role;
}

/** New minimum roles. Absent rights stay as they are. */
export interface RightsChange {
  delete_others?: Role;
  describe?: Role;
  invite?: Role;
  mention_room?: Role;
  pin?: Role;
  send?: Role;
}

/** The role of a member. */
export type Role = 'owner' | 'admin' | 'moderator' | 'member';

/** A room as one user sees it. */
export interface Room {
  /** Whether the room is archived: it can be read but not changed. */
  archived: boolean;
  /** When it was created. */
  created_ms: number;
  custom?: Custom;
  /** For members and invited users of a group without a title: the names of up to three other members, ordered by user id, as in `Ara, Jun, Minji +2`. Read the room again when its members change. */
  default_title?: string;
  /** The features that are turned on. */
  features: Features;
  /** Present and true while only moderators and above take part. */
  frozen?: boolean;
  /** The key by which the product identifies the room, if it has set one. */
  key?: string;
  /** Its kind. */
  kind: RoomKind;
  last: (Event | null);
  last_in_room?: Event;
  /** The seq of the newest event. */
  last_seq: number;
  /** The number of joined members. */
  members: number;
  my: (My | null);
  /** The retention limits that the room itself has set, if any. */
  own_retention?: KeptMessages;
  peer?: Profile;
  /** Its picture, empty if it has none. */
  picture: string;
  /** The path of the picture on every node, if it was uploaded. It needs no token. */
  picture_path?: string;
  /** The maximum number of members, including invited users. */
  places_max: number;
  /** The effective retention limits, from the room's and the operator's settings. Absent if all messages are kept. */
  retention?: KeptMessages;
  /** The minimum role for each right that the room can configure. */
  rights: Rights;
  /** Its id. */
  room: string;
  /** Present and true if it is a secret room, which is encrypted end to end. */
  secret?: boolean;
  /** The kinds of signals that may be sent to this open room; absent: none. */
  signals?: Array<string>;
  /** Seconds between two messages of one member; 0: no slow mode. */
  slow_mode_s: number;
  /** Present and true while a shard has no majority or this node is cut off: the response may be outdated. */
  stale?: boolean;
  /** Its title, empty if it has none. */
  title: string;
  /** Its topic, empty if it has none. */
  topic: string;
}

/** The commands of a room's bots. */
export interface RoomCommands {
  /** The commands, bot by bot. */
  commands: Array<OfferedCommand>;
  /** Present and true if the list may be incomplete, because it does not fit into the response or a shard cannot be read. */
  more?: boolean;
}

/** An action on a room or its members. */
export type RoomDeed = 'kicked' | 'role' | 'banned' | 'unbanned' | 'muted' | 'unmuted' | 'archived' | 'unarchived' | 'deleted' | 'message_deleted' | 'configured' | 'link_revoked' | 'webhook_added' | 'webhook_removed' | 'default_set' | 'default_unset' | 'sign_up_link_made';

/** What a room's webhook posts. */
export interface RoomEventsPost {
  data: RoomEventsPostData;
  type: 'room.events';
}

/** Events of a room. */
export interface RoomEventsPostData {
  /** In order, without gaps. */
  events: Array<Event>;
  /** The room. */
  room: string;
  room_custom?: Custom;
  /** Only for the product's webhook: the room's `key`. */
  room_key?: string;
  /** The id of the webhook. */
  webhook: string;
}

/** The kind of a room. */
export type RoomKind = 'direct' | 'group' | 'open';

/** A webhook to which a room's events are posted. */
export interface RoomListener {
  /** Who created it, or resumed it last. */
  by: string;
  /** Its name. */
  name: string;
}

/** The programs to which a room's events are posted. */
export interface RoomListeners {
  /** Their webhooks, oldest first. */
  listeners: Array<RoomListener>;
}

/** Which messages of a room notify a user: `all`, `mentions` (also replies, and threads that the user takes part in) or `nothing`. It holds in a room of any size. */
export type RoomNotify = 'all' | 'mentions' | 'nothing';

/** What a user has chosen for the notifications of one room. */
export interface RoomNotifyChoice {
  notify?: RoomNotify;
  /** Until when it is silenced, if it is. */
  quiet_until_ms?: number;
  /** The room. */
  room: string;
}

/** One room. */
export interface RoomReport {
  /** Deliveries per second on all nodes together if nothing were shed. A delivery is one event for one listener. */
  deliveries_per_s: number;
  /** Requests for pages of history, per second. */
  fetches_per_s: number;
  /** How long the room has been hot; `null`: it is not hot. */
  hot_for_ms?: number;
  /** Requests to join, per second. */
  joins_per_s: number;
  kind?: RoomKind;
  /** The node that leads the room's shard; `null`: there is no leader at the moment. */
  leader?: number;
  /** How many members have joined; `null`: unknown at the moment. */
  members?: number;
  /** The room's id. */
  room: string;
  /** Requests to send or change messages, per second. This and the next two figures also count refused requests. */
  sends_per_s: number;
  /** The highest level of load shedding that any node applies to the room; `null`: nothing is shed. */
  shed?: string;
}

/** A named group of rooms in a user's list. */
export interface RoomSection {
  /** Whether it is shown closed. */
  folded: boolean;
  /** Chosen by the client: 1 to 64 ASCII letters, digits, `-` and `_`. */
  id: string;
  /** Its name, 1 to 64 characters. */
  name: string;
  /** Its rooms. Those that the user has left stay here until a client removes them. */
  rooms: Array<string>;
}

/** What `unread_after_ms` asks for. */
export interface RoomUnreadPost {
  data: RoomUnreadPostData;
  type: 'room.unread';
}

/** Unread messages. */
export interface RoomUnreadPostData {
  /** The messages that `users` name, oldest first. */
  messages: Array<Event>;
  /** The room. */
  room: string;
  room_custom?: Custom;
  /** Only for the product's webhook: the room's `key`. */
  room_key?: string;
  /** Who has not read. */
  users: Array<UnreadUser>;
  /** The id of the webhook. */
  webhook: string;
}

/** A page of rooms. */
export interface Rooms {
  /** Where the next page starts, if there is one. */
  next: (string | null);
  /** Present and true while a shard cannot be read at all: its rooms are missing. Then `stale` is true too. */
  partial?: boolean;
  /** The rooms. */
  rooms: Array<Room>;
  /** Present and true while a shard has no majority or this node is cut off: the response may be outdated. */
  stale?: boolean;
}

/** The busiest rooms of the cluster. */
export interface RoomsReport {
  /** Hot rooms first, then by how close they are to the limits. */
  rooms: Array<RoomReport>;
  /** Nodes that did not answer in time. Their requests are missing in the figures. */
  silent: Array<number>;
}

/** What a page of saved messages has. */
export type SavedContent = 'messages' | 'references';

/** An entry of the saved messages. */
export interface SavedMessage {
  /** When it was saved. */
  at_ms: number;
  message?: Event;
  /** The message's room. */
  room: string;
  /** Its seq. */
  seq: number;
}

/** A page of saved messages, the last saved first. */
export interface SavedMessages {
  /** Where the next page starts, if there is one. */
  next: (string | null);
  /** Present and true while a shard cannot be read at all: its messages are missing. Then `stale` is true too. */
  partial?: boolean;
  /** The entries. */
  saved: Array<SavedMessage>;
  /** Present and true while a shard has no majority or this node is cut off: the response may be outdated. */
  stale?: boolean;
}

/** A scope of a bot token. `read` reads rooms, messages, files and profiles. `send` sends messages and files. `rooms` creates, joins, leaves and moderates rooms. */
export type Scope = 'read' | 'send' | 'rooms';

/** The caller's second factor. */
export interface SecondFactor {
  /** Whether the account can have one. False if it has no password. */
  available: boolean;
  /** Whether a login needs a code. */
  enabled: boolean;
  /** How many recovery codes are unused. */
  recovery_codes_left: number;
  /** Whether the server demands a second factor of this account. */
  required: boolean;
}

/** Who must use a second factor with their password: nobody (`optional`), the `staff`, or `everybody`. */
export type SecondFactorPolicy = 'optional' | 'staff' | 'everybody';

/** The devices of a secret room, and where its log stands. Devices are lists of keys by user id. */
export interface SecretRoomState {
  /** Whether the room takes no message until the next commit. */
  commit_needed: boolean;
  /** The seq of the newest commit; 0: there is none. */
  commit_seq: number;
  /** The devices that may be in the group. It has every joined member, perhaps with an empty list. */
  devices: Record<string, Array<string>>;
  /** The seq of the first commit that had the caller's device, in this membership; 0: there is none. */
  first_seq: number;
  /** The seq of the newest event, read just before the other fields. */
  last_seq: number;
  /** The members whose devices have not reached the room yet. The event `devices` follows. */
  pending: Array<string>;
  /** The devices that are in the group, as the newest commit has declared them. */
  roster: Record<string, Array<string>>;
}

/** A user's sections. */
export interface Sections {
  /** The sections, in the user's order. */
  sections: Array<RoomSection>;
  /** Grows with each change; 0 before the first. */
  version: number;
}

/** The event that the request has logged. It is on stable storage. */
export interface Sent {
  /** When it was logged. */
  at_ms: number;
  /** Whether the request changed nothing: it repeats an earlier one with the same cid, or what it requests has been true since the event `seq` or before. */
  dup: boolean;
  /** Its position in the room's log. */
  seq: number;
}

/** What a file is sent as: the `type` of the message's `content`. */
export type SentAs = 'image' | 'voice' | 'file';

/** A server key, without its secret. */
export interface ServerKeyInfo {
  /** When it was created. */
  created_ms: number;
  /** Its id. */
  id: string;
  /** Its name, which the audit log shows. */
  name: string;
  /** Its scopes. */
  scopes: Array<KeyScope>;
  /** When it was last used, accurate to about five minutes. */
  seen_ms: number;
}

/** The server keys. */
export interface ServerKeys {
  /** The keys, oldest first. */
  keys: Array<ServerKeyInfo>;
}

/** One session. */
export interface SessionInfo {
  /** Time of the login. */
  created_ms: number;
  /** Whether it is the session of this request. */
  current: boolean;
  /** The device's name; empty if none was given. */
  device: string;
  /** Present and true if it has expired. It can be wiped for as long as it is listed. */
  expired?: boolean;
  /** Whether it is connected now, to any node. */
  online: boolean;
  /** Only in the user's own list: the key of its device in secret rooms, if it is one. */
  secret_key?: string;
  /** When the session was last active, accurate to about five minutes. It is stored half a minute later, and lost if the node dies before that. */
  seen_ms: number;
  /** The id of the session. */
  session: string;
  /** When it was last used: now if it is connected, otherwise `seen_ms`. If the user has too many sessions, the one with the earliest time ends. */
  used_ms: number;
}

/** What has become of a notification for one device. */
export interface SessionResult {
  /** What has happened. */
  result: DeviceResult;
  /** The device's session. */
  session: string;
}

/** A user's sessions. */
export interface Sessions {
  /** One entry for each login. */
  sessions: Array<SessionInfo>;
}

/** A change of a setting. */
export interface SettingChange {
  /** When it was made. */
  at_ms: number;
  /** The admin who made it, or `operator` for `madang tune`. */
  by: string;
  /** The value before. */
  from: number;
  /** The name of the setting. */
  name: string;
  /** The value after. */
  to: number;
}

/** A room, as the staff sees it. */
export interface SharedRoom {
  /** Present and true if it is read-only. */
  archived?: boolean;
  /** When it was created. */
  created_ms: number;
  /** The number of invited users. */
  invited: number;
  /** Group or open. */
  kind: RoomKind;
  /** The time of its newest event. */
  last_event_ms: number;
  /** The number of members. */
  members: number;
  /** Its owner. Absent if a server has made the room, or if it has no members. */
  owner?: string;
  /** The room. */
  room: string;
  /** Present and true if it is a secret room, which is encrypted end to end. */
  secret?: boolean;
  /** The length of its log: messages and other events. */
  seq: number;
  /** Its title. */
  title: string;
}

/** A member, as the staff sees it. */
export interface SharedRoomMember {
  /** The role in the room. */
  role: Role;
  /** Joined or invited. */
  state: MemberState;
  /** The user. */
  user: string;
}

/** What a notification shows: the sender, room and text (`all`), the sender and room (`sender`), or only that there is news (`nothing`). */
export type Shows = 'all' | 'sender' | 'nothing';

/** Who may sign up: everybody (`open`), people with an invitation (`invited`), or nobody, so that operators create the accounts (`closed`). */
export type SignUpBy = 'open' | 'invited' | 'closed';

/** An invitation to sign up. */
export interface SignUpInvitation {
  /** The user who created it, or `operator` if it was created on the command line. */
  by: string;
  /** The secret code: whoever has it can sign up. */
  code: string;
  /** When it was made. */
  created_ms: number;
  /** The id of the invitation. */
  link: string;
  /** When it expires; 9007199254740991: never. */
  until_ms: number;
  /** How many people have signed up with it. */
  uses: number;
  /** How many people may sign up with it; null: any number. */
  uses_max: (number | null);
}

/** The valid invitations to sign up. */
export interface SignUpInvitations {
  /** The invitations, oldest first. */
  invitations: Array<SignUpInvitation>;
}

/** Who may sign up here. */
export interface SignUpPolicyInfo {
  /** Present and true on a new server: the caller may sign up without an invitation, and nobody has an account yet. */
  empty?: boolean;
  /** Present and true if the caller needs no invitation although the policy is `invited`: the server is new, and the request comes from its own machine. */
  first_look?: boolean;
  layout?: PageLayout;
  /** Present and true if this server sends mail, so that `set_mail` and `request_reset` work. */
  mail?: boolean;
  /** Present and true if `invitation` is that link. */
  makes_admin?: boolean;
  /** Present and true if people need an admin to get in, and there is none. `madang user first-admin` prints the link with which the first one signs up. */
  needs_admin?: boolean;
  provider?: LoginProvider;
  /** Who may sign up. */
  sign_up: SignUpBy;
  /** The path of the team's logo, which changes with the picture. Absent if there is none. */
  team_logo?: string;
  /** The team's name. Absent if it has none. */
  team_name?: string;
}

/** All members of the staff. */
export interface Staff {
  /** The members. */
  staff: Array<StaffMember>;
}

/** A member of the staff. */
export interface StaffMember {
  /** The user who appointed them. Null for admins who are listed in `safety.admins`. */
  by?: string;
  /** The role. */
  role: StaffRole;
  /** The user. */
  user: string;
}

/** The role of a member of the staff. */
export type StaffRole = 'moderator' | 'admin' | 'none';

/** Whether a user is `online` (a device is in use), `idle` (connected, but no device is in use) or `offline`. */
export type State = 'online' | 'idle' | 'offline';

/** The presence that a user wants others to see. */
export type StateAsked = 'online' | 'idle' | 'invisible' | 'visible';

/** A user's status. */
export interface Status {
  /** An emoji; absent if there is none. */
  emoji?: string;
  /** When the status expires. Absent if it stays until it is changed. */
  expires_ms?: number;
  /** A text; absent if there is none. */
  text?: string;
}

/** A new status. Without text and emoji it removes the current one. */
export interface StatusAsked {
  /** An emoji, up to 16 characters. */
  emoji?: string;
  /** When the status expires. Absent if it stays until it is changed. */
  expires_ms?: number;
  /** Instead of `expires_ms`: how long the status lasts from now on, up to ten years. */
  for_ms?: number;
  /** A text, up to 128 characters. */
  text?: string;
}

/** The server has ended the session. */
export interface StreamClose {
  close: StreamCloseData;
}

/** Why a stream ends. */
export interface StreamCloseData {
  /** The close code of the protocol. */
  code: number;
  /** Its name there. */
  name: string;
}

/** What was missed has been pushed. */
export interface StreamConnect {
  connect: Connected;
}

/** The `data` of a server-sent event. */
export type StreamData = (Push | StreamConnect | StreamWatch | StreamError | StreamClose);

/** Why the stream cannot open or watch. */
export interface StreamError {
  error: CommandError;
}

/** A ticket for an event stream. */
export interface StreamTicket {
  /** The ticket. Pass it as the query parameter `ticket`. */
  ticket: string;
  /** For how many milliseconds it can open a new stream. After that it can still reopen the same stream. */
  valid_ms: number;
}

/** The stream watches its room. */
export interface StreamWatch {
  watch: Watching;
}

/** A suspended user. */
export interface Suspension {
  /** When the suspension began. */
  at_ms: number;
  /** The member of the staff who suspended them. */
  by: string;
  /** The reason; may be empty. */
  reason: string;
  /** When it ends; 2^53−1: never. */
  until_ms: number;
  /** The user. */
  user: string;
}

/** A page of suspended users, ordered by user id. */
export interface Suspensions {
  /** Where the next page starts, if there is one. */
  next?: string;
  /** The users. */
  suspensions: Array<Suspension>;
}

/** The results of a test push. */
export interface TestedDevices {
  /** The devices that are subscribed, oldest first. `last` is the result of this test. */
  devices: Array<NotifiedDevice>;
}

/** Summary of a thread. */
export interface ThreadMark {
  /** The number of replies, deleted ones included. */
  count: number;
  /** How many replies are deleted; absent: none. Show `count` minus this. */
  deleted?: number;
  /** The seq of the newest reply. */
  last_seq: number;
}

/** The marker of a followed thread, and what is unread in it. */
export interface ThreadReadMark {
  /** How many of them mention the user. */
  mentions: number;
  /** Its replies up to this seq are read. */
  read_seq: number;
  /** The seq of its root. */
  thread: number;
  /** Unread replies that appear only in this thread. */
  unread: number;
}

/** The connection continues with the new token. */
export interface TokenRenewed {
  /** How long it is valid, in milliseconds; absent: as long as the session exists. */
  token_ms?: number;
}

/** One tunable setting. */
export interface Tunable {
  /** The value it has unless somebody changes it. */
  default: number;
  /** The highest value allowed. */
  max: number;
  /** The lowest value allowed. */
  min: number;
  /** Its name. */
  name: string;
  /** Its value. */
  value: number;
  /** What it means. */
  what: string;
}

/** All tunable settings. */
export interface TunablesReport {
  /** In the order of the documentation. */
  tunables: Array<Tunable>;
}

/** All settings, and who changed them. */
export interface TunedSettings {
  /** The newest 100 changes, newest first. */
  changes: Array<SettingChange>;
  /** The settings that `set_community` changes. */
  configured: ConfiguredSettings;
  /** The settings. */
  tunables: Array<Tunable>;
}

/** Totals of unread messages in all joined rooms. */
export interface Unread {
  /** How many of them mention the user. */
  mentions: number;
  /** Present and true while a shard cannot be read at all: its rooms are not counted. Then `stale` is true too. */
  partial?: boolean;
  /** The sum of the rooms' `read_version`. If a client has the same sum, it has missed no change of a marker. Absent if 0. */
  read_version?: number;
  /** The number of rooms with unread messages. */
  rooms: number;
  /** Present and true while a shard has no majority or this node is cut off: the response may be outdated. */
  stale?: boolean;
  /** The number of followed threads with unread replies; absent: none. */
  threads?: number;
  /** Unread messages from other people. */
  unread: number;
  /** How many of `unread` appear only in threads. Absent if there are none. */
  unread_in_threads?: number;
}

/** A member who has not read a message. */
export interface UnreadUser {
  /** The oldest message that has been unread for too long. */
  seq: number;
  /** What the product calls the member. */
  subject?: string;
  /** The member. */
  user: string;
}

/** Why a watch has ended. */
export type UnwatchReason = 'left' | 'banned' | 'closed' | 'deleted';

/** A file that was uploaded. */
export interface UploadedFile {
  /** Its size in bytes. */
  bytes: number;
  /** The playing time. */
  duration_ms?: number;
  /** Its id, for `content.file` of a message. */
  file: string;
  /** The height in pixels. */
  height?: number;
  /** Whether it is a picture or video that may still contain the location where it was taken. If so, ask the user before you send it. */
  may_have_location?: boolean;
  /** Its MIME type, detected from its content. */
  mime: string;
  /** Its name. */
  name: string;
  /** The `content.type` with which to send it. */
  type: SentAs;
  /** The width in pixels. */
  width?: number;
}

/** An earlier version of a message. */
export interface Version {
  /** When this version was written. */
  at_ms: number;
  content?: Content;
  /** The text. */
  text: string;
}

/** Begins to watch a room. */
export interface Watch {
  /** The seq up to which the client has the room already. The page then has only later events. */
  after?: number;
  /** Events on the page, 1 to 200; 50 if absent, or 200 with `after`. */
  limit?: number;
  /** The room. */
  room: string;
}

/** What a watcher gets first. */
export interface Watching {
  /** Whether the caller may send the room's signals. */
  may_signal: boolean;
  /** Its newest events, as `history` returns them with `skip_members`. Pushes go on after its `through_seq`. */
  page: Page;
  /** The room. */
  room: Room;
  /** How many connections watch, as far as this node knows. The push `crowd` corrects it. */
  watchers: number;
}

/** What a card about a web page shows. All texts are on one line. */
export interface WebPageCard {
  /** The path of a small copy of the page's picture. Every node serves it without a token, for one or two days. */
  picture?: string;
  /** The page's host. */
  site: string;
  /** The page's description; may be empty. */
  text: string;
  /** The page's title. */
  title: string;
  /** The page's URL after redirects. The card should link to it, because a site can redirect the node to another page than its visitors. */
  url: string;
}

/** The preview, if there is one. */
export interface WebPreview {
  preview?: WebPageCard;
}

/** The webhook that posted a message. */
export interface WebhookAuthor {
  /** The name to show with the message. */
  name: string;
  /** Its id. */
  webhook: string;
}

/** A webhook, without its secrets. */
export interface WebhookInfo {
  /** Where the room's events are posted to. */
  address?: string;
  /** The bot whose own events are not posted. */
  bot?: string;
  /** Who created it, or resumed it last. */
  by: string;
  /** When it was created. */
  created_ms: number;
  /** The name shown with its messages. */
  name: string;
  /** Since when it has failed or been off. */
  since_ms?: number;
  state?: WebhookState;
  /** Its id. */
  webhook: string;
  /** What went wrong last. */
  why?: string;
}

/** Whether events reach a webhook's address: they do (`working`), the last request failed and is retried (`failing`), or nothing is sent until the webhook is resumed (`off`). */
export type WebhookState = 'working' | 'failing' | 'off';

/** The webhooks of a room. */
export interface Webhooks {
  /** The webhooks, oldest first. */
  webhooks: Array<WebhookInfo>;
}

type Without<Union, Fields extends PropertyKey> = Union extends unknown ? Omit<Union, Fields> : never;

/** What happened. "The user" is the `user` of the event. */
export type EventKind = Without<Event, 'room' | 'seq' | 'at_ms' | 'user'>;

/** The actions that the audit log records. */
export type Act = Without<AuditEntry, 'at_ms' | 'by'>;

/** What a client can ask for, and the answers. */
export interface Operations {
  /** Accepts a contact request. */
  accept_contact: {
    request: {
      /** The user. */
      user: string;
    };
    answer: Contact;
  };
  /** Returns an account with its sessions. */
  account: {
    request: {
      /** The user. */
      user: string;
    };
    answer: AccountWithSessions;
  };
  /** Lists the accounts of the cluster, ordered by user id, or by name with `search`. */
  accounts: {
    request: {
      /** Accounts on the page, 1 to 200; 50 if absent. */
      limit?: number;
      /** `next` of the previous page. */
      next?: string;
      /** The first characters of a user id or of a word in a display name; all accounts if absent. */
      search?: string;
    };
    answer: Accounts;
  };
  /** Lists all groups and open rooms of the cluster, newest first. */
  all_rooms: {
    request: {
      /** Rooms on the page, 1 to 100; 50 if absent. */
      limit?: number;
      /** `next` of the previous page. */
      next?: string;
      /** A part of the title, in upper or lower case; all rooms if absent. */
      search?: string;
    };
    answer: AllRooms;
  };
  /** Adds a part to a live message. */
  append: {
    request: {
      /** The room. */
      room: string;
      /** The seq of the message. */
      seq: number;
      /** The length of the whole text before this part, in UTF-8 bytes. */
      offset: number;
      /** The part. An empty part keeps the message open. */
      text: string;
    };
    answer: Appended;
  };
  /** Gives a user a staff role. The role `none` dismisses the user from the staff. */
  appoint: {
    request: {
      /** The user. */
      user: string;
      /** The new role. */
      role: StaffRole;
    };
    answer: Empty;
  };
  /** Archives a room, which makes it read-only. */
  archive: {
    request: {
      /** The room. */
      room: string;
    };
    answer: Room;
  };
  /** Archives any group or open room. The room's admins can unarchive it. */
  archive_any_room: {
    request: {
      /** The room. */
      room: string;
    };
    answer: Empty;
  };
  /** Asks the sender of a live message to stop writing. */
  ask_to_stop: {
    request: {
      /** The room. */
      room: string;
      /** The seq of the message. */
      seq: number;
    };
    answer: Empty;
  };
  /** Returns a page of the audit log, newest first. */
  audit: {
    request: {
      by?: AuditActor;
      /** Entries on the page, 1 to 200; 50 if absent. */
      limit?: number;
      /** `next` of the previous page. */
      next?: string;
      /** Only the entries that have this user as `by` or as `user`. A key's entry for a new room does not name the members, and one for a deleted message does not name the author. */
      user?: string;
    };
    answer: Audit;
  };
  /** Bans a user from a room, whether or not the user is a member. */
  ban: {
    request: {
      /** The room. */
      room: string;
      /** Also deletes the messages that the user has sent to the room in the last so many milliseconds, up to a week. */
      delete_messages_ms?: number;
      /** How long the ban lasts. If absent, it is permanent. */
      for_ms?: number;
      /** The reason, shown to people. */
      reason?: string;
      /** The user. */
      user: string;
    };
    answer: BanOutcome;
  };
  /** Lists the users who are banned from a room. */
  bans: {
    request: {
      /** Bans on the page, 1 to 200; 100 if absent. A page may have fewer although there is a next one. */
      limit?: number;
      /** `next` of the previous page. */
      next?: string;
      /** The room. */
      room: string;
    };
    answer: Bans;
  };
  /** Creates a key for an authenticator app (RFC 6238: SHA-1, six digits, 30 s). */
  begin_second_factor: {
    request: {
      /** The caller's password. */
      password: string;
    };
    answer: AuthenticatorSetup;
  };
  /** Blocks a user. */
  block: {
    request: {
      /** The user. */
      user: string;
    };
    answer: Empty;
  };
  /** Lists the users whom the caller has blocked, ordered by user id. */
  blocks: {
    request: {
      /** Users on the page, 1 to 200; 100 if absent. */
      limit?: number;
      /** `next` of the previous page. */
      next?: string;
    };
    answer: Blocks;
  };
  /** Lists the tokens of one of the caller's bots, without their secrets. */
  bot_tokens: {
    request: {
      /** The bot. */
      bot: string;
    };
    answer: BotTokens;
  };
  /** Lists the caller's bots, oldest first. */
  bots: {
    request: Record<string, never>;
    answer: Bots;
  };
  /** Changes the caller's password and ends all other sessions. */
  change_password: {
    request: {
      /** The new password, 8 to 256 bytes. */
      new_password: string;
      /** The current password. */
      old_password: string;
    };
    answer: Empty;
  };
  /** Says whether a password is too weak to be chosen. */
  check_password: {
    request: {
      /** The display name of that account. */
      display_name?: string;
      /** The password. */
      password: string;
      /** The login name of its account, which need not exist. */
      user?: string;
    };
    answer: CheckedPassword;
  };
  /** Checks a reset link without using it. */
  check_reset_link: {
    request: {
      /** The secret code. */
      link: string;
    };
    answer: CheckedResetLink;
  };
  /** Hands out a key package of each of these devices, for the caller's next commit. */
  claim_key_packages: {
    request: {
      /** The room. */
      room: string;
      /** Up to 200 devices: lists of keys by user id. */
      devices: Record<string, Array<string>>;
      /** The seq of the newest commit; 0: there is none. */
      previous: number;
    };
    answer: ClaimedKeyPackages;
  };
  /** Lists the commands of the bots in a room. */
  commands: {
    request: {
      /** The room. */
      room: string;
    };
    answer: RoomCommands;
  };
  /** Logs a commit of a secret room's group, or starts a new group. */
  commit: {
    request: {
      /** The room. */
      room: string;
      /** An id that the client chooses for this commit, unique per user and room. A retry uses the same id. */
      cid: string;
      /** The commit, a `PublicMessage` in base64. A restart has none. */
      commit?: string;
      /** Only in a restart: the id of the new group, in base64. It is the room's id followed by 16 random bytes. */
      group?: string;
      /** The seq of the newest commit; 0: there is none. */
      previous: number;
      /** The devices that are in the group afterwards: lists of keys by user id. */
      roster: Record<string, Array<string>>;
      /** The welcome in base64, exactly if a device enters the group. */
      welcome?: string;
    };
    answer: Sent;
  };
  /** Confirms a mail address with the link that was sent to it. */
  confirm_mail: {
    request: {
      /** The secret code. */
      link: string;
    };
    answer: Empty;
  };
  /** Turns the second factor on, ends all other sessions, and returns ten recovery codes. */
  confirm_second_factor: {
    request: {
      /** The code that the app shows now. */
      code: string;
    };
    answer: RecoveryCodes;
  };
  /** Lists the caller's contacts and pending contact requests, ordered by user id. */
  contacts: {
    request: {
      /** Users on the page, 1 to 200; 100 if absent. */
      limit?: number;
      /** `next` of the previous page. */
      next?: string;
    };
    answer: Contacts;
  };
  /** Creates a bot that belongs to the caller. With a server key it belongs to the product, which can have 100. */
  create_bot: {
    request: {
      /** The bot's user name, by the rules of a login name; it cannot be changed. */
      bot: string;
      /** The name shown to other users; the user name if absent. */
      display_name?: string;
    };
    answer: Profile;
  };
  /** Creates a token for one of the caller's bots. */
  create_bot_token: {
    request: {
      /** The bot. */
      bot: string;
      /** A name by which people recognise the token. */
      name?: string;
      /** Its scopes. */
      scopes: Array<Scope>;
      /** A random text of 32 to 256 bytes, which makes the request repeatable. Keep it as secret as the token. */
      secret?: string;
    };
    answer: CreatedBotToken;
  };
  /** Creates an invitation link to a room. */
  create_link: {
    request: {
      /** The room. */
      room: string;
      /** How long the link is valid. If absent, until it is revoked. */
      for_ms?: number;
      /** Whether it is also a sign-up invitation. Only for staff admins, and only if `auth.sign_up` is `invited`. */
      sign_up?: boolean;
      /** How many users may join through it; any number if absent. */
      uses_max?: number;
    };
    answer: LinkInfo;
  };
  /** Creates a link with which a user chooses a new password, without the old one. */
  create_reset_link: {
    request: {
      /** The user who chooses a password with it; the caller if absent. */
      user?: string;
    };
    answer: NewResetLink;
  };
  /** Creates a room, or returns the existing direct room of two users. */
  create_room: {
    request: {
      /** `direct` is a room of the caller and `with`. Users join a `group` by invitation. Anybody may join an `open` room. */
      kind: RoomKind;
      /** Users to invite, up to 99. */
      members?: Array<string>;
      /** Whether it is a secret room, which is encrypted end to end: a direct room with another person, or a group of up to 100 people. That cannot be changed later. */
      secret?: boolean;
      /** Its title. */
      title?: string;
      /** Its topic. */
      topic?: string;
      /** The other user of a direct room, or the caller for a chat with oneself. */
      with?: string;
    };
    answer: Room;
  };
  /** Creates a link that lets people watch an open room without an account. */
  create_watch_link: {
    request: {
      /** The room. */
      room: string;
      /** Whether its guests may load the files of messages. */
      files?: boolean;
      /** How long the link is valid, up to ten years; a week if absent. */
      for_ms?: number;
      /** Whether its guests may send signals. */
      signals?: boolean;
    };
    answer: LinkInfo;
  };
  /** Creates a webhook for a room. */
  create_webhook: {
    request: {
      /** The room. */
      room: string;
      /** An https address to which the room's events are posted. */
      address?: string;
      /** A bot that belongs to the same program. Its events are not posted to `address`. */
      bot?: string;
      /** The name shown with its messages. */
      name: string;
    };
    answer: NewWebhook;
  };
  /** Declines an invitation. Unlike `leave`, it never removes a member who has joined. */
  decline: {
    request: {
      /** The room. */
      room: string;
    };
    answer: Empty;
  };
  /** Declines a contact request. */
  decline_contact: {
    request: {
      /** The user. */
      user: string;
    };
    answer: Contact;
  };
  /** Lists the default rooms, which every user joins automatically. */
  default_rooms: {
    request: Record<string, never>;
    answer: DefaultRooms;
  };
  /** Deletes a message for everybody. */
  delete: {
    request: {
      /** The room. */
      room: string;
      /** The seq of the message. */
      seq: number;
    };
    answer: Sent;
  };
  /** Deletes the caller's account permanently. */
  delete_account: {
    request: {
      /** If true, the caller's messages, files and reactions are erased too. `may_erase` in `me` says whether that is possible. */
      messages?: boolean;
      /** The caller's password, as confirmation. Not needed if the account has no password. */
      password?: string;
    };
    answer: Empty;
  };
  /** Deletes any group or open room. */
  delete_any_room: {
    request: {
      /** The room. */
      room: string;
    };
    answer: Empty;
  };
  /** Deletes one of the caller's bots. Its messages stay. */
  delete_bot: {
    request: {
      /** The bot. */
      bot: string;
    };
    answer: Empty;
  };
  /** Deletes the account-wide webhook of the calling bot or of the product. */
  delete_my_webhook: {
    request: Record<string, never>;
    answer: Empty;
  };
  /** Deletes the message that a report is about, and resolves the reports about it. */
  delete_reported: {
    request: {
      /** The report. */
      report: string;
    };
    answer: Empty;
  };
  /** Deletes a room for everybody. */
  delete_room: {
    request: {
      /** The room. */
      room: string;
    };
    answer: Empty;
  };
  /** Deletes a webhook of a room. */
  delete_webhook: {
    request: {
      /** The room. */
      room: string;
      /** The id of the webhook. */
      webhook: string;
    };
    answer: Empty;
  };
  /** Edits one of the caller's messages. */
  edit: {
    request: {
      /** The room. */
      room: string;
      /** The seq of the message. */
      seq: number;
      /** Up to 10 buttons in place of the old ones, from bots and server keys. If absent, they stay; `[]` removes them. */
      buttons?: Array<Button>;
      /** An id that the client chooses for this edit, unique as for `send`. A retry with the same id never overwrites a newer edit. */
      cid?: string;
      custom?: Custom;
      /** The new data of an opaque message, base64. */
      data?: string;
      mentions?: Mentions;
      /** The new text. It may be left out with `buttons` or `custom`: then text, mentions and data stay. */
      text?: string;
    };
    answer: Sent;
  };
  /** Lists the earlier versions of an edited message, oldest first. */
  edits: {
    request: {
      /** The room. */
      room: string;
      /** The seq of the message. */
      seq: number;
    };
    answer: Edits;
  };
  /** Ends a poll. */
  end_poll: {
    request: {
      /** The room. */
      room: string;
      /** The seq of the message. */
      seq: number;
    };
    answer: Sent;
  };
  /** Turns the caller's second factor off. */
  end_second_factor: {
    request: {
      /** A code of the app, or a recovery code. */
      code: string;
      /** The caller's password. */
      password: string;
    };
    answer: Empty;
  };
  /** Ends one session of another user, which logs that device out. */
  end_session: {
    request: {
      /** The session. */
      session: string;
      /** The user. */
      user: string;
    };
    answer: Empty;
  };
  /** Returns signed paths at which a browser can load a room's files without a token. */
  file_addresses: {
    request: {
      /** The room. */
      room: string;
      /** The files, up to 100. */
      files: Array<string>;
    };
    answer: FileAddresses;
  };
  /** Finds users by the beginning of their id, or of a word of their display name. */
  find_users: {
    request: {
      /** Users on the page, 1 to 50; 20 if absent. */
      limit?: number;
      /** `next` of the previous page. */
      next?: string;
      /** The first characters of a user id or of a word in a display name. */
      prefix: string;
    };
    answer: People;
  };
  /** Adds the last part to a live message, and stores its whole text durably. */
  finish: {
    request: {
      /** The room. */
      room: string;
      /** The seq of the message. */
      seq: number;
      /** Up to 10 buttons below the message, from bots and server keys. If absent, those of the `send` stay; `[]` removes them. */
      buttons?: Array<Button>;
      custom?: Custom;
      /** True ends the message as `failed`. So does an end with neither text nor buttons. */
      failed?: boolean;
      /** The length of the whole text before the last part, in UTF-8 bytes. */
      offset: number;
      /** The last part. */
      text?: string;
    };
    answer: Sent;
  };
  /** While the cluster has no admin, returns the command that an operator runs to make the caller one. */
  first_admin: {
    request: Record<string, never>;
    answer: FirstAdmin;
  };
  /** Reports which room the user is looking at on this device. */
  focus: {
    request: {
      /** The room. Absent if the device shows none. */
      room?: string;
    };
    answer: Empty;
  };
  /** Follows the thread under a message, so that its replies notify the caller. */
  follow_thread: {
    request: {
      /** The room. */
      room: string;
      /** The seq of the message. */
      seq: number;
    };
    answer: ReadMark;
  };
  /** Forwards a text or media message from a room that the caller has joined. */
  forward: {
    request: {
      /** The room to send to. */
      room: string;
      /** The cid of the previous send, as for `send`. */
      after?: string;
      /** The client's own id for this send, as for `send`. */
      cid: string;
      /** The room of the original message. */
      from_room: string;
      /** The seq of the original message. */
      from_seq: number;
    };
    answer: Sent;
  };
  /** Returns a page of a room's events, oldest first. */
  history: {
    request: {
      /** Return events after this seq, excluding it. */
      after?: number;
      /** Return events centred on this seq. */
      around?: number;
      /** Return events before this seq, excluding it. Use only one of `before`, `after`, `around` and `from_ms`. */
      before?: number;
      /** Permits the newest page as this connection has received it, from a gateway's cache; later events are pushed. Set it only if the response to `connect` has `cache`. It has no effect over HTTP. */
      cached?: boolean;
      /** Return events from this time on, as with `after`. The page is empty if all events are older. Messages that were imported behind newer ones are out of order, and can make it begin at another place. */
      from_ms?: number;
      /** Events on the page, 1 to 200; 50 if absent. */
      limit?: number;
      /** The room. */
      room: string;
      /** Leaves out the events about who is in the room: `joined`, `left`, `invited`, `kicked`, `banned`, `unbanned`, `muted`, `unmuted`, `listening` and `watch_link_revoked`. One request looks at up to 2,000 events, so a page may be short or empty although there are more. Guests always read this way. */
      skip_members?: boolean;
    };
    answer: Page;
  };
  /** Lists the entries of the caller's inbox, newest first. */
  inbox: {
    request: {
      /** Whether to list the changes of the account too, the newest of each kind. They never count in `unread`. */
      account?: boolean;
      /** Entries on the page, 1 to 100; 50 if absent. */
      limit?: number;
      /** Whether to list the last five logins too, except that of the caller's own session. They never count in `unread`. */
      logins?: boolean;
      /** `next` of the previous page. */
      next?: string;
    };
    answer: Inbox;
  };
  /** Returns a group or open room with a page of its members, ordered by user id. */
  inspect_room: {
    request: {
      /** Members on the page, 1 to 200; 100 if absent. */
      limit?: number;
      /** `next` of the previous page. */
      next?: string;
      /** The room. */
      room: string;
    };
    answer: InspectedRoom;
  };
  /** Lists the caller's pending invitations to rooms, newest first. */
  invitations: {
    request: Record<string, never>;
    answer: Invitations;
  };
  /** Invites a user to a room. */
  invite: {
    request: {
      /** The room. */
      room: string;
      /** The user. */
      user: string;
    };
    answer: Empty;
  };
  /** Creates a sign-up invitation. */
  invite_to_sign_up: {
    request: {
      /** How long the invitation is valid; until it is revoked if absent. */
      for_ms?: number;
      /** How many people may sign up with it; any number if absent. */
      uses_max?: number;
    };
    answer: SignUpInvitation;
  };
  /** Joins an open room, or accepts an invitation. */
  join: {
    request: {
      /** The room. */
      room: string;
    };
    answer: Room;
  };
  /** Joins a room with an invitation link. */
  join_link: {
    request: {
      /** The code of the link. */
      code: string;
    };
    answer: Room;
  };
  /** Removes a member from a room, together with that member's bots. */
  kick: {
    request: {
      /** The room. */
      room: string;
      /** The user. */
      user: string;
    };
    answer: Empty;
  };
  /** Leaves a room, or declines an invitation. */
  leave: {
    request: {
      /** The room. */
      room: string;
    };
    answer: Empty;
  };
  /** Lets the caller's session expire after a time, as on a shared computer. */
  limit_session: {
    request: {
      /** How long the session lasts from now on. */
      for_ms: number;
    };
    answer: Empty;
  };
  /** Returns what an invitation link shows to somebody without an account. */
  link_card: {
    request: {
      /** The code of the link. */
      code: string;
    };
    answer: LinkCard;
  };
  /** Lists the valid invitation links of a room. */
  links: {
    request: {
      /** The room. */
      room: string;
    };
    answer: Links;
  };
  /** Lists the webhooks that receive a room's events. */
  listeners: {
    request: {
      /** The room. */
      room: string;
    };
    answer: RoomListeners;
  };
  /** Returns the text that a live message has so far. */
  live_text: {
    request: {
      /** The room. */
      room: string;
      /** The seq of the message. */
      seq: number;
    };
    answer: LiveText;
  };
  /** Logs in, which creates a session with its own token. */
  login: {
    request: {
      /** If the account has a second factor: a code of the app, or a recovery code. */
      code?: string;
      /** A name for this device. */
      device?: string;
      /** The `device_key` of this device's last login to this account. With it, wrong passwords from other devices do not make this one wait. An invalid one is ignored. */
      device_key?: string;
      /** The password. */
      password: string;
      /** The login name. */
      user: string;
    };
    answer: LoggedIn;
  };
  /** Ends the caller's session. */
  logout: {
    request: Record<string, never>;
    answer: Empty;
  };
  /** Returns the caller's mail address. Nobody else can see it. */
  mail: {
    request: Record<string, never>;
    answer: MyMail;
  };
  /** Marks a room or a thread as read up to a message. The read marker only moves forwards. */
  mark_read: {
    request: {
      /** The room. */
      room: string;
      scope?: ReadScope;
      /** Everything up to this seq is read. */
      seq: number;
      /** The root of a thread. Only the replies that appear in this thread alone are marked as read. Cannot be combined with `scope`. */
      thread?: number;
    };
    answer: ReadMark;
  };
  /** Reports that a room's messages have reached one of the caller's devices. The marker only moves forwards. */
  mark_received: {
    request: {
      /** The room. */
      room: string;
      /** Everything up to this seq has reached a device. */
      seq: number;
    };
    answer: ReceivedMark;
  };
  /** Marks a message, and the messages after it, as unread for the caller. */
  mark_unread: {
    request: {
      /** The room. */
      room: string;
      /** The seq of the message. */
      seq: number;
    };
    answer: ReadMark;
  };
  /** Returns the caller's profile. */
  me: {
    request: Record<string, never>;
    answer: Profile;
  };
  /** Lists the members of a room, ordered by user id. */
  members: {
    request: {
      /** Members on the page, 1 to 200; 100 if absent. */
      limit?: number;
      /** `next` of the previous page. */
      next?: string;
      /** The room. */
      room: string;
      /** The first characters of user ids or display names; all members if absent. */
      search?: string;
    };
    answer: Members;
  };
  /** Lists the messages that mention the caller in all joined rooms, newest first. */
  mentions: {
    request: {
      /** Messages on the page, 1 to 100; 50 if absent. */
      limit?: number;
      /** `next` of the previous page. */
      next?: string;
    };
    answer: MentionList;
  };
  /** Changes the state of a report. */
  move_report: {
    request: {
      /** The report. */
      report: string;
      /** A note for the staff. */
      note?: string;
      /** The new state. */
      state: ReportState;
    };
    answer: Report;
  };
  /** Mutes a member, who can then read, delete and moderate, but not send, pin, invite or change the room. */
  mute: {
    request: {
      /** The room. */
      room: string;
      /** How long the mute lasts. If absent, until `unmute`. */
      for_ms?: number;
      /** The member. */
      user: string;
    };
    answer: Empty;
  };
  /** Returns the account-wide webhook of the calling bot or of the product. */
  my_webhook: {
    request: Record<string, never>;
    answer: MyWebhook;
  };
  /** Returns the nodes that the caller can connect to, and the limits for clients. */
  nodes: {
    request: Record<string, never>;
    answer: Nodes;
  };
  /** Returns the caller's notification settings. */
  notification_settings: {
    request: Record<string, never>;
    answer: NotificationSettings;
  };
  /** Reports that this device has shown a notification itself, so that its push service does not deliver it again. */
  notification_shown: {
    request: {
      /** The `id` of the notification. */
      id: string;
    };
    answer: Empty;
  };
  /** Lists the open rooms, which anybody may join. */
  open_rooms: {
    request: {
      /** Rooms on the page, 1 to 100; 50 if absent. */
      limit?: number;
      /** `next` of the previous page. */
      next?: string;
      order?: DirectoryOrder;
      /** Each of its words must begin a word of the title, in upper or lower case; all rooms if absent. */
      search?: string;
    };
    answer: Rooms;
  };
  /** Lists the people on this server, ordered by display name. */
  people: {
    request: {
      /** People on the page, 1 to 50; 50 if absent. */
      limit?: number;
      /** `next` of the previous page. */
      next?: string;
    };
    answer: People;
  };
  /** Pins or unpins a message. */
  pin: {
    request: {
      /** The room. */
      room: string;
      /** The seq of the message. */
      seq: number;
      /** True, or absent, pins the message; false unpins it. */
      on?: boolean;
    };
    answer: Sent;
  };
  /** Lists the pinned messages of a room, newest pin first. */
  pins: {
    request: {
      /** Messages on the page, 1 to 50; 50 if absent. */
      limit?: number;
      /** `next` of the previous page. */
      next?: string;
      /** The room. */
      room: string;
    };
    answer: Pins;
  };
  /** Lists the votes in a poll, with the voters. For a secret poll it returns only the caller's own vote. */
  poll_votes: {
    request: {
      /** Votes on the page, 1 to 200; 100 if absent. */
      limit?: number;
      /** `next` of the previous page. */
      next?: string;
      /** The room. */
      room: string;
      /** The seq of the poll. */
      seq: number;
    };
    answer: PollVotes;
  };
  /** Returns the presence of up to 100 users, in the order of the request. */
  presence: {
    request: {
      /** The users, up to 100. */
      users: Array<string>;
    };
    answer: Presences;
  };
  /** Presses a button of a message. */
  press: {
    request: {
      /** The room. */
      room: string;
      /** The seq of the message. */
      seq: number;
      /** The id of the button. */
      button: string;
      /** The client's own id for this press, unique as for `send`. */
      cid: string;
    };
    answer: Sent;
  };
  /** Returns the room that an invitation link leads to, without joining it. */
  preview_link: {
    request: {
      /** The code of the link. */
      code: string;
    };
    answer: Preview;
  };
  /** Returns the caller's privacy settings. */
  privacy: {
    request: Record<string, never>;
    answer: Privacy;
  };
  /** Returns a user's profile. That of `_server` has the name of the system user, `product.name`. */
  profile: {
    request: {
      /** The user, or `_server` for the system user. */
      user: string;
    };
    answer: Profile;
  };
  /** Publishes key packages, with which others add the caller's device to secret rooms. */
  publish_key_packages: {
    request: {
      /** A number that is higher in each new request of this device. A retry uses the same. */
      batch: number;
      /** The key package that is handed out when no other is. It replaces the previous one. A new device needs it. */
      last_resort?: string;
      /** Key packages that are handed out once each, of up to 1,024 bytes, in base64. */
      packages: Array<string>;
      /** Whether the device lacks the account's person key. Then only the room of a link lists it. It is the same in all requests with one key. */
      unlinked?: boolean;
    };
    answer: OwnSecretDevice;
  };
  /** Adds or removes the caller's reaction to a message. */
  react: {
    request: {
      /** The room. */
      room: string;
      /** The seq of the message. */
      seq: number;
      /** The emoji: 1 to 64 bytes without spaces. It is the same with and without U+FE0F. */
      emoji: string;
      /** True, or absent, adds the reaction; false removes it. */
      on?: boolean;
    };
    answer: Sent;
  };
  /** Lists the reactions to a message, with the users who reacted. */
  reactions: {
    request: {
      /** Only reactions with this emoji. */
      emoji?: string;
      /** Reactions on the page, 1 to 200; 100 if absent. */
      limit?: number;
      /** `next` of the previous page. */
      next?: string;
      /** The room. */
      room: string;
      /** The seq of the message. */
      seq: number;
    };
    answer: Reactions;
  };
  /** Marks entries of the caller's inbox as read. It moves no read marker of a room. */
  read_inbox: {
    request: {
      /** The tags of the entries, up to 100; absent: all entries. */
      tags?: Array<string>;
    };
    answer: InboxUnread;
  };
  /** Allows a single sign-on user to get a new account, after an operator has deleted the old one. */
  readmit: {
    request: {
      /** The user. */
      user: string;
    };
    answer: Empty;
  };
  /** Proves again that the caller owns the account, for the operations that need a fresh proof. */
  reauthenticate: {
    request: {
      /** If the account has a second factor: a code of the app, or a recovery code. */
      code?: string;
      /** The password. */
      password: string;
    };
    answer: Empty;
  };
  /** Returns how far each member of a room has read and received its messages. */
  receipts: {
    request: {
      /** The room. */
      room: string;
    };
    answer: Receipts;
  };
  /** Removes a contact, or ends a contact request in either direction. */
  remove_contact: {
    request: {
      /** The user. */
      user: string;
    };
    answer: Contact;
  };
  /** Removes the team's logo. `PUT` on the same path uploads one. */
  remove_logo: {
    request: Record<string, never>;
    answer: ConfiguredSettings;
  };
  /** Removes the caller's mail address. Links that were sent to it stop working. */
  remove_mail: {
    request: Record<string, never>;
    answer: Empty;
  };
  /** Removes the caller's profile picture. `PUT` on the same path uploads one. */
  remove_picture: {
    request: Record<string, never>;
    answer: Profile;
  };
  /** Removes the second factor of a user who has lost the app and the recovery codes. */
  remove_second_factor: {
    request: {
      /** The user. */
      user: string;
    };
    answer: Empty;
  };
  /** Gives another user a generated password, and logs all of that user's devices out. */
  renew_password: {
    request: {
      /** The user. */
      user: string;
    };
    answer: RenewedPassword;
  };
  /** Replaces all recovery codes of the caller with ten new ones. */
  renew_recovery_codes: {
    request: {
      /** A code of the app, or a recovery code. */
      code: string;
      /** The caller's password. */
      password: string;
    };
    answer: RecoveryCodes;
  };
  /** Reports a message or a user to the staff. */
  report: {
    request: {
      /** An explanation in the caller's own words. */
      note?: string;
      /** The reason. */
      reason: ReportReason;
      /** The room of the message, if a message is reported. */
      room?: string;
      /** The seq of the message, if a message is reported. */
      seq?: number;
      /** The user, if no message is reported. */
      user?: string;
      /** Only for a message of a secret room: its decrypted text, which the caller hands over to the staff. */
      words?: string;
    };
    answer: Reported;
  };
  /** Lists the reports in one state, oldest first. */
  reports: {
    request: {
      /** Reports on the page, 1 to 100; 20 if absent. */
      limit?: number;
      /** `next` of the previous page. */
      next?: string;
      state?: ReportState;
    };
    answer: Reports;
  };
  /** Sends a contact request to a user. */
  request_contact: {
    request: {
      /** The user. */
      user: string;
    };
    answer: Contact;
  };
  /** Sends a reset link to a mail address, if an account has confirmed it. */
  request_reset: {
    request: {
      /** The confirmed address of the account, in upper or lower case. */
      address: string;
      language?: Language;
    };
    answer: Empty;
  };
  /** Removes a member's nickname. Mute the member too, to prevent a new one. */
  reset_nickname: {
    request: {
      /** The room. */
      room: string;
      /** The user. */
      user: string;
    };
    answer: Empty;
  };
  /** Sets a new password with a reset link, ends all sessions, and logs in. */
  reset_password: {
    request: {
      /** A code of the authenticator app, or a recovery code, if the account has a second factor. */
      code?: string;
      /** A name for this device. */
      device?: string;
      /** The secret code of the link. */
      link: string;
      /** The new password, 8 to 256 bytes. */
      password: string;
    };
    answer: LoggedIn;
  };
  /** Gives up the account's person key, so that the caller can start over with a new one. */
  reset_person_key: {
    request: Record<string, never>;
    answer: Empty;
  };
  /** Lifts a user's suspension; a server key only one by a key. */
  restore: {
    request: {
      /** The user. */
      user: string;
    };
    answer: Empty;
  };
  /** Turns a webhook on again. */
  resume_webhook: {
    request: {
      /** The room. */
      room: string;
      /** The id of the webhook. */
      webhook: string;
    };
    answer: Empty;
  };
  /** Ends one of the caller's sessions. */
  revoke: {
    request: {
      /** The session to end. */
      session: string;
      /** Whether its device is to delete what it has stored, such as the history of secret rooms. */
      wipe?: boolean;
    };
    answer: Empty;
  };
  /** Revokes a token of one of the caller's bots. */
  revoke_bot_token: {
    request: {
      /** The bot. */
      bot: string;
      /** The id of the token. */
      session: string;
    };
    answer: Empty;
  };
  /** Revokes an invitation link. */
  revoke_link: {
    request: {
      /** The link. */
      link: string;
      /** The room. */
      room: string;
    };
    answer: Empty;
  };
  /** Revokes a server key, and the bot tokens that it has made. */
  revoke_server_key: {
    request: {
      /** The id of the key. */
      id: string;
    };
    answer: Empty;
  };
  /** Revokes a sign-up invitation. */
  revoke_sign_up_invitation: {
    request: {
      /** The invitation. */
      link: string;
    };
    answer: Empty;
  };
  /** Returns a room. */
  room: {
    request: {
      /** The room. */
      room: string;
    };
    answer: Room;
  };
  /** Lists the caller's rooms: pinned rooms first, then the others by their newest message. */
  rooms: {
    request: {
      /** `false` leaves out archived rooms. Give it for each page. */
      archived?: boolean;
      /** Rooms on the page, 1 to 100; 50 if absent. */
      limit?: number;
      /** `next` of the previous page. */
      next?: string;
    };
    answer: Rooms;
  };
  /** Adds a message to the caller's saved messages. */
  save_message: {
    request: {
      /** The room. */
      room: string;
      /** The seq of the message. */
      seq: number;
    };
    answer: MessageSaved;
  };
  /** Lists the caller's saved messages, most recently saved first. */
  saved_messages: {
    request: {
      /** Entries on the page, 1 to 100; 50 if absent. */
      limit?: number;
      /** `next` of the previous page. */
      next?: string;
      with?: SavedContent;
    };
    answer: SavedMessages;
  };
  /** Searches the messages of the rooms that the caller has joined, newest first. */
  search: {
    request: {
      /** Only messages from this time on. */
      after_ms?: number;
      /** Only messages before this time. */
      before_ms?: number;
      /** Only messages of this user. */
      from?: string;
      has?: HasContent;
      /** Messages on the page, 1 to 100; 20 if absent. */
      limit?: number;
      /** `next` of the previous page. */
      next?: string;
      /** Whether to repeat a search that finds nothing in other forms, at last without one of its words. The response then has `searched_for`. */
      other_forms?: boolean;
      /** Only this room. */
      room?: string;
      /** Words in any order, or their beginnings; in scripts without spaces, any part of a word. `"Quoted words"` are a phrase. May be absent if a filter is given. */
      text?: string;
    };
    answer: FoundMessages;
  };
  /** Returns whether the caller has a second factor, and whether the server demands one. */
  second_factor: {
    request: Record<string, never>;
    answer: SecondFactor;
  };
  /** Returns a commit, or its welcome if it has added the caller's device. */
  secret_commit: {
    request: {
      /** The room. */
      room: string;
      /** The seq of the event `commit`. */
      seq: number;
    };
    answer: LoggedCommit;
  };
  /** Returns the device of the caller's session, and how many of its key packages are left. */
  secret_device: {
    request: Record<string, never>;
    answer: OwnSecretDevice;
  };
  /** Returns the devices that may be in a secret room's group, and those that are. */
  secret_room: {
    request: {
      /** The room. */
      room: string;
    };
    answer: SecretRoomState;
  };
  /** Sends an encrypted message, edit or reaction to a secret room. */
  secret_send: {
    request: {
      /** The room. */
      room: string;
      /** An id that the client chooses for this send, unique per user and room. A retry uses the same id. */
      cid: string;
      /** A `PrivateMessage` in base64, of up to `limits.text_bytes_max` characters. */
      data: string;
      /** The id of an encrypted file that the sender uploaded to this room and has not sent yet. */
      file?: string;
      /** For an edit or a reaction: the seq of its message. */
      target?: number;
    };
    answer: Sent;
  };
  /** Returns the sections into which the caller has sorted the list of rooms. */
  sections: {
    request: Record<string, never>;
    answer: Sections;
  };
  /** Sends a message. */
  send: {
    request: {
      /** The room to send to. */
      room: string;
      /** The cid of the previous send, which must already be in the log. */
      after?: string;
      /** Up to 10 buttons below the message, from bots. */
      buttons?: Array<Button>;
      /** An id that the client chooses for this send, unique per user and room. A retry uses the same id. */
      cid: string;
      content?: Content;
      custom?: Custom;
      /** Whether what is unread for the sender stays unread. Without it, a message marks its room or thread as read. */
      keep_unread?: boolean;
      /** Whether it is a live message, whose text continues with `append` and ends with `finish`. */
      live?: boolean;
      mentions?: Mentions;
      /** The seq of the message that this one replies to. */
      reply?: number;
      /** With `live`: up to 20 users who may call `ask_to_stop`, beside the sender and moderators. If absent, the user whom the message answers may, or every member if it has neither `reply` nor `thread`. */
      stop_by?: Array<string>;
      /** The text, 1 to `limits.text_bytes_max` bytes. It may be empty with media or opaque content, or with `live`. */
      text: string;
      /** The seq of the thread's root, if this is a reply in a thread. The root must not be in a thread itself. */
      thread?: number;
    };
    answer: Sent;
  };
  /** Adds a user to a room without an invitation, or changes a member's role. */
  server_add_member: {
    request: {
      /** The room. */
      room: string;
      /** The user. */
      user: string;
      /** Whether a new member is notified, as of an invitation, and finds the room's newest message unread. */
      notify?: boolean;
      role?: Role;
    };
    answer: Empty;
  };
  /** Deletes the account of a user of the product permanently. */
  server_delete_user: {
    request: {
      /** `true` also deletes the user's messages, their files and the user's reactions in all rooms, and takes the user's name off votes, in the background. */
      messages?: boolean;
      /** The user. */
      user: string;
    };
    answer: Empty;
  };
  /** Lists the server keys, without their secrets. */
  server_keys: {
    request: Record<string, never>;
    answer: ServerKeys;
  };
  /** Says why a user of the product was notified or not. */
  server_notifications: {
    request: {
      /** The user. */
      user: string;
    };
    answer: NotificationReport;
  };
  /** Removes a member from a room, with the same effects as a kick. */
  server_remove_member: {
    request: {
      /** The room. */
      room: string;
      /** The user. */
      user: string;
    };
    answer: Empty;
  };
  /** Creates a group or an open room that no person owns, or returns the room with this `key`. */
  server_room: {
    request: {
      custom?: Custom;
      /** A key by which the product identifies the room, 1 to 128 bytes. */
      key?: string;
      /** Up to 99 users, who join at once. */
      members?: Array<string>;
      /** Whether it is an open room, which anybody may join, instead of a group. */
      open?: boolean;
      /** The maximum number of members, up to `limits.room_places_max`. If absent, 100, or 100,000 in an open room. */
      places_max?: number;
      /** Its title. */
      title: string;
      /** Its topic. */
      topic?: string;
    };
    answer: Room;
  };
  /** Lists the rooms that server keys have made, ordered by id. */
  server_rooms: {
    request: {
      /** `next` of the previous page. */
      after?: string;
      /** The name of a field at the top level of `custom`; all rooms if absent. */
      field?: string;
      /** Rooms on the page, 1 to 100; 50 if absent. */
      limit?: number;
      /** Its value: a string without quotes, a number as it was written, `true` or `false`. */
      value?: string;
    };
    answer: Rooms;
  };
  /** Sends a message as a member of the room, or as the system. */
  server_send: {
    request: {
      /** The room to send to. */
      room: string;
      /** The cid of the sender's previous send, which must already be in the log. */
      after?: string;
      /** Up to 10 buttons below the message. */
      buttons?: Array<Button>;
      /** The server's own id for this send, unique per sender and room. */
      cid: string;
      custom?: Custom;
      /** Whether it is a live message, whose text continues with `append` and ends with `finish`. */
      live?: boolean;
      mentions?: Mentions;
      /** The seq of the message that this one replies to. */
      reply?: number;
      /** With `live`: up to 20 users who may call `ask_to_stop`, beside the sender and moderators. If absent, the user whom the message answers may, or every member if it has neither `reply` nor `thread`. */
      stop_by?: Array<string>;
      /** The text, 1 to `limits.text_bytes_max` bytes; may be empty with `live`. */
      text: string;
      /** The seq of the thread's root, if this is a reply in a thread. The root must not be in a thread itself. */
      thread?: number;
      /** The member as whom the message is sent. If absent, it is sent as the system. */
      user?: string;
    };
    answer: Sent;
  };
  /** Changes a room's title, topic or custom data. Members receive the event `changed`. */
  server_set_room: {
    request: {
      /** The room. */
      room: string;
      custom?: Custom;
      /** Its title. */
      title?: string;
      /** Its topic. */
      topic?: string;
    };
    answer: Room;
  };
  /** Sends a test push to each subscribed device of a user of the product, and returns their results. */
  server_test_push: {
    request: {
      /** The user. */
      user: string;
    };
    answer: TestedDevices;
  };
  /** Creates or updates the user who logs in with the product's tokens for this subject. */
  server_user: {
    request: {
      custom?: Custom;
      /** `iss` in these tokens. Needed only if two issuers are configured. */
      issuer?: string;
      /** Replaces what this user may do on a closed server, in addition to `product.users_may` and in spite of `product.users_may_not`. */
      may?: Array<Permission>;
      /** The name shown to other users. */
      name?: string;
      /** The product's own id of the user: `sub` in its tokens. 1 to 255 bytes. */
      subject: string;
      /** The preferred user id for a new user. If it is taken or is no user id, one is made from it. The response has the id that was assigned. */
      user?: string;
    };
    answer: Profile;
  };
  /** Lists the caller's sessions, one for each login. */
  sessions: {
    request: Record<string, never>;
    answer: Sessions;
  };
  /** Sets the commands of the calling bot, replacing its earlier ones. */
  set_commands: {
    request: {
      /** The bot's commands, up to 50. */
      commands: Array<OwnCommand>;
    };
    answer: OwnCommands;
  };
  /** Changes the team's name and the settings of the community, on all nodes and without a restart. */
  set_community: {
    request: {
      /** The largest file, up to 1 TiB; 0: no uploads. */
      file_bytes_max?: number;
      layout?: PageLayout;
      /** A mail address or https URL at which the browsers' push services can contact you. Empty: no Web Push. */
      push_contact?: string;
      second_factor?: SecondFactorPolicy;
      sign_up?: SignUpBy;
      /** Whether weak new passwords are refused. */
      strong_passwords?: boolean;
      /** The team's name, up to 64 characters. Everybody who can reach the server sees it. Empty: none. */
      team_name?: string;
      /** The total size of one user's files, up to 1 PiB; 0: no limit. */
      user_bytes_max?: number;
      /** Whether links get previews. */
      web_previews?: boolean;
    };
    answer: TunedSettings;
  };
  /** Makes a room a default room, or an ordinary room again. */
  set_default_room: {
    request: {
      /** The room. */
      room: string;
      /** Whether it is a default room. */
      on: boolean;
    };
    answer: Empty;
  };
  /** Replaces the caller's mail address, and sends a link to it that confirms it. */
  set_mail: {
    request: {
      /** The address, in ASCII. */
      address: string;
      language?: Language;
      /** The caller's password, as confirmation. */
      password: string;
    };
    answer: MyMail;
  };
  /** Changes the caller's own settings for a room: its notifications, and whether it is pinned in the room list. */
  set_my_room: {
    request: {
      /** The room. */
      room: string;
      notify?: RoomNotify;
      /** Whether the room is at the top of the caller's list. */
      pinned?: boolean;
      /** Instead of `quiet_until_ms`: for how long from now on, up to ten years. */
      quiet_for_ms?: number;
      /** Until when the caller wants no notifications from the room; 0 turns them on again. */
      quiet_until_ms?: number;
      /** Instead of `notify`: true removes the choice for this room, so that the account's holds again. */
      reset_notify?: boolean;
    };
    answer: Room;
  };
  /** Sets the account-wide webhook of the calling bot, or of the product if the caller is a server key. */
  set_my_webhook: {
    request: {
      /** Only with a server key that has the scope `moderate`: `report.created` is posted for each new report. */
      reports?: boolean;
      /** The secret with which requests are signed: `whsec_`, and then 32 random bytes in base64. */
      secret?: string;
      /** Only with a server key: `room.unread` is posted when a message has been unread for this long. */
      unread_after_ms?: number;
      /** An https address to which events are posted. */
      url: string;
    };
    answer: MyWebhook;
  };
  /** Sets or removes the caller's nickname in an open room. */
  set_nickname: {
    request: {
      /** The room. */
      room: string;
      /** Up to 32 characters. An empty text removes it. */
      nickname: string;
    };
    answer: Empty;
  };
  /** Changes the caller's notification settings. */
  set_notification_settings: {
    request: {
      notify?: AccountNotify;
      /** Pauses notifications on all devices for this long, up to 30 days; 0 ends a pause. The inbox is still updated. */
      paused_for_ms?: number;
      quiet_hours?: QuietHoursAsked;
      show?: Shows;
    };
    answer: NotificationSettings;
  };
  /** Changes the caller's presence state, status, or both. */
  set_presence: {
    request: {
      state?: StateAsked;
      status?: StatusAsked;
    };
    answer: MyPresence;
  };
  /** Changes the caller's privacy settings. */
  set_privacy: {
    request: {
      /** Whether searches of all users find the caller. `members` of a shared room always does. */
      findable?: boolean;
      /** Whether read receipts are hidden from other users. If so, only the caller's own devices learn what is read from then on, and `mark_read` does not move `received_seq`. */
      private_reading?: boolean;
    };
    answer: Privacy;
  };
  /** Changes the caller's display name. */
  set_profile: {
    request: {
      /** The name shown to other users. */
      display_name: string;
    };
    answer: Profile;
  };
  /** Changes a member's role. */
  set_role: {
    request: {
      /** The room. */
      room: string;
      /** The new role. */
      role: Role;
      /** The member. */
      user: string;
    };
    answer: Empty;
  };
  /** Changes a room's title, topic, picture or settings. */
  set_room: {
    request: {
      /** The room. */
      room: string;
      features?: FeaturesChange;
      /** While this is true, only moderators and above can send, edit, react, vote or change their nickname. */
      frozen?: boolean;
      /** Its new picture: an http(s) URL, or a name in a media store (`A-Z a-z 0-9 . _ -`), up to 512 bytes. An empty text removes it. */
      picture?: string;
      /** The maximum number of members, including invited users; up to `limits.room_places_max`. */
      places_max?: number;
      retention?: RetentionChange;
      rights?: RightsChange;
      /** The kinds of signals that may be sent to an open room: up to 8 names of `a-z 0-9 _`, such as `heart`. */
      signals?: Array<string>;
      /** Seconds between two messages of one member, up to a day; 0 turns slow mode off. */
      slow_mode_s?: number;
      /** Its new title. */
      title?: string;
      /** Its new topic. */
      topic?: string;
    };
    answer: Room;
  };
  /** Replaces the caller's sections. All devices of the caller receive the push `sections`. */
  set_sections: {
    request: {
      /** Up to 50 sections, with up to 1,000 rooms together. A room is in one section at most. */
      sections: Array<RoomSection>;
      /** The version on which the change is based. */
      version: number;
    };
    answer: Sections;
  };
  /** Creates an account and logs in. */
  sign_up: {
    request: {
      /** A name for this device. */
      device?: string;
      /** The name shown to other users; the login name if absent. */
      display_name?: string;
      /** The code of a sign-up invitation, if `sign_up_policy` requires one. Or the code of a room link: the new user then joins that room. */
      invitation?: string;
      /** The password, 8 to 256 bytes. */
      password: string;
      /** The login name: 2 to 32 characters of `a-z 0-9 . _ -`, the first a letter or digit. It cannot be changed. */
      user: string;
    };
    answer: LoggedIn;
  };
  /** Lists the valid sign-up invitations, oldest first. */
  sign_up_invitations: {
    request: Record<string, never>;
    answer: SignUpInvitations;
  };
  /** Returns who may sign up here, and checks an invitation. */
  sign_up_policy: {
    request: {
      /** The code of an invitation or of a link to a room, to check it. */
      invitation?: string;
    };
    answer: SignUpPolicyInfo;
  };
  /** Sends taps of one kind to an open room, such as hearts. */
  signal: {
    request: {
      /** The room. */
      room: string;
      /** How many taps, 1 to 10; 1 if absent. */
      count?: number;
      /** One of the room's `signals`. */
      kind: string;
    };
    answer: Empty;
  };
  /** Lists the staff of the cluster. */
  staff: {
    request: Record<string, never>;
    answer: Staff;
  };
  /** Creates a ticket that opens an event stream (`GET /v1/stream`) without a token. */
  stream_ticket: {
    request: Record<string, never>;
    answer: StreamTicket;
  };
  /** Subscribes this device to notifications. */
  subscribe: {
    request: {
      /** `webhook`: the id by which the operator's webhook knows the device. */
      address?: string;
      /** `web`: the browser's secret. */
      auth?: string;
      /** `fcm`, `apns` and `webhook`: whether the receiver closes a notification when it receives `closed`. */
      closes?: boolean;
      /** `web`: the `endpoint` of the browser's `PushSubscription`. */
      endpoint?: string;
      language?: Language;
      /** `web`: the browser's public key. */
      p256dh?: string;
      /** `fcm` and `apns`: the token of the device. */
      token?: string;
      /** How it is notified. */
      type: DeviceType;
    };
    answer: Empty;
  };
  /** Suspends a user from the whole cluster. */
  suspend: {
    request: {
      /** The user. */
      user: string;
      /** How long the suspension lasts. If absent, until `restore`. */
      for_ms?: number;
      /** The reason, shown to the user. */
      reason?: string;
    };
    answer: Empty;
  };
  /** Lists the suspended users, ordered by user id. */
  suspensions: {
    request: {
      /** Users on the page, 1 to 200; 100 if absent. */
      limit?: number;
      /** `next` of the previous page. */
      next?: string;
    };
    answer: Suspensions;
  };
  /** Sends a test mail from this node, and waits up to 8 seconds for the SMTP server's reply. */
  test_mail: {
    request: {
      /** The recipient, in ASCII. */
      address: string;
    };
    answer: MailTested;
  };
  /** Returns a page of the replies in a thread. Paging works as in `history`. */
  thread: {
    request: {
      /** Replies after this seq. */
      after?: number;
      /** Replies before this seq. */
      before?: number;
      /** Replies on the page, 1 to 200; 50 if absent. */
      limit?: number;
      /** The room. */
      room: string;
      /** The seq of the message that started the thread. */
      seq: number;
    };
    answer: Page;
  };
  /** Lists the threads that the caller follows, in all rooms. */
  threads: {
    request: {
      /** Threads on the page, 1 to 100; 50 if absent. */
      limit?: number;
      /** `next` of the previous page. */
      next?: string;
    };
    answer: FollowedThreads;
  };
  /** Returns the settings that can be changed while the cluster runs, and who changed them. */
  tunables: {
    request: Record<string, never>;
    answer: TunedSettings;
  };
  /** Changes a setting on all nodes. */
  tune: {
    request: {
      /** The name of the setting, such as `joins.per_s`. */
      name: string;
      /** The new value. */
      value: number;
    };
    answer: TunedSettings;
  };
  /** Reports that the caller is typing in a room, or has stopped. */
  typing: {
    request: {
      /** The room. */
      room: string;
      /** Whether the caller is typing. */
      on: boolean;
    };
    answer: Empty;
  };
  /** Unarchives a room. */
  unarchive: {
    request: {
      /** The room. */
      room: string;
    };
    answer: Room;
  };
  /** Unarchives any group or open room. */
  unarchive_any_room: {
    request: {
      /** The room. */
      room: string;
    };
    answer: Empty;
  };
  /** Lifts a user's ban from a room. */
  unban: {
    request: {
      /** The room. */
      room: string;
      /** The user. */
      user: string;
    };
    answer: Empty;
  };
  /** Unblocks a user. */
  unblock: {
    request: {
      /** The user. */
      user: string;
    };
    answer: Empty;
  };
  /** Unfollows the thread under a message, and marks it as read. */
  unfollow_thread: {
    request: {
      /** The room. */
      room: string;
      /** The seq of the message. */
      seq: number;
    };
    answer: ReadMark;
  };
  /** Unmutes a member. */
  unmute: {
    request: {
      /** The room. */
      room: string;
      /** The user. */
      user: string;
    };
    answer: Empty;
  };
  /** Returns the caller's unread counts, added up over all joined rooms. */
  unread: {
    request: Record<string, never>;
    answer: Unread;
  };
  /** Removes a message from the caller's saved messages. */
  unsave_message: {
    request: {
      /** The room. */
      room: string;
      /** The seq of the message. */
      seq: number;
    };
    answer: Empty;
  };
  /** Unsubscribes this device from notifications. */
  unsubscribe: {
    request: Record<string, never>;
    answer: Empty;
  };
  /** Sets the caller's vote in a poll. */
  vote: {
    request: {
      /** The room. */
      room: string;
      /** The seq of the poll. */
      seq: number;
      /** The indexes of the chosen answers, from 0. An empty list withdraws the vote. */
      answers: Array<number>;
    };
    answer: Sent;
  };
  /** Returns a preview of a web page that a message links to. */
  web_preview: {
    request: {
      /** The link exactly as it appears in the message's text, which may be without `https://`; up to 2,048 bytes. */
      link: string;
      /** The room. */
      room: string;
      /** The seq of the message. */
      seq: number;
    };
    answer: WebPreview;
  };
  /** Lists the webhooks of a room, without their secrets. */
  webhooks: {
    request: {
      /** The room. */
      room: string;
    };
    answer: Webhooks;
  };
}

export type OperationName = keyof Operations;

/** What the server sends on its own. */
export interface Pushes {
  /** An event was logged in a room that the user has joined, or that the connection watches. Events of a room come in order of `seq`. */
  event: Event;
  /** The user was invited to a room, or joined one on another device. */
  room_added: Room;
  /** The user left a room, declined an invitation or was removed. */
  room_removed: PushRoomRemovedData;
  /** A read marker of the user moved, on any device, or the user has begun to follow a thread. */
  read: PushReadData;
  /** The user changed their own settings for a room on another device. */
  my_room: PushMyRoomData;
  /** The user changed which messages notify the account, on any device. */
  my_notifications: PushMyNotificationsData;
  /** The user's sections changed, on any device. Of two values the one with the greater version is newer. */
  sections: Sections;
  /** The user's inbox changed. */
  inbox: PushInboxData;
  /** A notification for the user. A client that shows it calls `notification_shown`. */
  notification: Notification;
  /** The notification with this tag is updated silently, or is `closed`. A client that has applied the change, or does not show the notification, calls `notification_shown`. */
  notification_changed: Notification;
  /** A member of a room has read or received more messages, as far as others may see it. */
  receipt: PushReceiptData;
  /** The state of a contact changed. */
  contact: PushContactData;
  /** The user blocked or unblocked somebody on another device. */
  block: PushBlockData;
  /** The user saved a message or took it out of the saved ones, on any device. */
  saved: PushSavedData;
  /** The name, picture or custom data of a user has changed. A client that shows them reads `profile` again. */
  profile_changed: PushProfileChangedData;
  /** The presence of a contact, or of a member of one of the user's rooms, changed. */
  presence: Presence;
  /** The user changed their own presence settings, on any device. */
  my_presence: MyPresence;
  /** Somebody is typing in a room, or has stopped. A notice expires by itself after a while. */
  typing: PushTypingData;
  /** New text of a live message. It may be lost: after a gap, call `live_text`. */
  part: PushPartData;
  /** Load shedding in a room changed: the room is so expensive for the node that listeners get fewer pushes for a while, or they get all of them again. */
  shed: PushShedData;
  /** The length of a room's log. Clients read the events that were not pushed from `history`. */
  head: PushHeadData;
  /** A watched room has events that watchers do not get. A client that has the room up to `after` or further now has it through `through`. */
  skip: PushSkipData;
  /** The crowd of a watched room, at most twice a second. */
  crowd: PushCrowdData;
  /** The server has ended a watch. */
  unwatched: PushUnwatchedData;
  /** The number of members of a room, sent shortly after it changed. */
  size: PushSizeData;
  /** A cursor that covers all earlier pushes. The next connection resumes from there if this one breaks. */
  cursor: string;
  /** The node is about to stop: the client should connect elsewhere. */
  drain: PushDrainData;
}

/** Operations that change nothing. */
export const READS: readonly OperationName[] = [
  'account',
  'accounts',
  'all_rooms',
  'audit',
  'bans',
  'blocks',
  'bot_tokens',
  'bots',
  'commands',
  'contacts',
  'default_rooms',
  'edits',
  'find_users',
  'first_admin',
  'history',
  'inbox',
  'inspect_room',
  'invitations',
  'link_card',
  'links',
  'listeners',
  'live_text',
  'mail',
  'me',
  'members',
  'mentions',
  'my_webhook',
  'nodes',
  'notification_settings',
  'open_rooms',
  'people',
  'pins',
  'poll_votes',
  'preview_link',
  'privacy',
  'profile',
  'reactions',
  'receipts',
  'reports',
  'room',
  'rooms',
  'saved_messages',
  'search',
  'second_factor',
  'secret_commit',
  'secret_device',
  'secret_room',
  'sections',
  'server_keys',
  'server_notifications',
  'server_rooms',
  'sessions',
  'sign_up_invitations',
  'sign_up_policy',
  'staff',
  'suspensions',
  'thread',
  'threads',
  'tunables',
  'unread',
  'web_preview',
  'webhooks',
];

/** The operations that are safe to retry: always, or if the request has this field. */
export const REPEATABLE: Readonly<Record<string, true | string>> = {
  account: true,
  accounts: true,
  all_rooms: true,
  append: true,
  archive: true,
  ask_to_stop: true,
  audit: true,
  bans: true,
  blocks: true,
  bot_tokens: true,
  bots: true,
  check_password: true,
  commands: true,
  commit: true,
  contacts: true,
  create_bot_token: 'secret',
  default_rooms: true,
  delete: true,
  delete_my_webhook: true,
  edit: 'cid',
  edits: true,
  end_poll: true,
  file_addresses: true,
  find_users: true,
  finish: true,
  first_admin: true,
  focus: true,
  follow_thread: true,
  forward: true,
  history: true,
  inbox: true,
  inspect_room: true,
  invitations: true,
  link_card: true,
  links: true,
  listeners: true,
  live_text: true,
  mail: true,
  mark_read: true,
  mark_received: true,
  mark_unread: true,
  me: true,
  members: true,
  mentions: true,
  my_webhook: true,
  nodes: true,
  notification_settings: true,
  notification_shown: true,
  open_rooms: true,
  people: true,
  pin: true,
  pins: true,
  poll_votes: true,
  presence: true,
  press: true,
  preview_link: true,
  privacy: true,
  profile: true,
  publish_key_packages: true,
  react: true,
  reactions: true,
  read_inbox: true,
  receipts: true,
  reports: true,
  reset_nickname: true,
  restore: true,
  room: true,
  rooms: true,
  save_message: true,
  saved_messages: true,
  search: true,
  second_factor: true,
  secret_commit: true,
  secret_device: true,
  secret_room: true,
  secret_send: true,
  sections: true,
  send: true,
  server_add_member: true,
  server_delete_user: true,
  server_keys: true,
  server_notifications: true,
  server_remove_member: true,
  server_room: 'key',
  server_rooms: true,
  server_send: true,
  server_set_room: true,
  server_user: true,
  sessions: true,
  set_commands: true,
  set_my_webhook: true,
  set_nickname: true,
  set_sections: true,
  sign_up_invitations: true,
  sign_up_policy: true,
  staff: true,
  stream_ticket: true,
  suspensions: true,
  thread: true,
  threads: true,
  tunables: true,
  unarchive: true,
  unfollow_thread: true,
  unread: true,
  unsave_message: true,
  vote: true,
  web_preview: true,
  webhooks: true,
};
