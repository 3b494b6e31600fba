//! `GET /v1/stream` (server-sent events) and `GET /v1/poll` (long polls): the pushes of a session for clients without a
//! WebSocket.
//!
//! Both open a session that only listens, with the same cursor as `connect`. Reading order: [`listener`], [`events`],
//! then this file, [`poll`] and [`kept`].

mod events;
mod kept;
mod listener;
mod poll;

use std::future::Future;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use actix_web::http::header;
use actix_web::{HttpRequest, HttpResponse, web};
use bytes::Bytes;
use futures_util::Stream;
use madang_protocol::{ApiError, ErrorKind};
use madang_service::service::caller::Caller;
use serde::Deserialize;
use tokio::time::{Instant, Sleep, sleep};

use self::events::WatchedPosition;
use super::state::HttpState;
use super::{handle, problem};
use crate::edge::lasting_response;
use crate::session::{OpeningWishes, SessionOutput, SessionParts};
use events::{EventWriter, LastEvent};
use listener::Listener;
use madang_model::id::{LinkCode, RoomId};
use madang_protocol::watching::{Watch, check_followed};
pub(super) use poll::Polled;

/// How often something is written. Proxies cut silent responses, often after 60 s, some after 30 s.
const COMMENT_EVERY: Duration = Duration::from_secs(15);
/// Events are written in pieces of about this size.
const PIECE_BYTES: usize = 64 * 1024;
/// A longer stream ends, and the client opens the next one: some clients keep the whole response in memory.
const STREAM_BYTES_MAX: usize = 8 << 20;
/// How soon a client opens the next stream, in milliseconds. Each gets another time, since all streams of a node may
/// end at once.
const RETRY_MS: std::ops::RangeInclusive<u64> = 500..=3_000;

/// Registers both paths.
pub(super) fn routes(config: &mut web::ServiceConfig) {
    let others = |request: HttpRequest| async move { problem::method_not_allowed(&request, "GET") };
    for (path, route) in [("/v1/stream", web::get().to(stream)), ("/v1/poll", web::get().to(poll::poll))] {
        config.service(web::resource(path).default_service(web::to(others)).route(route));
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct StreamQuery {
    /// Takes the place of a token, which `EventSource` cannot send.
    ticket: Option<String>,
    /// The code of a watch link, which does so too.
    code: Option<LinkCode>,
    cursor: Option<String>,
    /// Rooms, separated by commas.
    follow: Option<String>,
    watch: Option<RoomId>,
    after: Option<u64>,
}

impl StreamQuery {
    /// `last_seq`: how far the stream before this one has brought the watched room.
    fn wishes(&self, last_seq: Option<u64>) -> Result<OpeningWishes, ApiError> {
        let rooms =
            |list: &String| list.split_terminator(',').map(RoomId::parse).collect::<Result<Vec<_>, _>>();
        let follow = self.follow.as_ref().map(rooms).transpose();
        let follow = follow.map_err(|error| ApiError::bad_request(format!("field `follow`: {error}")))?;
        check_followed("follow", follow.as_deref()).map_err(ApiError::bad_request)?;
        let room = self.watch.or(self.code.map(|code| code.room));
        let watch = room.map(|room| Watch { room, after: last_seq.or(self.after), limit: None });
        Ok(OpeningWishes { follow, watch, continues_poll: false })
    }
}

async fn stream(request: HttpRequest, state: web::Data<HttpState>) -> HttpResponse {
    let mut refusal_id = None;
    match open(&request, &state, &mut refusal_id).await {
        Ok(stream) => lasting_response(&request, response(), stream),
        // `EventSource` gives up after any other status.
        Err(error) if error.kind.is_temporary() => {
            let wait_ms = error.retry_after_ms.unwrap_or(*RETRY_MS.end());
            let id = refusal_id.map(|id| format!("id: {id}\n")).unwrap_or_default();
            response().body(format!(": {}\nretry: {wait_ms}\n{id}\n", error.kind.name()))
        }
        Err(error) => problem::answer(error),
    }
}

fn response() -> actix_web::HttpResponseBuilder {
    let mut response = HttpResponse::Ok();
    response
        .content_type("text/event-stream")
        .insert_header((header::CACHE_CONTROL, "no-store, no-transform"))
        // nginx would hold events back to fill its buffer.
        .insert_header(("X-Accel-Buffering", "no"));
    response
}

/// Once a ticket is accepted, `refusal_id` has its proof, so that the ticket outlasts a long time of refusals.
async fn open(
    request: &HttpRequest,
    state: &HttpState,
    refusal_id: &mut Option<String>,
) -> Result<EventStream, ApiError> {
    let asked: StreamQuery = query(request)?;
    let parts = sessions(state)?;
    let last =
        request.headers().get("Last-Event-ID").and_then(|value| value.to_str().ok()).map(LastEvent::parse);
    let wishes = asked.wishes(last.as_ref().and_then(|last| last.watched_seq))?;
    let (caller, proof) = match (asked.ticket, asked.code) {
        (Some(ticket), _) => {
            let proof = last.as_ref().and_then(|last| last.proof.as_deref());
            let opened = parts.operations.open_ticket(&ticket, proof).await?;
            (opened.caller, Some(opened.proof))
        }
        (None, Some(code)) => {
            let client = handle::caller(request, state.trusted_proxies.client(request.head()))?;
            (parts.operations.authenticate(&code.to_string(), &client).await?, None)
        }
        (None, None) => (caller(request, state, &parts).await?, None),
    };
    let last_cursor = last.map(|last| last.cursor).unwrap_or_default();
    let writer = EventWriter { proof, watched: wishes.watch.as_ref().map(WatchedPosition::new) };
    *refusal_id = writer.proof.is_some().then(|| writer.id(&last_cursor));
    // The address still has the cursor with which the first stream began.
    let cursor = [Some(last_cursor), asked.cursor].into_iter().flatten().find(|cursor| !cursor.is_empty());
    let listener = Listener::open(request, state, &parts, caller, (cursor, wishes)).await?;
    Ok(EventStream {
        listener,
        writer,
        next: format!("retry: {}\n\n", rand::random_range(RETRY_MS)).into_bytes(),
        comment: Box::pin(sleep(COMMENT_EVERY)),
        written: 0,
        phase: StreamPhase::Open,
    })
}

fn query<Q: serde::de::DeserializeOwned>(request: &HttpRequest) -> Result<Q, ApiError> {
    serde_urlencoded::from_str(request.query_string())
        .map_err(|error| ApiError::bad_request(error.to_string()))
}

fn sessions(state: &HttpState) -> Result<Arc<SessionParts>, ApiError> {
    let missing = || ApiError::new(ErrorKind::Unavailable, "this node takes no sessions");
    state.sessions.clone().ok_or_else(missing)
}

/// Whose token stands in the header.
async fn caller(request: &HttpRequest, state: &HttpState, parts: &SessionParts) -> Result<Caller, ApiError> {
    let client = handle::caller(request, state.trusted_proxies.client(request.head()))?;
    let message = "this needs a header `Authorization: Bearer <token>`; a stream also takes `ticket`";
    let token = client.token.as_ref().ok_or_else(|| ApiError::new(ErrorKind::Unauthenticated, message))?;
    let caller = parts.operations.authenticate(token.expose(), &client).await?;
    if caller.is_guest() {
        let message = "a guest watches with a WebSocket, or with `/v1/stream?code=…`";
        return Err(ApiError::new(ErrorKind::Forbidden, message));
    }
    Ok(caller)
}

/// The body of a response with events.
struct EventStream {
    listener: Listener,
    writer: EventWriter,
    /// What is written before anything else.
    next: Vec<u8>,
    /// When a comment is due.
    comment: Pin<Box<Sleep>>,
    written: usize,
    phase: StreamPhase,
}

#[derive(PartialEq, Eq)]
enum StreamPhase {
    Open,
    /// Everything is written.
    Over,
}

impl Stream for EventStream {
    type Item = Bytes;

    fn poll_next(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        let this = self.get_mut();
        if this.phase == StreamPhase::Over {
            return Poll::Ready(None);
        }
        let mut piece = std::mem::take(&mut this.next);
        while piece.len() < PIECE_BYTES {
            match this.listener.poll_heard(cx, |object| this.writer.write(object, &mut piece)) {
                Poll::Ready(SessionOutput::Objects) => {}
                Poll::Ready(SessionOutput::Closed(close)) => {
                    EventWriter::write_close(close, &mut piece);
                    this.phase = StreamPhase::Over;
                    break;
                }
                Poll::Pending => break,
            }
        }
        if piece.is_empty() {
            ready!(this.comment.as_mut().poll(cx));
            piece.extend_from_slice(b":\n\n");
        }
        this.comment.as_mut().reset(Instant::now() + COMMENT_EVERY);
        // The client has taken what was written before, so it is there.
        this.listener.mark_alive();
        this.written += piece.len();
        if this.written > STREAM_BYTES_MAX {
            this.phase = StreamPhase::Over;
        }
        Poll::Ready(Some(piece.into()))
    }
}
