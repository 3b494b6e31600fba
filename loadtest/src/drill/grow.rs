//! Drill `grow`: a cluster of one node grows to three and five and shrinks to three while people talk.

use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use clap::Args;
use serde::Serialize;

use super::DrillSetting;
use super::all_clients::{Aftermath, CrowdArgs, DrillCrowd};
use super::client_control::Orders;
use super::report::{DrillFigures, DrillReport, FigureRow, row};
use super::send_queue::Ack;
use crate::flag_values::whole_seconds;
use crate::goal::Goal;
use crate::latency::{Latencies, LatencySummary};
use crate::local::LocalCluster;
use crate::meters::LinkBytes;

/// The nodes at the beginning, and after each step.
const SIZES: [usize; 4] = [1, 3, 5, 3];
const NODES: usize = 5;
/// How long one step may take.
const STEP_WITHIN: Duration = Duration::from_secs(300);
/// How often the nodes are asked what they have sent: one that leaves takes its last words along.
const ASK_EVERY: Duration = Duration::from_millis(200);

#[derive(Debug, Args)]
pub struct GrowArgs {
    /// Seconds of load before the first step, so that there is data to move
    #[arg(long, default_value = "20", value_name = "S", value_parser = whole_seconds(1..=3_600))]
    fill: Duration,
    /// Seconds of load after each step
    #[arg(long, default_value = "3", value_name = "S", value_parser = whole_seconds(1..=600))]
    settle: Duration,
    #[command(flatten)]
    crowd: CrowdArgs,
}

/// One step.
#[derive(Debug, Clone, Serialize)]
pub struct StepReport {
    /// Nodes before.
    pub from: usize,
    /// Nodes after.
    pub to: usize,
    /// Until every shard has its replicas where they belong, and whoever leaves has ended.
    pub took_ms: u64,
    /// What nodes sent to each other meanwhile.
    pub sent: LinkBytes,
    /// Messages that were acknowledged meanwhile.
    pub acked: u64,
    /// From when these were due until they were acknowledged.
    pub acks: LatencySummary,
}

#[derive(Debug, Clone, Serialize)]
pub struct GrowFigures {
    pub sockets: usize,
    pub rooms: usize,
    /// Messages per second of all together.
    pub rate: f64,
    pub text_bytes: usize,
    /// Messages that were there before the first step.
    pub before: u64,
    /// Messages that were acknowledged in all.
    pub acked: u64,
    /// Messages that were given up.
    pub failed_sends: u64,
    pub steps: Vec<StepReport>,
}

/// A step, as it was done.
struct GrowStep {
    from: usize,
    to: usize,
    begun: Instant,
    done: Instant,
    sent: LinkBytes,
}

pub async fn run(args: &GrowArgs, setting: &DrillSetting) -> anyhow::Result<DrillReport<GrowFigures>> {
    let mut cluster = setting.prepare(NODES, &super::setting::EIGHT_SHARDS)?;
    cluster.start_first(1).await?;
    let crowd = DrillCrowd::gather(&args.crowd, &setting.run_id, Orders::new(cluster.nodes(1)?)).await?;
    crowd.talk();
    tokio::time::sleep(args.fill).await;
    let before = crowd.board.acked();
    let mut steps = Vec::new();
    for (from, to) in SIZES.into_iter().zip(SIZES.into_iter().skip(1)) {
        if to < from {
            crowd.tell_nodes(cluster.nodes(to)?);
        }
        let step =
            resize(&mut cluster, from, to).await.with_context(|| format!("from {from} to {to} nodes"))?;
        if to > from {
            // Everybody uses the new ones, too.
            crowd.tell_nodes(cluster.nodes(to)?);
            crowd.march(None).await?;
        }
        eprintln!("{from} → {to} nodes in {:.1} s", (step.done - step.begun).as_secs_f64());
        steps.push(step);
        tokio::time::sleep(args.settle).await;
    }
    crowd.all_level(args.crowd.give_up_after).await;
    let aftermath = crowd.disperse().await?;
    Ok(report(args, before, &steps, aftermath))
}

/// New nodes join all at once. Nodes leave one after the other, as an operator removes them.
async fn resize(cluster: &mut LocalCluster, from: usize, to: usize) -> anyhow::Result<GrowStep> {
    let (begun, mut meter) = (Instant::now(), LinkMeter::begin(cluster).await);
    if to > from {
        cluster.join(from..to)?;
        meter.wait(cluster, async |cluster| cluster.lack(to).await).await?;
    }
    for node in (to..from).rev() {
        cluster.ask_to_leave(node)?;
        // The node ends by itself once the others are healthy without it.
        meter.wait(cluster, async |cluster| Ok(cluster.lack_seen_by(0, node).await)).await?;
        cluster.ended(node).await?;
        meter.wait(cluster, async |cluster| cluster.lack(node).await).await?;
    }
    Ok(GrowStep { from, to, begun, done: Instant::now(), sent: meter.sent() })
}

/// What each node has sent, also those that are gone since.
struct LinkMeter {
    before: Vec<LinkBytes>,
    now: Vec<LinkBytes>,
}

impl LinkMeter {
    async fn begin(cluster: &LocalCluster) -> Self {
        let before: Vec<LinkBytes> =
            cluster.link_bytes().await.into_iter().map(Option::unwrap_or_default).collect();
        Self { now: before.clone(), before }
    }

    /// Reads the counters of the nodes again and again, until `lack` finds nothing.
    async fn wait(
        &mut self,
        cluster: &mut LocalCluster,
        lack: impl AsyncFn(&mut LocalCluster) -> anyhow::Result<Option<String>>,
    ) -> anyhow::Result<()> {
        let deadline = Instant::now() + STEP_WITHIN;
        loop {
            let lacking = lack(cluster).await?;
            for (last, now) in self.now.iter_mut().zip(cluster.link_bytes().await) {
                *last = now.unwrap_or(*last);
            }
            let Some(lacking) = lacking else { return Ok(()) };
            ensure!(
                Instant::now() < deadline,
                "the cluster is not healthy within {STEP_WITHIN:?}: {lacking}"
            );
            tokio::time::sleep(ASK_EVERY).await;
        }
    }

    fn sent(&self) -> LinkBytes {
        let sent = self.now.iter().zip(&self.before).map(|(now, before)| *now - *before);
        sent.fold(LinkBytes::default(), |all, one| all + one)
    }
}

fn report(
    args: &GrowArgs,
    before: u64,
    steps: &[GrowStep],
    aftermath: Aftermath,
) -> DrillReport<GrowFigures> {
    let reports = steps.iter().map(|step| {
        let due = aftermath.acks().filter(|ack| (step.begun..step.done).contains(&ack.intended));
        let times = Latencies::from_iter(due.map(Ack::wait)).summary();
        let took = step.done.saturating_duration_since(step.begun);
        StepReport {
            from: step.from,
            to: step.to,
            took_ms: u64::try_from(took.as_millis()).unwrap_or(u64::MAX),
            sent: step.sent,
            acked: times.count,
            acks: times,
        }
    });
    let steps = reports.collect();
    let (acked, failed_sends) = (aftermath.acks().count() as u64, aftermath.failed_sends());
    let wrong = aftermath.wrong;
    let goals = vec![
        Goal::none_of("acknowledged messages that are not in the log exactly once, in order", wrong.total()),
        Goal::none_of("failed sends after retries", failed_sends),
    ];
    let figures = GrowFigures {
        sockets: args.crowd.sockets,
        rooms: args.crowd.plan().rooms(),
        rate: args.crowd.rate,
        text_bytes: args.crowd.text_bytes,
        before,
        acked,
        failed_sends,
        steps,
    };
    DrillReport { drill: "grow", figures, wrong, goals }
}

impl DrillFigures for GrowFigures {
    fn rows(&self) -> Vec<FigureRow> {
        let steps = self.steps.iter().map(|step| {
            row(format!("{} → {} nodes", step.from, step.to))
                .figure("took", step.took_ms as f64 / 1e3, "s")
                .megabytes("bulk lane", step.sent.bulk)
                .megabytes("raft lane", step.sent.raft)
                .cell("acks", step.acked)
                .times("ack", &step.acks)
                .headline(&["took", "ack p99"])
        });
        let total = row("total")
            .cell("acks before the first step", self.before)
            .cell("acks", self.acked)
            .cell("failed sends", self.failed_sends);
        steps.chain([total]).collect()
    }
}
