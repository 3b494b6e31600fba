//! Long polls: each request names the last cursor and gets the pushes since then, as soon as there are any. The node
//! keeps nothing between two requests.

use std::collections::VecDeque;
use std::future::poll_fn;
use std::time::Duration;

use actix_web::http::header;
use actix_web::{HttpRequest, HttpResponse, web};
use madang_actors::outbound::Close;
use madang_protocol::accounts::Resume;
use madang_protocol::{ApiError, ErrorKind, Push};
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;
use tokio::time::{Instant, timeout_at};
use utoipa::ToSchema;

use super::listener::Listener;
use super::{caller, events, query, sessions};
use crate::edge::input_ended;
use crate::http::problem;
use crate::http::state::HttpState;
use crate::session::SessionOutput;

/// How long a request waits if it does not say. Many proxies cut it after 30 s.
const WAIT_MS: u64 = 25_000;
/// The longest wait. Others cut it after 60 s.
const WAIT_MS_MAX: u64 = 50_000;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct PollQuery {
    cursor: Option<String>,
    wait_ms: Option<u64>,
}

/// The answer to a poll.
#[derive(Serialize, ToSchema)]
pub(in crate::http) struct Polled {
    /// What was pushed.
    #[schema(value_type = Vec<Push>)]
    pushes: Vec<Box<RawValue>>,
    /// The cursor of the next poll.
    cursor: String,
    /// As in the answer to `connect`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Resume>)]
    resume: Option<String>,
}

/// The answer to `connect`, as far as it matters here.
#[derive(Deserialize)]
struct ConnectAnswer {
    connect: Resumption,
}

#[derive(Deserialize)]
struct Resumption {
    cursor: String,
    resume: Option<String>,
}

pub(super) async fn poll(request: HttpRequest, state: web::Data<HttpState>) -> HttpResponse {
    match answer(&request, &state).await {
        Ok(polled) => HttpResponse::Ok().insert_header((header::CACHE_CONTROL, "no-store")).json(polled),
        Err(error) => problem::answer(error),
    }
}

async fn answer(request: &HttpRequest, state: &HttpState) -> Result<Polled, ApiError> {
    let asked: PollQuery = query(request)?;
    let wait_ms = asked.wait_ms.unwrap_or(WAIT_MS);
    if wait_ms > WAIT_MS_MAX {
        return Err(ApiError::bad_request(format!("`wait_ms` is at most {WAIT_MS_MAX}")));
    }
    let parts = sessions(state)?;
    let caller = caller(request, state, &parts).await?;
    let end = Instant::now() + Duration::from_millis(wait_ms);
    let cursor = asked.cursor.filter(|cursor| !cursor.is_empty());
    let open = async |cursor| {
        let listener = Listener::open(request, state, &parts, caller.clone(), cursor).await?;
        Ok::<_, ApiError>(Conversation { listener, heard: VecDeque::new() })
    };
    let Some(cursor) = cursor else { return open(None).await?.opened().await };
    let mut conversation = open(Some(cursor)).await?;
    let polled = conversation.opened().await?;
    if !polled.pushes.is_empty() || polled.resume.as_deref() != Some("ok") {
        return Ok(polled);
    }
    let nothing = Polled { pushes: Vec::new(), cursor: polled.cursor.clone(), resume: polled.resume.clone() };
    let waited = tokio::select! {
        biased;
        waited = conversation.wait(polled, end) => waited,
        // The page was closed: its user must not stay online for the rest of the wait.
        () = input_ended(request) => Waited::Answer(nothing),
    };
    match waited {
        Waited::Answer(polled) => Ok(polled),
        // Only a session that resumes gets events together with a cursor that covers them.
        Waited::Logged { cursor } => {
            drop(conversation);
            open(Some(cursor)).await?.opened().await
        }
    }
}

/// How a wait ended.
enum Waited {
    /// With this answer.
    Answer(Polled),
    /// Something was logged after this cursor.
    Logged { cursor: String },
}

/// A session, and what it has said.
struct Conversation {
    listener: Listener,
    heard: VecDeque<Box<RawValue>>,
}

impl Conversation {
    /// The next object. Errors: the session was closed.
    async fn next(&mut self) -> Result<Box<RawValue>, Close> {
        loop {
            if let Some(object) = self.heard.pop_front() {
                return Ok(object);
            }
            let Self { listener, heard } = self;
            let mut take = |object: &[u8]| heard.extend(serde_json::from_slice::<Box<RawValue>>(object));
            if let SessionOutput::Closed(close) = poll_fn(|cx| listener.poll_heard(cx, &mut take)).await {
                return Err(close);
            }
        }
    }

    /// What was missed, up to the answer to `connect`.
    async fn opened(&mut self) -> Result<Polled, ApiError> {
        let mut pushes = Vec::new();
        loop {
            let object = self.next().await.map_err(refused)?;
            if let Ok(ConnectAnswer { connect }) = serde_json::from_str(object.get()) {
                let Resumption { cursor, resume } = connect;
                return Ok(Polled { pushes, cursor, resume });
            }
            pushes.push(object);
        }
    }

    /// Waits for a push until `end`. `polled`: the answer so far.
    async fn wait(&mut self, mut polled: Polled, end: Instant) -> Waited {
        loop {
            // Whoever is sent away polls again, and is told why.
            let Ok(Ok(object)) = timeout_at(end, self.next()).await else { return Waited::Answer(polled) };
            if is_logged(object.get()) {
                // Pushes before it are answered first. The next poll gets the event.
                return match polled.pushes.is_empty() {
                    true => Waited::Logged { cursor: polled.cursor },
                    false => Waited::Answer(polled),
                };
            }
            match events::cursor(object.get().as_bytes()) {
                Some(cursor) => polled.cursor = cursor,
                None => polled.pushes.push(object),
            }
            if self.heard.is_empty() && !polled.pushes.is_empty() {
                return Waited::Answer(polled);
            }
        }
    }
}

/// Whether a session that resumes gets this push again.
fn is_logged(push: &str) -> bool {
    [r#"{"event":"#, r#"{"room_added":"#, r#"{"room_removed":"#].iter().any(|kind| push.starts_with(kind))
}

/// The session was closed before it began.
fn refused(close: Close) -> ApiError {
    match close {
        Close { code: 3500..=3999, reason } => {
            ApiError::new(ErrorKind::Unauthenticated, format!("the session has ended: {reason}"))
        }
        Close { reason, .. } => {
            let message = format!("the session could not be opened: {reason}");
            ApiError::new(ErrorKind::Unavailable, message).retry_after_ms(1_000)
        }
    }
}
