//! Nodes in one process, and helpers for tests with them.

use std::path::Path;
use std::time::Duration;

use madang_cluster::{Cluster, ClusterOptions, Freshness, Leader, LogPage, Operator};
use madang_link::LinkClientOptions;
use madang_model::id::{Cid, RoomId, ShardId, UserId};
use madang_model::row::{EventBody, RoomKind};
use madang_model::{GroupId, StorageError};
use madang_rules::command::{Op, Outcome, RoomOp, StandsIn};
use madang_storage::{LogBounds, LogOptions, LogStore, StateOptions, StateStore};
use madang_test_support::{ask_until, wait_for};
use tempfile::TempDir;

pub(crate) const ROOM: RoomId = RoomId([5; 16]);
pub(crate) const SHARDS: u16 = 4;
pub(crate) const LIMIT: Duration = Duration::from_secs(60);

pub(crate) struct TestNode {
    pub(crate) cluster: Cluster,
    log: LogStore,
    dir: TempDir,
}

impl TestNode {
    pub(crate) async fn start(seeds: &[&TestNode]) -> Self {
        Self::start_as(seeds, ClusterOptions::default()).await
    }

    pub(crate) async fn start_as(seeds: &[&TestNode], options: ClusterOptions) -> Self {
        Self::start_at(tempfile::tempdir().unwrap(), seeds, options).await
    }

    /// Starts a node on a folder that may hold the data of a previous one.
    pub(crate) async fn start_at(dir: TempDir, seeds: &[&TestNode], options: ClusterOptions) -> Self {
        let log = unlocked(|| LogStore::open(&dir.path().join("log"), &LogOptions::default())).await;
        let state = unlocked(|| StateStore::open(&dir.path().join("state"), &StateOptions::default())).await;
        let mut options = ClusterOptions { shards: SHARDS, quiet_from_shards: 0, ..options };
        options.peers.seeds = seeds.iter().map(|node| node.cluster.peer_address().to_string()).collect();
        let cluster = Cluster::start(options, log.clone(), state).await.unwrap();
        Self { cluster, log, dir }
    }

    /// Its folder.
    pub(crate) fn path(&self) -> &Path {
        self.dir.path()
    }

    /// Which entries its log of a shard holds.
    pub(crate) fn log_of(&self, shard: ShardId) -> LogBounds {
        self.log.bounds(GroupId(shard.0 + 1)).unwrap()
    }

    /// Waits until its log of a shard begins after `index`. A checkpoint only asks for the purge, and a leader puts it off
    /// while it tries to send those entries to a replica, also to one that is down.
    pub(crate) async fn purge_through(&self, shard: ShardId, index: u64) {
        ask_until("the log is purged", LIMIT, async || {
            self.log_of(shard).first > index || {
                self.cluster.checkpoint().await.unwrap();
                false
            }
        })
        .await;
    }

    /// Stops the node. Answers its folder.
    pub(crate) async fn stop(self) -> TempDir {
        let Self { cluster, dir, .. } = self;
        cluster.shutdown().await.unwrap();
        dir
    }
}

/// Opens a store as soon as the tasks of the previous cluster have released it.
pub(crate) async fn unlocked<T>(open: impl Fn() -> Result<T, StorageError>) -> T {
    let tries = async {
        loop {
            match open() {
                Err(StorageError::Locked { .. }) => tokio::time::sleep(Duration::from_millis(10)).await,
                other => return other.unwrap(),
            }
        }
    };
    tokio::time::timeout(LIMIT, tries).await.expect("nobody lets go of the store")
}

/// An operator's client for a node.
pub(crate) fn operator(node: &TestNode) -> Operator {
    Operator::new(node.cluster.peer_address().to_string(), LinkClientOptions::default())
}

/// Three nodes that hold every shard.
pub(crate) async fn three() -> [TestNode; 3] {
    three_as(&ClusterOptions::default()).await
}

/// Like `three`, with these options.
pub(crate) async fn three_as(options: &ClusterOptions) -> [TestNode; 3] {
    let first = TestNode::start_as(&[], options.clone()).await;
    let second = TestNode::start_as(&[&first], options.clone()).await;
    let third = TestNode::start_as(&[&first, &second], options.clone()).await;
    let nodes = [first, second, third];
    whole(&nodes).await;
    nodes
}

/// Waits until every node holds every shard and knows its leader.
pub(crate) async fn whole(nodes: &[TestNode]) {
    ask_until("the ring is whole", LIMIT, async || {
        for node in nodes {
            for shard in node.cluster.slots().all() {
                if *node.cluster.leader(shard).unwrap().borrow() == Leader::Unknown
                    || !node.cluster.holds(shard)
                {
                    return false;
                }
            }
        }
        let ailments = nodes[0].cluster.overview().await.ailments();
        ailments.is_empty()
    })
    .await;
}

pub(crate) fn user(name: &str) -> UserId {
    UserId::parse(name).unwrap()
}

pub(crate) fn send(cid: &str) -> RoomOp {
    RoomOp::Send {
        cid: Cid::parse(cid).unwrap(),
        text: format!("text of {cid}"),
        after: None,
        extra: None,
        stands_in: StandsIn::Room,
    }
}

pub(crate) fn room() -> RoomOp {
    let (title, topic, sort_title) = ("yard".into(), String::new(), String::new());
    RoomOp::Create { kind: RoomKind::Open, title, topic, members: vec![], sort_title }
}

pub(crate) async fn room_op(node: &TestNode, op: RoomOp) -> Outcome {
    let shard = node.cluster.slots().of_room(&ROOM);
    let op = Op::Room { room: ROOM, user: user("minji"), op };
    node.cluster.propose(shard, op).await.unwrap()
}

pub(crate) async fn cids(node: &TestNode) -> Vec<String> {
    let reader = node.cluster.reader_of_room(&ROOM).await.unwrap();
    assert_eq!(reader.freshness(), Freshness::Current);
    let (mut found, mut after) = (Vec::new(), 0);
    loop {
        let page = reader.events(&ROOM, LogPage::After(after), 1_000, usize::MAX).await.unwrap();
        found.extend(page.events.iter().filter_map(|event| match &event.row.body {
            EventBody::Message { cid, .. } => Some(cid.as_str().to_owned()),
            _ => None,
        }));
        match page.events.last() {
            Some(last) if page.more => after = last.seq,
            _ => return found,
        }
    }
}

/// Nobody leads while a shard is handed over, so it waits.
pub(crate) async fn leader_of(nodes: &[TestNode], shard: ShardId) -> usize {
    let leader = || std::future::ready(nodes.iter().position(|node| node.cluster.leads(shard)));
    wait_for("somebody leads", LIMIT, leader).await
}
