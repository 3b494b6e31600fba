//! A node for one test, with its own folder, a free port and cheap password hashes.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use madang_actors::runtime::options::OnOff;
use madang_cluster::Cluster;
use madang_model::StorageError;
use madang_node::config::{Config, LiveConfig, SignUpRule};
use madang_node::http::ClusterReport;
use madang_node::serve::{DiskWatch, NodeError, Overrides, RunningNode};
use madang_node::telemetry::Ready;
use madang_supervision::TaskSupervisor;
use madang_test_support::ask_until;
use serde_json::Value;
use tempfile::TempDir;
use tokio::net::TcpSocket;

use crate::client::Client;

/// The time limit of every wait, long enough for a busy machine.
pub(crate) const LIMIT: Duration = Duration::from_secs(30);
/// The time limit of a start: several nodes may have to find each other.
const STARTED_WITHIN: Duration = Duration::from_secs(120);
/// The password of all users.
pub(crate) const PASSWORD: &str = "correct horse";

/// A running node and its folder.
pub(crate) struct TestNode {
    folder: Arc<TempDir>,
    pub(crate) node: RunningNode,
    pub(crate) host: String,
}

struct AsConfigured;

impl Overrides for AsConfigured {
    fn guard_of_listed_names(&self) -> OnOff {
        OnOff::Off
    }
}

impl TestNode {
    pub(crate) fn cluster_id(&self) -> String {
        self.node.identity().0
    }

    /// What `/metrics` shows to an operator.
    pub(crate) fn metrics_text(&self) -> String {
        self.node.metrics().encode_as_prometheus_text().unwrap()
    }

    /// What `/v1/cluster` shows to an operator.
    pub(crate) async fn report(&self) -> Value {
        let cluster = self.node.cluster();
        serde_json::json!(ClusterReport::new(cluster.overview().await, Some(cluster.format().await)))
    }

    pub(crate) async fn start() -> Self {
        Self::start_with(|_| {}).await
    }

    pub(crate) async fn start_with(change: impl FnOnce(&mut Config)) -> Self {
        Self::start_in(Arc::new(TempDir::new().unwrap()), change).await
    }

    /// A gateway of this node's cluster.
    pub(crate) async fn gateway(&self, change: impl FnOnce(&mut Config)) -> Self {
        Self::start_with(|config| {
            config.gateway.enabled = true;
            config.peer.seeds = vec![self.peer()];
            change(config);
        })
        .await
    }

    /// Three nodes that found each other and can lose one.
    pub(crate) async fn start_three(change: impl Fn(&mut Config)) -> Vec<Self> {
        let nodes = Self::start_at_once(3, change).await;
        for node in &nodes {
            ask_until("the shards to be on all nodes, and led where they stay", LIMIT, async || {
                let cluster = node.report().await;
                // Leaders move after the replicas, when the cluster is healthy already.
                let mut shards = cluster["groups"].as_array().unwrap().iter().skip(1);
                let are_led = shards.all(|shard| shard["leader"] == shard["placed"][0]);
                // A node that does not know the others yet is healthy by itself.
                cluster["healthy"] == true && cluster["nodes"].as_array().unwrap().len() == 3 && are_led
            })
            .await;
        }
        nodes
    }

    /// So many nodes of one cluster. Their shards may not have moved yet.
    pub(crate) async fn start_at_once(count: usize, change: impl Fn(&mut Config)) -> Vec<Self> {
        Self::start_overridden(count, change, &AsConfigured).await
    }

    /// The same with changes that no setting makes.
    pub(crate) async fn start_overridden(
        count: usize,
        change: impl Fn(&mut Config),
        overrides: &dyn Overrides,
    ) -> Vec<Self> {
        let mut held: Vec<_> = (0..count).map(|_| hold_port()).collect();
        let peers: Vec<_> = held.iter().map(|socket| socket.local_addr().unwrap()).collect();
        if !cfg!(target_os = "linux") {
            held.clear();
        }
        let (peers, change) = (&peers, &change);
        join_all(peers.iter().map(|peer| {
            let change = move |config: &mut Config| {
                change(config);
                config.peer.listen = *peer;
                config.peer.seeds = peers.iter().map(ToString::to_string).collect();
            };
            Self::start_one(Arc::new(TempDir::new().unwrap()), change, overrides)
        }))
        .await
    }

    pub(crate) async fn start_in(folder: Arc<TempDir>, change: impl FnOnce(&mut Config)) -> Self {
        Self::start_one(folder, change, &AsConfigured).await
    }

    pub(crate) async fn start_one(
        folder: Arc<TempDir>,
        change: impl FnOnce(&mut Config),
        overrides: &dyn Overrides,
    ) -> Self {
        if let Ok(filter) = tracing_subscriber::EnvFilter::try_from_default_env() {
            // Only the first node of the process succeeds, and then all of them log.
            tracing_subscriber::fmt().with_env_filter(filter).with_test_writer().try_init().ok();
        }
        let mut config = Config::default();
        config.node.data_dir = folder.path().join("data");
        config.node.shutdown_grace_ms = 2_000;
        config.http.listen = ([127, 0, 0, 1], 0).into();
        config.http.workers = 2;
        config.peer.listen = ([127, 0, 0, 1], 0).into();
        config.auth.argon2_memory_kib = 64;
        config.auth.argon2_iterations = 1;
        // The users of all tests sign up by themselves. `first_run.rs` in `node/tests/cli` tests the default.
        config.auth.sign_up = SignUpRule::Open;
        // Several are the harder case. A test that needs them sets their number itself.
        if std::env::var_os("TEST_DEFAULT_SHARDS").is_none() {
            config.raft.shards = 2;
        }
        // Tests search again and again until something is found.
        config.limits.searches_per_minute = 0;
        change(&mut config);
        Self::run(folder, start(LiveConfig::fixed(config), overrides).await).await
    }

    /// Like [`start_with`](Self::start_with), with settings that the test can reload.
    pub(crate) async fn start_live(live: impl FnOnce(&Path) -> LiveConfig) -> Self {
        let folder = Arc::new(TempDir::new().unwrap());
        let live = live(&folder.path().join("data"));
        Self::run(folder, start(live, &AsConfigured).await).await
    }

    async fn run(folder: Arc<TempDir>, node: RunningNode) -> Self {
        let host = node.addresses()[0].to_string();
        let mut ready = node.readiness().subscribe();
        tokio::time::timeout(STARTED_WITHIN, ready.wait_for(|ready| *ready == Ready::Ready))
            .await
            .unwrap()
            .unwrap();
        Self { folder, node, host }
    }

    /// Stops in order and returns the folder.
    pub(crate) async fn stop(self) -> Arc<TempDir> {
        self.node.stop(Duration::from_secs(2)).await.unwrap();
        self.folder
    }

    /// Also waits until the stores are closed, for a test that copies or changes their files. Until then they may compact.
    pub(crate) async fn stop_and_close(self) -> Arc<TempDir> {
        let folder = self.stop().await;
        let path = folder.path().canonicalize().unwrap();
        ask_until("the stores to be closed", LIMIT, async || {
            let descriptors = std::fs::read_dir("/proc/self/fd").unwrap().flatten();
            let mut files = descriptors.flat_map(|descriptor| descriptor.path().read_link());
            !files.any(|file| file.starts_with(&path) && file.ends_with("LOCK"))
        })
        .await;
        folder
    }

    pub(crate) fn cluster(&self) -> &Cluster {
        self.node.cluster()
    }

    pub(crate) fn supervisor(&self) -> &TaskSupervisor {
        self.node.supervisor()
    }

    pub(crate) fn folder(&self) -> &TempDir {
        &self.folder
    }

    /// Where other nodes and operators reach it.
    pub(crate) fn peer(&self) -> String {
        self.node.peer_address().to_string()
    }

    pub(crate) fn url(&self, path: &str) -> String {
        format!("http://{}{path}", self.host)
    }

    /// A new user, connected.
    pub(crate) async fn newcomer(&self, user: &str) -> Client {
        let mut client = Client::open(self).await;
        let login = client.ask("sign_up", serde_json::json!({ "user": user, "password": PASSWORD })).await;
        client.connect(login["token"].as_str().unwrap()).await;
        client
    }

    /// An existing user, connected on another device.
    pub(crate) async fn again(&self, user: &str) -> Client {
        let mut client = Client::open(self).await;
        let login = client.ask("login", serde_json::json!({ "user": user, "password": PASSWORD })).await;
        client.connect(login["token"].as_str().unwrap()).await;
        client
    }
}

/// Leaves it to the admins who may sign up.
pub(crate) fn sign_up_unset(config: &mut Config) {
    config.auth.sign_up = Config::default().auth.sign_up;
}

/// A port that the system gives to nobody else. On Linux a node can listen there while it is held.
pub(crate) fn hold_port() -> TcpSocket {
    let socket = TcpSocket::new_v4().unwrap();
    socket.set_reuseaddr(true).unwrap();
    socket.bind(([127, 0, 0, 1], 0).into()).unwrap();
    socket
}

/// Starts a node. Threads of a node that was stopped in this process may hold its folder a little longer, so it
/// tries again.
async fn start(live: LiveConfig, overrides: &dyn Overrides) -> RunningNode {
    let started = async {
        loop {
            match RunningNode::start_with(live.clone(), &DiskWatch::default(), overrides).await {
                Err(NodeError::Storage(StorageError::Locked { .. })) => {
                    tokio::time::sleep(Duration::from_millis(10)).await;
                }
                Ok(node) => return node,
                Err(error) => panic!("{error}"),
            }
        }
    };
    tokio::time::timeout(STARTED_WITHIN, started).await.expect("the folder to be free")
}
