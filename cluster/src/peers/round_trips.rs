//! The round trips to the other data nodes, as the comparison of clocks measures them.

use std::collections::{BTreeMap, VecDeque};

use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

/// The shortest of so many measurements counts: the others have waited in a queue.
const MEASUREMENTS: usize = 5;
/// Shorter round trips are those of one site, and are not reported.
const REPORTED_FROM_MS: u64 = 5;
/// How many round trips should fit into `raft.election_min_ms`.
const TRIPS_PER_ELECTION: u64 = 5;

/// The longest round trip from one node to the others.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoundTrip {
    /// The node that is furthest away.
    pub node: u64,
    /// The round trip to it, in milliseconds.
    pub ms: u64,
    /// `raft.election_min_ms` of the node that has measured it.
    pub election_min_ms: u64,
}

impl RoundTrip {
    /// What to do if the timers are too short for it.
    pub(super) fn warning(self) -> Option<String> {
        let Self { node, ms, election_min_ms } = self;
        let needed = ms.saturating_mul(TRIPS_PER_ELECTION);
        (election_min_ms < needed).then(|| {
            format!(
                "set raft.election_min_ms to at least {needed} on every node, and raft.election_max_ms above it: a round \
                 trip to node {node} takes {ms} ms"
            )
        })
    }
}

/// The last measurements for each linked node, in milliseconds.
#[derive(Default)]
pub(crate) struct PeerRoundTrips(Mutex<BTreeMap<u64, VecDeque<u64>>>);

impl PeerRoundTrips {
    pub(crate) fn add(&self, node: u64, ms: u64) {
        let mut all = self.0.lock();
        let measured = all.entry(node).or_default();
        measured.push_front(ms);
        measured.truncate(MEASUREMENTS);
    }

    pub(super) fn remove(&self, node: u64) {
        self.0.lock().remove(&node);
    }

    /// `None`: all nodes are near, or were not measured often enough yet.
    pub(crate) fn longest(&self, election_min_ms: u64) -> Option<RoundTrip> {
        let all = self.0.lock();
        let known = all.iter().filter(|(_, measured)| measured.len() == MEASUREMENTS);
        let (ms, node) = known.filter_map(|(node, measured)| Some((*measured.iter().min()?, *node))).max()?;
        (ms >= REPORTED_FROM_MS).then_some(RoundTrip { node, ms, election_min_ms })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_node_that_is_always_far_asks_for_longer_timers() {
        let trips = PeerRoundTrips::default();
        [900, 1, 700, 800, 600].into_iter().for_each(|ms| trips.add(2, ms));
        [150, 160, 400, 151].into_iter().for_each(|ms| trips.add(3, ms));
        assert_eq!(trips.longest(500), None);
        trips.add(3, 155);
        let warning = trips.longest(500).unwrap().warning().unwrap();
        assert!(warning.contains("at least 750") && warning.contains("node 3 takes 150 ms"), "{warning}");
        assert_eq!(trips.longest(750).unwrap().warning(), None);
    }
}
