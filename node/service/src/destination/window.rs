//! How many requests may be in flight to one destination, and from when. Pure.

use std::time::Duration;

use madang_model::id::UserId;
use tokio::time::Instant;

/// The window is as large as this rate needs at the destination's latency. It is more than one node can send.
const REQUESTS_PER_MS: u128 = 10;
/// If so many users in a row are told to wait, each about another room, the whole destination is meant. The members of
/// one room reach their own limits together.
const USERS_FOR_PAUSE: usize = 5;
/// So many requests in a row mean the same, whatever they are about.
const REQUESTS_FOR_PAUSE: usize = 1_000;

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
    LaterFor {
        /// Whose request it was.
        user: &'u UserId,
        /// The room, if one message there causes requests for several users.
        room: Option<&'u str>,
        /// For how long.
        pause: Duration,
    },
}

/// The window of a destination. Each response moves it by one, so it doubles at most within a round trip.
#[derive(Debug)]
pub(crate) struct DestinationWindow {
    limits: WindowLimits,
    size: usize,
    paused_until: Option<Instant>,
    told_to_wait: ToldToWait,
}

/// The requests that were told to wait since the last success or pause.
#[derive(Debug, Default)]
struct ToldToWait {
    /// Those that share neither user nor room, each until its own wait ends.
    unrelated: Vec<(UserId, Option<String>, Instant)>,
    requests: usize,
}

impl ToldToWait {
    /// Counts one more. Returns whether the whole destination is meant.
    fn add(&mut self, (user, room): (&UserId, Option<&str>), pause: Duration, now: Instant) -> bool {
        self.unrelated.retain(|(.., until)| *until > now);
        self.requests = if self.unrelated.is_empty() { 1 } else { self.requests + 1 };
        let is_related = self
            .unrelated
            .iter()
            .any(|(other, of, _)| other == user || (room.is_some() && of.as_deref() == room));
        if !is_related {
            self.unrelated.push((user.clone(), room.map(str::to_owned), now + pause));
        }
        self.unrelated.len() >= USERS_FOR_PAUSE || self.requests >= REQUESTS_FOR_PAUSE
    }
}

impl DestinationWindow {
    pub(crate) fn new(limits: WindowLimits) -> Self {
        let limits = WindowLimits { first: limits.first.min(limits.max), ..limits };
        Self { limits, size: limits.first, paused_until: None, told_to_wait: ToldToWait::default() }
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
        self.told_to_wait = ToldToWait::default();
    }

    /// A request has ended. It `took` so long, and left as the last of so many `in_flight`.
    pub(crate) fn end(&mut self, end: RequestEnd<'_>, (took, in_flight): (Duration, usize), now: Instant) {
        match end {
            RequestEnd::Later(pause) => self.pause(now + pause),
            // It has left before the pause.
            _ if self.open_at(now) > now => {}
            RequestEnd::LaterFor { user, room, pause } => {
                if self.told_to_wait.add((user, room), pause, now) {
                    self.pause(now + pause);
                }
            }
            RequestEnd::Failed => self.move_towards(self.limits.first),
            RequestEnd::Responded => {
                self.told_to_wait = ToldToWait::default();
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

    /// `a1`: the user a is told to wait, about room 1. `a`: about no room. `ok`: a success. `later`: that wait has ended.
    fn is_paused_after(ends: &str) -> bool {
        let (mut window, mut now) = (DestinationWindow::new(LIMITS), Instant::now());
        for word in ends.split_whitespace() {
            let (name, room) = word.split_at(1);
            let (user, room) = (&user(&format!("user{name}")), Some(room).filter(|room| !room.is_empty()));
            match word {
                "later" => now += SECOND,
                "ok" => window.end(RequestEnd::Responded, (SECOND, 1), now),
                _ => window.end(RequestEnd::LaterFor { user, room, pause: SECOND }, (SECOND, 1), now),
            }
        }
        window.open_at(now) > now
    }

    #[test]
    fn the_limits_of_single_users_pause_nobody_else() {
        for (ends, is_paused) in [
            ("a a a a a a a a", false),
            ("a1 a2 a3 a4 a5 a6", false),
            ("a1 b1 c1 d1 e1 f1 g1", false),
            ("a b c d ok e f g h", false),
            ("a b c d later e", false),
            ("a b c d e later a", false),
            ("a b c d e", true),
            ("a1 b2 c3 d4 e5", true),
            ("a1 b1 ".repeat(REQUESTS_FOR_PAUSE / 2).as_str(), true),
        ] {
            assert_eq!(is_paused_after(ends), is_paused, "{ends}");
        }
    }
}
