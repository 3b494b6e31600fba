//! When messages are due. Pure.

use std::ops::Range;
use std::time::{Duration, Instant};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum LoadKind {
    Usual,
    /// A message alone, to any room alike.
    Spike,
}

/// Each kind of traffic, with the time between two of its messages, from the next one on.
#[derive(Default)]
pub(super) struct LifeSchedule(Vec<(LoadKind, Duration, Range<Instant>)>);

impl LifeSchedule {
    pub(super) fn with(mut self, traffic: LoadKind, rate: f64, time: Range<Instant>) -> Self {
        self.0.push((traffic, Duration::from_secs_f64(1.0 / rate), time));
        self
    }

    /// The share of one of so many senders, who take turns, without what was due before `now`.
    pub(super) fn share(&self, sender: usize, senders: usize, now: Instant) -> Self {
        let own = |(traffic, every, time): &(LoadKind, Duration, Range<Instant>)| {
            let (first, every) = (time.start + every.mul_f64(sender as f64), every.mul_f64(senders as f64));
            let missed = now.saturating_duration_since(first).div_duration_f64(every).ceil();
            (*traffic, every, first + every.mul_f64(missed)..time.end)
        };
        Self(self.0.iter().map(own).collect())
    }

    /// Takes the next message, if it is due before `limit`.
    pub(super) fn next_before(&mut self, limit: Instant) -> Option<(LoadKind, Instant)> {
        let left = self.0.iter_mut().filter(|(_, _, time)| time.start < time.end.min(limit));
        let (traffic, every, time) = left.min_by_key(|(_, _, time)| time.start)?;
        time.start += *every;
        Some((*traffic, time.start - *every))
    }
}
