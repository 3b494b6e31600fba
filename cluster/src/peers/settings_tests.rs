//! Tests of nodes with different settings, which use the crate's internals.

use std::time::Duration;

use madang_storage::{LogOptions, LogStore, StateOptions, StateStore};
use madang_test_support::wait_until;
use tempfile::TempDir;

use crate::cluster::Cluster;
use crate::options::{ClusterOptions, PeerOptions};

const LIMIT: Duration = Duration::from_secs(60);

async fn node(seeds: &[&Cluster], text_bytes_max: usize) -> (Cluster, TempDir) {
    let dir = tempfile::tempdir().unwrap();
    let log = LogStore::open(&dir.path().join("log"), &LogOptions::default()).unwrap();
    let state = StateStore::open(&dir.path().join("state"), &StateOptions::default()).unwrap();
    let seeds = seeds.iter().map(|node| node.peer_address().to_string()).collect();
    let peers = PeerOptions { seeds, ..PeerOptions::default() };
    let options = ClusterOptions { shards: 2, text_bytes_max, peers, ..ClusterOptions::default() };
    (Cluster::start(options, log, state).await.unwrap(), dir)
}

#[tokio::test(flavor = "multi_thread")]
async fn linked_nodes_know_what_the_others_take_and_what_they_promise() {
    let (first, _first_dir) = node(&[], 16_384).await;
    let (second, _second_dir) = node(&[&first], 4_096).await;
    let (third, _third_dir) = node(&[&first, &second], 32_768).await;
    let nodes = [&first, &second, &third];
    wait_until("all take what all others take", LIMIT, || {
        nodes.iter().all(|node| node.text_bytes_max() == 4_096)
    })
    .await;

    // A lease needs a majority of the three voters. Without one every read would ask them.
    let holds_lease = |node: &&Cluster, group: u16| {
        let replica = node.parts.router.groups.get(group).unwrap().replica();
        replica.is_some_and(|replica| {
            replica.group.members().voters.len() == nodes.len() && replica.group.holds_lease()
        })
    };
    wait_until("every group has a leader that need not ask", LIMIT, || {
        (0..=2).all(|group| nodes.iter().any(|node| holds_lease(node, group)))
    })
    .await;
}
