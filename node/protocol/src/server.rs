//! Requests and responses of a product's own server, and of the keys by which it is known.

use madang_model::id::{Cid, RoomId, SessionId, UserId};
use madang_model::reserved_names::check_new_name;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::custom::Custom;
use super::fields::{Check, DisplayName, Title, Topic};
use super::messages::Send;
use super::messages::buttons::Button;
use super::messages::content::Mentions;
use super::rooms::{INVITED_AT_CREATION_MAX, Role};

/// The longest key of a room, in bytes.
const ROOM_KEY_BYTES_MAX: usize = 128;
/// The longest subject, in bytes (OpenID Connect Core, section 2).
const SUBJECT_BYTES_MAX: usize = 255;

/// Something that a server key may be allowed to do.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum KeyScope {
    /// Create and update users.
    Users,
    /// Make and change rooms, add and remove members.
    Rooms,
    /// Send as a member or as the system.
    Send,
    /// Set the account-wide webhook, which receives the events of all rooms.
    Webhook,
}

/// The server keys.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct ServerKeys {
    /// The keys, oldest first.
    pub keys: Vec<ServerKeyInfo>,
}

/// A server key, without its secret.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct ServerKeyInfo {
    /// Its id.
    #[schema(value_type = String)]
    pub id: SessionId,
    /// Its name, which the audit log shows.
    pub name: String,
    /// Its scopes.
    pub scopes: Vec<KeyScope>,
    /// When it was created.
    pub created_ms: u64,
    /// When it was last used, accurate to about five minutes.
    pub seen_ms: u64,
}

/// Names a server key.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct OfServerKey {
    /// The id of the key.
    #[schema(value_type = String)]
    pub id: SessionId,
}

/// Creates or updates the user to whom the product's tokens with this subject lead.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct PutServerUser {
    /// The product's own id of the user: `sub` in its tokens. 1 to 255 bytes.
    pub subject: String,
    /// `iss` in these tokens. Needed only if two issuers are configured.
    pub issuer: Option<String>,
    /// The preferred user id for a new user. The response has the id that was assigned.
    #[schema(value_type = Option<String>)]
    pub user: Option<UserId>,
    /// The name shown to other users.
    #[schema(value_type = Option<String>, min_length = 1, max_length = 64)]
    pub name: Option<DisplayName>,
    /// Replaces the custom data about the user. Everybody who can see the profile can see it.
    pub custom: Option<Custom>,
}

/// Makes a group that no person owns, or finds the one with this key.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct MakeServerRoom {
    /// A key by which the product identifies the room, 1 to 128 bytes.
    pub key: Option<String>,
    /// Its title.
    #[schema(value_type = String, max_length = 128)]
    pub title: Title,
    /// Its topic.
    #[schema(value_type = Option<String>, max_length = 512)]
    pub topic: Option<Topic>,
    /// Up to 99 users, who join at once.
    #[serde(default)]
    #[schema(value_type = Option<Vec<String>>, max_items = 99)]
    pub members: Vec<UserId>,
    /// Custom data about the room, set with a server key.
    pub custom: Option<Custom>,
}

/// Changes a room; what is absent stays.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SetServerRoom {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// Its title.
    #[schema(value_type = Option<String>, max_length = 128)]
    pub title: Option<Title>,
    /// Its topic.
    #[schema(value_type = Option<String>, max_length = 512)]
    pub topic: Option<Topic>,
    /// Replaces the custom data about the room.
    pub custom: Option<Custom>,
}

/// Makes a user a member, without an invitation.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct AddServerMember {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// The user.
    #[schema(value_type = String)]
    pub user: UserId,
    /// The member's role.
    pub role: Option<Role>,
}

/// Sends a message as a member, or as the system.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ServerSend {
    /// The room to send to.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// The member as whom the message is sent. If absent, it is sent as the system.
    #[schema(value_type = Option<String>)]
    pub user: Option<UserId>,
    /// The server's own id for this send, unique per sender and room.
    #[schema(value_type = String, min_length = 1, max_length = 64)]
    pub cid: Cid,
    /// The text, 1 to `limits.text_bytes_max` bytes; may be empty with `live`.
    pub text: String,
    /// The cid of the sender's previous send, which must already be in the log.
    #[schema(value_type = Option<String>)]
    pub after: Option<Cid>,
    /// The seq of the message that this one replies to.
    pub reply: Option<u64>,
    /// The seq of the thread's root, if this is a reply in a thread. The root must not be in a thread itself.
    pub thread: Option<u64>,
    /// The users that the message mentions.
    #[serde(default, deserialize_with = "crate::json::object")]
    pub mentions: Option<Mentions>,
    /// Custom data that the product attaches to the message.
    pub custom: Option<Custom>,
    /// Up to 10 buttons below the message.
    pub buttons: Option<Vec<Button>>,
    /// Whether it is a live message, whose text continues with `append` and ends with `finish`.
    pub live: Option<bool>,
}

impl ServerSend {
    /// Who says it, and what.
    pub fn into_parts(self) -> (Option<UserId>, Send) {
        let Self { room, user, cid, text, after, reply, thread, mentions, custom, buttons, live } = self;
        (user, Send { room, cid, text, after, content: None, reply, thread, mentions, custom, buttons, live })
    }
}

impl Check for OfServerKey {}
impl Check for AddServerMember {}

impl Check for PutServerUser {
    fn check(&self) -> Result<(), String> {
        if !(1..=SUBJECT_BYTES_MAX).contains(&self.subject.len()) {
            return Err(format!("field `subject`: 1 to {SUBJECT_BYTES_MAX} bytes are wanted"));
        }
        self.user.as_ref().map_or(Ok(()), check_new_name).map_err(|why| format!("field `user`: {why}"))
    }

    fn custom(&mut self) -> Option<&mut Custom> {
        self.custom.as_mut()
    }
}

impl Check for MakeServerRoom {
    fn check(&self) -> Result<(), String> {
        if self.key.as_ref().is_some_and(|key| !(1..=ROOM_KEY_BYTES_MAX).contains(&key.len())) {
            return Err(format!("field `key`: 1 to {ROOM_KEY_BYTES_MAX} bytes are wanted"));
        }
        if self.members.len() > INVITED_AT_CREATION_MAX {
            return Err(format!(
                "field `members`: up to {INVITED_AT_CREATION_MAX} users at once; `server_add_member` adds more"
            ));
        }
        Ok(())
    }

    fn custom(&mut self) -> Option<&mut Custom> {
        self.custom.as_mut()
    }
}

impl Check for SetServerRoom {
    fn check(&self) -> Result<(), String> {
        match (&self.title, &self.topic, &self.custom) {
            (None, None, None) => Err("field `title`, `topic` or `custom`: one of them is wanted".into()),
            _ => Ok(()),
        }
    }

    fn custom(&mut self) -> Option<&mut Custom> {
        self.custom.as_mut()
    }
}

impl Check for ServerSend {
    fn check(&self) -> Result<(), String> {
        self.clone().into_parts().1.check()
    }

    fn custom(&mut self) -> Option<&mut Custom> {
        self.custom.as_mut()
    }
}
