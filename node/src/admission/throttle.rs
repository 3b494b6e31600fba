//! Limits the rate of requests while a lower class of work [starves](super::starvation). Pure.
//!
//! The window cannot do that: requests go first, so they end quickly however far the rest is behind. The rate falls each second
//! in which the work falls further behind, stays while it catches up, and rises once it starves no more.

use std::time::Duration;

/// The rate changes by one of so many in a second.
const STEP: u32 = 16;
/// The lowest rate, in sends a second. If that is too much, requests are not the cause.
pub(super) const RATE_MIN: u32 = 100;

#[derive(Debug, Default)]
pub(super) struct Throttle {
    /// In sends a second; `None`: there is no limit.
    rate: Option<u32>,
    /// What may still begin in this tick. A large request may leave a debt.
    left: i64,
    /// What has begun since the last reading.
    begun: u32,
    /// The lag at the last reading; `None`: nothing starved.
    lag_ms: Option<u64>,
}

impl Throttle {
    pub(super) fn is_on(&self) -> bool {
        self.rate.is_some()
    }

    pub(super) fn allows(&self) -> bool {
        !self.is_on() || self.left > 0
    }

    pub(super) fn on_begun(&mut self, weight: u32) {
        self.begun = self.begun.saturating_add(weight);
        if self.is_on() {
            self.left -= i64::from(weight);
        }
    }

    /// A tick has taken so long. What the last one has left is lost.
    pub(super) fn on_tick(&mut self, elapsed: Duration) {
        let earned = u128::from(self.rate.unwrap_or(0)) * elapsed.as_millis() / 1_000;
        self.left = self.left.min(0).saturating_add(earned.try_into().unwrap_or(i64::MAX));
    }

    /// The reading of each second, `elapsed` after the last. `lag_ms`: how far starving work is behind; `None`: there is none.
    pub(super) fn on_reading(&mut self, elapsed: Duration, lag_ms: Option<u64>) {
        let used = u128::from(std::mem::take(&mut self.begun)) * 1_000 / elapsed.as_millis().max(1);
        let used = u32::try_from(used).unwrap_or(u32::MAX);
        let before_ms = std::mem::replace(&mut self.lag_ms, lag_ms);
        self.rate = match (before_ms, lag_ms, self.rate) {
            (Some(before_ms), Some(lag_ms), rate) if lag_ms >= before_ms => {
                let rate = rate.unwrap_or(used);
                Some(RATE_MIN.max(rate - rate / STEP))
            }
            (_, Some(_), rate) => rate,
            (_, None, Some(rate)) if used >= rate / 2 => Some(rate.saturating_add(rate / STEP)),
            (_, None, _) => None,
        };
    }
}
