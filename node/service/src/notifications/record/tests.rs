use madang_model::id::{RoomId, SessionId};
use madang_model::row::NotificationReason;
use madang_protocol::server::notifications::DeviceResult;
use madang_protocol::server::notifications::NotificationOutcome::*;

use super::user_record::{DEVICES_MAX, NOTIFICATIONS_MAX};
use super::*;
use crate::test_values::user;

/// A message whose time is its seq.
fn message(room: u8, seq: u64) -> RecordedCause {
    let subject = NotificationSubject::Room(RoomId([room; 16]));
    RecordedCause { subject, reason: NotificationReason::Message, by: user("mia"), seq, at_ms: seq }
}

fn result(session: u8, result: DeviceResult) -> RecordedResult {
    RecordedResult { session: SessionId([session; 16]), result, at_ms: 0, detail: None }
}

/// The seq, outcome and count of each notification.
fn outcomes(records: &NotificationRecords) -> Vec<(u64, NotificationOutcome, u32)> {
    records.of(&user("jun")).notifications.iter().map(|one| (one.cause.seq, one.outcome, one.count)).collect()
}

#[test]
fn a_busy_room_that_is_held_back_displaces_nothing() {
    let records = NotificationRecords::new();
    records.decided(&user("jun"), message(1, 1), Blocked, 0);
    for seq in 2..100 {
        records.decided(&user("jun"), message(2, seq), RoomSetting, 0);
    }
    records.decided(&user("jun"), message(2, 98), RoomSetting, 0);
    records.decided(&user("jun"), message(2, 100), Paused, 0);
    assert_eq!(outcomes(&records), [(1, Blocked, 1), (99, RoomSetting, 98), (100, Paused, 1)]);
}

#[test]
fn what_waits_is_merged_into_a_newer_one_of_its_room_or_read() {
    let records = NotificationRecords::new();
    let jun = user("jun");
    records.decided(&jun, message(1, 1), Looking, 0);
    records.decided(&jun, message(2, 2), Looking, 0);
    records.decided(&jun, message(1, 3), Sending, 0);
    records.decided(&jun, message(1, 4), Delayed, 0);
    records.attempted(&jun, message(1, 3), NotDelivered, vec![result(1, DeviceResult::Delivered)], 0);
    assert_eq!(outcomes(&records), [(1, Merged, 1), (2, Looking, 1), (3, Sent, 1), (4, Delayed, 1)]);

    records.read(&jun, &message(1, 4).subject, 4);
    // A new leader of the room repeats a notice.
    records.decided(&jun, message(1, 3), Sending, 0);
    assert_eq!(outcomes(&records), [(1, Merged, 1), (2, Looking, 1), (3, Sent, 1), (4, ReadBefore, 1)]);
}

#[test]
fn a_retry_keeps_the_results_of_other_devices_and_the_cause_of_its_wait() {
    let records = NotificationRecords::new();
    let jun = user("jun");
    let first = vec![result(1, DeviceResult::Delivered), result(2, DeviceResult::ServiceDown)];
    records.attempted(&jun, message(1, 1), Retrying, first.clone(), 0);
    records.attempted(&jun, message(1, 1), Sending, vec![result(2, DeviceResult::Waiting)], 0);
    assert_eq!(records.of(&jun).devices, first);
    records.attempted(&jun, message(1, 1), NotDelivered, vec![result(2, DeviceResult::TokenRefused)], 0);
    assert_eq!(outcomes(&records), [(1, Sent, 1)]);
    let results: Vec<_> = records.of(&jun).notifications[0].devices.iter().map(|one| one.result).collect();
    assert_eq!(results, [DeviceResult::Delivered, DeviceResult::TokenRefused]);
}

#[test]
fn a_user_keeps_the_newest_and_says_since_when_none_is_missing() {
    let records = NotificationRecords::new();
    for number in 1..=100 {
        let results = vec![result(number, DeviceResult::Delivered)];
        records.attempted(&user("jun"), message(1, number.into()), NotDelivered, results, 0);
    }
    let record = records.of(&user("jun"));
    assert_eq!((record.notifications.len(), record.devices.len()), (NOTIFICATIONS_MAX, DEVICES_MAX));
    assert_eq!((record.since_ms, record.notifications[0].cause.seq), (81, 81));
    records.forget(&user("jun"));
    assert_eq!(records.of(&user("jun")), UserRecord::default());
}

#[test]
fn a_full_node_forgets_those_who_were_not_notified_for_longest_and_says_so() {
    let records = NotificationRecords::new();
    records.decided(&user("sora"), message(1, 1), Paused, 1);
    for now_ms in 2..200_000 {
        records.decided(&user(&format!("user{now_ms}")), message(1, now_ms), NoDevice, now_ms);
        if now_ms % 10_000 == 0 {
            records.decided(&user("jun"), message(1, now_ms), Paused, now_ms);
        }
    }
    for part in &records.parts {
        let part = part.lock();
        let weight: usize =
            part.young.values().chain(part.old.values()).map(|kept| kept.record.weight()).sum();
        assert!(weight <= 2 * GENERATION_WEIGHT_MAX, "{weight}");
    }
    assert_eq!(outcomes(&records), [(190_000, Paused, 19)]);
    let forgotten = records.of(&user("sora"));
    assert!(forgotten.notifications.is_empty() && forgotten.since_ms > 1, "{forgotten:?}");
}

#[test]
fn a_user_gets_a_few_tests_at_once_and_then_one_a_minute() {
    let records = NotificationRecords::new();
    for _ in 0..TEST_BURST {
        assert_eq!(records.admit_test(&user("jun"), 0), Ok(()));
    }
    assert_eq!(records.admit_test(&user("jun"), 1_000), Err(59_000));
    assert_eq!(records.admit_test(&user("mia"), 1_000), Ok(()));
    assert_eq!(records.admit_test(&user("jun"), 60_000), Ok(()));
    assert_eq!(records.admit_test(&user("jun"), 60_000), Err(60_000));
}
