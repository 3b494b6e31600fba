//! Starts processes that hold many connections (see [`crate::hold`]), sends them orders and reads their responses.

use std::io::{BufRead, BufReader, Write};
use std::process::{Child, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use tokio::sync::mpsc;

use crate::client::{NodeUrls, trusted_files};
use crate::hold::{HeardPosition, HeldKind, News, Order};
use crate::latency::Latencies;
use crate::program::loadtest;

/// News that wait to be read; more stay in the pipe.
const NEWS_MAX: usize = 4096;
/// How long the next of many connections may take.
const OPENED_WITHIN: Duration = Duration::from_secs(60);

/// What became of connections.
#[derive(Debug, Default)]
pub(super) struct HeldConnections {
    /// How long each of those that are open took to open.
    pub(super) opened: Latencies,
    /// Of these, those that had to fetch what they had missed.
    pub(super) resyncs: u64,
    /// What went wrong, in words.
    pub(super) complaints: Vec<String>,
}

/// One process for each node. Dropping it ends them, and so their connections.
#[derive(Debug)]
pub(super) struct HolderGroup(Vec<HolderProcess>);

#[derive(Debug)]
struct HolderProcess {
    url: String,
    child: Child,
    news: mpsc::Receiver<News>,
}

impl HolderGroup {
    /// Each process opens `at_once` connections at the same time.
    pub(super) fn start(nodes: &NodeUrls, at_once: usize) -> anyhow::Result<Self> {
        nodes.iter().map(|url| HolderProcess::start(url, at_once)).collect::<Result<_, _>>().map(Self)
    }

    /// Opens a connection for each token, at one node after the other, and waits for them. The tokens must be a
    /// multiple of the nodes.
    pub(super) async fn open(
        &mut self,
        kind: HeldKind,
        tokens: &[String],
    ) -> anyhow::Result<HeldConnections> {
        for round in tokens.chunks(self.0.len()) {
            for (holder, token) in self.0.iter_mut().zip(round) {
                holder.send(&Order::Open { kind, url: holder.url.clone(), token: token.clone() })?;
            }
        }
        self.opened(tokens.len() / self.0.len()).await
    }

    /// Cuts all connections, `each` per node, and waits until they are back. Also returns when the last were cut.
    pub(super) async fn storm(&mut self, each: usize) -> anyhow::Result<(Instant, HeldConnections)> {
        for holder in &mut self.0 {
            holder.send(&Order::Storm)?;
            loop {
                match holder.receive().await? {
                    News::Cut => break,
                    News::Lost(why) => bail!("a connection was lost before the storm: {why}"),
                    News::Opened { .. } | News::Failed(_) | News::Heard(_) | News::Told => {}
                }
            }
        }
        Ok((Instant::now(), self.opened(each).await?))
    }

    /// How far each client has received each room.
    pub(super) async fn places(&mut self) -> anyhow::Result<Vec<HeardPosition>> {
        let mut places = Vec::new();
        for holder in &mut self.0 {
            holder.send(&Order::Tell)?;
            loop {
                match holder.receive().await? {
                    News::Heard(place) => places.push(place),
                    News::Told => break,
                    News::Lost(why) => bail!("a connection was lost after the storm: {why}"),
                    News::Opened { .. } | News::Failed(_) | News::Cut => {}
                }
            }
        }
        Ok(places)
    }

    /// What has gone wrong since the connections were opened.
    pub(super) fn complaints(&mut self) -> Vec<String> {
        let mut found = HeldConnections::default();
        for holder in &mut self.0 {
            while let Ok(news) = holder.news.try_recv() {
                found.note(news);
            }
        }
        found.complaints
    }

    /// Waits until `each` connections per node are open or have failed.
    async fn opened(&mut self, each: usize) -> anyhow::Result<HeldConnections> {
        let mut found = HeldConnections::default();
        for holder in &mut self.0 {
            let mut left = each;
            while left > 0 {
                let news = tokio::time::timeout(OPENED_WITHIN, holder.receive()).await;
                let news = news.with_context(|| format!("{left} of {each} connections are not there"))??;
                left -= usize::from(matches!(news, News::Opened { .. } | News::Failed(_)));
                found.note(news);
            }
        }
        Ok(found)
    }
}

impl HolderProcess {
    /// Starts this very program once more.
    fn start(url: &str, at_once: usize) -> anyhow::Result<Self> {
        let mut command = loadtest(&["hold", "--at-once", &at_once.to_string()].map(str::to_owned))?;
        // It trusts whom this process trusts.
        for file in trusted_files() {
            command.arg("--ca").arg(file);
        }
        command.stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut child = command.spawn().context("cannot start a holder of connections")?;
        let output = child.stdout.take().context("a holder without standard output")?;
        let (sender, news) = mpsc::channel(NEWS_MAX);
        std::thread::spawn(move || {
            let lines = BufReader::new(output).lines().map_while(Result::ok);
            let known = lines.map_while(|line| serde_json::from_str(&line).ok());
            // It ends when the process does, or when nobody listens any more.
            known.map_while(|news| sender.blocking_send(news).ok()).for_each(drop);
        });
        Ok(Self { url: url.to_owned(), child, news })
    }

    fn send(&mut self, order: &Order) -> anyhow::Result<()> {
        let input = self.child.stdin.as_mut().context("a holder without standard input")?;
        writeln!(input, "{}", serde_json::to_string(order)?).context("a holder of connections has ended")
    }

    async fn receive(&mut self) -> anyhow::Result<News> {
        self.news.recv().await.context("a holder of connections has ended")
    }
}

impl Drop for HolderProcess {
    fn drop(&mut self) {
        // It may have ended already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

impl HeldConnections {
    fn note(&mut self, news: News) {
        match news {
            News::Opened { took_us, resync } => {
                self.opened.record(Duration::from_micros(took_us));
                self.resyncs += u64::from(resync);
            }
            News::Failed(why) => self.complaints.push(format!("a connection could not be opened: {why}")),
            News::Lost(why) => self.complaints.push(format!("a connection was lost: {why}")),
            News::Cut | News::Heard(_) | News::Told => {}
        }
    }
}
