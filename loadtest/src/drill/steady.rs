//! Drill `steady`: a node is busy for a long time, but not at its limit. Then it gets more than it can take, in a
//! spike, and then the old load again.

use std::time::Duration;

use clap::Args;
use serde::Serialize;

use super::DrillSetting;
use super::chat_load::ChatLoad;
use super::faults::Wrong;
use super::report::{DrillFigures, DrillReport, FigureRow, row};
use crate::chat::{self, ChatReport, Load, Plan, Usage};
use crate::flag_values::{number, whole_seconds};
use crate::goal::Goal;
use crate::latency::LatencySummary;
use crate::meters::LinkBytes;
use crate::report::milliseconds;
use crate::spike::{Spike, SpikeCheck, SpikeKind, SpikeOptions, SpikePhase, SpikeReport, SpikeRetries};

/// How long the best rate is measured.
const SHORT: Duration = Duration::from_secs(10);
const WARM_UP: Duration = Duration::from_secs(3);
/// The overload, of the best rate.
const OVERLOAD: f64 = 1.5;
/// Users of the spike for each sender, up to its usual number.
const SPIKE_USERS_EACH: usize = 15;
/// At most so many times the p50 may the p99 be.
const P99_TIMES: f64 = 10.0;

#[derive(Debug, Args)]
pub struct SteadyArgs {
    /// Senders, each with a connection and a room
    #[arg(long, default_value_t = 200, value_name = "N", value_parser = number(1..=18_000))]
    senders: usize,
    /// The load, in percent of the node's highest rate
    #[arg(long, default_value_t = 70, value_name = "PERCENT", value_parser = number(1..=100))]
    percent: usize,
    /// Seconds of that load before the overload
    #[arg(long, default_value = "600", value_name = "S", value_parser = whole_seconds(1..=86_400))]
    duration: Duration,
    /// Seconds of that load after the overload
    #[arg(long, default_value = "30", value_name = "S", value_parser = whole_seconds(1..=3_600))]
    after: Duration,
}

#[derive(Debug, Clone, Serialize)]
pub struct SteadyFigures {
    /// The load, in percent of the best rate.
    pub percent: usize,
    /// Everybody sends when the last message is acknowledged.
    pub best: ChatReport,
    /// The long load.
    pub steady: ChatReport,
    /// More than the node can take.
    pub overload: ChatReport,
    /// The same, with all figures of a spike.
    pub spike: SpikeReport,
    /// The same load as before the overload.
    pub after: ChatReport,
}

pub async fn run(args: &SteadyArgs, setting: &DrillSetting) -> anyhow::Result<DrillReport<SteadyFigures>> {
    let cluster = setting.start(1, &[]).await?;
    let talk = async |letter, load, warm_up, duration| {
        let load = ChatLoad { letter, plan: Plan::new(args.senders, 1, None), load, warm_up, duration };
        let chat = chat::run(&load.options(setting, &cluster)?).await?;
        eprintln!("{letter}: {:.0} acks/s, p99 {}", chat.acks_per_s, milliseconds(waits(&chat).p99_us));
        anyhow::Ok(chat)
    };
    let best = talk('b', Load::Closed { in_flight: 1 }, WARM_UP, SHORT).await?;
    let rate = best.acks_per_s * args.percent as f64 / 100.0;
    let steady = talk('s', Load::Open { rate }, WARM_UP, args.duration).await?;
    let nodes = cluster.nodes(1)?;
    let (usual, run_id) = (SpikeOptions::new(nodes.clone()), format!("{}o", setting.run_id));
    let users = usual.users.min(args.senders * SPIKE_USERS_EACH);
    let options = SpikeOptions { users, run_id: run_id.clone(), server_pids: cluster.pids(), ..usual };
    let spike = Spike::prepare(options).await?;
    let links_before = LinkBytes::of(nodes.first()).await;
    #[expect(clippy::cast_possible_truncation, reason = "whole sends a second are enough")]
    let too_many = (best.acks_per_s * OVERLOAD) as u32;
    let overload =
        spike.phase(SpikePhase { kind: SpikeKind::Send, rate: too_many, retries: SpikeRetries::Never }).await;
    let links = LinkBytes::of(nodes.first()).await.zip(links_before).map(|(after, before)| after - before);
    eprintln!("{}", overload.text());
    let after = talk('a', Load::Open { rate }, Duration::ZERO, args.after).await?;
    let mut wrong = Wrong::default();
    let check = spike.check().await?;
    wrong.add_complaints(&check.wrong());
    [&best, &steady, &after].into_iter().for_each(|chat| wrong.add_chat(chat));
    let times = |chat: &ChatReport| chat.intended.p99_us as f64 / chat.intended.p50_us.max(1) as f64;
    let goals = vec![
        Goal::below("p99 of acks", P99_TIMES, times(&steady), "times p50"),
        Goal::below("normal again", 2.0, overload.normal_after_s.unwrap_or(f64::INFINITY), "s"),
        Goal::below("p99 of acks right after the overload", P99_TIMES, times(&after), "times p50"),
    ];
    let chat =
        ChatReport { run_id, load: format!("{too_many} messages/s"), ..as_chat(&overload, &check, users) };
    let used = Usage { links, ..overload.usage.clone() };
    let (overload, spike) = (used.charge(chat), overload);
    let figures = SteadyFigures { percent: args.percent, best, steady, overload, spike, after };
    Ok(DrillReport { drill: "steady", figures, wrong, goals })
}

/// A spike in the form of the other loads.
fn as_chat(spike: &SpikeReport, check: &SpikeCheck, users: usize) -> ChatReport {
    let acked: u64 = spike.seconds.iter().take(spike.measured_s.end).map(|second| second.arrived).sum();
    let (heard, seconds) = (spike.deliveries.count, spike.measured_s.end as u64);
    ChatReport {
        scenario: "chat",
        users,
        rooms: users.div_ceil(3),
        room_size: 3,
        senders: users,
        text_bytes: spike.text_bytes,
        measured_ms: seconds * 1_000,
        acked,
        acks_per_s: acked as f64 / seconds as f64,
        heard,
        heard_per_s: heard as f64 / seconds as f64,
        failed: spike.total.offered - spike.total.arrived,
        failure: spike
            .errors
            .keys()
            .next()
            .cloned()
            .or((spike.total.refused > 0).then(|| "overloaded".to_owned())),
        send: spike.successes,
        intended: spike.since_due,
        hear: spike.deliveries,
        missing: check.unheard,
        doubled: check.doubled,
        disconnects: spike.closed_connections,
        ..ChatReport::default()
    }
}

/// How long acks took. Who sends as fast as acks come intends no time.
fn waits(chat: &ChatReport) -> &LatencySummary {
    if chat.intended.count == 0 { &chat.send } else { &chat.intended }
}

impl DrillFigures for SteadyFigures {
    fn rows(&self) -> Vec<FigureRow> {
        let load = |name: &str, chat: &ChatReport| {
            row(name)
                .figure("acks", chat.acks_per_s, "/s")
                .times("ack", waits(chat))
                .cell("failed sends", chat.failed)
        };
        let steady =
            format!("{} % of the highest rate for {} s", self.percent, self.steady.measured_ms / 1_000);
        vec![
            load("highest rate", &self.best),
            load(&steady, &self.steady).headline(&["acks", "ack p50", "ack p99", "failed sends"]),
            load("overload", &self.overload),
            load("right after the overload", &self.after).headline(&["ack p50", "ack p99"]),
            row("spike")
                .figure("offered", self.spike.rate(|second| second.offered), "/s")
                .figure("in time", self.spike.rate(|second| second.in_time), "/s")
                .figure("late", self.spike.rate(|second| second.late), "/s")
                .figure("refused", self.spike.rate(|second| second.refused), "/s")
                .times("response", &self.spike.responses),
        ]
    }
}
