//! Downloads: whole or in part, as the file that was uploaded or as a smaller picture.
//!
//! Files come from strangers, so no answer can run anything in a browser: the type is known to be harmless, the
//! policy allows nothing, and everything but pictures, sound and videos is a download.

use std::sync::Arc;
use std::time::Duration;

use actix_web::body::SizedStream;
use actix_web::http::header::{self, ByteRangeSpec, EntityTag, Header, IfNoneMatch, Range};
use actix_web::{HttpRequest, HttpResponse, web};
use bytes::Bytes;
use futures_util::{Stream, StreamExt, stream};
use madang_model::id::{FileId, LinkCode, RoomId, SessionId, UserId};
use madang_model::row::{FileRow, PreviewSize, StoredFile};
use madang_protocol::operation::BotAccess;
use madang_protocol::{ApiError, ErrorKind};
use madang_service::auth::FileAddress;
use madang_service::files::FileReader;
use madang_service::service::caller::Caller;
use madang_service::shares::UserTurns;
use serde::Deserialize;

use super::{ADMITTED_LIKE, FileResponse, answer, headers, operations, room_and_file, session};
use crate::admission::RequestPermit;
use crate::client::RequestSource;
use crate::dispatch::ClientCaller;
use crate::http::PlainRoute;
use crate::http::handle::caller;
use crate::http::problem;
use crate::http::state::HttpState;
use crate::operations::file_error;

/// Nothing of a file may run, and it may be shown in any page of ours.
pub(super) const POLICY: &str = "default-src 'none'; style-src 'unsafe-inline'; sandbox";

/// A product's page, or that of another node, may show a file.
const ANY_PAGE: (&str, &str) = ("Cross-Origin-Resource-Policy", "cross-origin");

/// The fields of an address.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct AddressQuery {
    r#as: String,
    session: String,
    until: u64,
    sign: String,
    /// The code of a watch link, in place of a signature.
    code: String,
    size: String,
    download: String,
}

pub(super) async fn download(
    request: HttpRequest,
    path: web::Path<(String, String)>,
    state: web::Data<HttpState>,
) -> HttpResponse {
    answer(send(&request, &path, &state)).await
}

async fn send(request: &HttpRequest, path: &(String, String), state: &HttpState) -> FileResponse {
    let asked: AddressQuery = serde_urlencoded::from_str(request.query_string())
        .map_err(|error| ApiError::bad_request(error.to_string()))?;
    let _permit = admit(request, state, &asked).await?;
    let (room, file) = room_and_file(path)?;
    let caller = who(request, state, &asked, (room, file)).await?;
    let operations = operations(state)?;
    let service = operations.service();
    let row = service.file(&caller, room, file).await.map_err(|error| file_error(&error))?;
    let (stored, mime) = choose(&row, &asked.size)?;
    let tag = EntityTag::new_strong(stored.hash.to_string());
    // Rights were checked before this line, so a copy in a cache opens nothing.
    if let Ok(IfNoneMatch::Items(known)) = IfNoneMatch::parse(request)
        && known.iter().any(|known| known.weak_eq(&tag))
    {
        // The browser's copy takes these headers, so the default policy would block it.
        return Ok(HttpResponse::NotModified()
            .insert_header(header::ETag(tag))
            .insert_header(ANY_PAGE)
            .finish());
    }
    let (from, to, mut response) = match range(request, &tag)
        .map(|range| range.to_satisfiable_range(stored.bytes))
    {
        Some(None) => return Ok(outside(stored.bytes)),
        Some(Some((from, last))) => {
            let mut response = HttpResponse::PartialContent();
            response.insert_header((header::CONTENT_RANGE, format!("bytes {from}-{last}/{}", stored.bytes)));
            (from, last + 1, response)
        }
        None => (0, stored.bytes, HttpResponse::Ok()),
    };
    // Opened first: once the head of the answer is sent, an error can only break the line.
    let reader = operations.in_turn(&caller, Box::pin(service.open_file(room, stored, from..to))).await?;
    let shown = ["image/", "audio/", "video/"].iter().any(|kind| mime.starts_with(kind));
    let kind = if shown && asked.download.is_empty() { "inline" } else { "attachment" };
    if let Some(disposition) = headers::disposition(kind, &row.details.name) {
        response.insert_header((header::CONTENT_DISPOSITION, disposition));
    }
    response
        .insert_header(header::ETag(tag))
        .insert_header((header::ACCEPT_RANGES, "bytes"))
        .insert_header((header::CACHE_CONTROL, "private, no-cache"))
        .insert_header((header::CONTENT_SECURITY_POLICY, POLICY))
        .insert_header(ANY_PAGE)
        .content_type(mime);
    let body = in_turns(parts(reader), Arc::clone(operations.turns()), service.share_holder(&caller).await);
    Ok(response.body(SizedStream::new(to - from, body)))
}

/// Reads each part in a turn of the user. A client that is slow to take it holds no turn.
fn in_turns<T>(parts: impl Stream<Item = T>, turns: Arc<UserTurns>, user: UserId) -> impl Stream<Item = T> {
    stream::unfold((Box::pin(parts), turns, user), async |(mut parts, turns, user)| {
        let part = turns.request(&user, parts.next()).await?;
        Some((part, (parts, turns, user)))
    })
}

/// A signed address is put off instead of refused: a browser does not retry, but shows a broken picture.
async fn admit(
    request: &HttpRequest,
    state: &HttpState,
    asked: &AddressQuery,
) -> Result<RequestPermit, ApiError> {
    let (remote, source) =
        (state.trusted_proxies.client(request.head()), RequestSource::of(request.headers()));
    // A signed address is valid with any headers.
    let client =
        caller(request, remote).unwrap_or(ClientCaller { token: None, remote, source, as_user: None });
    match state.admit(ADMITTED_LIKE, &client, request).await {
        Err(error) if !asked.sign.is_empty() || !asked.code.is_empty() => {
            tokio::time::sleep(Duration::from_millis(error.retry_after_ms.unwrap_or_default())).await;
            Ok(RequestPermit::default())
        }
        verdict => verdict,
    }
}

/// Who asks: the session of the token, or the one that signed the address.
async fn who(
    request: &HttpRequest,
    state: &HttpState,
    asked: &AddressQuery,
    (room, file): (RoomId, FileId),
) -> Result<Caller, ApiError> {
    if let Some(guest) = guest(request, state, asked).await? {
        return Ok(guest);
    }
    if asked.sign.is_empty() {
        return match connected_person(request, state).await {
            Some(person) => Ok(person),
            None => session(state, request, PlainRoute::DownloadFile, BotAccess::Read).await,
        };
    }
    let wrong =
        |_| ApiError::new(ErrorKind::Unauthenticated, "this address of a file is not valid: get a new one");
    let address = FileAddress {
        user: UserId::parse(&asked.r#as).map_err(wrong)?,
        session: SessionId::parse(&asked.session).map_err(wrong)?,
        until_h: asked.until,
        signature: asked.sign.clone(),
    };
    let signer = operations(state)?.service().signer(room, file, address).await;
    signer.map_err(|error| file_error(&error))
}

/// The guest whose code is in the address, or takes the place of the token.
async fn guest(
    request: &HttpRequest,
    state: &HttpState,
    asked: &AddressQuery,
) -> Result<Option<Caller>, ApiError> {
    let Ok(client) = caller(request, state.trusted_proxies.client(request.head())) else { return Ok(None) };
    let codes = [Some(asked.code.as_str()), client.token.as_ref().map(|token| token.expose())];
    match codes.into_iter().flatten().find(|code| LinkCode::parse(code).is_ok()) {
        Some(code) => operations(state)?.authenticate(code, &client).await.map(Some),
        None => Ok(None),
    }
}

/// The owner of the token, if a gateway's cache can tell.
async fn connected_person(request: &HttpRequest, state: &HttpState) -> Option<Caller> {
    let service = Some(operations(state).ok()?.service()).filter(|service| service.has_cache())?;
    let client = caller(request, state.trusted_proxies.client(request.head())).ok()?;
    let token = client.token.filter(|_| client.as_user.is_none())?;
    service.connected_person(token.expose()).await
}

/// The wanted size of a picture, or the next larger one that there is.
fn choose<'a>(row: &'a FileRow, size: &str) -> Result<(StoredFile, &'a str), ApiError> {
    let details = &row.details;
    let least = match size {
        "" | "original" => return Ok((details.original, &details.mime)),
        "small" => PreviewSize::Small,
        "large" => PreviewSize::Large,
        _ => return Err(ApiError::bad_request("field `size`: small, large or original")),
    };
    let fitting =
        details.previews.iter().filter(|preview| preview.size >= least).min_by_key(|preview| preview.size);
    Ok(fitting.map_or((details.original, &details.mime), |preview| (preview.stored, &preview.mime)))
}

/// The part that is asked for; `None`: all. Several ranges at once are answered with all.
fn range(request: &HttpRequest, tag: &EntityTag) -> Option<ByteRangeSpec> {
    let Ok(Range::Bytes(ranges)) = Range::parse(request) else { return None };
    // The client has a part of another version.
    let same = headers::text(request, header::IF_RANGE.as_str()).is_none_or(|known| known == tag.to_string());
    let [range] = ranges.as_slice() else { return None };
    same.then(|| range.clone())
}

/// The refusal of a range behind the end. It tells where the end is (RFC 9110, section 15.5.17).
fn outside(bytes: u64) -> HttpResponse {
    let message = format!("the file has {bytes} bytes: this range is outside of it");
    let refusal = problem::with_status(ApiError::bad_request(message), 416);
    headers::added(refusal, "content-range", &format!("bytes */{bytes}"))
}

/// The bytes of an open file, read while they are sent.
pub(super) fn parts(reader: FileReader) -> impl Stream<Item = Result<Bytes, std::io::Error>> {
    stream::try_unfold(reader, async |mut reader| {
        let part = reader.next().await.map_err(std::io::Error::other)?;
        Ok(part.map(|part| (part, reader)))
    })
}
