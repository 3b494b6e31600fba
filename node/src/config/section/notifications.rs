//! The sections of notifications.

use std::path::PathBuf;

use super::HOUR_MS;
use crate::config::setting::{ValueShape, number, section};

section! {
    /// Notifications, for people who are not looking at a room.
    Notifications = "notifications" {
        /// How long a device counts as looking at a room after its user did something there.
        focus_ms: u64 = 30_000, number("milliseconds", 1_000, HOUR_MS), Restart;
        /// The delay of a notification for somebody who seemed to be looking at the room. It is dropped if they have
        /// read the message by then. In a hot room one notification stands for all messages of this time.
        later_ms: u64 = 60_000, number("milliseconds", 100, HOUR_MS), Restart;
        /// How long an open page may take to show a notification itself, before the push service is used.
        page_answer_ms: u64 = 2_000, number("milliseconds", 10, 60_000), Restart;
        /// How often a notification is tried while a push service fails. The pauses grow from 5 seconds to an hour.
        tries_max: u32 = 8, number("tries", 1, 100), Restart;
    }
}

section! {
    /// Notifications to devices on which the page or app is closed: by Web Push, FCM, APNs or a webhook. Give every
    /// node the same.
    PushSettings = "push" {
        /// Your contact for the push services of browsers: an email address or an https URL. Empty: no Web Push.
        contact: String = String::new(), ValueShape::Text("address"), Restart, Common;
        /// Where people open the chat page, such as "https://chat.example.org". Empty: `http.advertise`.
        page_url: String = String::new(), ValueShape::Text("address"), Restart;
        /// The JSON file of a Google service account that may send by Firebase Cloud Messaging. Empty: no FCM.
        fcm_account_file: PathBuf = PathBuf::new(), ValueShape::Path, Restart, Common;
        /// Where FCM is.
        fcm_url: String = "https://fcm.googleapis.com".to_owned(), ValueShape::Text("address"), Restart;
        /// The key for Apple's push service (.p8). Empty: no APNs.
        apns_key_file: PathBuf = PathBuf::new(), ValueShape::Path, Restart, Common;
        /// The id of this key.
        apns_key_id: String = String::new(), ValueShape::Text("id"), Restart, Common;
        /// The id of your team at Apple.
        apns_team_id: String = String::new(), ValueShape::Text("id"), Restart, Common;
        /// The bundle id of your app.
        apns_topic: String = String::new(), ValueShape::Text("id"), Restart, Common;
        /// Where APNs is. Apps from Xcode need "https://api.sandbox.push.apple.com".
        apns_url: String = "https://api.push.apple.com".to_owned(), ValueShape::Text("address"), Restart;
        /// A webhook (Standard Webhooks 1.0) for devices of all other kinds. Empty: none.
        webhook_url: String = String::new(), ValueShape::Text("address"), Restart;
        /// A file with its secret: `whsec_` and 24 to 64 bytes in base64.
        webhook_secret_file: PathBuf = PathBuf::new(), ValueShape::Path, Restart;
        /// How long one attempt may take.
        timeout_ms: u64 = 10_000, number("milliseconds", 100, 60_000), Restart;
        /// Concurrent requests, for each of Web Push, FCM, APNs and the webhook. Further ones wait, for `timeout_ms` at
        /// most. Push services other than those of Chrome, Firefox, Safari and Edge share a quarter.
        concurrency_max: usize = 64, number("attempts", 1, 10_000), Restart;
    }
}
