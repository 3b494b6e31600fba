//! What a push service's outcome means for the record. Pure.

use std::time::Duration;

use madang_model::id::SessionId;
use madang_model::row::{PushAddress, PushDevice};
use madang_protocol::server::notifications::DeviceResult;

use super::push::PushOutcome;
use crate::notifications::wire::RecordedResult;

/// The longest detail of a failure.
const DETAIL_CHARS_MAX: usize = 160;
/// What stands between the parts of a failure's text.
const SEPARATOR: &str = ": ";

impl RecordedResult {
    /// A result without a detail.
    pub(crate) fn plain(session: SessionId, result: DeviceResult, at_ms: u64) -> Self {
        Self { session, result, at_ms, detail: None }
    }

    /// The result of what [`super::PushDestinations::send`] has returned.
    pub(super) fn of(device: &PushDevice, outcome: &Result<PushOutcome, Duration>, at_ms: u64) -> Self {
        let (result, why) = match outcome {
            _ if device.address == PushAddress::Page => (DeviceResult::NoPushService, None),
            Ok(PushOutcome::Taken) => (DeviceResult::Delivered, None),
            Ok(PushOutcome::Gone) => (DeviceResult::TokenRefused, None),
            Ok(PushOutcome::Later { why, .. }) => (DeviceResult::ServiceDown, Some(why)),
            Ok(PushOutcome::Denied { why } | PushOutcome::DeviceDenied { why }) => {
                (DeviceResult::SettingsRefused, Some(why))
            }
            Ok(PushOutcome::Refused { why }) => (DeviceResult::RequestRefused, Some(why)),
            Err(_) => (DeviceResult::Waiting, None),
        };
        Self { session: device.session, result, at_ms, detail: why.map(|why| without_body(why)) }
    }

    /// The sender has stopped waiting for the service.
    pub(super) fn unanswered(session: SessionId, at_ms: u64) -> Self {
        let detail = Some("no response in time".to_owned());
        Self { session, result: DeviceResult::ServiceDown, at_ms, detail }
    }
}

/// A failure's text up to the HTTP status. The body of the response follows that, and may quote the address or the message.
fn without_body(why: &str) -> String {
    let mut kept = Vec::new();
    for part in why.split(SEPARATOR) {
        kept.push(part);
        let first_word = part.split(' ').next().unwrap_or_default();
        if first_word.len() == 3 && first_word.bytes().all(|byte| byte.is_ascii_digit()) {
            break;
        }
    }
    kept.join(SEPARATOR).chars().take(DETAIL_CHARS_MAX).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_detail_has_no_word_of_a_response_but_its_status() {
        for (why, detail) in [
            ("503 Service Unavailable: token abc: lunch?", "503 Service Unavailable"),
            ("check push.apns_topic: 400 Bad Request: abc", "check push.apns_topic: 400 Bad Request"),
            ("error sending request: Connection refused", "error sending request: Connection refused"),
        ] {
            assert_eq!(without_body(why), detail);
        }
        assert_eq!(without_body(&"가".repeat(1_000)).chars().count(), DETAIL_CHARS_MAX);
    }
}
