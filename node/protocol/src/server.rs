//! Requests and responses of a product's own server, and of the keys by which it is known.

pub mod notifications;

use madang_model::id::{Cid, RoomId, SessionId, UserId};
use madang_model::row::UserPermit;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::custom::Custom;
use super::fields::{Check, DisplayName, MemberLimit, PageLimit, Title, Topic};
use super::messages::Send;
use super::messages::buttons::Button;
use super::messages::content::Mentions;
use super::rooms::{INVITED_AT_CREATION_MAX, Role};

/// The longest key of a room, in bytes.
pub const ROOM_KEY_BYTES_MAX: usize = 128;
/// The longest subject, in bytes (OpenID Connect Core, section 2).
pub const SUBJECT_BYTES_MAX: usize = 255;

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
    /// Read as a user or as a room's owner, and list the rooms of keys.
    Read,
    /// Send, edit and upload as a user or as a room's owner.
    Write,
    /// Manage and moderate rooms as a user or as a room's owner.
    Moderate,
    /// Look up, suspend and delete the product's users.
    Accounts,
    /// Manage the bots of the product.
    Bots,
}

macro_rules! permissions {
    ($( #[doc = $doc:literal] $variant:ident $name:literal, )*) => {
        /// Something that the product can allow the users of a closed server.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
        #[serde(rename_all = "snake_case")]
        pub enum Permission {
            $( #[doc = $doc] $variant, )*
        }

        impl Permission {
            /// All of them.
            pub const ALL: [Self; [$($name),*].len()] = [$(Self::$variant),*];

            /// Its name in the protocol and in the settings.
            pub const fn name(self) -> &'static str {
                match self { $( Self::$variant => $name, )* }
            }

            /// How rows store it.
            pub const fn stored(self) -> UserPermit {
                match self { $( Self::$variant => UserPermit::$variant, )* }
            }

            /// What a user who lacks it is told.
            pub const fn refusal(self) -> &'static str {
                match self { $(
                    Self::$variant => concat!(
                        "this needs `", $name, "`, which the product has not allowed you (`product.users_may`, \
                         `product.users_may_not`, or `may` of `server_user`)"
                    ),
                )* }
            }
        }
    };
}

permissions! {
    /// Find, see and reach users without a shared group or direct room. It includes `find_rooms`.
    FindPeople "find_people",
    /// Find, watch and join open rooms.
    FindRooms "find_rooms",
    /// Create rooms, also direct ones.
    CreateRooms "create_rooms",
    /// Change the own display name.
    Rename "rename",
    /// Leave rooms.
    LeaveRooms "leave_rooms",
    /// Create bots and webhooks.
    CreateBots "create_bots",
    /// Delete the own account.
    DeleteAccount "delete_account",
    /// Set and remove the own picture.
    SetPicture "set_picture",
    /// Set a status.
    SetStatus "set_status",
    /// Edit the own messages.
    EditMessages "edit_messages",
    /// Delete the own messages.
    DeleteMessages "delete_messages",
    /// Upload files, and pictures of rooms.
    UploadFiles "upload_files",
}

impl Permission {
    /// A user has these only if the profile's `may` lists them, and the others unless `may_not` lists them.
    pub const OPT_IN: [Self; 6] = [
        Self::FindPeople,
        Self::FindRooms,
        Self::CreateRooms,
        Self::Rename,
        Self::LeaveRooms,
        Self::CreateBots,
    ];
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
    /// The preferred user id for a new user. If it is taken or is no user id, one is made from it. The response has the id
    /// that was assigned.
    pub user: Option<String>,
    /// The name shown to other users.
    #[schema(value_type = Option<String>, min_length = 1, max_length = 64)]
    pub name: Option<DisplayName>,
    /// Replaces the custom data about the user. Everybody who can see the profile can see it.
    pub custom: Option<Custom>,
    /// Replaces what this user may do on a closed server, in addition to `product.users_may` and in spite of
    /// `product.users_may_not`.
    pub may: Option<Vec<Permission>>,
}

/// Makes a group or an open room that no person owns, or finds the one with this key.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct MakeServerRoom {
    /// A key by which the product identifies the room, 1 to 128 bytes.
    pub key: Option<String>,
    /// Whether it is an open room, which anybody may join, instead of a group.
    pub open: Option<bool>,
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
    /// The maximum number of members, up to `limits.room_places_max`. If absent, 100, or 100,000 in an open room.
    #[schema(value_type = Option<u64>, minimum = 2)]
    pub places_max: Option<MemberLimit>,
}

/// Asks for a page of the rooms that server keys have made.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ServerRoomsPage {
    /// The name of a field at the top level of `custom`; all rooms if absent.
    pub field: Option<String>,
    /// Its value: a string without quotes, a number as it was written, `true` or `false`.
    pub value: Option<String>,
    /// Rooms on the page, 1 to 100; 50 if absent.
    #[schema(value_type = Option<u32>, minimum = 1, maximum = 100)]
    pub limit: Option<PageLimit<100>>,
    /// `next` of the previous page.
    #[serde(default, deserialize_with = "crate::json::unless_empty")]
    pub after: Option<String>,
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
    /// Whether a new member is notified, as of an invitation, and finds the room's newest message unread.
    pub notify: Option<bool>,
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
    /// With `live`: up to 20 users who may call `ask_to_stop`, beside the sender and moderators. If absent, the user whom the
    /// message answers may, or every member if it has neither `reply` nor `thread`.
    #[schema(value_type = Option<Vec<String>>)]
    pub stop_by: Option<Vec<UserId>>,
}

impl ServerSend {
    /// Who says it, and what.
    pub fn into_parts(self) -> (Option<UserId>, Send) {
        let Self { room, user, cid, text, after, reply, thread, mentions, custom, buttons, live, stop_by } =
            self;
        (
            user,
            Send {
                room,
                cid,
                text,
                after,
                content: None,
                reply,
                thread,
                mentions,
                custom,
                buttons,
                live,
                stop_by,
                keep_unread: None,
            },
        )
    }
}

/// Asks to delete a user of the product.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct DeleteServerUser {
    /// The user.
    #[schema(value_type = String)]
    pub user: UserId,
    /// `true` also deletes the user's messages, their files and the user's reactions in all rooms, and takes the user's name
    /// off votes, in the background.
    pub messages: Option<bool>,
}

impl Check for DeleteServerUser {}
impl Check for OfServerKey {}
impl Check for AddServerMember {}

impl Check for ServerRoomsPage {
    fn check(&self) -> Result<(), String> {
        if self.field.is_some() == self.value.is_some() {
            Ok(())
        } else {
            Err("fields `field` and `value`: give both, or neither for all rooms; in a query, an empty one counts as absent".into())
        }
    }
}

impl Check for PutServerUser {
    fn check(&self) -> Result<(), String> {
        if !(1..=SUBJECT_BYTES_MAX).contains(&self.subject.len()) {
            return Err(format!("field `subject`: 1 to {SUBJECT_BYTES_MAX} bytes are wanted"));
        }
        Ok(())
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
