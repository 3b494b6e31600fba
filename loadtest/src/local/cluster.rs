//! Several nodes on this machine that are one cluster, each at an address of its own. Dropping it kills them and
//! removes what they wrote.

use std::collections::BTreeSet;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::{Context, bail, ensure};
use serde_json::Value;
use tempfile::TempDir;

use super::cluster_status::ClusterStatus;
use super::operator_command::LocalCommand;
use super::{LOAD_SETTINGS, Launch, LocalAddress, LocalNode, SECRET, free_addresses};
use crate::client::{NodeUrls, http_builder};
use crate::meters::{LinkBytes, store_bytes};
use crate::process::cpu_time;

/// How long the nodes may take to be well, also after a death.
const WELL_WITHIN: Duration = Duration::from_secs(120);
/// How long a node may take to stop in good order.
const STOPPED_WITHIN: Duration = Duration::from_secs(60);
/// How long one question may take.
const ASK_WITHIN: Duration = Duration::from_secs(3);
const LOOK_EVERY: Duration = Duration::from_millis(50);
/// Nodes are quiet when they use less than this share of a core together, for a second.
const QUIET_CORES: f64 = 0.1;
const QUIET_WITHIN: Duration = Duration::from_secs(30);

/// What becomes of the nodes' data and logs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum KeepFiles {
    /// They are removed with the cluster.
    No,
    /// They stay, and it is said where.
    Yes,
}

/// Nodes on this machine.
#[derive(Debug)]
pub struct LocalCluster {
    madang: PathBuf,
    nodes: Vec<LocalNode>,
    addresses: Vec<LocalAddress>,
    /// Where the nodes reach each other.
    peers: Vec<String>,
    /// Those of all nodes.
    settings: Vec<(String, String)>,
    http: reqwest::Client,
    /// Last, so that it goes after the nodes.
    home: TempDir,
}

impl LocalCluster {
    /// Addresses and folders for so many nodes, all with these settings. None of them is started.
    pub fn prepare_with(
        madang: &Path,
        nodes: usize,
        files: KeepFiles,
        settings: &[(&str, &str)],
    ) -> anyhow::Result<Self> {
        Self::prepare_at(madang, free_addresses(nodes)?, files, settings)
    }

    /// The same with one node at each of these addresses.
    pub(crate) fn prepare_at(
        madang: &Path,
        addresses: Vec<LocalAddress>,
        files: KeepFiles,
        settings: &[(&str, &str)],
    ) -> anyhow::Result<Self> {
        let home = tempfile::Builder::new().prefix("madang-cluster-").tempdir()?;
        let node = |(number, address): (usize, &LocalAddress)| {
            let files = home.path().join(format!("node-{number}"));
            let launch = Launch::new(madang, &files.join("data"), &files).at(address);
            LocalNode::new(launch.with(settings.iter().copied()).with([("MADANG_PEER__SECRET", SECRET)]))
        };
        let nodes = (1..).zip(&addresses).map(node).collect();
        let http = http_builder()?.timeout(ASK_WITHIN).build()?;
        let peers = addresses.iter().map(|address| address.peer.to_string()).collect();
        let settings = owned(settings);
        let mut cluster = Self { madang: madang.to_owned(), nodes, addresses, peers, settings, http, home };
        if files == KeepFiles::Yes {
            cluster.keep_files();
        }
        Ok(cluster)
    }

    /// From now on the nodes' data and logs stay when the cluster goes.
    pub fn keep_files(&mut self) {
        self.home.disable_cleanup(true);
        eprintln!("the nodes' data and logs stay in {}", self.home.path().display());
    }

    /// From their next start on all nodes have these settings in place of those that they were prepared with.
    pub(crate) fn replace_settings(&mut self, settings: &[(&str, &str)]) {
        for node in &mut self.nodes {
            for (variable, _) in &self.settings {
                node.relaunch(|launch| launch.without(variable));
            }
            node.relaunch(|launch| launch.with(settings.iter().copied()));
        }
        self.settings = owned(settings);
    }

    /// From their next start on all nodes speak TLS with clients, each with a certificate of its own, which the
    /// clients of this process trust.
    pub fn secure(&mut self) -> anyhow::Result<()> {
        self.nodes.iter_mut().try_for_each(LocalNode::secure)?;
        // It must trust them too.
        self.http = http_builder()?.timeout(ASK_WITHIN).build()?;
        Ok(())
    }

    /// So many nodes that are one cluster, and well.
    pub async fn form(madang: &Path, nodes: usize, files: KeepFiles) -> anyhow::Result<Self> {
        let mut cluster = Self::prepare_with(madang, nodes, files, &LOAD_SETTINGS)?;
        cluster.start_all().await?;
        Ok(cluster)
    }

    /// Starts all nodes as one cluster, and waits until it is well.
    pub async fn start_all(&mut self) -> anyhow::Result<()> {
        self.start_first(self.nodes.len()).await
    }

    /// Starts the first so many nodes as one cluster, and waits until it is well.
    pub async fn start_first(&mut self, nodes: usize) -> anyhow::Result<()> {
        let seeds = if nodes > 1 { self.peers().into_iter().take(nodes).collect() } else { Vec::new() };
        for index in 0..nodes {
            self.start(index, &seeds)?;
        }
        self.wait_well(nodes).await
    }

    /// The clients' list of the first so many nodes.
    pub fn nodes(&self, first: usize) -> anyhow::Result<NodeUrls> {
        let urls: Vec<String> = self.nodes.iter().take(first).map(LocalNode::url).collect();
        Ok(urls.join(",").parse()?)
    }

    /// How many nodes there are, running or not.
    pub fn len(&self) -> usize {
        self.nodes.len()
    }

    /// Whether there are no nodes.
    pub fn is_empty(&self) -> bool {
        self.nodes.is_empty()
    }

    /// Where the nodes reach each other.
    pub fn peers(&self) -> Vec<String> {
        self.peers.clone()
    }

    /// From its next start on a node has these settings too.
    pub(crate) fn set(&mut self, index: usize, settings: &[(&str, &str)]) -> anyhow::Result<()> {
        self.node(index)?.relaunch(|launch| launch.with(settings.iter().copied()));
        Ok(())
    }

    /// From its next start on a node keeps its data in this folder, which stays when the cluster goes.
    pub(crate) fn use_folder(&mut self, index: usize, folder: &Path) -> anyhow::Result<()> {
        self.node(index)?.relaunch(|mut launch| {
            folder.clone_into(&mut launch.data_dir);
            launch
        });
        Ok(())
    }

    /// From its next start on the others reach a node at this address, such as that of a relay.
    pub(crate) fn advertise(&mut self, index: usize, peer: &str) -> anyhow::Result<()> {
        peer.clone_into(self.peers.get_mut(index).context("no such node")?);
        self.set(index, &[("MADANG_PEER__ADVERTISE", peer)])
    }

    /// Starts a gateway with the settings of the nodes, and waits until it is ready. It must be dropped before the cluster.
    pub(crate) async fn start_gateway(&self) -> anyhow::Result<LocalNode> {
        let address = free_addresses(1)?.pop().context("no address for a gateway")?;
        let files = self.home.path().join(format!("gateway-{}", address.http.ip()));
        let launch = Launch::new(&self.madang, &files.join("data"), &files).at(&address).seeds(&self.peers);
        let launch = launch.with(self.settings.iter().map(|(name, value)| (name.as_str(), value.as_str())));
        let mut gateway = LocalNode::new(
            launch.with([("MADANG_PEER__SECRET", SECRET), ("MADANG_GATEWAY__ENABLED", "true")]),
        );
        gateway.start()?;
        gateway.wait_ready(WELL_WITHIN).await?;
        Ok(gateway)
    }

    /// Stops and starts one node after the other, so that they hold nothing in memory of what has happened so far.
    pub(crate) async fn restart_all(&mut self) -> anyhow::Result<()> {
        let nodes = self.len();
        let seeds = if nodes > 1 { self.peers() } else { Vec::new() };
        for index in 0..nodes {
            self.stop(index).await?;
            self.start(index, &seeds)?;
            self.wait_well(nodes).await?;
        }
        Ok(())
    }

    /// The process id of a node, while it runs.
    pub(crate) fn pid(&self, index: usize) -> Option<u32> {
        self.nodes.get(index)?.pid()
    }

    /// The process ids of all that run.
    pub fn pids(&self) -> Vec<u32> {
        self.nodes.iter().filter_map(LocalNode::pid).collect()
    }

    /// The CPU time that each node that runs has used.
    pub fn cpu_times(&self) -> anyhow::Result<Vec<Duration>> {
        let times: Option<Vec<Duration>> = self.pids().into_iter().map(cpu_time).collect();
        times.context("no CPU times of processes on this machine")
    }

    /// The CPU time that all nodes that run have used together.
    pub fn cpu_total(&self) -> anyhow::Result<Duration> {
        Ok(self.cpu_times()?.into_iter().sum())
    }

    /// Waits until the nodes have finished their background work. Warns if they do not, and returns all the same.
    pub async fn wait_quiet(&self) -> anyhow::Result<()> {
        let deadline = Instant::now() + QUIET_WITHIN;
        while self.watch_cores(Duration::from_secs(1)).await?.into_iter().sum::<f64>() >= QUIET_CORES {
            if Instant::now() >= deadline {
                eprintln!("the nodes are still busy after {QUIET_WITHIN:?}, so CPU times may be too high");
                break;
            }
        }
        Ok(())
    }

    /// Waits for so long, and returns the cores that each node used meanwhile.
    pub async fn watch_cores(&self, duration: Duration) -> anyhow::Result<Vec<f64>> {
        let (before, begun) = (self.cpu_times()?, Instant::now());
        tokio::time::sleep(duration).await;
        let (after, seconds) = (self.cpu_times()?, begun.elapsed().as_secs_f64());
        let used = after.into_iter().zip(before).map(|(after, before)| after.saturating_sub(before));
        Ok(used.map(|used| used.as_secs_f64() / seconds).collect())
    }

    /// Starts a node, for the first time or again, and does not wait.
    pub fn start(&mut self, index: usize, seeds: &[String]) -> anyhow::Result<()> {
        let node = self.node(index)?;
        node.relaunch(|launch| launch.seeds(seeds));
        node.start()
    }

    /// Starts nodes that ask the first to be taken into its cluster, and does not wait.
    pub fn join(&mut self, nodes: Range<usize>) -> anyhow::Result<()> {
        let seeds: Vec<String> = self.peers().into_iter().take(1).collect();
        nodes.into_iter().try_for_each(|node| self.start(node, &seeds))
    }

    /// `kill -9`. Answers the moment before.
    pub fn kill(&mut self, index: usize) -> anyhow::Result<Instant> {
        self.node(index)?.kill()
    }

    /// `kill -9`, and starts it again as before. Does not wait.
    pub fn kill_and_start(&mut self, index: usize) -> anyhow::Result<()> {
        self.kill(index)?;
        self.node(index)?.start()
    }

    /// Waits until a node that was started is ready for clients.
    pub async fn wait_ready(&mut self, index: usize) -> anyhow::Result<()> {
        self.node(index)?.wait_ready(WELL_WITHIN).await
    }

    /// SIGTERM, and waits for the end. Answers the moment before.
    pub async fn stop(&mut self, index: usize) -> anyhow::Result<Instant> {
        let at = Instant::now();
        self.node(index)?.ask_to_stop()?;
        self.ended(index).await?;
        Ok(at)
    }

    /// SIGTERM for all at once, and waits for their ends.
    pub async fn stop_all(&mut self) -> anyhow::Result<()> {
        self.nodes.iter().try_for_each(LocalNode::ask_to_stop)?;
        for index in 0..self.nodes.len() {
            self.ended(index).await?;
        }
        Ok(())
    }

    /// Waits until a node that was asked to has ended in good order.
    pub async fn ended(&mut self, index: usize) -> anyhow::Result<()> {
        let node = self.node(index)?;
        let status = node.wait_ended(STOPPED_WITHIN).await?;
        ensure!(status.success(), "the node at {} was asked to stop and ended with {status}", node.url());
        Ok(())
    }

    /// `madang leave`: the cluster takes everything from a node and forgets it. Begins, and does not wait.
    pub fn ask_to_leave(&self, index: usize) -> anyhow::Result<()> {
        let said = self.command(index, &["leave", "--no-wait", "--yes"])?.command().output()?;
        if !said.status.success() {
            bail!("madang leave: {}", String::from_utf8_lossy(&said.stderr));
        }
        Ok(())
    }

    /// `madang` with these words, as an operator asks that node.
    pub(crate) fn command(&self, index: usize, words: &[&str]) -> anyhow::Result<LocalCommand> {
        let address = self.addresses.get(index).with_context(|| format!("there is no node {}", index + 1))?;
        let mut words: Vec<String> = words.iter().copied().map(str::to_owned).collect();
        words.extend(["--node".to_owned(), address.peer.to_string()]);
        Ok(LocalCommand { madang: self.madang.canonicalize()?, words, folder: self.home.path().to_owned() })
    }

    /// How the cluster stands, as that node sees it.
    async fn status(&self, index: usize) -> anyhow::Result<ClusterStatus> {
        let node = self.nodes.get(index).context("no such node")?;
        let asked = self.http.get(format!("{}/v1/cluster", node.url())).bearer_auth(SECRET).send().await?;
        Ok(asked.error_for_status()?.json().await?)
    }

    /// Waits until all that run are ready for clients and say that the cluster is well with so many nodes.
    pub async fn wait_well(&mut self, nodes: usize) -> anyhow::Result<()> {
        let deadline = Instant::now() + WELL_WITHIN;
        while let Some(lack) = self.lack(nodes).await? {
            if Instant::now() >= deadline {
                bail!("the cluster is not well within {WELL_WITHIN:?}: {lack}");
            }
            tokio::time::sleep(LOOK_EVERY).await;
        }
        Ok(())
    }

    /// What keeps the nodes that run from being well; an error if one of them has ended.
    pub async fn lack(&mut self, nodes: usize) -> anyhow::Result<Option<String>> {
        for index in 0..self.nodes.len() {
            let node = self.node(index)?;
            if node.pid().is_none() {
                continue;
            }
            node.check_runs()?;
            if !self.is_ready(index).await? {
                return Ok(Some(format!("node {} is not ready", index + 1)));
            }
            if let Some(lack) = self.lack_seen_by(index, nodes).await {
                return Ok(Some(lack));
            }
        }
        Ok(None)
    }

    /// Whether a node says that it is ready for clients.
    pub async fn is_ready(&self, index: usize) -> anyhow::Result<bool> {
        let node = self.nodes.get(index).context("no such node")?;
        let answer = self.http.get(format!("{}/readyz", node.url())).send().await;
        Ok(answer.is_ok_and(|answer| answer.status().is_success()))
    }

    /// Changes values that the whole cluster agrees on, as `madang tune` does.
    pub async fn tune(&self, tunables: &Value) -> anyhow::Result<()> {
        let url = format!("{}/v1/cluster/tunables", self.nodes.first().context("no node")?.url());
        let asked = self.http.patch(url).bearer_auth(SECRET).json(tunables).send().await?;
        asked.error_for_status().with_context(|| format!("the nodes do not take {tunables}"))?;
        Ok(())
    }

    /// The folder that is removed with the cluster.
    pub(crate) fn folder(&self) -> &Path {
        self.home.path()
    }

    /// Where a node keeps its data.
    pub fn data_folder(&self, index: usize) -> anyhow::Result<PathBuf> {
        Ok(self.nodes.get(index).context("no such node")?.launch().data_dir().to_owned())
    }

    /// What keeps the cluster from being well with so many nodes, as that node sees it.
    pub async fn lack_seen_by(&self, index: usize, nodes: usize) -> Option<String> {
        match self.status(index).await {
            Ok(status) => status.lack(nodes),
            Err(error) => Some(error.to_string()),
        }
    }

    /// Whether the cluster still has to split or hand over shards by itself, so that each node leads one. Also true while
    /// the first node does not answer.
    pub async fn awaits_shards(&self) -> bool {
        !self.status(0).await.is_ok_and(|status| !status.awaits_shards())
    }

    /// The shards that a node leads, and how many there are.
    pub async fn led_by(&self, index: usize) -> anyhow::Result<(BTreeSet<u16>, u16)> {
        let status = self.status(index).await?;
        let peer = self.peers.get(index).context("no such node")?;
        let node = status.node_at(peer).context("a node that does not know itself")?;
        Ok((status.led_by(node), status.shards()))
    }

    /// What each node that runs has sent to others since it started; by index.
    pub async fn link_bytes(&self) -> Vec<Option<LinkBytes>> {
        let mut all = Vec::new();
        for node in &self.nodes {
            all.push(match node.pid() {
                Some(_) => LinkBytes::of(&node.url()).await,
                None => None,
            });
        }
        all
    }

    /// What the stores of each node that runs keep in memory; `None` when one does not say.
    pub async fn store_bytes(&self) -> Option<Vec<u64>> {
        let mut all = Vec::new();
        for node in self.nodes.iter().filter(|node| node.pid().is_some()) {
            all.push(store_bytes(&node.url()).await?);
        }
        Some(all)
    }

    fn node(&mut self, index: usize) -> anyhow::Result<&mut LocalNode> {
        self.nodes.get_mut(index).with_context(|| format!("there is no node {}", index + 1))
    }
}

fn owned(settings: &[(&str, &str)]) -> Vec<(String, String)> {
    settings.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect()
}
