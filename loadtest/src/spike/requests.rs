//! Accounts for each attempt of a user, and makes the requests that need a connection beside the user's WebSocket.

use std::sync::atomic::{AtomicBool, AtomicU64};
use std::sync::{Arc, LazyLock};
use std::time::{Duration, Instant};

use futures_util::TryFutureExt;
use http_body_util::BodyExt;
use hyper::client::conn::http1;
use hyper::header::{AUTHORIZATION, CONTENT_TYPE, HOST};
use hyper_util::rt::TokioIo;
use madang_system::Socket;
use parking_lot::Mutex;
use rand::SeedableRng;
use rand::rngs::StdRng;
use serde::de::IgnoredAny;
use serde_json::json;
use tokio::sync::mpsc::WeakSender;

use super::ledger::SpikeLedger;
use super::options::{SpikeKind, SpikePhase, SpikeRetries};
use super::tally::SpikeTally;
use crate::accounts::Applicant;
use crate::client::{
    Backoff, ClientConnection, ClientError, HttpClient, Pushes, Rotation, SendAck, SendMessage, ServerError,
};
use crate::goose_attack::Sample;
use crate::words::sentence;

/// How long a handshake, or an attempt beside the user's WebSocket, may take.
pub(super) const ATTEMPT_LIMIT: Duration = Duration::from_secs(20);
/// Events, rooms or search results that a request asks for.
pub(super) const PAGE: usize = 20;

/// A load under way. Each request holds it until it has ended, so the `Arc` counts the open ones.
pub(super) struct SpikeLoad {
    pub(super) phase: SpikePhase,
    /// No attempt begins later.
    pub(super) deadline: Instant,
    pub(super) tally: Mutex<SpikeTally>,
    /// To goose's report, if that is wanted.
    pub(super) rows: Option<WeakSender<Sample>>,
}

impl SpikeLoad {
    /// When to repeat an attempt that has failed now, if at all.
    pub(super) fn retry_at(&self, error: &ClientError, now: Instant) -> Option<Instant> {
        let wanted = self.phase.retries == SpikeRetries::LikeSdks && error.is_temporary();
        wanted.then(|| now + pause_after(error)).filter(|at| *at < self.deadline)
    }

    pub(super) fn withhold(&self, at: Instant) {
        self.tally.lock().count(at, |second| second.withheld += 1);
    }

    /// Even an error is a good row, since goose takes much longer over a failed one.
    fn tell_goose(&self, line: &'static str, took: Duration) {
        if let Some(rows) = self.rows.as_ref().and_then(WeakSender::upgrade) {
            let _ = rows.try_send(Sample::good(line, took));
        }
    }
}

pub(super) fn pause_after(error: &ClientError) -> Duration {
    error.retry_after().unwrap_or_else(|| Backoff::default().random_delay(1))
}

/// They need no escaping in JSON.
pub(super) static TEXTS: LazyLock<Vec<String>> = LazyLock::new(|| {
    let mut chance = StdRng::seed_from_u64(1);
    (0..1_024).map(|_| sentence(&mut chance)).collect()
});

pub(super) fn some_text() -> &'static str {
    TEXTS.get(rand::random_range(0..TEXTS.len())).map_or("", String::as_str)
}

/// What a user's task shares with its requests and with the run.
pub(super) struct SpikeMember {
    pub(super) token: String,
    pub(super) room: String,
    pub(super) rotation: Rotation,
    pub(super) http: HttpClient,
    /// Not the user's own account, whose session many logins would displace.
    pub(super) login: Applicant,
    pub(super) ledger: Mutex<SpikeLedger>,
    /// The seq of each send that was acknowledged in this phase, and when that attempt began.
    pub(super) acked: Mutex<Vec<(u64, Instant)>>,
    /// The seq of each event that was pushed in this phase, and when it arrived.
    pub(super) heard: Mutex<Vec<(u64, Instant)>>,
    pub(super) idle_http: Mutex<Vec<http1::SendRequest<String>>>,
    pub(super) connected: AtomicBool,
    /// WebSockets that ended after `connect` had succeeded.
    pub(super) closed: AtomicU64,
}

impl SpikeMember {
    /// An attempt begins. Only a send has a `cid`.
    pub(super) fn begin(&self, load: &SpikeLoad, cid: Option<usize>) -> Instant {
        let now = Instant::now();
        load.tally.lock().begin(now);
        load.tell_goose("offered", Duration::ZERO);
        if let Some(cid) = cid {
            self.ledger.lock().begin(cid);
        }
        now
    }

    /// It has ended, a send with its seq. Returns when to repeat it.
    pub(super) fn end(
        &self,
        load: &SpikeLoad,
        cid: Option<usize>,
        begun: Instant,
        seq: &Result<u64, ClientError>,
    ) -> Option<Instant> {
        let now = Instant::now();
        let line = load.tally.lock().end(begun, now, seq.as_ref().err());
        load.tell_goose(line, now - begun);
        if let Some(cid) = cid {
            self.ledger.lock().end(cid, seq);
            self.acked.lock().extend(seq.as_ref().ok().map(|seq| (*seq, begun)));
        }
        load.retry_at(seq.as_ref().err()?, now)
    }

    /// A login, a visit or a send over HTTP, with its retries.
    pub(super) async fn beside_socket(self: Arc<Self>, load: Arc<SpikeLoad>) {
        match load.phase.kind {
            SpikeKind::Login => {
                let password = self.login.password();
                let login = || self.http.login(&self.login.user, &password);
                Box::pin(self.attempts(&load, None, login, |_| 0)).await;
            }
            SpikeKind::Crowd => {
                if Box::pin(self.visit(&load)).await.is_some() {
                    load.tally.lock().count(Instant::now(), |second| second.visits += 1);
                }
            }
            _ => {
                let cid = self.ledger.lock().next_cid();
                let (name, text) = (cid.to_string(), some_text());
                self.attempts(&load, Some(cid), || self.post(&name, text), |ack| ack.seq).await;
            }
        }
    }

    async fn attempts<T, F: Future<Output = Result<T, ClientError>>>(
        &self,
        load: &SpikeLoad,
        cid: Option<usize>,
        attempt: impl Fn() -> F,
        seq_of: fn(&T) -> u64,
    ) -> Option<T> {
        loop {
            let begun = self.begin(load, cid);
            let result = tokio::time::timeout(ATTEMPT_LIMIT, attempt()).await;
            let result = result.unwrap_or(Err(ClientError::TimedOut { limit: ATTEMPT_LIMIT }));
            let retry_at = self.end(load, cid, begun, &result.as_ref().map(seq_of).map_err(Clone::clone));
            match result {
                Ok(done) => return Some(done),
                // A visit ends with its connection.
                Err(ClientError::Disconnected(_)) => return None,
                Err(_) => tokio::time::sleep_until(retry_at?.into()).await,
            }
        }
    }

    async fn visit(&self, load: &SpikeLoad) -> Option<SendAck> {
        let connect =
            || ClientConnection::resume(self.url(), &self.token, None, Pushes::Ignored, ATTEMPT_LIMIT);
        let (connection, ..) = self.attempts(load, None, connect, |_| 0).await?;
        let reads =
            [("rooms", json!({ "limit": PAGE })), ("history", json!({ "room": self.room, "limit": PAGE }))];
        for (operation, fields) in reads {
            let read = || connection.call::<IgnoredAny>(operation, &fields, ATTEMPT_LIMIT);
            self.attempts(load, None, read, |_| 0).await?;
        }
        let cid = self.ledger.lock().next_cid();
        let message = SendMessage { room: &self.room, cid: &cid.to_string(), text: some_text(), after: None };
        self.attempts(load, Some(cid), || connection.send(message, ATTEMPT_LIMIT), |ack| ack.seq).await
    }

    /// Without TLS it avoids the costs of reqwest, and each user has connections of its own.
    async fn post(&self, cid: &str, text: &str) -> Result<SendAck, ClientError> {
        let Some(address) = self.url().strip_prefix("http://").filter(|rest| rest.contains(':')) else {
            return Box::pin(self.http.send(SendMessage { room: &self.room, cid, text, after: None })).await;
        };
        let exchange = async {
            let request = hyper::Request::post(format!("/v1/rooms/{}/messages", self.room))
                .header(HOST, address)
                .header(AUTHORIZATION, format!("Bearer {}", self.token))
                .header(CONTENT_TYPE, "application/json")
                .body(format!(r#"{{"cid":"{cid}","text":"{text}"}}"#))?;
            let mut sender = self.http_connection(address).await?;
            let (head, body) = sender.send_request(request).await?.into_parts();
            let body = body.collect().await?.to_bytes();
            self.idle_http.lock().push(sender);
            anyhow::Ok((head.status, body))
        };
        let (status, body) = exchange.map_err(|error| ClientError::Unreachable(error.to_string())).await?;
        let read = if status.is_success() {
            serde_json::from_slice(&body).ok().map(Ok)
        } else {
            ServerError::read_problem(&body).map(|error| Err(error.into()))
        };
        read.unwrap_or_else(|| Err(ClientError::Protocol(format!("the body of a response with {status}"))))
    }

    async fn http_connection(&self, address: &str) -> anyhow::Result<http1::SendRequest<String>> {
        let idle = self.idle_http.lock().pop();
        if let Some(mut sender) = idle
            && sender.ready().await.is_ok()
        {
            return Ok(sender);
        }
        let (sender, connection) = http1::handshake(TokioIo::new(Socket::connect(address).await?)).await?;
        tokio::spawn(connection);
        Ok(sender)
    }

    /// The node of the user's WebSocket.
    pub(super) fn url(&self) -> &str {
        self.rotation.address(self.rotation.turn())
    }
}
