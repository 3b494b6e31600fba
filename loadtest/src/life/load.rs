//! What all senders and phones of a run share: the nodes, and what they have counted.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;

use super::schedule::LifeSchedule;
use super::{LifeFigures, LifePeriod, Workload};
use crate::accounts::patiently;
use crate::client::{ClientConnection, ClientError, NodeUrls, PushFeed, Pushes};
use crate::latency::Latencies;
use crate::push_service::{PushServiceStub, StubNotification};
use crate::report::now_ms;
use crate::scenario::Board;

pub(super) const OFFERED: &str = "offered";
pub(super) const ACKNOWLEDGED: &str = "acknowledged";
pub(super) const REFUSED: &str = "refused";
pub(super) const FAILED: &str = "failed otherwise";
pub(super) const LOST: &str = "connections lost";
pub(super) const ACK: &str = "ack";
pub(super) const DELIVERY: &str = "delivery";
pub(super) const DIRECT: &str = "direct notification";
pub(super) const GROUP: &str = "group notification";
pub(super) const HELD: &str = "group notification that waits on purpose";

/// After a group's notification, its messages of so long wait on purpose: the default of `notifications.later_ms`.
const HELD_WITHIN_MS: u64 = 60_000;

pub(super) type LifeConnection = (Arc<ClientConnection>, PushFeed);

pub(crate) struct LifeLoad {
    pub(super) nodes: NodeUrls,
    pub(super) workload: Workload,
    /// How long one request may take.
    pub(super) limit: Duration,
    /// Delays are in the second in which their message was sent.
    pub(super) board: Arc<Board>,
    pub(super) schedule: Mutex<LifeSchedule>,
    pub(super) counts: Mutex<LifeCounts>,
    /// By user and room.
    phones: Mutex<HashMap<(String, String), Phone>>,
    pub(super) last_notification: Mutex<Instant>,
    begun: Instant,
}

/// What was counted in the current load, and in its current period. [`super::LifeFigures`] describes the fields.
#[derive(Default)]
pub(super) struct LifeCounts {
    pub(super) load: LifeFigures,
    pub(super) period: LifePeriod,
    /// By the names of the board.
    pub(super) delays: HashMap<&'static str, Latencies>,
    pub(super) first_error: Option<String>,
}

/// What a phone knows of one room.
#[derive(Default, Clone, Copy)]
pub(super) struct Phone {
    /// The seq and the time of the newest message of which it was notified.
    pub(super) notified: (u64, u64),
    pub(super) read: u64,
}

impl LifeLoad {
    /// The load that begins at `begun`. It receives the service's notifications from now on.
    pub(crate) fn new(
        nodes: NodeUrls,
        workload: &Workload,
        limit: Duration,
        begun: Instant,
        service: Option<&PushServiceStub>,
    ) -> Arc<Self> {
        let load = Arc::new(Self {
            nodes,
            workload: workload.clone(),
            limit,
            board: Arc::new(Board::new(begun)),
            schedule: Mutex::default(),
            counts: Mutex::default(),
            phones: Mutex::default(),
            last_notification: Mutex::new(begun),
            begun,
        });
        let receiver = Arc::clone(&load);
        service.inspect(|service| service.pass_on(move |notification| receiver.receive(notification)));
        load
    }

    /// Connects to any node, and after each temporary error to the next one.
    pub(super) async fn connect(&self, token: &str, pushes: Pushes) -> Result<LifeConnection, ClientError> {
        // The first members of all groups would share a node if the size of a group were a multiple of the nodes.
        let mut numbers = rand::random_range(0..self.nodes.len())..;
        let mut next_node = || self.nodes.home(numbers.next().unwrap_or_default());
        let connect = || ClientConnection::connect(next_node(), token, pushes, self.limit);
        patiently(2 * self.limit, connect).await.map(|(connection, feed, _)| (Arc::new(connection), feed))
    }

    pub(super) fn took(&self, kind: &'static str, sent: Instant, delay: Duration) {
        self.board.took(kind, sent, delay);
        self.counts.lock().delays.entry(kind).or_default().record(delay);
    }

    pub(super) fn count_failure(&self, done: anyhow::Result<()>) {
        if let Err(error) = done {
            let mut counts = self.counts.lock();
            counts.period.failed += 1;
            counts.first_error.get_or_insert_with(|| format!("{error:#}"));
        }
    }

    /// When a message was sent that has this time; `None` if that was before the load.
    pub(super) fn sent_at(&self, at_ms: u64) -> Option<Instant> {
        let age = Duration::from_millis(now_ms().saturating_sub(at_ms));
        Instant::now().checked_sub(age).filter(|sent| *sent >= self.begun)
    }

    /// Changes what a phone knows of a room, and returns what it knew before.
    pub(super) fn phone(&self, user: &str, room: &str, change: impl FnOnce(&mut Phone)) -> Phone {
        let mut phones = self.phones.lock();
        let phone = phones.entry((user.to_owned(), room.to_owned())).or_default();
        let before = *phone;
        change(phone);
        before
    }

    fn receive(&self, notification: &StubNotification) {
        let StubNotification { address, room, reason, seq, at_ms, .. } = notification;
        let notify = |phone: &mut Phone| phone.notified = phone.notified.max((*seq, *at_ms));
        let (seq_before, at_ms_before) = self.phone(address, room, notify).notified;
        // A new leader repeats notifications, and the nodes may still have those of an earlier run.
        let Some(sent) = self.sent_at(*at_ms).filter(|_| *seq > seq_before) else { return };
        let kind = match reason.as_str() {
            "direct" => DIRECT,
            _ if at_ms.saturating_sub(at_ms_before) <= HELD_WITHIN_MS => HELD,
            _ => GROUP,
        };
        *self.last_notification.lock() = Instant::now();
        self.board.count(kind, Instant::now(), 1);
        self.took(kind, sent, sent.elapsed());
    }
}

impl LifeCounts {
    /// Adds the current period to the load, and returns its acks.
    pub(super) fn end_period(&mut self) -> Latencies {
        let (mut period, delays) = (std::mem::take(&mut self.period), std::mem::take(&mut self.delays));
        let of = |kinds: &[&str]| Latencies::merged(kinds.iter().filter_map(|kind| delays.get(kind)));
        (period.acks, period.deliveries) = (of(&[ACK]).summary(), of(&[DELIVERY]).summary());
        period.notifications = of(&[DIRECT, GROUP, HELD]).summary();
        period.prompt_notifications = of(&[DIRECT, GROUP]).summary();
        if let Some(error) = self.first_error.take() {
            eprintln!("{} requests failed before {:.0} s; the first: {error}", period.failed, period.end_s);
        }
        self.load.periods.push(period);
        of(&[ACK])
    }
}
