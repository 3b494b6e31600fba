//! Drill `transfer`: `madang import` reads a made-up file in madang's own format, and `madang export` writes the cluster
//! out again, while a few other users talk.

mod seeded_file;

use std::collections::HashSet;
use std::fs::File;
use std::io::{BufRead, BufReader};
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use clap::Args;
use futures_util::{StreamExt, TryStreamExt};
use serde::{Deserialize, Serialize};

use super::DrillSetting;
use super::background_senders::{TEXT, Talkers};
use super::faults::Wrong;
use super::report::{DrillFigures, DrillReport, FigureRow, row};
use super::setting::QUICK_SETUP;
use crate::client::HttpClient;
use crate::flag_values::number;
use crate::goal::Goal;
use crate::latency::LatencySummary;
use crate::local::LocalCluster;
use crate::scenario::Crowd;
use crate::search::wait_indexed;
use seeded_file::{SeededFile, SeededRooms, check_pairs, pair};

/// Together they send 20 messages a second.
const OTHER_USERS: usize = 4;
/// The goal for the p99 of their acks.
const ACK_P99_MS: f64 = 100.0;
/// Requests at a time that create rooms, and that sign up.
const ROOMS_AT_ONCE: usize = 256;
const SIGN_UPS_AT_ONCE: usize = 32;
/// How long one request may take.
const PATIENCE: Duration = Duration::from_secs(60);

#[derive(Debug, Args)]
pub struct TransferDrillArgs {
    /// Messages in the file
    #[arg(long, default_value_t = 1_000_000, value_name = "N", value_parser = number(500..=100_000_000))]
    messages: usize,
    /// The rooms that they are in
    #[arg(long, value_enum, default_value = "groups", value_name = "KIND")]
    rooms: SeededRooms,
    /// Users in the file
    #[arg(long, default_value_t = 1_000, value_name = "N", value_parser = number(20..=100_000))]
    users: usize,
    /// Nodes of the cluster
    #[arg(long, default_value_t = 3, value_name = "N", value_parser = number(1..=9))]
    nodes: usize,
    /// The same seed gives the same file
    #[arg(long, default_value_t = 1, value_name = "N")]
    seed: u64,
    /// Afterwards, time the creation of so many direct rooms through the API, on a new cluster with as many users
    #[arg(long, value_name = "N", value_parser = number(1..=20_000_000))]
    create_rooms: Option<usize>,
}

/// One run of `madang import` or `madang export`.
#[derive(Debug, Clone, Serialize)]
pub struct MeasuredTransfer {
    pub seconds: f64,
    /// The most memory that the command has occupied.
    pub peak_memory_bytes: u64,
    /// Acks of the other users meanwhile.
    pub others: LatencySummary,
    /// Their messages that were refused with `overloaded`.
    pub refused_sends: u64,
}

/// Direct rooms that were created through the API.
#[derive(Debug, Clone, Serialize)]
pub struct MeasuredCreation {
    pub rooms: usize,
    pub seconds: f64,
}

#[derive(Debug, Clone, Serialize)]
pub struct TransferDrillFigures {
    /// Messages in the file.
    pub messages: usize,
    /// Rooms in the file.
    pub rooms: usize,
    /// Messages in the export, without those of the other users.
    pub exported_messages: usize,
    pub import: MeasuredTransfer,
    pub export: MeasuredTransfer,
    pub created: Option<MeasuredCreation>,
}

pub async fn run(
    args: &TransferDrillArgs,
    setting: &DrillSetting,
) -> anyhow::Result<DrillReport<TransferDrillFigures>> {
    let file = SeededFile { messages: args.messages, kind: args.rooms, users: args.users, seed: args.seed };
    file.check()?;
    check_pairs(args.create_rooms.unwrap_or(0), args.users)?;
    let mut figures = import_and_export(&file, args.nodes, setting).await?;
    if let Some(rooms) = args.create_rooms {
        figures.created = Some(create_rooms(rooms, args, setting).await?);
    }

    let TransferDrillFigures { messages, exported_messages, import, export, .. } = &figures;
    let mut wrong = Wrong::default();
    if exported_messages != messages {
        wrong.add_complaints(&[format!(
            "the file has {messages} messages, and the export {exported_messages}"
        )]);
    }
    let goals = vec![
        Goal::below("others' p99 during the import", ACK_P99_MS, import.others.p99_us as f64 / 1e3, "ms"),
        Goal::below("others' p99 during the export", ACK_P99_MS, export.others.p99_us as f64 / 1e3, "ms"),
        Goal::none_of("refused sends of others", import.refused_sends + export.refused_sends),
    ];
    Ok(DrillReport { drill: "transfer", figures, wrong, goals })
}

async fn import_and_export(
    file: &SeededFile,
    nodes: usize,
    setting: &DrillSetting,
) -> anyhow::Result<TransferDrillFigures> {
    let cluster = setting.start(nodes, &QUICK_SETUP).await?;
    let input = cluster.folder().join("seeded.jsonl");
    let output = cluster.folder().join("export");
    file.write(&input)?;
    let import = measure(&cluster, setting, &["import", "--yes", &input.to_string_lossy()]).await?;
    let indexed_after = wait_indexed(&cluster.nodes(nodes)?, None, file.messages).await?;
    eprintln!("the search index is ready {:.0} s later", indexed_after.as_secs_f64());
    let export = measure(&cluster, setting, &["export", &output.to_string_lossy()]).await?;
    Ok(TransferDrillFigures {
        messages: file.messages,
        rooms: file.rooms(),
        exported_messages: count_messages(&output.join("madang.jsonl"))?,
        import,
        export,
        created: None,
    })
}

/// Runs a command of `madang` while the other users talk.
async fn measure(
    cluster: &LocalCluster,
    setting: &DrillSetting,
    words: &[&str],
) -> anyhow::Result<MeasuredTransfer> {
    let command = cluster.command(0, words)?;
    let nodes = cluster.nodes(cluster.len())?;
    let talkers = Talkers::begin_some(OTHER_USERS, &nodes, &setting.run_id, &[]).await?;
    let begun = Instant::now();
    let peak_memory_bytes = command.run_for_peak_memory().await?;
    let ended = Instant::now();
    let seconds = (ended - begun).as_secs_f64();
    eprintln!("madang {} took {seconds:.1} s", words.join(" "));
    let mut talked = talkers.end_with_refusals(&[(begun, ended)]).await?;
    let others = talked.acks.pop().unwrap_or_default();
    let refused_sends = talked.refused.pop().unwrap_or_default();
    Ok(MeasuredTransfer { seconds, peak_memory_bytes, others, refused_sends })
}

/// The messages of an export, without those of the other users.
fn count_messages(path: &Path) -> anyhow::Result<usize> {
    #[derive(Deserialize)]
    struct CountedLine {
        r#type: String,
        #[serde(default)]
        text: String,
    }
    let file = File::open(path).with_context(|| format!("cannot read {}", path.display()))?;
    let mut messages = 0;
    for line in BufReader::new(file).lines() {
        let line: CountedLine = serde_json::from_str(&line?).context("a line of the export")?;
        messages += usize::from(line.r#type == "message" && line.text != TEXT);
    }
    Ok(messages)
}

async fn create_rooms(
    rooms: usize,
    args: &TransferDrillArgs,
    setting: &DrillSetting,
) -> anyhow::Result<MeasuredCreation> {
    let cluster = setting.start(args.nodes, &QUICK_SETUP).await?;
    let http = HttpClient::among(&cluster.nodes(args.nodes)?, PATIENCE)?;
    let crowd = &Crowd::gather(http, &setting.run_id, args.users, SIGN_UPS_AT_ONCE).await?;
    let begun = Instant::now();
    let making = (0..rooms).map(|room| async move {
        let [one, other] = pair(room, args.users);
        anyhow::Ok(crowd.direct(one, other).await?.room)
    });
    let made: HashSet<String> =
        futures_util::stream::iter(making).buffer_unordered(ROOMS_AT_ONCE).try_collect().await?;
    let seconds = begun.elapsed().as_secs_f64();
    ensure!(made.len() == rooms, "{rooms} requests have created {} rooms", made.len());
    Ok(MeasuredCreation { rooms, seconds })
}

impl DrillFigures for TransferDrillFigures {
    fn rows(&self) -> Vec<FigureRow> {
        let of_command = |name: &str, command: &MeasuredTransfer| {
            row(format!("{name} of {} messages in {} rooms", self.messages, self.rooms))
                .figure("took", command.seconds, "s")
                .figure("messages", self.messages as f64 / command.seconds, "/s")
                .megabytes("peak memory", command.peak_memory_bytes)
                .times("others'", &command.others)
                .headline(&["took", "messages", "peak memory", "others' p50", "others' p99"])
        };
        let of_creation = |created: &MeasuredCreation| {
            row(format!("{} direct rooms through the API", created.rooms))
                .figure("took", created.seconds, "s")
                .figure("rooms", created.rooms as f64 / created.seconds, "/s")
                .headline(&["took", "rooms"])
        };
        let mut rows = vec![of_command("import", &self.import), of_command("export", &self.export)];
        rows.extend(self.created.as_ref().map(of_creation));
        rows
    }
}
