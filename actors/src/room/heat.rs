//! Measures the load of one room, and decides whether the room is hot. Pure.
//!
//! Refused requests count too: a room under a flood that is refused is hot, and a room must not look
//! cooler because it sheds load.
//!
//! Memory and time for each request are constant: one bucket for each second of a short window. Only complete
//! seconds are averaged, so a rate is exact over its window, lags by one second, and is 0 once the window has
//! passed.

use madang_rules::command::{RoomOp, SecretOp, WebhookOp};
use madang_rules::meta::HeatLimits;

/// Seconds over which a rate is averaged.
const WINDOW_S: usize = 3;
/// The window and the current second.
const BUCKETS: usize = WINDOW_S + 1;
/// A room with fewer requests than this in the window is not reported.
const WARM_MIN: u32 = 3;
/// The degree of heat at which a room is hot.
const HOT_DEGREE: u64 = 1_000;

/// A kind of request to a room.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum RequestKind {
    /// Sends or changes a message.
    Send,
    /// Reads a page of history.
    Fetch,
    /// Joins the room.
    Join,
}

impl RequestKind {
    /// The kind of a command; `None`: it is not counted.
    pub(crate) fn by(op: &RoomOp) -> Option<Self> {
        match op.without_key() {
            RoomOp::Send { .. }
            | RoomOp::Message(_)
            | RoomOp::Secret(SecretOp::Send { .. } | SecretOp::Commit { .. })
            | RoomOp::Webhook(WebhookOp::Post { .. }) => Some(Self::Send),
            RoomOp::Join | RoomOp::JoinByLink(_) => Some(Self::Join),
            RoomOp::BotEnters { entry, .. } => Self::by(&entry.of_person()),
            _ => None,
        }
    }
}

/// Requests to a room a second, averaged over the last seconds and rounded down.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Heat {
    /// Sent messages and changes of messages.
    pub sends_per_s: u32,
    /// Pages of history.
    pub fetches_per_s: u32,
    /// Requests to join.
    pub joins_per_s: u32,
}

impl Heat {
    /// How close the room is to being hot, by the rate that is closest to its limit; 1,000 is hot. A rate
    /// without a limit does not count.
    pub fn degree(&self, limits: &HeatLimits) -> u64 {
        let of = |rate: u32, limit: u32| (u64::from(rate) * HOT_DEGREE).checked_div(u64::from(limit));
        let all = [
            of(self.sends_per_s, limits.sends_per_s),
            of(self.fetches_per_s, limits.fetches_per_s),
            of(self.joins_per_s, limits.joins_per_s),
        ];
        all.into_iter().flatten().max().unwrap_or(0)
    }

    /// The sum of the three rates.
    pub fn total_per_s(&self) -> u64 {
        u64::from(self.sends_per_s) + u64::from(self.fetches_per_s) + u64::from(self.joins_per_s)
    }

    /// Combines each of the three rates with that of `other`.
    pub(crate) fn zip(self, other: Self, of: impl Fn(u32, u32) -> u32) -> Self {
        Self {
            sends_per_s: of(self.sends_per_s, other.sends_per_s),
            fetches_per_s: of(self.fetches_per_s, other.fetches_per_s),
            joins_per_s: of(self.joins_per_s, other.joins_per_s),
        }
    }
}

/// A room's heat at one time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct HeatReading {
    /// The rates of requests.
    pub(crate) heat: Heat,
    /// How long the room has been hot; `None`: it is not hot.
    pub(crate) hot_for_ms: Option<u64>,
}

/// Measures one room. Must be read every second while the room is warm.
#[derive(Debug, Default)]
pub(crate) struct HeatMeter {
    window: HeatWindow,
    state: HeatState,
}

/// Both changes, to hot and to cool, have a threshold and a minimum time, so that a room near a threshold
/// does not alternate.
#[derive(Debug, Clone, Copy)]
enum HeatState {
    Cool {
        /// Since when it has been above the threshold.
        over_since_ms: Option<u64>,
    },
    Hot {
        since_ms: u64,
        /// Since when it has been below the threshold.
        under_since_ms: Option<u64>,
    },
}

impl Default for HeatState {
    fn default() -> Self {
        Self::Cool { over_since_ms: None }
    }
}

impl HeatMeter {
    /// Counts a request.
    pub(crate) fn count(&mut self, asked: RequestKind, now_ms: u64) {
        self.window.count(asked, now_ms / 1_000);
    }

    /// Whether the room must be read: it had enough requests lately, or is still hot.
    pub(crate) fn is_warm(&self) -> bool {
        self.is_hot() || self.window.lately() >= WARM_MIN
    }

    /// Whether it is hot.
    pub(crate) fn is_hot(&self) -> bool {
        matches!(self.state, HeatState::Hot { .. })
    }

    /// Reads the rates, and updates whether the room is hot.
    pub(crate) fn poll(&mut self, limits: &HeatLimits, now_ms: u64) -> HeatReading {
        let heat = self.window.heat(now_ms / 1_000);
        self.state = self.state.next(heat.degree(limits), limits, now_ms);
        let hot_for_ms = match self.state {
            HeatState::Hot { since_ms, .. } => Some(now_ms.saturating_sub(since_ms)),
            HeatState::Cool { .. } => None,
        };
        HeatReading { heat, hot_for_ms }
    }
}

impl HeatState {
    fn next(self, degree: u64, limits: &HeatLimits, now_ms: u64) -> Self {
        let lasted_ms = |since_ms: u64| now_ms.saturating_sub(since_ms);
        match self {
            Self::Cool { .. } if degree < HOT_DEGREE => Self::Cool { over_since_ms: None },
            Self::Cool { over_since_ms } => {
                let over_since_ms = over_since_ms.unwrap_or(now_ms);
                if lasted_ms(over_since_ms) >= limits.hot_after_ms {
                    Self::Hot { since_ms: now_ms, under_since_ms: None }
                } else {
                    Self::Cool { over_since_ms: Some(over_since_ms) }
                }
            }
            Self::Hot { since_ms, .. } if degree * 100 > HOT_DEGREE * u64::from(limits.cool_percent) => {
                Self::Hot { since_ms, under_since_ms: None }
            }
            Self::Hot { since_ms, under_since_ms } => {
                let under_since_ms = under_since_ms.unwrap_or(now_ms);
                if lasted_ms(under_since_ms) >= limits.cool_after_ms {
                    Self::Cool { over_since_ms: None }
                } else {
                    Self::Hot { since_ms, under_since_ms: Some(under_since_ms) }
                }
            }
        }
    }
}

/// The requests of the last seconds, second by second.
#[derive(Debug, Default)]
struct HeatWindow {
    newest_s: u64,
    buckets: [RequestCounts; BUCKETS],
}

#[derive(Debug, Clone, Copy, Default)]
struct RequestCounts {
    sends: u32,
    fetches: u32,
    joins: u32,
}

impl HeatWindow {
    fn count(&mut self, asked: RequestKind, now_s: u64) {
        self.advance(now_s);
        let at = bucket(self.newest_s);
        let Some(counts) = self.buckets.get_mut(at) else { return };
        let count = match asked {
            RequestKind::Send => &mut counts.sends,
            RequestKind::Fetch => &mut counts.fetches,
            RequestKind::Join => &mut counts.joins,
        };
        *count = count.saturating_add(1);
    }

    /// The current second is left out.
    fn heat(&mut self, now_s: u64) -> Heat {
        self.advance(now_s);
        let now = bucket(self.newest_s);
        let complete =
            || self.buckets.iter().enumerate().filter(|(at, _)| *at != now).map(|(_, counts)| counts);
        let rate = |of: fn(&RequestCounts) -> u32| {
            let sum: u64 = complete().map(|counts| u64::from(of(counts))).sum();
            u32::try_from(sum / WINDOW_S as u64).unwrap_or(u32::MAX)
        };
        Heat {
            sends_per_s: rate(|counts| counts.sends),
            fetches_per_s: rate(|counts| counts.fetches),
            joins_per_s: rate(|counts| counts.joins),
        }
    }

    /// All requests in the window, including the current second.
    fn lately(&self) -> u32 {
        let all = self.buckets.iter().flat_map(|counts| [counts.sends, counts.fetches, counts.joins]);
        all.fold(0, u32::saturating_add)
    }

    /// A clock that stands still or goes back adds to the newest second.
    fn advance(&mut self, now_s: u64) {
        let passed = now_s.saturating_sub(self.newest_s).min(BUCKETS as u64);
        self.newest_s = self.newest_s.max(now_s);
        for age in 0..passed {
            let at = bucket(self.newest_s.saturating_sub(age));
            if let Some(counts) = self.buckets.get_mut(at) {
                *counts = RequestCounts::default();
            }
        }
    }
}

fn bucket(second: u64) -> usize {
    // Always less than the number of buckets.
    usize::try_from(second % BUCKETS as u64).unwrap_or(0)
}
