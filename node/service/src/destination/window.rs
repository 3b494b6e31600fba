//! How many requests may be in flight to one destination, and from when. Pure.

use std::time::Duration;

use madang_model::id::UserId;
use tokio::time::Instant;

/// The window is as large as this rate needs at the destination's latency. It is more than one node can send.
const REQUESTS_PER_MS: u128 = 10;
/// If so many users in a row are told to wait, the whole destination is meant.
const USERS_FOR_PAUSE: usize = 5;

/// The limits of a destination.
#[derive(Debug, Clone, Copy)]
pub struct WindowLimits {
    /// The requests in flight while nothing is known. Only a pause allows fewer.
    pub first: usize,
    /// The most requests in flight.
    pub max: usize,
    /// After how long the sender gives a request up.
    pub timeout: Duration,
}

impl WindowLimits {
    /// For a window that does not depend on the latency.
    pub fn fixed(size: usize) -> Self {
        Self { first: size, max: size, timeout: Duration::ZERO }
    }
}

/// What the end of a request says about its destination.
#[derive(Debug, Clone, Copy)]
pub enum RequestEnd<'u> {
    /// It has accepted the request, or has refused it for good.
    Responded,
    /// It has failed, or was silent.
    Failed,
    /// It asks for a pause.
    Later(Duration),
    /// The same from a destination that also limits single users, and does not say which limit was reached.
    LaterFor(&'u UserId, Duration),
}

/// The window of a destination. Each response moves it by one, so it doubles at most within a round trip.
#[derive(Debug)]
pub(crate) struct DestinationWindow {
    limits: WindowLimits,
    size: usize,
    paused_until: Option<Instant>,
    /// Who was told to wait since the last success.
    told_to_wait: Vec<UserId>,
}

impl DestinationWindow {
    pub(crate) fn new(limits: WindowLimits) -> Self {
        let limits = WindowLimits { first: limits.first.min(limits.max), ..limits };
        Self { limits, size: limits.first, paused_until: None, told_to_wait: Vec::new() }
    }

    /// How many requests may be in flight, once it is open.
    pub(crate) fn size(&self) -> usize {
        self.size
    }

    /// The first time from `now` on at which it is not paused.
    pub(crate) fn open_at(&self, now: Instant) -> Instant {
        self.paused_until.map_or(now, |until| until.max(now))
    }

    /// No request begins before this time, and then one. A longer pause goes on.
    pub(crate) fn pause(&mut self, until: Instant) {
        (self.paused_until, self.size) = (Some(self.open_at(until)), 1);
    }

    /// A request has ended. It `took` so long, and left as the last of so many `in_flight`.
    pub(crate) fn end(&mut self, end: RequestEnd<'_>, (took, in_flight): (Duration, usize), now: Instant) {
        match end {
            RequestEnd::Later(pause) => self.pause(now + pause),
            RequestEnd::LaterFor(user, pause) => {
                if self.told_to_wait.len() < USERS_FOR_PAUSE && !self.told_to_wait.contains(user) {
                    self.told_to_wait.push(user.clone());
                }
                if self.told_to_wait.len() == USERS_FOR_PAUSE {
                    self.pause(now + pause);
                }
            }
            // It has left before the pause.
            _ if self.open_at(now) > now => {}
            RequestEnd::Failed => self.move_towards(self.limits.first),
            RequestEnd::Responded => {
                self.told_to_wait.clear();
                self.move_towards(self.size_for(took, in_flight));
            }
        }
    }

    /// The destination, or HTTP/2, may queue what it cannot serve at once. The latency then grows with the window, and
    /// must stay within half of the timeout.
    fn size_for(&self, took: Duration, in_flight: usize) -> usize {
        let (WindowLimits { first, max, timeout }, took_ms) = (self.limits, took.as_millis().max(1));
        let safe = in_flight as u128 * timeout.as_millis() / (2 * took_ms);
        usize::try_from(safe.min(took_ms * REQUESTS_PER_MS)).unwrap_or(max).clamp(first, max)
    }

    fn move_towards(&mut self, size: usize) {
        self.size = size.clamp(self.size.saturating_sub(1), self.size + 1);
    }
}

#[cfg(test)]
mod tests {
    use std::collections::VecDeque;

    use super::*;
    use crate::test_values::user;

    const SECOND: Duration = Duration::from_secs(1);
    const LIMITS: WindowLimits = WindowLimits { first: 64, max: 1_024, timeout: Duration::from_secs(10) };

    /// Keeps the window full for a service that serves so many `at_once`. Returns its last size, and the longest request.
    fn under_load(takes_ms: u64, at_once: usize) -> (usize, Duration) {
        let (mut window, mut now, mut longest) =
            (DestinationWindow::new(LIMITS), Instant::now(), Duration::ZERO);
        let (mut free_at, mut sent) = (VecDeque::from(vec![now; at_once]), VecDeque::new());
        for _ in 0..20_000 {
            while sent.len() < window.size() {
                let ends = free_at.pop_front().unwrap().max(now) + Duration::from_millis(takes_ms);
                free_at.push_back(ends);
                sent.push_back((ends, ends - now, sent.len() + 1));
            }
            let (ends, took, in_flight) = sent.pop_front().unwrap();
            (now, longest) = (ends, longest.max(took));
            window.end(RequestEnd::Responded, (took, in_flight), now);
        }
        (window.size(), longest)
    }

    #[test]
    fn the_window_grows_with_the_latency() {
        let sizes = [1, 20, 100, 1_000, 4_000].map(|takes_ms| under_load(takes_ms, 2_000).0);
        assert_eq!(sizes, [64, 200, 1_000, 1_024, 1_024]);
    }

    #[test]
    fn no_request_times_out_in_the_queue_of_a_service() {
        for (takes_ms, at_once) in [(20, 1), (100, 4), (1_000, 10), (1_000, 100), (3_000, 100)] {
            let (_, longest) = under_load(takes_ms, at_once);
            assert!(longest < LIMITS.timeout, "{at_once} at once, {takes_ms} ms each: {longest:?}");
        }
    }

    #[test]
    fn the_longest_pause_holds_and_then_each_response_allows_one_more() {
        let (mut window, now) = (DestinationWindow::new(LIMITS), Instant::now());
        for end in [RequestEnd::Later(60 * SECOND), RequestEnd::Later(SECOND), RequestEnd::Responded] {
            window.end(end, (SECOND, 3), now);
        }
        assert_eq!((window.open_at(now), window.size()), (now + 60 * SECOND, 1));
        window.end(RequestEnd::Responded, (SECOND, 1), now + 61 * SECOND);
        assert_eq!(window.size(), 2);
    }

    #[test]
    fn the_limits_of_single_users_pause_nobody_else() {
        // A letter: that user is told to wait. A dot: a success.
        for (ends, is_paused) in [("aaaaaaaa", false), ("abcd.efgh", false), ("abcde", true)] {
            let (mut window, now) = (DestinationWindow::new(LIMITS), Instant::now());
            for letter in ends.chars() {
                let told = (letter != '.').then(|| user(&format!("user{letter}")));
                let end =
                    told.as_ref().map_or(RequestEnd::Responded, |told| RequestEnd::LaterFor(told, SECOND));
                window.end(end, (SECOND, 1), now);
            }
            assert_eq!(window.open_at(now) > now, is_paused, "{ends}");
        }
    }
}
