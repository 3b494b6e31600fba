//! Counts the attempts of one load, by the second in which each began. Pure.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use serde::Serialize;

use crate::client::ClientError;
use crate::latency::Latencies;

/// A later success is late.
pub(super) const IN_TIME: Duration = Duration::from_secs(1);

/// What became of the attempts of some seconds.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
pub struct SpikeCounts {
    /// Attempts, retries included.
    pub offered: u64,
    /// Succeeded within 1 s.
    pub in_time: u64,
    /// Succeeded later.
    pub late: u64,
    /// Got `overloaded`.
    pub refused: u64,
    /// Those of them that got it later than within 1 s.
    pub refused_late: u64,
    /// Successes that arrived in these seconds, whenever their attempts began.
    pub arrived: u64,
    /// Fell due, but was never offered, because its user had too much waiting.
    pub withheld: u64,
    /// Visits of a crowd that got through all their requests.
    pub visits: u64,
}

impl SpikeCounts {
    pub(super) fn sum<'a>(seconds: impl IntoIterator<Item = &'a Self>) -> Self {
        seconds.into_iter().fold(Self::default(), |all, one| Self {
            offered: all.offered + one.offered,
            in_time: all.in_time + one.in_time,
            late: all.late + one.late,
            refused: all.refused + one.refused,
            refused_late: all.refused_late + one.refused_late,
            arrived: all.arrived + one.arrived,
            withheld: all.withheld + one.withheld,
            visits: all.visits + one.visits,
        })
    }
}

#[derive(Debug, Clone)]
pub(super) struct SpikeTally {
    start: Instant,
    warm_up: Duration,
    pub(super) seconds: Vec<SpikeCounts>,
    /// All but `overloaded`, by name.
    pub(super) errors: BTreeMap<String, u64>,
    /// Of successes and refusals after the warm-up.
    pub(super) times: Latencies,
    /// Of the successes alone.
    pub(super) successes: Latencies,
    /// From when a request on a user's WebSocket was due until it succeeded.
    pub(super) since_due: Latencies,
    pub(super) unanswered: u64,
    /// From when a request was due until its user saw it.
    pub(super) lag: Latencies,
    pub(super) last_attempt: Instant,
    /// When an attempt last ended otherwise than in time.
    pub(super) last_trouble: Instant,
}

impl SpikeTally {
    pub(super) fn new(start: Instant, warm_up: Duration) -> Self {
        Self {
            start,
            warm_up,
            seconds: Vec::new(),
            errors: BTreeMap::new(),
            times: Latencies::default(),
            successes: Latencies::default(),
            since_due: Latencies::default(),
            unanswered: 0,
            lag: Latencies::default(),
            last_attempt: start,
            last_trouble: start,
        }
    }

    pub(super) fn begin(&mut self, now: Instant) {
        self.count(now, |second| second.offered += 1);
        self.unanswered += 1;
        self.last_attempt = now;
    }

    /// Returns the name of the attempt's line in the plot.
    pub(super) fn end(&mut self, begun: Instant, now: Instant, error: Option<&ClientError>) -> &'static str {
        let took = now.saturating_duration_since(begun);
        let (is_late, is_measured) = (took > IN_TIME, begun >= self.start + self.warm_up);
        self.unanswered -= 1;
        if error.is_some() || is_late {
            self.last_trouble = now;
        }
        let line = match error.map(name_of) {
            None => {
                self.count(begun, |second| if is_late { second.late += 1 } else { second.in_time += 1 });
                self.count(now, |second| second.arrived += 1);
                if is_measured {
                    self.successes.record(took);
                }
                if is_late { "late" } else { "in time" }
            }
            Some("overloaded") => {
                self.count(begun, |second| {
                    second.refused += 1;
                    second.refused_late += u64::from(is_late);
                });
                "refused"
            }
            Some(name) => {
                *self.errors.entry(name.to_owned()).or_default() += 1;
                return "other error";
            }
        };
        if is_measured {
            self.times.record(took);
        }
        line
    }

    /// A request has succeeded, perhaps after retries.
    pub(super) fn fulfil(&mut self, due: Instant, now: Instant) {
        if due >= self.start + self.warm_up {
            self.since_due.record(now.saturating_duration_since(due));
        }
    }

    pub(super) fn count(&mut self, at: Instant, add: impl FnOnce(&mut SpikeCounts)) {
        let second = usize::try_from(at.saturating_duration_since(self.start).as_secs()).unwrap_or_default();
        if self.seconds.len() <= second {
            self.seconds.resize(second + 1, SpikeCounts::default());
        }
        self.seconds.get_mut(second).map(add);
    }
}

fn name_of(error: &ClientError) -> &str {
    match error {
        ClientError::Refused(error) => &error.name,
        ClientError::TimedOut { .. } => "unanswered",
        ClientError::Disconnected(_) => "disconnected",
        ClientError::Unreachable(_) => "unreachable",
        ClientError::Protocol(_) | ClientError::Local(_) => "malformed",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client::ServerError;

    #[test]
    fn an_attempt_counts_in_the_second_in_which_it_began() {
        let start = Instant::now();
        let mut tally = SpikeTally::new(start, Duration::ZERO);
        for (ms, name) in [(5, Some("overloaded")), (1_000, None), (1_001, None), (3_000, Some("timeout"))] {
            let error = name.map(|name| {
                let (name, message) = (name.to_owned(), String::new());
                ClientError::from(ServerError {
                    code: 0,
                    name,
                    message,
                    temporary: true,
                    retry_after_ms: None,
                })
            });
            tally.begin(start);
            tally.end(start, start + Duration::from_millis(ms), error.as_ref());
        }
        let counts = SpikeCounts { offered: 4, in_time: 1, late: 1, refused: 1, ..SpikeCounts::default() };
        assert_eq!(tally.seconds, [counts, SpikeCounts { arrived: 2, ..SpikeCounts::default() }]);
        assert_eq!((tally.errors["timeout"], tally.times.summary().count), (1, 3));
    }
}
