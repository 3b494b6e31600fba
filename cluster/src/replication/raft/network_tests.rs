//! How entries travel to followers, and how these learn that an entry is committed.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use madang_test_support::wait_until;
use openraft_rt::{Instant, WatchReceiver};
use openraft_rt_tokio::TokioInstant;

use super::group::RaftGroup;
use super::test_network::{LIMIT, Node, TestNetwork, three, write};
use crate::options::RaftOptions;

/// Writes until a commit was sent without asking for an answer; a slow follower learns it with the entry instead.
async fn all_apply_what_is_written(wires: &TestNetwork, [leader, followers @ ..]: &[Node; 3]) {
    let before = wires.posts.load(Ordering::SeqCst);
    for _ in 0..100 {
        write(&leader.group).await;
        let applied = leader.group.applied().now();
        let all_have_it = || followers.iter().all(|node| node.group.applied().now() == applied);
        wait_until("all have applied it", LIMIT, all_have_it).await;
        if wires.posts.load(Ordering::SeqCst) > before {
            return;
        }
    }
    panic!("every commit asked for an answer");
}

#[tokio::test(flavor = "multi_thread")]
async fn followers_learn_of_a_commit_without_a_heartbeat_and_without_answering() {
    let wires = Arc::new(TestNetwork::default());
    let options = RaftOptions {
        heartbeat_ms: 60_000,
        election_min_ms: 200_000,
        election_max_ms: 300_000,
        ..RaftOptions::default()
    };
    let nodes = three(&wires, &options).await;
    all_apply_what_is_written(&wires, &nodes).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_heartbeat_makes_up_for_a_commit_that_was_lost() {
    let wires = Arc::new(TestNetwork::default());
    let options = RaftOptions { election_min_ms: 60_000, election_max_ms: 61_000, ..RaftOptions::default() };
    let nodes = three(&wires, &options).await;
    wires.loses_posts.store(true, Ordering::SeqCst);
    all_apply_what_is_written(&wires, &nodes).await;
}

/// Three that send several appends at a time, and no heartbeats by themselves. What needs no answer is lost.
async fn three_far_apart() -> (Arc<TestNetwork>, [Node; 3]) {
    let wires = Arc::new(TestNetwork::default());
    let options = RaftOptions {
        heartbeat_ms: 60_000,
        election_min_ms: 200_000,
        election_max_ms: 300_000,
        appends_in_flight_max: 4,
        ..RaftOptions::default()
    };
    let nodes = three(&wires, &options).await;
    wires.loses_posts.store(true, Ordering::SeqCst);
    (wires, nodes)
}

fn begin_write(leader: &Node) -> tokio::task::JoinHandle<()> {
    let leader = leader.group.clone();
    tokio::spawn(async move { write(&leader).await })
}

#[tokio::test(flavor = "multi_thread")]
async fn an_entry_is_sent_before_the_one_before_is_answered_and_may_overtake_it() {
    let (wires, nodes) = three_far_apart().await;
    let [leader, ..] = &nodes;
    wires.holds_appends.store(true, Ordering::SeqCst);
    let first = begin_write(leader);
    wait_until("it is on its way to both", LIMIT, || wires.held.load(Ordering::SeqCst) >= 2).await;
    wires.holds_appends.store(false, Ordering::SeqCst);
    let answered = wires.appends.load(Ordering::SeqCst);
    let second = begin_write(leader);
    wait_until("the second overtakes it", LIMIT, || wires.appends.load(Ordering::SeqCst) >= answered + 2)
        .await;
    wires.slow_lane.notify_waiters();

    first.await.unwrap();
    second.await.unwrap();
    wires.loses_posts.store(false, Ordering::SeqCst);
    all_apply_what_is_written(&wires, &nodes).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn more_appends_follow_one_whose_response_is_late() {
    let wires = Arc::new(TestNetwork::default());
    let options = RaftOptions {
        heartbeat_ms: 60_000,
        election_min_ms: 200_000,
        election_max_ms: 300_000,
        ..RaftOptions::default()
    };
    let [leader, ..] = &three(&wires, &options).await;
    wires.loses_posts.store(true, Ordering::SeqCst);
    wires.holds_appends.store(true, Ordering::SeqCst);
    let mut writes = Vec::new();
    for count in 1..=4 {
        writes.push(begin_write(leader));
        wait_until("it is on its way to both", LIMIT, || wires.held.load(Ordering::SeqCst) >= 2 * count)
            .await;
    }
    wires.holds_appends.store(false, Ordering::SeqCst);
    wires.slow_lane.notify_waiters();
    for write in writes {
        write.await.unwrap();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_answer_to_an_entry_does_not_count_for_a_later_commit_that_was_lost() {
    let (wires, [leader, ..]) = &three_far_apart().await;
    let metrics = leader.group.raft.metrics();
    // The metrics lag behind, so two followers that are equal in them may both lack the newest entry.
    let have_answered = |voter: u64| {
        let matched = metrics.borrow_watched().replication.as_ref().unwrap()[&voter];
        matched.is_some_and(|log_id| log_id.index + 1 == leader.group.applied().now().entries)
    };
    wait_until("no append is on its way", LIMIT, || have_answered(2) && have_answered(3)).await;
    wires.holds_appends.store(true, Ordering::SeqCst);
    let written = begin_write(leader);
    wait_until("it is on its way to both", LIMIT, || wires.held.load(Ordering::SeqCst) >= 2).await;
    let (entry_sent_by, group) = (TokioInstant::now(), leader.group.clone());
    let confirmed = tokio::spawn(async move { group.confirm().await });
    wait_until("so are the heartbeats", LIMIT, || wires.held.load(Ordering::SeqCst) >= 4).await;

    let posts = wires.posts.load(Ordering::SeqCst);
    wires.slow_lane.notify_one();
    written.await.unwrap();
    wait_until("the commit is sent to both", LIMIT, || wires.posts.load(Ordering::SeqCst) >= posts + 2).await;
    wires.slow_lane.notify_one();
    wait_until("both have answered for the entry", LIMIT, || have_answered(2) && have_answered(3)).await;

    for voter in [2, 3] {
        let heard = RaftGroup::heard(&metrics.borrow_watched(), voter).unwrap();
        assert!(heard <= entry_sent_by, "the lease that {voter} gives would end too late");
    }
    assert!(confirmed.await.unwrap().is_err(), "nobody has answered a request that was sent after the read");
}
