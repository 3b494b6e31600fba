//! Records everything that one client of the workload is told, and on which node.

use std::time::Duration;

use madang_loadtest::client::{
    Backoff, ClientConnection, ClientError, PushFeed, Pushes, ReconnectingClient, RetryPolicy,
};

use crate::people::Person;
use crate::record::{ClientRecord, Ears, Moment, NodeIndex, RecordClock, RecordEntry, SendOutcome, Told};

/// How long one command may take before the client thinks that the node is no good.
pub(super) const COMMAND_LIMIT: Duration = Duration::from_secs(5);
/// Pushes that may wait to be noted down.
const PUSHES_MAX: usize = 100_000;
/// Odd answers that are kept; a client that gets one gets many.
const COMPLAINTS_MAX: usize = 5;

/// One user's client and its record.
pub(super) struct Recorder {
    pub(super) person: Person,
    pub(super) clock: RecordClock,
    pub(super) complaints: Vec<String>,
    client: ReconnectingClient,
    failures: u32,
    entries: Vec<RecordEntry>,
}

impl Recorder {
    /// Begins at the node of that number, counted around.
    pub(super) fn new(urls: &[String], begin: usize, person: Person, clock: RecordClock) -> Self {
        let backoff = Backoff { base: Duration::from_millis(100), cap: Duration::from_secs(1) };
        let policy = RetryPolicy { backoff, ..RetryPolicy::patient(COMMAND_LIMIT) };
        let client = person.client(urls, begin % urls.len(), policy);
        Self { person, clock, complaints: Vec::new(), client, failures: 0, entries: Vec::new() }
    }

    /// Where it is.
    pub(super) fn node(&self) -> NodeIndex {
        NodeIndex(self.client.node_index())
    }

    /// Connects to the node it is at; otherwise waits a little and goes to the next.
    pub(super) async fn connect(&mut self, ears: Ears) -> Option<(ClientConnection, PushFeed)> {
        let pushes = match ears {
            Ears::Open => Pushes::Kept { max: PUSHES_MAX },
            Ears::Shut => Pushes::Ignored,
        };
        let begin = self.clock.now();
        match self.client.connect(pushes).await {
            Ok((connection, feed, _)) => {
                self.note(begin, self.clock.now(), Told::Connected(ears));
                Some((connection, feed))
            }
            Err(error) => {
                self.judge(&error);
                self.move_on().await;
                None
            }
        }
    }

    /// Notes that it left a connection, waits a little and goes to the next node.
    pub(super) async fn leave(&mut self, why: String) {
        let now = self.clock.now();
        self.note(now, now, Told::Parted { why });
        self.move_on().await;
    }

    /// The node it is at is good.
    pub(super) fn is_served(&mut self) {
        self.failures = 0;
    }

    /// Notes down what it was told.
    pub(super) fn note(&mut self, begin: Moment, end: Moment, told: Told) {
        self.entries.push(RecordEntry { node: self.node(), begin, end, told });
    }

    /// Complains about an error that says that this client is in the wrong: it is not.
    pub(super) fn judge(&mut self, error: &ClientError) {
        if !error.is_temporary() && self.complaints.len() < COMPLAINTS_MAX {
            self.complaints.push(format!(
                "{} by way of {} at {}: {error}",
                self.person.user,
                self.node(),
                self.clock.now()
            ));
        }
    }

    /// What it was told.
    pub(super) fn into_record(self) -> (ClientRecord, Vec<String>) {
        (ClientRecord { user: self.person.user, entries: self.entries }, self.complaints)
    }

    async fn move_on(&mut self) {
        self.client.move_on(None, self.failures).await;
        self.failures = self.failures.saturating_add(1);
    }
}

/// What an error says about an attempt to send.
pub(super) fn outcome_of(error: &ClientError) -> SendOutcome {
    let Some(refusal) = error.refusal() else { return SendOutcome::Unknown };
    match refusal.name.as_str() {
        // Only these leave it open whether something happened.
        "unavailable" | "timeout" | "internal" => SendOutcome::Unknown,
        _ => SendOutcome::Refused,
    }
}

/// Whether it is better to ask another node.
pub(super) fn is_no_good(error: &ClientError) -> bool {
    match error.refusal() {
        Some(refusal) => !matches!(refusal.name.as_str(), "rate_limited" | "overloaded" | "out_of_order"),
        None => true,
    }
}
