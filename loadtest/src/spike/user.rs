//! The task of one user: it owns a WebSocket, begins the requests that fall due, and resumes when the socket ends.

use std::collections::VecDeque;
use std::fmt::Write;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};

use futures_util::future::BoxFuture;
use futures_util::stream::FuturesUnordered;
use futures_util::{FutureExt, SinkExt, StreamExt};
use serde_json::json;
use tokio::sync::mpsc;
use tokio_tungstenite::tungstenite::{Message, Utf8Bytes};

use super::options::{SpikeKind, SpikeRetries};
use super::requests::{ATTEMPT_LIMIT, PAGE, SpikeLoad, SpikeMember, pause_after, some_text};
use crate::client::{
    ClientError, ClientResume, ClientSocket, CloseReason, Greeting, Heard, SendAck, ServerError, ServerPush,
    open_socket,
};

/// Requests without a response. They are within a connection's limit, and fit into one frame.
pub(super) const IN_FLIGHT_MAX: usize = 128;
/// Those of a user who retries: what the TypeScript SDK allows for one room.
const WINDOW_MAX: usize = 16;
/// Requests that wait while a user who retries cannot begin them.
const OUTBOX_MAX: usize = 4;
/// Connections beside the WebSocket, of a user who does not retry. One who does has one, to keep the order.
const BESIDE_MAX: usize = 4;
const CONNECT_ID: u64 = 1;

/// A request of that load has fallen due at that time.
pub(super) type SpikeOrder = (Arc<SpikeLoad>, Instant);

struct SpikeRequest {
    load: Arc<SpikeLoad>,
    due: Instant,
    id: u64,
    /// Of a send on the WebSocket.
    cid: Option<usize>,
    text: &'static str,
}

enum SpikeSocket {
    Opening(BoxFuture<'static, Result<ClientSocket, ClientError>>),
    Open(Box<ClientSocket>),
}

impl SpikeSocket {
    fn after(delay: Duration, member: &SpikeMember) -> Self {
        let url = member.url().to_owned();
        Self::Opening(Box::pin(async move {
            tokio::time::sleep(delay).await;
            open_socket(&url, ATTEMPT_LIMIT).await
        }))
    }

    /// The next frame, or `None` when it has just opened. After an error it must be replaced.
    async fn next(&mut self) -> Result<Option<Utf8Bytes>, ClientError> {
        match self {
            Self::Opening(opening) => {
                *self = Self::Open(Box::new(opening.await?));
                Ok(None)
            }
            Self::Open(socket) => match socket.next().await {
                Some(Ok(Message::Text(text))) => Ok(Some(text)),
                end @ (Some(Ok(Message::Close(_)) | Err(_)) | None) => Err(ended(&end)),
                Some(Ok(_)) => Ok(Some(Utf8Bytes::default())),
            },
        }
    }
}

pub(super) struct SpikeUser {
    member: Arc<SpikeMember>,
    socket: SpikeSocket,
    cursor: Option<String>,
    last_id: u64,
    /// In the order of their ids.
    outbox: VecDeque<SpikeRequest>,
    in_flight: VecDeque<(SpikeRequest, Instant)>,
    beside: FuturesUnordered<BoxFuture<'static, ()>>,
    paused_until: Option<Instant>,
    /// How many requests a user who retries has in flight at most: one after a refusal, and one more with each success.
    window: usize,
    /// The lines of the next frame.
    frame: String,
}

impl SpikeUser {
    pub(super) fn new(member: Arc<SpikeMember>, connect_after: Duration) -> Self {
        Self {
            socket: SpikeSocket::after(connect_after, &member),
            member,
            cursor: None,
            last_id: CONNECT_ID,
            outbox: VecDeque::new(),
            in_flight: VecDeque::new(),
            beside: FuturesUnordered::new(),
            paused_until: None,
            window: WINDOW_MAX,
            frame: String::new(),
        }
    }

    pub(super) async fn run(mut self, mut orders: mpsc::Receiver<SpikeOrder>) {
        loop {
            // What is still in flight may be refused too, and must keep its place.
            let pause = self.paused_until.filter(|_| self.in_flight.is_empty());
            let pause_ends = async move {
                tokio::time::sleep_until(pause?.into()).await;
                Some(())
            };
            tokio::select! {
                biased;
                order = orders.recv() => {
                    let Some(order) = order else { return };
                    self.take(order);
                    while let Ok(order) = orders.try_recv() {
                        self.take(order);
                    }
                }
                frame = self.socket.next() => match frame {
                    Ok(None) => self.connect(),
                    Ok(Some(text)) => {
                        if let Err(error) = text.lines().try_for_each(|line| self.hear(line)) {
                            self.reconnect(&error);
                        }
                    }
                    Err(error) => self.reconnect(&error),
                },
                Some(()) = self.beside.next(), if !self.beside.is_empty() => {}
                Some(()) = pause_ends => self.paused_until = None,
            }
            self.begin_waiting();
            // The last line needs no line feed.
            if self.frame.pop().is_some()
                && let SpikeSocket::Open(socket) = &mut self.socket
            {
                let frame = Message::text(self.frame.as_str());
                self.frame.clear();
                if let Err(error) = socket.send(frame).await {
                    self.reconnect(&ended(&error));
                }
            }
        }
    }

    fn take(&mut self, (load, due): SpikeOrder) {
        load.tally.lock().lag.record(due.elapsed());
        let has_room = match load.phase.retries {
            SpikeRetries::Never => self.outbox.is_empty() && self.can_begin(&load),
            SpikeRetries::LikeSdks => self.outbox.len() < OUTBOX_MAX,
        };
        if !has_room {
            return load.withhold(due);
        }
        self.last_id += 1;
        let cid = (load.phase.kind == SpikeKind::Send).then(|| self.member.ledger.lock().next_cid());
        self.outbox.push_back(SpikeRequest { load, due, id: self.last_id, cid, text: some_text() });
        self.begin_waiting();
    }

    fn can_begin(&self, load: &SpikeLoad) -> bool {
        if matches!(load.phase.kind, SpikeKind::HttpSend | SpikeKind::Login | SpikeKind::Crowd) {
            return self.beside.len()
                < if load.phase.retries == SpikeRetries::Never { BESIDE_MAX } else { 1 };
        }
        self.paused_until.is_none()
            && self.in_flight.len()
                < if load.phase.retries == SpikeRetries::Never { IN_FLIGHT_MAX } else { self.window }
            && self.member.connected.load(Relaxed)
    }

    fn begin_waiting(&mut self) {
        while self.outbox.front().is_some_and(|request| self.can_begin(&request.load))
            && let Some(request) = self.outbox.pop_front()
        {
            if Instant::now() < request.load.deadline {
                self.begin(request);
            }
        }
    }

    fn begin(&mut self, request: SpikeRequest) {
        let (id, text, room, frame) = (request.id, request.text, &self.member.room, &mut self.frame);
        let _ = match request.load.phase.kind {
            SpikeKind::Send => {
                let cid = request.cid.unwrap_or_default();
                writeln!(frame, r#"{{"id":{id},"send":{{"room":"{room}","cid":"{cid}","text":"{text}"}}}}"#)
            }
            SpikeKind::History => {
                writeln!(frame, r#"{{"id":{id},"history":{{"room":"{room}","limit":{PAGE}}}}}"#)
            }
            SpikeKind::Rooms => writeln!(frame, r#"{{"id":{id},"rooms":{{"limit":{PAGE}}}}}"#),
            SpikeKind::Search => {
                let word = text.split(' ').next().unwrap_or(text);
                writeln!(frame, r#"{{"id":{id},"search":{{"text":"{word}","limit":{PAGE}}}}}"#)
            }
            SpikeKind::HttpSend | SpikeKind::Login | SpikeKind::Crowd => {
                return self.beside.push(Arc::clone(&self.member).beside_socket(request.load).boxed());
            }
        };
        let begun = self.member.begin(&request.load, request.cid);
        self.in_flight.push_back((request, begun));
    }

    fn hear(&mut self, line: &str) -> Result<(), ClientError> {
        if let Some((id, result)) = page(line) {
            self.end(id, |_| result);
            return Ok(());
        }
        match Heard::read_places(line)? {
            Heard::Ping => self.frame.push_str("{}\n"),
            Heard::Reply { id: CONNECT_ID, result } => {
                let Greeting { resume, cursor } = result?.read()?;
                if resume == Some(ClientResume::Limited) {
                    self.member.ledger.lock().must_fetch(u64::MAX);
                }
                self.cursor = Some(cursor);
                self.member.connected.store(true, Relaxed);
            }
            Heard::Reply { id, result } => self.end(id, |request| {
                let answer = result?;
                Ok(if request.cid.is_some() { answer.read::<SendAck>()?.seq } else { 0 })
            }),
            Heard::Push(ServerPush::Events { room, seqs }) if room == self.member.room => {
                self.member.ledger.lock().hear(*seqs.end());
                self.member.heard.lock().push((*seqs.end(), Instant::now()));
            }
            Heard::Push(ServerPush::Head { room, last_seq }) if room == self.member.room => {
                self.member.ledger.lock().must_fetch(last_seq);
            }
            Heard::Push(ServerPush::Cursor(cursor)) => self.cursor = Some(cursor),
            Heard::Push(_) => {}
            Heard::Complaint(error) => return Err(error.into()),
        }
        Ok(())
    }

    fn end(&mut self, id: u64, seq: impl FnOnce(&SpikeRequest) -> Result<u64, ClientError>) {
        let place = self.in_flight.iter().position(|(request, _)| request.id == id);
        let Some((request, begun)) = place.and_then(|place| self.in_flight.remove(place)) else { return };
        self.window = WINDOW_MAX.min(self.window + 1);
        let result = seq(&request);
        if result.is_ok() {
            request.load.tally.lock().fulfil(request.due, Instant::now());
        }
        if let Some(at) = self.member.end(&request.load, request.cid, begun, &result) {
            self.window = 1;
            self.paused_until = self.paused_until.max(Some(at));
            self.outbox.insert(self.outbox.partition_point(|waiting| waiting.id < id), request);
        }
    }

    fn connect(&mut self) {
        self.member.ledger.lock().new_connection();
        let fields = match &self.cursor {
            Some(cursor) => json!({ "token": self.member.token, "cursor": cursor }),
            None => json!({ "token": self.member.token }),
        };
        let _ = writeln!(self.frame, r#"{{"id":{CONNECT_ID},"connect":{fields}}}"#);
    }

    fn reconnect(&mut self, error: &ClientError) {
        tracing::debug!(%error, "a user of the spike reconnects");
        let was_connected = self.member.connected.swap(false, Relaxed);
        self.member.closed.fetch_add(u64::from(was_connected), Relaxed);
        self.frame.clear();
        while let Some((request, _)) = self.in_flight.front() {
            self.end(request.id, |_| Err(ended(error)));
        }
        if !error.is("overloaded") {
            self.member.rotation.go_on(self.member.rotation.turn());
        }
        self.socket = SpikeSocket::after(pause_after(error), &self.member);
    }
}

/// The id and result of a response with a page, which is too long to parse. A partial search is no success.
fn page(line: &str) -> Option<(u64, Result<u64, ClientError>)> {
    let (id, rest) = line.strip_prefix(r#"{"id":"#)?.split_once(',')?;
    let result = match rest.strip_prefix('"')?.split_once('"')? {
        ("search", found) if found.contains(r#""partial":true"#) => {
            let (name, message) = ("partial".to_owned(), String::new());
            Err(ServerError { code: 0, name, message, temporary: false, retry_after_ms: None }.into())
        }
        ("history" | "rooms" | "search", _) => Ok(0),
        _ => return None,
    };
    Some((id.parse().ok()?, result))
}

fn ended(why: &impl std::fmt::Debug) -> ClientError {
    ClientError::Disconnected(CloseReason { code: None, reason: format!("{why:?}") })
}
