//! Operations on server keys, and those that a product's server asks for with one. Repeats change nothing.

use madang_model::id::{IdentityId, SessionId, UserId};
use madang_model::row::{BotScopes, CustomData, Role, ServerAct, UserPermit};
use serde::{Deserialize, Serialize};

use super::account::serde_hash;

/// An operation on the account [`UserId::of_server`], or by a key on another one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ServerAccountOp {
    /// Make a key. The first one creates the account. Unlike a login, it never ends another one.
    #[serde(rename = "1")]
    AddKey {
        /// The key's id, created by the node.
        session: SessionId,
        /// SHA-256 of the key's secret.
        #[serde(with = "serde_hash")]
        token_hash: [u8; 32],
        /// Its name for people to read.
        name: String,
        /// What it may do.
        scopes: BotScopes,
        /// Who makes it.
        by: UserId,
    },
    /// End a key.
    #[serde(rename = "2")]
    RevokeKey {
        /// The key's id.
        session: SessionId,
        /// Who ends it.
        by: UserId,
    },
    /// As [`AccountOp::SignUpIdentity`](super::AccountOp::SignUpIdentity), and audited.
    #[serde(rename = "3")]
    CreateUser {
        /// The name of the key.
        key: String,
        /// The name shown to others.
        display_name: String,
        /// The normalized names under which searches find the user.
        names: Vec<String>,
        /// The identity.
        identity: IdentityId,
    },
    /// Change a user; `None` leaves something as it is.
    #[serde(rename = "4")]
    DescribeUser {
        /// The name of the key.
        key: String,
        /// The display name, and the normalized names under which searches find the user.
        name: Option<(String, Vec<String>)>,
        /// The product's data.
        custom: Option<CustomData>,
    },
    /// Store what the issuer calls the user, at a login or for a key.
    #[serde(rename = "5")]
    KeepSubject(String),
    /// Delete a user. Its identity may have a new account.
    #[serde(rename = "6")]
    DeleteUser {
        /// The name of the key.
        key: String,
    },
    /// The same, and have the user's messages deleted. Refused if the user was deleted without them.
    #[serde(rename = "20")]
    EraseUser {
        /// The name of the key.
        key: String,
    },
    /// Set the display name of [`UserId::of_server`].
    #[serde(rename = "7")]
    NameSystem(String),
    /// Replace the permits of a user who has an identity.
    #[serde(rename = "8")]
    SetPermits {
        /// The name of the key.
        key: String,
        /// The permits, sorted.
        permits: Vec<UserPermit>,
    },
    /// Audit what a key does to a bot with the commands of any owner. A repeat is audited again.
    #[serde(rename = "9")]
    AuditBot {
        /// The name of the key.
        key: String,
        /// What it does.
        act: ServerAct,
    },
    /// Give a user the rest of what its creation asked for. The audit log has the creation.
    #[serde(rename = "10")]
    CompleteUser {
        /// The product's data; `None` leaves it as it is.
        custom: Option<CustomData>,
        /// The permits, sorted; `None` leaves them as they are.
        permits: Option<Vec<UserPermit>>,
    },
}

/// What a new room of a server gets.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoomSetup {
    /// Under what the room is listed. The node derives them from the product's data.
    pub terms: Vec<u64>,
    /// The most members; `None`: as many as any room of its kind.
    pub places_max: Option<u64>,
    /// Set for an open room: its title as the directory sorts it. From format 16 on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub open_as: Option<String>,
}

/// What a server does to a room. It needs no place in it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ServerRoomOp {
    /// Create a group or an open room that nobody owns, with its members. If it was deleted, the answer is that there is
    /// no such room.
    #[serde(rename = "1")]
    Create {
        /// The product's name for it: see [`keyed_room`](crate::room::keyed_room).
        room_key: Option<String>,
        /// Title, may be empty.
        title: String,
        /// Topic, may be empty.
        topic: String,
        /// Who is in it at once.
        members: Vec<UserId>,
        /// The product's data.
        custom: Option<CustomData>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        setup: Option<RoomSetup>,
    },
    /// Change the room; `None` leaves something as it is.
    #[serde(rename = "2")]
    Change {
        /// The title.
        title: Option<String>,
        /// The topic.
        topic: Option<String>,
        /// The new title, if any, as the directory sorts it.
        sort_title: String,
        /// The product's data. Its change is an event only with `terms`.
        custom: Option<CustomData>,
        /// Under what the room is listed with this data.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        terms: Vec<u64>,
    },
    /// Make somebody a joined member, without an invitation.
    #[serde(rename = "3")]
    AddMember {
        /// The user.
        user: UserId,
        /// The role; `None`: a member keeps it, and a new one has the lowest.
        role: Option<Role>,
        /// The owner, if the user is a bot: the owner's ban or mute keeps it out.
        bot_owner: Option<UserId>,
        /// Whether a new member is notified, and finds the newest message unread.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        notify: bool,
    },
    /// Remove a member, or an invitation.
    #[serde(rename = "4")]
    RemoveMember(UserId),
}

impl ServerAccountOp {
    /// Approximate size in bytes, beside what every operation on an account has.
    pub(super) fn approx_bytes(&self) -> usize {
        if let Self::DescribeUser { custom, .. } | Self::CompleteUser { custom, .. } = self {
            bytes_of(custom.as_ref())
        } else {
            0
        }
    }
}

impl ServerRoomOp {
    /// Approximate size in bytes.
    pub(super) fn approx_bytes(&self) -> usize {
        256 + match self {
            Self::Create { topic, members, custom, setup, .. } => {
                let terms = setup.as_ref().map_or(0, |setup| setup.terms.len());
                topic.len() + members.len() * 32 + bytes_of(custom.as_ref()) + terms * 9
            }
            Self::Change { topic, custom, terms, .. } => {
                topic.as_ref().map_or(0, String::len) + bytes_of(custom.as_ref()) + terms.len() * 9
            }
            Self::AddMember { .. } | Self::RemoveMember(_) => 0,
        }
    }
}

fn bytes_of(custom: Option<&CustomData>) -> usize {
    custom.map_or(0, |custom| custom.0.len())
}
