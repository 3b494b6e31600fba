//! Drill `everybody`: one message mentions everybody in a large room, whose members are offline with a phone. What
//! does a notification cost, how many leave in a second, and do those of direct messages wait for them?

use std::time::{Duration, Instant};

use anyhow::ensure;
use clap::Args;
use futures_util::{StreamExt, TryStreamExt};
use reqwest::Method;
use serde::Serialize;
use serde_json::{Value, json};

use super::DrillSetting;
use super::faults::Wrong;
use super::report::{DrillFigures, DrillReport, FigureRow, row, times_row};
use super::setting::QUICK_SETUP;
use crate::accounts::patiently;
use crate::client::{HttpClient, SendMessage};
use crate::flag_values::{number, whole_ms, whole_seconds};
use crate::goal::Goal;
use crate::latency::LatencySummary;
use crate::local::LocalCluster;
use crate::push_service::{PushServiceStub, StubArgs, subscribe_phone};
use crate::scenario::{Crowd, join_room};

/// Requests at the same time during the set-up.
const SIGN_UPS_AT_ONCE: usize = 64;
const JOINS_AT_ONCE: usize = 128;
const PATIENCE: Duration = Duration::from_secs(60);
const LOOK_EVERY: Duration = Duration::from_millis(20);
/// The pause between two direct messages.
const DIRECT_EVERY: Duration = Duration::from_millis(50);
/// The reason of a direct message's notification.
const DIRECT: &str = "direct";

#[derive(Debug, Args)]
pub struct EverybodyArgs {
    /// Members of the room who are offline with a phone
    #[arg(long, default_value_t = 50_000, value_name = "N", value_parser = number(2..=99_999))]
    pub phones: usize,
    /// Direct messages before the mention, and as many right after it, each in a room of its own
    #[arg(long, default_value_t = 40, value_name = "N", value_parser = number(1..=1_000))]
    pub directs: usize,
    /// Milliseconds that the push service takes to respond
    #[arg(long = "answer-ms", default_value = "100", value_name = "MS", value_parser = whole_ms(0..=10_000))]
    pub answer: Duration,
    /// Shards of the node
    #[arg(long, default_value_t = 8, value_name = "N", value_parser = number(1..=1_024))]
    pub shards: usize,
    /// Stop this many seconds after the mention, and report the figures so far
    #[arg(long, default_value = "600", value_name = "S", value_parser = whole_seconds(1..=36_000))]
    pub limit: Duration,
}

#[derive(Debug, Clone, Serialize)]
pub struct EverybodyFigures {
    pub phones: usize,
    /// Those that were notified within the limit.
    pub notified: usize,
    /// From the mention to the last notification, or to the limit.
    pub seconds: f64,
    /// The node's CPU time meanwhile.
    pub cpu_seconds: f64,
    /// From a direct message to its notification, before the mention.
    pub direct_before: LatencySummary,
    /// The same after the mention.
    pub direct_during: LatencySummary,
    /// Direct messages after the mention whose notification did not arrive within the limit.
    pub direct_missing: usize,
}

pub async fn run(
    args: &EverybodyArgs,
    setting: &DrillSetting,
) -> anyhow::Result<DrillReport<EverybodyFigures>> {
    ensure!(2 * args.directs <= args.phones, "--phones must be at least twice --directs");
    let (service, shards) =
        (PushServiceStub::start(None, StubArgs::taking(args.answer)).await?, args.shards.to_string());
    let mut settings = vec![("MADANG_RAFT__SHARDS", shards.as_str())];
    settings.extend(service.settings());
    settings.extend(QUICK_SETUP);
    let cluster = setting.start(1, &settings).await?;
    let (sender, room, directs) = populate(&cluster, args, &setting.run_id).await?;
    let (before, during) = directs.split_at(args.directs);

    let (_, missing) = time_directs(&sender, before, &service, Instant::now() + PATIENCE).await?;
    ensure!(missing == 0, "{missing} direct messages caused no notification on a quiet node");
    let direct_before = service.take_delays(DIRECT);

    let (cpu_before, begun) = (cluster.cpu_total()?, Instant::now());
    let mention = json!({ "cid": "all", "text": "Look here", "mentions": { "room": true } });
    let path = format!("/v1/rooms/{room}/messages");
    sender.request::<Value>(Method::POST, &path, &Value::Null, Some(&mention)).await?;
    let until = begun + args.limit;
    let watch_crowd = async {
        while service.taken() < args.phones && Instant::now() < until {
            tokio::time::sleep(LOOK_EVERY).await;
        }
        anyhow::Ok((service.taken(), begun.elapsed(), cluster.cpu_total()?.saturating_sub(cpu_before)))
    };
    let ((notified, took, cpu), (waited, direct_missing)) =
        tokio::try_join!(watch_crowd, time_directs(&sender, during, &service, until))?;
    let direct_during = service.delays(DIRECT);

    // A notification that is missing has waited at least since the last direct message.
    let missing_for_s = if direct_missing > 0 { waited.as_secs_f64() } else { 0.0 };
    let later_s = (direct_during.max_us as f64 / 1e6).max(missing_for_s) - direct_before.max_us as f64 / 1e6;
    let goals = vec![
        Goal::none_of("phones not notified within the limit", args.phones.saturating_sub(notified) as u64),
        Goal::none_of("direct messages not notified within the limit", direct_missing as u64),
        Goal::below("extra delay of the slowest direct message's notification", 1.0, later_s, "s"),
    ];
    let figures = EverybodyFigures {
        phones: args.phones,
        notified,
        seconds: took.as_secs_f64(),
        cpu_seconds: cpu.as_secs_f64(),
        direct_before,
        direct_during,
        direct_missing,
    };
    Ok(DrillReport { drill: "everybody", figures, wrong: Wrong::default(), goals })
}

/// Returns the owner of the large room, that room, and the owner's direct rooms with some of its members.
async fn populate(
    cluster: &LocalCluster,
    args: &EverybodyArgs,
    run_id: &str,
) -> anyhow::Result<(HttpClient, String, Vec<String>)> {
    let begun = Instant::now();
    cluster.tune(&json!({ "joins.per_s": 0 })).await?;
    let http = HttpClient::among(&cluster.nodes(1)?, PATIENCE)?;
    let crowd = Crowd::gather(http, run_id, 1 + args.phones, SIGN_UPS_AT_ONCE).await?;
    let room = crowd.hall("everybody", [0]).await?.room;
    let entering = (1..=args.phones).map(|user| {
        let (crowd, room) = (&crowd, room.as_str());
        async move {
            join_room(&crowd.http(user)?, room).await?;
            subscribe_phone(crowd, user).await
        }
    });
    futures_util::stream::iter(entering).buffer_unordered(JOINS_AT_ONCE).try_collect::<Vec<()>>().await?;
    let mut directs = Vec::new();
    for user in 1..=2 * args.directs {
        directs.push(crowd.direct(0, user).await?.room);
    }
    cluster.wait_quiet().await?;
    eprintln!("{} phones are in the room after {:.0} s", args.phones, begun.elapsed().as_secs_f64());
    Ok((crowd.http(0)?, room, directs))
}

/// Sends a message to each room, and waits for the notifications. Returns how long it waited after the last send, and
/// how many are missing.
async fn time_directs(
    sender: &HttpClient,
    rooms: &[String],
    service: &PushServiceStub,
    until: Instant,
) -> anyhow::Result<(Duration, usize)> {
    for room in rooms {
        tokio::time::sleep(DIRECT_EVERY).await;
        let message = SendMessage { room, cid: "direct", text: "Only for you", after: None };
        patiently(PATIENCE, || sender.send(message)).await?;
    }
    let sent = Instant::now();
    loop {
        let missing = rooms.len().saturating_sub(usize::try_from(service.delays(DIRECT).count)?);
        if missing == 0 || Instant::now() >= until {
            return Ok((sent.elapsed(), missing));
        }
        tokio::time::sleep(LOOK_EVERY).await;
    }
}

impl DrillFigures for EverybodyFigures {
    fn rows(&self) -> Vec<FigureRow> {
        let notified = self.notified as f64;
        let cpu_us = (self.notified > 0).then(|| self.cpu_seconds * 1e6 / notified);
        vec![
            row(format!("{} phones", self.phones))
                .cell("notified", self.notified)
                .figure("took", self.seconds, "s")
                .figure("notifications", notified / self.seconds, "/s")
                .figure("CPU of a notification", cpu_us, "µs")
                .headline(&["took", "notifications", "CPU of a notification"]),
            times_row("direct message's notification before", &self.direct_before).headline(&["max"]),
            times_row("meanwhile", &self.direct_during).headline(&["max"]),
        ]
    }
}
