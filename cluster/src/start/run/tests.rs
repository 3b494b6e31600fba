use madang_link::LinkClientOptions;
use madang_storage::{LogOptions, StateOptions};
use madang_test_support::ask_until;
use tempfile::TempDir;

use super::*;
use crate::{Cluster, Operator};

const LIMIT: Duration = Duration::from_secs(60);

fn stores(folder: &TempDir) -> (LogStore, StateStore) {
    let log = LogStore::open(&folder.path().join("log"), &LogOptions::default()).unwrap();
    (log, StateStore::open(&folder.path().join("state"), &StateOptions::default()).unwrap())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_is_removed_before_it_has_metas_state_says_so_and_ends() {
    let folders = [tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap()];
    let [(first_log, first_state), (log, state)] = folders.each_ref().map(stores);
    let mut options = ClusterOptions { shards: 1, ..ClusterOptions::default() };
    let first = Cluster::start(options.clone(), first_log, first_state).await.unwrap();
    let address = first.peer_address().to_string();
    options.peers.seeds = vec![address.clone()];

    // It joins, and dies before it links.
    let requests = Arc::new(PeerRequests::new(&options.peers));
    let links = PeerLinks::listen(options.peers.link.clone(), requests as _).await.unwrap();
    let node = find_place(&options, &links, &log).await.unwrap().identity.node;
    let operator = Operator::new(address, LinkClientOptions::default());
    ask_until("it is removed", LIMIT, async || operator.remove(node).await.is_ok()).await;

    let started = tokio::time::timeout(LIMIT, run(options, log, state)).await.expect("it does not wait");
    let error = started.err().expect("it does not start").to_string();
    assert!(error.contains("removed from the cluster while it joined"), "{error}");
}
