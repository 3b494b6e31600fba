//! The command line of `replay`.

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use anyhow::{bail, ensure};
use clap::Args;
use tokio::sync::Notify;

use super::common::CommonArgs;
use crate::client::Restarts;
use crate::local::{LocalCluster, REPLAY_SETTINGS};
use crate::replay;
use crate::replay::{KillCount, ReplayGrowth, ReplayOptions, ReplayReport, kill_in_turn, run_growing};
use crate::report::{replay_text, write_json};
use crate::run_outcome::RunOutcome;
use crate::scenario::Knob;

#[derive(Debug, Args)]
pub(super) struct ReplayArgs {
    /// Folder of logs (*.raw.txt, else *.txt and *.log), or one log
    #[arg(long, value_name = "DIR")]
    log: PathBuf,
    /// How many times faster than it was; 0: as fast as possible
    #[arg(long, default_value_t = 0.0)]
    speed: f64,
    /// Let every nick have up to N sends under way in each room. Then only each nick's own order is
    /// compared; without it a line goes out when the one before it is acknowledged, and the room must
    /// equal the file
    #[arg(long, value_name = "N")]
    pipeline: Option<usize>,
    /// Go on when the server is stopped or killed and started again: reconnect and repeat what was not
    /// answered
    #[arg(long)]
    tolerate_restarts: bool,
    /// Kill one of the own nodes after the other with -9 and start it again, each so many seconds after the cluster is
    /// well; an error if the play is over before each was killed once. While the cluster grows: so many seconds after the
    /// last one is back, and no such error
    #[arg(long, value_name = "S", requires = "own_nodes", value_parser = clap::value_parser!(u64).range(1..=3_600))]
    kill_every: Option<u64>,
    /// Let more nodes join the own ones from the first line on, until there are so many: first up to three, then the
    /// others. The rooms are read back when the cluster has grown. Without --grow-to-shards it splits its shards by itself,
    /// after 5 s instead of its default wait
    #[arg(long, value_name = "N", requires = "own_nodes", value_parser = clap::value_parser!(u16).range(1..=64))]
    grow_to_nodes: Option<u16>,
    /// Split the shards of the own nodes meanwhile, with `madang shards`, until there are so many
    #[arg(long, value_name = "N", requires = "own_nodes", value_parser = clap::value_parser!(u16).range(1..=1_024))]
    grow_to_shards: Option<u16>,
    /// Give up a command after so many seconds of trying
    #[arg(long, default_value_t = 120, value_name = "S")]
    give_up_after: u64,
    #[command(flatten)]
    common: CommonArgs,
}

impl ReplayArgs {
    /// Plays the logs, compares, and prints the report.
    pub(super) async fn run(mut self, knobs: Vec<Knob>) -> anyhow::Result<RunOutcome> {
        if !self.speed.is_finite() || self.speed < 0.0 {
            bail!("--speed must be 0 or more");
        }
        let first = self.common.own.count().unwrap_or(0);
        let last = self.grow_to_nodes.map_or(first, usize::from);
        ensure!(last >= first, "--grow-to-nodes must be at least {first}, as --own-nodes");
        let mut settings = REPLAY_SETTINGS.to_vec();
        if last > first && self.grow_to_shards.is_none() {
            settings.push(("MADANG_RAFT__SPLIT_AFTER_MS", "5000"));
        }
        let mut cluster = self.common.start_own_with_spare(&settings, last - first).await?;
        let outcome = self.play(cluster.as_mut(), knobs).await;
        if let Some(cluster) = &mut cluster
            && !matches!(outcome, Ok(RunOutcome::Clean))
        {
            cluster.keep_files();
        }
        outcome
    }

    async fn play(&self, cluster: Option<&mut LocalCluster>, knobs: Vec<Knob>) -> anyhow::Result<RunOutcome> {
        let options = self.options();
        let report = match (cluster, self.kill_every.map(Duration::from_secs)) {
            (Some(cluster), kill_every) if self.grow_to_nodes.or(self.grow_to_shards).is_some() => {
                run_growing(&options, cluster, ReplayGrowth { shards: self.grow_to_shards, kill_every })
                    .await?
            }
            (Some(cluster), Some(every)) => play_through_kills(&options, cluster, every).await?,
            _ => replay::run(&options).await?,
        };
        print!("{}", replay_text(&report));
        if let Some(path) = &self.common.report_json {
            write_json(path, &report)?;
        }
        self.common.write_pages(|| report.record(knobs))?;
        Ok(if report.differences == 0 && report.wrong.is_empty() {
            RunOutcome::Clean
        } else {
            RunOutcome::Faulty
        })
    }

    fn options(&self) -> ReplayOptions {
        let tolerates = self.tolerate_restarts || self.kill_every.is_some();
        ReplayOptions {
            nodes: self.common.url.clone(),
            log: self.log.clone(),
            speed: self.speed,
            // The protocol allows 256 commands under way.
            pipeline: self.pipeline.map(|window| window.clamp(1, 200)),
            restarts: if tolerates { Restarts::Tolerated } else { Restarts::Fatal },
            run_id: self.common.run_id(),
            sign_ups_at_once: self.common.sign_ups,
            command_timeout: Duration::from_millis(self.common.timeout_ms),
            give_up_after: Duration::from_secs(self.give_up_after),
            attack: self.common.attack(),
            is_playing: Arc::new(AtomicBool::new(false)),
        }
    }
}

async fn play_through_kills(
    options: &ReplayOptions,
    cluster: &mut LocalCluster,
    every: Duration,
) -> anyhow::Result<ReplayReport> {
    let (over, nodes) = (Notify::new(), cluster.len());
    let play = async {
        let report = replay::run(options).await;
        over.notify_one();
        report
    };
    let (report, kills) = tokio::try_join!(play, kill_in_turn(cluster, every, &options.is_playing, &over))?;
    let KillCount { before, while_playing } = kills;
    println!("kills: {while_playing} while playing, {before} before");
    ensure!(
        while_playing >= nodes || report.differences > 0,
        "the play was over before each of {nodes} nodes was killed: give it more logs, a --speed, or a shorter --kill-every"
    );
    Ok(report)
}
