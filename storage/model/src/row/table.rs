//! The tables of a shard. Each is declared once, here:
//!
//! - Its number is on disk: never renumber a table, never reuse a retired number.
//! - `key => row` are its types. [`TableKey`] says how the parts of a key are stored; `()` is a row without content.
//! - `slot` says how a key leads to its slot, and so to its shard.
//! - `deleted_with` names the deletions after which its rows are swept, by the prefix of their keys. A sweep visits
//!   the tables in the order of this list. The state machines delete all other rows themselves.
//! - `only_key` is the stored key of a table that has a single row.

mod declare;
mod key;
#[cfg(test)]
mod tests;

pub use declare::{DeletedWith, SlotBy, Table, TableInfo, TypeByKey};
use declare::{TableValue, tables};
pub use key::{KeyPart, SignUpLink, TableKey};

use super::*;
use crate::id::{Cid, Emoji, FileId, IdentityId, LinkId, ReportId, RoomId, SessionId, UserId};

tables! {
    // The raft group itself.

    /// The applied raft position, the membership, counters, and the state of META.
    SHARD = 1: &[u8] => TypeByKey, slot: Group;
    OUTBOX = 10: u64 => OutboxRow, slot: Group;
    /// By time and number. The entries of server keys are moved to [`AuditRow::KEYS_PART`].
    AUDIT = 48: (u64, u64) => AuditRow, slot: Group;
    /// The keys of [`AUDIT`], by each user whom the entry names.
    AUDIT_USER = 52: (&UserId, u64, u64) => (), slot: Group;

    // Rooms and their messages. A number after the room is a seq.

    ROOM = 2: &RoomId => RoomRow, slot: Room;
    MEMBER = 3: (&RoomId, &UserId) => MemberRow, slot: Room;
    ROOM_LOG = 4: (&RoomId, u64) => EventRow, slot: Room, deleted_with: Room;
    /// Recognizes repeated sends and edits.
    SENT = 5: (&RoomId, &UserId, &Cid) => SentRow, slot: Room, deleted_with: Room;
    ANNOTATIONS = 20: (&RoomId, u64) => AnnotationsRow, slot: Room, deleted_with: Room;
    /// A message before each edit, by seq and the number of the edit, from 1.
    VERSION = 21: (&RoomId, u64, u64) => VersionRow, slot: Room, deleted_with: Room;
    REACTION = 22: (&RoomId, u64, &Emoji, &UserId) => ReactionRow, slot: Room, deleted_with: Room;
    MY_REACTIONS = 23: (&RoomId, &UserId, u64) => MyReactionsRow, slot: Room, deleted_with: Room;
    /// The replies of threads, by the seqs of the root and of the reply.
    THREAD = 24: (&RoomId, u64, u64) => (), slot: Room, deleted_with: Room;
    PINS = 25: &RoomId => PinsRow, slot: Room, deleted_with: Room;
    BAN = 30: (&RoomId, &UserId) => BanRow, slot: Room, deleted_with: Room;
    LINKS = 31: &RoomId => LinksRow, slot: Room, deleted_with: Room;
    /// Who has joined through which link.
    LINK_USE = 32: (&RoomId, &LinkId, &UserId) => (), slot: Room, deleted_with: Room | RoomLink;
    /// Who was brought into a default room, which happens once.
    BROUGHT_IN = 135: (&RoomId, &UserId) => (), slot: Room, deleted_with: Room;
    FORMER_MEMBER = 33: (&RoomId, &UserId) => FormerMemberRow, slot: Room, deleted_with: Room;
    /// The size of a user's files in a room.
    FILE_TOTAL = 72: (&RoomId, &UserId) => FileTotalRow, slot: Room, deleted_with: Room;
    WEBHOOKS = 112: &RoomId => WebhooksRow, slot: Room, deleted_with: Room;
    WEBHOOK_TARGET = 113: (&RoomId, &LinkId) => WebhookTargetRow, slot: Room, deleted_with: Room;
    VOTE = 124: (&RoomId, u64, &UserId) => VoteRow, slot: Room, deleted_with: Room | Poll;
    SERVER_ROOM = 160: &RoomId => ServerRoomRow, slot: Room, deleted_with: Room;
    /// The messages that a sender is still writing.
    OPEN_LIVE = 161: (&RoomId, &UserId) => OpenLiveRow, slot: Room, deleted_with: Room;
    /// By room and the owner of the webhook.
    OWN_DELIVERY = 202: (&RoomId, &UserId) => OwnDeliveryRow, slot: Room, deleted_with: Room;
    /// How far the product's webhook is in looking for unread messages.
    UNREAD_DELIVERY = 203: &RoomId => OwnDeliveryRow, slot: Room, deleted_with: Room;
    UNREAD_POSTED = 204: (&RoomId, &UserId) => UnreadPostedRow, slot: Room, deleted_with: Room;
    SECRET_ROOM = 250: &RoomId => SecretRoomRow, slot: Room, deleted_with: Room;
    SECRET_COMMIT = 251: (&RoomId, u64) => SecretCommitRow, slot: Room, deleted_with: Room;
    /// The members who have chosen to be notified of all messages. A copy of [`UserRoomRow::subscription`].
    SUBSCRIBER = 84: (&RoomId, &UserId) => SubscriberRow, slot: Room, deleted_with: Room;
    /// By the key of the nickname.
    NICKNAME = 175: (&RoomId, u64) => NicknameRow, slot: Room, deleted_with: Room;
    /// By a name that the import derives from a message's old id, a member or a ban.
    IMPORTED = 176: (&RoomId, &str) => ImportedRow, slot: Room, deleted_with: Room;
    ARCHIVED_FOR = 170: &RoomId => ArchivedForRow, slot: Room, deleted_with: Room;
    /// Which of the two users of a direct room blocks the other. It holds for their secret room too.
    DIRECT_BLOCKS = 42: &RoomId => DirectBlocksRow, slot: Room;
    FILE = 70: (&RoomId, &FileId) => FileRow, slot: Room;
    /// Files that no message refers to yet, oldest first.
    WAITING_FILE = 71: (u64, &RoomId, &FileId) => (), slot: RoomAfterTime;
    ROOM_PICTURE = 130: &RoomId => PictureRow, slot: Room;
    /// Open rooms, by normalized title.
    DIRECTORY = 35: (&str, &RoomId) => (), slot: RoomAtEnd;
    /// The rooms that server keys have made, by the hashes of the fields of their custom data.
    ROOM_TERM = 163: (u64, &RoomId) => (), slot: RoomAtEnd;

    // Accounts.

    USER = 7: &UserId => UserRow, slot: User;
    SESSION = 8: (&UserId, &SessionId) => SessionRow, slot: User;
    USER_ROOM = 9: (&UserId, &RoomId) => UserRoomRow, slot: User;
    /// The entries of older archived rooms, which are not in [`USER_ROOM`].
    SHELVED_ROOM = 171: (&UserId, &RoomId) => UserRoomRow, slot: User;
    RECENT_ARCHIVE = 172: &UserId => RecentArchiveRow, slot: User;
    /// The rooms that a user left most recently, by number.
    LEFT_ROOM = 11: (&UserId, u64) => LeftRoomRow, slot: User, deleted_with: Account;
    LEFT_ROOMS = 12: &UserId => LeftRoomsRow, slot: User;
    /// The newest mentions of a user in all rooms, by number.
    MENTION = 26: (&UserId, u64) => MentionRow, slot: User, deleted_with: Account;
    /// The number of the mention in a message.
    MENTION_AT = 27: (&UserId, &RoomId, u64) => MentionNumberRow, slot: User, deleted_with: Account;
    /// The number of the newest mention.
    MENTIONS = 28: &UserId => MentionNumberRow, slot: User;
    CONTACT = 40: (&UserId, &UserId) => ContactRow, slot: User;
    BLOCK = 41: (&UserId, &UserId) => BlockRow, slot: User;
    CONTACT_SETTINGS = 43: &UserId => ContactSettingsRow, slot: User;
    /// Users whom every search finds, by normalized name.
    NAME = 44: (&str, &UserId) => (), slot: UserAtEnd;
    /// Users who are found only by those who share a room with them.
    HIDDEN_NAME = 51: (&str, &UserId) => (), slot: UserAtEnd;
    /// A copy of [`SUSPENSION`].
    SUSPENDED = 50: &UserId => SuspendedRow, slot: User;
    PRESENCE = 60: &UserId => PresenceRow, slot: User;
    /// A copy of [`FILE_TOTAL`].
    USER_FILES = 73: (&UserId, &RoomId) => FileTotalRow, slot: User;
    USER_FILES_SUM = 74: &UserId => FileTotalRow, slot: User;
    PICTURE = 75: &UserId => PictureRow, slot: User;
    NOTIFICATION_SETTINGS = 80: &UserId => NotificationSettingsRow, slot: User;
    INBOX = 81: &UserId => InboxRow, slot: User;
    /// Notifications that wait, by the time when they are due.
    PUSH_QUEUE = 82: (u64, &UserId, &NotificationSubject) => QueuedPushRow, slot: UserAfterTime;
    /// When the notification about a subject is due, and up to which seq the user was notified.
    PUSH_DUE = 83: (&UserId, &NotificationSubject) => PushDueRow, slot: User;
    /// Deleted accounts that are still in rooms or in the lists of others.
    DELETED_ACCOUNT = 92: &UserId => SweepRow, slot: User;
    /// Accounts that were deleted with their messages, until all rooms have been looked through.
    ERASED_ACCOUNT = 173: &UserId => SweepRow, slot: User;
    /// Accounts whose erasure is complete.
    FORGOTTEN_ACCOUNT = 174: &UserId => SweepRow, slot: User;
    IDENTITY = 100: &IdentityId => IdentityRow, slot: Identity;
    ACCOUNT_IDENTITY = 101: &UserId => AccountIdentityRow, slot: User;
    /// By owner.
    BOTS = 110: &UserId => BotsRow, slot: User;
    /// By bot: the suspension of its owner.
    OWNER_SUSPENDED = 111: &UserId => SuspendedRow, slot: User;
    SAVED = 129: &UserId => SavedRow, slot: User;
    SECOND_FACTOR = 180: &UserId => SecondFactorRow, slot: User;
    ACCOUNT_GUARD = 181: &UserId => AccountGuardRow, slot: User;
    REVOCATION = 182: &UserId => RevocationRow, slot: User;
    SECTIONS = 230: &UserId => SectionsRow, slot: User;
    DISPLACED_SESSIONS = 140: &UserId => DisplacedSessionsRow, slot: User;
    RESET_LINK = 141: &UserId => ResetLinkRow, slot: User;
    MAIL = 142: &UserId => MailRow, slot: User;
    /// Users by their confirmed mail address, in lower case. Several may have the same.
    MAIL_ADDRESS = 143: (&str, &UserId) => (), slot: UserAtEnd;
    BOT_COMMANDS = 162: &UserId => BotCommandsRow, slot: User;
    SECRET_USER = 252: &UserId => SecretUserRow, slot: User;
    /// There is one for each device in [`SECRET_USER`].
    KEY_PACKAGES = 253: (&UserId, &SessionId) => KeyPackagesRow, slot: User;

    // The staff's shard.

    STAFF = 45: &UserId => StaffRow, slot: Staff;
    REPORT = 46: &ReportId => ReportRow, slot: Staff;
    /// By state, then oldest first.
    REPORT_QUEUE = 47: (ReportState, u64, &ReportId) => (), slot: Staff;
    /// The reports that wait for the product's webhook, oldest first.
    REPORT_POST = 205: (u64, &ReportId) => (), slot: Staff;
    SUSPENSION = 49: &UserId => SuspensionRow, slot: Staff;
    /// The invitations to sign up.
    SIGN_UP_LINKS = 90: () => LinksRow, slot: Staff, only_key: "links";
    /// Who has signed up with which invitation.
    SIGN_UP_USE = 91: (SignUpLink, &UserId) => (), slot: Staff, deleted_with: Invitation;
    DEFAULT_ROOMS = 134: () => DefaultRoomsRow, slot: Staff, only_key: "rooms";
    COMMUNITY = 231: () => CommunityRow, slot: Staff, only_key: "community";
    OWN_WEBHOOKS = 200: () => OwnWebhooksRow, slot: Staff, only_key: "webhooks";
    /// By owner.
    OWN_WEBHOOK = 201: &UserId => OwnWebhookRow, slot: Staff;

    /// The key prefixes under which rows wait to be deleted in the background.
    SWEEP = 34: &[u8] => SweepRow, slot: SweptPrefix;

    // The directory of open rooms by id, which the first release may have left.
    [retired: 6]
}

/// The tables that are swept after a deletion, in order.
pub fn deleted_with(deletion: DeletedWith) -> Vec<u8> {
    ALL.iter().filter(|table| table.deleted_with.contains(&deletion)).map(|table| table.id).collect()
}

/// The rows of [`SHARD`] that have the type `R`.
pub const fn shard_rows<'k, R: Row>() -> Table<&'k [u8], R> {
    Table::new(id::SHARD, "")
}
