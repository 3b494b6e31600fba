//! The process around a node: threads, signals, banner, ready file and exit.

use std::fs::Permissions;
use std::io::Write;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, anyhow, bail, ensure};
use madang_cluster::ClusterError;
use madang_link::LinkError;
use madang_storage::{is_failed_sync, start_compaction_thread};
use madang_system::{EventLoop, WorkClass};
use tokio::runtime::{Builder, LocalOptions};
use tokio::signal::unix::{Signal, SignalKind, signal};

use super::banner::Banner;
use super::departure::Departure;
use super::disk_watch::DiskWatch;
use super::error::NodeError;
use super::first_admin::first_admin;
use super::node::RunningNode;
use super::service_manager::ServiceManager;
use super::this_machine::ThisMachine;
use super::{data_folder, options, renewal};
use crate::command_line::OperatorCommandLine;
use crate::config::LiveConfig;
use crate::config::address::reachable;
use crate::telemetry::Ready;
use crate::telemetry::bounded_write::run_with_timeout;

/// The exit code that shells use for a program ended by SIGINT.
const EXIT_INTERRUPTED: i32 = 130;

/// How long to wait for a blocked reader of standard output before the banner is skipped.
const BANNER_WRITE_TIMEOUT: Duration = Duration::from_secs(1);

/// The cluster has given this node up, although it had not asked to leave.
#[derive(Debug, thiserror::Error)]
#[error(
    "this node was removed from the cluster, or another has taken its address. With an empty data folder it joins as a \
     new node"
)]
pub struct NodeRemoved;

/// The arguments of [`serve`].
pub struct Serve {
    /// The settings.
    pub config: LiveConfig,
    /// The source of the settings, as text.
    pub settings: String,
    /// The settings file, if `peer.secret` stands in it.
    pub secret_in: Option<PathBuf>,
    /// `raft.shards`, if somebody has set it.
    pub shards_set: Option<u16>,
    /// The file to write the node's addresses to once it is ready.
    pub ready_file: Option<PathBuf>,
    /// How long the start may take.
    pub start_timeout: Option<Duration>,
    /// Called on SIGHUP to reload the settings.
    pub on_hangup: Box<dyn Fn() + Send>,
}

/// Runs a node until a signal ends it, or its disk or a vital task fails.
///
/// # Errors
/// The node did not start, or did not stop cleanly. [`DiskFailed`](super::DiskFailed) if the disk failed to store what was
/// written.
pub fn serve(serve: Serve) -> anyhow::Result<()> {
    // Tasks that still run at the end are dropped: everything acknowledged is on disk.
    if serve.config.get().node.single_thread {
        let runtime = Builder::new_current_thread()
            .thread_name("madang-blocking")
            .enable_all()
            .build_local(LocalOptions::default())
            .context("starting threads")?;
        let ended = runtime.block_on(run(serve));
        runtime.shutdown_background();
        return ended;
    }
    let runtime = Builder::new_multi_thread()
        .thread_name("madang-core")
        // Unlike the hook for a start, this leaves out the threads for blocking work.
        .on_thread_unpark(|| EventLoop::Core.watch_this_thread())
        .enable_all()
        .build()
        .context("starting threads")?;
    let ended = runtime.block_on(run(serve));
    runtime.shutdown_background();
    ended
}

async fn run(serve: Serve) -> anyhow::Result<()> {
    let mut signals = ProcessSignals::new()?;
    WorkClass::start_threads().context("starting threads")?;
    WorkClass::Background.blocking(start_compaction_thread).await??;
    let config = serve.config.get();
    // A gateway keeps no data, so it may start again after a failed sync.
    let mut disk = DiskWatch::default();
    if !config.gateway.enabled {
        disk = DiskWatch::marking(&config.node.data_dir)?;
        data_folder::close_to_others(&config.node.data_dir);
    }
    let ended = tokio::select! {
        node = RunningNode::start(serve.config.clone(), &disk) => match node {
            Ok(node) => run_node(node, &disk, &serve, &mut signals).await,
            Err(error) => {
                // A store that fails while it is opened has no listener yet.
                if let NodeError::Storage(failure) = &error
                    && is_failed_sync(failure)
                {
                    disk.fail(failure);
                }
                Err(error.into())
            }
        },
        name = signals.end(&serve.on_hangup) => Err(anyhow!("{name} while starting")),
        () = tokio::time::sleep(serve.start_timeout.unwrap_or_default()), if serve.start_timeout.is_some() => {
            Err(anyhow!("the time of --start-timeout is over: the log says what the node waited for"))
        }
    };
    // Whatever else went wrong may follow from it.
    let ended = disk.check().map_err(anyhow::Error::from).and(ended);
    if let Err(error) = &ended
        && let Some(NodeError::Cluster(ClusterError::Link(error @ LinkError::Listen { .. }))) =
            error.downcast_ref()
    {
        bail!("{error}. Choose another address with --peer-listen");
    }
    if ended.as_ref().is_err_and(|error| !is_of_folder(error, config.gateway.enabled)) {
        return ended;
    }
    ended.with_context(|| format!("data folder {}", config.node.data_dir.display()))
}

/// Whether the data folder may be the cause. That of a gateway does not tie it to a cluster.
fn is_of_folder(error: &anyhow::Error, is_gateway: bool) -> bool {
    match error.downcast_ref::<NodeError>() {
        Some(
            NodeError::Address(_) | NodeError::Listen { .. } | NodeError::Task(_) | NodeError::Settings(_),
        ) => false,
        Some(
            NodeError::Storage(_)
            | NodeError::Search(_)
            | NodeError::GatewayOnData
            | NodeError::System { .. },
        ) => true,
        _ => !is_gateway || error.is::<super::DiskFailed>(),
    }
}

async fn run_node(
    node: RunningNode,
    disk: &DiskWatch,
    serve: &Serve,
    signals: &mut ProcessSignals,
) -> anyhow::Result<()> {
    let has_automatic_shards = node.cluster().meta().borrow().has_automatic_shards;
    let unused = if has_automatic_shards {
        crate::config::automatic_despite(serve.shards_set)
    } else {
        crate::config::unused_shards(serve.shards_set, node.cluster().slots())
    };
    if let Some(caution) = unused {
        tracing::warn!("{caution}");
    }
    let mut ready = node.readiness().subscribe();
    let removed = node.removed();
    let refused = node.refused();
    tokio::pin!(removed, refused);
    node.supervisor().panic_switch().set(options::panicking_task().as_deref());
    let mut announced = false;
    let mut manager = ServiceManager::serving();
    let mut departure = None;
    let why = loop {
        tokio::select! {
            name = signals.end(&serve.on_hangup) => break name,
            () = manager.watch() => {}
            how = &mut removed => {
                departure = Some(how);
                break "removed from the cluster: the data folder is of no use any more";
            }
            why = &mut refused => bail!(why),
            failed = node.supervisor().failed() => {
                node.readiness().set(Ready::Failing(failed.to_string()));
                tracing::error!(task = failed.0, "a task failed that the node cannot do without: ending");
                return Err(NodeError::Task(failed).into());
            }
            error = disk.failed() => {
                node.readiness().set(Ready::Failing(error.to_string()));
                tracing::error!(%error, "a write failed: ending, so that nothing is promised any more");
                bail!("a write failed: {error}");
            }
            true = async { ready.wait_for(|ready| *ready == Ready::Ready).await.is_ok() }, if !announced => {
                announce(&node, serve).await?;
                announced = true;
            }
        }
    };
    let config = serve.config.get();
    let others = node.renewal();
    if let Some(others) = &others {
        renewal::request(&config.node.data_dir, others).context("the damaged rows cannot be given up")?;
    }
    let grace = Duration::from_millis(config.node.shutdown_grace_ms);
    tracing::info!(why, grace_ms = grace.as_millis(), "stopping; once more to stop at once");
    manager.stopping();
    remove(serve.ready_file.as_deref());
    tokio::select! {
        stopped = node.stop(grace) => {
            ensure!(others.is_none(), "rows on the disk were damaged: start the node again to get new ones");
            stopped.context("the last checkpoint")?;
            ensure!(departure != Some(Departure::GivenUp), NodeRemoved);
            tracing::info!("stopped");
            Ok(())
        }
        _ = signals.end(&serve.on_hangup) => std::process::exit(EXIT_INTERRUPTED),
    }
}

/// Prints the banner and writes the ready file.
async fn announce(node: &RunningNode, serve: &Serve) -> anyhow::Result<()> {
    let (cluster, id) = node.identity();
    let config = serve.config.get();
    let data = &config.node.data_dir;
    // There is one listen setting, so there is one address.
    let listen = node.addresses().first().copied().unwrap_or(config.http.listen);
    let url = format!("{}://{}", config.http.scheme(), reachable(listen));
    let public_url = node.service().public_url();
    let origin = if public_url.is_empty() { &url } else { &public_url };
    let first_admin = first_admin(node.service(), origin).await;
    let banner = Banner {
        listen,
        scheme: config.http.scheme(),
        peer: node.peer_address(),
        metrics_listen: config.http.metrics_address().ok().flatten(),
        data: &std::path::absolute(data).unwrap_or_else(|_| data.clone()),
        node: id,
        cluster: &cluster,
        nodes: node.nodes(),
        seeds: config.peer.seeds.len(),
        beginning: node.beginning(),
        settings: &serve.settings,
        command_line: &OperatorCommandLine::new(
            &config.peer,
            node.peer_address(),
            serve.secret_in.as_deref(),
        ),
        first_admin,
        needs_secret: config.peer.secret.is_set() && serve.secret_in.is_none(),
        is_behind_proxy: !config.http.advertise.is_empty() || !config.http.trusted_proxies.is_empty(),
        machine: &ThisMachine::read(),
    };
    let text = banner.text();
    // The node serves even if nobody reads the banner.
    run_with_timeout(BANNER_WRITE_TIMEOUT, move || {
        let mut out = std::io::stdout().lock();
        let _ = out.write_all(text.as_bytes()).and_then(|()| out.flush());
    });
    if let Some(path) = &serve.ready_file {
        let peer = reachable(node.peer_address()).to_string();
        let about = serde_json::json!({ "http": url, "peer": peer, "node": id, "pid": std::process::id() });
        write_atomically(path, &format!("{about}\n"))
            .with_context(|| format!("ready file {}", path.display()))?;
    }
    Ok(())
}

/// Writes a file for all users in one step, so that no reader sees a part of it.
fn write_atomically(path: &Path, text: &str) -> std::io::Result<()> {
    let mut unfinished = path.as_os_str().to_owned();
    unfinished.push(".part");
    std::fs::write(&unfinished, text)?;
    // Some file systems have no permissions.
    let _ = std::fs::set_permissions(&unfinished, Permissions::from_mode(0o644));
    std::fs::rename(&unfinished, path)
}

fn remove(ready_file: Option<&Path>) {
    if let Some(path) = ready_file
        && let Err(error) = std::fs::remove_file(path)
    {
        tracing::debug!(%error, "the ready file is not there any more");
    }
}

/// The signals that a node handles.
struct ProcessSignals {
    terminate: Signal,
    interrupt: Signal,
    hangup: Signal,
}

impl ProcessSignals {
    fn new() -> anyhow::Result<Self> {
        let on = |kind| signal(kind).context("listening to signals");
        Ok(Self {
            terminate: on(SignalKind::terminate())?,
            interrupt: on(SignalKind::interrupt())?,
            hangup: on(SignalKind::hangup())?,
        })
    }

    /// Waits for a signal that ends the node.
    async fn end(&mut self, on_hangup: &(dyn Fn() + Send)) -> &'static str {
        loop {
            tokio::select! {
                _ = self.terminate.recv() => return "SIGTERM",
                _ = self.interrupt.recv() => return "SIGINT",
                _ = self.hangup.recv() => on_hangup(),
            }
        }
    }
}
