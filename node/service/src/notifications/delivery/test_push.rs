//! A push that tests the way to a device. It ignores the user's settings, is not repeated, and changes nothing that is stored.

use std::future::ready;
use std::time::Duration;

use madang_model::id::UserId;
use madang_model::row::{PushDevice, PushLanguage};
use tokio::time::timeout;

use super::destinations::PushDestinations;
use super::message::last_push;
use super::push::PushMessage;
use crate::notifications::content::PushText;
use crate::notifications::wire::RecordedResult;

const TEST_TAG: &str = "test";
/// How long a test waits for a push service. It is less than another node waits for this one.
const TESTED_WITHIN: Duration = Duration::from_secs(4);

impl PushDestinations {
    /// Sends a test to one device, within the limits and pauses that hold for notifications.
    pub(crate) async fn test(
        &self,
        user: &UserId,
        device: &PushDevice,
        badge: u32,
        now_ms: u64,
    ) -> RecordedResult {
        let push = PushMessage { badge, ..test_push(user, device, now_ms) };
        match timeout(TESTED_WITHIN, self.send(push, ready(true))).await {
            Ok(outcome) => RecordedResult::of(device, &outcome, now_ms),
            Err(_) => RecordedResult::unanswered(device.session, now_ms),
        }
    }
}

/// It has the shape of the last push of a session, which is about no room either.
fn test_push(user: &UserId, device: &PushDevice, now_ms: u64) -> PushMessage {
    let (title, body) = match device.language {
        PushLanguage::English => ("Test notification", "Notifications reach this device"),
        PushLanguage::Korean => ("테스트 알림", "이 기기에 알림이 잘 도착해요"),
    };
    PushMessage {
        id: format!("{TEST_TAG}-{now_ms}"),
        tag: TEST_TAG.to_owned(),
        text: PushText { title: title.to_owned(), body: body.to_owned(), language: device.language },
        ..last_push(user, device, now_ms)
    }
}
