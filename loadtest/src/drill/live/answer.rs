//! The text of an answer, when its parts are due, and what a listener makes of the pushes. Pure.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};

use crate::latency::Latencies;

/// Every part has this length, and so has the text with which an answer is opened.
pub(super) const PART_BYTES: usize = 8;

/// How the answers of one room are written.
#[derive(Debug, Clone, Copy, Serialize)]
pub struct AnswerPace {
    /// Answers, one after the other.
    pub rounds: usize,
    /// Parts of each behind its opening text. A message can be edited 100 times.
    pub parts: usize,
    /// Parts a second.
    pub parts_per_s: f64,
}

impl AnswerPace {
    /// How long after the opening a part is due; the first is 1.
    pub(super) fn due(&self, part: usize) -> Duration {
        Duration::from_secs_f64(part as f64 / self.parts_per_s)
    }

    /// The whole text of an answer.
    pub(super) fn text(&self) -> String {
        (0..=self.parts).map(|part| format!("word {:02}.", part % 100)).collect::<Vec<_>>().concat()
    }
}

/// How an answer grows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum AnswerWay {
    Live,
    Edits,
}

/// A push `part`, or an event `edited`, which is a part at offset 0.
#[derive(Debug, Deserialize)]
pub(super) struct PushedText {
    pub(super) seq: u64,
    pub(super) offset: usize,
    pub(super) text: String,
}

/// What one listener has of the answers of its room.
#[derive(Debug, Default)]
pub(super) struct AnswerHearing {
    /// By the seq of an answer: when each of its parts was there.
    arrivals: BTreeMap<u64, Vec<Instant>>,
    behind_gaps: u64,
    changed: u64,
}

impl AnswerHearing {
    /// Takes a push of an answer whose text is to be `whole`.
    pub(super) fn take(&mut self, whole: &str, at: Instant, pushed: &PushedText) {
        let (arrivals, end) =
            (self.arrivals.entry(pushed.seq).or_default(), pushed.offset + pushed.text.len());
        if whole.get(pushed.offset..end) != Some(&pushed.text) {
            self.changed += 1;
        } else if pushed.offset > (1 + arrivals.len()) * PART_BYTES {
            self.behind_gaps += 1;
        } else {
            arrivals.resize(arrivals.len().max((end / PART_BYTES).saturating_sub(1)), at);
        }
    }

    /// Compares it with the answers that were written: the seq of each, and when it was opened.
    pub(super) fn judge(&self, pace: AnswerPace, opened: &[(u64, Instant)]) -> PartsHeard {
        let mut heard =
            PartsHeard { behind_gaps: self.behind_gaps, changed: self.changed, ..PartsHeard::default() };
        for (seq, opened_at) in opened {
            let arrivals = self.arrivals.get(seq).map_or(&[][..], Vec::as_slice);
            heard.never_whole += u64::from(arrivals.len() < pace.parts);
            for (part, at) in (1..).zip(arrivals) {
                heard.delays.record(at.saturating_duration_since(*opened_at + pace.due(part)));
            }
        }
        heard
    }
}

/// What listeners have found.
#[derive(Debug, Default)]
pub(super) struct PartsHeard {
    pub(super) delays: Latencies,
    pub(super) behind_gaps: u64,
    /// Pushes with a text that nobody wrote.
    pub(super) changed: u64,
    pub(super) never_whole: u64,
}

impl PartsHeard {
    pub(super) fn add(&mut self, other: &Self) {
        self.delays.merge(&other.delays);
        self.behind_gaps += other.behind_gaps;
        self.changed += other.changed;
        self.never_whole += other.never_whole;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_part_is_as_late_as_the_first_push_that_brings_it_without_a_gap() {
        let pace = AnswerPace { rounds: 2, parts: 3, parts_per_s: 1.0 };
        let (whole, opened, mut hearing) = (pace.text(), Instant::now(), AnswerHearing::default());
        for (at_s, seq, offset, text) in [
            (1, 7, 8, "word 01."),
            (3, 7, 24, "word 03."),
            (9, 7, 0, whole.as_str()),
            (20, 7, 8, "word 01."),
            (1, 8, 8, "other 1."),
        ] {
            let pushed = PushedText { seq, offset, text: text.to_owned() };
            hearing.take(&whole, opened + Duration::from_secs(at_s), &pushed);
        }
        let heard = hearing.judge(pace, &[(7, opened), (8, opened)]);
        let delays = heard.delays.summary();
        assert_eq!((delays.count, delays.max_us, delays.mean_us), (3, 7_000_000, 13_000_000 / 3));
        assert_eq!((heard.behind_gaps, heard.changed, heard.never_whole), (1, 1, 1));
    }
}
