//! Why a user was notified or not, as server keys and operators see it. It has no text of a message, and no address of a device.

use madang_model::id::{RoomId, SessionId, UserId};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::people::notifications::{AccountNotify, DeviceType, QuietTimes, Reason};
use crate::rooms::RoomNotify;

/// What has become of a notification. The manual's page on push notifications explains each value.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum NotificationOutcome {
    /// At least one device has it, and no device waits for it.
    Sent,
    /// No device has it, and it is not tried again.
    NotDelivered,
    /// It has failed for a device, and is tried again.
    Retrying,
    /// It has failed for a device too often.
    GivenUp,
    /// It is under way, or waits for its turn at a push service.
    Sending,
    /// It is delayed because the user was looking at the room.
    Looking,
    /// It is delayed so that one notification stands for several messages.
    Delayed,
    /// A newer notification about the same room or thread has taken its place.
    Merged,
    /// The user had read it, or its cause was gone, before it was due.
    ReadBefore,
    /// No device is subscribed.
    NoDevice,
    /// The user has paused all notifications.
    Paused,
    /// It fell into the user's quiet hours.
    QuietHours,
    /// The user has silenced the room for a while.
    RoomSilenced,
    /// The user's choice for the room leaves it out.
    RoomSetting,
    /// The account's choice for all rooms leaves it out.
    AccountSetting,
    /// The user blocks who caused it.
    Blocked,
    /// It is a reaction, which only enters the inbox.
    InboxOnly,
}

/// What has become of a notification for one device. The manual's page on push notifications explains each value.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum DeviceResult {
    /// The push service has accepted it.
    Delivered,
    /// An open page or app has shown it.
    Shown,
    /// The push service says that the device's token or endpoint has ended.
    TokenRefused,
    /// The push service has failed, has asked for a pause, or does not respond.
    ServiceDown,
    /// The push service does not accept this server's key or settings, or the node lacks them.
    SettingsRefused,
    /// The push service refuses this request for good.
    RequestRefused,
    /// Nothing was sent yet, because the push service or the device is paused or busy.
    Waiting,
    /// The device is notified only over its connection, and has not shown it there.
    NoPushService,
    /// The device's session has expired.
    SessionExpired,
    /// Another user has subscribed with the device's token or endpoint since.
    AddressTaken,
}

/// A user's devices and settings, and what has become of the user's last notifications.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct NotificationReport {
    /// The devices that are logged in, oldest first.
    pub devices: Vec<NotifiedDevice>,
    /// Which messages notify in the rooms that have no choice of their own.
    pub notify: AccountNotify,
    /// The daily hours without notifications, if there are any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub quiet_hours: Option<QuietTimes>,
    /// Until when notifications are paused, if they are.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub paused_until_ms: Option<u64>,
    /// The rooms that have a choice of their own, or are silenced.
    pub rooms: Vec<RoomNotifyChoice>,
    /// Since when `notifications` is complete. Absent if the record is unavailable, because the node that keeps it does not
    /// respond or runs an older release.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recorded_since_ms: Option<u64>,
    /// The last 20 notifications, newest first.
    pub notifications: Vec<ExplainedNotification>,
}

/// A device that is logged in, and how it is notified.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct NotifiedDevice {
    /// Its session.
    #[schema(value_type = String)]
    pub session: SessionId,
    /// Its name; empty if none was given.
    pub device: String,
    /// How it is notified. Absent if it is not subscribed, also after its token was refused.
    #[serde(rename = "type", skip_serializing_if = "Option::is_none")]
    pub kind: Option<DeviceType>,
    /// Its last result. Absent if the record has none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last: Option<LastDeviceResult>,
}

/// The last result of a device.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct LastDeviceResult {
    /// What has happened.
    pub result: DeviceResult,
    /// When it happened.
    pub at_ms: u64,
    /// After a failure: the status of the push service's response, or why there was none. For people to read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub detail: Option<String>,
}

/// What a user has chosen for the notifications of one room.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct RoomNotifyChoice {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// Which of its messages notify. Absent if the account's choice holds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub notify: Option<RoomNotify>,
    /// Until when it is silenced, if it is.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub quiet_until_ms: Option<u64>,
}

/// A notification, and why it was sent or not.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ExplainedNotification {
    /// When its cause happened.
    pub at_ms: u64,
    /// Why it concerns the user.
    pub reason: Reason,
    /// Who caused it.
    #[serde(deserialize_with = "user_or_server")]
    #[schema(value_type = String)]
    pub user: UserId,
    /// The room, if it is about one.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    pub room: Option<RoomId>,
    /// Seq of the event in the room.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seq: Option<u64>,
    /// What has become of it.
    pub outcome: NotificationOutcome,
    /// How many it stands for. Those of one room or thread that are held back for the same cause, one after another, are
    /// listed as the newest of them.
    pub count: u32,
    /// The result of each device that it was meant for.
    pub devices: Vec<SessionResult>,
}

/// What has become of a notification for one device.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SessionResult {
    /// The device's session.
    #[schema(value_type = String)]
    pub session: SessionId,
    /// What has happened.
    pub result: DeviceResult,
}

/// The results of a test push.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct TestedDevices {
    /// The devices that are subscribed, oldest first. `last` is the result of this test.
    pub devices: Vec<NotifiedDevice>,
}

/// Only the command line reads a report. No client may name the server, but it can be the cause of a notification.
fn user_or_server<'de, D: serde::Deserializer<'de>>(from: D) -> Result<UserId, D::Error> {
    UserId::stored(&String::deserialize(from)?).map_err(serde::de::Error::custom)
}
