//! Long polls: each request names the last cursor and gets the pushes since then, as soon as there are any. The cursor
//! is all that a poll needs. The session of a user with many rooms is also [kept](super::kept) for the next poll.

use std::collections::VecDeque;
use std::future::poll_fn;
use std::task::Poll;
use std::time::Duration;

use actix_web::http::header;
use actix_web::{HttpRequest, HttpResponse, web};
use madang_actors::session::feed_position::{Cursors, ExactCursor};
use madang_actors::session::outbound::Close;
use madang_protocol::accounts::Resume;
use madang_protocol::{ApiError, ErrorKind, Push};
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;
use tokio::time::{Instant, sleep, timeout_at};
use utoipa::ToSchema;

use super::kept::PollKey;
use super::listener::Listener;
use super::{caller, events, query, sessions};
use crate::edge::input_ended;
use crate::http::problem;
use crate::http::state::HttpState;
use crate::session::{OpeningWishes, SessionOutput};

/// How long a request waits if it does not say. Many proxies cut it after 30 s.
const WAIT_MS: u64 = 25_000;
/// The longest wait. Others cut it after 60 s.
const WAIT_MS_MAX: u64 = 50_000;
/// A poll that waits less reads the logs, so it gets all that was acknowledged before it. A kept session may hear of that a
/// moment later.
const KEPT_FROM_WAIT_MS: u64 = 1_000;
/// How often a session looks for an exact cursor. After that a new session is opened, which begins with one.
const CURSOR_LOOKS_MAX: usize = 20;
/// The pause between two looks.
const CURSOR_LOOKS_EVERY: Duration = Duration::from_millis(1);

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

impl Polled {
    /// Nothing was missed since `cursor`.
    fn nothing(cursor: String) -> Self {
        Self { pushes: Vec::new(), cursor, resume: Some("ok".to_owned()) }
    }

    fn has_resumed(&self) -> bool {
        self.resume.as_deref() == Some("ok")
    }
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
    let continues_poll = cursor.is_some();
    let open = async |cursor| {
        let wishes = OpeningWishes { continues_poll, ..OpeningWishes::default() };
        let listener = Listener::open(request, state, &parts, caller.clone(), (cursor, wishes)).await?;
        Ok::<_, ApiError>(Conversation { listener, heard: VecDeque::new() })
    };
    let Some(cursor) = cursor else { return open(None).await?.opened().await };
    let may_keep = wait_ms >= KEPT_FROM_WAIT_MS;
    let kept = if may_keep { PollKey::new(&parts, &caller).take(&cursor) } else { None };
    let (mut conversation, mut polled) = if let Some(conversation) = kept {
        conversation.listener.mark_alive();
        (conversation, Polled::nothing(cursor))
    } else {
        let mut conversation = open(Some(cursor)).await?;
        let polled = conversation.opened().await?;
        (conversation, polled)
    };
    if polled.pushes.is_empty() && polled.has_resumed() {
        let nothing = Polled::nothing(polled.cursor.clone());
        let waited = tokio::select! {
            biased;
            waited = conversation.wait(polled, end) => waited,
            // The page was closed: its user must not stay online for the rest of the wait.
            () = input_ended(request) => return Ok(nothing),
        };
        polled = match waited {
            Waited::Answer(polled) => polled,
            Waited::Logged { cursor } => {
                let heard = conversation.all_heard(&parts.operations.service().cursors()).await;
                if let Some(polled) = heard {
                    polled
                } else {
                    // A session that resumes gets events together with a cursor that covers them.
                    drop(conversation);
                    conversation = open(Some(cursor)).await?;
                    conversation.opened().await?
                }
            }
        };
    }
    if may_keep && polled.has_resumed() {
        PollKey::new(&parts, &caller).keep(&polled.cursor, conversation);
    }
    Ok(polled)
}

/// How a wait ended.
enum Waited {
    /// With this answer.
    Answer(Polled),
    /// Something was logged after this cursor.
    Logged { cursor: String },
}

/// A session, and what it has said.
pub(super) struct Conversation {
    pub(super) listener: Listener,
    heard: VecDeque<Box<RawValue>>,
}

impl Conversation {
    /// Whether it can serve another poll.
    pub(super) fn can_go_on(&self) -> bool {
        self.listener.link().is_open() && self.listener.session.has_exact_cursors()
    }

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
                self.heard.push_front(object);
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

    /// All that the session has said, with a cursor that covers exactly that. `None`: a new session must find it.
    async fn all_heard(&mut self, cursors: &Cursors) -> Option<Polled> {
        let mut looks = 0;
        let positions = loop {
            match self.listener.session.exact_cursor() {
                ExactCursor::At(positions) => break positions,
                ExactCursor::Behind(_) if looks < CURSOR_LOOKS_MAX => looks += 1,
                ExactCursor::Behind(_) | ExactCursor::Unknown => return None,
            }
            sleep(CURSOR_LOOKS_EVERY).await;
        };
        // This never waits, so nothing is pushed between the cursor and the end of the queue.
        let Self { listener, heard } = self;
        let mut take = |object: &[u8]| heard.extend(serde_json::from_slice::<Box<RawValue>>(object));
        poll_fn(|cx| {
            while listener.poll_heard(cx, &mut take) == Poll::Ready(SessionOutput::Objects) {}
            Poll::Ready(())
        })
        .await;
        if !self.can_go_on() || self.heard.iter().any(|object| changes_rooms(object.get())) {
            return None;
        }
        let pushes = self.heard.drain(..).filter(|object| events::cursor(object.get().as_bytes()).is_none());
        Some(Polled { pushes: pushes.collect(), ..Polled::nothing(cursors.text(&positions)) })
    }
}

/// Whether a session that resumes gets this push again.
fn is_logged(push: &str) -> bool {
    push.starts_with(r#"{"event":"#) || changes_rooms(push)
}

fn changes_rooms(push: &str) -> bool {
    [r#"{"room_added":"#, r#"{"room_removed":"#].iter().any(|kind| push.starts_with(kind))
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
