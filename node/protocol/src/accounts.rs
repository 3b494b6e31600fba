//! Requests and responses of accounts and sessions.

pub mod invitations;
pub mod passwords;
pub mod reset_links;
pub mod second_factor;

use madang_model::id::{DeviceKey, RoomId, SessionId, UserId};
use madang_model::reserved_names::check_new_name;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use self::invitations::SignUpCode;
use super::custom::Custom;
use super::fields::{Check, DeviceName, DisplayName, DurationMs, Password, Secret};
use super::server::Permission;
use crate::watching::check_followed;

/// An object without fields.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Empty {}

/// Opens a WebSocket session; the first command of a connection.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Connect {
    /// The token of a login, or the code of a watch link.
    #[schema(value_type = String)]
    pub token: Secret,
    /// The last cursor of the previous connection, to resume from there.
    pub cursor: Option<String>,
    /// Up to 100 rooms, as in the operation `follow`. It holds for what was missed too.
    #[schema(value_type = Option<Vec<String>>, max_items = 100)]
    pub follow: Option<Vec<RoomId>>,
}

/// Replaces the token of a connection. Only tokens that expire need it: those of another issuer.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RenewToken {
    /// A newer token of the same user and device.
    #[schema(value_type = String)]
    pub token: Secret,
}

/// The connection continues with the new token.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
pub struct TokenRenewed {
    /// How long it is valid, in milliseconds; absent: as long as the session exists.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub token_ms: Option<u64>,
}

/// Whether the session could resume from the cursor.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Resume {
    /// All missed events were pushed before this response.
    Ok,
    /// Too many events were missed, or they cannot be replayed: the client reads them from `rooms` and
    /// `history`.
    Limited,
    /// The cursor is not from this cluster: the client starts from scratch.
    Reset,
}

/// The session is open.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Connected {
    /// The user of the session.
    #[schema(value_type = String)]
    pub user: UserId,
    /// The session of the token.
    #[schema(value_type = String)]
    pub session: SessionId,
    /// The node that handles this connection.
    pub node: String,
    /// How often an idle connection is pinged, in milliseconds.
    pub ping_ms: u64,
    /// Limits for clients.
    pub limits: ClientLimits,
    /// Whether the session could resume from the cursor; absent if the request had none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub resume: Option<Resume>,
    /// The cursor to resume from if this connection breaks.
    pub cursor: String,
    /// Nodes to connect to if this one becomes unreachable, the best first. May be empty, and may include this node.
    pub nodes: Vec<String>,
    /// How long the token is valid, in milliseconds; absent: as long as the session exists.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub token_ms: Option<u64>,
    /// Present and true if `web_preview` fetches pages.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub web_previews: bool,
    /// Present and true if this node has a cache, which `history` may use with `cached`.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub cache: bool,
    /// Present and true if the nodes are in several regions, so that one of `nodes` may be nearer than this one.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub regions: bool,
    /// Present and true if secret rooms can be used.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub secret_rooms: bool,
}

/// The nodes to connect to.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Nodes {
    /// Addresses of nodes, the best first. Empty: keep using the current address.
    pub nodes: Vec<String>,
    /// Limits for clients.
    pub limits: ClientLimits,
}

/// A ticket for an event stream.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct StreamTicket {
    /// The ticket. Pass it as the query parameter `ticket`.
    pub ticket: String,
    /// For how many milliseconds it can open a new stream. After that it can still reopen the same stream.
    pub valid_ms: u64,
}

/// Limits that clients have to know.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct ClientLimits {
    /// The longest frame, in bytes.
    pub frame_bytes_max: usize,
    /// The longest text of a message, in bytes.
    pub text_bytes_max: usize,
    /// Commands that may wait for a reply at the same time.
    pub commands_in_flight_max: usize,
    /// The most events on a page of history.
    pub history_page_max: u32,
    /// Messages that one user may send to one room per second, on average.
    pub sends_per_second: u32,
    /// Messages that one user may send to one room at once, after a pause.
    pub sends_burst: u32,
    /// Messages that all members together may send to one room per second, on average. 0: no limit.
    pub room_sends_per_second: u32,
    /// The largest file that can be uploaded, in bytes. 0: none can.
    pub file_bytes_max: u64,
    /// How long a `focus` request stays valid, in milliseconds.
    pub focus_ms: u64,
}

/// Creates a user and logs in.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SignUp {
    /// The login name: 2 to 32 characters of `a-z 0-9 . _ -`, the first a letter or digit. It cannot be changed.
    #[schema(value_type = String)]
    pub user: UserId,
    /// The password, 8 to 256 bytes.
    #[schema(value_type = String, format = Password)]
    pub password: Password,
    /// The name shown to other users; the login name if absent.
    #[schema(value_type = Option<String>, min_length = 1, max_length = 64)]
    pub display_name: Option<DisplayName>,
    /// A name for this device.
    #[schema(value_type = Option<String>, max_length = 64)]
    pub device: Option<DeviceName>,
    /// The code of a sign-up invitation, if `sign_up_policy` requires one. Or the code of a room link: the new user
    /// then joins that room.
    #[schema(value_type = Option<String>)]
    pub invitation: Option<SignUpCode>,
}

/// Logs in on one device.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Login {
    /// The login name.
    #[schema(value_type = String)]
    pub user: UserId,
    /// The password.
    #[schema(value_type = String, format = Password)]
    pub password: Secret,
    /// If the account has a second factor: a code of the app, or a recovery code.
    #[schema(value_type = Option<String>, format = Password)]
    pub code: Option<Secret>,
    /// A name for this device.
    #[schema(value_type = Option<String>, max_length = 64)]
    pub device: Option<DeviceName>,
    /// The `device_key` of this device's last login to this account. With it, wrong passwords from other devices do not
    /// make this one wait. An invalid one is ignored.
    #[schema(value_type = Option<String>)]
    pub device_key: Option<Secret>,
    /// Whether the session lasts only for one STOMP connection. The node sets it, never a client.
    #[serde(skip)]
    pub is_transient: bool,
}

/// The new session.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct LoggedIn {
    /// The user that logged in.
    #[schema(value_type = String)]
    pub user: UserId,
    /// The session.
    #[schema(value_type = String)]
    pub session: SessionId,
    /// The token of the session; it is secret.
    pub token: String,
    /// Keep it, also after a logout, and send it with the next `login`. It opens nothing, and ends with the password.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub device_key: Option<String>,
    /// Nodes to connect to, the best first. Empty: keep using the current address.
    pub nodes: Vec<String>,
}

/// Changes the caller's own profile.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SetProfile {
    /// The name shown to other users.
    #[schema(value_type = String, min_length = 1, max_length = 64)]
    pub display_name: DisplayName,
}

/// Changes the caller's own password.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ChangePassword {
    /// The current password.
    #[schema(value_type = String, format = Password)]
    pub old_password: Secret,
    /// The new password, 8 to 256 bytes.
    #[schema(value_type = String, format = Password)]
    pub new_password: Password,
}

/// Deletes the caller's own account.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct DeleteAccount {
    /// The caller's password, as confirmation. Not needed if the account has no password.
    #[schema(value_type = Option<String>, format = Password)]
    pub password: Option<Secret>,
    /// If true, the caller's messages, files and reactions are erased too. `may_erase` in `me` says whether that is possible.
    pub messages: Option<bool>,
}

/// A user's sessions.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Sessions {
    /// One entry for each login.
    pub sessions: Vec<SessionInfo>,
}

/// One session.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct SessionInfo {
    /// The id of the session.
    #[schema(value_type = String)]
    pub session: SessionId,
    /// The device's name; empty if none was given.
    pub device: String,
    /// Time of the login.
    pub created_ms: u64,
    /// When the session was last active, accurate to about five minutes. It is stored half a minute later, and lost if
    /// the node dies before that.
    pub seen_ms: u64,
    /// When it was last used: now if it is connected, otherwise `seen_ms`. If the user has too many sessions, the one
    /// with the earliest time ends.
    pub used_ms: u64,
    /// Whether it is connected now, to any node.
    pub online: bool,
    /// Whether it is the session of this request.
    pub current: bool,
    /// Present and true if it has expired. It can be wiped for as long as it is listed.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub expired: bool,
    /// Only in the user's own list: the key of its device in secret rooms, if it is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    pub secret_key: Option<DeviceKey>,
}

/// Gives the caller's session an end.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct LimitSession {
    /// How long the session lasts from now on.
    #[schema(value_type = u64, minimum = 1)]
    pub for_ms: DurationMs,
}

/// Ends one of the caller's own sessions.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Revoke {
    /// The session to end.
    #[schema(value_type = String)]
    pub session: SessionId,
    /// Whether its device is to delete what it has stored, such as the history of secret rooms.
    pub wipe: Option<bool>,
}

/// Asks for a user's profile.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct GetProfile {
    /// The user, or `_server` for the system user.
    #[schema(value_type = String)]
    #[serde(deserialize_with = "user_or_system")]
    pub user: UserId,
}

fn user_or_system<'de, D: serde::Deserializer<'de>>(from: D) -> Result<UserId, D::Error> {
    let text = String::deserialize(from)?;
    UserId::stored(&text).or_else(|_| UserId::typed(&text)).map_err(serde::de::Error::custom)
}

/// The public profile of a user.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Profile {
    /// The login name.
    #[schema(value_type = String)]
    pub user: UserId,
    /// The name shown to other users.
    pub display_name: String,
    /// When the account was created.
    pub created_ms: u64,
    /// Present and true if the account was deleted. The display name is then "Deleted user", which a living user may have too.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub deleted: bool,
    /// The path of the user's picture, if there is one. It needs no token.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub picture: Option<String>,
    /// Present and true if the user is a bot.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub bot: bool,
    /// The user who owns the bot.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    pub owner: Option<UserId>,
    /// Only in the response to `me`: present and true if the account has no password, because its user logs in by
    /// single sign-on.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub without_password: bool,
    /// Only in the response to `me`: present and true if an admin or the operator has handed the password out. Have the
    /// user choose another.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub must_change_password: bool,
    /// Only in the response to `me`: present and true if `delete_account` takes `messages`.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub may_erase: bool,
    /// Custom data about the user, set with a server key.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub custom: Option<Custom>,
    /// Only in `me`, and in `profile` for a server key with the scope `accounts`: `sub` in the user's tokens.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub subject: Option<String>,
    /// Only in the responses to `me` and `server_user`, on a closed server: what the user may do.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub may: Option<Vec<Permission>>,
    /// Beside `may`: which of `delete_account`, `set_picture`, `set_status`, `edit_messages`, `delete_messages` and
    /// `upload_files` the user lacks.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub may_not: Option<Vec<Permission>>,
}

/// The service returns `()` where the response is empty.
impl From<()> for Empty {
    fn from((): ()) -> Self {
        Self {}
    }
}

impl Check for Empty {}
impl Check for Connect {
    fn check(&self) -> Result<(), String> {
        check_followed("follow", self.follow.as_deref())
    }
}

impl Check for RenewToken {}
impl Check for SignUp {
    fn check(&self) -> Result<(), String> {
        check_new_name(&self.user).map_err(|why| format!("field `user`: {why}"))
    }
}
impl Check for Login {}
impl Check for SetProfile {}
impl Check for ChangePassword {}
impl Check for DeleteAccount {}
impl Check for LimitSession {}
impl Check for Revoke {}
impl Check for GetProfile {}
