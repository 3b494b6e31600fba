//! Runs the notifier of a shard: gives the machine its messages and the rows of the queue, and carries out its effects.
//!
//! The actor is urgent work. An attempt runs in the class of its urgency.

use std::sync::atomic::Ordering;
use std::sync::{Arc, Weak};
use std::time::Duration;

use madang_actors::runtime::options::shard_share;
use madang_cluster::Cluster;
use madang_model::id::ShardId;
use madang_system::WorkClass;
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until};

use super::attempt::AttemptRunner;
use super::changes::NotificationStore;
use super::machine::{AttemptLimits, NotifierEffect, NotifierMachine};
use super::mailbox::NotifierMessage;
use super::queue::{POLLED_EVERY, QueuePoller};
use super::review::InboxReviewer;
use crate::notifications::actor_task::finished;
use crate::notifications::delivery::PushDestinations;
use crate::notifications::metrics::{NotificationCounters, NotificationStage};
use crate::notifications::options::NotificationOptions;

/// The lowest and the highest limit for attempts under way. Each shard has its [`shard_share`].
const AT_ONCE_MIN: usize = 1_024;
const AT_ONCE_MAX: usize = 8_192;
const _: () = assert!(AT_ONCE_MIN <= AT_ONCE_MAX);
/// So many more may be under way if they are not of a crowd. Each shard has its [`shard_share`].
const FURTHER_OF_GROUPS: usize = 256;

/// What the notifiers of a node work with.
pub(crate) struct NotifierParts {
    pub(crate) cluster: Cluster,
    pub(crate) options: NotificationOptions,
    pub(crate) store: Arc<NotificationStore>,
    pub(crate) reviewer: Arc<InboxReviewer>,
    pub(crate) attempts: AttemptRunner,
    pub(crate) destinations: Arc<PushDestinations>,
    pub(crate) counters: Arc<NotificationCounters>,
}

/// A notifier during one term as the leader.
struct Notifier {
    parts: Arc<NotifierParts>,
    shard: ShardId,
    machine: NotifierMachine,
    queue: QueuePoller,
    tasks: JoinSet<()>,
    /// The tasks send their results here.
    mailbox: mpsc::UnboundedSender<NotifierMessage>,
}

/// Runs until the notifications stop.
pub(crate) async fn run(parts: Weak<NotifierParts>, shard: ShardId) {
    let Some(parts) = parts.upgrade() else { return };
    let cluster = &parts.cluster;
    let Ok(mut leader) = cluster.leader(shard) else { return };
    let mut meta = cluster.meta();
    loop {
        // The next leader sends again what is under way, with the same ids.
        tokio::select! {
            biased;
            Ok(()) = leader.changed() => {}
            () = lead(&parts, shard), if cluster.leads(shard) => {}
            Ok(()) = meta.changed(), if !cluster.leads(shard) => {}
            else => return,
        }
        parts.store.unregister(shard);
        parts.counters.note_oldest(shard, NotificationStage::Deliveries, None);
        parts.counters.note_oldest(shard, NotificationStage::Postponed, None);
    }
}

/// Runs while this node leads the shard.
async fn lead(parts: &Arc<NotifierParts>, shard: ShardId) {
    let cluster = &parts.cluster;
    let Ok(mut changes) = cluster.changes(shard) else { return std::future::pending().await };
    let (sender, mut mailbox) = mpsc::unbounded_channel();
    parts.store.register(shard, sender.clone());
    let mut notifier = Notifier {
        parts: Arc::clone(parts),
        shard,
        machine: NotifierMachine::default(),
        queue: QueuePoller::new(shard),
        tasks: JoinSet::new(),
        mailbox: sender,
    };
    let mut messages = Vec::new();
    let mut returned = parts.destinations.returns();
    // The last leader knew whether a push service is down.
    notifier.queue.retry_failed(cluster.now_ms());
    while cluster.leads(shard) {
        let wake_at = notifier.go_on(&mut messages).await;
        let queue = &mut notifier.queue;
        tokio::select! {
            biased;
            _ = mailbox.recv_many(&mut messages, usize::from(u16::MAX)) => {}
            () = sleep_until(wake_at.unwrap_or_else(Instant::now)), if wake_at.is_some() => {}
            Ok(()) = returned.changed() => queue.retry_failed(cluster.now_ms()),
            // State machines and other nodes put rows into the queue too.
            () = changes.after(POLLED_EVERY), if queue.is_empty => queue.poll_in(Duration::ZERO),
        }
    }
}

impl Notifier {
    /// Takes these messages, and starts what is due. Returns when to come again.
    async fn go_on(&mut self, messages: &mut Vec<NotifierMessage>) -> Option<Instant> {
        self.machine.limits = self.limits();
        self.machine.fault = self.parts.cluster.fault_switch();
        if !messages.is_empty() && self.queue.is_empty {
            self.queue.poll_in(POLLED_EVERY);
        }
        for message in messages.drain(..) {
            self.machine.receive(message, Instant::now());
        }
        // What waits in memory begins before the rows of the queue.
        let mut effects = self.machine.effects(Instant::now());
        self.queue.poll(&self.parts, &mut self.machine).await;
        effects.extend(self.machine.effects(Instant::now()));
        for effect in effects {
            self.carry_out(effect);
        }
        while let Some(done) = self.tasks.try_join_next() {
            finished(done);
        }
        self.machine.wake_at().into_iter().chain(self.queue.poll_at(&self.machine)).min()
    }

    fn limits(&self) -> AttemptLimits {
        let shards = self.parts.cluster.slots().shards();
        // The queue is read when half are done, and the other half must still fill a service's window.
        let at_once = (2 * self.parts.options.requests_max).clamp(AT_ONCE_MIN, AT_ONCE_MAX);
        let of_crowds = shard_share(at_once, shards);
        let of_groups = of_crowds + shard_share(FURTHER_OF_GROUPS, shards);
        // However many others are under way, urgent ones can fill the service's window.
        AttemptLimits { of_crowds, of_groups, in_all: of_groups + of_crowds / 2 }
    }

    /// A result is dropped if the term has ended meanwhile.
    fn carry_out(&mut self, effect: NotifierEffect) {
        let parts = Arc::clone(&self.parts);
        let mailbox = self.mailbox.clone();
        let shard = self.shard;
        match effect {
            NotifierEffect::Confirm(receipt) => _ = receipt.send(()),
            NotifierEffect::PollQueue(after) => self.queue.poll_in(after),
            NotifierEffect::Attempt(urgency, attempt) => {
                let task = async move {
                    let _under_way = CountedAttempt::begin(&parts.counters);
                    let key = attempt.key.clone();
                    let outcome = parts.attempts.attempt(shard, *attempt).await;
                    let _ = mailbox.send(NotifierMessage::Attempted(key, outcome));
                };
                urgency.class().start(|| self.tasks.spawn(task));
            }
            NotifierEffect::Store(changes) => {
                self.tasks.spawn(async move {
                    let stored = parts.store.propose_changes(changes).await;
                    if let Err(error) = &stored {
                        tracing::debug!(%error, "notifications are stored later");
                    }
                    let _ = mailbox.send(NotifierMessage::Stored(stored.is_ok()));
                });
            }
            NotifierEffect::Review((user, subject)) => {
                let task = async move { parts.reviewer.review_again(user, subject.room().copied()).await };
                WorkClass::Background.start(|| self.tasks.spawn(task));
            }
        }
    }
}

/// Counts an attempt as under way until it is dropped, also with its task.
struct CountedAttempt<'a>(&'a NotificationCounters);

impl<'a> CountedAttempt<'a> {
    fn begin(counters: &'a NotificationCounters) -> Self {
        counters.waiting.fetch_add(1, Ordering::Relaxed);
        Self(counters)
    }
}

impl Drop for CountedAttempt<'_> {
    fn drop(&mut self) {
        self.0.waiting.fetch_sub(1, Ordering::Relaxed);
    }
}
