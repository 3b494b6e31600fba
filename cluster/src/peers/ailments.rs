//! What is wrong with the nodes and groups of an overview, in words: one line for each cause, the remedy first.

use std::collections::BTreeSet;

use madang_rules::meta::NodeState;

use super::overview::{GroupView, NodeView, Overview};

/// From so many replicas on a group can spare one.
const SPARING_REPLICAS: usize = 3;
/// The remedy for moves and splits that are paused.
const RESUME: &str = "run `madang tune moves_at_once=4`";

impl Overview {
    /// What is wrong, in words; empty: all nodes are up and reachable, every group has a leader, and there are enough
    /// replicas, all where META wants them, up to date and with their files. Then any one node may be restarted.
    pub fn ailments(&self) -> Vec<String> {
        let mut found: Vec<String> = self.unreachable_nodes().into_iter().collect();
        found.extend(self.health.iter().flat_map(|health| health.ailments()));
        found.extend(self.nodes.iter().filter_map(|node| self.node_state(node)));
        let (nodes, wanted) = (self.nodes.len(), usize::from(self.replication));
        let awaits_seeds = self.health.as_ref().is_some_and(|health| health.awaits_seeds);
        // A single node is its operator's choice: no replicas are missing.
        if nodes > 1 && nodes < wanted && !awaits_seeds {
            found.push(format!("add nodes: each shard has only {nodes} of {wanted} replicas"));
        }
        let electing = self.numbers(|group| group.leader.is_none() && !self.lacks_majority(group));
        if !electing.is_empty() {
            found.push(format!("wait for an election: there is no leader in {}", groups_in_words(&electing)));
        }
        found.extend(self.moves());
        let Some(health) = &self.health else { return found };
        if let Some(storage) = health.storage.as_ref().filter(|_| nodes > 1) {
            found.extend(storage.ailments(|node| health.is_full(node)));
            // Any other ailment may be why they are counting.
            if found.is_empty() && !storage.copying.is_empty() {
                let counting = nodes_in_words(storage.copying.keys());
                found.push(format!("wait: uploaded files are being counted on {counting}"));
            }
        }
        if found.is_empty() && nodes.min(wanted) >= SPARING_REPLICAS && !health.needed_nodes.is_empty() {
            let needed = nodes_in_words(&health.needed_nodes);
            found.push(format!("wait until all replicas have caught up: {needed} cannot be spared yet"));
        }
        found
    }

    fn unreachable_nodes(&self) -> Option<String> {
        let missing: Vec<&NodeView> = self.nodes.iter().filter(|node| !node.reachable).collect();
        let lost = self.numbers(|group| self.lacks_majority(group));
        let recover = "`madang recover` begins a new cluster with what the others have: see \"The majority is gone\" in \
                       docs/operating/cluster.md";
        if missing.is_empty() {
            let lost = (!lost.is_empty()).then(|| groups_in_words(&lost))?;
            return Some(format!("recover the cluster: most voters of {lost} were removed. {recover}"));
        }
        let nodes = nodes_in_words(missing.iter().map(|node| &node.node));
        let addresses = missing.iter().map(|node| node.peer.as_str()).collect::<Vec<_>>().join(", ");
        let (they, are) = if missing.len() == 1 { ("it", "is") } else { ("they", "are") };
        let cause = format!("{they} cannot be reached at {addresses}");
        Some(if lost.is_empty() {
            format!("start or replace {nodes}: {cause}")
        } else {
            let lost = groups_in_words(&lost);
            format!(
                "start {nodes}: {cause}, so there is no majority in {lost}. If {they} {are} permanently lost, {recover}"
            )
        })
    }

    fn lacks_majority(&self, group: &GroupView) -> bool {
        let placed: BTreeSet<u64> = group.placed.iter().copied().collect();
        let voters = if group.voters.is_empty() { &placed } else { &group.voters };
        let runs = |node: &&u64| self.nodes.iter().any(|view| view.node == **node && view.reachable);
        !voters.is_empty() && voters.iter().filter(runs).count() <= voters.len() / 2
    }

    /// The state of a running node that is not up, unless another line has its cause.
    fn node_state(&self, view: &NodeView) -> Option<String> {
        let NodeView { node, state, reachable, .. } = view;
        let is = |other: NodeState| *state == other.to_string();
        let health = self.health.as_ref();
        let remedy = match state.as_str() {
            _ if !reachable || is(NodeState::Up) => return None,
            _ if is(NodeState::Away) && health.is_some_and(|health| health.is_full(*node)) => return None,
            "damaged" if health.is_some_and(|health| health.unrenewed.contains(node)) => return None,
            "damaged" => "replace its disk soon".to_owned(),
            "behind" => "ask again, or ask another node".to_owned(),
            _ if is(NodeState::Draining) => format!("restart it, or run `madang undrain {node}`"),
            _ if is(NodeState::Away) => {
                return Some(format!("wait: node {node} is back, and gets its replicas soon"));
            }
            _ => "wait".to_owned(),
        };
        Some(format!("{remedy}: node {node} is {state}"))
    }

    /// Splits and moves, except those that wait for room.
    fn moves(&self) -> Option<String> {
        let remedy = if self.tunables.moves_at_once == 0 { RESUME } else { "wait" };
        if let Some(splitting) = self.splitting() {
            return Some(format!("{remedy}: {splitting}"));
        }
        let storage = self.health.as_ref().and_then(|health| health.storage.as_ref());
        let mut moving = self.numbers(|group| group.leader.is_some() && !group.settled);
        moving.retain(|group| storage.is_none_or(|storage| !storage.groups_without_room.contains(group)));
        (!moving.is_empty())
            .then(|| format!("{remedy}: replicas of {} have yet to move", groups_in_words(&moving)))
    }

    /// The raft group numbers of some groups.
    fn numbers(&self, which: impl Fn(&GroupView) -> bool) -> Vec<u16> {
        let number =
            |group: &GroupView| group.group.parse::<u16>().map_or(0, |shard| shard.saturating_add(1));
        self.groups.iter().filter(|group| which(group)).map(number).collect()
    }
}

/// Names nodes in a sentence: "node 1", "nodes 1, 3".
pub(crate) fn nodes_in_words<'a>(nodes: impl IntoIterator<Item = &'a u64>) -> String {
    let named: Vec<String> = nodes.into_iter().map(u64::to_string).collect();
    format!("node{} {}", if named.len() == 1 { "" } else { "s" }, named.join(", "))
}

/// Names the room that nodes lack: "80 MiB on node 1, 3 MiB on node 2".
pub(crate) fn room_in_words<'a>(lacking_bytes: impl IntoIterator<Item = (&'a u64, &'a u64)>) -> String {
    let named = lacking_bytes
        .into_iter()
        .map(|(node, bytes)| format!("{} MiB on node {node}", bytes.div_ceil(1 << 20)));
    named.collect::<Vec<_>>().join(", ")
}

/// Names groups in a sentence: "META and shards 0, 3". Of many only the first are named.
pub(crate) fn groups_in_words(groups: &[u16]) -> String {
    const NAMED_MAX: usize = 16;
    let shards: Vec<u16> = groups.iter().filter_map(|group| group.checked_sub(1)).collect();
    let named: Vec<String> = shards.iter().take(NAMED_MAX).map(u16::to_string).collect();
    let shards = match shards.len() {
        0 => None,
        1 => Some(format!("shard {}", named.join(""))),
        2..=NAMED_MAX => Some(format!("shards {}", named.join(", "))),
        all => Some(format!("shards {} and {} more", named.join(", "), all - NAMED_MAX)),
    };
    let meta = groups.contains(&0).then(|| "META".to_owned());
    meta.into_iter().chain(shards).collect::<Vec<_>>().join(" and ")
}
