//! One member of a chat while it runs: sends when a message is due, receives, and checks deliveries.

use std::collections::HashMap;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use futures_util::stream::{FuturesUnordered, StreamExt};

use super::delivery_check::{Faults, Ledger};
use super::payload::Payload;
use super::plan::{Load, Plan, due};
use super::vocabulary::Vocabulary;
use crate::client::{
    ClientConnection, ClientError, ClientEventKind, PushFeed, SendAck, SendMessage, ServerPush,
};
use crate::goose_attack::Sample;
use crate::latency::Latencies;

/// Below the protocol's limit of commands that wait for a reply.
const IN_FLIGHT_MAX: usize = 200;
/// After a failed send in a closed loop, so that a server in trouble is not hammered.
const AFTER_FAILURE: Duration = Duration::from_millis(50);

/// When a chat starts and ends.
#[derive(Debug, Clone, Copy)]
pub(super) struct ChatTimes {
    /// First send.
    pub(super) start: Instant,
    /// From here on it counts.
    pub(super) measured_from: Instant,
    /// Last send.
    pub(super) end: Instant,
}

impl ChatTimes {
    fn counts(&self, at: Instant) -> bool {
        (self.measured_from..self.end).contains(&at)
    }
}

/// What one user, or all together, did and heard.
#[derive(Debug, Default)]
pub(super) struct Totals {
    pub(super) send: Latencies,
    pub(super) intended: Latencies,
    pub(super) hear: Latencies,
    /// Acknowledged while it counted.
    pub(super) acked: u64,
    /// Heard while it counted, own messages too.
    pub(super) heard: u64,
    pub(super) failed: u64,
    pub(super) disconnects: u64,
    pub(super) faults: Faults,
    /// One failure in words.
    pub(super) failure: Option<String>,
}

impl Totals {
    /// Adds those of one user.
    pub(super) fn add(&mut self, other: Self) {
        self.send.merge(&other.send);
        self.intended.merge(&other.intended);
        self.hear.merge(&other.hear);
        self.acked += other.acked;
        self.heard += other.heard;
        self.failed += other.failed;
        self.disconnects += other.disconnects;
        self.faults.add(other.faults);
        self.failure = self.failure.take().or(other.failure);
    }
}

/// What is the same for a member during the whole chat.
#[derive(Debug, Clone)]
pub(super) struct ChatRole {
    pub(super) user: usize,
    pub(super) run_id: Arc<str>,
    /// The ids of the user's rooms. All lists of positions are in this order.
    pub(super) rooms: Vec<String>,
    /// Number among the senders.
    pub(super) sender: Option<usize>,
    pub(super) plan: Plan,
    pub(super) load: Load,
    pub(super) text_bytes: usize,
    pub(super) words: Vocabulary,
    pub(super) command_timeout: Duration,
    /// Every so many deliveries become a row of goose's report.
    pub(super) hear_every: u64,
    /// All texts tell time from here.
    pub(super) epoch: Instant,
}

type SendAnswer = (u64, Instant, Instant, Result<(SendAck, Instant), ClientError>);
type UnderWay = FuturesUnordered<Pin<Box<dyn Future<Output = SendAnswer> + Send>>>;

/// What a member knows of one of its rooms.
struct MemberRoom {
    ledger: Ledger,
    /// Newest acknowledged position.
    last_acked: u64,
}

/// One user while the chat runs.
pub(super) struct ChatMember {
    role: ChatRole,
    connection: ClientConnection,
    feed: PushFeed,
    rooms: Vec<MemberRoom>,
    /// The index in `rooms`, by room id.
    room_indexes: HashMap<String, usize>,
    under_way: UnderWay,
    /// Number of the next message.
    pub(super) next: u64,
    /// No send before this, after a failure.
    not_before: Instant,
    deliveries: u64,
    pub(super) totals: Totals,
    /// What goose shall hear of.
    pub(super) samples: Vec<Sample>,
}

impl ChatMember {
    pub(super) fn new(
        role: ChatRole,
        connection: ClientConnection,
        feed: PushFeed,
        rooms_start_after: &[u64],
    ) -> Self {
        let room = |start: &u64| MemberRoom { ledger: Ledger::after(*start), last_acked: 0 };
        Self {
            not_before: role.epoch,
            room_indexes: role.rooms.iter().cloned().zip(0..).collect(),
            role,
            connection,
            feed,
            rooms: rooms_start_after.iter().map(room).collect(),
            under_way: FuturesUnordered::new(),
            next: 0,
            deliveries: 0,
            totals: Totals::default(),
            samples: Vec::new(),
        }
    }

    /// Whether all sends are answered or given up and nothing more will be sent.
    pub(super) fn has_spoken(&self, times: &ChatTimes) -> bool {
        self.under_way.is_empty() && (self.role.sender.is_none() || Instant::now() >= times.end)
    }

    /// Whether everything up to these positions was heard.
    pub(super) fn has_heard(&self, last: &[u64]) -> bool {
        self.rooms.iter().zip(last).all(|(room, last)| room.ledger.is_complete(*last))
    }

    /// Raises the positions that all members of the rooms share to the newest that this one has acks for.
    pub(super) fn share_acked(&self, last_acked: &[AtomicU64]) {
        for (room, shared) in self.rooms.iter().zip(last_acked) {
            shared.fetch_max(room.last_acked, Ordering::AcqRel);
        }
    }

    /// Closes the books.
    pub(super) fn close(mut self, last: &[u64]) -> Totals {
        for (room, last) in self.rooms.iter().zip(last) {
            self.totals.faults.add(room.ledger.faults(*last));
        }
        self.totals
    }

    /// Sends and hears until `until`.
    ///
    /// Errors: why the connection ended.
    pub(super) async fn live(&mut self, times: &ChatTimes, until: Instant) -> Result<(), ClientError> {
        let slice = tokio::time::sleep_until(until.into());
        tokio::pin!(slice);
        loop {
            let next_send = self.next_send(times);
            let send_at = next_send.unwrap_or(until);
            tokio::select! {
                () = &mut slice => return Ok(()),
                push = self.feed.next() => match push {
                    Some((at, push)) => self.hear(times, at, push),
                    None => return Err(ClientError::Disconnected(self.connection.wait_closed().await)),
                },
                Some(answer) = self.under_way.next() => self.answered(times, answer),
                () = tokio::time::sleep_until(send_at.into()), if next_send.is_some() => {
                    self.send(send_at).await?;
                }
            }
        }
    }

    /// Hears what has come, sends one message and waits for its answer.
    ///
    /// Errors: why the connection ended.
    pub(super) async fn send_and_wait(&mut self, times: &ChatTimes) -> Result<(), ClientError> {
        self.hear_what_waits(times)?;
        if self.not_before > Instant::now() {
            tokio::time::sleep_until(self.not_before.into()).await;
        }
        self.send(Instant::now()).await?;
        if let Some(answer) = self.under_way.next().await {
            self.answered(times, answer);
        }
        Ok(())
    }

    /// Hears everything up to these positions.
    ///
    /// Errors: why the connection ended.
    pub(super) async fn hear_through(&mut self, times: &ChatTimes, last: &[u64]) -> Result<(), ClientError> {
        self.hear_what_waits(times)?;
        while !self.has_heard(last) {
            match self.feed.next().await {
                Some((at, push)) => self.hear(times, at, push),
                None => return Err(ClientError::Disconnected(self.connection.wait_closed().await)),
            }
        }
        Ok(())
    }

    fn hear_what_waits(&mut self, times: &ChatTimes) -> Result<(), ClientError> {
        while let Some((at, push)) = self.feed.try_next() {
            self.hear(times, at, push);
        }
        self.connection.closed().map_or(Ok(()), |reason| Err(ClientError::Disconnected(reason)))
    }

    /// When the next message is to be sent, if one may be.
    fn next_send(&self, times: &ChatTimes) -> Option<Instant> {
        let sender = self.role.sender?;
        let at = match self.role.load {
            Load::Open { rate } => {
                let after_start = due(rate, self.role.plan.senders, sender, self.next);
                times.start.checked_add(after_start)?
            }
            Load::Closed { .. } => times.start.max(self.not_before),
        };
        let most = match self.role.load {
            Load::Open { .. } => IN_FLIGHT_MAX,
            Load::Closed { in_flight } => in_flight.clamp(1, IN_FLIGHT_MAX),
        };
        let now_over = matches!(self.role.load, Load::Closed { .. }) && Instant::now() >= times.end;
        (at < times.end && !now_over && self.under_way.len() < most).then_some(at)
    }

    async fn send(&mut self, intended: Instant) -> Result<(), ClientError> {
        let started = Instant::now();
        let sent = started.saturating_duration_since(self.role.epoch);
        let text = Payload { user: self.role.user, number: self.next, sent }
            .text_of(&self.role.words, self.role.text_bytes);
        let number = self.next;
        let cid = format!("{}-{}-{number}", self.role.run_id, self.role.user);
        self.next += 1;
        let room = self.role.rooms.get(self.role.plan.room_index(self.role.user, number));
        let room = room.ok_or_else(|| ClientError::Local(format!("user {} has no room", self.role.user)))?;
        let message = SendMessage { room, cid: &cid, text: &text, after: None };
        let pending = self.connection.begin_send(message).await?;
        let limit = self.role.command_timeout;
        self.under_way
            .push(Box::pin(async move { (number, started, intended, pending.wait_timed(limit).await) }));
        Ok(())
    }

    fn answered(&mut self, times: &ChatTimes, (number, started, intended, answer): SendAnswer) {
        match answer {
            Ok((ack, at)) => {
                if let Some(room) = self.rooms.get_mut(self.role.plan.room_index(self.role.user, number)) {
                    room.last_acked = room.last_acked.max(ack.seq);
                    room.ledger.own_acked(number, ack.seq);
                }
                if times.counts(at) {
                    self.totals.acked += 1;
                }
                let took = at.saturating_duration_since(started);
                self.samples.push(Sample::good("send", took));
                if times.counts(started) {
                    self.totals.send.record(took);
                }
                // In a closed loop nothing is intended but the next message after the last.
                if matches!(self.role.load, Load::Open { .. }) {
                    let took = at.saturating_duration_since(intended);
                    self.samples.push(Sample::good("send intended", took));
                    if times.counts(intended) {
                        self.totals.intended.record(took);
                    }
                }
            }
            Err(error) => {
                self.totals.failed += 1;
                self.totals.failure.get_or_insert_with(|| error.to_string());
                self.not_before = Instant::now() + error.retry_after().unwrap_or(AFTER_FAILURE);
                self.samples.push(Sample::of("send", started, Some(&error)));
            }
        }
    }

    fn hear(&mut self, times: &ChatTimes, at: Instant, push: ServerPush) {
        let ServerPush::Event(event) = push else { return };
        let room = self.room_indexes.get(&event.room).and_then(|index| self.rooms.get_mut(*index));
        let Some(MemberRoom { ledger, .. }) = room else { return };
        ledger.hear(event.seq);
        let ClientEventKind::Message { text, .. } = &event.kind else { return };
        let Some(payload) = Payload::read_of(&self.role.words, text) else {
            ledger.hear_changed();
            return;
        };
        ledger.hear_message(payload.user, payload.number);
        if payload.user == self.role.user {
            ledger.own_heard(payload.number, event.seq);
        }
        let took = payload.took(self.role.epoch, at);
        self.deliveries += 1;
        if self.deliveries.is_multiple_of(self.role.hear_every.max(1)) {
            self.samples.push(Sample::good("hear", took));
        }
        if times.counts(at) {
            self.totals.heard += 1;
            self.totals.hear.record(took);
        }
    }
}
