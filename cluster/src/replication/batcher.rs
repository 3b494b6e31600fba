//! Puts many commands into one raft entry. All commands that wait in front of a shard go into its next entry,
//! up to a limit. So they share the cost of agreement and of the fsync. A busy node lets them gather first (`turns`).
//! Few entries are in flight while they commit promptly, and more on a slow line or disk.
//!
//! Invariant: commands enter the log in the order in which they were submitted.

use std::sync::Arc;

use madang_rules::command::{Command, CommandBatch, Outcome};
use madang_rules::fault_switch::FaultSwitch;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc, oneshot};
use tokio::time::{Instant, timeout_at};

use super::early_answer::guess;
use super::group_handle::GroupResources;
use super::turns::{TurnTicket, Turns};
use crate::error::ClusterError;
use crate::replication::metrics::CommandCounters;
use crate::replication::raft::{EXTRA_AFTER, EXTRA_MAX, RaftGroup};

/// The answer to a submitted command.
pub type CommandResponse = Result<Outcome, ClusterError>;

/// Called with the answer, on a thread of the runtime, so it must return at once. Dropped without a call when
/// the shard stops.
pub type OnResponse = Box<dyn FnOnce(CommandResponse) + Send>;

/// A waiting command, and the callback for its answer.
struct Pending {
    command: Command,
    waiter: Waiter,
}

/// Waits for the answer to one command.
struct Waiter {
    ticket: TurnTicket,
    then: OnResponse,
}

/// The queue in front of one group.
#[derive(Clone)]
pub(crate) struct Batcher {
    queue: mpsc::Sender<Pending>,
    limit: usize,
    /// A permit for each entry that may be on its way.
    entries: Arc<Semaphore>,
    entries_max: u32,
    turns: Arc<Turns>,
    counters: Arc<CommandCounters>,
}

/// While it exists, no entry is on its way, and commands wait.
pub(crate) struct BatcherPause {
    _entries: OwnedSemaphorePermit,
}

impl Batcher {
    /// Starts the task that empties the queue.
    pub(crate) fn start(group: RaftGroup, resources: &GroupResources) -> Self {
        let GroupResources { options, turns, counters, .. } = resources;
        let limit = options.queue_commands_max;
        let usual = match options.fault_switch {
            // An early answer is computed from the applied rows, so no other entry may be on its way.
            FaultSwitch::AckBeforeCommit => 1,
            _ => options.entries_in_flight_max,
        };
        let entries_in_flight_max = if usual == 1 { 1 } else { usual + EXTRA_MAX };
        let entries = Arc::new(Semaphore::new(entries_in_flight_max));
        let (queue, waiting) = mpsc::channel(limit);
        let limits = BatchLimits {
            commands: options.batch_commands_max,
            bytes: options.batch_bytes_max,
            entries: Arc::clone(&entries),
            usual: Arc::new(Semaphore::new(usual)),
            fault_switch: options.fault_switch,
        };
        options
            .supervisor()
            .start_vital("batcher", run(group, waiting, limits, Arc::clone(counters)))
            .detach();
        let entries_max = u32::try_from(entries_in_flight_max).unwrap_or(u32::MAX);
        Self { queue, limit, entries, entries_max, turns: Arc::clone(turns), counters: Arc::clone(counters) }
    }

    /// Waits until every entry on its way is applied or has failed, and lets no other begin until the answer is
    /// dropped.
    pub(crate) async fn pause(&self) -> Result<BatcherPause, ClusterError> {
        let entries = Arc::clone(&self.entries).acquire_many_owned(self.entries_max).await;
        let stopping = |_| ClusterError::Unavailable { why: "the shard is stopping".to_owned() };
        Ok(BatcherPause { _entries: entries.map_err(stopping)? })
    }

    /// Enqueues a command. If that is impossible, `then` gets the error at once.
    pub(crate) fn submit(&self, command: Command, then: OnResponse) {
        let error = match self.queue.try_reserve() {
            Ok(place) => {
                self.counters.submitted(&command.op);
                return place.send(Pending { command, waiter: Waiter { ticket: self.turns.enter(), then } });
            }
            Err(mpsc::error::TrySendError::Full(())) => ClusterError::Overloaded { limit: self.limit },
            Err(mpsc::error::TrySendError::Closed(())) => {
                ClusterError::Unavailable { why: "the shard is stopping".to_owned() }
            }
        };
        self.counters.refused(&error);
        then(Err(error));
    }

    /// Enqueues a command and returns the receiver of its answer. If the receiver is dropped, the command is
    /// carried out nevertheless.
    pub(crate) fn ask(&self, command: Command) -> oneshot::Receiver<CommandResponse> {
        let (answer, receiver) = oneshot::channel();
        // The receiver may have been dropped.
        self.submit(command, Box::new(move |outcome| drop(answer.send(outcome))));
        receiver
    }
}

struct BatchLimits {
    commands: usize,
    bytes: usize,
    entries: Arc<Semaphore>,
    /// A permit for each entry that may follow the one before without a wait.
    usual: Arc<Semaphore>,
    fault_switch: FaultSwitch,
}

async fn run(
    group: RaftGroup,
    mut waiting: mpsc::Receiver<Pending>,
    limits: BatchLimits,
    counters: Arc<CommandCounters>,
) {
    let mut proposed_at = Instant::now();
    while let Some(first) = waiting.recv().await {
        first.waiter.ticket.turn().await;
        // Whoever else is ready comes first, and may bring more commands. On a busy node an entry has more of them then,
        // on an idle one nobody is ready.
        tokio::task::yield_now().await;
        // The entry is filled only when it can be proposed: more commands gather until then.
        let usual = timeout_at(proposed_at + EXTRA_AFTER, Arc::clone(&limits.usual).acquire_owned()).await;
        let Ok(permit) = Arc::clone(&limits.entries).acquire_owned().await else { return };
        let (commands, mut answers) = fill(first, &mut waiting, &limits);
        debug_assert!(commands.len() <= limits.commands.max(1), "invariant: an entry's commands are bounded");
        let guessed =
            (limits.fault_switch == FaultSwitch::AckBeforeCommit).then(|| guess(&group, &commands)).flatten();
        let written = group.write(CommandBatch { commands: Arc::new(commands) }).await;
        proposed_at = Instant::now();
        counters.proposed();
        if let Some(outcomes) = guessed {
            give(std::mem::take(&mut answers), Ok(outcomes), &counters);
        }
        let counters = Arc::clone(&counters);
        tokio::spawn(async move {
            let outcomes = match written {
                Ok(answer) => answer.outcomes().await,
                Err(error) => Err(error),
            };
            drop((permit, usual));
            give(answers, outcomes, &counters);
        });
    }
}

fn fill(
    first: Pending,
    waiting: &mut mpsc::Receiver<Pending>,
    limits: &BatchLimits,
) -> (Vec<Command>, Vec<Waiter>) {
    let mut bytes = first.command.op.approx_bytes();
    let expected = limits.commands.min(1 + waiting.len());
    let (mut commands, mut answers) = (Vec::with_capacity(expected), Vec::with_capacity(expected));
    commands.push(first.command);
    answers.push(first.waiter);
    while commands.len() < limits.commands && bytes < limits.bytes {
        let Ok(next) = waiting.try_recv() else { break };
        bytes += next.command.op.approx_bytes();
        commands.push(next.command);
        answers.push(next.waiter);
    }
    (commands, answers)
}

fn give(answers: Vec<Waiter>, outcomes: Result<Vec<Outcome>, ClusterError>, counters: &CommandCounters) {
    let give = |Waiter { ticket, then }: Waiter, answer: CommandResponse| {
        // First, or the caller's next command would seem to have come beside this one.
        drop(ticket);
        counters.answered(&answer);
        then(answer);
    };
    match outcomes {
        Ok(outcomes) => {
            // No caller is left if the negative control has responded early.
            debug_assert!(
                answers.is_empty() || answers.len() == outcomes.len(),
                "invariant: each command of an entry has one outcome"
            );
            answers.into_iter().zip(outcomes).for_each(|(then, outcome)| give(then, Ok(outcome)));
        }
        Err(error) => answers.into_iter().for_each(|then| give(then, Err(error.clone()))),
    }
}
