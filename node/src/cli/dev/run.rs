//! Runs the nodes of `madang dev`: passes events to the keeper and carries out its effects.

use std::collections::BTreeMap;
use std::io::Write;
use std::net::TcpListener;
use std::os::unix::process::ExitStatusExt;
use std::process::ExitStatus;
use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use tokio::signal::unix::{Signal, SignalKind, signal};

use super::banner::ShownNode;
use super::child::{ChildProcess, LogOutput};
use super::keeper::{KeeperEffect, KeeperInput, NodeKeeper};
use super::plan::DevPlan;
use crate::cli::dev::banner;
use crate::cli::{EXIT_DISK_FAILED, EXIT_DONE, EXIT_REMOVED};
use crate::command_line::this_program;

/// How often to check whether starting nodes are ready.
const LOOK_EVERY: Duration = Duration::from_millis(100);
/// How long nodes may take to shut down. With default settings they need less.
const STOP_WITHIN: Duration = Duration::from_secs(15);

/// Runs the nodes until a signal arrives.
pub(super) fn run(plan: &DevPlan, restart_after: Option<Duration>, logs: LogOutput) -> anyhow::Result<()> {
    check_ports(plan)?;
    std::fs::create_dir_all(plan.folder()).with_context(|| format!("{}", plan.folder().display()))?;
    // The runtime uses this thread only, because the children are tied to the thread that starts them.
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    runtime.block_on(RunningNodes { plan, restart_after, logs, running: BTreeMap::new() }.run())
}

/// Another node that listens on one of the ports would be taken for a seed, and the new nodes would join its cluster.
fn check_ports(plan: &DevPlan) -> anyhow::Result<()> {
    for address in plan.numbers().flat_map(|number| [plan.http(number), plan.peer(number)]) {
        if let Err(error) = TcpListener::bind(&address) {
            bail!(
                "cannot listen on {address}: {error}. If a node is running there, stop it first. Otherwise choose other \
                 ports with --http-port and --peer-port"
            );
        }
    }
    Ok(())
}

/// The running nodes and their settings.
struct RunningNodes<'a> {
    plan: &'a DevPlan,
    restart_after: Option<Duration>,
    logs: LogOutput,
    running: BTreeMap<u16, ChildProcess>,
}

impl RunningNodes<'_> {
    async fn run(mut self) -> anyhow::Result<()> {
        let mut signals = DevSignals::new()?;
        let began = Instant::now();
        let (mut keeper, effects) = NodeKeeper::new(self.plan.numbers(), self.restart_after);
        say(&format!("madang dev: starting; everything is in {}\n", self.plan.folder().display()));
        self.carry_out(effects)?;
        loop {
            let wait = match keeper.next_due() {
                _ if !keeper.starting().is_empty() => LOOK_EVERY,
                Some(due) => due.saturating_sub(began.elapsed()),
                None => Duration::MAX,
            };
            tokio::select! {
                heard = signals.next() => if heard != HeardSignal::Child { break },
                () = tokio::time::sleep(wait) => {}
            }
            for input in self.news(&keeper)? {
                let effects = keeper.on(input, began.elapsed());
                self.carry_out(effects)?;
            }
        }
        self.stop(&mut signals).await
    }

    /// What has happened since the last call.
    fn news(&mut self, keeper: &NodeKeeper) -> anyhow::Result<Vec<KeeperInput>> {
        let mut news = vec![KeeperInput::Tick];
        for number in keeper.starting() {
            if self.running.contains_key(&number) && self.plan.ready_file(number).exists() {
                news.push(KeeperInput::Ready(number));
            }
        }
        for (number, status) in self.reap()? {
            news.push(match status.code() {
                Some(EXIT_DONE | EXIT_REMOVED) => KeeperInput::Left(number),
                Some(EXIT_DISK_FAILED) => KeeperInput::DiskFailed(number),
                _ => KeeperInput::Ended(number, describe_exit(status)),
            });
        }
        Ok(news)
    }

    /// Removes nodes whose processes have ended, and returns them.
    fn reap(&mut self) -> anyhow::Result<Vec<(u16, ExitStatus)>> {
        let mut ended = Vec::new();
        for (number, node) in &mut self.running {
            if let Some(status) = node.ended()? {
                ended.push((*number, status));
            }
        }
        for (number, _) in &ended {
            self.running.remove(number);
        }
        Ok(ended)
    }

    fn carry_out(&mut self, effects: Vec<KeeperEffect>) -> anyhow::Result<()> {
        for effect in effects {
            match effect {
                KeeperEffect::Start(number) => {
                    let node = ChildProcess::start(self.plan, number, self.logs)?;
                    self.running.insert(number, node);
                }
                KeeperEffect::Announce => {
                    let nodes: Vec<ShownNode> =
                        self.running.iter().map(|(number, node)| self.shown(*number, node)).collect();
                    say(&banner::text(&this_program(), self.plan, &nodes, self.restart_after));
                }
                KeeperEffect::Print(text) => say(&format!("madang dev: {text}\n")),
                KeeperEffect::PrintStartCommand(number) => {
                    say(&format!("start it again with: {}\n", self.plan.command_line(number)));
                }
                KeeperEffect::Fail(why) => bail!("{why}{}", self.where_to_look()),
            }
        }
        Ok(())
    }

    /// A node as the banner shows it. The cluster assigns ids in the order in which nodes join.
    fn shown(&self, number: u16, node: &ChildProcess) -> ShownNode {
        let about = std::fs::read_to_string(self.plan.ready_file(number)).unwrap_or_default();
        let about: serde_json::Value = serde_json::from_str(&about).unwrap_or_default();
        let url = about.get("http").and_then(serde_json::Value::as_str).map(str::to_owned);
        ShownNode {
            number,
            id: about.get("node").and_then(serde_json::Value::as_u64),
            pid: node.pid(),
            url: url.unwrap_or_else(|| format!("http://{}", self.plan.http(number))),
        }
    }

    fn where_to_look(&self) -> String {
        match self.logs {
            LogOutput::Shown => "; its log is above".to_owned(),
            LogOutput::Files => format!("; its log is in {}", self.plan.folder().display()),
        }
    }

    /// Stops all nodes. Kills them on another Ctrl-C, or if they take too long.
    async fn stop(mut self, signals: &mut DevSignals) -> anyhow::Result<()> {
        self.running.values().for_each(ChildProcess::stop);
        let too_late = tokio::time::sleep(STOP_WITHIN);
        tokio::pin!(too_late);
        loop {
            self.reap()?;
            if self.running.is_empty() {
                return Ok(());
            }
            tokio::select! {
                heard = signals.next() => if heard == HeardSignal::Interrupt { bail!("stopped at once") },
                () = &mut too_late => bail!("nodes did not stop within {} s and were killed", STOP_WITHIN.as_secs()),
            }
        }
    }
}

/// Describes how a process ended.
fn describe_exit(status: ExitStatus) -> String {
    match (status.code(), status.signal()) {
        (Some(code), _) => format!("exit code {code}"),
        (None, Some(signal)) => format!("signal {signal}"),
        (None, None) => "no status".to_owned(),
    }
}

fn say(text: &str) {
    // Errors are ignored: the nodes keep running even if nobody reads the output.
    let _ = std::io::stdout().lock().write_all(text.as_bytes());
    let _ = std::io::stdout().flush();
}

/// A signal that `madang dev` received.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum HeardSignal {
    /// Ctrl-C.
    Interrupt,
    /// Any other request to stop. It may come twice: some tools signal both the process and its group.
    Terminate,
    /// A child process has ended.
    Child,
}

struct DevSignals {
    interrupt: Signal,
    terminate: Signal,
    hangup: Signal,
    child: Signal,
}

impl DevSignals {
    fn new() -> anyhow::Result<Self> {
        let on = |kind| signal(kind).context("listening to signals");
        Ok(Self {
            interrupt: on(SignalKind::interrupt())?,
            terminate: on(SignalKind::terminate())?,
            hangup: on(SignalKind::hangup())?,
            child: on(SignalKind::child())?,
        })
    }

    async fn next(&mut self) -> HeardSignal {
        tokio::select! {
            _ = self.interrupt.recv() => HeardSignal::Interrupt,
            _ = self.terminate.recv() => HeardSignal::Terminate,
            _ = self.hangup.recv() => HeardSignal::Terminate,
            _ = self.child.recv() => HeardSignal::Child,
        }
    }
}
