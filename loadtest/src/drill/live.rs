//! Drill `live`: many answers are written at once, first as live messages and then by edits. How late do listeners see a
//! part, and what does an answer cost?

mod answer;
mod room;

use std::time::{Duration, Instant};

use anyhow::Context;
use clap::Args;
use futures_util::{StreamExt, TryStreamExt, stream};
use serde::Serialize;
use tokio::task::JoinSet;

pub use self::answer::AnswerPace;
use self::answer::{AnswerWay, PartsHeard};
use self::room::AnsweredRoom;
use super::DrillSetting;
use super::faults::Wrong;
use super::report::{DrillFigures, DrillReport, FigureRow, row};
use crate::chat::Plan;
use crate::client::{HttpClient, NodeUrls};
use crate::flag_values::number;
use crate::goal::Goal;
use crate::latency::LatencySummary;
use crate::local::LocalCluster;
use crate::meters::{commands, counted};
use crate::process::own_cpu_time;
use crate::report::count;
use crate::scenario::Crowd;

const AT_ONCE: usize = 16;
const PATIENCE: Duration = Duration::from_secs(60);
/// Before each way, so that what came before is not counted.
const CALM: Duration = Duration::from_secs(3);
/// The goal for the p99 of the delay of a part.
const DELAY_MS: f64 = 100.0;
/// The goal for the raft entries of a live answer, as a share of those by edits.
const ENTRIES_SHARE: f64 = 0.1;

#[derive(Debug, Args)]
pub struct LiveDrillArgs {
    /// Nodes
    #[arg(long, default_value_t = 3, value_name = "N", value_parser = number(1..=12))]
    pub nodes: usize,
    /// Answers that are written at the same time, each in a room of its own
    #[arg(long, default_value_t = 200, value_name = "N", value_parser = number(1..=2_000))]
    pub answers: usize,
    /// Listeners in each room
    #[arg(long, default_value_t = 5, value_name = "N", value_parser = number(1..=100))]
    pub listeners: usize,
    /// Parts of an answer; a message can be edited 100 times
    #[arg(long, default_value_t = 100, value_name = "N", value_parser = number(1..=100))]
    pub parts: usize,
    /// Parts per second of each answer
    #[arg(long, default_value_t = 50, value_name = "R", value_parser = number(1..=500))]
    pub rate: usize,
    /// Answers in each room, one after the other
    #[arg(long, default_value_t = 10, value_name = "N", value_parser = number(1..=100))]
    pub rounds: usize,
}

impl LiveDrillArgs {
    fn pace(&self) -> AnswerPace {
        AnswerPace { rounds: self.rounds, parts: self.parts, parts_per_s: self.rate as f64 }
    }
}

/// What one way of writing came to. Costs are those of one answer, on all nodes together.
#[derive(Debug, Clone, Serialize)]
pub struct AnswerCost {
    /// From when a part was due until a listener had it.
    pub delay: LatencySummary,
    /// Parts that were pushed to a listener behind a gap. They count as late as the finish.
    pub behind_gaps: u64,
    /// Calls of the writer.
    pub calls: f64,
    /// Commands that were logged, without probes.
    pub commands: f64,
    /// Raft entries, also those of probes; one can hold commands of many answers.
    pub entries: f64,
    /// CPU time of the nodes.
    pub cpu_ms: f64,
    /// Cores that the nodes used meanwhile.
    pub cores: f64,
    /// Cores that the load test used meanwhile.
    pub own_cores: f64,
}

#[derive(Debug, Clone, Serialize)]
pub struct LiveFigures {
    pub nodes: usize,
    /// Answers at once.
    pub answers: usize,
    /// Listeners of each.
    pub listeners: usize,
    /// How they were written.
    pub pace: AnswerPace,
    /// By `append` and `finish`.
    pub live: AnswerCost,
    /// By `edit`.
    pub edits: AnswerCost,
}

pub async fn run(args: &LiveDrillArgs, setting: &DrillSetting) -> anyhow::Result<DrillReport<LiveFigures>> {
    let cluster = setting.start(args.nodes, &[]).await?;
    let nodes = cluster.nodes(args.nodes)?;
    let (mut rooms, mut wrong) = (gather(&nodes, args, &setting.run_id).await?, Wrong::default());
    let live = measure(&cluster, args, AnswerWay::Live, &mut rooms, &mut wrong).await?;
    let edits = measure(&cluster, args, AnswerWay::Edits, &mut rooms, &mut wrong).await?;
    let goals = vec![
        Goal::below("delay of a part, p99", DELAY_MS, live.delay.p99_us as f64 / 1e3, "ms"),
        Goal::below(
            "raft entries of an answer",
            ENTRIES_SHARE,
            live.entries / edits.entries,
            "of those by edits",
        ),
    ];
    let LiveDrillArgs { nodes, answers, listeners, .. } = *args;
    let figures = LiveFigures { nodes, answers, listeners, pace: args.pace(), live, edits };
    Ok(DrillReport { drill: "live", figures, wrong, goals })
}

/// The rooms, with everybody connected.
async fn gather(nodes: &NodeUrls, args: &LiveDrillArgs, run_id: &str) -> anyhow::Result<Vec<AnsweredRoom>> {
    let (http, size) = (HttpClient::among(nodes, PATIENCE)?, 1 + args.listeners);
    let plan = Plan::new(args.answers * size, size, None);
    let crowd = Crowd::gather(http, run_id, plan.users, AT_ONCE).await?;
    let opened = (0..plan.rooms()).map(|room| AnsweredRoom::open(&crowd, nodes, room, plan.members_of(room)));
    stream::iter(opened).buffered(AT_ONCE).try_collect().await.context("cannot make the rooms")
}

/// Has all rooms get their answers in one way.
async fn measure(
    cluster: &LocalCluster,
    args: &LiveDrillArgs,
    way: AnswerWay,
    rooms: &mut Vec<AnsweredRoom>,
    wrong: &mut Wrong,
) -> anyhow::Result<AnswerCost> {
    tokio::time::sleep(CALM).await;
    let (pace, before) = (args.pace(), SpentSoFar::of(cluster).await?);
    let mut running = JoinSet::new();
    for (number, mut room) in rooms.drain(..).enumerate() {
        // Answers do not begin and end all in the same moment.
        let after = pace.due(pace.parts).mul_f64(number as f64 / args.answers as f64);
        running.spawn(async move {
            tokio::time::sleep(after).await;
            room.answer(way, pace).await.map(|done| (room, done))
        });
    }
    let (mut heard, mut calls) = (PartsHeard::default(), 0);
    while let Some(ended) = running.join_next().await {
        let (room, (its_calls, hearings)) = ended??;
        rooms.push(room);
        calls += its_calls;
        wrong.hearings += hearings.len() as u64;
        hearings.iter().for_each(|hearing| heard.add(hearing));
    }
    let after = SpentSoFar::of(cluster).await?;
    wrong.gaps += heard.never_whole;
    wrong.changed += heard.changed;
    let (answers, took) = ((args.answers * pace.rounds) as f64, (after.at - before.at).as_secs_f64());
    let cpu_s = after.cpu.saturating_sub(before.cpu).as_secs_f64();
    Ok(AnswerCost {
        delay: heard.delays.summary(),
        behind_gaps: heard.behind_gaps,
        calls: calls as f64 / answers,
        commands: after.commands.saturating_sub(before.commands) as f64 / answers,
        entries: after.entries.saturating_sub(before.entries) as f64 / answers,
        cpu_ms: 1e3 * cpu_s / answers,
        cores: cpu_s / took,
        own_cores: after.own_cpu.saturating_sub(before.own_cpu).as_secs_f64() / took,
    })
}

/// Counters of all nodes together, and of this process.
struct SpentSoFar {
    at: Instant,
    commands: u64,
    entries: u64,
    cpu: Duration,
    own_cpu: Duration,
}

impl SpentSoFar {
    async fn of(cluster: &LocalCluster) -> anyhow::Result<Self> {
        let nodes = cluster.nodes(cluster.len())?;
        let (no_metrics, no_cpu) = ("a node shows no metrics", "no CPU times of processes on this machine");
        Ok(Self {
            commands: commands(nodes.iter()).await.context(no_metrics)?,
            entries: counted(nodes.iter(), "madang_raft_proposed_entries_total").await.context(no_metrics)?,
            cpu: cluster.cpu_times()?.iter().sum(),
            own_cpu: own_cpu_time().context(no_cpu)?,
            at: Instant::now(),
        })
    }
}

impl DrillFigures for LiveFigures {
    fn rows(&self) -> Vec<FigureRow> {
        let of_way = |(way, cost): (&str, &AnswerCost)| {
            row(format!("{} at once, {way}", count(self.answers, "answer")))
                .times("part", &cost.delay)
                .cell("behind gaps", cost.behind_gaps)
                .figure("calls/answer", cost.calls, "")
                .figure("commands/answer", cost.commands, "")
                .figure("raft entries/answer", cost.entries, "")
                .figure("CPU/answer", cost.cpu_ms, "ms")
                .figure("cores", cost.cores, "")
                .figure("own cores", cost.own_cores, "")
                .headline(&["part p50", "part p99", "commands/answer", "raft entries/answer", "CPU/answer"])
        };
        [("live", &self.live), ("by edits", &self.edits)].map(of_way).into()
    }
}
