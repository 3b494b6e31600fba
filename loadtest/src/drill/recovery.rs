//! Drill `recovery`: a node is filled, killed while people send, and started again. How long until it serves, and
//! how does that grow with its data?
//!
//! The node is alone: no other could serve meanwhile. It is filled once, and killed at each size.

mod filler;
mod report;
mod writer;

use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use clap::Args;
use futures_util::future::try_join_all;

use self::filler::Filler;
use self::report::goals;
use self::writer::{FillingWriter, Writing};
use super::faults::Wrong;
use super::{DrillReport, DrillSetting};
use crate::client::HttpClient;
use crate::flag_values::number;
use crate::folder_size::folder_bytes;
use crate::local::LocalCluster;

pub use self::report::{RecoveryFigures, RecoveryStep, Return};

/// Bytes of texts that are written between a start in good order, which leaves nothing to replay, and a kill. Twice as
/// much, for the log and for the state, fits into the memory of a node for writes: so the log since the start is what
/// is replayed, at each kill, however much there was before.
const REPLAYED_BYTES: u64 = 20 << 20;
/// How long the node may take to grow from one size to the next.
const FILLED_WITHIN: Duration = Duration::from_secs(3600);
/// How long it may take to come back.
const BACK_WITHIN: Duration = Duration::from_secs(300);
const REQUEST_WITHIN: Duration = Duration::from_secs(30);
/// How often the node's folder is looked at while it grows, and how often it is asked how much was written.
const LOOK_EVERY: Duration = Duration::from_millis(100);
const COUNT_EVERY: Duration = Duration::from_millis(10);
/// How often it is asked whether it is ready: so long a figure may be too long.
const ASK_EVERY: Duration = Duration::from_millis(10);
const GB: f64 = 1e9;

#[derive(Debug, Args)]
pub struct RecoveryArgs {
    /// The sizes of the node's data on disk at which it is killed, in rising order
    #[arg(long, default_value = "1,2,5", value_name = "GB,…", value_delimiter = ',', value_parser = gigabytes)]
    sizes: Vec<f64>,
    /// How many times the node is killed at each size
    #[arg(long, default_value_t = 3, value_name = "N", value_parser = number(1..=100))]
    kills: usize,
    /// Rooms, each with one sender
    #[arg(long, default_value_t = 32, value_name = "N", value_parser = number(1..=1_000))]
    rooms: usize,
    /// Bytes of a message
    #[arg(long, default_value_t = 16_000, value_name = "BYTES", value_parser = number(100..=16_384))]
    text_bytes: usize,
}

fn gigabytes(text: &str) -> Result<f64, String> {
    let size: f64 = text.parse().map_err(|_| "a number of GB".to_owned())?;
    if (0.001..=10_000.0).contains(&size) { Ok(size) } else { Err("0.001 to 10000".to_owned()) }
}

/// The node, and those who write to it.
struct FilledNode {
    cluster: LocalCluster,
    url: String,
    http: HttpClient,
    filler: Arc<Filler>,
    wrong: Wrong,
}

pub async fn run(
    args: &RecoveryArgs,
    setting: &DrillSetting,
) -> anyhow::Result<DrillReport<RecoveryFigures>> {
    ensure!(args.sizes.is_sorted_by(|one, next| one < next), "every size must be more than the one before");
    let cluster = setting.start(1, &[]).await?;
    let nodes = cluster.nodes(1)?;
    let http = HttpClient::among(&nodes, REQUEST_WITHIN)?;
    let mut writers = FillingWriter::crowd(&http, &setting.run_id, args.rooms).await?;
    let filler = Arc::new(Filler::new(args.text_bytes));
    let mut yard =
        FilledNode { cluster, url: nodes.first().to_owned(), http, filler, wrong: Wrong::default() };
    yard.cluster.stop(0).await?;
    let mut steps = Vec::new();
    for wanted_gb in args.sizes.iter().copied() {
        let begun = Instant::now();
        writers = yard.fill(writers, wanted_gb).await?;
        let (filled_s, mut returns) = (begun.elapsed().as_secs_f64(), Vec::new());
        eprintln!("{wanted_gb} GB after {filled_s:.0} s");
        for _ in 0..args.kills {
            let (back, who) = yard.kill(writers).await?;
            eprintln!(
                "killed; ready after {:.0} ms, first ack after {:.0} ms",
                back.ready_ms, back.first_ack_ms
            );
            returns.push(back);
            writers = who;
        }
        steps.push(RecoveryStep { wanted_gb, filled_s, returns });
    }
    let (rooms, text_bytes, goals) = (args.rooms, args.text_bytes, goals(&steps));
    let figures = RecoveryFigures { rooms, text_bytes, steps };
    Ok(DrillReport { drill: "recovery", figures, wrong: yard.wrong, goals })
}

impl FilledNode {
    /// Starts the node, lets them write until its folder has that size, and stops it in good order.
    async fn fill(
        &mut self,
        writers: Vec<FillingWriter>,
        wanted_gb: f64,
    ) -> anyhow::Result<Vec<FillingWriter>> {
        let mut writing = self.start(writers).await?;
        let (deadline, folder) = (Instant::now() + FILLED_WITHIN, self.cluster.data_folder(0)?);
        // Every room gets something, also when there is enough already.
        while writing.written()? < REPLAYED_BYTES || (folder_bytes(&folder)? as f64) < wanted_gb * GB {
            ensure!(
                Instant::now() < deadline,
                "the node does not hold {wanted_gb} GB within {FILLED_WITHIN:?}"
            );
            tokio::time::sleep(LOOK_EVERY).await;
        }
        self.cluster.stop(0).await?;
        writing.end().await
    }

    /// Starts the node, kills it while they write, starts it again, looks whether all rooms have what was
    /// acknowledged, and stops it in good order.
    async fn kill(&mut self, writers: Vec<FillingWriter>) -> anyhow::Result<(Return, Vec<FillingWriter>)> {
        let mut writing = self.start(writers).await?;
        let deadline = Instant::now() + FILLED_WITHIN;
        while writing.written()? < REPLAYED_BYTES {
            ensure!(
                Instant::now() < deadline,
                "no {REPLAYED_BYTES} bytes are written within {FILLED_WITHIN:?}"
            );
            tokio::time::sleep(COUNT_EVERY).await;
        }
        self.cluster.kill(0)?;
        let mut writers = writing.end().await?;
        let data_bytes = folder_bytes(&self.cluster.data_folder(0)?)?;
        let before = writers.clone();
        let begun = Instant::now();
        self.cluster.start(0, &[])?;
        let (ready, (first, all)) =
            tokio::try_join!(self.ready(), knock(&mut writers, &self.http, &self.filler))?;
        self.look(&before).await?;
        self.cluster.stop(0).await?;
        let ms = |at: Instant| at.saturating_duration_since(begun).as_secs_f64() * 1e3;
        let [ready_ms, first_ack_ms, all_rooms_ms] = [ready, first, all].map(ms);
        Ok((Return { data_bytes, ready_ms, first_ack_ms, all_rooms_ms }, writers))
    }

    /// The node starts, and when it is well they begin to write.
    async fn start(&mut self, writers: Vec<FillingWriter>) -> anyhow::Result<Writing> {
        self.cluster.start(0, &[])?;
        self.cluster.wait_well(1).await?;
        Writing::begin(writers, &self.url, &self.filler).await
    }

    /// When the node called itself ready.
    async fn ready(&self) -> anyhow::Result<Instant> {
        let deadline = Instant::now() + BACK_WITHIN;
        while !self.cluster.is_ready(0).await? {
            ensure!(Instant::now() < deadline, "the node is not ready within {BACK_WITHIN:?}");
            tokio::time::sleep(ASK_EVERY).await;
        }
        Ok(Instant::now())
    }

    /// Reads back what was acknowledged last.
    async fn look(&mut self, writers: &[FillingWriter]) -> anyhow::Result<()> {
        for writer in writers {
            self.wrong.logs += 1;
            let lost = writer.last_is_lost(&self.http, &self.filler).await?;
            self.wrong.lost_acks += u64::from(lost.is_some());
            self.wrong.explain(lost);
        }
        Ok(())
    }
}

/// When the first of them got an ack, and when all had one. The others begin after the first, so that they do not
/// take the node's time while it starts.
async fn knock(
    writers: &mut [FillingWriter],
    http: &HttpClient,
    filler: &Filler,
) -> anyhow::Result<(Instant, Instant)> {
    let (first, others) = writers.split_first_mut().context("nobody writes")?;
    let first = first.knock(http, filler, BACK_WITHIN).await?;
    let acks = try_join_all(others.iter_mut().map(|writer| writer.knock(http, filler, BACK_WITHIN))).await?;
    Ok((first, acks.into_iter().fold(first, Instant::max)))
}
