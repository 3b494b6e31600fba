//! The sections of notifications.

use std::path::PathBuf;

use super::HOUR_MS;
use crate::config::setting::{ValueShape, number, section};

section! {
    /// Notifications about messages in rooms that the user is not looking at.
    Notifications = "notifications" {
        /// After a user has done something in a room, the node assumes for this long that they are still looking at it
        /// on that device.
        focus_ms: u64 = 30_000, number("milliseconds", 1_000, HOUR_MS), Restart, Cluster;
        /// How long a notification is delayed if the user seems to be looking at the room. It is dropped if they have
        /// read the message by then. In a hot room, all messages within this time share one notification.
        later_ms: u64 = 60_000, number("milliseconds", 100, HOUR_MS), Restart, Cluster;
        /// How long the node waits for an open page to confirm that it has shown a notification. After that, the node
        /// sends it through the push service.
        page_answer_ms: u64 = 2_000, number("milliseconds", 10, 60_000), Restart, Cluster;
        /// How many times the node tries to send a notification while a push service is failing. The pauses between
        /// attempts grow from 5 seconds to an hour.
        tries_max: u32 = 8, number("tries", 1, 100), Restart, Cluster;
    }
}

section! {
    /// Push notifications to devices on which the page or app is closed. They are sent by Web Push, FCM, APNs or a
    /// webhook.
    PushSettings = "push" {
        /// An email address or https URL at which the browsers' push services can contact you. Empty: no Web Push.
        contact: String = String::new(), ValueShape::Text("address"), Restart, Cluster, Common;
        /// Replaces `http.public_url` in notifications and in the URLs of webhooks.
        page_url: String = String::new(), ValueShape::Text("address"), Restart, Cluster;
        /// The JSON file of a Google service account that is allowed to use Firebase Cloud Messaging. Empty: no FCM.
        fcm_account_file: PathBuf = PathBuf::new(), ValueShape::Path, Restart, Cluster, Common;
        /// The URL of FCM.
        fcm_url: String = "https://fcm.googleapis.com".to_owned(), ValueShape::Url, Restart, With("push.fcm_account_file");
        /// The key file (.p8) for Apple's push service. Empty: no APNs.
        apns_key_file: PathBuf = PathBuf::new(), ValueShape::Path, Restart, Cluster, Common;
        /// The id of that key.
        apns_key_id: String = String::new(), ValueShape::Text("id"), Restart, With("push.apns_key_file"), Common;
        /// The id of your team at Apple.
        apns_team_id: String = String::new(), ValueShape::Text("id"), Restart, With("push.apns_key_file"), Common;
        /// The bundle id of your app.
        apns_topic: String = String::new(), ValueShape::Text("id"), Restart, With("push.apns_key_file"), Common;
        /// The URL of APNs. Builds from Xcode use "https://api.sandbox.push.apple.com".
        apns_url: String = "https://api.push.apple.com".to_owned(), ValueShape::Url, Restart, With("push.apns_key_file");
        /// The URL of a webhook (Standard Webhooks 1.0) that receives the notifications for all other kinds of devices.
        /// Empty: no webhook.
        webhook_url: String = String::new(), ValueShape::Url, Restart, Cluster;
        /// A file that contains the webhook's secret: `whsec_`, followed by 24 to 64 bytes in base64.
        webhook_secret_file: PathBuf = PathBuf::new(), ValueShape::Path, Restart, With("push.webhook_url");
        /// The timeout of one request to a push service. The wait for other requests is not part of it.
        timeout_ms: u64 = 10_000, number("milliseconds", 100, 60_000), Restart, Cluster;
        /// The maximum number of concurrent requests. It applies separately to Web Push, FCM, APNs and the webhook.
        /// A service begins with up to 64, and gets more if its latency needs them. Web Push services other than those of
        /// Chrome, Firefox, Safari and Edge may together use a quarter of it, up to 64.
        concurrency_max: usize = 1_024, number("attempts", 1, 10_000), Restart, Machine;
    }
}
