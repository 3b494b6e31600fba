//! The leader of a group, as far as this node knows. The node's own replica is the best source; other nodes'
//! reports come second.

use std::sync::Arc;

use madang_rules::replica_id::ReplicaId;
use parking_lot::Mutex;
use tokio::sync::{Notify, watch};

/// The leader of a group, as far as this node knows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Leader {
    /// No leader is known.
    Unknown,
    /// This node.
    Here,
    /// Another node.
    Node(u64),
}

/// The known leader of a group, and the sources from which it is known.
pub(crate) struct KnownLeader {
    sources: Mutex<Sources>,
    now: watch::Sender<Leader>,
    changed: Arc<Notify>,
}

/// What each source has reported.
#[derive(Default)]
struct Sources {
    /// The replica on this node. Reports of a removed replica are ignored.
    replica: Option<ReplicaId>,
    /// The leader that this replica follows.
    followed: Option<Leader>,
    /// The last node that reported that it leads.
    claimed: Option<u64>,
    /// The node that another one named as the leader. This may be outdated, so it never replaces a claim:
    /// commands are sent there first, and it is dropped as soon as that node denies.
    hinted: Option<u64>,
}

impl Sources {
    fn leader(&self) -> Leader {
        // A new replica, or one that was cut off, does not know a leader.
        let told = || self.hinted.or(self.claimed).map_or(Leader::Unknown, Leader::Node);
        self.followed.unwrap_or_else(told)
    }

    fn claim(&mut self, node: u64) {
        (self.claimed, self.hinted) = (Some(node), None);
    }

    fn deny(&mut self, node: u64) {
        self.claimed = self.claimed.filter(|claimed| *claimed != node);
        self.hinted = self.hinted.filter(|hinted| *hinted != node);
    }
}

impl KnownLeader {
    /// No leader is known yet. `changed` is notified whenever the leader changes.
    pub(crate) fn new(changed: Arc<Notify>) -> Self {
        Self { sources: Mutex::default(), now: watch::Sender::new(Leader::Unknown), changed }
    }

    pub(crate) fn watch(&self) -> watch::Receiver<Leader> {
        self.now.subscribe()
    }

    pub(crate) fn now(&self) -> Leader {
        *self.now.borrow()
    }

    /// Sets the replica on this node whose reports count; `None`: there is none.
    pub(crate) fn follow_replica(&self, replica: Option<ReplicaId>) {
        self.change(|sources| (sources.replica, sources.followed) = (replica, None));
    }

    /// Records which leader a replica on this node follows.
    pub(crate) fn replica_says(&self, replica: ReplicaId, leader: Leader) {
        self.change(|sources| {
            if sources.replica == Some(replica) {
                sources.followed = Some(leader).filter(|leader| *leader != Leader::Unknown);
            }
        });
    }

    /// Records that a node reports that it leads.
    pub(crate) fn claim(&self, node: u64) {
        self.change(|sources| sources.claim(node));
    }

    /// Records that a node does not lead, or cannot be reached any more.
    pub(crate) fn deny(&self, node: u64) {
        self.change(|sources| sources.deny(node));
    }

    /// Records the node that another one has named as the leader.
    pub(crate) fn hint(&self, node: u64) {
        self.change(|sources| sources.hinted = Some(node));
    }

    fn change(&self, change: impl FnOnce(&mut Sources)) {
        let mut sources = self.sources.lock();
        change(&mut sources);
        let now = sources.leader();
        if self.now.send_if_modified(|before| std::mem::replace(before, now) != now) {
            self.changed.notify_one();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn known() -> KnownLeader {
        KnownLeader::new(Arc::default())
    }

    #[test]
    fn an_old_hint_does_not_outlive_a_claim() {
        let known = known();
        known.claim(3);
        // Node 2 does not know of the election yet and names node 1, which then denies.
        known.hint(1);
        assert_eq!(known.now(), Leader::Node(1));
        known.deny(1);
        assert_eq!(known.now(), Leader::Node(3));
        known.hint(1);
        known.claim(3);
        assert_eq!(known.now(), Leader::Node(3));
        known.deny(3);
        assert_eq!(known.now(), Leader::Unknown);
    }

    #[test]
    fn the_replica_here_knows_best_as_long_as_it_is_here() {
        let (known, old, new) = (known(), ReplicaId::new(1, 1), ReplicaId::new(1, 2));
        known.claim(3);
        known.follow_replica(Some(old));
        assert_eq!(known.now(), Leader::Node(3), "it has heard of no leader yet");
        known.replica_says(old, Leader::Here);
        known.claim(2);
        assert_eq!(known.now(), Leader::Here);
        known.follow_replica(Some(new));
        known.replica_says(old, Leader::Here);
        assert_eq!(known.now(), Leader::Node(2));
        known.replica_says(new, Leader::Node(4));
        assert_eq!(known.now(), Leader::Node(4));
        known.follow_replica(None);
        assert_eq!(known.now(), Leader::Node(2));
    }
}
