//! The task of one client of a drill, and what it reports at the end.

use std::time::Instant;

use super::received_events::Hearing;
use super::send_queue::{Ack, SendSchedule};
use super::time_away::Absence;
use crate::client::RetryPolicy;

/// Positions that are named when a client missed something.
const POSITIONS_MAX: usize = 5;

/// What is the same for one client during the whole drill.
#[derive(Debug, Clone)]
pub(super) struct DrillRole {
    pub(super) user: usize,
    pub(super) token: String,
    pub(super) room: String,
    /// Where the room's log ended before.
    pub(super) room_starts_after: u64,
    /// When it sends, if it does.
    pub(super) schedule: Option<SendSchedule>,
    pub(super) text_bytes: usize,
    pub(super) policy: RetryPolicy,
    /// All texts tell time from here.
    pub(super) epoch: Instant,
}

/// What a client can tell at the end.
#[derive(Debug)]
pub(super) struct ClientDiary {
    pub(super) user: usize,
    pub(super) absences: Vec<Absence>,
    pub(super) acks: Vec<Ack>,
    /// Messages that were never acknowledged.
    pub(super) given_up: u64,
    /// What must not happen, in words.
    pub(super) complaints: Vec<String>,
    pub(super) hearing: Hearing,
}

impl ClientDiary {
    /// If it missed something, what and when it was away, in words; the room's log ends there, and the drill
    /// began then.
    pub(super) fn gap_in_words(&self, last: u64, began: Instant) -> Option<String> {
        let missing: Vec<u64> = self.hearing.missing(last).take(POSITIONS_MAX).collect();
        let absences: Vec<String> = self.absences.iter().map(|absence| absence.in_words(began)).collect();
        let (user, absences) = (self.user, absences.join("; "));
        (!missing.is_empty()).then(|| format!("user {user} never heard {missing:?}; away: {absences}"))
    }
}
