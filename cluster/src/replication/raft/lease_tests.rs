//! A follower does not vote for another node until the leader's lease expires, also after a restart. The
//! waiting time is the follower's own setting, so a leader must not use its own.

use std::sync::atomic::Ordering;
use std::sync::{Arc, mpsc};

use madang_test_support::wait_until;
use openraft::raft::VoteResponse;
use openraft_rt::WatchReceiver;

use super::entry::{decode, encode};
use super::group::RaftGroup;
use super::network::RaftCall;
use super::test_network::{LIMIT, TestNetwork, three, three_unlike, write};
use super::types::TypeConfig;
use super::wire::Candidacy;
use crate::options::RaftOptions;
use crate::replication::known_leader::Leader;

/// Longer than the whole test.
const LEASE_MS: u64 = 60_000;

#[tokio::test(flavor = "multi_thread")]
async fn who_was_started_anew_votes_for_nobody_until_the_lease_is_over_that_it_may_have_given() {
    let wires = Arc::new(TestNetwork::default());
    let options = RaftOptions {
        election_min_ms: LEASE_MS,
        election_max_ms: LEASE_MS + 1_000,
        ..RaftOptions::default()
    };
    let [first, mut second, third] = three(&wires, &options).await;
    second.start_anew(&wires, &options).await;
    assert!(first.group.holds_lease(), "it answers reads without asking anybody");

    let applied = |node: &RaftGroup| node.raft.metrics().borrow_watched().last_applied;
    // Nobody votes for a node that has less than itself.
    wait_until("the third has the whole log", LIMIT, || applied(&third.group) == applied(&first.group)).await;
    let (mut vote, last_log_id) = {
        let metrics = third.group.raft.metrics();
        let metrics = metrics.borrow_watched();
        (metrics.vote, metrics.last_applied)
    };
    (vote.committed, vote.leader_id.term, vote.leader_id.node_id) = (false, vote.leader_id.term + 1, 3);
    let asked = Candidacy { vote, last_log_id, leadership_transfer: false };
    for call in [RaftCall::PreVote, RaftCall::Vote] {
        let answer = second.group.answer(call, &encode(&asked).unwrap()).await.unwrap();
        let answer: VoteResponse<TypeConfig> = decode("an answer", &answer).unwrap();
        assert!(!answer.vote_granted, "{call:?}: {answer:?}");
    }
    let asked = Candidacy { leadership_transfer: true, ..asked };
    let answer = second.group.answer(RaftCall::Vote, &encode(&asked).unwrap()).await.unwrap();
    let answer: VoteResponse<TypeConfig> = decode("an answer", &answer).unwrap();
    assert!(answer.vote_granted, "the leader itself wants another to lead: {answer:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_leader_that_would_wait_long_itself_holds_no_lease_once_others_elect() {
    let wires = Arc::new(TestNetwork::default());
    let usual = RaftOptions::default();
    let patient = RaftOptions {
        election_min_ms: LEASE_MS,
        election_max_ms: LEASE_MS + 1_000,
        ..RaftOptions::default()
    };
    let nodes = three_unlike(&wires, [&patient, &usual, &usual]).await;
    let [first, second, third] = nodes.each_ref().map(|node| &node.group);
    wait_until("the first holds its lease", LIMIT, || first.holds_lease()).await;

    wires.alone.store(1, Ordering::SeqCst);
    let leads = |group: &RaftGroup| group.leader() == Leader::Here;
    wait_until("another leads", LIMIT, || leads(second) || leads(third)).await;
    assert!(first.progress().leads, "not much of a test: it has heard of its successor");
    assert!(!first.holds_lease(), "it would show what was before its successor's answers");
    write(if leads(second) { second } else { third }).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn a_read_by_the_lease_must_show_what_a_follower_has_applied_before_the_leader() {
    let options = RaftOptions {
        election_min_ms: LEASE_MS,
        election_max_ms: LEASE_MS + 1_000,
        ..RaftOptions::default()
    };
    let [first, second, _third] = three(&Arc::new(TestNetwork::default()), &options).await;
    let (leader, follower) = (first.group.clone(), second.group.clone());
    write(&leader).await;
    let before = leader.applied().now().entries;

    // The leader's state machine needs this lock to apply an entry.
    let ((locked, is_locked), (release, is_released)) = (mpsc::channel(), mpsc::channel::<()>());
    let state = Arc::clone(leader.state());
    let holder = std::thread::spawn(move || {
        let _sums = state.sums.lock();
        locked.send(()).unwrap();
        let _ = is_released.recv();
    });
    is_locked.recv().unwrap();
    let reads = async {
        wait_until("the follower applies it", LIMIT, || follower.applied().now().entries > before).await;
        assert_eq!(leader.applied().now().entries, before);
        assert_eq!(leader.leased_entries(), Some(follower.applied().now().entries));
        drop(release);
    };
    tokio::join!(write(&leader), reads);
    holder.join().unwrap();
}
