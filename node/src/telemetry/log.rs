//! Logs to standard error as text or JSON, with a filter that can change at runtime.
//!
//! Logging never blocks: lines wait in a bounded queue, and one thread writes them. Lines that do not fit are
//! dropped and counted.

use std::fs::File;
use std::io::{self, IsTerminal, Write};
use std::os::fd::AsFd;
use std::sync::OnceLock;
use std::time::Duration;

use anyhow::Context;
use tracing::{Dispatch, Level, Metadata};
use tracing_appender::non_blocking::{ErrorCounter, NonBlocking, NonBlockingBuilder, WorkerGuard};
use tracing_subscriber::filter::{FilterExt, LevelFilter, ParseError, filter_fn};
use tracing_subscriber::layer::{Filter, Layered, SubscriberExt};
use tracing_subscriber::util::SubscriberInitExt;
use tracing_subscriber::{EnvFilter, Layer, Registry, fmt, reload};

use super::bounded_write::run_with_timeout;
use super::traces::{self, TracesEnd};
use crate::config::{Log, LogFormat, Traces};

/// The time limit for writing the last lines.
const WRITTEN_WITHIN: Duration = Duration::from_secs(2);

/// Modules that log message contents and user names at debug and trace level. No filter can enable these
/// events.
const PRIVATE_LOG_TARGETS: [&str; 1] = ["ractor_cluster::net"];

/// The process has one log, however many nodes run in it.
static DROPPED: OnceLock<ErrorCounter> = OnceLock::new();

/// Changes the log filter at runtime.
#[derive(Debug, Clone)]
pub struct LogFilter(reload::Handle<EnvFilter, Registry>);

impl LogFilter {
    /// Replaces the filter.
    ///
    /// # Errors
    /// The text is not a valid filter; the old one stays in force.
    pub fn set_filter(&self, filter: &str) -> anyhow::Result<()> {
        self.0.reload(parse_filter(filter)?)?;
        Ok(())
    }
}

/// Keeps the log open. Dropping it writes the waiting lines and sends the waiting traces, if somebody takes them.
#[derive(Debug)]
#[must_use]
pub struct LogGuard(Option<WorkerGuard>, Option<TracesEnd>);

impl Drop for LogGuard {
    fn drop(&mut self) {
        let ends = (self.0.take(), self.1.take());
        run_with_timeout(WRITTEN_WITHIN, move || drop(ends));
    }
}

/// Starts logging, and traces, for the whole process. Called once, by `main`.
///
/// # Errors
/// The filter or the address for traces is invalid, or logging was already started.
pub fn start_logging(log: &Log, traces: &Traces) -> anyhow::Result<(LogFilter, LogGuard)> {
    let (filter, handle) = reload::Layer::new(parse_filter(&log.filter)?);
    // Not `io::stderr()`, whose lock would block other writers.
    let (writer, mut end) =
        writer(File::from(io::stderr().as_fd().try_clone_to_owned()?), log.lines_waiting_max);
    let dropped = writer.error_counter();
    let lines = match log.format {
        LogFormat::Text => fmt::layer().with_ansi(colours()).with_writer(writer).boxed(),
        LogFormat::Json => fmt::layer().json().with_writer(writer).boxed(),
    };
    let (sent, sending) = traces::layer(traces).context("traces.collector_url")?.unzip();
    end.1 = sending;
    joined(lines.with_filter(shown(filter)), sent).try_init()?;
    // Nothing else sets it: logging starts once.
    let _ = DROPPED.set(dropped);
    std::panic::set_hook(Box::new(|panic| {
        let place = panic.location().map(ToString::to_string);
        let backtrace = std::backtrace::Backtrace::capture();
        let thread = std::thread::current();
        let (thread, place) = (thread.name().unwrap_or_default(), place.unwrap_or_default());
        let why = panic.payload_as_str().unwrap_or_default();
        tracing::error!(thread, place, "panicked: {why}\n{backtrace}");
        madang_supervision::abort_if_invariant_broke(panic);
    }));
    Ok((LogFilter(handle), end))
}

/// A word that stands where a level would, but is none. The filter takes it for a module.
pub(crate) fn unknown_level(filter: &str) -> Option<&str> {
    filter.split(',').map(str::trim).find(|word| {
        !word.is_empty()
            && !word.contains(['=', '[', ':', '_'])
            && *word != "madang"
            && word.parse::<LevelFilter>().is_err()
    })
}

/// A misspelled level does not silence warnings, one of which is about it.
fn parse_filter(filter: &str) -> Result<EnvFilter, ParseError> {
    let fallback = if unknown_level(filter).is_some() { "warn," } else { "" };
    EnvFilter::try_new(format!("{fallback}{filter}"))
}

/// What of the log `filter` can let through.
fn shown(filter: impl Filter<Registry>) -> impl Filter<Registry> {
    filter.and(filter_fn(|event| holds_nothing_private(event) && !traces::is_traced(event)))
}

/// The log and the traces. Without traces nothing may stand where they would: spans would be recorded for it.
fn joined<L, T>(lines: L, traces: Option<T>) -> Dispatch
where
    L: Layer<Registry> + Send + Sync,
    T: Layer<Layered<L, Registry>> + Send + Sync,
{
    let lines = tracing_subscriber::registry().with(lines);
    match traces {
        Some(traces) => lines.with(traces).into(),
        None => lines.into(),
    }
}

/// Lines dropped since the process started.
pub(super) fn lines_dropped() -> u64 {
    DROPPED.get().map_or(0, |dropped| u64::try_from(dropped.dropped_lines()).unwrap_or(u64::MAX))
}

/// The queue in front of `end`, and the guard that empties it when the process ends.
fn writer(end: impl Write + Send + Sync + 'static, lines_waiting_max: usize) -> (NonBlocking, LogGuard) {
    let queue = NonBlockingBuilder::default()
        .lossy(true)
        .buffered_lines_limit(lines_waiting_max)
        .thread_name("madang-log");
    let (writer, worker) = queue.finish(end);
    (writer, LogGuard(Some(worker), None))
}

fn holds_nothing_private(event: &Metadata<'_>) -> bool {
    *event.level() <= Level::INFO
        || !PRIVATE_LOG_TARGETS.iter().any(|carrier| event.target().starts_with(carrier))
}

/// Whether to use colours: only on a terminal, and not if the user disables them (<https://no-color.org>).
fn colours() -> bool {
    let unwanted = std::env::var_os("NO_COLOR").is_some_and(|set| !set.is_empty());
    !unwanted && std::io::stderr().is_terminal()
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc::{Receiver, Sender, channel};
    use std::sync::{Arc, Mutex};

    use super::*;

    /// A reader that takes a line whenever the test allows it.
    struct Reader {
        turns: Mutex<Receiver<()>>,
        taken: Arc<Mutex<Vec<u8>>>,
    }

    fn reader() -> (Reader, Sender<()>, Arc<Mutex<Vec<u8>>>) {
        let (turn, turns) = channel();
        let taken = Arc::<Mutex<Vec<u8>>>::default();
        (Reader { turns: Mutex::new(turns), taken: Arc::clone(&taken) }, turn, taken)
    }

    impl Write for Reader {
        fn write(&mut self, line: &[u8]) -> io::Result<usize> {
            let _ = self.turns.lock().unwrap().recv();
            self.taken.lock().unwrap().extend(line);
            Ok(line.len())
        }

        fn flush(&mut self) -> io::Result<()> {
            Ok(())
        }
    }

    #[test]
    fn nobody_waits_for_a_reader_that_has_stopped() {
        let (reader, turn, taken) = reader();
        let (mut writer, end) = writer(reader, 16);
        for _ in 0..100 {
            writer.write_all(b"line\n").unwrap();
        }
        // The writing thread may hold one more line.
        assert!((83..=84).contains(&writer.error_counter().dropped_lines()));
        drop(end);
        assert!(taken.lock().unwrap().is_empty());
        drop(turn);
    }

    #[test]
    fn the_last_lines_are_written_at_the_end() {
        let (reader, turn, taken) = reader();
        // Every line is accepted at once.
        drop(turn);
        let (mut writer, end) = writer(reader, 16);
        writer.write_all(b"stopping\n").unwrap();
        writer.write_all(b"stopped\n").unwrap();
        drop(end);
        assert_eq!(*taken.lock().unwrap(), b"stopping\nstopped\n");
    }

    #[test]
    fn without_a_collector_no_span_is_recorded() {
        let (none, _) = traces::layer(&Traces::default()).unwrap().unzip();
        let lines = fmt::layer().with_writer(io::sink).with_filter(shown(EnvFilter::new("info")));
        tracing::dispatcher::with_default(&joined(lines, none), || {
            assert!(traces::of_operation("send", None).is_disabled());
            assert!(!tracing::info_span!("of others").is_disabled(), "the log names these");
        });
    }

    #[test]
    fn what_people_write_is_in_no_log() {
        let (reader, turn, taken) = reader();
        drop(turn);
        let (writer, end) = writer(reader, 16);
        let subscriber = tracing_subscriber::registry()
            .with(EnvFilter::new("trace,ractor_cluster::net::session=trace"))
            .with(filter_fn(holds_nothing_private))
            .with(fmt::layer().with_writer(writer));
        tracing::subscriber::with_default(subscriber, || {
            tracing::debug!(target: "ractor_cluster::net::session", "a message");
            tracing::trace!(target: "ractor_cluster::net", "a message");
            tracing::info!(target: "ractor_cluster::net::session", "an event");
            tracing::debug!(target: "ractor_cluster::node", "a detail");
        });
        drop(end);
        let log = String::from_utf8(taken.lock().unwrap().clone()).unwrap();
        assert!(log.contains("an event") && log.contains("a detail") && !log.contains("a message"), "{log}");
    }

    #[test]
    fn a_misspelled_level_does_not_silence_warnings() {
        for (filter, warns) in
            [("warning", true), ("inof,a=off", true), ("error", false), ("madang_link", false)]
        {
            let parsed = parse_filter(filter).unwrap().to_string();
            assert_eq!(parsed.split(',').any(|it| it.eq_ignore_ascii_case("warn")), warns, "{parsed}");
        }
    }
}
