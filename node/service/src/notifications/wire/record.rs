//! What a user's home says about the user's last notifications. Outcomes and results have the names of the client API, which
//! never change either.

use madang_model::id::{SessionId, UserId};
use madang_model::row::{NotificationReason, NotificationSubject};
use madang_protocol::server::notifications::{DeviceResult, NotificationOutcome, SessionResult};
use serde::{Deserialize, Serialize};

/// What is known of one user's last notifications.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct UserRecord {
    /// Since when no notification is missing, milliseconds since the epoch.
    pub(crate) since_ms: u64,
    /// Oldest first.
    pub(crate) notifications: Vec<RecordedNotification>,
    /// The last result of each device, oldest first.
    pub(crate) devices: Vec<RecordedResult>,
}

/// What a notification is about. It has none of the words.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct RecordedCause {
    pub(crate) subject: NotificationSubject,
    pub(crate) reason: NotificationReason,
    pub(crate) by: UserId,
    /// Seq of the event in the room; 0: none.
    pub(crate) seq: u64,
    /// When it happened, milliseconds since the epoch.
    pub(crate) at_ms: u64,
}

/// A notification, and what has become of it so far.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct RecordedNotification {
    pub(crate) cause: RecordedCause,
    pub(crate) outcome: NotificationOutcome,
    /// When the outcome was last set, milliseconds since the epoch.
    pub(crate) noted_ms: u64,
    /// For how many notifications it stands.
    pub(crate) count: u32,
    pub(crate) devices: Vec<SessionResult>,
}

/// What has become of one push to one device.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct RecordedResult {
    pub(crate) session: SessionId,
    pub(crate) result: DeviceResult,
    /// Milliseconds since the epoch.
    pub(crate) at_ms: u64,
    /// Why it has failed, without the body of the service's response.
    pub(crate) detail: Option<String>,
}

/// What has become of a test push.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum TestPushEnd {
    /// The result of each device of the request.
    #[serde(rename = "1")]
    Tried(Vec<RecordedResult>),
    /// The user has had too many. The next one may come after so many milliseconds.
    #[serde(rename = "2")]
    TooSoon(u64),
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::notifications::wire::{NotificationReply, NotificationRequest};
    use crate::test_values::{check, user};

    #[test]
    fn what_nodes_say_about_records_and_tests_never_changes() {
        let session = SessionId([7; 16]);
        let id = format!("c410{}", "07".repeat(16));
        check(&NotificationRequest::Record(user("jun")), "81a23330a36a756e");
        check(&NotificationRequest::TestPush(user("jun"), Vec::new()), "81a2333192a36a756e90");

        let result = RecordedResult { session, result: DeviceResult::Shown, at_ms: 5, detail: None };
        let result_bytes = format!("94{id}a573686f776e05c0");
        let tried = TestPushEnd::Tried(vec![result.clone()]);
        check(&NotificationReply::Tested(tried), &format!("81a2333181a13191{result_bytes}"));
        check(&NotificationReply::Tested(TestPushEnd::TooSoon(9)), "81a2333181a13209");

        let cause = RecordedCause {
            subject: NotificationSubject::Reports,
            reason: NotificationReason::Mention,
            by: user("jun"),
            seq: 1,
            at_ms: 2,
        };
        let devices = vec![SessionResult { session, result: DeviceResult::Shown }];
        let sent = RecordedNotification {
            cause,
            outcome: NotificationOutcome::Sent,
            noted_ms: 3,
            count: 4,
            devices,
        };
        let sent_bytes = format!("9595a136a136a36a756e0102a473656e7403049192{id}a573686f776e");
        let record = UserRecord { since_ms: 6, notifications: vec![sent], devices: vec![result] };
        check(&NotificationReply::Record(record), &format!("81a23330930691{sent_bytes}91{result_bytes}"));
    }
}
