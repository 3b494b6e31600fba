//! One watcher: a task and a socket, and nothing between them.
//!
//! Thousands share the cores with the nodes. So most read only the seq of an event, and a sample of them its text.

use std::net::Ipv4Addr;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use anyhow::Context;
use futures_util::{SinkExt, StreamExt};
use serde_json::json;
use tokio::task::JoinSet;
use tokio::time::{Instant as Moment, sleep, sleep_until};
use tokio_tungstenite::tungstenite::{Error as WsError, Message};

use super::line::{WatcherEvent, WatcherLine, WatcherPage, WatcherWelcome};
use super::plan::StreamPhases;
use super::position::WatcherPosition;
use super::shared_state::{DELIVERY, LOST, NEWEST_PAGE, StreamState, WATCH_AGAIN, WATCHES_FAILED};
use crate::chat::Payload;
use crate::client::{
    Backoff, ClientError, ClientSocket, CloseReason, PAGE_MAX, ServerError, event_place, open_socket_from,
};
use crate::scenario::{Part, PartReporter};

/// The watchers of one goose user.
const GROUP_SIZE: usize = 100;
/// About so many watchers measure the latency of each message.
const SAMPLED: usize = 100;
/// A watcher gives up after so many failures in a row.
const ATTEMPTS_MAX: u32 = 20;
const BACKOFF: Backoff = Backoff { base: Duration::from_millis(500), cap: Duration::from_secs(3) };
/// The shortest wait before a page of history.
const READ_PAUSE: Duration = Duration::from_millis(100);
/// No run is so long.
const NEVER: Duration = Duration::from_secs(7 * 86_400);

struct StreamWatcher {
    state: Arc<StreamState>,
    tell: Arc<PartReporter>,
    phases: StreamPhases,
    number: usize,
    token: String,
    is_sampled: bool,
    /// It has none before its first page.
    position: Option<WatcherPosition>,
    stage: WatcherStage,
    /// When it was due to arrive, or lost its connection.
    away_since: Instant,
    attempts: u32,
    /// The lines of the next frame.
    outbox: String,
    last_id: u64,
    /// The id of its last `signal`.
    signal_id: u64,
    /// When its next heart or empty request is due.
    request_at: Option<Instant>,
    /// Over how long the node wants reads of the history to be spread.
    spread: Duration,
    tally: WatcherTally,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum WatcherStage {
    /// It waits for the responses to `connect` and `watch`.
    Entering {
        until: Instant,
    },
    Listening,
    /// It has a gap, and waits before it reads.
    Pausing {
        until: Instant,
    },
    /// It waits for the page of this request.
    Reading {
        id: u64,
    },
}

#[derive(Debug, Default)]
struct WatcherTally {
    has_read_history: bool,
    has_lost_connection: bool,
    hearts_sent: u64,
    hearts_accepted: u64,
    hearts_seen: u64,
}

/// The parts of all watchers, one for each of these tokens.
pub(super) fn watchers(state: &Arc<StreamState>, tokens: &[String]) -> Vec<Part> {
    let mut parts: Vec<Part> = Vec::new();
    for (group, tokens) in tokens.chunks(GROUP_SIZE).enumerate() {
        let (state, tokens) = (Arc::clone(state), tokens.to_vec());
        parts.push(Box::new(move |tell| Box::pin(watch_in_group(state, group * GROUP_SIZE, tokens, tell))));
    }
    parts
}

async fn watch_in_group(
    state: Arc<StreamState>,
    first: usize,
    tokens: Vec<String>,
    mut tell: PartReporter,
) -> anyhow::Result<()> {
    let phases = state.args.phases(tell.in_place().await?);
    let tell = Arc::new(tell);
    let mut tasks = JoinSet::new();
    for (number, token) in (first..).zip(tokens) {
        tasks.spawn(StreamWatcher::new(&state, &tell, phases, number, token).live());
    }
    let mut errors = Vec::new();
    while let Some(ended) = tasks.join_next().await {
        errors.extend(ended?.err());
    }
    let failed = errors.len();
    match errors.pop() {
        Some(error) => Err(error.context(format!("{failed} watchers of a group failed, among them"))),
        None => Ok(()),
    }
}

impl StreamWatcher {
    fn new(
        state: &Arc<StreamState>,
        tell: &Arc<PartReporter>,
        phases: StreamPhases,
        number: usize,
        token: String,
    ) -> Self {
        let args = &state.args;
        let share = number as f64 / args.watchers as f64;
        let due = phases.arrival.from + Duration::from_secs_f64(phases.arrival.seconds() * share);
        // Neighbours are at different nodes, so the sample has as many of each node.
        let is_sampled = (number / state.all_nodes.len()).is_multiple_of(args.watchers.div_ceil(SAMPLED));
        let request_at = (args.hearts > 0).then(|| {
            phases.empty_requests.from + Duration::from_secs_f64(number as f64 / args.hearts as f64)
        });
        Self {
            state: Arc::clone(state),
            tell: Arc::clone(tell),
            phases,
            number,
            token,
            is_sampled,
            position: None,
            stage: WatcherStage::Entering { until: due },
            away_since: due,
            attempts: 0,
            outbox: String::new(),
            last_id: 0,
            signal_id: 0,
            request_at,
            spread: Duration::ZERO,
            tally: WatcherTally::default(),
        }
    }

    async fn live(mut self) -> anyhow::Result<()> {
        sleep_until(Moment::from_std(self.away_since)).await;
        let watched = self.watch_to_the_end().await;
        self.set_told_count(0);
        let checked = watched.and_then(|()| self.check());
        self.add_to_totals(&checked);
        checked.with_context(|| format!("watcher {}", self.number))
    }

    /// Goes from node to node until it has the last message.
    async fn watch_to_the_end(&mut self) -> Result<(), ClientError> {
        let rotation = self.state.all_nodes.rotation(self.number);
        loop {
            let turn = rotation.turn();
            let Err(error) = self.watch_at(rotation.address(turn)).await else { return Ok(()) };
            if self.is_watching() {
                self.set_told_count(0);
                self.tell.count(LOST, 1);
                self.tally.has_lost_connection = true;
                self.away_since = Instant::now();
            } else {
                self.tell.failed(NEWEST_PAGE, WATCHES_FAILED, self.away_since, &error);
            }
            if !error.is_temporary() || self.attempts == ATTEMPTS_MAX {
                return Err(error);
            }
            if !error.is("overloaded") && error.blames_node() {
                rotation.go_on(turn);
            }
            sleep(error.retry_after().unwrap_or_else(|| BACKOFF.random_delay(self.attempts))).await;
            self.attempts += 1;
        }
    }

    /// One connection.
    async fn watch_at(&mut self, url: &str) -> Result<(), ClientError> {
        let limit = self.state.setting.limit;
        self.stage = WatcherStage::Entering { until: Instant::now() + 2 * limit };
        // The handshake's state is large, and would be part of the task for good.
        let mut socket = Box::pin(open_socket_from(url, self.address(), limit)).await?;
        self.outbox.clear();
        self.request("connect", &json!({ "token": self.token }).to_string());
        let timer = sleep_until(self.wake_at());
        tokio::pin!(timer);
        while !self.has_last_message() {
            self.flush(&mut socket).await?;
            let wake_at = self.wake_at();
            if timer.deadline() != wake_at {
                timer.as_mut().reset(wake_at);
            }
            tokio::select! {
                biased;
                () = &mut timer => self.wake()?,
                frame = socket.next() => self.hear_frame(frame)?,
            }
        }
        let _ = socket.close(None).await;
        Ok(())
    }

    async fn flush(&mut self, socket: &mut ClientSocket) -> Result<(), ClientError> {
        if self.outbox.is_empty() {
            return Ok(());
        }
        let frame = Message::text(std::mem::take(&mut self.outbox));
        socket.send(frame).await.map_err(|error| cut_off(error.to_string()))
    }

    fn wake_at(&self) -> Moment {
        let request_at = self.request_at.unwrap_or(self.phases.calm.from + NEVER);
        Moment::from_std(match self.stage {
            WatcherStage::Entering { until } => until,
            WatcherStage::Pausing { until } => until.min(request_at),
            WatcherStage::Listening | WatcherStage::Reading { .. } => request_at,
        })
    }

    fn wake(&mut self) -> Result<(), ClientError> {
        let now = Instant::now();
        match self.stage {
            WatcherStage::Entering { .. } => Err(ClientError::TimedOut { limit: self.state.setting.limit }),
            WatcherStage::Pausing { until } if until <= now => {
                self.read_history();
                Ok(())
            }
            _ => {
                self.tap(now);
                Ok(())
            }
        }
    }

    /// Sends the heart or the empty request that is due.
    fn tap(&mut self, now: Instant) {
        let Some(due) = self.request_at.take() else { return };
        if now >= self.phases.hearts.to {
            return;
        }
        let args = &self.state.args;
        self.request_at = Some(due + Duration::from_secs_f64(args.watchers as f64 / args.hearts as f64));
        if due < self.phases.hearts.from {
            let fields = format!(r#"{{"room":"{}"}}"#, self.state.rooms.unwatched);
            self.request("unwatch", &fields);
        } else {
            let fields = format!(r#"{{"room":"{}","kind":"heart"}}"#, self.state.rooms.live);
            self.request("signal", &fields);
            self.signal_id = self.last_id;
            self.tally.hearts_sent += 1;
        }
    }

    fn read_history(&mut self) {
        let after = self.position.as_ref().map(WatcherPosition::through);
        let room = &self.state.rooms.live;
        let fields = json!({ "room": room, "after": after, "limit": PAGE_MAX, "skip_members": true });
        self.request("history", &fields.to_string());
        self.stage = WatcherStage::Reading { id: self.last_id };
        self.tally.has_read_history = true;
    }

    fn begin_watch(&mut self) {
        let room = &self.state.rooms.live;
        let fields = match &self.position {
            Some(position) => json!({ "room": room, "after": position.through() }),
            None => json!({ "room": room }),
        };
        self.request("watch", &fields.to_string());
    }

    fn request(&mut self, operation: &str, fields: &str) {
        self.last_id += 1;
        self.queue(&format!(r#"{{"id":{},"{operation}":{fields}}}"#, self.last_id));
    }

    fn queue(&mut self, line: &str) {
        if !self.outbox.is_empty() {
            self.outbox.push('\n');
        }
        self.outbox.push_str(line);
    }

    fn hear_frame(&mut self, frame: Option<Result<Message, WsError>>) -> Result<(), ClientError> {
        let text = match frame {
            Some(Ok(Message::Text(text))) => text,
            Some(Ok(Message::Close(Some(close)))) => {
                let reason = close.reason.as_str().to_owned();
                return Err(ClientError::Disconnected(CloseReason { code: Some(close.code.into()), reason }));
            }
            Some(Ok(_)) => return Ok(()),
            Some(Err(error)) => return Err(cut_off(error.to_string())),
            None => return Err(cut_off("the stream ended".to_owned())),
        };
        for line in text.as_str().split('\n') {
            self.hear_line(line)?;
        }
        let has_gap = self.position.as_ref().is_some_and(WatcherPosition::has_gap);
        if has_gap && self.stage == WatcherStage::Listening {
            self.pause(self.spread.mul_f64(rand::random::<f64>()));
        }
        Ok(())
    }

    fn hear_line(&mut self, text: &str) -> Result<(), ClientError> {
        if !self.is_sampled
            && let Some((_, seq)) = event_place(text)
        {
            return self.hear_event(&WatcherEvent { seq, text: None });
        }
        if text == "{}" {
            self.queue("{}");
            return Ok(());
        }
        match WatcherLine::read(text)? {
            WatcherLine { event: Some(event), .. } => self.hear_event(&event)?,
            WatcherLine { skip: Some(skip), .. } => {
                if let Some(position) = self.pushed_position() {
                    position.skip(skip.after, skip.through);
                }
            }
            WatcherLine { head: Some(head), .. } => {
                if let Some(position) = self.pushed_position() {
                    position.head(head.last_seq);
                }
            }
            WatcherLine { crowd: Some(crowd), .. } => {
                self.tally.hearts_seen += crowd.signals.heart;
                self.set_told_count(crowd.watchers);
            }
            WatcherLine { signal: Some(_), .. } => self.tally.hearts_accepted += 1,
            WatcherLine { shed: Some(shed), .. } => self.spread = Duration::from_millis(shed.spread_ms),
            WatcherLine { connect: Some(_), .. } => self.begin_watch(),
            WatcherLine { watch: Some(welcome), .. } => self.hear_welcome(&welcome)?,
            WatcherLine { history: Some(page), .. } => {
                self.take_page(&page);
                self.stage = WatcherStage::Listening;
                if page.more {
                    self.read_history();
                }
            }
            WatcherLine { error: Some(error), id, .. } => self.hear_refusal(id, error)?,
            WatcherLine { unwatched: Some(_), .. } => {
                return Err(ClientError::Protocol(format!("nobody has ended the watch: {text}")));
            }
            _ => {}
        }
        Ok(())
    }

    fn hear_event(&mut self, event: &WatcherEvent<'_>) -> Result<(), ClientError> {
        let Some(position) = self.pushed_position() else { return Ok(()) };
        if position.pushed(event.seq)? {
            self.time_delivery(event);
        }
        Ok(())
    }

    fn hear_welcome(&mut self, welcome: &WatcherWelcome<'_>) -> Result<(), ClientError> {
        let page = &welcome.page;
        if let Some(position) = &mut self.position {
            position.reconnected();
            self.take_page(page);
            self.tell.done(WATCH_AGAIN, self.away_since);
        } else if page.events.is_empty() {
            return Err(ClientError::Protocol("the newest page has no messages".to_owned()));
        } else {
            self.position = Some(WatcherPosition::behind(page.through_seq));
            self.tell.done(NEWEST_PAGE, self.away_since);
        }
        self.stage = WatcherStage::Listening;
        self.attempts = 0;
        self.set_told_count(welcome.watchers);
        Ok(())
    }

    fn hear_refusal(&mut self, id: Option<u64>, error: ServerError) -> Result<(), ClientError> {
        let Some(id) = id else { return Err(error.into()) };
        let is_page = self.stage == WatcherStage::Reading { id };
        // An empty request may be refused in any way, and a heart for a while.
        let must_succeed = is_page || id == self.signal_id;
        if !self.is_watching() || (must_succeed && !error.temporary) {
            return Err(error.into());
        }
        if is_page {
            self.pause(error.retry_after().unwrap_or_default());
        }
        Ok(())
    }

    /// Takes a page that follows on. Of another one it only learns how long the log is.
    fn take_page(&mut self, page: &WatcherPage<'_>) {
        let Some(mut position) = self.position.take() else { return };
        let after = page.from_seq.saturating_sub(1);
        if after <= position.through() {
            for event in &page.events {
                if position.read(event.seq) {
                    self.time_delivery(event);
                }
            }
        }
        position.skip(after, page.through_seq);
        self.position = Some(position);
    }

    fn time_delivery(&self, event: &WatcherEvent<'_>) {
        if self.is_sampled
            && let Some(payload) = event.text.and_then(Payload::read)
        {
            self.tell.done(DELIVERY, self.state.epoch + payload.sent);
        }
    }

    fn pause(&mut self, wait: Duration) {
        self.stage = WatcherStage::Pausing { until: Instant::now() + wait.max(READ_PAUSE) };
    }

    /// The position that pushes move. Those before the response to `watch` are dropped, and would show as a gap.
    fn pushed_position(&mut self) -> Option<&mut WatcherPosition> {
        if self.is_watching() { self.position.as_mut() } else { None }
    }

    fn is_watching(&self) -> bool {
        !matches!(self.stage, WatcherStage::Entering { .. })
    }

    fn has_last_message(&self) -> bool {
        let last = self.state.messages.get().and_then(|messages| messages.last());
        last.zip(self.position.as_ref()).is_some_and(|(last, position)| position.through() >= *last)
    }

    fn address(&self) -> Option<Ipv4Addr> {
        let offset = u32::try_from(self.number.checked_rem(self.state.args.addresses)?).ok()?;
        Some(Ipv4Addr::from_bits(self.state.first_address?.to_bits().saturating_add(offset)))
    }

    fn set_told_count(&self, watchers: usize) {
        if let Some(count) = self.state.told_counts.get(self.number) {
            count.store(watchers, Ordering::Relaxed);
        }
    }

    fn check(&self) -> Result<(), ClientError> {
        match (&self.position, self.state.messages.get()) {
            (Some(position), Some(messages)) => position.check(messages),
            _ => Err(ClientError::Local("the watcher has left before the end".to_owned())),
        }
    }

    fn add_to_totals(&self, checked: &Result<(), ClientError>) {
        let mut totals = self.state.watched.lock();
        totals.complete += u64::from(checked.is_ok());
        totals.deliveries += self.position.as_ref().map_or(0, WatcherPosition::taken);
        totals.history_readers += u64::from(self.tally.has_read_history);
        totals.hearts_sent += self.tally.hearts_sent;
        totals.hearts_accepted += self.tally.hearts_accepted;
        if checked.is_ok() && !self.tally.has_lost_connection {
            totals.hearts_seen.push(self.tally.hearts_seen);
        }
    }
}

fn cut_off(reason: String) -> ClientError {
    ClientError::Disconnected(CloseReason { code: None, reason })
}
