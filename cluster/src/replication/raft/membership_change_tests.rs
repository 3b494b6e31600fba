//! A change of voters takes two entries, and the node that requested the change proposes the second. These
//! tests write the state that a leader leaves behind if it fails between the two.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::Ordering;

use madang_rules::replica_id::ReplicaId;
use madang_test_support::wait_until;
use openraft::{EmptyNode, EntryPayload, Membership};

use super::group::RaftGroup;
use super::group_status::GroupMembers;
use super::membership_change::MembershipChange;
use super::test_network::{LIMIT, Node, TestNetwork, three};
use crate::options::RaftOptions;

/// Three voters whose leader has committed the first entry of a change to the first two.
async fn halfway(wires: &Arc<TestNetwork>) -> [Node; 3] {
    let three = three(wires, &RaftOptions::default()).await;
    let [first, second, third] = three.each_ref().map(|node| &node.group);
    let raw =
        |groups: &[&RaftGroup]| groups.iter().map(|group| group.replica().raw()).collect::<BTreeSet<u64>>();
    let (all, fewer) = (raw(&[first, second, third]), raw(&[first, second]));
    let nodes: BTreeMap<u64, EmptyNode> = all.iter().map(|id| (*id, EmptyNode {})).collect();
    let halfway = Membership::new(vec![all, fewer], nodes);
    first.raft.append_membership(halfway.unwrap(), EntryPayload::Blank, []).await.unwrap();
    wait_until("the first entry shows", LIMIT, || first.members().joint).await;
    three
}

#[tokio::test(flavor = "multi_thread")]
async fn a_change_of_voters_that_was_cut_short_goes_on_to_its_end() {
    let nodes = halfway(&Arc::default()).await;
    let [first, second, third] = nodes.each_ref().map(|node| &node.group);
    let fewer: BTreeSet<ReplicaId> = [first.replica(), second.replica()].into();
    let finished = GroupMembers { voters: fewer, learners: [third.replica()].into(), joint: false };
    for time in ["once", "twice"] {
        first.change(MembershipChange::Finish).await.unwrap();
        // openraft responds to a change before it publishes its metrics, from which the members are read.
        wait_until(time, LIMIT, || first.members() == finished).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_change_of_voters_is_not_over_while_only_the_leader_has_its_second_entry() {
    let wires = Arc::default();
    let [first, ..] = &halfway(&wires).await;
    wires.alone.store(first.group.replica().node(), Ordering::SeqCst);
    tokio::select! {
        done = first.group.change(MembershipChange::Finish) => panic!("without a majority: {done:?}"),
        () = wait_until("it has the entry", LIMIT, || first.group.members().voters.len() == 2) => {}
    }
    assert!(first.group.members().joint);
}
