//! A change of voters takes two entries, and the node that requested the change proposes the second. These
//! tests write the state that a leader leaves behind if it fails between the two.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use madang_rules::replica_id::ReplicaId;
use openraft::{EmptyNode, EntryPayload, Membership};

use super::group::RaftGroup;
use super::group_status::GroupMembers;
use super::membership_change::MembershipChange;
use super::test_network::{TestNetwork, three};
use crate::options::RaftOptions;

#[tokio::test(flavor = "multi_thread")]
async fn a_change_of_voters_that_was_cut_short_goes_on_to_its_end() {
    let nodes = three(&Arc::new(TestNetwork::default()), &RaftOptions::default()).await;
    let [first, second, third] = nodes.each_ref().map(|node| &node.group);
    let raw =
        |groups: &[&RaftGroup]| groups.iter().map(|group| group.replica().raw()).collect::<BTreeSet<u64>>();
    let (all, fewer) = (raw(&[first, second, third]), raw(&[first, second]));
    let nodes: BTreeMap<u64, EmptyNode> = all.iter().map(|id| (*id, EmptyNode {})).collect();
    let halfway = Membership::new(vec![all, fewer], nodes);
    first.raft.append_membership(halfway.unwrap(), EntryPayload::Blank, []).await.unwrap();
    assert!(first.members().joint);

    let fewer: BTreeSet<ReplicaId> = [first.replica(), second.replica()].into();
    let finished = GroupMembers { voters: fewer, learners: [third.replica()].into(), joint: false };
    for time in ["once", "twice"] {
        first.change(MembershipChange::Finish).await.unwrap();
        assert_eq!(first.members(), finished, "{time}");
    }
}
