//! A leader that transfers leadership must not answer reads from its lease any more: three replicas, and a
//! leader that is cut off after it has asked another one to lead.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use madang_test_support::wait_until;

use super::membership_change::MembershipChange;
use super::test_network::{LIMIT, TestNetwork, three, write};
use crate::options::RaftOptions;
use crate::replication::known_leader::Leader;

/// Longer than the whole test: a lease judged by time alone would hold to the end.
const LEASE_MS: u64 = 60_000;

fn patient() -> RaftOptions {
    RaftOptions { election_min_ms: LEASE_MS, election_max_ms: LEASE_MS + 1_000, ..RaftOptions::default() }
}

#[tokio::test(flavor = "multi_thread")]
async fn whoever_hands_over_holds_no_lease_although_it_was_heard_just_now() {
    let wires = Arc::new(TestNetwork::default());
    let nodes = three(&wires, &patient()).await;
    let [first, second, _] = nodes.each_ref().map(|node| &node.group);
    assert!(first.holds_lease());

    wires.alone.store(1, Ordering::SeqCst);
    first.change(MembershipChange::HandOver(second.replica())).await.unwrap();
    wait_until("the second leads", LIMIT, || second.leader() == Leader::Here).await;
    write(second).await;
    assert!(first.progress().leads, "not much of a test: it has heard of its successor");
    assert!(!first.holds_lease(), "it would show what was before its successor's answers");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_leader_that_lost_its_vote_holds_no_lease_and_leads_until_it_is_told_to_hand_over() {
    let nodes = three(&Arc::new(TestNetwork::default()), &patient()).await;
    let [first, second, third] = nodes.each_ref().map(|node| &node.group);
    assert!(first.holds_lease());

    first.change(MembershipChange::SetVoters([second.replica(), third.replica()].into())).await.unwrap();
    first.change(MembershipChange::RemoveLearner(first.replica())).await.unwrap();
    assert!(!first.holds_lease(), "others may elect without it");
    write(first).await;
    wait_until("whoever plans finds it, to have it hand over", LIMIT, || first.is_followed()).await;

    first.change(MembershipChange::HandOver(second.replica())).await.unwrap();
    wait_until("the second leads", LIMIT, || second.leader() == Leader::Here).await;
    write(second).await;
}
