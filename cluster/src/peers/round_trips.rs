//! The round trips to the other data nodes, as the comparison of clocks measures them.

use std::collections::{BTreeMap, VecDeque};

use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

use crate::options::RaftOptions;

/// The shortest of so many measurements counts: the others have waited in a queue.
const MEASUREMENTS: usize = 5;
/// Shorter round trips are those of one site, and are not reported.
const REPORTED_FROM_MS: u64 = 5;
/// How many round trips should fit into `raft.election_min_ms`.
const TRIPS_PER_ELECTION: u64 = 5;
/// How many should fit into `raft.heartbeat_ms`.
const TRIPS_PER_HEARTBEAT: u64 = 2;

/// The longest round trip from one node to the others.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoundTrip {
    /// The node that is furthest away.
    pub node: u64,
    /// The round trip to it, in milliseconds.
    pub ms: u64,
    /// `raft.election_min_ms` of the node that has measured it.
    pub election_min_ms: u64,
    /// `raft.heartbeat_ms` of that node.
    pub heartbeat_ms: u64,
}

impl RoundTrip {
    /// What to do if the timers are too short for it.
    pub(super) fn warning(self) -> Option<String> {
        let Self { node, ms, election_min_ms, heartbeat_ms } = self;
        let [election, heartbeat] =
            [TRIPS_PER_ELECTION, TRIPS_PER_HEARTBEAT].map(|trips| ms.saturating_mul(trips));
        (election_min_ms < election || heartbeat_ms < heartbeat).then(|| {
            format!(
                "on every node, set raft.heartbeat_ms to at least {heartbeat}, raft.election_min_ms to at least {election}, \
                 and raft.election_max_ms above that: a round trip to node {node} takes {ms} ms"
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
    pub(crate) fn longest(&self, timers: &RaftOptions) -> Option<RoundTrip> {
        let all = self.0.lock();
        let known = all.iter().filter(|(_, measured)| measured.len() == MEASUREMENTS);
        let (ms, node) = known.filter_map(|(node, measured)| Some((*measured.iter().min()?, *node))).max()?;
        let RaftOptions { election_min_ms, heartbeat_ms, .. } = *timers;
        (ms >= REPORTED_FROM_MS).then_some(RoundTrip { node, ms, election_min_ms, heartbeat_ms })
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
        let longest = |election_min_ms, heartbeat_ms| {
            trips.longest(&RaftOptions { election_min_ms, heartbeat_ms, ..RaftOptions::default() })
        };
        assert_eq!(longest(500, 200), None);
        trips.add(3, 155);
        for (election_min_ms, heartbeat_ms) in [(749, 300), (750, 299)] {
            let warning = longest(election_min_ms, heartbeat_ms).unwrap().warning().unwrap();
            for part in ["heartbeat_ms to at least 300", "min_ms to at least 750", "node 3 takes 150 ms"] {
                assert!(warning.contains(part), "{warning}");
            }
        }
        assert_eq!(longest(750, 300).unwrap().warning(), None);
    }
}
