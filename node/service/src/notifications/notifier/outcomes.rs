//! Names what `decision` and `attempt` have done, for the record. Pure.

use std::cmp::Ordering;

use madang_cluster::RecipientSettings;
use madang_model::row::{InboxRow, NotificationReason as Reason, QueuedPushRow, RoomClass};
use madang_protocol::server::notifications::NotificationOutcome as Outcome;
use madang_rules::command::PushTiming;

use super::decision::{DecisionFacts, is_wanted};
use crate::notifications::delivery::PushedDevices;
use crate::notifications::wire::{RecordedCause, UserNotice};

impl From<&UserNotice> for RecordedCause {
    fn from(UserNotice { subject, reason, by, seq, at_ms, .. }: &UserNotice) -> Self {
        Self { subject: subject.clone(), reason: *reason, by: by.clone(), seq: *seq, at_ms: *at_ms }
    }
}

impl From<&QueuedPushRow> for RecordedCause {
    fn from(QueuedPushRow { subject, reason, by, seq, at_ms, .. }: &QueuedPushRow) -> Self {
        Self { subject: subject.clone(), reason: *reason, by: by.clone(), seq: *seq, at_ms: *at_ms }
    }
}

/// The outcome of a new notice.
pub(super) fn of_decision(
    facts: DecisionFacts,
    ring: PushTiming,
    recipient: &RecipientSettings,
    now_ms: u64,
) -> Outcome {
    match ring {
        PushTiming::Now => Outcome::Sending,
        PushTiming::Later(_) if facts.is_looking => Outcome::Looking,
        PushTiming::Later(_) => Outcome::Delayed,
        PushTiming::No => held_back(facts, recipient, now_ms).unwrap_or(Outcome::InboxOnly),
    }
}

/// The outcome of a notification that is due and does not ring.
pub(super) fn of_silence(row: &QueuedPushRow, recipient: &RecipientSettings, now_ms: u64) -> Outcome {
    // What a choice leaves out in a private room, it leaves out in every room.
    let facts = DecisionFacts::of(recipient, row.reason, RoomClass::Private, now_ms);
    held_back(facts, recipient, now_ms).unwrap_or(Outcome::ReadBefore)
}

/// The outcome of an attempt that rings, unless a device has it by now.
pub(super) fn of_attempt(pushed: &PushedDevices) -> Outcome {
    if pushed.again.is_some() {
        Outcome::Retrying
    } else if pushed.postponed.is_some() {
        Outcome::Sending
    } else if pushed.results.is_empty() {
        Outcome::NoDevice
    } else {
        Outcome::NotDelivered
    }
}

/// The outcome of a notification that the state machine has dropped without an attempt: it repeats one that an earlier home has
/// sent, or its entry in the inbox was read.
pub(super) fn of_dropped(cause: &RecordedCause, inbox: &InboxRow) -> Outcome {
    let shown = inbox
        .delivered
        .iter()
        .find(|shown| shown.entry.subject == cause.subject && !shown.devices.is_empty());
    match shown.map(|shown| shown.entry.at_ms.cmp(&cause.at_ms)) {
        Some(Ordering::Equal) => Outcome::Sent,
        Some(Ordering::Greater) => Outcome::Merged,
        Some(Ordering::Less) | None => Outcome::ReadBefore,
    }
}

/// What keeps a notification from ringing. Of several causes, the one that lasts longest is named.
fn held_back(facts: DecisionFacts, recipient: &RecipientSettings, now_ms: u64) -> Option<Outcome> {
    let room = recipient.room.as_ref();
    if facts.is_blocked && facts.reason != Reason::Report {
        Some(Outcome::Blocked)
    } else if !is_wanted(facts.reason, facts.room) {
        let has_choice = room.is_some_and(|room| !room.notify.is_all());
        Some(if has_choice { Outcome::RoomSetting } else { Outcome::AccountSetting })
    } else if facts.reason == Reason::Reaction {
        Some(Outcome::InboxOnly)
    } else if !facts.has_device {
        Some(Outcome::NoDevice)
    } else if !facts.is_quiet {
        None
    } else if room.is_some_and(|room| room.quiet.holds(now_ms)) {
        Some(Outcome::RoomSilenced)
    } else if recipient.settings.paused.holds(now_ms) {
        Some(Outcome::Paused)
    } else {
        Some(Outcome::QuietHours)
    }
}

#[cfg(test)]
mod tests {
    use madang_model::id::SessionId;
    use madang_model::row::{DeliveredNotification, InboxEntry, NotificationSubject, Switch};

    use super::*;
    use crate::test_values::user;

    #[test]
    fn a_repeat_of_what_an_earlier_home_has_sent_does_not_count_as_read() {
        let subject = NotificationSubject::Reports;
        let cause = RecordedCause {
            subject: subject.clone(),
            reason: Reason::Report,
            by: user("mia"),
            seq: 0,
            at_ms: 5,
        };
        let outcome = |at_ms| {
            let entry = InboxEntry {
                subject: subject.clone(),
                reason: Reason::Report,
                by: user("mia"),
                seq: 0,
                at_ms,
                unread: Switch::On,
            };
            let shown = DeliveredNotification {
                entry,
                edits: 0,
                devices: vec![SessionId([1; 16])],
                counts: Default::default(),
            };
            of_dropped(&cause, &InboxRow { entries: Vec::new(), delivered: vec![shown] })
        };
        assert_eq!([4, 5, 6].map(outcome), [Outcome::ReadBefore, Outcome::Sent, Outcome::Merged]);
    }
}
