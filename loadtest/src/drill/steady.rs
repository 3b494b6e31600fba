//! Drill `steady`: a node is busy for a long time, but not at its limit. Then it gets more than it can take, and at once
//! the old load again.

use std::time::Duration;

use clap::Args;
use serde::Serialize;

use super::chat_load::ChatLoad;
use super::faults::Wrong;
use super::{DrillFigures, DrillReport, DrillSetting};
use crate::chat::{self, ChatReport, Load, Plan};
use crate::flag_values::{number, whole_seconds};
use crate::goal::Goal;
use crate::latency::LatencySummary;
use crate::report::{milliseconds, table};

/// How long the best rate is measured, and how long the overload lasts.
const SHORT: Duration = Duration::from_secs(10);
const WARM_UP: Duration = Duration::from_secs(3);
/// The overload, of the best rate.
const OVERLOAD: f64 = 1.5;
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
    let overload = talk('o', Load::Open { rate: best.acks_per_s * OVERLOAD }, Duration::ZERO, SHORT).await?;
    let after = talk('a', Load::Open { rate }, Duration::ZERO, args.after).await?;
    let mut wrong = Wrong::default();
    // Under the overload sends may be refused, and then they are counted.
    [&best, &steady, &after].into_iter().for_each(|chat| wrong.add_chat(chat));
    let times = |chat: &ChatReport| chat.intended.p99_us as f64 / chat.intended.p50_us.max(1) as f64;
    let goals = vec![
        Goal::below("p99 of acks", P99_TIMES, times(&steady), "times p50"),
        Goal::below("p99 of acks right after the overload", P99_TIMES, times(&after), "times p50"),
    ];
    let figures = SteadyFigures { percent: args.percent, best, steady, overload, after };
    Ok(DrillReport { drill: "steady", figures, wrong, goals })
}

/// How long acks took. Who sends as fast as acks come intends no time.
fn waits(chat: &ChatReport) -> &LatencySummary {
    if chat.intended.count == 0 { &chat.send } else { &chat.intended }
}

impl DrillFigures for SteadyFigures {
    fn headline(&self) -> String {
        let [steady, after] = [&self.steady, &self.after].map(|chat| {
            format!("p50 {}, p99 {}", milliseconds(chat.intended.p50_us), milliseconds(chat.intended.p99_us))
        });
        let (rate, minutes) = (self.steady.acks_per_s, self.steady.measured_ms as f64 / 60_000.0);
        let failed = self.steady.failed;
        format!(
            "{rate:.0} acks/s for {minutes:.0} minutes: {steady}, {failed} sends failed; right after an overload {after}"
        )
    }

    fn text(&self) -> String {
        let header = ["load", "acks/s", "ack p50", "ack p99", "longest", "failed"].map(str::to_owned);
        let mut rows = vec![header.to_vec()];
        for (name, chat) in [
            ("as fast as acks come".to_owned(), &self.best),
            (format!("{} % of that", self.percent), &self.steady),
            ("too much".to_owned(), &self.overload),
            (format!("{} % again", self.percent), &self.after),
        ] {
            rows.push(vec![
                name,
                format!("{:.0}", chat.acks_per_s),
                milliseconds(waits(chat).p50_us),
                milliseconds(waits(chat).p99_us),
                milliseconds(waits(chat).max_us),
                chat.failed.to_string(),
            ]);
        }
        format!("{}\n", table(&rows))
    }
}
