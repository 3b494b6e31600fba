//! Requests and responses of notifications: what calls the user, on which devices, and the inbox.

use jiff::tz::TimeZone;
use madang_model::id::{RoomId, SessionId, UserId};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::fields::{Check, PageLimit};
use crate::json::Fields;
use crate::messages::Event;

/// The longest text of an address that a device registers.
const ADDRESS_CHARS_MAX: usize = 2_048;
/// The most tags in one request.
const TAGS_MAX: usize = 100;
/// The longest pause: 30 days.
const PAUSE_MS_MAX: u64 = 30 * 24 * 3_600_000;

/// Says which room this device shows while somebody uses it.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SetFocus {
    /// The room. Absent if the device shows none.
    #[schema(value_type = Option<String>)]
    pub room: Option<RoomId>,
}

/// How a device is notified: over its open connection (`page`), by Web Push (`web`), by Firebase Cloud Messaging
/// (`fcm`), by Apple's push service (`apns`), or by the operator's `webhook`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum DeviceType {
    /// Over its connection, while it has one.
    Page,
    /// Web Push, with `endpoint`, `p256dh` and `auth`.
    Web,
    /// Firebase Cloud Messaging, with `token`.
    Fcm,
    /// Apple Push Notification service, with `token`.
    Apns,
    /// The webhook of the settings, with `address`.
    Webhook,
}

/// The language of the texts that the server adds to notifications.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Language {
    /// English.
    #[default]
    En,
    /// Korean.
    Ko,
}

/// Registers this device for notifications. It ends with the session.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Subscribe {
    /// How it is notified.
    #[serde(rename = "type")]
    pub kind: DeviceType,
    /// `web`: the `endpoint` of the browser's `PushSubscription`.
    pub endpoint: Option<String>,
    /// `web`: the browser's public key.
    pub p256dh: Option<String>,
    /// `web`: the browser's secret.
    pub auth: Option<String>,
    /// `fcm` and `apns`: the token of the device.
    pub token: Option<String>,
    /// `webhook`: the id by which the operator's webhook knows the device.
    pub address: Option<String>,
    /// The language of the texts that the server adds.
    pub language: Option<Language>,
    /// `fcm`, `apns` and `webhook`: whether the receiver closes a notification when it receives `closed`.
    pub closes: Option<bool>,
}

impl Check for SetFocus {}

impl Check for Subscribe {
    fn check(&self) -> Result<(), String> {
        let texts = [&self.endpoint, &self.p256dh, &self.auth, &self.token, &self.address];
        if texts.into_iter().flatten().any(|text| text.chars().count() > ADDRESS_CHARS_MAX) {
            return Err(format!("an address of a device has up to {ADDRESS_CHARS_MAX} characters"));
        }
        if self.closes == Some(true) && matches!(self.kind, DeviceType::Page | DeviceType::Web) {
            return Err(
                "field `closes`: only for `fcm`, `apns` and `webhook`: a browser must show each push".into(),
            );
        }
        let is_given = |text: &Option<String>| text.as_ref().is_some_and(|text| !text.is_empty());
        let (wanted, given) = match self.kind {
            DeviceType::Page => ("", true),
            DeviceType::Web => (
                "`endpoint`, `p256dh` and `auth`",
                is_given(&self.endpoint) && is_given(&self.p256dh) && is_given(&self.auth),
            ),
            DeviceType::Fcm | DeviceType::Apns => ("`token`", is_given(&self.token)),
            DeviceType::Webhook => ("`address`", is_given(&self.address)),
        };
        if given { Ok(()) } else { Err(format!("field `type`: this one needs {wanted} too")) }
    }
}

/// What a notification shows: the sender, room and text (`all`), the sender and room (`sender`), or only that there is
/// news (`nothing`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Shows {
    /// Sender, room and text.
    All,
    /// Sender and room.
    Sender,
    /// Only that there is something.
    Nothing,
}

/// Which messages notify in the rooms that have no choice of their own: `all`, `mentions` or `nothing`, as for a room.
/// `default` means all in rooms of up to 100 people, and mentions in larger ones. `groups` means mentions in open rooms too.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum AccountNotify {
    /// All in rooms of up to 100 people, and mentions in larger ones.
    Default,
    /// All, in rooms of any size.
    All,
    /// All in groups of up to 100 people, and mentions in open rooms and larger groups.
    Groups,
    /// Direct messages, mentions, replies, and threads that the user is in.
    Mentions,
    /// None.
    Nothing,
}

/// Hours of each day in which no notifications are sent. They may span midnight. A time that occurs twice when summer
/// time ends refers to its first occurrence.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct QuietTimes {
    /// When it begins, such as `22:00`.
    pub from: String,
    /// When it ends, such as `07:00`.
    pub to: String,
    /// The IANA name of the time zone, such as `Asia/Seoul`.
    pub time_zone: String,
}

/// New quiet hours. `{}` removes them.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct QuietHoursAsked {
    /// When they begin, such as `22:00`.
    pub from: Option<String>,
    /// When they end, such as `07:00`.
    pub to: Option<String>,
    /// The IANA name of the time zone, such as `Asia/Seoul`.
    pub time_zone: Option<String>,
}

impl Fields for QuietHoursAsked {
    const FIELDS: &'static str = "`from`, `to` and `time_zone`";
}

impl QuietHoursAsked {
    /// The minutes of the day and the time zone; `None`: no quiet hours. Errors: a sentence for the client.
    pub fn parse(&self) -> Result<Option<(u16, u16, &str)>, String> {
        let (from, to, zone) = match (&self.from, &self.to, &self.time_zone) {
            (None, None, None) => return Ok(None),
            (Some(from), Some(to), Some(zone)) => (from, to, zone),
            _ => return Err("field `quiet_hours`: `from`, `to` and `time_zone` belong together".into()),
        };
        if TimeZone::get(zone).is_err() {
            let why = "field `quiet_hours.time_zone`: there is no such time zone. An example is Asia/Seoul";
            return Err(why.into());
        }
        Ok(Some((minute("from", from)?, minute("to", to)?, zone)))
    }
}

fn minute(field: &str, text: &str) -> Result<u16, String> {
    let parsed = text.trim().split_once(':').and_then(|(hour, minute)| {
        let (hour, minute) = (hour.parse::<u16>().ok()?, minute.parse::<u16>().ok()?);
        (hour < 24 && minute < 60).then_some(hour * 60 + minute)
    });
    parsed.ok_or_else(|| format!("field `quiet_hours.{field}`: a time from 00:00 to 23:59, such as 22:00"))
}

/// A minute of the day as text.
pub fn time_text(minute: u16) -> String {
    format!("{:02}:{:02}", minute / 60, minute % 60)
}

/// Changes the caller's settings for notifications; absent fields stay as they are.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SetNotifications {
    /// What a notification shows.
    pub show: Option<Shows>,
    /// The daily hours without notifications. `{}` removes them.
    #[serde(default, deserialize_with = "crate::json::object")]
    pub quiet_hours: Option<QuietHoursAsked>,
    /// Pauses notifications on all devices for this long, up to 30 days; 0 ends a pause. The inbox is still updated.
    pub paused_for_ms: Option<u64>,
    /// Which messages notify in the rooms that have no choice of their own.
    pub notify: Option<AccountNotify>,
}

impl Check for SetNotifications {
    fn check(&self) -> Result<(), String> {
        if self.paused_for_ms.is_some_and(|for_ms| for_ms > PAUSE_MS_MAX) {
            return Err(format!("field `paused_for_ms`: up to {PAUSE_MS_MAX}, which is 30 days"));
        }
        match &self.quiet_hours {
            Some(hours) => hours.parse().map(|_| ()),
            None if self.show.is_none() && self.paused_for_ms.is_none() && self.notify.is_none() => {
                Err("field `notify`, `show`, `quiet_hours` or `paused_for_ms` is wanted".into())
            }
            None => Ok(()),
        }
    }
}

/// The caller's settings for notifications.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct NotificationSettings {
    /// What a notification shows.
    pub show: Shows,
    /// Which messages notify in the rooms that have no choice of their own.
    pub notify: AccountNotify,
    /// Present and true if the account is less than a week old. A client may then replace `default` with a choice of its own.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub new_account: bool,
    /// The daily hours without notifications, if there are any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub quiet_hours: Option<QuietTimes>,
    /// Until when notifications are paused, if they are.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub paused_until_ms: Option<u64>,
    /// How this device is notified; absent: not at all.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub device: Option<DeviceType>,
    /// The public key with which browsers subscribe to Web Push. Absent if this cluster has no Web Push.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub web_push_key: Option<String>,
}

/// Says that an open page showed a notification.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NotificationShown {
    /// The `id` of the notification.
    pub id: String,
}

impl Check for NotificationShown {
    fn check(&self) -> Result<(), String> {
        if self.id.len() > ADDRESS_CHARS_MAX { Err("field `id`: too long".into()) } else { Ok(()) }
    }
}

/// Why something concerns the user.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = NotificationReason)]
pub enum Reason {
    /// A message in a room where all messages notify the user.
    Message,
    /// A reaction to a message of the user.
    Reaction,
    /// A reply in a thread that the user is in.
    Thread,
    /// A mention of everybody.
    Everybody,
    /// A reply to a message of the user.
    Reply,
    /// A mention of the user.
    Mention,
    /// A message in a direct room.
    Direct,
    /// An invitation to a room.
    Invitation,
    /// A contact request.
    ContactRequest,
    /// A new report, for the staff.
    Report,
    /// A login to the user's account on another device.
    Login,
    /// A change of the ways into the user's account.
    Account,
}

/// What has happened to the ways into an account.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ChangeOfAccount {
    /// The user has changed the password.
    PasswordChanged,
    /// A reset link was used.
    PasswordReset,
    /// An admin or the operator has replaced the password.
    PasswordGiven,
    /// A device, an admin or the operator has made a reset link.
    ResetLinkMade,
    /// A mail address waits to be confirmed.
    MailSet,
    /// A new address gets the reset links.
    MailConfirmed,
    /// The confirmed address is removed.
    MailRemoved,
    /// The second factor is on.
    FactorAdded,
    /// The second factor is off.
    FactorRemoved,
    /// The recovery codes are replaced.
    RecoveryCodesRenewed,
    /// Somebody with the password or a reset link has tried five wrong codes.
    WrongCodes,
    /// Somebody has tried ten wrong passwords.
    WrongPasswords,
    /// Another device or the staff has logged a device out.
    SessionEnded,
    /// The role in the staff has changed.
    RoleChanged,
    /// The account is suspended.
    Suspended,
    /// The suspension is lifted.
    Restored,
    /// One of the user's bots has a new token.
    BotTokenMade,
    /// One of the user's bots is deleted.
    BotDeleted,
    /// The account is deleted. Only a mail says so.
    Deleted,
    /// A token of one of the user's bots has ended.
    BotTokenRevoked,
}

/// What something is about.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct About {
    /// Identifies the room, thread, message or person that it is about. A newer one with the same tag replaces the
    /// older one.
    pub tag: String,
    /// Why it concerns the user.
    pub reason: Reason,
    /// The room; absent for contact requests, reports, logins and changes of the account.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    pub room: Option<RoomId>,
    /// Seq of the event in the room.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seq: Option<u64>,
    /// The seq of the thread's root, or of the message that received a reaction.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub thread: Option<u64>,
    /// Who caused it.
    #[schema(value_type = String)]
    pub user: UserId,
    /// When it happened.
    pub at_ms: u64,
    /// For a login: its session, which `revoke` ends.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    pub session: Option<SessionId>,
    /// For a login: the device's name; empty if none was given.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub device: Option<String>,
    /// For the reason `account`: what has happened.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub change: Option<ChangeOfAccount>,
}

/// An entry of the inbox.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Entry {
    /// What it is about.
    #[serde(flatten)]
    pub about: About,
    /// Whether it is unread.
    pub unread: bool,
    /// The message in its current state; for a reaction, the message that received it. The inbox itself stores no
    /// texts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub message: Option<Event>,
    /// The earlier, unread message to which the entry owes its `reason`. Absent if `message` has that reason itself.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason_message: Option<Event>,
}

/// Asks for a page of the inbox.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct InboxPage {
    /// Entries on the page, 1 to 100; 50 if absent.
    #[schema(value_type = Option<u32>, minimum = 1, maximum = 100)]
    pub limit: Option<PageLimit<100>>,
    /// `next` of the previous page.
    pub next: Option<String>,
    /// Whether to list the last five logins too, except that of the caller's own session. They never count in `unread`.
    pub logins: Option<bool>,
    /// Whether to list the changes of the account too, the newest of each kind. They never count in `unread`.
    pub account: Option<bool>,
}

impl Check for InboxPage {}

/// A page of the caller's inbox, newest first.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Inbox {
    /// How many entries are unread, on all pages.
    pub unread: u32,
    /// The entries of the page.
    pub entries: Vec<Entry>,
    /// For the next page; absent: this is the last one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
    /// Present and true while a shard has no majority or this node is cut off: the response may be outdated.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub stale: bool,
}

/// Marks entries of the inbox as read.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ReadInbox {
    /// The tags of the entries, up to 100; absent: all entries.
    #[schema(max_items = 100)]
    pub tags: Option<Vec<String>>,
}

impl Check for ReadInbox {
    fn check(&self) -> Result<(), String> {
        let count = self.tags.as_ref().map_or(0, Vec::len);
        if count > TAGS_MAX {
            return Err(format!("field `tags`: {TAGS_MAX} tags at a time, not {count}"));
        }
        Ok(())
    }
}

/// How many entries of the inbox are unread.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct InboxUnread {
    /// The number of unread entries, which is also the app's badge.
    pub unread: u32,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quiet_hours_are_whole_and_in_a_time_zone_that_exists() {
        let asked = |from: &str, to: &str, zone: &str| QuietHoursAsked {
            from: Some(from.into()),
            to: Some(to.into()),
            time_zone: Some(zone.into()),
        };
        let seoul = "Asia/Seoul";
        assert_eq!(asked("22:00", "7:05", seoul).parse(), Ok(Some((1_320, 425, seoul))));
        assert_eq!(QuietHoursAsked::default().parse(), Ok(None));
        assert_eq!((time_text(1_320), time_text(425)), ("22:00".into(), "07:05".into()));
        for (hours, why) in [
            (asked("24:00", "07:00", seoul), "quiet_hours.from"),
            (asked("22:00", "7", seoul), "quiet_hours.to"),
            (asked("22:00", "07:00", "Seoul"), "Asia/Seoul"),
            (QuietHoursAsked { to: None, ..asked("22:00", "07:00", seoul) }, "belong together"),
        ] {
            let error = hours.parse().unwrap_err();
            assert!(error.contains(why), "{error}");
        }
    }
}
