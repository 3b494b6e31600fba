//! What all members of a chat share: sessions, rooms, the start and the end, and the results.

use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use anyhow::bail;
use futures_util::{StreamExt, TryStreamExt};
use tokio::sync::watch;

use super::member::{ChatRole, ChatTimes, Totals};
use super::options::ChatOptions;
use super::plan::Load;
use super::report::ChatReport;
use super::usage::Usage;
use crate::client::{ClientConnection, ClientError, ClientRoomKind, HttpClient, PushFeed, Pushes, Session};
use crate::scenario::{Crowd, Hall};

/// Pushes that may wait for one user; far more than a user of a chat that keeps up ever has.
const FEED_MAX: usize = 100_000;
/// Direct rooms that are created at the same time.
const ROOMS_AT_ONCE: usize = 8;

/// What all users share.
pub(super) struct ChatHall {
    pub(super) options: ChatOptions,
    sessions: Vec<Session>,
    rooms: Vec<Hall>,
    epoch: Instant,
    /// Users who have taken a place, and who are connected or have failed to.
    pub(super) entered: AtomicUsize,
    pub(super) ready: AtomicUsize,
    /// Told when everybody is ready.
    pub(super) times: watch::Sender<Option<ChatTimes>>,
    /// Users who will send no more.
    pub(super) silent: AtomicUsize,
    /// Newest acknowledged position of each room.
    last_acked: Vec<AtomicU64>,
    pub(super) totals: Mutex<Totals>,
    used: Mutex<Usage>,
}

impl ChatHall {
    /// Makes the accounts and rooms.
    pub(super) async fn open(options: ChatOptions) -> anyhow::Result<Arc<Self>> {
        let http = HttpClient::among(&options.nodes, options.command_timeout)?;
        eprintln!("run {}: signing {} users up", options.run_id, options.plan.users);
        let crowd =
            Crowd::gather(http, &options.run_id, options.plan.users, options.sign_ups_at_once).await?;
        let rooms = if options.room_kind == ClientRoomKind::Direct {
            let pairs = options.plan.groups().into_iter().map(|pair| crowd.direct(pair.start, pair.end - 1));
            futures_util::stream::iter(pairs).buffered(ROOMS_AT_ONCE).try_collect().await?
        } else {
            crowd.halls(&format!("{} chat", options.run_id), options.plan.groups()).await?
        };
        Ok(Arc::new(Self {
            last_acked: rooms.iter().map(|room| AtomicU64::new(room.last_seq)).collect(),
            options,
            sessions: crowd.sessions,
            rooms,
            epoch: Instant::now(),
            entered: AtomicUsize::new(0),
            ready: AtomicUsize::new(0),
            times: watch::channel(None).0,
            silent: AtomicUsize::new(0),
            totals: Mutex::default(),
            used: Mutex::default(),
        }))
    }

    /// Connects a user to its node.
    pub(super) async fn connect(
        &self,
        user: usize,
        session: &Session,
    ) -> Result<(ClientConnection, PushFeed), ClientError> {
        let (url, limit) = (self.options.nodes.home(user), self.options.command_timeout);
        let (connection, feed, _) =
            ClientConnection::connect(url, &session.token, Pushes::Kept { max: FEED_MAX }, limit).await?;
        Ok((connection, feed))
    }

    /// Starts the chat when everybody is there, and counts CPU time while it counts.
    pub(super) async fn conduct(self: Arc<Self>) {
        let mut look = tokio::time::interval(Duration::from_millis(20));
        while self.ready.load(Ordering::Acquire) < self.options.plan.users {
            look.tick().await;
        }
        let start = Instant::now() + Duration::from_millis(100);
        let measured_from = start + self.options.warm_up;
        let end = measured_from + self.options.duration;
        self.times.send_replace(Some(ChatTimes { start, measured_from, end }));
        tokio::time::sleep_until(measured_from.into()).await;
        let before = Usage::now(&self.options).await;
        tokio::time::sleep_until(end.into()).await;
        self.note_usage(before).await;
    }

    /// Keeps what was used since then, for the report.
    pub(super) async fn note_usage(&self, before: Usage) {
        let after = Usage::now(&self.options).await;
        *self.used.lock().unwrap_or_else(PoisonError::into_inner) = after.since(before);
    }

    /// A user's role and session, and where the logs of its rooms ended before the chat.
    pub(super) fn role(&self, user: usize) -> Option<(ChatRole, &Session, Vec<u64>)> {
        let plan = self.options.plan;
        let session = self.sessions.get(user)?;
        let rooms = self.rooms.get(plan.rooms_of(user))?;
        let role = ChatRole {
            user,
            run_id: self.options.run_id.as_str().into(),
            rooms: rooms.iter().map(|room| room.room.clone()).collect(),
            sender: plan.sender_number(user),
            plan,
            load: self.options.load,
            text_bytes: self.options.text_bytes,
            words: self.options.words.clone(),
            command_timeout: self.options.command_timeout,
            hear_every: self.options.hear_every,
            epoch: self.epoch,
        };
        Some((role, session, rooms.iter().map(|room| room.last_seq).collect()))
    }

    /// The newest acknowledged position of each of a user's rooms.
    pub(super) fn last_acked_of(&self, user: usize) -> &[AtomicU64] {
        self.last_acked.get(self.options.plan.rooms_of(user)).unwrap_or_default()
    }

    /// Their values at this moment.
    pub(super) fn last_acked_now(&self, user: usize) -> Vec<u64> {
        self.last_acked_of(user).iter().map(|last| last.load(Ordering::Acquire)).collect()
    }

    pub(super) fn report(&self) -> anyhow::Result<ChatReport> {
        let Some(times) = *self.times.borrow() else { bail!("the chat was interrupted before it began") };
        let totals = self.totals.lock().unwrap_or_else(PoisonError::into_inner);
        let used = self.used.lock().unwrap_or_else(PoisonError::into_inner);
        let measured = times.end - times.measured_from;
        let per_s = |count: u64| count as f64 / measured.as_secs_f64().max(f64::MIN_POSITIVE);
        let plan = self.options.plan;
        Ok(used.charge(ChatReport {
            scenario: "chat",
            run_id: self.options.run_id.clone(),
            users: plan.users,
            rooms: plan.rooms(),
            room_size: plan.room_size,
            senders: plan.senders,
            load: match self.options.load {
                Load::Open { rate } => format!("{rate} messages/s"),
                Load::Closed { in_flight } => format!("{in_flight} outstanding sends each"),
            },
            text_bytes: self.options.text_bytes,
            measured_ms: u64::try_from(measured.as_millis()).unwrap_or(u64::MAX),
            acked: totals.acked,
            acks_per_s: per_s(totals.acked),
            heard: totals.heard,
            heard_per_s: per_s(totals.heard),
            failed: totals.failed,
            failure: totals.failure.clone(),
            send: totals.send.summary(),
            intended: totals.intended.summary(),
            hear: totals.hear.summary(),
            missing: totals.faults.missing,
            doubled: totals.faults.doubled,
            out_of_order: totals.faults.out_of_order,
            changed: totals.faults.changed,
            disconnects: totals.disconnects,
            ..ChatReport::default()
        }))
    }
}
