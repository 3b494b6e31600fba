//! What a group can do about a replica on a full disk; `placement/full_disks.rs` decides when.
//!
//! Its leader withholds entries and snapshots. Heartbeats and votes go on, so the replica knows its leader and starts no
//! election. For raft this is only a network that loses some requests. The replica itself is paused: its node reads the shard
//! and receives the feed elsewhere.

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;

use madang_rules::replica_id::ReplicaId;
use openraft::errors::Unreachable;
use openraft_rt::WatchReceiver;
use parking_lot::Mutex;

use super::group::RaftGroup;
use super::types::TypeConfig;

/// The nodes to which a group's leader sends no data. Clones share them.
#[derive(Clone, Default)]
pub(super) struct WithheldNodes(Arc<Mutex<BTreeSet<u64>>>);

impl WithheldNodes {
    /// Errors: no data is sent to this replica now. openraft tries again after a pause.
    pub(super) fn check(&self, to: ReplicaId) -> Result<(), Unreachable<TypeConfig>> {
        if self.0.lock().contains(&to.node()) {
            return Err(Unreachable::new(&io::Error::other("its disk is full")));
        }
        Ok(())
    }
}

impl RaftGroup {
    /// Whether the voters that count could commit an entry by themselves, also during a change of voters.
    pub(crate) fn is_majority(&self, counts: impl Fn(ReplicaId) -> bool) -> bool {
        let members = Arc::clone(&self.raft.server_metrics().borrow_watched().membership_config);
        members.membership().get_joint_config().iter().all(|voters| {
            voters.iter().filter(|voter| counts(ReplicaId::from_raw(**voter))).count() * 2 > voters.len()
        })
    }

    /// Sets the nodes that get no entries or snapshots whenever this replica leads.
    pub(crate) fn withhold_from(&self, nodes: BTreeSet<u64>) {
        *self.withheld.0.lock() = nodes;
    }

    /// From now on this node uses other nodes' replicas of the shard.
    pub(crate) fn pause(&self) {
        self.state().shard().into_iter().for_each(|shard| self.feed_source.set_paused(shard, true));
    }

    /// Undoes [`Self::pause`].
    pub(crate) fn resume(&self) {
        self.state().shard().into_iter().for_each(|shard| self.feed_source.set_paused(shard, false));
    }

    pub(crate) fn is_paused(&self) -> bool {
        *self.feed_source.paused.borrow()
    }
}
