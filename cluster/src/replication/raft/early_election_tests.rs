//! What a closed link to the leader leads to. openraft's own timer is off, so every election here is an early one.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use madang_test_support::wait_until;

use super::group::RaftGroup;
use super::test_network::{LIMIT, TestNetwork, three, three_unlike, write};
use crate::options::RaftOptions;
use crate::replication::known_leader::Leader;

fn waiting(election_min_ms: u64) -> RaftOptions {
    RaftOptions { election_min_ms, election_max_ms: election_min_ms + 100, ..RaftOptions::default() }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_follower_with_the_longer_log_wins_and_only_after_the_lease() {
    let wins = async |short: u64, long: usize| {
        let wires = Arc::new(TestNetwork::default());
        let nodes = three(&wires, &waiting(2_000)).await;
        let groups = nodes.each_ref().map(|node| &node.group);
        groups.into_iter().for_each(RaftGroup::stop_election_timer);
        let [first, second, third] = groups;
        wires.alone.store(short, Ordering::SeqCst);
        write(first).await;
        wait_until("the first holds its lease", LIMIT, || first.holds_lease()).await;

        wires.alone.store(1, Ordering::SeqCst);
        second.link_closed(1);
        third.link_closed(1);
        let winner = groups[long - 1];
        wait_until("the longer log leads", LIMIT, || winner.leader() == Leader::Here).await;
        assert!(!first.holds_lease(), "it would show what was before its successor's answers");
        assert_eq!(winner.progress().term, first.progress().term + 1, "one election");
        write(winner).await;
    };
    // Whoever has the first turn.
    tokio::join!(wins(2, 3), wins(3, 2));
}

#[tokio::test(flavor = "multi_thread")]
async fn one_closed_link_deposes_no_leader_that_a_majority_hears() {
    let wires = Arc::new(TestNetwork::default());
    let patient = waiting(60_000);
    let nodes = three_unlike(&wires, [&patient, &waiting(1_000), &patient]).await;
    let [first, second, third] = nodes.each_ref().map(|node| &node.group);
    second.stop_election_timer();
    let (term, asked) = (first.progress().term, wires.pre_votes.load(Ordering::SeqCst));

    *wires.cut.lock() = Some([1, 2]);
    second.link_closed(1);
    wait_until("the second asks again and again", LIMIT, || {
        wires.pre_votes.load(Ordering::SeqCst) >= asked + 3
    })
    .await;
    write(first).await;
    assert_eq!([first, second, third].map(|group| group.progress().term), [term; 3]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restarted_follower_does_not_campaign_during_a_lease_that_it_may_have_given() {
    let (wires, options) = (Arc::new(TestNetwork::default()), waiting(60_000));
    let [first, mut second, _third] = three(&wires, &options).await;
    second.start_anew(&wires, &options).await;
    let asked = wires.pre_votes.load(Ordering::SeqCst);
    second.group.raft.trigger().elect(true).await.unwrap();
    for _ in 0..3 {
        write(&first.group).await;
        wait_until("the second follows", LIMIT, || {
            second.group.applied().now() == first.group.applied().now()
        })
        .await;
    }
    assert_eq!(wires.pre_votes.load(Ordering::SeqCst), asked);
}

/// A new shard whose first replica took itself for the only one would lose its first election, and wait for the next.
#[tokio::test]
async fn a_replica_knows_the_other_voters_as_soon_as_it_is_open() {
    let (wires, options) = (Arc::new(TestNetwork::default()), waiting(60_000));
    let [_first, mut second, _third] = three(&wires, &options).await;
    second.start_anew(&wires, &options).await;
    assert_eq!(second.group.members().voters.len(), 3);
}
