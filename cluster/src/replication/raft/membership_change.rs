//! Membership changes and transfers of leadership. They are sent to the leader, one at a time; openraft
//! refuses the next change until the previous one is committed.

use std::collections::BTreeSet;
use std::time::Duration;

use madang_rules::replica_id::ReplicaId;
use openraft::{ChangeMembers, EmptyNode};
use serde::{Deserialize, Serialize};

use super::group::{RaftGroup, unavailable};
use crate::error::ClusterError;

/// How long a change may take to be committed.
const AGREED_WITHIN: Duration = Duration::from_secs(10);

/// One change. Sent between nodes: a variant's number never changes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum MembershipChange {
    /// Start replicating to this replica, without a vote.
    #[serde(rename = "1")]
    AddLearner(ReplicaId),
    /// Stop replicating to this replica.
    #[serde(rename = "2")]
    RemoveLearner(ReplicaId),
    /// Replace the set of voters. Former voters that are not in it become learners.
    #[serde(rename = "3")]
    SetVoters(BTreeSet<ReplicaId>),
    /// Transfer leadership to this replica.
    #[serde(rename = "4")]
    HandOver(ReplicaId),
    /// Complete an interrupted change of voters.
    #[serde(rename = "5")]
    Finish,
}

impl RaftGroup {
    /// Carries out a change. Errors: `Unavailable` if this node does not lead or the change is not possible
    /// now; read the group's status again before the next attempt.
    pub(crate) async fn change(&self, change: MembershipChange) -> Result<(), ClusterError> {
        let _activity = self.activity_of_leader().await;
        let members = match change {
            MembershipChange::HandOver(to) => {
                self.lease_ends();
                self.hold.renew();
                return self.raft.trigger().transfer_leader(to.raw()).await.map_err(unavailable);
            }
            MembershipChange::AddLearner(one) => ChangeMembers::AddNodes([(one.raw(), EmptyNode {})].into()),
            MembershipChange::RemoveLearner(one) => ChangeMembers::RemoveNodes([one.raw()].into()),
            MembershipChange::SetVoters(voters) => {
                ChangeMembers::ReplaceAllVoters(voters.into_iter().map(ReplicaId::raw).collect())
            }
            // Adding no voter during joint consensus completes the change to the new set.
            MembershipChange::Finish => ChangeMembers::AddVoterIds(BTreeSet::new()),
        };
        let changed = tokio::time::timeout(AGREED_WITHIN, self.raft.change_membership(members, true)).await;
        changed.map_err(unavailable)?.map(|_| ()).map_err(unavailable)
    }
}
