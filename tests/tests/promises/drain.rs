//! Promise: `madang drain` and SIGTERM send a node's clients to other nodes.

use std::time::Instant;

use madang_loadtest::client::RetryPolicy;
use madang_test_support::ask_until;
use madang_tests::cluster::TestCluster;
use madang_tests::people::{LIMIT, Person};

#[tokio::test(flavor = "multi_thread")]
async fn a_client_goes_where_it_is_sent() {
    let mut cluster = TestCluster::on_loopback(3).await;
    let urls = cluster.urls();
    let minji = Person::sign_up(&urls[0], "minji").await;
    let policy = RetryPolicy { give_up_after: LIMIT, ..RetryPolicy::patient(LIMIT) };
    let client = minji.client(&urls, 0, policy);
    let before = client.connection(Instant::now() + LIMIT).await.unwrap();
    assert_eq!(client.address(), urls[0]);
    assert!(cluster.node_mut(0).stop().await.success());
    let sent_to = before.goodbye().expect("a drain push").nodes;
    client.connection(Instant::now() + LIMIT).await.unwrap();
    assert_eq!((client.address(), client.counts().reconnects), (sent_to[0].as_str(), 1));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_commands_drain_and_undrain_close_and_open_a_node() {
    let cluster = TestCluster::on_loopback(3).await;
    let (node, url) = (cluster.node(0), cluster.node(0).url());
    let minji = Person::sign_up(&url, "minji").await;
    let (connection, _pushes) = minji.listen(&url).await;
    node.operate(&["drain"]);
    let closed = tokio::time::timeout(LIMIT, connection.wait_closed()).await.expect("it is sent away");
    assert_eq!(closed.code, Some(4000));
    node.operate(&["undrain"]);
    ask_until("the node lets clients in again", LIMIT, async || minji.connect(&url).await.is_ok()).await;
}
