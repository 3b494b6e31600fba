//! The reasons for which a state machine refuses a command.

use serde::{Deserialize, Serialize};

use super::MetaRefusal;

/// A refusal: nothing was changed, and every replica refused in the same way.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum Refusal {
    /// The room does not exist, or the user may not see it.
    #[serde(rename = "1")]
    #[error("there is no such room")]
    NoRoom,
    /// The user does not exist.
    #[serde(rename = "2")]
    #[error("there is no such user")]
    NoUser,
    /// The user is not a member of the room, or not in the required state.
    #[serde(rename = "3")]
    #[error("that user is not in this room")]
    NotMember,
    /// The user's role does not allow it.
    #[serde(rename = "4")]
    #[error("your role in this room does not allow that")]
    Forbidden,
    /// The room can only be joined by invitation.
    #[serde(rename = "5")]
    #[error("this room is entered by invitation")]
    InviteOnly,
    /// The user name is taken.
    #[serde(rename = "6")]
    #[error("that user name is taken")]
    UserExists,
    /// The cid was used for another message.
    #[serde(rename = "7")]
    #[error("this cid was used for another message")]
    CidConflict,
    /// The send named in `after` is not in the log.
    #[serde(rename = "8")]
    #[error("the send named in `after` is not in the log: retry from the first unanswered send on")]
    OutOfOrder,
    /// A direct room cannot be changed.
    #[serde(rename = "9")]
    #[error("a direct room has exactly its two people and cannot be changed")]
    DirectRoom,
    /// The owner may leave only as the last member, or after handing the room over.
    #[serde(rename = "10")]
    #[error("hand the room over to another member before you leave")]
    OwnerLeaves,
    /// The room is full.
    #[serde(rename = "11")]
    #[error("the room is full: it has places for {max} people")]
    RoomFull {
        /// The most members.
        max: u64,
    },
    /// A room with this id exists already.
    #[serde(rename = "12")]
    #[error("there is already a room with this id")]
    RoomExists,
    /// The password was changed in the meantime.
    #[serde(rename = "13")]
    #[error("the password was changed meanwhile")]
    PasswordChanged,
    /// The user's sections have another version than the command names.
    #[serde(rename = "230")]
    #[error("the sections were changed meanwhile: read them, and make the change again")]
    SectionsChanged,
    /// The cluster has already been formed.
    #[serde(rename = "14")]
    #[error("the cluster is formed already")]
    AlreadyFormed,
    /// The command does not belong to this group: a bug in the sender.
    #[serde(rename = "15")]
    #[error("this group does not decide that")]
    WrongGroup,
    /// A split has given the command's room or user to another shard: it is to be sent there.
    #[serde(rename = "150")]
    #[error("its shard has just been split: try again")]
    OtherShard,
    /// The feature is switched off for this room or the whole cluster, or the room is too large for it.
    #[serde(rename = "90")]
    #[error("this is switched off here, or the room is too large for it")]
    SwitchedOff,
    /// META refused.
    #[serde(rename = "16")]
    #[error(transparent)]
    Meta(#[from] MetaRefusal),
    /// There is no message at that seq.
    #[serde(rename = "20")]
    #[error("there is no message at that seq of this room")]
    NoMessage,
    /// The message was deleted.
    #[serde(rename = "21")]
    #[error("the message was deleted")]
    MessageGone,
    /// A limit is reached.
    #[serde(rename = "22")]
    #[error("there can be at most {max} {what}")]
    TooMany {
        /// What is limited.
        what: String,
        /// The limit.
        max: u64,
    },
    /// A message in a thread cannot be the root of another thread.
    #[serde(rename = "23")]
    #[error("the root of a thread must be a message that is in no thread itself")]
    NoThread,
    /// The account has a second factor, and the command has no code.
    #[serde(rename = "180")]
    #[error("this account has a second factor: add `code`, from the authenticator app or a recovery code")]
    CodeRequired,
    /// Too many wrong codes in a row.
    #[serde(rename = "181")]
    #[error("too many wrong codes were tried for this account: wait {retry_after_ms} ms")]
    TooManyCodes {
        /// How long until the next code is looked at.
        retry_after_ms: u64,
    },
    /// The account has a second factor already.
    #[serde(rename = "182")]
    #[error("this account has a second factor already: `end_second_factor` turns it off")]
    HasSecondFactor,
    /// The account has no second factor, or not the one that is to be confirmed.
    #[serde(rename = "183")]
    #[error(
        "there is no such second factor: set one up with `begin_second_factor`, and confirm it in the same session"
    )]
    NoSecondFactor,
    /// An edit cannot change the type of a message's content.
    #[serde(rename = "24")]
    #[error("an edit needs `text` for a text message, and `data` for an opaque one")]
    OtherContent,
    /// The room has no such file, or the user may not send it.
    #[serde(rename = "25")]
    #[error("this room has no such file that you uploaded and did not send yet")]
    NoFile,
    /// The member is muted.
    #[serde(rename = "40")]
    #[error("you are muted in this room")]
    Muted {
        /// How long the mute still lasts, in milliseconds; `None`: for good.
        retry_after_ms: Option<u64>,
    },
    /// The user is banned.
    #[serde(rename = "41")]
    #[error("banned from this room")]
    Banned {
        /// How long the ban still lasts, in milliseconds; `None`: for good.
        retry_after_ms: Option<u64>,
    },
    /// Slow mode: the member's last message is too recent.
    #[serde(rename = "42")]
    #[error("this room is in slow mode: wait {retry_after_ms} ms before your next message")]
    SlowMode {
        /// When the member may send again, in milliseconds from now.
        retry_after_ms: u64,
    },
    /// The room is archived, and so read-only.
    #[serde(rename = "43")]
    #[error("the room is archived: it can be read, and nothing else")]
    Archived,
    /// The invitation link is unknown, expired or used up.
    #[serde(rename = "44")]
    #[error("this link is not valid (any more)")]
    LinkExpired,
    /// The room has switched this feature off.
    #[serde(rename = "45")]
    #[error("this is switched off in this room")]
    FeatureOff,
    /// Moderators have frozen the room.
    #[serde(rename = "46")]
    #[error("this room is frozen: only its moderators can write until they end that")]
    Frozen,
    /// The operation needs an open room.
    #[serde(rename = "47")]
    #[error("this works only in an open room")]
    NotOpen,
    /// Another member has this nickname.
    #[serde(rename = "48")]
    #[error("another member of this room has that nickname: choose a different one")]
    NicknameTaken,
    /// The other user does not accept this from the sender. The reason is not disclosed.
    #[serde(rename = "60")]
    #[error("that user does not accept this from you")]
    Private,
    /// One of the user's lists is full.
    #[serde(rename = "61")]
    #[error("the list is full: it has places for {max}")]
    ListFull {
        /// Its limit.
        max: u64,
    },
    /// There is no contact request to answer.
    #[serde(rename = "62")]
    #[error("that user has not asked you")]
    NotAsked,
    /// The user has to lift the own block first.
    #[serde(rename = "63")]
    #[error("you have blocked that user: unblock them first")]
    BlockedByYou,
    /// The operation needs another user than oneself.
    #[serde(rename = "64")]
    #[error("that is yourself")]
    Yourself,
    /// Only the staff may do this.
    #[serde(rename = "65")]
    #[error("that is for the staff of this cluster")]
    NotStaff,
    /// The report does not exist.
    #[serde(rename = "66")]
    #[error("there is no such report")]
    NoReport,
    /// Another staff member handles the report.
    #[serde(rename = "67")]
    #[error("somebody else has taken this report")]
    ReportTaken,
    /// The report has to be taken first.
    #[serde(rename = "68")]
    #[error("take the report first")]
    ReportNotTaken,
    /// The report is closed.
    #[serde(rename = "69")]
    #[error("this report is closed")]
    ReportClosed,
    /// A staff member has to be dismissed before being suspended.
    #[serde(rename = "70")]
    #[error("that user is on the staff: an admin must dismiss them first")]
    OfStaff,
    /// The user is suspended.
    #[serde(rename = "71")]
    #[error("this account is suspended{}", because(reason))]
    Suspended {
        /// The reason; may be empty.
        reason: String,
        /// How long the suspension still lasts, in milliseconds; `None`: for good.
        retry_after_ms: Option<u64>,
    },
    /// The account does not belong to the identity: another name has to be found. Clients never see it.
    #[serde(rename = "100")]
    #[error("this account belongs to somebody else")]
    OtherIdentity,
    /// The session was ended after the token had been issued.
    #[serde(rename = "101")]
    #[error("this session was ended: log in again, since only a newer token opens it")]
    TokenOutdated,
    /// There is no such invitation to sign up, or it was revoked.
    #[serde(rename = "91")]
    #[error("this invitation is not valid: copy the whole link, or ask for a new one")]
    InvitationUnknown,
    /// The invitation to sign up has expired.
    #[serde(rename = "92")]
    #[error("this invitation has expired: ask for a new one")]
    InvitationExpired,
    /// The invitation to sign up has admitted as many people as it may.
    #[serde(rename = "93")]
    #[error("this invitation is used up: ask for a new one")]
    InvitationUsedUp,
    /// The room has no such webhook, or it was deleted.
    #[serde(rename = "110")]
    #[error("there is no such webhook (any more): an admin of the room can make a new one")]
    NoWebhook,
    /// The message is no poll.
    #[serde(rename = "121")]
    #[error("the message at that seq is no poll")]
    NoPoll,
    /// The poll has no such answer.
    #[serde(rename = "122")]
    #[error("field `answers`: this poll has {answers} answers, which are counted from 0")]
    NoAnswer {
        /// How many it has.
        answers: u64,
    },
    /// The poll lets a voter choose only one answer.
    #[serde(rename = "123")]
    #[error("field `answers`: in this poll you can choose only one")]
    OneAnswer,
    /// The poll was ended, or its time is over.
    #[serde(rename = "124")]
    #[error("this poll has ended: votes can no longer be given, changed or taken back")]
    PollEnded,
    /// A poll cannot be edited.
    #[serde(rename = "125")]
    #[error("a poll cannot be edited, since its votes would mean something else: delete it and ask again")]
    PollFixed,
    /// The message has no such button.
    #[serde(rename = "160")]
    #[error("field `button`: this message has no button with that id, or no longer has it")]
    NoButton,
    /// The message is still being written.
    #[serde(rename = "161")]
    #[error("this message is still being written: finish it before you edit it")]
    StillWriting,
    /// The message was written live, and has ended.
    #[serde(rename = "162")]
    #[error("this message has ended and takes no more text: edit it, or send a new one")]
    LiveEnded,
    /// The message was not written live.
    #[serde(rename = "163")]
    #[error("the message at that seq was not sent with `live`")]
    NotLive,
    /// A part does not continue the text. Decided by the node that holds the text, not by a state machine.
    #[serde(rename = "164")]
    #[error("this part does not continue the text, which has {length} bytes: send again from that offset")]
    WrongOffset {
        /// The length of the text so far, in bytes.
        length: u64,
    },
    /// A server does not decide who owns a room.
    #[serde(rename = "165")]
    #[error("a server cannot appoint, demote or remove the owner of a room: the owner hands it over first")]
    OwnerFixed,
    /// The sender has not seen the newest commit of a secret room.
    #[serde(rename = "250")]
    #[error("this room is in another epoch: read its log up to the newest commit, and try again from there")]
    StaleEpoch,
    /// The roster of a secret room does not fit its members' devices.
    #[serde(rename = "251")]
    #[error(
        "the roster does not fit the devices of this room's members: read `secret_room`, and commit a roster that has \
         your device and only devices that are listed there"
    )]
    CommitNeeded,
    /// A secret room does not take this.
    #[serde(rename = "252")]
    #[error(
        "this room is secret: it takes only encrypted messages and files, by `secret_send`, has at most 100 places, and \
         has no bots, webhooks, imports or default members"
    )]
    SecretRoom,
    /// The session is no device, or the room does not know it yet.
    #[serde(rename = "253")]
    #[error(
        "this session is not known as a device: call `publish_key_packages`, or try again in a moment if you have"
    )]
    NoDevice,
    /// The operation is only for secret rooms.
    #[serde(rename = "254")]
    #[error("this room is not secret: a room can be made secret only when it is created")]
    NotSecret,
    /// Another device claims key packages for the next commit.
    #[serde(rename = "255")]
    #[error("another device is preparing a commit: wait for that commit, or {retry_after_ms} ms")]
    TurnTaken {
        /// How long its turn still lasts, in milliseconds.
        retry_after_ms: u64,
    },
    /// The fields of an operation on a secret room, or on key packages, do not fit together.
    #[serde(rename = "256")]
    #[error("{what}")]
    BadSecret {
        /// What is wrong, as a sentence.
        what: String,
    },
}

impl Refusal {
    /// A [`Self::BadSecret`].
    pub(crate) fn bad_secret(what: &str) -> Self {
        Self::BadSecret { what: what.to_owned() }
    }
}

fn because(reason: &str) -> String {
    if reason.is_empty() { String::new() } else { format!(": {reason}") }
}
