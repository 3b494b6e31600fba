//! What happens in a run, in the order of time: faults, the logs of the nodes, what clients were told, and what is wrong.
//! A process runs one seed, so there is one.

use std::fmt::{self, Write};
use std::sync::LazyLock;
use std::time::Duration;

use madang_tests::record::{ChatRecord, Seen, Told};
use parking_lot::Mutex;
use tracing::field::Field;
use tracing::{Event, Metadata, Subscriber, span};
use tracing_subscriber::filter::Targets;

use crate::outcome::{OUTCOME_FILE, Outcome, TIMELINE_FILE};
use crate::plan::Plan;
use crate::{libc_hooks, process};

/// Names a filter for the logs of the nodes, as `log.filter` does.
const LOG_FILTER: &str = "MADANG_SIM_LOG";
const USUAL_FILTER: &str = "madang=info,madang_node::outgoing_http=off,madang_node::push_services=off";
/// Rare paths, and the words in a node's log that tell of them.
const LOGGED_PATHS: [(&str, &str); 2] = [
    ("snapshot installed", "a snapshot of another node is installed"),
    ("messages expired", "the beginnings of rooms have expired"),
];
/// Marks the lines that a test prints with `--nocapture`.
pub(crate) const MEASURED: &str = "MEASURED: ";

static TIMELINE: LazyLock<Mutex<Timeline>> = LazyLock::new(Mutex::default);

#[derive(Default)]
struct Timeline {
    heading: String,
    lines: Vec<(Duration, String)>,
    outcome: Outcome,
}

/// Takes the logs of the nodes from now on. A panic anywhere ends the run.
pub(crate) fn begin(plan: &Plan) {
    TIMELINE.lock().heading = plan.to_string();
    LOGGED_PATHS.iter().for_each(|(path, _)| count_path(path, 0));
    let filter = std::env::var(LOG_FILTER).unwrap_or_else(|_| USUAL_FILTER.to_owned());
    let logs = NodeLogs(filter.parse().expect("a filter such as madang_cluster=debug,madang=info"));
    tracing::subscriber::set_global_default(logs).expect("the first subscriber");
    std::panic::set_hook(Box::new(|panic| {
        // A script has asked for this one, and the node's supervisor catches it.
        if !panic.to_string().contains("a test makes the task") {
            complain(panic.to_string());
            end()
        }
    }));
}

pub(crate) fn set_time(now_ms: u64) {
    TIMELINE.lock().outcome.simulated_ms = now_ms;
}

/// Adds a line in the name of the running process.
pub(crate) fn note(line: fmt::Arguments<'_>) {
    let (who, now) = match process::current() {
        Some(process) => (process.machine.to_string(), process.now()),
        None => ("world".to_owned(), Duration::from_millis(TIMELINE.lock().outcome.simulated_ms)),
    };
    let line = format!("{who:8} {line}");
    TIMELINE.lock().lines.push((now, line));
}

/// A script has measured something.
pub(crate) fn note_measured(figures: fmt::Arguments<'_>) {
    note(format_args!("{MEASURED}{figures}"));
}

/// The run has failed.
pub(crate) fn complain(problem: String) {
    note(format_args!("WRONG: {problem}"));
    TIMELINE.lock().outcome.problems.push(problem);
}

/// A fault strikes, or the operator does something.
pub(crate) fn count_fault(kind: &str, line: fmt::Arguments<'_>) {
    note(format_args!("== {kind}: {line}"));
    *TIMELINE.lock().outcome.faults.entry(kind.to_owned()).or_default() += 1;
}

pub(crate) fn count_path(path: &str, times: u64) {
    *TIMELINE.lock().outcome.paths.entry(path.to_owned()).or_default() += times;
}

/// Adds what clients were told. The record's clock has begun with the world.
pub(crate) fn add_record(record: &ChatRecord, acks: usize) {
    let mut timeline = TIMELINE.lock();
    timeline.outcome.acks = acks as u64;
    for (number, id) in record.rooms.iter().enumerate() {
        write!(timeline.heading, "\nRoomIndex({number}) is {id}").expect("a text");
    }
    let span = |events: &[Seen]| events.first().zip(events.last()).map(|(first, last)| first.seq..=last.seq);
    for client in &record.clients {
        for entry in &client.entries {
            let told = match &entry.told {
                Told::Heard { room, event } => format!("heard in {room:?}: {event}"),
                Told::Paged { room, events, .. } => format!("read {room:?}: {:?}", span(events)),
                Told::PagedStale { room, events } => format!("read {room:?}, stale: {:?}", span(events)),
                other => format!("{other:?}"),
            };
            let asked =
                if entry.begin == entry.end { String::new() } else { format!(", asked at {}", entry.begin) };
            let line = format!("client   {} at {}{asked}: {told}", client.user, entry.node);
            timeline.lines.push((Duration::from_micros(entry.end.0), line));
        }
    }
}

/// Writes the timeline and the outcome into the current folder, and ends this process.
pub(crate) fn end() -> ! {
    let Timeline { heading: mut text, mut lines, outcome } = std::mem::take(&mut *TIMELINE.lock());
    lines.sort_by_key(|(at, _)| *at);
    text.push_str("\n\n");
    text.extend(lines.iter().map(|(at, line)| format!("{:8.3} {line}\n", at.as_secs_f64())));
    let outcome = serde_json::to_vec(&outcome).unwrap_or_default();
    if let Err(error) =
        std::fs::write(TIMELINE_FILE, text).and_then(|()| std::fs::write(OUTCOME_FILE, outcome))
    {
        eprintln!("the outcome cannot be written: {error}");
    }
    libc_hooks::exit_at_once()
}

/// Keeps no spans and no tables, so that a run is the same with any filter.
struct NodeLogs(Targets);

impl Subscriber for NodeLogs {
    fn enabled(&self, about: &Metadata<'_>) -> bool {
        !about.is_span() && self.0.would_enable(about.target(), about.level())
    }

    fn event(&self, event: &Event<'_>) {
        if process::current().is_none() {
            return;
        }
        let mut line = event.metadata().level().to_string();
        event.record(&mut |field: &Field, value: &dyn fmt::Debug| {
            let _ = match field.name() {
                "message" => write!(line, " {value:?}"),
                name => write!(line, " {name}={value:?}"),
            };
        });
        note(format_args!("{line}"));
        LOGGED_PATHS
            .iter()
            .filter(|(_, words)| line.contains(words))
            .for_each(|(path, _)| count_path(path, 1));
    }

    fn new_span(&self, _: &span::Attributes<'_>) -> span::Id {
        span::Id::from_u64(1)
    }

    fn record(&self, _: &span::Id, _: &span::Record<'_>) {}

    fn record_follows_from(&self, _: &span::Id, _: &span::Id) {}

    fn enter(&self, _: &span::Id) {}

    fn exit(&self, _: &span::Id) {}
}
