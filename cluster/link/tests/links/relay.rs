//! Nodes 1 and 2 do not reach each other, and both reach node 3.

use std::collections::BTreeMap;

use bytes::Bytes;
use madang_link::{Lane, LinkOptions};
use madang_test_support::{wait_for, wait_until};
use tempfile::TempDir;

use crate::proxy::{Flow, Proxy};
use crate::support::{ECHO, Heard, Node, SOON, calm, myself, peers};
use crate::tls::Authority;

/// Three linked nodes, with a proxy on the way from 1 to 2 and another on the way from 3 to 2, which only a relay takes.
async fn three(options: LinkOptions) -> ([Node; 3], [Proxy; 2]) {
    let options = LinkOptions { heartbeat_ms: 100, heartbeats_missed_max: 10, ..options };
    let start = |node| Node::start(options.clone(), myself(node));
    let (one, two, three) = (start(1).await, start(2).await, start(3).await);
    let (direct, relayed) = (Proxy::before(two.address()).await, Proxy::before(two.address()).await);
    for (node, others) in [
        (&three, [(1, one.address()), (2, relayed.address)]),
        (&two, [(1, one.address()), (3, three.address())]),
        (&one, [(2, direct.address), (3, three.address())]),
    ] {
        node.links.set_peers(others.into_iter().flat_map(|(id, at)| peers(myself(id), at)).collect());
    }
    for node in [&one, &two, &three] {
        wait_until("all are linked", SOON, || node.links.linked().len() == 2).await;
    }
    ([one, two, three], [direct, relayed])
}

/// Waits until a large request is answered on both lanes and in both directions, with these relays.
async fn talk(one: &Node, two: &Node, relays: &[(u64, u64)]) {
    let relays: BTreeMap<u64, u64> = relays.iter().copied().collect();
    // Between two links there is no relay either, and the next one may have one again.
    let has_changed = || one.links.linked().contains(&2) && one.links.relays() == relays;
    wait_until("the path has changed", SOON, has_changed).await;
    let large = Bytes::from(vec![7; 2 << 20]);
    for lane in Lane::REQUIRED {
        for (node, peer) in [(one, 2), (two, 1)] {
            let answer = || async { node.links.request(peer, lane, ECHO, large.clone(), SOON).await.ok() };
            assert!(wait_for("an answer", SOON, answer).await == large);
        }
    }
    assert_eq!(one.links.relays(), relays);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_nodes_talk_through_a_third_until_they_reach_each_other_again() {
    let dir = TempDir::new().unwrap();
    for tls in [None, Some(Authority::new().signs(dir.path(), "127.0.0.1"))] {
        let ([one, two, three], [direct, _]) = three(LinkOptions { tls, ..calm() }).await;
        direct.both(Flow::Stopped);
        talk(&one, &two, &[(2, 3)]).await;
        let is_request = |heard: &Heard| matches!(heard, Heard::Request(..));
        assert!(!three.door.heard().iter().any(is_request), "the relay only copies bytes");
        direct.both(Flow::Open);
        talk(&one, &two, &[]).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_no_relay_reaches_is_not_linked() {
    let ([one, two, _three], [direct, relayed]) = three(calm()).await;
    direct.both(Flow::Stopped);
    talk(&one, &two, &[(2, 3)]).await;
    relayed.both(Flow::Stopped);
    one.is_not_linked_to(2).await;
    two.is_not_linked_to(1).await;
    assert!(one.asks(2, Lane::Raft, ECHO, "").await.is_err());
}
