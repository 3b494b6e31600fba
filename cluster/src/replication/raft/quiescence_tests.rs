//! Leases, elections and writes in a quiet group. The tests send its heartbeats themselves.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use madang_test_support::wait_until;
use openraft::raft::VoteResponse;
use openraft_rt::{Instant, WatchReceiver};
use openraft_rt_tokio::TokioInstant;
use tokio::time::{interval, timeout};

use super::entry::{decode, encode};
use super::group::RaftGroup;
use super::membership_change::MembershipChange;
use super::network::RaftCall;
use super::test_network::{LIMIT, Node, TestNetwork, three, write};
use super::types::TypeConfig;
use super::wire::Candidacy;
use crate::options::RaftOptions;
use crate::replication::known_leader::Leader;

const LEASE: Duration = Duration::from_millis(2_100);

async fn start() -> (Arc<TestNetwork>, [Node; 3]) {
    let wires = Arc::new(TestNetwork::default());
    let options = RaftOptions { election_min_ms: 2_000, election_max_ms: 2_100, ..RaftOptions::default() };
    let nodes = three(&wires, &options).await;
    (wires, nodes)
}

/// Sends heartbeats until all are quiescent, and each lease of which openraft knows is long over. Returns the last one.
async fn quiesce([leader, followers @ ..]: [&RaftGroup; 3]) -> Bytes {
    let (mut turns, mut since) = (interval(Duration::from_millis(20)), TokioInstant::now());
    let beats = async {
        loop {
            turns.tick().await;
            if !leader.is_quiescent() {
                since = TokioInstant::now();
            }
            let Some(heartbeat) = leader.quiet_heartbeat() else { continue };
            let request = heartbeat.request.clone();
            for follower in followers {
                if !follower.accepts_again(&request) {
                    assert!(follower.accepts(&request).await);
                    since = TokioInstant::now();
                }
            }
            leader.accepted(heartbeat);
            if since.elapsed() > 2 * LEASE {
                return request;
            }
        }
    };
    timeout(LIMIT, beats).await.expect("the group stays awake")
}

/// A request of the third replica for a vote in the next term.
fn candidacy(third: &RaftGroup) -> Candidacy {
    let metrics = third.raft.metrics();
    let metrics = metrics.borrow_watched();
    let mut vote = metrics.vote;
    (vote.committed, vote.leader_id.term, vote.leader_id.node_id) =
        (false, vote.leader_id.term + 1, third.me);
    Candidacy { vote, last_log_id: metrics.last_applied, leadership_transfer: false }
}

async fn grants(group: &RaftGroup, call: RaftCall, request: &Candidacy) -> bool {
    let answer = group.answer(call, &encode(request).unwrap()).await;
    answer.is_ok_and(|answer| decode::<VoteResponse<TypeConfig>>("an answer", &answer).unwrap().vote_granted)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_quiet_leader_holds_its_lease_and_nobody_votes_or_campaigns_during_it() {
    let (_wires, nodes) = start().await;
    let groups @ [first, second, third] = nodes.each_ref().map(|node| &node.group);
    quiesce(groups).await;
    assert!(first.holds_lease() && first.is_followed());
    assert!(!second.may_campaign());
    for (voter, call) in [(second, RaftCall::PreVote), (second, RaftCall::Vote), (first, RaftCall::Vote)] {
        assert!(!grants(voter, call, &candidacy(third)).await, "{call:?} of {}", voter.me);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_follower_that_has_voted_since_accepts_the_old_heartbeat_no_more() {
    let (_wires, nodes) = start().await;
    let groups @ [_, second, third] = nodes.each_ref().map(|node| &node.group);
    let heartbeat = quiesce(groups).await;
    let transfer = Candidacy { leadership_transfer: true, ..candidacy(third) };
    assert!(grants(second, RaftCall::Vote, &transfer).await);
    assert!(!second.accepts_again(&heartbeat) && !second.accepts(&heartbeat).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_heartbeat_that_overlaps_an_activity_begins_no_quiescence() {
    let (_wires, nodes) = start().await;
    let groups @ [first, second, _] = nodes.each_ref().map(|node| &node.group);
    let request = quiesce(groups).await;
    let activity = second.activity();
    assert!(second.accepts(&request).await && !second.is_quiescent());
    drop(activity);
    let heartbeat = first.quiet_heartbeat().unwrap();
    drop(first.activity());
    first.accepted(heartbeat);
    assert!(!first.is_quiescent());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_quiet_leader_that_falls_silent_is_replaced_and_only_after_its_lease() {
    let replaced = async |is_link_closed: bool| {
        let (wires, nodes) = start().await;
        let groups @ [first, second, third] = nodes.each_ref().map(|node| &node.group);
        quiesce(groups).await;
        wires.alone.store(1, Ordering::SeqCst);
        if is_link_closed {
            second.link_closed(1);
            third.link_closed(1);
        }
        let leads = |group: &RaftGroup| group.leader() == Leader::Here;
        wait_until("another leads", LIMIT, || leads(second) || leads(third)).await;
        assert!(first.progress().leads, "not much of a test: it has heard of its successor");
        assert!(!first.holds_lease(), "it would show what was before its successor's answers");
    };
    tokio::join!(replaced(false), replaced(true));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_quiet_group_takes_a_write_at_the_first_try_and_can_be_handed_over() {
    let (_wires, nodes) = start().await;
    let groups @ [first, second, third] = nodes.each_ref().map(|node| &node.group);
    let term = first.progress().term;
    quiesce(groups).await;
    write(first).await;
    quiesce(groups).await;
    assert_eq!(groups.map(|group| group.progress().term), [term; 3]);
    first.change(MembershipChange::HandOver(second.replica())).await.unwrap();
    wait_until("the second leads", LIMIT, || second.leader() == Leader::Here).await;
    quiesce([second, first, third]).await;
    write(second).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn openraft_sends_heartbeats_again_once_a_quiet_one_is_not_accepted() {
    let (wires, nodes) = start().await;
    let groups @ [first, second, _] = nodes.each_ref().map(|node| &node.group);
    quiesce(groups).await;
    wires.alone.store(3, Ordering::SeqCst);
    first.not_accepted();
    let heard = || first.raft.metrics().borrow_watched().last_quorum_acked.map(|at| at.into_inner());
    let later = TokioInstant::now() + LEASE;
    wait_until("the second answers for longer than a lease", LIMIT, || heard() > Some(later)).await;
    assert!(!second.is_quiescent());
}
