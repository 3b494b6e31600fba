//! Decides when an unreachable node is marked as away, and when it is taken back. Pure.
//!
//! The decision is stored in META as the node's state, so a new leader of META keeps it. Only the waiting
//! times are held here; a new leader starts them again. Returning takes a tenth of the time of leaving, so
//! that a node with an unstable connection does not move replicas back and forth.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use madang_rules::meta::{MetaRow, NodeRow, NodeState};

use super::plan::PlacementStep;

/// A node is taken back after this fraction of the time after which it is marked as away.
const BACK_AFTER_PART: u32 = 10;

/// Since when each node has been reachable, or unreachable, without interruption.
#[derive(Debug, Default)]
pub(crate) struct Absences(BTreeMap<u64, NodeSighting>);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct NodeSighting {
    place: Reach,
    since: Instant,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Reach {
    InReach,
    OutOfReach,
}

impl Absences {
    /// Records which nodes are reachable now. Answers the state changes that are due.
    pub(crate) fn on_look(
        &mut self,
        meta: &MetaRow,
        reachable: &BTreeSet<u64>,
        now: Instant,
    ) -> Vec<PlacementStep> {
        self.0.retain(|node, _| meta.is_alive(*node));
        for (node, _) in meta.alive() {
            let place = if reachable.contains(&node) { Reach::InReach } else { Reach::OutOfReach };
            let sighting = self.0.entry(node).or_insert(NodeSighting { place, since: now });
            if sighting.place != place {
                *sighting = NodeSighting { place, since: now };
            }
        }
        let away_after = Duration::from_millis(meta.tunables.substitute_after_ms);
        let serve = |(node, row): &(u64, &NodeRow)| row.state == NodeState::Up && reachable.contains(node);
        // If no other node can take over its replicas, marking it as away would only lose a vote.
        let may_substitute =
            !away_after.is_zero() && meta.alive().filter(serve).count() >= usize::from(meta.replication);
        let step = |(node, row): (u64, &NodeRow)| {
            let NodeSighting { place, since } = *self.0.get(&node)?;
            let waited = now.saturating_duration_since(since);
            match (place, row.state) {
                (Reach::OutOfReach, NodeState::Up | NodeState::Draining) => {
                    (may_substitute && waited >= away_after).then_some(PlacementStep::MarkAway { node })
                }
                (Reach::InReach, NodeState::Away) => {
                    (waited >= away_after / BACK_AFTER_PART).then_some(PlacementStep::MarkUp { node })
                }
                _ => None,
            }
        };
        meta.alive().filter_map(step).collect()
    }
}
