//! How the record of one user changes. Pure.

use madang_model::row::NotificationSubject;
use madang_protocol::server::notifications::{DeviceResult, NotificationOutcome as Outcome, SessionResult};

use crate::notifications::wire::{RecordedCause, RecordedNotification, RecordedResult, UserRecord};

/// The most notifications that are kept for a user.
pub(super) const NOTIFICATIONS_MAX: usize = 20;
/// The most devices whose results are kept for a user, and for each notification.
pub(super) const DEVICES_MAX: usize = 32;
/// So many results of a notification's devices take the memory of one item.
const RESULTS_PER_ITEM: usize = 8;

/// Whether a notification with this outcome may still be sent.
pub(crate) fn is_pending(outcome: Outcome) -> bool {
    matches!(outcome, Outcome::Sending | Outcome::Looking | Outcome::Delayed | Outcome::Retrying)
}

impl UserRecord {
    /// Its size in items, each of which takes about as much memory as a notification.
    pub(super) fn weight(&self) -> usize {
        let results: usize = self.notifications.iter().map(|one| one.devices.len()).sum();
        1 + self.notifications.len() + self.devices.len() + results / RESULTS_PER_ITEM
    }

    /// Notices that are held back for the same cause share one place, so that a busy room does not displace all else.
    pub(super) fn add_decision(&mut self, cause: RecordedCause, outcome: Outcome, now_ms: u64) {
        if self.position(&cause).is_some() {
            return;
        }
        let mut count = 1;
        let newest =
            self.notifications.iter().enumerate().rfind(|(_, one)| one.cause.subject == cause.subject);
        if let Some((index, newest)) = newest
            && outcome != Outcome::Sending
            && newest.outcome == outcome
            && newest.cause.reason == cause.reason
        {
            // A new leader of the room repeats notices that are counted already.
            if (cause.at_ms, cause.seq) < (newest.cause.at_ms, newest.cause.seq) {
                return;
            }
            count = newest.count.saturating_add(1);
            self.notifications.remove(index);
        }
        self.push(RecordedNotification { cause, outcome, noted_ms: now_ms, count, devices: Vec::new() });
    }

    /// Returns the notification's outcome, for which the results of its earlier attempts count too.
    pub(super) fn add_attempt(
        &mut self,
        cause: RecordedCause,
        outcome: Outcome,
        results: &[RecordedResult],
        now_ms: u64,
    ) -> Outcome {
        for older in &mut self.notifications {
            let is_older = (older.cause.at_ms, older.cause.seq) < (cause.at_ms, cause.seq);
            if is_older && is_pending(older.outcome) && older.cause.subject == cause.subject {
                older.end(Outcome::Merged);
            }
        }
        // Another home may have decided about it.
        let index = self.position(&cause).unwrap_or_else(|| {
            self.push(RecordedNotification {
                cause,
                outcome,
                noted_ms: now_ms,
                count: 1,
                devices: Vec::new(),
            });
            self.notifications.len() - 1
        });
        let Some(notification) = self.notifications.get_mut(index) else { return outcome };
        for RecordedResult { session, result, .. } in results {
            notification.set_result(SessionResult { session: *session, result: *result });
        }
        notification.noted_ms = now_ms;
        if is_pending(outcome) || outcome == Outcome::GivenUp {
            notification.outcome = outcome;
        } else {
            notification.end(outcome);
        }
        notification.outcome
    }

    pub(super) fn add_results(&mut self, results: Vec<RecordedResult>) {
        for new in results {
            if let Some((index, last)) =
                self.devices.iter().enumerate().find(|(_, last)| last.session == new.session)
            {
                if explains_wait(last.result, new.result) {
                    continue;
                }
                self.devices.remove(index);
            } else if self.devices.len() == DEVICES_MAX {
                self.devices.remove(0);
            }
            self.devices.reserve_exact(1);
            self.devices.push(new);
        }
    }

    pub(super) fn mark_read(&mut self, subject: &NotificationSubject, seq: u64) {
        for one in &mut self.notifications {
            if is_pending(one.outcome) && one.cause.seq <= seq && one.cause.subject == *subject {
                one.end(Outcome::ReadBefore);
            }
        }
    }

    fn position(&self, cause: &RecordedCause) -> Option<usize> {
        self.notifications.iter().rposition(|RecordedNotification { cause: known, .. }| {
            known.seq == cause.seq && known.at_ms == cause.at_ms && known.subject == cause.subject
        })
    }

    fn push(&mut self, notification: RecordedNotification) {
        if self.notifications.len() == NOTIFICATIONS_MAX {
            let dropped = self.notifications.remove(0);
            self.since_ms = self.since_ms.max(dropped.cause.at_ms.saturating_add(1));
        }
        // Most users have few, and the weight does not count spare capacity.
        self.notifications.reserve_exact(1);
        self.notifications.push(notification);
    }
}

impl RecordedNotification {
    /// Nothing more is sent, for this cause. If a device has it by then, it counts as sent.
    pub(crate) fn end(&mut self, outcome: Outcome) {
        let has_it =
            |one: &SessionResult| matches!(one.result, DeviceResult::Delivered | DeviceResult::Shown);
        self.outcome = if self.devices.iter().any(has_it) { Outcome::Sent } else { outcome };
    }

    fn set_result(&mut self, new: SessionResult) {
        if let Some(last) = self.devices.iter_mut().find(|last| last.session == new.session) {
            if !explains_wait(last.result, new.result) {
                last.result = new.result;
            }
        } else if self.devices.len() < DEVICES_MAX {
            self.devices.reserve_exact(1);
            self.devices.push(new);
        }
    }
}

/// Whether the new result is only a wait, of which the last one gives the cause.
fn explains_wait(last: DeviceResult, new: DeviceResult) -> bool {
    new == DeviceResult::Waiting && matches!(last, DeviceResult::ServiceDown | DeviceResult::SettingsRefused)
}
