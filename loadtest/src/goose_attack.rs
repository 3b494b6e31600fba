//! Runs users under goose: its configuration, and rows of its report for what is not HTTP.

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use anyhow::{anyhow, bail};
use futures_util::future::BoxFuture;
use goose::config::GooseConfiguration;
use goose::goose::{GooseUser, Scenario, Transaction, TransactionResult};
use goose::metrics::GooseMetrics;
use goose::test_plan::TestPlan;
use goose::threshold::ThresholdResult;
use goose::{GooseAttack, GooseError, GooseScheduler, client::GooseClientBuilder};
use tokio::sync::mpsc;

use crate::client::ClientError;

/// Goose cannot interrupt a transaction, so none lasts longer.
pub(crate) const TURN: Duration = Duration::from_secs(1);

/// Whether goose prints its tables at the end.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Tables {
    /// It does.
    Printed,
    /// It does not.
    Hidden,
}

/// How goose is to run.
#[derive(Debug, Clone)]
pub struct AttackOptions {
    /// A node's address, of which goose only makes a heading.
    pub url: String,
    /// Number of goose users.
    pub users: usize,
    /// Users started per second.
    pub ramp: usize,
    /// Goose's own reports, by ending: `.md`, `.json` or `.html`.
    pub goose_reports: Vec<PathBuf>,
    /// Goose's thresholds, for example `p95<50ms for WS send`.
    pub thresholds: Vec<String>,
    /// Goose's tables on standard output.
    pub tables: Tables,
}

/// One row to be recorded: method `WS`, and this.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Sample {
    /// What was done.
    pub operation: &'static str,
    /// How long it took.
    pub took: Duration,
    /// The error's code and text, if it failed.
    pub failure: Option<(u16, String)>,
}

impl Sample {
    /// Something that worked.
    pub fn good(operation: &'static str, took: Duration) -> Self {
        Self { operation, took, failure: None }
    }

    /// Something that began at `started` and has ended now, with this error or none.
    pub fn of(operation: &'static str, started: Instant, error: Option<&ClientError>) -> Self {
        let failure =
            error.map(|error| (error.refusal().map_or(0, |refusal| refusal.code), error.to_string()));
        Self { operation, took: started.elapsed(), failure }
    }
}

/// Writes a row into goose's report.
pub async fn record(user: &mut GooseUser, sample: &Sample) -> TransactionResult {
    let (ok, code, text) = match &sample.failure {
        None => (true, 200, None),
        Some((code, text)) => (false, *code, Some(text.as_str())),
    };
    user.record_custom_request_duration("WS", sample.operation, sample.took, ok, Some(code), text).await
}

/// A transaction that calls `step` with a state that all users share.
pub(crate) fn transaction<S: Send + Sync + 'static>(
    name: &str,
    state: &Arc<S>,
    step: for<'a> fn(&'a mut GooseUser, Arc<S>) -> BoxFuture<'a, TransactionResult>,
) -> Transaction {
    let state = Arc::clone(state);
    Transaction::new(Arc::new(move |user| step(user, Arc::clone(&state)))).set_name(name)
}

/// One turn of a goose user whose work is done by other tasks: writes their rows into goose's report, and shows each to
/// `inspect`. The user ends when those tasks have ended.
pub(crate) async fn forward(
    user: &mut GooseUser,
    rows: &mut mpsc::Receiver<Sample>,
    inspect: impl Fn(&Sample),
) -> TransactionResult {
    let end = tokio::time::Instant::now() + TURN;
    while let Ok(row) = tokio::time::timeout_at(end, rows.recv()).await {
        let Some(sample) = row else {
            finish(user);
            break;
        };
        inspect(&sample);
        record(user, &sample).await?;
    }
    Ok(())
}

/// Lets this goose user end after the transaction that runs now. The attack ends when all have ended.
pub fn finish(user: &mut GooseUser) {
    user.config.iterations = Some(1);
}

/// Runs one scenario until all its users have finished. Answers what goose found wrong with the run, in words:
/// thresholds that were missed, reports that could not be written. What was measured counts all the same.
///
/// # Errors
/// The run did not begin.
pub async fn run(options: &AttackOptions, scenario: Scenario) -> anyhow::Result<Vec<String>> {
    let begun = Arc::new(AtomicBool::new(false));
    let scenario = scenario.register_transaction(note_begin(&begun));
    execute(configuration(options, None)?, scenario, || begun.load(Ordering::Acquire)).await
}

/// As [`run`], for a caller who knows whether a user has begun.
pub(crate) async fn execute(
    configuration: GooseConfiguration,
    scenario: Scenario,
    has_begun: impl Fn() -> bool,
) -> anyhow::Result<Vec<String>> {
    let attack = GooseAttack::initialize_with_config(configuration)?
        .set_client_builder_without_cookies(GooseClientBuilder::new().without_cookies())?
        // In turns, all light transactions would come at the beginning.
        .set_scheduler(GooseScheduler::Random)
        .register_scenario(scenario);
    match attack.execute().await {
        Ok(_) => Ok(Vec::new()),
        Err(error) if has_begun() => Ok(complaints(&error)),
        Err(error) => Err(anyhow!(complaints(&error).join("; ")).context("goose")),
    }
}

/// Notes that a user is at work: whatever goose says from then on, there is something to report.
fn note_begin(begun: &Arc<AtomicBool>) -> Transaction {
    let note = transaction("begin", begun, |_, begun| {
        begun.store(true, Ordering::Release);
        Box::pin(async { Ok(()) })
    });
    note.set_on_start()
}

/// What goose says, in words; its own are without the details of an option.
fn complaints(error: &GooseError) -> Vec<String> {
    match error {
        GooseError::ThresholdsFailed { failed, metrics } => {
            failed.iter().map(|result| missed_threshold(result, metrics)).collect()
        }
        GooseError::InvalidOption { option, value, detail } => vec![format!("{option} {value}: {detail}")],
        other => vec![other.to_string()],
    }
}

/// A threshold without samples usually names a row of another scenario, so the rows of this run are listed.
fn missed_threshold(result: &ThresholdResult, metrics: &GooseMetrics) -> String {
    let missed = format!("threshold {} missed: observed {}", result.rule, result.observed);
    if result.value.is_some() || metrics.requests.is_empty() {
        return missed;
    }
    let mut rows: Vec<String> = metrics.requests.keys().map(|row| format!("'{row}'")).collect();
    rows.sort();
    format!("{missed}; the rows of this run are {}", rows.join(", "))
}

/// With a plan, `users` and `ramp` are not used.
pub(crate) fn configuration(
    options: &AttackOptions,
    plan: Option<&TestPlan>,
) -> anyhow::Result<GooseConfiguration> {
    // Goose takes a plan from its command line only.
    let line = plan.map(|plan| format!("--test-plan={plan}"));
    let mut configuration = GooseConfiguration::parse_args_default(line.as_slice())?;
    configuration.host = Some(options.url.clone());
    if plan.is_none() {
        configuration.users = Some(options.users);
        configuration.increase_rate = Some(options.ramp.max(1).to_string());
        // Everybody connects while users are still being added; those rows count too.
        configuration.no_reset_metrics = true;
    }
    configuration.no_telnet = true;
    configuration.no_transaction_metrics = true;
    configuration.no_scenario_metrics = true;
    configuration.no_status_codes = true;
    configuration.quiet = 1;
    configuration.no_print_metrics = options.tables == Tables::Hidden;
    configuration.threshold = options.thresholds.clone();
    // A run that is cut off has lost deliveries, which would be told as the server's.
    configuration.no_threshold_abort = true;
    for report in &options.goose_reports {
        let ending = report.extension().and_then(|ending| ending.to_str());
        if !matches!(ending, Some("md" | "json" | "html")) {
            bail!("goose's report {} must end in .md, .json or .html", report.display());
        }
        configuration.report_file.push(report.display().to_string());
    }
    Ok(configuration)
}

#[cfg(test)]
mod tests {
    use goose::goose::TransactionFunction;

    use super::*;

    fn options(report: &str) -> AttackOptions {
        AttackOptions {
            url: "http://127.0.0.1:1".into(),
            users: 3,
            ramp: 0,
            goose_reports: vec![report.into()],
            thresholds: vec![],
            tables: Tables::Printed,
        }
    }

    #[test]
    fn reports_of_an_unknown_kind_are_refused() {
        assert!(configuration(&options("a.pdf"), None).is_err());
        assert!(configuration(&options("a"), None).is_err());
        assert_eq!(configuration(&options("a.md"), None).unwrap().report_file, ["a.md"]);
    }

    /// A scenario whose users write one row and go.
    fn one_row() -> Scenario {
        let row: TransactionFunction = Arc::new(|user| {
            Box::pin(async move {
                finish(user);
                record(user, &Sample::good("send", Duration::from_millis(5))).await
            })
        });
        Scenario::new("one row").register_transaction(Transaction::new(row).set_name("send"))
    }

    #[tokio::test]
    async fn a_missed_threshold_is_told_after_the_run_and_ends_nothing() {
        let dir = tempfile::tempdir().unwrap();
        let report = dir.path().join("goose.json");
        let thresholds = vec!["p95<1ms for WS send".to_owned(), "p95<10s for WS send".to_owned()];
        let options =
            AttackOptions { thresholds, tables: Tables::Hidden, ..options(report.to_str().unwrap()) };
        let wrong = run(&options, one_row()).await.unwrap();
        assert_eq!(wrong.len(), 1, "{wrong:?}");
        assert!(wrong[0].starts_with("threshold p95<1ms for WS send missed: observed 5"), "{wrong:?}");
        assert!(report.metadata().unwrap().len() > 0);
    }

    #[tokio::test]
    async fn a_threshold_for_a_row_that_the_run_lacks_is_told_with_the_rows_that_it_has() {
        let thresholds = vec!["p95<10s for WS hot ack".to_owned()];
        let options =
            AttackOptions { thresholds, goose_reports: vec![], tables: Tables::Hidden, ..options("a.md") };
        let wrong = run(&options, one_row()).await.unwrap();
        assert!(wrong[0].ends_with("no samples; the rows of this run are 'WS send'"), "{wrong:?}");
    }

    #[tokio::test]
    async fn a_rule_that_goose_does_not_know_ends_the_run_before_it_begins() {
        let options = AttackOptions { thresholds: vec!["as fast as can be".to_owned()], ..options("a.md") };
        let error = run(&options, one_row()).await.unwrap_err();
        assert!(format!("{error:#}").contains("as fast as can be"), "{error:#}");
    }

    #[test]
    fn a_ramp_of_zero_still_starts_users() {
        assert_eq!(configuration(&options("a.json"), None).unwrap().increase_rate.as_deref(), Some("1"));
    }
}
