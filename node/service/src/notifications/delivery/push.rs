//! What this crate hands to push services. The node implements [`PushGateway`].

use std::time::Duration;

use futures_util::future::BoxFuture;
use madang_actors::session::views::NotificationChange;
use madang_model::id::UserId;
use madang_model::row::{NotificationReason, PushAddress};

use crate::notifications::content::PushText;

/// Sends notifications to push services: Web Push, FCM, APNs or a webhook.
pub trait PushGateway: Send + Sync + 'static {
    /// Which ways the settings allow.
    fn ways(&self) -> PushWays;

    /// Checks an address when a device registers it. Errors: a sentence for the client.
    fn check(&self, address: &PushAddress) -> Result<(), String>;

    /// The service behind a browser's endpoint.
    fn web_host(&self, endpoint: &str) -> WebPushHost {
        WebPushHost::Other(endpoint.to_owned())
    }

    /// Sends one notification to one device, once and without waiting for others. It answers within a limited time and
    /// logs failures; the caller limits the requests in flight, and repeats.
    fn send(&self, push: PushMessage) -> BoxFuture<'static, PushOutcome>;
}

/// The origin of a service for Web Push.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum WebPushHost {
    /// That of a common browser.
    Common(String),
    /// One that any user may run.
    Other(String),
}

/// The ways that the settings allow.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PushWays {
    /// The public key for browsers that subscribe, base64url; `None`: no web push.
    pub web_push_key: Option<String>,
    /// Firebase Cloud Messaging.
    pub has_fcm: bool,
    /// Apple Push Notification service.
    pub has_apns: bool,
    /// The webhook.
    pub has_webhook: bool,
}

/// One notification for one device.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PushMessage {
    /// Where to.
    pub address: PushAddress,
    /// For whom, so that an app can drop what is not for its account.
    pub to: UserId,
    /// The same for each repeat, so that receivers can drop them.
    pub id: String,
    /// A newer notification with the same tag replaces the older one. Push services may only see a hash of it.
    pub tag: String,
    /// What is shown.
    pub text: PushText,
    /// Why the user is called.
    pub reason: NotificationReason,
    /// The room's id, if it is about a room.
    pub room: Option<String>,
    /// The event's seq, if there is one.
    pub seq: Option<u64>,
    /// The seq of the thread's first message, or of the message with the reaction.
    pub thread: Option<u64>,
    /// The part of the page's address behind the host, such as `/#<room>/<seq>`.
    pub path: String,
    /// The absolute number for the badge.
    pub badge: u32,
    /// When it happened, milliseconds since the epoch.
    pub at_ms: u64,
    /// What it does, without a sound, to the notification with its tag; `None`: it rings.
    pub change: Option<NotificationChange>,
    /// Whether the device has rung for several unread messages of this room or thread already.
    pub is_repeat: bool,
    /// Whether the device has a notification about something else that is unread. Plain messages are in no badge.
    pub has_other_unread: bool,
    /// When the device last subscribed, milliseconds since the epoch; 0: unknown.
    pub subscribed_ms: u64,
    /// The tags of other notifications on the device that have ended, each with its seq.
    pub ended: Vec<(String, u64)>,
}

/// What became of one attempt.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PushOutcome {
    /// The service took it.
    Taken,
    /// The device does not exist any more: its registration is removed.
    Gone,
    /// It may work later.
    Later {
        /// How long the service asks the sender to wait; `None`: only this request has failed.
        after: Option<Duration>,
        /// For the log.
        why: String,
    },
    /// The service does not accept this server's key or settings. The registration stays, and it is tried again, since
    /// the operator may mend them.
    Denied {
        /// For the log; names the settings.
        why: String,
    },
    /// The same for this device, which may belong to another app. The service may work for others.
    DeviceDenied {
        /// For the log; names the settings.
        why: String,
    },
    /// It will not work, and it is not the device's fault: the registration stays.
    Refused {
        /// For the log.
        why: String,
    },
}
