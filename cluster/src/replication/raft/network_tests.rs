//! How entries travel to followers, and how these learn that an entry is committed.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use madang_test_support::wait_until;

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

#[tokio::test(flavor = "multi_thread")]
async fn an_entry_is_sent_before_the_one_before_is_answered_and_may_overtake_it() {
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
    let [leader, ..] = &nodes;
    let begin_write = || {
        let leader = leader.group.clone();
        tokio::spawn(async move { write(&leader).await })
    };

    let closed = wires.slow_lane.write().await;
    wires.holds_appends.store(true, Ordering::SeqCst);
    let first = begin_write();
    wait_until("it is on its way to both", LIMIT, || wires.held.load(Ordering::SeqCst) >= 2).await;
    wires.holds_appends.store(false, Ordering::SeqCst);
    let answered = wires.appends.load(Ordering::SeqCst);
    let second = begin_write();
    wait_until("the second overtakes it", LIMIT, || wires.appends.load(Ordering::SeqCst) >= answered + 2)
        .await;
    drop(closed);

    first.await.unwrap();
    second.await.unwrap();
    wires.loses_posts.store(false, Ordering::SeqCst);
    all_apply_what_is_written(&wires, &nodes).await;
}
