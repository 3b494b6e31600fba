//! Decides how many shards a cluster has if no operator has named a number. Pure.
//!
//! Few shards make large raft entries, which cost least, and shards are never merged. So a cluster begins with few, and
//! gets more only after it has needed them for a long time without a break: a node that joins to replace another
//! changes nothing. The numbers are powers of two, so that all shards have the same size.
//!
//! The work of a shard is measured in events, not in the time of a thread: tasks move between threads, and a count is
//! the same in the simulator.
//!
//! Size counts as the mean of all shards. No split divides a room, so the shard of a giant one would ask for more for ever.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use madang_model::disk_space::DiskSpace;
use madang_rules::meta::NodeState;

use super::majority::ClusterState;
use crate::options::SplitOptions;
use crate::peers::overview::AutomaticShards;
use crate::peers::shard_usage::ShardUsage;
use crate::placement::ring::ring_node::RingNode;
use crate::placement::{ring, split_room};

/// The most shards that a cluster gives itself. An operator can ask for more.
const AUTOMATIC_SHARDS_MAX: u16 = 256;
/// So many nodes need only one shard, if each of them has a replica of it.
const ONE_SHARD_NODES_MAX: u8 = 3;
/// Size causes no split once there are so many shards for each node: each one makes sends dearer.
const SHARDS_PER_NODE_FOR_SIZE: usize = 8;
/// The longest time between two samples.
const SAMPLE_EVERY: Duration = Duration::from_secs(5);
/// The fewest samples that a wait is divided into.
const SAMPLES_MIN: u32 = 4;

/// How large each shard is at one moment, and how many events it has had.
#[derive(Debug)]
pub(super) struct SplitSample {
    pub(super) at: Instant,
    /// By shard. One whose leader has not answered is absent.
    pub(super) usage: BTreeMap<u16, ShardUsage>,
}

/// Since when the cluster needs more shards. This is not stored: a new leader of META starts to count again.
#[derive(Debug, Default)]
pub(super) struct ShardDemand {
    last: Option<SplitSample>,
    /// The number that it needs, and since when.
    needed: Option<(u16, Instant)>,
}

impl ShardDemand {
    /// Whether it is time for the next sample.
    pub(super) fn is_due(&self, now: Instant, options: SplitOptions) -> bool {
        let every = SAMPLE_EVERY.min(Duration::from_millis(options.after_ms) / SAMPLES_MIN);
        self.last.as_ref().is_none_or(|last| now.saturating_duration_since(last.at) >= every)
    }

    /// Takes the next sample. Returns the number of shards to ask for, once it has been needed for long enough.
    pub(super) fn on_look(
        &mut self,
        cluster: &ClusterState,
        disks: &BTreeMap<u64, DiskSpace>,
        sample: SplitSample,
        options: SplitOptions,
    ) -> Option<u16> {
        let (meta, now) = (&cluster.meta, sample.at);
        let is_busy = self.last.as_ref().is_some_and(|last| has_busy_shard(last, &sample, options));
        let has_spare_core = usize::from(meta.shards) < cluster.reachable.len().saturating_mul(options.cores);
        let for_work = if is_busy && has_spare_core { doubled(meta.shards) } else { meta.shards };
        let shards =
            cluster.shards_for_nodes().max(for_work).max(cluster.shards_for_size(&sample.usage, options));
        let may_split = meta.has_automatic_shards
            && !meta.is_growing()
            && shards > meta.shards
            && cluster.split_obstacle(shards, disks).is_none();
        let since = self.needed.filter(|(needed, _)| *needed == shards).map_or(now, |(_, since)| since);
        (self.last, self.needed) = (Some(sample), may_split.then_some((shards, since)));
        let has_waited = now.saturating_duration_since(since) >= Duration::from_millis(options.after_ms);
        (may_split && has_waited).then_some(shards)
    }
}

impl ClusterState {
    /// What operators are shown; `None`: the cluster does not choose its number of shards.
    pub(crate) fn automatic_shards(
        &self,
        disks: &BTreeMap<u64, DiskSpace>,
        options: SplitOptions,
    ) -> Option<AutomaticShards> {
        self.meta.has_automatic_shards.then(|| {
            let needed_shards = self.shards_for_nodes().max(self.shards_for_size(&BTreeMap::new(), options));
            let next = needed_shards.max(doubled(self.meta.shards));
            AutomaticShards { needed_shards, held_back_by: self.split_obstacle(next, disks) }
        })
    }

    /// The number of shards for the nodes that serve. It is never less than there are.
    fn shards_for_nodes(&self) -> u16 {
        let serving =
            self.meta.alive().filter(|(id, row)| row.state == NodeState::Up && self.reachable.contains(id));
        let nodes: Vec<RingNode> =
            serving.map(|(id, row)| RingNode { id, weight: row.weight, zone: row.zone.clone() }).collect();
        shards_for(&nodes, self.meta.replication, self.meta.shards)
    }

    /// The same for the size of the rows. The smallest estimate of each shard counts: a node takes the leftovers of a split for
    /// rows of the half that has stayed.
    fn shards_for_size(&self, usage: &BTreeMap<u16, ShardUsage>, options: SplitOptions) -> u16 {
        let size = |shard: u16| {
            let held =
                self.holdings.values().filter_map(|holdings| holdings.row_bytes.get(&(shard + 1)).copied());
            held.chain(usage.get(&shard).map(|usage| usage.bytes)).min()
        };
        let shards = self.meta.shards;
        let bytes = (0..shards).filter_map(size).fold(0, u64::saturating_add);
        let is_large = options.bytes > 0 && bytes > options.bytes.saturating_mul(shards.into());
        let has_few = usize::from(shards) < self.reachable.len() * SHARDS_PER_NODE_FOR_SIZE;
        if is_large && has_few { doubled(shards) } else { shards }
    }

    /// Why the cluster must not begin to split into so many shards, in words.
    fn split_obstacle(&self, shards: u16, disks: &BTreeMap<u64, DiskSpace>) -> Option<String> {
        let meta = &self.meta;
        if meta.alive().any(|(_, row)| row.protocol != meta.format_version()) {
            return Some("an upgrade is not finished".to_owned());
        }
        let is_well = |id: u64| self.reachable.contains(&id) && !self.damaged.contains(&id);
        if let Some((id, _)) = meta.alive().find(|(id, row)| row.state != NodeState::Up || !is_well(*id)) {
            return Some(format!("node {id} is not up"));
        }
        if meta.tunables.moves_at_once == 0 {
            return Some("`madang tune` has moves_at_once=0".to_owned());
        }
        let size = |group: u16| {
            self.holdings.values().filter_map(|holdings| holdings.row_bytes.get(&group).copied()).max()
        };
        let sizes = meta.groups().filter_map(|group| Some((group - 1, size(group)?))).collect();
        split_room::check(meta, shards, &sizes, disks).err().map(|error| error.to_string())
    }
}

/// The number of shards with which so many nodes form a cluster.
pub(crate) fn first_shards(nodes: usize, replication: u8) -> u16 {
    let node = |id: u64| RingNode { id, weight: 100, zone: String::new() };
    shards_for(&(1..).take(nodes).map(node).collect::<Vec<_>>(), replication, 1)
}

/// The fewest shards, but at least the `present` ones, that spread the work over these nodes: three for every two nodes,
/// or up to four times as many if only then the ring lets each node lead one.
fn shards_for(nodes: &[RingNode], replication: u8, present: u16) -> u16 {
    let count = nodes.iter().filter(|node| node.weight > 0).count();
    if count <= usize::from(replication.min(ONE_SHARD_NODES_MAX)) {
        return present;
    }
    let fewest = u16::try_from((3 * count).div_ceil(2).next_power_of_two()).unwrap_or(u16::MAX);
    let fewest = fewest.min(AUTOMATIC_SHARDS_MAX);
    let weights: usize = nodes.iter().map(|node| usize::from(node.weight)).sum();
    // A node with less than half the mean weight is meant to do little.
    let should_lead = |node: &&RingNode| 2 * count * usize::from(node.weight) >= weights;
    let all_lead = |shards: &u16| {
        let targets = ring::targets(*shards, replication, nodes);
        let leaders: BTreeSet<&u64> = targets.values().filter_map(|replicas| replicas.first()).collect();
        nodes.iter().filter(should_lead).all(|node| leaders.contains(&node.id))
    };
    let is_possible = |shards: &u16| (present..=AUTOMATIC_SHARDS_MAX).contains(shards);
    let enough = [fewest, 2 * fewest, 4 * fewest].into_iter().filter(is_possible).find(all_lead);
    enough.unwrap_or_else(|| fewest.max(present))
}

/// The next power of two, or the same number at the limit.
fn doubled(shards: u16) -> u16 {
    (shards + 1).next_power_of_two().min(AUTOMATIC_SHARDS_MAX).max(shards)
}

fn has_busy_shard(before: &SplitSample, after: &SplitSample, options: SplitOptions) -> bool {
    let elapsed_ms = after.at.saturating_duration_since(before.at).as_millis();
    let new = |(shard, usage): (&u16, &ShardUsage)| usage.events.checked_sub(before.usage.get(shard)?.events);
    let most = after.usage.iter().filter_map(new).max().unwrap_or(0);
    let limit = u128::from(options.events_per_second) * elapsed_ms;
    limit > 0 && u128::from(most) * 1_000 >= limit
}
