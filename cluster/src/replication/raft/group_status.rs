//! The status of a group as consensus reports it: leader, members, progress of each replica.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering;
use std::time::Duration;

use madang_rules::replica_id::ReplicaId;
use openraft::errors::{Fatal, LinearizableReadError, RaftError};
use openraft::{RaftMetrics, ReadPolicy};
use openraft_rt::{Instant, WatchReceiver};
use openraft_rt_tokio::TokioInstant;

use super::group::{RaftGroup, node_of, unavailable};
use super::lease::{ClockLook, FollowerLease};
use super::types::TypeConfig;
use crate::error::ClusterError;
use crate::replication::known_leader::Leader;
use crate::replication::raft::lease;

/// How long a majority may take to confirm the leader.
const CONFIRMED_WITHIN: Duration = Duration::from_secs(2);

/// The progress of a group on this node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct GroupProgress {
    /// Whether this node leads it.
    pub(crate) leads: bool,
    /// Grows with each election.
    pub(crate) term: u64,
    /// The number of entries in its log so far, including purged ones.
    pub(crate) log_entries: u64,
    /// The number of applied entries.
    pub(crate) applied_entries: u64,
}

/// The members of a group.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct GroupMembers {
    /// The replicas whose majority decides.
    pub(crate) voters: BTreeSet<ReplicaId>,
    /// The replicas without a vote.
    pub(crate) learners: BTreeSet<ReplicaId>,
    /// Whether a change of voters is in progress (joint consensus). It is until its second entry is committed: without
    /// this leader the others would still need a majority of the old voters.
    pub(crate) joint: bool,
}

impl RaftGroup {
    /// The current leader. This node counts as leader once an entry of its own term is applied: before that
    /// it may lack entries that its predecessor acknowledged.
    pub(crate) fn leader(&self) -> Leader {
        let metrics = self.raft.server_metrics();
        let metrics = metrics.borrow_watched();
        match metrics.current_leader {
            Some(leader) if leader != self.me => Leader::Node(ReplicaId::from_raw(leader).node()),
            Some(_) if metrics.state.is_leader() && self.applied.now().term == term_of(&metrics.vote) => {
                Leader::Here
            }
            _ => Leader::Unknown,
        }
    }

    /// Calls `heard` with the current leader, and again whenever it or the members may have changed. When consensus stops,
    /// the last call reports that the leader is unknown.
    pub(crate) async fn follow_leader(self, heard: impl Fn(Leader) + Send) {
        let (mut metrics, mut term) = (self.raft.server_metrics(), self.applied.term());
        let mut told = None;
        loop {
            // The metrics also change with each request of the leader.
            let now = {
                let applied_term = *term.borrow_and_update();
                let it = metrics.borrow_watched();
                let members = (*it.membership_config.log_id(), *it.committed_membership_config.log_id());
                (it.vote, it.state, it.current_leader, members, applied_term)
            };
            if told.replace(now) != Some(now) {
                heard(self.leader());
            }
            tokio::select! {
                changed = metrics.changed() => if changed.is_err() { break },
                changed = term.changed() => if changed.is_err() { break },
            }
        }
        heard(Leader::Unknown);
        let metrics = self.raft.metrics();
        if let Err(why @ (Fatal::StorageError(_) | Fatal::Panicked)) = &metrics.borrow_watched().running_state
        {
            let shard = self.state().shard().map_or_else(|| "META".to_owned(), |shard| shard.to_string());
            tracing::error!(shard, %why, "the replica here has ended: the others go on without it; restart this node");
        }
    }

    /// Whether this node leads and no other can be elected now. Then its applied rows show everything
    /// acknowledged.
    pub(crate) fn holds_lease(&self) -> bool {
        let look = ClockLook::take();
        let awake_since = self.awake.lock().since(look);
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let follower = |voter: u64| FollowerLease {
            heard: Self::heard(&metrics, voter)
                .max(self.quiescence.accepted_at(term_of(&metrics.vote), voter)),
            waits: self.transport.patience(ReplicaId::from_raw(voter).node()),
        };
        let voters = metrics.membership_config.get_joint_config();
        self.leads(&metrics) && lease::holds(self.me, voters, follower, look.now, awake_since)
    }

    /// When the newest append of this term was sent that `voter` has answered.
    pub(super) fn heard(metrics: &RaftMetrics<TypeConfig>, voter: u64) -> Option<TokioInstant> {
        Some((*metrics.heartbeat.as_ref()?.get(&voter)?)?.into_inner())
    }

    /// While this node holds the lease: how many entries a read must show. They include all that was acknowledged, and all
    /// that a follower may have pushed already.
    pub(crate) fn leased_entries(&self) -> Option<u64> {
        self.holds_lease().then(|| self.applied.now().entries.max(self.announced.entries()))
    }

    /// Whether this node leads and recently had the acknowledgement of a majority. Sufficient for planning,
    /// but not for reads: another leader may exist already.
    pub(crate) fn is_followed(&self) -> bool {
        self.was_followed_within(self.vote_delay)
    }

    /// The same, if that acknowledgement may be as old as `age_max`.
    pub(crate) fn was_followed_within(&self, age_max: Duration) -> bool {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let heard = metrics.last_quorum_acked.map(|acked| acked.into_inner());
        let heard = heard.max(self.quiescence.accepted_at(term_of(&metrics.vote), self.me));
        let lately = heard.is_some_and(|heard| heard + age_max > TokioInstant::now());
        let alone = metrics.membership_config.membership().voter_ids().all(|voter| voter == self.me);
        self.leads(&metrics) && (alone || lately)
    }

    /// Whether this node leads, has applied everything acknowledged by its predecessors, and is not
    /// transferring leadership.
    pub(super) fn leads(&self, metrics: &RaftMetrics<TypeConfig>) -> bool {
        let term = term_of(&metrics.vote);
        let hands_over = self.transfer_term.load(Ordering::Acquire) == term;
        metrics.state.is_leader() && !hands_over && self.applied.now().term == term
    }

    /// Ends the lease before a transfer of leadership, since the new leader does not wait until the lease
    /// expires.
    pub(super) fn lease_ends(&self) {
        let term = term_of(&self.raft.server_metrics().borrow_watched().vote);
        self.transfer_term.store(term, Ordering::Release);
    }

    /// Confirms with a majority that this node still leads. Answers how many entries must be applied to show
    /// everything acknowledged. Errors: `NotLeader`, `Unavailable`.
    pub(crate) async fn confirm(&self) -> Result<u64, ClusterError> {
        let _activity = self.activity();
        let confirmed = self.raft.get_read_log_id(ReadPolicy::ReadIndex);
        match tokio::time::timeout(CONFIRMED_WITHIN, confirmed).await.map_err(unavailable)? {
            Ok((read, _)) => Ok(read.index() + 1),
            Err(RaftError::APIError(LinearizableReadError::ForwardToLeader(forward))) => {
                Err(ClusterError::NotLeader { leader: node_of(forward.leader_id) })
            }
            Err(error) => Err(unavailable(error)),
        }
    }

    /// The progress as consensus reports it, with a short delay.
    pub(crate) fn progress(&self) -> GroupProgress {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        GroupProgress {
            leads: metrics.state.is_leader(),
            term: term_of(&metrics.vote),
            log_entries: entries(metrics.last_log_index),
            applied_entries: entries(metrics.last_applied.as_ref().map(|log_id| log_id.index)),
        }
    }

    /// The current members.
    pub(crate) fn members(&self) -> GroupMembers {
        let metrics = self.raft.server_metrics();
        let metrics = metrics.borrow_watched();
        let membership = metrics.membership_config.membership();
        let committed = metrics.committed_membership_config.membership();
        GroupMembers {
            voters: membership.voter_ids().map(ReplicaId::from_raw).collect(),
            learners: membership.non_write_voter_ids().map(ReplicaId::from_raw).collect(),
            joint: [membership, committed].iter().any(|members| members.get_joint_config().len() > 1),
        }
    }

    /// Whether this replica has a vote, as far as it knows. False if its consensus has stopped because of an
    /// error, and while it is paused: in both cases it does not keep up.
    pub(crate) fn has_vote(&self) -> bool {
        if self.is_paused() {
            return false;
        }
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        // Each request asks this, and `voter_ids` would build a set.
        let configs = metrics.membership_config.membership().get_joint_config();
        metrics.running_state.is_ok() && configs.iter().any(|voters| voters.contains(&self.me))
    }

    /// How many entries each replica is behind. Empty if this node does not lead.
    pub(crate) fn behind(&self) -> BTreeMap<ReplicaId, u64> {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let all = entries(metrics.last_log_index);
        let replication = metrics.replication.iter().flatten();
        replication
            .filter_map(|(replica, matched)| {
                let has = entries(Some(matched.as_ref()?.index));
                Some((ReplicaId::from_raw(*replica), all.saturating_sub(has)))
            })
            .collect()
    }
}

/// The number of entries up to `index`; indices count from 0.
fn entries(index: Option<u64>) -> u64 {
    index.map_or(0, |index| index + 1)
}

fn term_of(vote: &super::types::Vote) -> u64 {
    vote.leader_id.term
}
