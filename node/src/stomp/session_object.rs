//! What the session answers and pushes, as far as it matters for STOMP. Everything else is handed on as it is.

use madang_model::id::RoomId;
use madang_protocol::ApiError;
use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;

/// A device this much older than the current one that is not connected was left behind.
const LEFT_BEHIND_MS: u64 = 60_000;

/// An object of the session. Exactly one of the fields behind `id` is present, or none.
#[derive(Debug, Deserialize)]
pub(super) struct SessionObject<'a> {
    /// Of the command that it answers; pushes have none.
    pub(super) id: Option<u64>,
    pub(super) error: Option<SessionError>,
    pub(super) login: Option<StompLogin>,
    pub(super) connect: Option<SessionOpened>,
    #[serde(alias = "server_send")]
    pub(super) send: Option<LoggedSend>,
    pub(super) sessions: Option<DeviceList>,
    pub(super) room: Option<ReadRoom>,
    #[serde(borrow)]
    pub(super) history: Option<RoomLogPage<'a>>,
    pub(super) event: Option<LoggedEvent>,
    pub(super) head: Option<RoomLogHead>,
    pub(super) shed: Option<Shed>,
    pub(super) room_removed: Option<OfRoom>,
    #[serde(borrow)]
    pub(super) watch: Option<&'a RawValue>,
    pub(super) skip: Option<SkippedSeqs>,
    pub(super) crowd: Option<OfRoom>,
    pub(super) unwatched: Option<OfRoom>,
    pub(super) cursor: Option<String>,
    #[serde(borrow)]
    pub(super) inbox: Option<&'a RawValue>,
    #[serde(alias = "notification_changed")]
    pub(super) notification: Option<IgnoredAny>,
}

/// All devices of the user.
#[derive(Debug, Default, Deserialize)]
pub(super) struct DeviceList {
    pub(super) sessions: Vec<DeviceSession>,
}

impl DeviceList {
    /// The sessions of devices with this name whose node died before it could end them. They would push out the user's
    /// other devices.
    pub(super) fn left_behind(&self, name: &str) -> impl Iterator<Item = &str> {
        let now_ms = self.sessions.iter().find(|device| device.current).map_or(0, |device| device.created_ms);
        let is_left = move |device: &&DeviceSession| {
            device.device == name && !device.online && device.created_ms + LEFT_BEHIND_MS < now_ms
        };
        self.sessions.iter().filter(is_left).map(|device| device.session.as_str())
    }
}

/// A device of the user.
#[derive(Debug, Deserialize)]
pub(super) struct DeviceSession {
    pub(super) session: String,
    pub(super) device: String,
    pub(super) created_ms: u64,
    pub(super) online: bool,
    pub(super) current: bool,
}

/// An error of the protocol.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct SessionError {
    pub(super) code: u16,
    pub(super) name: String,
    pub(super) message: String,
    pub(super) temporary: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) retry_after_ms: Option<u64>,
}

impl From<ApiError> for SessionError {
    fn from(ApiError { kind, message, retry_after_ms, .. }: ApiError) -> Self {
        let (code, name, temporary) = (kind.code(), kind.name().to_owned(), kind.is_temporary());
        Self { code, name, message, temporary, retry_after_ms }
    }
}

#[derive(Debug, Deserialize)]
pub(super) struct StompLogin {
    pub(super) token: String,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct SessionOpened {
    pub(super) user: String,
    pub(super) session: String,
    pub(super) cursor: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) resume: Option<String>,
}

#[derive(Debug, Deserialize)]
pub(super) struct LoggedSend {
    pub(super) seq: u64,
}

#[derive(Debug, Deserialize)]
pub(super) struct ReadRoom {
    pub(super) last_seq: u64,
    pub(super) my: Option<RoomMembership>,
}

#[derive(Debug, Deserialize)]
pub(super) struct RoomMembership {
    pub(super) state: String,
}

#[derive(Debug, Deserialize)]
pub(super) struct RoomLogPage<'a> {
    #[serde(borrow)]
    pub(super) events: Vec<&'a RawValue>,
    pub(super) more: bool,
    pub(super) from_seq: Option<u64>,
    pub(super) through_seq: Option<u64>,
}

/// The response to `watch`.
#[derive(Debug, Deserialize)]
pub(super) struct BegunWatch<'a> {
    #[serde(borrow)]
    pub(super) room: &'a RawValue,
    #[serde(borrow)]
    pub(super) page: RoomLogPage<'a>,
    pub(super) watchers: u64,
    pub(super) may_signal: bool,
}

#[derive(Debug, Deserialize)]
pub(super) struct SkippedSeqs {
    pub(super) room: RoomId,
    pub(super) after: u64,
    pub(super) through: u64,
}

#[derive(Debug, Clone, Copy, Deserialize)]
pub(super) struct LoggedEvent {
    pub(super) room: RoomId,
    pub(super) seq: u64,
}

#[derive(Debug, Deserialize)]
pub(super) struct RoomLogHead {
    pub(super) room: RoomId,
    pub(super) last_seq: u64,
}

#[derive(Debug, Deserialize)]
pub(super) struct Shed {
    pub(super) room: RoomId,
    pub(super) level: String,
    pub(super) spread_ms: u64,
}

#[derive(Debug, Deserialize)]
pub(super) struct OfRoom {
    pub(super) room: RoomId,
}
