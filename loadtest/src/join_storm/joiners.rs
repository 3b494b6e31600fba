//! The people who want to join, and the workers that send their requests in turn.

use std::collections::{HashSet, VecDeque};
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;

use crate::client::{ClientError, HttpClient};
use crate::scenario::PartReporter;

/// Joins that let somebody in, and those that were refused, from when they were due.
pub(super) const JOIN: &str = "join";
pub(super) const REFUSAL: &str = "refusal";
/// People who were let in.
pub(super) const ADMITTED: &str = "admitted";
/// Answers that say when to come back, and refusals that do not.
pub(super) const REFUSED: &str = "refused";
pub(super) const RUDE: &str = "refusals without retry_after_ms";
/// Joins that failed as servers fail, 5xx over HTTP; whatever else was refused counts too.
pub(super) const BROKEN: &str = "joins answered with 5xx";
/// No answer at all.
pub(super) const UNANSWERED: &str = "joins without an answer";

/// Everybody who wants to enter.
#[derive(Debug, Default)]
pub(super) struct Crowded {
    waiting: VecDeque<usize>,
    /// Who may be inside already, without having been told.
    unsure: HashSet<usize>,
}

/// What all gates share.
pub(super) struct Gates {
    pub(super) room: String,
    /// HTTP as each of them, by number; the owner is the first.
    pub(super) people: Vec<HttpClient>,
    crowd: Mutex<Crowded>,
    pub(super) begin_after: Duration,
    pub(super) length: Duration,
    pub(super) joins_per_s: f64,
    pub(super) gates: usize,
    /// Limit of one join.
    limit: Duration,
}

impl Gates {
    pub(super) fn new(
        room: String,
        people: Vec<HttpClient>,
        (begin_after, length): (Duration, Duration),
        joins_per_s: f64,
        gates: usize,
        limit: Duration,
    ) -> Arc<Self> {
        let waiting = (1..people.len()).collect();
        let crowd = Mutex::new(Crowded { waiting, unsure: HashSet::new() });
        Arc::new(Self { room, people, crowd, begin_after, length, joins_per_s, gates, limit })
    }

    /// At this gate people knock, one after the other, at its share of the pace.
    pub(super) async fn stand(&self, gate: usize, mut tell: PartReporter) -> anyhow::Result<()> {
        let begin = tell.in_place().await? + self.begin_after;
        let every = Duration::from_secs_f64(self.gates as f64 / self.joins_per_s);
        let mut due = begin + every.mul_f64(gate as f64 / self.gates as f64);
        while due < begin + self.length {
            tokio::time::sleep_until(due.into()).await;
            let Some(person) = self.crowd.lock().waiting.pop_front() else { return Ok(()) };
            self.knock(person, due, &tell).await;
            due += every;
        }
        Ok(())
    }

    async fn knock(&self, person: usize, due: Instant, tell: &PartReporter) {
        let Some(http) = self.people.get(person) else { return };
        let joined = tokio::time::timeout(self.limit, http.join(&self.room)).await;
        let Err(error) = joined.unwrap_or(Err(ClientError::TimedOut { limit: self.limit })) else {
            return self.let_in(due, tell);
        };
        // Whose join before was not answered may have entered by it.
        if error.is("conflict") && self.crowd.lock().unsure.contains(&person) {
            return self.let_in(due, tell);
        }
        match &error {
            ClientError::Refused(refusal) if refusal.is("rate_limited") => {
                tell.took(REFUSAL, due, due.elapsed());
                tell.count(if refusal.retry_after().is_some() { REFUSED } else { RUDE }, 1);
            }
            ClientError::Refused(_) => tell.failed(JOIN, BROKEN, due, &error),
            _ => tell.failed(JOIN, UNANSWERED, due, &error),
        }
        let mut crowd = self.crowd.lock();
        if !error.is("rate_limited") {
            crowd.unsure.insert(person);
        }
        crowd.waiting.push_back(person);
    }

    fn let_in(&self, due: Instant, tell: &PartReporter) {
        tell.done(JOIN, due);
        tell.count(ADMITTED, 1);
    }
}
