//! A refused node learns the reason and what to do, and is admitted once that is done.

use std::collections::BTreeMap;

use bytes::Bytes;
use futures_util::FutureExt;
use madang_link::{ClusterSecret, GATEWAY_IDS, Lane, LinkError, LinkIdentity, LinkOptions};
use madang_test_support::wait_until;

use crate::support::{ECHO, Node, SOON, calm, myself};

/// Node 1 tries to reach node 2. Answers the refusal.
async fn why(
    callers: LinkOptions,
    caller: LinkIdentity,
    meant: LinkIdentity,
    knows: LinkIdentity,
) -> (Node, Node, String) {
    let one = Node::start(callers, caller).await;
    let two = Node::start(calm(), myself(2)).await;
    two.knows(knows, one.address());
    one.knows(meant, two.address());
    let mut why = None;
    wait_until("a refusal", SOON, || {
        why = refusal(&one, meant.node);
        why.is_some()
    })
    .await;
    assert!(one.links.linked().is_empty() && two.links.linked().is_empty());
    wait_until("the refusal is counted", SOON, || two.links.meters().refused_handshakes > 0).await;
    (one, two, why.unwrap())
}

fn refusal(node: &Node, peer: u64) -> Option<String> {
    let answer = node.links.request(peer, Lane::Bulk, ECHO, Bytes::new(), crate::support::SOON);
    match answer.now_or_never() {
        Some(Err(error @ LinkError::Refused { .. })) => {
            assert!(error.nothing_was_sent());
            Some(error.to_string())
        }
        _ => None,
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_with_another_secret_is_refused() {
    let options = LinkOptions { secret: Some(ClusterSecret::new("another")), ..calm() };
    let (_one, _two, why) = why(options, myself(1), myself(2), myself(1)).await;
    assert!(why.contains("set the same secret on every node"), "{why}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_of_another_cluster_is_refused() {
    let stranger = LinkIdentity { cluster_id: [8; 16], ..myself(1) };
    let (_one, _two, why) = why(calm(), stranger, myself(2), stranger).await;
    assert!(why.contains("two clusters never merge"), "{why}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_reaches_another_than_it_means_is_refused() {
    let (_one, _two, why) = why(calm(), myself(1), myself(3), myself(1)).await;
    assert!(why.contains("this address now belongs to node 2, you mean node 3"), "{why}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_means_a_data_folder_that_is_no_more_is_refused() {
    let before = LinkIdentity { incarnation: 1, ..myself(2) };
    let (_one, _two, why) = why(calm(), myself(1), before, myself(1)).await;
    assert!(why.contains("node 2 has another data folder than the one you mean"), "{why}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_copy_of_a_data_folder_is_refused_and_the_original_is_let_in() {
    let copy = LinkIdentity { incarnation: 1, ..myself(1) };
    let (one, two, why) = why(calm(), copy, myself(2), myself(1)).await;
    assert!(why.contains("node 1 is known with another data folder"), "{why}");
    two.knows(copy, one.address());
    one.is_linked_to(2).await;
    assert_eq!(one.asks(2, Lane::Raft, ECHO, "in").await.unwrap(), "in");
    assert_eq!(refusal(&one, 2), None);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_removed_node_is_refused() {
    let (_one, _two, why) = why(calm(), myself(1), myself(2), myself(3)).await;
    assert!(why.contains("node 1 is unknown here: it was removed, or has not joined yet"), "{why}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_has_not_joined_refuses_links_and_takes_them_later() {
    let two = Node::listen(calm()).await;
    let one = Node::start(calm(), myself(1)).await;
    one.knows(myself(2), two.address());
    wait_until("a refusal", SOON, || refusal(&one, 2).is_some_and(|why| why.contains("has not joined")))
        .await;
    two.knows(myself(1), one.address());
    two.links.activate(myself(2)).await.unwrap();
    one.is_linked_to(2).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn gateways_dial_a_node_that_does_not_know_them_up_to_its_limit() {
    let node = Node::start(LinkOptions { gateways_max: 1, ..calm() }, myself(1)).await;
    node.links.set_peers(BTreeMap::new());
    let first = Node::start(calm(), myself(GATEWAY_IDS.start)).await;
    first.knows(myself(1), node.address());
    node.is_linked_to(GATEWAY_IDS.start).await;
    let second = Node::start(calm(), myself(GATEWAY_IDS.start + 1)).await;
    second.knows(myself(1), node.address());
    wait_until("a refusal", SOON, || {
        refusal(&second, 1).is_some_and(|why| why.contains("peer.gateways_max"))
    })
    .await;
    first.links.shutdown().await;
    second.is_linked_to(1).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_gateway_of_another_cluster_is_refused() {
    let stranger = LinkIdentity { cluster_id: [8; 16], ..myself(GATEWAY_IDS.start) };
    let (_one, _two, why) = why(calm(), stranger, myself(2), myself(1)).await;
    assert!(why.contains("start the gateway again"), "{why}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_link_ends_when_its_secret_is_removed_and_either_of_two_secrets_makes_a_new_one() {
    let options = calm();
    let (one, two) = (Node::start(calm(), myself(1)).await, Node::start(options.clone(), myself(2)).await);
    crate::support::introduce(&one, &two).await;
    options.trust.set_secret(ClusterSecret::new("new"));
    one.is_not_linked_to(2).await;
    options.trust.set_secret(ClusterSecret::new("new").accepting("between us"));
    one.is_linked_to(2).await;
}
