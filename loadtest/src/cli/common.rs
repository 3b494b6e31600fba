//! What the command lines of all scenarios have in common: the nodes, the users, and where the result goes.

use std::path::PathBuf;

use anyhow::Context;
use clap::Args;

use super::own_nodes::OwnNodesArgs;
use super::row::RowArgs;
use crate::accounts::fresh_run_id;
use crate::client::NodeUrls;
use crate::goose_attack::{AttackOptions, Tables};
use crate::local::LocalCluster;
use crate::report::write_json;
use crate::run_outcome::RunOutcome;
use crate::scenario::Record;

#[derive(Debug, Args)]
pub(super) struct CommonArgs {
    /// The URL of a node, or those of all nodes of a cluster, separated by commas. Users are spread over them; in
    /// `replay` and `life` a user moves to the next node when its own fails
    #[arg(
        long,
        visible_alias = "nodes",
        value_name = "URL,…",
        default_value = "http://127.0.0.1:7300",
        env = "MADANG_URL"
    )]
    pub(super) url: NodeUrls,
    #[command(flatten)]
    pub(super) own: OwnNodesArgs,
    /// The prefix of all user names and room titles: up to 8 characters of a-z and 0-9. By default each run has a new
    /// one; a run with the same id continues with the same users
    #[arg(long, value_parser = run_id)]
    run_id: Option<String>,
    /// Concurrent sign-ups; each costs the server a password hash
    #[arg(long, default_value_t = 4, value_name = "N")]
    pub(super) sign_ups: usize,
    /// Timeout of one attempt of a request, in milliseconds
    #[arg(long, default_value_t = 10_000, value_name = "MS")]
    pub(super) timeout_ms: u64,
    /// Connections opened per second
    #[arg(long, default_value_t = 500, value_name = "N")]
    ramp: usize,
    /// Write the result as JSON
    #[arg(long, value_name = "FILE")]
    pub(super) report_json: Option<PathBuf>,
    /// Write the result as one HTML page, with charts
    #[arg(long, value_name = "FILE")]
    report_html: Option<PathBuf>,
    #[command(flatten)]
    row: RowArgs,
    /// Write goose's own report, as .md, .json or .html, whose charts need the internet; may be given more than once
    #[arg(long, value_name = "FILE")]
    goose_report: Vec<PathBuf>,
    /// A threshold of goose, such as 'error-rate<1%'; may be repeated. 'p95<50ms for ROW' judges one row, such as 'WS send'
    /// in `chat` or 'WS hot ack' in `hot-room`. It is checked at the end, and the report lists a missed one as WRONG
    #[arg(long, value_name = "RULE")]
    threshold: Vec<String>,
}

impl CommonArgs {
    pub(super) fn run_id(&self) -> String {
        self.run_id.clone().unwrap_or_else(fresh_run_id)
    }

    /// Starts nodes for this run alone, if that is wanted; the run then goes to them.
    pub(super) async fn start_own(
        &mut self,
        settings: &[(&str, &str)],
    ) -> anyhow::Result<Option<LocalCluster>> {
        self.start_own_with_spare(settings, 0).await
    }

    /// The same, and so many more nodes are prepared to join later.
    pub(super) async fn start_own_with_spare(
        &mut self,
        settings: &[(&str, &str)],
        spare: usize,
    ) -> anyhow::Result<Option<LocalCluster>> {
        let own = self.own.start(settings, spare).await?;
        if let Some((cluster, count)) = &own {
            self.url = cluster.nodes(*count)?;
        }
        Ok(own.map(|(cluster, _)| cluster))
    }

    /// Prints a record and writes it down.
    pub(super) fn conclude(&self, record: &Record) -> anyhow::Result<RunOutcome> {
        print!("{}", record.text());
        if let Some(path) = &self.report_json {
            write_json(path, record)?;
        }
        self.write_pages(|| record.clone())?;
        Ok(if record.wrong.is_empty() { RunOutcome::Clean } else { RunOutcome::Faulty })
    }

    /// Writes the run's own page, and its row of the page of benchmarks, if they are wanted.
    pub(super) fn write_pages(&self, record: impl FnOnce() -> Record) -> anyhow::Result<()> {
        if self.report_html.is_none() && !self.row.is_wanted() {
            return Ok(());
        }
        let record = record();
        if let Some(path) = &self.report_html {
            std::fs::write(path, record.html())
                .with_context(|| format!("cannot write {}", path.display()))?;
        }
        self.row.write(&record.scenario.replace('_', "-"), || record.headline())
    }

    pub(super) fn attack(&self) -> AttackOptions {
        AttackOptions {
            url: self.url.first().to_owned(),
            users: 0,
            ramp: self.ramp,
            goose_reports: self.goose_report.clone(),
            thresholds: self.threshold.clone(),
            tables: Tables::Printed,
        }
    }
}

fn run_id(text: &str) -> Result<String, String> {
    let fits = (1..=8).contains(&text.len());
    if fits && text.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit()) {
        Ok(text.to_owned())
    } else {
        Err("1 to 8 characters of a-z 0-9".to_owned())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn run_ids_fit_into_user_names() {
        assert!(run_id(&fresh_run_id()).is_ok());
        for bad in ["", "A", "a-b", "123456789"] {
            assert!(run_id(bad).is_err(), "{bad:?}");
        }
    }
}
