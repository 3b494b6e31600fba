//! Drill `notifications`: many people are called through a push service that is slow and often fails. Do others
//! notice, what does the node need, and does everything arrive?

use std::time::{Duration, Instant};

use anyhow::Context;
use clap::Args;
use reqwest::Method;
use serde::Serialize;
use serde_json::{Value, json};

use super::DrillSetting;
use super::background_senders::Talkers;
use super::faults::Wrong;
use super::report::{DrillFigures, DrillReport, FigureRow, row, times_row};
use crate::client::{HttpClient, NodeUrls};
use crate::flag_values::{number, whole_seconds};
use crate::goal::Goal;
use crate::latency::LatencySummary;
use crate::process::memory_bytes;
use crate::push_service::{PushServiceStub, StubArgs, subscribe_phone};
use crate::scenario::Crowd;

/// People who are called. As many as one message may mention.
const PEOPLE: usize = 50;
const AT_ONCE: usize = 16;
const PATIENCE: Duration = Duration::from_secs(60);
const LOOK_EVERY: Duration = Duration::from_millis(250);
/// With `--gets-worse`: how long a slow response takes, and the pause, which is longer than `push.timeout_ms`.
const WORSE: (Duration, Duration) = (Duration::from_secs(1), Duration::from_secs(15));

#[derive(Debug, Args)]
pub struct NotificationsArgs {
    /// Notifications to send
    #[arg(long, default_value_t = 100_000, value_name = "N", value_parser = number(50..=1_000_000))]
    notifications: usize,
    #[command(flatten)]
    push_service: StubArgs,
    /// After a third of the notifications the push service takes 1 s, and after two thirds it responds with 429 for 15 s
    #[arg(long)]
    gets_worse: bool,
    /// Seconds for which other users send before the notifications begin
    #[arg(long, default_value = "20", value_name = "S", value_parser = whole_seconds(1..=600))]
    rest: Duration,
    /// Give up after this many seconds
    #[arg(long, default_value = "1200", value_name = "S", value_parser = whole_seconds(1..=36_000))]
    limit: Duration,
}

#[derive(Debug, Clone, Serialize)]
pub struct NotificationsFigures {
    pub notifications: usize,
    /// How many never arrived.
    pub missing: usize,
    /// How long it took from the first message until the last one arrived.
    pub took_ms: u64,
    /// Attempts that the push service refused.
    pub refused: u64,
    /// Requests for a notification that the push service had accepted before.
    pub repeated: u64,
    /// Requests during a pause that it had asked for.
    pub during_pause: u64,
    /// Memory of the node before.
    pub rest_bytes: u64,
    /// Memory of the node at the most.
    pub peak_bytes: u64,
    /// Acks of others before.
    pub others_before: LatencySummary,
    /// Acks of others meanwhile.
    pub others: LatencySummary,
}

pub async fn run(
    args: &NotificationsArgs,
    setting: &DrillSetting,
) -> anyhow::Result<DrillReport<NotificationsFigures>> {
    let service = PushServiceStub::start(None, args.push_service).await?;
    let cluster = setting.start(1, &service.settings()).await?;
    let nodes = cluster.nodes(1)?;
    let node = cluster.pids().first().copied().context("a node without a process")?;
    let (crowd, room) = gather(&nodes, &setting.run_id).await?;
    let talkers = Talkers::begin(&nodes, &setting.run_id, &[]).await?;

    let rest = Instant::now();
    tokio::time::sleep(args.rest).await;
    let rest_bytes = memory_bytes(node).context("no memory of the node")?;
    let begun = Instant::now();
    let messages = args.notifications.div_ceil(PEOPLE);
    let mut calling = Some(tokio::spawn(call_all(crowd, room, messages)));
    let wanted = messages * PEOPLE;
    let (mut peak_bytes, until) = (rest_bytes, begun + args.limit);
    while service.taken() < wanted && Instant::now() < until {
        tokio::time::sleep(LOOK_EVERY).await;
        if args.gets_worse && service.taken() >= wanted / 3 {
            service.slow_down(WORSE.0);
        }
        if args.gets_worse && service.taken() >= 2 * wanted / 3 {
            service.pause(WORSE.1);
        }
        peak_bytes = peak_bytes.max(memory_bytes(node).unwrap_or_default());
        if let Some(finished) = calling.take_if(|calling| calling.is_finished()) {
            finished.await.context("those who write")??;
        }
        anyhow::ensure!(
            service.taken() > 0 || service.refused() > 0 || begun.elapsed() < PATIENCE.min(args.limit),
            "no notification has reached the push service: run again with --keep, and read the node's log"
        );
    }
    let ended = Instant::now();
    anyhow::ensure!(
        !args.gets_worse || service.has_paused(),
        "the run ended before the pause: raise --notifications or --limit"
    );
    if let Some(calling) = calling {
        calling.await.context("those who write")??;
    }
    let mut acks = talkers.end(&[(rest, begun), (begun, ended)]).await?.acks.into_iter();
    let (others_before, others) = (acks.next().unwrap_or_default(), acks.next().unwrap_or_default());
    let missing = wanted.saturating_sub(service.taken());
    let ratio = others.p99_us as f64 / others_before.p99_us.max(1) as f64;
    let figures = NotificationsFigures {
        notifications: wanted,
        missing,
        took_ms: u64::try_from((ended - begun).as_millis()).unwrap_or(u64::MAX),
        refused: service.refused(),
        repeated: service.repeated(),
        during_pause: service.during_pause(),
        rest_bytes,
        peak_bytes,
        others_before,
        others,
    };
    let goals = vec![
        Goal::none_of("notifications that never arrived", missing as u64),
        Goal::none_of("notifications that were sent twice", figures.repeated),
        Goal::none_of("requests during a pause", figures.during_pause),
        Goal::below("others' ack p99 against before", 1.1, ratio, "times"),
    ];
    Ok(DrillReport { drill: "notifications", figures, wrong: Wrong::default(), goals })
}

/// People in one room, each with a device.
async fn gather(nodes: &NodeUrls, run_id: &str) -> anyhow::Result<(Crowd, String)> {
    let crowd = Crowd::gather(HttpClient::among(nodes, PATIENCE)?, run_id, 1 + PEOPLE, AT_ONCE).await?;
    for user in 1..=PEOPLE {
        subscribe_phone(&crowd, user).await?;
    }
    let room = crowd.hall(&format!("{run_id} called"), 0..=PEOPLE).await?.room;
    Ok((crowd, room))
}

/// The first user mentions all others in so many threads: each mention is a notification of its own.
async fn call_all(crowd: Crowd, room: String, messages: usize) -> anyhow::Result<()> {
    let speaker = crowd.http(0)?;
    let called: Vec<String> = crowd.sessions.into_iter().skip(1).map(|session| session.user).collect();
    let path = format!("/v1/rooms/{room}/messages");
    for number in 0..messages {
        let root = json!({ "cid": format!("r{number}"), "text": "What about this?" });
        let root: Value = speaker.request(Method::POST, &path, &Value::Null, Some(&root)).await?;
        let reply = json!({
            "cid": format!("t{number}"), "text": "Look here", "thread": root.get("seq"), "mentions": { "users": called },
        });
        speaker.request::<Value>(Method::POST, &path, &Value::Null, Some(&reply)).await?;
    }
    Ok(())
}

impl DrillFigures for NotificationsFigures {
    fn rows(&self) -> Vec<FigureRow> {
        vec![
            row(format!("{} notifications", self.notifications))
                .figure("took", self.took_ms as f64 / 1e3, "s")
                .cell("attempts refused", self.refused)
                .cell("lost", self.missing)
                .cell("twice", self.repeated)
                .cell("during a pause", self.during_pause)
                .megabytes("memory before", self.rest_bytes)
                .megabytes("peak memory", self.peak_bytes)
                .headline(&["took", "attempts refused", "lost", "peak memory"]),
            times_row("others' acks before", &self.others_before).headline(&["p99"]),
            times_row("others' acks meanwhile", &self.others).headline(&["p99"]),
        ]
    }
}
