//! Admits requests at a rate, with a burst after a pause: the generic cell rate algorithm, which needs one number
//! (ITU-T I.371, "virtual scheduling"). Pure. It limits sends, joins, pages read to catch up, and WebSocket handshakes.
//!
//! With a [`RateLimiter`], a request that comes too early gets a time to retry, each one later than the one before, at
//! the same rate. So deferred requests do not come back together, and are admitted then as long as no new ones come. No
//! state is kept for each of them.

mod user_rates;

use std::time::Duration;

use crate::runtime::options::SendRate;
pub use user_rates::{TooFast, UserRates};

const MICROS_PER_SECOND: u64 = 1_000_000;
/// The longest deferral: with a longer queue most have given up by then.
const RETRY_US_MAX: u64 = 60 * MICROS_PER_SECOND;

/// When the next request would be due at the average rate.
#[derive(Debug, Default, Clone, Copy)]
pub(crate) struct Bucket {
    due_us: u64,
}

/// A rate limit that spreads the retries of refused requests.
#[derive(Debug, Default)]
pub struct RateLimiter {
    bucket: Bucket,
    /// The latest retry time that was given out.
    promised_us: u64,
}

/// When a request is admitted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RateDecision {
    /// At once.
    Now,
    /// After this waiting time.
    After(Duration),
    /// Not now: the client tries again after this time.
    RetryAfter(Duration),
}

impl Bucket {
    /// Takes one request, or returns after how many milliseconds the next one is accepted.
    pub(crate) fn admit(&mut self, rate: SendRate, now_us: u64) -> Result<(), u64> {
        self.take(rate, 0, now_us).map(drop).map_err(|wait_us| wait_us.div_ceil(1_000))
    }

    /// Whether a full burst would be admitted.
    pub(crate) fn is_rested(self, now_us: u64) -> bool {
        self.due_us <= now_us
    }

    /// Returns the microseconds until the request is admitted, as an error if they are more than it can wait.
    fn take(&mut self, rate: SendRate, wait_us_max: u128, now_us: u64) -> Result<u64, u64> {
        let slack_us = interval_us(rate) * u64::from(rate.burst.max(1) - 1);
        let wait_us = self.due_us.saturating_sub(now_us + slack_us);
        if u128::from(wait_us) > wait_us_max {
            return Err(wait_us);
        }
        self.due_us = self.due_us.max(now_us) + interval_us(rate);
        Ok(wait_us)
    }
}

impl RateLimiter {
    /// Handles a request that can wait up to `wait_max`. With a rate of 0 all are admitted.
    pub fn decide(&mut self, rate: SendRate, wait_max: Duration, now_us: u64) -> RateDecision {
        if rate.per_second == 0 {
            return RateDecision::Now;
        }
        let first_us = match self.bucket.take(rate, wait_max.as_micros(), now_us) {
            Ok(0) => return RateDecision::Now,
            Ok(wait_us) => return RateDecision::After(Duration::from_micros(wait_us)),
            Err(wait_us) => now_us + wait_us,
        };
        let next_us = first_us.max(self.promised_us + interval_us(rate));
        // Beyond the limit it starts anew, so that further requests are spread over the same time again.
        self.promised_us = if next_us > now_us + RETRY_US_MAX { first_us } else { next_us };
        RateDecision::RetryAfter(Duration::from_micros(self.promised_us - now_us))
    }

    /// Admits a request that cannot wait, or returns after how many milliseconds to retry.
    pub(crate) fn admit(&mut self, rate: SendRate, now_us: u64) -> Result<(), u64> {
        match self.decide(rate, Duration::ZERO, now_us) {
            RateDecision::Now | RateDecision::After(_) => Ok(()),
            RateDecision::RetryAfter(_) => Err((self.promised_us - now_us).div_ceil(1_000)),
        }
    }
}

fn interval_us(rate: SendRate) -> u64 {
    MICROS_PER_SECOND / u64::from(rate.per_second.max(1))
}

#[cfg(test)]
mod tests {
    use std::cmp::Reverse;
    use std::collections::BinaryHeap;

    use super::*;

    const LIMITS: SendRate = SendRate { per_second: 100, burst: 10 };
    const HANDSHAKES: SendRate = SendRate { per_second: 1_000, burst: 10 };

    #[test]
    fn exactly_as_many_are_let_in_as_the_rate_says() {
        let (mut limiter, mut admitted) = (RateLimiter::default(), 0);
        // 3,000 a second for ten seconds.
        for step in 0..30_000_u64 {
            admitted += u64::from(limiter.admit(LIMITS, step * 1_000_000 / 3_000).is_ok());
        }
        assert_eq!(admitted, 10 + 10 * 100 - 1, "a burst, then one each ten milliseconds");
    }

    #[test]
    fn who_is_put_off_gets_a_time_of_their_own() {
        let mut limiter = RateLimiter::default();
        for _ in 0..10 {
            assert_eq!(limiter.admit(LIMITS, 0), Ok(()));
        }
        let waits_ms: Vec<_> = (0..50).map(|_| limiter.admit(LIMITS, 0).unwrap_err()).collect();
        assert_eq!(waits_ms, (1..=50).map(|place| place * 10).collect::<Vec<_>>());
    }

    #[test]
    fn all_are_inside_once_the_rate_allows_if_they_come_when_they_should() {
        let mut limiter = RateLimiter::default();
        let mut waiting: Vec<u64> = vec![0; 500];
        let (mut inside, mut asked, mut last_us) = (0, 0, 0);
        while !waiting.is_empty() {
            waiting.sort_unstable_by(|a, b| b.cmp(a));
            let now_us = waiting.pop().unwrap();
            asked += 1;
            match limiter.admit(LIMITS, now_us) {
                Ok(()) => (inside, last_us) = (inside + 1, now_us),
                Err(wait_ms) => waiting.push(now_us + wait_ms * 1_000),
            }
        }
        assert_eq!((inside, last_us), (500, 4_900_000));
        assert_eq!(asked, 500 + 490, "each was put off once at most");
    }

    #[test]
    fn nobody_is_put_off_for_longer_than_a_minute() {
        let mut limiter = RateLimiter::default();
        let limits = SendRate { per_second: 1, burst: 1 };
        let longest = (0..1_000).filter_map(|_| limiter.admit(limits, 0).err()).max();
        assert_eq!(longest, Some(60_000));
    }

    #[test]
    fn without_a_rate_all_are_let_in() {
        let mut limiter = RateLimiter::default();
        let open = SendRate { per_second: 0, burst: 1 };
        assert!((0..10_000).all(|_| limiter.admit(open, 0).is_ok()));
    }

    #[test]
    fn a_burst_goes_at_once_and_the_others_one_after_the_other_at_the_rate() {
        let mut limiter = RateLimiter::default();
        let decisions: Vec<RateDecision> =
            (0..15).map(|_| limiter.decide(HANDSHAKES, Duration::from_millis(3), 0)).collect();
        assert_eq!(decisions[..10], [RateDecision::Now; 10]);
        let wait = |ms| RateDecision::After(Duration::from_millis(ms));
        assert_eq!(decisions[10..13], [wait(1), wait(2), wait(3)]);
        let again = |ms| RateDecision::RetryAfter(Duration::from_millis(ms));
        assert_eq!(decisions[13..], [again(4), again(5)]);
    }

    #[test]
    fn a_whole_node_is_let_in_as_fast_as_the_rate_says_and_nobody_comes_more_than_twice() {
        let mut limiter = RateLimiter::default();
        let mut coming: BinaryHeap<Reverse<(u64, u32)>> = vec![Reverse((0, 1)); 18_000].into();
        let (mut inside, mut last_us, mut most) = (0, 0, 0);
        while let Some(Reverse((now_us, times))) = coming.pop() {
            let mut enter = |at_us: u64| {
                inside += 1;
                last_us = last_us.max(at_us);
                most = most.max(times);
            };
            match limiter.decide(HANDSHAKES, Duration::from_millis(2_000), now_us) {
                RateDecision::Now => enter(now_us),
                RateDecision::After(wait) => enter(now_us + wait.as_micros() as u64),
                RateDecision::RetryAfter(wait) => {
                    coming.push(Reverse((now_us + wait.as_micros() as u64, times + 1)))
                }
            }
        }
        assert_eq!((inside, most), (18_000, 2));
        assert!((17_900_000..=18_100_000).contains(&last_us), "{last_us}");
    }

    #[test]
    fn who_is_put_off_is_put_off_for_a_minute_at_most() {
        let mut limiter = RateLimiter::default();
        let slow = SendRate { per_second: 1, burst: 1 };
        let waits = (0..1_000).filter_map(|_| match limiter.decide(slow, Duration::ZERO, 0) {
            RateDecision::RetryAfter(wait) => Some(wait),
            RateDecision::Now | RateDecision::After(_) => None,
        });
        assert_eq!(waits.max(), Some(Duration::from_secs(60)));
    }

    #[test]
    fn without_a_rate_everybody_is_let_in() {
        let mut limiter = RateLimiter::default();
        assert!(
            (0..10_000).all(|_| limiter.decide(SendRate { per_second: 0, burst: 1 }, Duration::ZERO, 0)
                == RateDecision::Now)
        );
    }
}
