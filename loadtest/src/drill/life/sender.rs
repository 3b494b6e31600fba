//! What a member does who is online.

use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use anyhow::Context;
use parking_lot::Mutex;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use serde::de::IgnoredAny;
use serde_json::json;
use tokio::task::JoinSet;

use super::circle::Circle;
use super::report::ACK_WITHIN;
use crate::accounts::patiently;
use crate::client::{
    ClientConnection, ClientError, ClientEventKind, NodeUrls, PushFeed, Pushes, SendMessage, ServerPush,
};
use crate::latency::{Latencies, LatencySummary};
use crate::words::sentence;

/// The share of messages before which the sender types, and after which the sender marks a room as read.
const TYPED: f64 = 0.3;
const READ: f64 = 0.2;
/// The share of messages after which somebody with a phone connects, reads the room and disconnects.
const VISITED: f64 = 0.02;
/// The share of messages after which the sender disconnects, until the next message is due.
const LEFT: f64 = 0.005;
/// How long one request may take.
const COMMAND: Duration = Duration::from_secs(20);
/// Pushes wait until the sender's next turn, so that none of them wakes its task.
const PUSHES: Pushes = Pushes::Kept { max: 100_000 };

/// What all senders share.
pub(super) struct LifeLoad {
    pub(super) nodes: NodeUrls,
    /// By the number of the user.
    pub(super) tokens: Vec<String>,
    pub(super) direct_percent: usize,
    pub(super) only_messages: bool,
    pub(super) counts: Mutex<LifeCounts>,
}

/// What the senders have counted in the current period. [`super::LifePeriod`] describes the fields.
#[derive(Default)]
pub(super) struct LifeCounts {
    pub(super) acks: Latencies,
    pub(super) to_online: u64,
    pub(super) deliveries: Latencies,
    pub(super) to_phones: u64,
    pub(super) failed: u64,
    pub(super) first_error: Option<String>,
}

/// When the messages of one run are due, and how well that was kept.
pub(super) struct LifeSchedule {
    /// The time between two messages of one sender.
    every: Duration,
    end: Instant,
    /// With more late acks than this, the run is given up.
    late_acks_max: u64,
    acks: Mutex<Latencies>,
    late_acks: AtomicU64,
    unsent: AtomicU64,
}

pub(super) struct LifeSender {
    user: usize,
    /// Begins the cids of its messages.
    prefix: String,
    circle: Arc<Circle>,
    load: Arc<LifeLoad>,
    chance: StdRng,
    connection: Option<(Arc<ClientConnection>, PushFeed)>,
    /// Receipts and visits, for which the next message does not wait. Each ends within its requests' time limits.
    errands: JoinSet<()>,
}

impl LifeSender {
    pub(super) fn all_of(circle: Circle, load: &Arc<LifeLoad>) -> Vec<Self> {
        let circle = Arc::new(circle);
        let sender = |user: usize| Self {
            user,
            prefix: format!("{user}-"),
            circle: Arc::clone(&circle),
            load: Arc::clone(load),
            chance: StdRng::seed_from_u64(user as u64),
            connection: None,
            errands: JoinSet::new(),
        };
        circle.online.clone().map(sender).collect()
    }

    pub(super) fn user(&self) -> usize {
        self.user
    }

    /// Connects before a run, if it is not connected.
    pub(super) async fn get_ready(&mut self) -> anyhow::Result<()> {
        self.count_deliveries();
        if self.open_connection().is_none() {
            let opened = patiently(COMMAND, || self.load.connect(self.user, PUSHES)).await;
            self.connection = Some(opened.context(
                "cannot connect everybody who is online; raise `ulimit -n`, or lower their number with --groups-each",
            )?);
        }
        Ok(())
    }

    /// The connection closes when its last receipt has a response.
    pub(super) fn disconnect(&mut self) {
        self.connection = None;
    }

    /// Sends until the schedule ends. A request that fails is counted, and is not retried.
    pub(super) async fn talk(mut self, mut due: Instant, schedule: Arc<LifeSchedule>) -> Self {
        while due < schedule.end && !schedule.is_given_up() {
            if Instant::now() > schedule.end + ACK_WITHIN {
                schedule.unsent.fetch_add(1, Relaxed);
            } else {
                tokio::time::sleep_until(due.into()).await;
                let done = self.take_turn(due, &schedule).await;
                self.load.count_failure(done);
            }
            due += schedule.every;
        }
        while self.errands.join_next().await.is_some() {}
        self
    }

    /// Counts the messages of others that have arrived.
    pub(super) fn count_deliveries(&mut self) {
        while let Some((arrived, push)) = self.connection.as_mut().and_then(|(_, feed)| feed.try_next()) {
            if let ServerPush::Event(event) = push
                && matches!(&event.kind, ClientEventKind::Message { cid, .. } if !cid.starts_with(&self.prefix))
            {
                let age = SystemTime::now().duration_since(UNIX_EPOCH + Duration::from_millis(event.at_ms));
                let delay = age.unwrap_or_default().saturating_sub(arrived.elapsed());
                self.load.counts.lock().deliveries.record(delay);
            }
        }
    }

    fn open_connection(&self) -> Option<Arc<ClientConnection>> {
        let (connection, _) = self.connection.as_ref()?;
        connection.closed().is_none().then(|| Arc::clone(connection))
    }

    /// Sends one message, and does what goes with it.
    async fn take_turn(&mut self, due: Instant, schedule: &LifeSchedule) -> anyhow::Result<()> {
        let (circle, load) = (Arc::clone(&self.circle), Arc::clone(&self.load));
        let room = circle.choose(self.user, load.direct_percent, &mut self.chance)?;
        let [types, reads, is_visited, leaves] =
            [TYPED, READ, VISITED, LEFT].map(|share| !load.only_messages && self.chance.random_bool(share));
        let connection = match self.open_connection() {
            Some(connection) => connection,
            None => Arc::clone(&self.connection.insert(load.connect(self.user, PUSHES).await?).0),
        };
        if types {
            // As a page does, the sender does not wait for the response.
            let _ = connection.begin("typing", &json!({ "room": room.id, "on": true })).await?;
        }
        let cid = format!("{}{:x}", self.prefix, self.chance.random::<u64>());
        let text = sentence(&mut self.chance);
        let message = SendMessage { room: &room.id, cid: &cid, text: &text, after: None };
        let seq = connection.send(message, COMMAND).await?.seq;
        room.newest.fetch_max(seq, Relaxed);
        let took = due.elapsed();
        schedule.count_ack(took);
        {
            let mut counts = load.counts.lock();
            counts.acks.record(took);
            counts.to_online += room.listeners as u64;
            counts.to_phones += room.phones.len() as u64;
        }
        self.count_deliveries();
        if reads {
            let read = circle.choose(self.user, load.direct_percent, &mut self.chance)?;
            let (id, seq) = (read.id.clone(), read.newest.load(Relaxed));
            self.begin_errand(async move { mark_read(&connection, &id, seq).await });
        }
        if is_visited && !room.phones.is_empty() {
            let (user, id) = (self.chance.random_range(room.phones.clone()), room.id.clone());
            self.begin_errand(async move {
                let (visitor, _) = load.connect(user, Pushes::Ignored).await?;
                visitor.rooms(None, COMMAND).await?;
                mark_read(&visitor, &id, seq).await
            });
        }
        if leaves {
            self.disconnect();
        }
        Ok(())
    }

    fn begin_errand(&mut self, errand: impl Future<Output = anyhow::Result<()>> + Send + 'static) {
        while self.errands.try_join_next().is_some() {}
        let load = Arc::clone(&self.load);
        self.errands.spawn(async move { load.count_failure(errand.await) });
    }
}

impl LifeSchedule {
    pub(super) fn new(every: Duration, end: Instant, late_acks_max: u64) -> Self {
        Self { every, end, late_acks_max, acks: Mutex::default(), late_acks: 0.into(), unsent: 0.into() }
    }

    pub(super) fn is_given_up(&self) -> bool {
        self.late_acks.load(Relaxed) > self.late_acks_max
    }

    /// All acks, the late ones, and the messages that were due but not sent.
    pub(super) fn totals(&self) -> (LatencySummary, u64, u64) {
        (self.acks.lock().summary(), self.late_acks.load(Relaxed), self.unsent.load(Relaxed))
    }

    fn count_ack(&self, took: Duration) {
        self.acks.lock().record(took);
        self.late_acks.fetch_add(u64::from(took >= ACK_WITHIN), Relaxed);
    }
}

impl LifeLoad {
    async fn connect(
        &self,
        user: usize,
        pushes: Pushes,
    ) -> Result<(Arc<ClientConnection>, PushFeed), ClientError> {
        let token = self.tokens.get(user).ok_or_else(|| ClientError::Local("no such user".to_owned()))?;
        // The first members of all groups would share a node if the size of a group were a multiple of the nodes.
        let node = self.nodes.home(rand::random_range(0..self.nodes.len()));
        let (connection, feed, _) = ClientConnection::connect(node, token, pushes, COMMAND).await?;
        Ok((Arc::new(connection), feed))
    }

    fn count_failure(&self, done: anyhow::Result<()>) {
        if let Err(error) = done {
            let mut counts = self.counts.lock();
            counts.failed += 1;
            counts.first_error.get_or_insert_with(|| format!("{error:#}"));
        }
    }
}

async fn mark_read(connection: &ClientConnection, room: &str, seq: u64) -> anyhow::Result<()> {
    if seq > 0 {
        connection.call::<IgnoredAny>("mark_read", &json!({ "room": room, "seq": seq }), COMMAND).await?;
    }
    Ok(())
}
