//! The spike as `mixed-day` runs it: its flags, and the record of its phases.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use clap::Args;
use goose::goose::Scenario;
use tokio::sync::{Mutex, Notify, mpsc};

use super::{Spike, SpikeCounts, SpikeOptions, SpikePhase, SpikeReport};
use crate::client::NodeUrls;
use crate::flag_values::number;
use crate::goal::Goal;
use crate::goose_attack::{self, AttackOptions, Sample, forward, transaction};
use crate::page::plot_over_time;
use crate::scenario::{Chart, Figure, Findings, Mark, Record, Setting, Steering, chart, figure};

/// Rows that may wait for goose: those of several seconds.
const ROWS_MAX: usize = 1 << 20;

#[derive(Debug, Clone, Args)]
pub(crate) struct SpikeArgs {
    /// Run these phases of a spike in place of the day. The kinds are send, http-send, history, rooms, search, login and
    /// crowd; a rate is per second. With `:retry`, users obey `retry_after_ms`
    #[arg(long, value_name = "KIND:RATE[:retry],…", value_delimiter = ',', conflicts_with_all = Steering::FLAGS)]
    spike: Vec<SpikePhase>,
    /// Seconds of load in each phase
    #[arg(long, default_value_t = 60, value_name = "S", value_parser = number(1..=3_600), requires = "spike")]
    spike_seconds: usize,
    /// The first seconds of each phase, which its rates and its p99 leave out
    #[arg(long, default_value_t = 0, value_name = "S", value_parser = number(0..=3_599), requires = "spike")]
    spike_warm_up: usize,
    /// Users of the spike, in rooms of three, each with a WebSocket
    #[arg(long, default_value_t = 3_000, value_name = "N", value_parser = number(1..=50_000), requires = "spike")]
    spike_users: usize,
    /// Users in other rooms, who together send 20 messages a second
    #[arg(long, default_value_t = 30, value_name = "N", value_parser = number(1..=1_000), requires = "spike")]
    spike_bystanders: usize,
    /// The nodes whose metrics count elections and lost links, if they are not those of `--url`
    #[arg(long, value_name = "URL,…", requires = "spike")]
    spike_metrics: Option<NodeUrls>,
    /// Write the plot of the spike as SVG
    #[arg(long, value_name = "FILE", requires = "spike")]
    spike_svg: Option<PathBuf>,
}

impl SpikeArgs {
    pub(crate) fn is_wanted(&self) -> bool {
        !self.spike.is_empty()
    }

    pub(crate) async fn run(&self, setting: &Setting, drain: Duration) -> anyhow::Result<Record> {
        eprintln!(
            "run {}: {} users sign up, enter their rooms and connect",
            setting.run_id, self.spike_users
        );
        let mut spike = Spike::prepare(SpikeOptions {
            nodes: setting.nodes.clone(),
            metrics: self.spike_metrics.as_ref().unwrap_or(&setting.nodes).clone(),
            server_pids: setting.server_pids.clone(),
            run_id: setting.run_id.clone(),
            users: self.spike_users,
            bystanders: self.spike_bystanders,
            sign_ups_at_once: setting.sign_ups_at_once,
            length_s: self.spike_seconds,
            warm_up_s: self.spike_warm_up,
            drain,
        })
        .await?;
        eprintln!("the spike begins; each attempt is counted and timed by itself");
        let (mut found, mut seconds, mut not_normal) = (Findings::default(), Vec::new(), 0);
        let attack = &setting.attack;
        let (reports, of_goose) = if attack.goose_reports.is_empty() && attack.thresholds.is_empty() {
            (self.phases(&spike).await, Vec::new())
        } else {
            self.phases_with_goose(&mut spike, attack).await?
        };
        for ((phase, report), number) in self.spike.iter().zip(reports).zip(1..) {
            let named =
                |figure: Figure| Figure { name: format!("{number}. {phase} {}", figure.name), ..figure };
            found.figures.extend(report.figures().into_iter().map(named));
            found.marks.push(Mark { at_s: seconds.len() as f64, text: report.phase });
            not_normal += u64::from(report.normal_after_s.is_none_or(|after_s| after_s > 2.0));
            seconds.extend(report.seconds);
        }
        found.goals.push(Goal::none_of("phases that take over 2 s to be normal again", not_normal));
        let curves = curves(&seconds);
        if let Some((path, svg)) = self.spike_svg.as_ref().zip(plot_over_time(&curves, &found.marks)) {
            std::fs::write(path, svg).with_context(|| format!("cannot write {}", path.display()))?;
        }
        found.charts.push(curves);
        match spike.check().await {
            Ok(check) => {
                let counts = [
                    ("acks checked", check.acked),
                    ("refused sends checked", check.refused),
                    ("listeners told to fetch", check.told_to_fetch),
                ];
                found.figures.extend(counts.map(|(name, count)| figure(name, count as f64, "", None)));
                found.wrong = check.wrong();
            }
            Err(error) => found.wrong.push(format!("{error:#}")),
        }
        found.wrong.extend(of_goose);
        Ok(setting.record("mixed_day_spike", found))
    }

    async fn phases(&self, spike: &Spike) -> Vec<SpikeReport> {
        let mut reports = Vec::new();
        for phase in &self.spike {
            let report = spike.phase(*phase).await;
            eprintln!("{}", report.text());
            reports.push(report);
        }
        reports
    }

    /// The same, while one goose user records all attempts. Also returns what goose complains of.
    async fn phases_with_goose(
        &self,
        spike: &mut Spike,
        attack: &AttackOptions,
    ) -> anyhow::Result<(Vec<SpikeReport>, Vec<String>)> {
        let (tell, rows) = mpsc::channel::<Sample>(ROWS_MAX);
        spike.rows = Some(tell.downgrade());
        let shared = Arc::new((Notify::new(), Mutex::new(rows)));
        let record = transaction("spike", &shared, |user, shared| {
            Box::pin(async move {
                shared.0.notify_one();
                let mut rows = shared.1.lock().await;
                // With tokio's budget it would record 128 rows for each turn of thousands of users.
                tokio::task::coop::unconstrained(forward(user, &mut rows, |_| {})).await
            })
        });
        let phases = async {
            shared.0.notified().await;
            let reports = self.phases(spike).await;
            // That ends the goose user.
            drop(tell);
            anyhow::Ok(reports)
        };
        let attack = AttackOptions { users: 1, ..attack.clone() };
        let scenario = Scenario::new("spike").register_transaction(record);
        tokio::try_join!(phases, goose_attack::run(&attack, scenario))
    }
}

fn curves(seconds: &[SpikeCounts]) -> Chart {
    let line = |count: fn(&SpikeCounts) -> u64| {
        seconds.iter().enumerate().map(|(at, second)| (at as f64, count(second) as f64)).collect()
    };
    let lines = vec![
        ("offered", line(|second| second.offered)),
        ("late", line(|second| second.late)),
        ("in time", line(|second| second.in_time)),
        ("refused", line(|second| second.refused)),
    ];
    chart("Spike", "requests a second", lines)
}
