//! Remembers why the last notifications of each user were sent or not, and logs it at `debug`. The notifier writes it at the
//! user's home, and operators and server keys read it.
//!
//! It is in memory only, so a notification causes no write for it, and a new home begins with nothing.
//!
//! Invariant: it is bounded for each user and for the node. Users are spread over [`PARTS`] locks. Each part has two generations:
//! a user who is notified moves to the young one, and when that is full, the old one is forgotten.

#[cfg(test)]
mod tests;
mod user_record;

use std::collections::HashMap;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::mem::{replace, take};

use madang_model::id::UserId;
use madang_model::row::NotificationSubject;
use madang_protocol::server::notifications::NotificationOutcome;
use parking_lot::Mutex;

use super::wire::{RecordedCause, RecordedResult, UserRecord};
pub(super) use user_record::is_pending;

/// The number of locks.
const PARTS: usize = 64;
/// A generation is full when its records have this [`UserRecord::weight`] together. So a node keeps about 260,000 items.
const GENERATION_WEIGHT_MAX: usize = 2_048;
/// A user gets one test push in this time …
const TEST_INTERVAL_MS: u64 = 60_000;
/// … or so many at once.
const TEST_BURST: u64 = 5;

/// The records of the users whose home is this node, or was.
pub(crate) struct NotificationRecords {
    parts: [Mutex<RecordPart>; PARTS],
}

#[derive(Default)]
struct RecordPart {
    young: HashMap<UserId, KeptUser>,
    young_weight: usize,
    old: HashMap<UserId, KeptUser>,
    /// When the old generation stopped being the young one, milliseconds since the epoch.
    aged_ms: u64,
    /// Users who were last notified before this time may be forgotten.
    forgotten_ms: u64,
}

#[derive(Default)]
struct KeptUser {
    record: UserRecord,
    /// When the user has the whole burst of test pushes again, milliseconds since the epoch.
    tests_rested_ms: u64,
}

impl NotificationRecords {
    pub(crate) fn new() -> Self {
        Self { parts: std::array::from_fn(|_| Mutex::default()) }
    }

    /// The home has decided about a new notice. A repeat changes nothing.
    pub(crate) fn decided(
        &self,
        user: &UserId,
        cause: RecordedCause,
        outcome: NotificationOutcome,
        now_ms: u64,
    ) {
        log_outcome(user, &cause, outcome);
        self.change(user, now_ms, |kept| kept.record.add_decision(cause, outcome, now_ms));
    }

    /// A notification was due, and these are the results of its devices.
    pub(crate) fn attempted(
        &self,
        user: &UserId,
        cause: RecordedCause,
        outcome: NotificationOutcome,
        results: Vec<RecordedResult>,
        now_ms: u64,
    ) {
        log_results(user, &results);
        let logged = tracing::enabled!(tracing::Level::DEBUG).then(|| cause.clone());
        let outcome = self.change(user, now_ms, |kept| {
            let outcome = kept.record.add_attempt(cause, outcome, &results, now_ms);
            kept.record.add_results(results);
            outcome
        });
        if let Some(cause) = logged {
            log_outcome(user, &cause, outcome);
        }
    }

    /// Devices were sent something that is no new notification, such as an update or a test.
    pub(crate) fn pushed(&self, user: &UserId, results: Vec<RecordedResult>, now_ms: u64) {
        if results.is_empty() {
            return;
        }
        log_results(user, &results);
        self.change(user, now_ms, |kept| kept.record.add_results(results));
    }

    /// The user has read a subject up to this seq, so that what waits is not sent.
    pub(crate) fn read(&self, user: &UserId, subject: &NotificationSubject, seq: u64) {
        tracing::debug!(%user, room = ?subject.room(), seq, "notifications that wait are read");
        let mut part = self.part_of(user).lock();
        let RecordPart { young, old, .. } = &mut *part;
        if let Some(kept) = young.get_mut(user).or_else(|| old.get_mut(user)) {
            kept.record.mark_read(subject, seq);
        }
    }

    /// Counts a test push. Errors: the user has had too many, and the next one may come after so many milliseconds.
    pub(crate) fn admit_test(&self, user: &UserId, now_ms: u64) -> Result<(), u64> {
        self.change(user, now_ms, |kept| {
            let rested_ms = kept.tests_rested_ms.max(now_ms) + TEST_INTERVAL_MS;
            let wait_ms = (rested_ms - now_ms).saturating_sub(TEST_BURST * TEST_INTERVAL_MS);
            if wait_ms > 0 {
                return Err(wait_ms);
            }
            kept.tests_rested_ms = rested_ms;
            Ok(())
        })
    }

    /// A copy of a user's record.
    pub(crate) fn of(&self, user: &UserId) -> UserRecord {
        let part = self.part_of(user).lock();
        match part.young.get(user).or_else(|| part.old.get(user)) {
            Some(kept) => kept.record.clone(),
            None => UserRecord { since_ms: part.forgotten_ms, ..UserRecord::default() },
        }
    }

    /// Drops the record of a deleted account.
    pub(crate) fn forget(&self, user: &UserId) {
        let mut part = self.part_of(user).lock();
        part.old.remove(user);
        if let Some(kept) = part.young.remove(user) {
            part.young_weight -= kept.record.weight();
        }
    }

    fn change<T>(&self, user: &UserId, now_ms: u64, change: impl FnOnce(&mut KeptUser) -> T) -> T {
        let mut part = self.part_of(user).lock();
        let changed = part.change(user, change);
        if part.young_weight >= GENERATION_WEIGHT_MAX {
            let forgotten = part.age(now_ms);
            // To free a generation takes long enough for others to wait.
            drop(part);
            drop(forgotten);
        }
        changed
    }

    /// The hash has no random key, so that a run of the simulator forgets the same users each time.
    #[expect(
        clippy::indexing_slicing,
        clippy::cast_possible_truncation,
        reason = "the remainder is below PARTS"
    )]
    fn part_of(&self, user: &UserId) -> &Mutex<RecordPart> {
        let hash = BuildHasherDefault::<DefaultHasher>::default().hash_one(user);
        &self.parts[hash as usize % PARTS]
    }
}

impl RecordPart {
    /// Changes a user's record, which is in the young generation afterwards.
    fn change<T>(&mut self, user: &UserId, change: impl FnOnce(&mut KeptUser) -> T) -> T {
        let kept = self.young.entry(user.clone()).or_insert_with(|| {
            let kept = self.old.remove(user).unwrap_or_else(|| KeptUser {
                record: UserRecord { since_ms: self.forgotten_ms, ..UserRecord::default() },
                tests_rested_ms: 0,
            });
            self.young_weight += kept.record.weight();
            kept
        });
        self.young_weight -= kept.record.weight();
        let changed = change(kept);
        self.young_weight += kept.record.weight();
        changed
    }

    /// Begins a new generation, and returns the one that is forgotten.
    fn age(&mut self, now_ms: u64) -> HashMap<UserId, KeptUser> {
        self.forgotten_ms = replace(&mut self.aged_ms, now_ms);
        self.young_weight = 0;
        replace(&mut self.old, take(&mut self.young))
    }
}

fn log_outcome(user: &UserId, cause: &RecordedCause, outcome: NotificationOutcome) {
    let RecordedCause { subject, reason, seq, .. } = cause;
    tracing::debug!(%user, ?reason, room = ?subject.room(), seq, ?outcome, "the outcome of a notification");
}

fn log_results(user: &UserId, results: &[RecordedResult]) {
    for RecordedResult { session, result, detail, .. } in results {
        tracing::debug!(%user, %session, ?result, detail = detail.as_deref(), "the result of a device");
    }
}
