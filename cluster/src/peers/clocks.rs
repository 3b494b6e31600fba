//! What nodes tell each other and operators about time. `cluster/src/clock` works with it.

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};

/// The time by which things are removed for good. Nodes count it on by their steady clocks, store it, and pass it
/// to each other.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct CountedTime {
    /// How often an operator has agreed to a jump of the clocks. What was counted before the last time is void.
    pub(crate) agreements: u64,
    /// The time, in milliseconds since the epoch.
    pub(crate) now_ms: u64,
    /// Where the count began; 0: the cluster is older than the count.
    pub(crate) since_ms: u64,
    /// Set while the clocks are ahead by a jump that a running node saw: they may have been behind from this time on.
    pub(crate) doubted_from_ms: Option<u64>,
    /// The times that were written while the clocks were behind, in order.
    pub(crate) early: Vec<EarlyTimes>,
}

/// Times in rows that are earlier than the moment when they were written.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct EarlyTimes {
    /// The first of these times.
    pub(crate) from_ms: u64,
    /// The last of these times.
    pub(crate) to_ms: u64,
    /// By how much they are too early, at most.
    pub(crate) by_ms: u64,
    /// All of them were written by this counted time.
    pub(crate) written_by_ms: u64,
}

/// What a node knows of the clocks.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClockReport {
    /// The cluster's time, in milliseconds since the epoch.
    pub now_ms: u64,
    /// The nodes whose clocks are wrong, and by how many milliseconds each is ahead; negative: behind.
    pub wrong: BTreeMap<u64, i64>,
    /// Why no old messages are removed; `None`: they are.
    pub pause: Option<RetentionPause>,
}

impl ClockReport {
    /// One sentence for each wrong clock, with what to do.
    pub fn wrong_clocks(&self) -> impl Iterator<Item = String> {
        let sentence = |(node, ahead_ms): (&u64, &i64)| {
            format!("the clock of node {node} is {} the others: set it, best by NTP", Offset(*ahead_ms))
        };
        self.wrong.iter().map(sentence)
    }
}

/// Why no old messages are removed. The text says what to do.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum RetentionPause {
    /// Too few clocks show the cluster's time.
    #[serde(rename = "1")]
    ClocksDiffer {
        /// The nodes whose clocks are known to show it.
        agreeing: usize,
        /// The nodes that vote.
        voters: usize,
    },
    /// The cluster's time is far from the time that the nodes have counted.
    #[serde(rename = "2")]
    ClocksJumped {
        /// By how many milliseconds it is ahead; negative: behind.
        ahead_ms: i64,
    },
}

impl fmt::Display for RetentionPause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::ClocksDiffer { agreeing, voters } => write!(
                f,
                "retention is paused: the clocks of only {agreeing} of {voters} nodes are known to agree. Set the \
                 clocks, best by NTP, and start the nodes that are off"
            ),
            Self::ClocksJumped { ahead_ms } => write!(
                f,
                "retention is paused: the clocks are {} the time that the cluster has counted. If they are wrong, \
                 set them. If they are right, as after a long stop, run `madang clock --agree`",
                Offset(ahead_ms)
            ),
        }
    }
}

/// What the clocks showed before a jump forward to which an operator agrees.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum ClocksBefore {
    /// The right time, unless a running node saw the jump.
    #[serde(rename = "1")]
    Right,
    /// They were behind: no message is older by the jump.
    #[serde(rename = "2")]
    Behind,
}

/// How many messages retention would remove now.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExpiryCount {
    /// The messages that were counted.
    pub messages: u64,
    /// Whether that is all of them. If not, the time to count was over, or a shard did not answer.
    pub is_complete: bool,
}

/// A difference between two clocks, in words.
struct Offset(i64);

impl fmt::Display for Offset {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let off_ms = self.0.unsigned_abs();
        let units = [(86_400_000, "days"), (3_600_000, "hours"), (60_000, "minutes")];
        let (unit_ms, unit) =
            units.into_iter().find(|(ms, _)| off_ms >= 2 * ms).unwrap_or((1_000, "seconds"));
        let side = if self.0 < 0 { "behind" } else { "ahead of" };
        write!(f, "{} {unit} {side}", (off_ms + unit_ms / 2) / unit_ms)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wrong_clock_is_named_with_its_distance() {
        let wrong = [(1, 6_200), (2, -299_990), (3, 400 * 86_400_000 - 7), (4, i64::MIN)].into();
        let said: Vec<String> = ClockReport { wrong, ..ClockReport::default() }.wrong_clocks().collect();
        let expected =
            ["1 is 6 seconds ahead of", "2 is 5 minutes behind", "3 is 400 days ahead of", "days behind"];
        assert!(said.iter().zip(expected).all(|(said, part)| said.contains(part)), "{said:?}");
    }
}
