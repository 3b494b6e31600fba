//! Time on the line does not count against a request, and entries do not delay heartbeats.

use std::pin::pin;
use std::time::Duration;

use bytes::Bytes;
use futures_util::future::join_all;
use madang_link::{Lane, LinkError};
use madang_test_support::wait_until;
use tokio::time::timeout;

use crate::proxy::{Flow, Proxy};
use crate::support::{ECHO, GATED, Node, SOON, calm, myself};

/// Two nodes with all three lanes through a proxy.
async fn linked_through_proxy() -> (Node, Node, Proxy) {
    let (one, two) = (Node::start(calm(), myself(1)).await, Node::start(calm(), myself(2)).await);
    let proxy = Proxy::before(two.address()).await;
    two.knows(myself(1), one.address());
    one.knows(myself(2), proxy.address);
    one.is_linked_to(2).await;
    wait_until("the log lane", SOON, || one.links.post(2, Lane::Log, ECHO, entry()).is_ok()).await;
    (one, two, proxy)
}

fn entry() -> Bytes {
    Bytes::from(vec![1; 256 * 1024])
}

#[tokio::test]
async fn a_request_outlasts_its_limit_while_it_or_its_response_is_on_the_line() {
    let ((one, _two, proxy), within) = (linked_through_proxy().await, Duration::from_millis(20));
    for direction in [&proxy.forth, &proxy.back] {
        Proxy::set(direction, Flow::Stopped);
        tokio::task::yield_now().await;
        let mut response = pin!(one.links.request(2, Lane::Bulk, ECHO, entry(), within));
        let unanswered = one.links.request(2, Lane::Bulk, GATED, entry(), within);
        assert!(timeout(within * 5, &mut response).await.is_err(), "it has not waited for the line");
        Proxy::set(direction, Flow::Open);
        assert_eq!(response.await, Ok(entry()));
        assert_eq!(unanswered.await, Err(LinkError::Timeout { after_ms: 20 }));
    }
}

#[tokio::test]
async fn a_heartbeat_passes_the_entries_that_wait() {
    let (one, two, _proxy) = linked_through_proxy().await;
    let entries: Vec<_> = (0..40).map(|_| one.links.request(2, Lane::Log, ECHO, entry(), SOON)).collect();
    one.asks(2, Lane::Raft, ECHO, "heartbeat").await.unwrap();
    assert!(two.door.heard().len() < entries.len());
    assert!(join_all(entries).await.iter().all(Result::is_ok));
}
