//! Operations on accounts.

use madang_model::id::{IdentityId, LinkId, RoomId, SessionId, UserId};
use madang_model::row::{PictureRow, SectionEntry, Switch, Until};
use serde::{Deserialize, Serialize};

use super::contacts::ContactOp;
use super::second_factor::{CodeProof, SecondFactorOp};
use super::{AccountLinkOp, BotOp, GuardOp, KeyPackageOp, NotificationOp, PresenceOp, ServerAccountOp};

/// An operation on an account.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum AccountOp {
    /// Create the account.
    #[serde(rename = "1")]
    SignUp {
        /// The name shown to others.
        display_name: String,
        /// The password hash, a PHC string.
        password_hash: String,
        /// The normalized names under which searches find the user.
        #[serde(default)]
        names: Vec<String>,
    },
    /// Log a device in.
    #[serde(rename = "2")]
    OpenSession {
        /// The session's id, created by the node.
        session: SessionId,
        /// SHA-256 of the token's secret.
        #[serde(with = "serde_hash")]
        token_hash: [u8; 32],
        /// The device's name for people to read.
        device: String,
        /// The most sessions that the user may have; the oldest ones are ended.
        sessions_max: u16,
        /// The hash that the password was checked against. If the password changed in the meantime, the login
        /// is refused. Commands of earlier releases have `None` right after sign-up.
        #[serde(default)]
        checked: Option<String>,
    },
    /// An operation on the second factor.
    #[serde(rename = "180")]
    SecondFactor(SecondFactorOp),
    /// An operation that an account with a second factor accepts only with a code.
    #[serde(rename = "181")]
    WithCode {
        /// The code.
        proof: CodeProof,
        /// The operation.
        op: Box<AccountOp>,
    },
    /// Log a device out.
    #[serde(rename = "3")]
    CloseSession(SessionId),
    /// The same, and remember that the device is to delete its data.
    #[serde(rename = "184")]
    WipeSession(SessionId),
    /// Change the password, if the old hash is still the one that was checked.
    #[serde(rename = "4")]
    SetPassword {
        /// The hash that the old password was checked against, a PHC string.
        old_hash: String,
        /// The hash of the new password, a PHC string.
        new_hash: String,
        /// The session that stays logged in; all others end.
        keep: SessionId,
    },
    /// Change the profile.
    #[serde(rename = "5")]
    SetProfile {
        /// The new display name.
        display_name: String,
        /// The new normalized names under which searches find the user.
        #[serde(default)]
        names: Vec<String>,
    },
    /// Replace the hash of an unchanged password, if the old hash is still the one that was checked. All
    /// sessions stay.
    #[serde(rename = "6")]
    RenewPassword {
        /// The hash that the password was checked against, a PHC string.
        old_hash: String,
        /// The new hash of the same password, a PHC string.
        new_hash: String,
    },
    /// Change the user's own settings for a room; `None` leaves a setting as it is.
    #[serde(rename = "40")]
    SetRoom {
        /// The room.
        room: RoomId,
        /// Until when notifications are muted.
        quiet: Option<Until>,
        /// Whether the room is pinned to the top of the list.
        pinned: Option<Switch>,
        /// For how long notifications are muted, counted from the command's time; overrides `quiet`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        quiet_for_ms: Option<u64>,
    },
    /// Put a message into the user's saved ones, or take it out. The node that accepts the command checks that the
    /// user can read it.
    #[serde(rename = "127")]
    SetSaved {
        /// The message's room.
        room: RoomId,
        /// Its seq.
        seq: u64,
        /// Saved or not.
        to: Switch,
    },
    /// Replace the sections of the user's list of rooms. A repeat changes nothing.
    #[serde(rename = "230")]
    SetSections {
        /// The version that the user has read.
        version: u64,
        /// All sections.
        sections: Vec<SectionEntry>,
    },
    /// An operation on contacts, blocks or privacy settings.
    #[serde(rename = "60")]
    Contact(ContactOp),
    /// Set the user's picture, which a majority of the nodes of the user's shard has stored; `None` removes it.
    #[serde(rename = "70")]
    SetPicture(Option<PictureRow>),
    /// The device of this session was seen.
    #[serde(rename = "61")]
    SessionSeen(SessionId),
    /// An operation on the stored presence.
    #[serde(rename = "90")]
    Presence(PresenceOp),
    /// An operation on the user's notifications.
    #[serde(rename = "80")]
    Notification(NotificationOp),
    /// Delete the account. Its rooms and contacts are left in steps: see [`AccountSweep`](super::AccountSweep).
    #[serde(rename = "92")]
    Delete {
        /// The hash that the password was checked against; `None` if somebody else deletes the account.
        checked: Option<String>,
        /// Who deletes it, if it is not the user.
        by: Option<UserId>,
    },
    /// Like [`Self::Delete`], and all that the user has written is erased. From format 16 on.
    #[serde(rename = "95")]
    Erase {
        /// The hash that the password was checked against; `None` if somebody else deletes the account.
        checked: Option<String>,
        /// Who deletes it, if it is not the user.
        by: Option<UserId>,
    },
    /// End a session of somebody else.
    #[serde(rename = "93")]
    EndSession {
        /// The session.
        session: SessionId,
        /// Who ends it.
        by: UserId,
    },
    /// Give somebody else a new password, and end all sessions.
    #[serde(rename = "94")]
    GivePassword {
        /// The hash of the new password, a PHC string.
        new_hash: String,
        /// Who gives it.
        by: UserId,
    },
    /// Create the account with an invitation, which the staff shard has counted.
    #[serde(rename = "91")]
    SignUpInvited {
        /// The name shown to others.
        display_name: String,
        /// The password hash, a PHC string.
        password_hash: String,
        /// The normalized names under which searches find the user.
        names: Vec<String>,
        /// The invitation.
        invitation: LinkId,
    },
    /// An operation on the user's bots, or on a bot.
    #[serde(rename = "110")]
    Bot(BotOp),
    /// Create the account of an identity, without a password. Nothing happens if it has this account already.
    #[serde(rename = "100")]
    SignUpIdentity {
        /// The name shown to others.
        display_name: String,
        /// The normalized names under which searches find the user.
        names: Vec<String>,
        /// The identity.
        identity: IdentityId,
    },
    /// Log a device of an identity in, if this is its account.
    #[serde(rename = "101")]
    OpenIdentitySession {
        /// The identity.
        identity: IdentityId,
        /// The session. Each token of a device names the same one.
        session: SessionId,
        /// What stands for the SHA-256 of a token's secret.
        #[serde(with = "serde_hash")]
        token_hash: [u8; 32],
        /// The device's name for people to read.
        device: String,
        /// The most sessions that the user may have; the oldest ones are ended.
        sessions_max: u16,
        /// When the token was issued, milliseconds since the epoch.
        issued_ms: u64,
        /// Whether the account and the session keep the time of issue.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        keeps_time: bool,
    },
    /// Let the identity of a deleted account have a new one, whoever deleted it.
    #[serde(rename = "111")]
    Readmit {
        /// Who allows it.
        by: UserId,
    },
    /// Log a device in. If the user then has too many sessions, those end that were unused longest.
    #[serde(rename = "140")]
    LogIn {
        /// [`Self::OpenSession`] or [`Self::OpenIdentitySession`].
        open: Box<AccountOp>,
        /// The sessions that are in use now, whatever is stored about them. They end last.
        in_use: Vec<SessionId>,
    },
    /// An operation on the user's reset link or mail address.
    #[serde(rename = "141")]
    Link(AccountLinkOp),
    /// An operation on the server keys, or by one.
    #[serde(rename = "160")]
    Server(ServerAccountOp),
    /// An operation on the key packages of the user's devices.
    #[serde(rename = "250")]
    KeyPackages(KeyPackageOp),
    /// An operation on what guards the account.
    #[serde(rename = "182")]
    Guard(GuardOp),
    /// An operation that may change the ways into the account. What it changes is announced in the same write.
    #[serde(rename = "183")]
    Guarded {
        /// The user's own session that asks for it, if any.
        session: Option<SessionId>,
        /// The operation.
        op: Box<AccountOp>,
    },
}

impl AccountOp {
    /// The operation itself, without its code and its guard.
    pub fn bare(&self) -> &Self {
        match self {
            Self::WithCode { op, .. } | Self::Guarded { op, .. } => op.bare(),
            op => op,
        }
    }
}

/// Serializes 32 bytes as one binary value.
pub(super) mod serde_hash {
    use serde::{Deserializer, Serializer};

    pub(in crate::command) fn serialize<S: Serializer>(bytes: &[u8; 32], to: S) -> Result<S::Ok, S::Error> {
        to.serialize_bytes(bytes)
    }

    pub(in crate::command) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<[u8; 32], D::Error> {
        super::super::fixed(from)
    }
}
