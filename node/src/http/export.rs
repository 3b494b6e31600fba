//! `GET /v1/me/export`: everything that the caller is and has said here, as JSON Lines. A server key names the user.
//!
//! It asks the same operations as any client, one page after the other, and only as fast as the client reads. So it
//! shows nothing that the caller could not see, and each page counts towards the caller's rate limit.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use actix_web::http::header;
use actix_web::{HttpRequest, HttpResponse, web};
use bytes::Bytes;
use futures_util::stream;
use madang_protocol::messages::annotations::AtMessage;
use madang_protocol::{ApiError, ErrorKind, Operation, Request};
use madang_service::service::caller::Caller;
use madang_service::shares::EXPORTS_MAX;
use serde::Serialize;
use serde_json::Value;
use serde_json::value::RawValue;
use tokio::sync::OwnedSemaphorePermit;

use super::state::HttpState;
use super::{handle, problem};
use crate::dispatch::{ClientCaller, Dispatch};
use crate::operations::Operations;

/// What is asked, how its lines are called, and the list that has them; without one the answer is a line. The first one
/// refuses bots.
const PARTS: [(Operation, &str, Option<&str>); 12] = [
    (Operation::Sessions, "device", Some("sessions")),
    (Operation::Me, "profile", None),
    (Operation::Mail, "mail", None),
    (Operation::Privacy, "privacy", None),
    (Operation::NotificationSettings, "notification_settings", None),
    (Operation::Contacts, "contact", Some("contacts")),
    (Operation::Blocks, "block", Some("blocks")),
    (Operation::Bots, "bot", Some("bots")),
    (Operation::Invitations, "invitation", Some("invitations")),
    (Operation::Rooms, "room", Some("rooms")),
    (Operation::Sections, "section", Some("sections")),
    (Operation::SavedMessages, "saved_message", Some("saved")),
];
/// Fields that tell of other people, by the type of their line.
const OF_OTHERS: [(&str, &str); 5] = [
    ("room", "last"),
    ("room", "last_in_room"),
    ("room", "default_title"),
    ("room", "peer"),
    ("saved_message", "message"),
];
/// Messages on a page.
const MESSAGES: usize = 200;
/// How often a page is tried that a node cannot answer now, and how long to wait if nobody says.
const TRIES: u32 = 10;
const AGAIN_AFTER: Duration = Duration::from_secs(1);
/// When a client should ask again whose user has too many exports under way.
const NEXT_EXPORT_AFTER_MS: u64 = 5_000;

/// An object whose fields stay as they are written. A tree would change the numbers in `custom`.
type WrittenFields = BTreeMap<String, Box<RawValue>>;

/// Registers the path.
pub(super) fn routes(config: &mut web::ServiceConfig) {
    let others = |request: HttpRequest| async move { problem::method_not_allowed(&request, "GET") };
    let resource = web::resource("/v1/me/export").default_service(web::to(others));
    config.service(resource.route(web::get().to(export)));
}

async fn export(request: HttpRequest, state: web::Data<HttpState>) -> HttpResponse {
    let (first, export) = match begin(&request, &state).await {
        Ok(begun) => begun,
        Err(error) => return problem::answer(error),
    };
    let pages = stream::unfold((Some(first), Some(export)), |(first, export)| async move {
        let mut export = export?;
        let page = match first {
            Some(page) => Ok(page),
            None if export.step == ExportStep::Done => return None,
            None => export.page().await,
        };
        match page {
            Ok(page) => Some((Ok(page), (None, Some(export)))),
            Err(error) => {
                // The head of the answer is sent, so this can only break the line.
                tracing::debug!(error = error.message, "an export ends early");
                Some((Err(std::io::Error::other(error.message)), (None, None)))
            }
        }
    });
    HttpResponse::Ok()
        .content_type("application/jsonl")
        .insert_header((header::CACHE_CONTROL, "no-store"))
        .insert_header((header::CONTENT_DISPOSITION, "attachment; filename=\"madang-export.jsonl\""))
        .streaming(pages)
}

/// Reads the first page, while an error can still be the answer.
async fn begin(request: &HttpRequest, state: &HttpState) -> Result<(Bytes, RunningExport), ApiError> {
    let asked_by = handle::caller(request, state.trusted_proxies.client(request.head()))?;
    let token = asked_by.token.as_ref().map(|token| token.expose().to_owned()).ok_or_else(|| {
        ApiError::new(ErrorKind::Unauthenticated, "this needs a header `Authorization: Bearer <token>`")
    })?;
    let missing = || ApiError::new(ErrorKind::NotFound, "this node exports nothing");
    let operations = state.files.clone().ok_or_else(missing)?;
    let _permit = state.admit(Operation::Search, &asked_by, request).await?;
    let caller = operations.exported(&token, &asked_by).await?;
    let _place = operations.turns().export(&caller.user).ok_or_else(too_many)?;
    let (dispatch, parts) = (Arc::clone(&state.dispatch), PARTS.into_iter().collect());
    let step = ExportStep::Parts { parts, next: None };
    let mut export = RunningExport { dispatch, operations, asked_by, caller, step, _place };
    Ok((export.page().await?, export))
}

fn too_many() -> ApiError {
    let why = format!("{EXPORTS_MAX} exports of this user are under way: wait until one has ended");
    ApiError::new(ErrorKind::RateLimited, why).retry_after_ms(NEXT_EXPORT_AFTER_MS)
}

/// An export under way.
struct RunningExport {
    dispatch: Arc<dyn Dispatch>,
    operations: Operations,
    asked_by: ClientCaller,
    caller: Caller,
    step: ExportStep,
    _place: OwnedSemaphorePermit,
}

/// What comes next.
#[derive(PartialEq)]
enum ExportStep {
    /// These answers; the next page of the first one begins at `next`.
    Parts {
        parts: VecDeque<(Operation, &'static str, Option<&'static str>)>,
        next: Option<Value>,
    },
    /// The votes behind this poll.
    Votes {
        after: Option<AtMessage>,
    },
    /// The reactions behind this message.
    Reactions {
        after: Option<AtMessage>,
    },
    /// The messages from here on.
    Messages {
        next: Option<String>,
    },
    Done,
}

impl RunningExport {
    /// The lines of the next page.
    async fn page(&mut self) -> Result<Bytes, ApiError> {
        match std::mem::replace(&mut self.step, ExportStep::Done) {
            ExportStep::Parts { mut parts, next } => {
                let Some((operation, kind, list)) = parts.front().copied() else { return Ok(Bytes::new()) };
                let (items, next) = items(self.ask(operation, next).await?, list).map_err(unwritten)?;
                if next.is_none() {
                    parts.pop_front();
                }
                self.step = match parts.is_empty() {
                    true => ExportStep::Votes { after: None },
                    false => ExportStep::Parts { parts, next },
                };
                lines(kind, items)
            }
            ExportStep::Votes { after } => {
                self.ask(Operation::Me, None).await?;
                let (votes, after) =
                    patiently(async || self.operations.own_votes(&self.caller, after).await).await?;
                self.step = match after {
                    Some(_) => ExportStep::Votes { after },
                    None => ExportStep::Reactions { after: None },
                };
                lines("vote", votes.iter().map(fields_of).collect::<Result<_, _>>()?)
            }
            ExportStep::Reactions { after } => {
                self.ask(Operation::Me, None).await?;
                let (reactions, after) =
                    patiently(async || self.operations.own_reactions(&self.caller, after).await).await?;
                self.step = match after {
                    Some(_) => ExportStep::Reactions { after },
                    None => ExportStep::Messages { next: None },
                };
                lines("reaction", reactions.iter().map(fields_of).collect::<Result<_, _>>()?)
            }
            ExportStep::Messages { next } => {
                // Counts the page, and ends the export with the session.
                self.ask(Operation::Me, None).await?;
                let page =
                    async || self.operations.own_messages(&self.caller, MESSAGES, next.as_deref()).await;
                let (messages, next) = patiently(page).await?;
                self.step = next.map_or(ExportStep::Done, |next| ExportStep::Messages { next: Some(next) });
                lines("message", messages.iter().map(fields_of).collect::<Result<_, _>>()?)
            }
            ExportStep::Done => Ok(Bytes::new()),
        }
    }

    /// The answer to one request.
    async fn ask(&self, operation: Operation, next: Option<Value>) -> Result<WrittenFields, ApiError> {
        let fields = next.into_iter().map(|next| ("next".to_owned(), next)).collect();
        let request = Request::read(operation, Value::Object(fields))?;
        patiently(async || {
            let answer = match &self.asked_by.token {
                Some(key) if self.caller.is_key() => {
                    self.operations.read_exported(key.expose(), &self.asked_by, request.clone()).await
                }
                _ => self.dispatch.dispatch(self.asked_by.clone(), request.clone()).await,
            };
            check_current(fields_of(&answer?)?)
        })
        .await
    }
}

/// Refuses an answer that may lack something, since the lines of an export cannot say so.
fn check_current(answer: WrittenFields) -> Result<WrittenFields, ApiError> {
    if answer.get("stale").is_some_and(|stale| stale.get() == "true") {
        return Err(ApiError::new(
            ErrorKind::Unavailable,
            "a shard that has a part of the export has no leader",
        ));
    }
    Ok(answer)
}

/// Repeats a request that may succeed later.
async fn patiently<T>(request: impl AsyncFn() -> Result<T, ApiError>) -> Result<T, ApiError> {
    let mut tries = 1;
    loop {
        match request().await {
            Err(error) if error.kind.is_temporary() && tries < TRIES => {
                tries += 1;
                tokio::time::sleep(error.retry_after_ms.map_or(AGAIN_AFTER, Duration::from_millis)).await;
            }
            answer => return answer,
        }
    }
}

fn fields_of(object: &impl Serialize) -> Result<WrittenFields, ApiError> {
    serde_json::to_string(object).and_then(|text| serde_json::from_str(&text)).map_err(unwritten)
}

/// The items of an answer, and where its next page begins.
fn items(
    answer: WrittenFields,
    list: Option<&str>,
) -> serde_json::Result<(Vec<WrittenFields>, Option<Value>)> {
    let Some(list) = list else { return Ok((vec![answer], None)) };
    let next = serde_json::from_str(answer.get("next").map_or("null", |next| next.get()))?;
    Ok((serde_json::from_str(answer.get(list).map_or("[]", |items| items.get()))?, next))
}

/// A line `{"data": …, "type": …}` for each item.
fn lines(kind: &str, items: Vec<WrittenFields>) -> Result<Bytes, ApiError> {
    #[derive(Serialize)]
    struct ExportLine<'a> {
        data: WrittenFields,
        r#type: &'a str,
    }
    let mut lines = Vec::new();
    for mut data in items {
        data.retain(|name, _| !OF_OTHERS.contains(&(kind, name.as_str())));
        serde_json::to_writer(&mut lines, &ExportLine { data, r#type: kind }).map_err(unwritten)?;
        lines.push(b'\n');
    }
    Ok(lines.into())
}

fn unwritten(error: serde_json::Error) -> ApiError {
    ApiError::new(ErrorKind::Internal, error.to_string())
}
