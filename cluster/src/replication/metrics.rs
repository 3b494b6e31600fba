//! Counters of commands and raft entries. The layer that serves metrics reads a snapshot of them on each
//! request.

use std::sync::atomic::{AtomicU64, Ordering};

use madang_model::id::RoomId;
use madang_model::row::Effect;
use madang_rules::command::Op;

use crate::error::ClusterError;
use crate::replication::batcher::CommandResponse;
use crate::replication::raft::GroupProgress;

/// The reserved room of the writes with which nodes check that a shard works.
pub const PROBE_ROOM: RoomId = RoomId([0; 16]);

/// A snapshot over all groups of this node. Values count from the start of the node, unless their description
/// says otherwise.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct ClusterMetrics {
    /// Commands accepted into a shard's queue.
    pub commands: u64,
    /// Those of them that were probes. They grow with time, not with load.
    pub probes: u64,
    /// Commands refused because the queue was full.
    pub overloads: u64,
    /// Commands that the state machine refused.
    pub refusals: u64,
    /// Commands without an answer of the state machine: no leader, stopping, failed disk.
    pub failures: u64,
    /// Raft entries proposed. The number of commands per entry shows how well batching works.
    pub entries: u64,
    /// Requests to other nodes for the feed of a shard for which this node has no voter.
    pub feed_asks: u64,
    /// Events in their answers.
    pub feed_events: u64,
    /// Reads, commands and other work that other nodes have requested from this one.
    pub served_requests: u64,
    /// The format that the cluster writes now.
    pub format_version: u32,
    /// Raft groups on this node now.
    pub groups: usize,
    /// Raft groups that this node leads now.
    pub groups_led: usize,
    /// The sum of the terms of the raft groups on this node now.
    pub terms: u64,
    /// Raft groups of the cluster whose leader this node does not know now.
    pub groups_without_leader: usize,
    /// The nodes of the cluster now, running or not.
    pub nodes: usize,
    /// The gateways that this node reaches now.
    pub gateways: usize,
    /// Whether this node is one of them.
    pub is_gateway: bool,
    /// Whether the cluster was made with `--trial`.
    pub is_trial: bool,
    /// The shards of the cluster now.
    pub shards: u16,
    /// Seeds of this node that are no nodes of the cluster now.
    pub missing_seeds: usize,
    /// Addresses of seeds and members at which a node of another cluster answers.
    pub other_cluster_nodes: usize,
    /// Entries applied to the state since the cluster was formed.
    pub applied_entries: u64,
    /// Entries in the logs that are not applied to the state now.
    pub unapplied_entries: u64,
    /// How long ago the last complete check of the rows on the disk began, in seconds.
    pub disk_check_age_s: u64,
    /// How long ago the replica was compared with the others that waits longest for it, in seconds.
    pub replica_check_age_s: u64,
    /// When the last complete backup ended, in seconds since the epoch; 0: there was none.
    pub backed_up_s: u64,
    /// Whether rows on the disk are damaged.
    pub damaged: bool,
}

impl ClusterMetrics {
    pub(crate) fn new(counters: &CommandCounters, groups: impl Iterator<Item = GroupProgress>) -> Self {
        let read = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
        let probes = read(&counters.probes);
        let mut metrics = Self {
            commands: probes + read(&counters.other_commands),
            probes,
            overloads: read(&counters.overloads),
            refusals: read(&counters.refusals),
            failures: read(&counters.failures),
            entries: read(&counters.entries),
            feed_asks: read(&counters.feed_asks),
            served_requests: read(&counters.served_requests),
            feed_events: read(&counters.feed_events),
            ..Self::default()
        };
        for group in groups {
            metrics.groups += 1;
            metrics.groups_led += usize::from(group.leads);
            metrics.terms += group.term;
            metrics.applied_entries += group.applied_entries;
            metrics.unapplied_entries += group.log_entries.saturating_sub(group.applied_entries);
        }
        metrics
    }
}

/// The counters.
#[derive(Debug, Default)]
pub(crate) struct CommandCounters {
    probes: AtomicU64,
    other_commands: AtomicU64,
    overloads: AtomicU64,
    refusals: AtomicU64,
    failures: AtomicU64,
    entries: AtomicU64,
    feed_asks: AtomicU64,
    served_requests: AtomicU64,
    feed_events: AtomicU64,
}

impl CommandCounters {
    pub(crate) fn submitted(&self, op: &Op) {
        match op {
            Op::Effect(Effect::UserRoom { room: PROBE_ROOM, .. }) => add(&self.probes),
            _ => add(&self.other_commands),
        }
    }

    pub(crate) fn refused(&self, why: &ClusterError) {
        match why {
            ClusterError::Overloaded { .. } => add(&self.overloads),
            _ => add(&self.failures),
        }
    }

    pub(crate) fn request_served(&self) {
        add(&self.served_requests);
    }

    pub(crate) fn feed_asked(&self) {
        add(&self.feed_asks);
    }

    pub(crate) fn feed_pulled(&self, events: usize) {
        self.feed_events.fetch_add(events as u64, Ordering::Relaxed);
    }

    pub(crate) fn proposed(&self) {
        add(&self.entries);
    }

    pub(crate) fn answered(&self, answer: &CommandResponse) {
        match answer {
            Ok(Ok(_)) => {}
            Ok(Err(_)) => add(&self.refusals),
            Err(_) => add(&self.failures),
        }
    }
}

fn add(counter: &AtomicU64) {
    // No other data depends on the order of these writes.
    counter.fetch_add(1, Ordering::Relaxed);
}
