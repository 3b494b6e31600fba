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

/// What a node has of META when it starts.
#[derive(PartialEq)]
enum MetaCopy {
    None,
    /// It has replayed only the start of META's log.
    FromBeforeItJoined,
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_is_removed_before_it_has_metas_state_says_so_and_ends() {
    ends_when_removed(MetaCopy::None).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_is_removed_before_its_copy_of_meta_names_it_says_so_and_ends() {
    ends_when_removed(MetaCopy::FromBeforeItJoined).await;
}

async fn ends_when_removed(copy: MetaCopy) {
    let folders = [tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap()];
    let [(first_log, first_state), (log, state)] = folders.each_ref().map(stores);
    let mut options = ClusterOptions { shards: 1, ..ClusterOptions::default() };
    let first = Cluster::start(options.clone(), first_log, first_state).await.unwrap();
    let address = first.peer_address().to_string();
    options.peers.seeds = vec![address.clone()];

    // It joins, and dies before it links.
    let before = first.parts.router.meta.now();
    let requests = Arc::new(PeerRequests::new(&options.peers));
    let links = PeerLinks::listen(options.peers.link.clone(), requests as _).await.unwrap();
    let node = find_place(&options, &links, &log).await.unwrap().identity.node;
    if copy == MetaCopy::FromBeforeItJoined {
        meta_follower::remember(&log, &before).await.unwrap();
    }
    let operator = Operator::new(address, LinkClientOptions::default());
    ask_until("it is removed", LIMIT, async || operator.remove(node).await.is_ok()).await;

    let started = tokio::time::timeout(LIMIT, run(options, log, state)).await.expect("it does not wait");
    let error = started.err().expect("it does not start").to_string();
    assert!(error.contains("removed from the cluster while it joined"), "{error}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_starts_with_data_never_says_that_it_has_none() {
    let folder = tempfile::tempdir().unwrap();
    let mut options = ClusterOptions { shards: 1, ..ClusterOptions::default() };
    let listen = async || {
        let peers = ClusterOptions::default().peers;
        PeerLinks::listen(peers.link.clone(), Arc::new(PeerRequests::new(&peers))).await.unwrap()
    };
    let (log, state) = stores(&folder);
    let first = Cluster::start(options.clone(), log, state).await.unwrap();
    let (address, asking) = (first.peer_address(), listen().await);

    // The start is long, since a node of the cluster takes connections and answers nothing.
    let silent = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let mut node = describe(&options, &asking, 1, &options.peers.http);
    node.peer = silent.local_addr().unwrap().to_string();
    let cluster_id = first.parts.router.identity.cluster_id;
    ask_until("it joins", LIMIT, async || {
        join(&asking, &address.to_string(), cluster_id, node.clone()).await.is_ok()
    })
    .await;
    let log = first.parts.router.groups.log().clone();
    ask_until("that is stored", LIMIT, async || {
        recall(&log).unwrap().is_some_and(|row| row.nodes.len() == 2)
    })
    .await;
    drop(log);
    first.shutdown().await.unwrap();
    drop(first);

    options.peers.link.listen = address;
    let (log, state) = stores(&folder);
    let (starting, address) = (tokio::spawn(Cluster::start(options, log, state)), address.to_string());
    let mut while_starting = 0;
    ask_until("it is a member", LIMIT, async || {
        let probe = probe_one(&asking, &address).await;
        assert!(!matches!(probe, Probe::Fresh { .. }), "a wiped node would form a second cluster");
        while_starting +=
            usize::from(matches!(&probe, Probe::Unreachable { why } if why.contains("starting")));
        matches!(probe, Probe::Member { .. })
    })
    .await;
    assert!(while_starting > 0);
    starting.await.unwrap().unwrap().shutdown().await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_waits_for_metas_state_says_so_and_shows_no_empty_cluster() {
    says_that_it_joins(MetaCopy::None).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_whose_copy_of_meta_does_not_name_it_shows_no_cluster_without_itself() {
    says_that_it_joins(MetaCopy::FromBeforeItJoined).await;
}

async fn says_that_it_joins(copy: MetaCopy) {
    let folder = tempfile::tempdir().unwrap();
    let (log, state) = stores(&folder);
    // It has joined, and no other node runs.
    Identity { node: 2, cluster_id: [1; 16], incarnation: 1, shards: 1 }.save(&log).await.unwrap();
    let mut options = ClusterOptions { shards: 1, ..ClusterOptions::default() };
    if copy == MetaCopy::FromBeforeItJoined {
        let other = tempfile::tempdir().unwrap();
        let (first_log, first_state) = stores(&other);
        let first = Cluster::start(options.clone(), first_log, first_state).await.unwrap();
        let before = MetaRow { cluster_id: [1; 16], ..MetaRow::clone(&first.parts.router.meta.now()) };
        meta_follower::remember(&log, &before).await.unwrap();
        first.shutdown().await.unwrap();
    }
    let free = std::net::TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    options.peers.link.listen = free;
    let operator = Operator::new(free.to_string(), LinkClientOptions::default());
    let says_so = ask_until("it says that it joins", LIMIT, async || {
        operator.overview().await.expect_err("no overview").to_string().contains("it joins")
    });
    tokio::select! {
        started = run(options, log, state) => panic!("it has not waited: {:?}", started.err()),
        () = says_so => {}
    }
}
