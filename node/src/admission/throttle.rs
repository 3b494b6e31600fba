//! Limits the rate of requests while a lower class of work [starves](super::starvation). Pure.
//!
//! The window cannot do that: requests go first, so they end quickly however far the rest is behind. The rate falls each second
//! in which the work falls further behind, stays while it catches up, and rises once it starves no more.
//!
//! The oldest work came in at the old rate, so it goes on falling behind for a while at any new one. A rate that fell all that
//! time would refuse nearly everything. So it falls to a half, and further only if that is not enough for [`HALVED_EVERY`].

use std::time::Duration;

/// The rate changes by one of so many in a second.
const STEP: u32 = 16;
/// For so long work must fall behind before the rate is halved again.
const HALVED_EVERY: Duration = Duration::from_secs(120);
/// The lowest rate, in sends a second. If that is too much, requests are not the cause.
pub(super) const RATE_MIN: u32 = 100;

#[derive(Debug, Default)]
pub(super) struct Throttle {
    /// In sends a second; `None`: there is no limit.
    rate: Option<u32>,
    /// What may still begin in this tick. A large request, or one that is never refused, may leave a debt of up to a second.
    left: i64,
    /// What has begun since the last reading.
    begun: u32,
    /// The lag at the last reading; `None`: nothing starved.
    lag_ms: Option<u64>,
    /// `None`: the rate has not fallen since work began to starve.
    floor: Option<RateFloor>,
}

/// The rate falls no lower than this, until work has fallen behind for the time that is `left`.
#[derive(Debug, Clone, Copy)]
struct RateFloor {
    rate: u32,
    left: Duration,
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
        if let Some(rate) = self.rate {
            let left = self.left - i64::from(weight);
            self.left = left.max(-i64::from(rate));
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
                Some(self.lower(rate.unwrap_or(used), elapsed))
            }
            (_, Some(_), rate) => rate,
            (_, None, Some(rate)) if used >= rate / 2 => Some(rate.saturating_add(rate / STEP)),
            (_, None, _) => None,
        };
        if lag_ms.is_none() {
            self.floor = None;
        }
        if !self.is_on() {
            self.left = 0;
        }
    }

    /// The next rate, after work has fallen further behind for so long.
    fn lower(&mut self, rate: u32, elapsed: Duration) -> u32 {
        let halved = RateFloor { rate: RATE_MIN.max(rate / 2), left: HALVED_EVERY };
        let floor = self.floor.filter(|floor| !floor.left.is_zero()).unwrap_or(halved);
        self.floor = Some(RateFloor { left: floor.left.saturating_sub(elapsed), ..floor });
        floor.rate.max(rate - rate / STEP)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    fn start(throttle: &mut Throttle) {
        throttle.on_reading(SECOND, Some(60_001));
        throttle.on_reading(SECOND, Some(60_002));
        assert_eq!(throttle.rate, Some(RATE_MIN));
    }

    #[test]
    fn requests_that_are_never_refused_hold_up_the_others_for_a_second_at_most() {
        let mut throttle = Throttle::default();
        start(&mut throttle);
        throttle.on_begun(1_000 * RATE_MIN);
        throttle.on_tick(SECOND);
        assert!(!throttle.allows());
        throttle.on_tick(SECOND / 10);
        assert!(throttle.allows());
    }

    #[test]
    fn a_debt_ends_with_its_limit() {
        let mut throttle = Throttle::default();
        start(&mut throttle);
        throttle.on_begun(RATE_MIN / 4);
        throttle.on_reading(SECOND, None);
        start(&mut throttle);
        throttle.on_tick(SECOND / 10);
        assert!(throttle.allows());
    }
}
