//! Uploads by tus 1.0.0 (<https://tus.io/protocols/resumable-upload>), with its extensions creation,
//! termination, checksum and expiration. Any node continues an upload that another one began.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use actix_web::http::{Method, StatusCode, header};
use actix_web::{HttpRequest, HttpResponse, HttpResponseBuilder, web};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use madang_model::id::{FileId, RoomId};
use madang_model::row::FileRow;
use madang_protocol::operation::BotAccess;
use madang_protocol::{ApiError, ErrorKind};
use madang_service::files::UploadProgress;
use madang_service::service::caller::Caller;
use madang_service::service::{NewUpload, UploadState};
use sha1::Sha1;
use sha2::{Digest, Sha256};
use tokio::sync::Semaphore;

use super::upload_body::{BodyEnd, read_whole, write};
use super::{FileResponse, answer, headers, operations, room, room_and_file, session};
use crate::http::problem::HttpRefusal;
use crate::http::state::HttpState;
use crate::operations::{Operations, file_error, uploaded};

const VERSION: &str = "1.0.0";
const OFFSET_TYPE: &str = "application/offset+octet-stream";
/// An upload to which nothing is added for so long is removed.
const EXPIRES_AFTER: Duration = Duration::from_secs(24 * 3600);
/// The longest body with a checksum: it has to be kept apart until it is checked.
const CHECKED_BYTES_MAX: usize = 8 << 20;
/// So many of them are kept at the same time; further ones are refused for the moment.
static CHECKED_PLACES: Semaphore = Semaphore::const_new(32);

/// What this server can do, for clients that ask before they begin.
pub(super) async fn describe(state: web::Data<HttpState>) -> HttpResponse {
    let file_bytes_max = state.config.get().files.file_bytes_max;
    reply(StatusCode::NO_CONTENT)
        .insert_header(("Tus-Version", VERSION))
        .insert_header(("Tus-Extension", "creation,termination,checksum,expiration"))
        .insert_header(("Tus-Checksum-Algorithm", "sha1,sha256"))
        .insert_header(("Tus-Max-Size", file_bytes_max))
        .finish()
}

pub(super) async fn create(
    request: HttpRequest,
    path: web::Path<String>,
    state: web::Data<HttpState>,
) -> HttpResponse {
    answer(begin(&request, &path, &state)).await
}

async fn begin(request: &HttpRequest, path: &str, state: &HttpState) -> FileResponse {
    check_version(request)?;
    let (caller, room) = (session(state, request, BotAccess::Send).await?, room(path)?);
    let bytes = headers::number(request, "Upload-Length")?;
    let metadata = headers::metadata(headers::text(request, "Upload-Metadata").unwrap_or_default())?;
    // The names that tus-js-client and Uppy use.
    let find = |names: [&str; 2]| {
        let found = names.iter().find_map(|name| metadata.iter().find(|(key, _)| key == name));
        found.map(|(_, value)| value.clone()).unwrap_or_default()
    };
    let (name, declared_type) = (find(["filename", "name"]), find(["filetype", "type"]));
    let new = NewUpload { room, bytes, name, declared_type };
    let file = operations(state)?.begin_upload(&caller, new).await?;
    Ok(reply(StatusCode::CREATED)
        .insert_header((header::LOCATION, format!("/v1/rooms/{room}/uploads/{file}")))
        .insert_header(expiry(SystemTime::now()))
        .finish())
}

/// `HEAD`, `PATCH` and `DELETE` of an upload. Clients that cannot send a method name it in a header.
pub(super) async fn continue_upload(
    request: HttpRequest,
    path: web::Path<(String, String)>,
    body: web::Payload,
    state: web::Data<HttpState>,
) -> HttpResponse {
    answer(go_on(&request, &path, body, &state)).await
}

async fn go_on(
    request: &HttpRequest,
    path: &(String, String),
    body: web::Payload,
    state: &HttpState,
) -> FileResponse {
    let named = headers::text(request, "X-HTTP-Method-Override");
    let method = named.and_then(|name| name.parse().ok()).unwrap_or_else(|| request.method().clone());
    let (room, file) = room_and_file(path)?;
    let caller = session(state, request, BotAccess::Send).await.map_err(locked)?;
    let operations = operations(state)?;
    let found = find(operations, &caller, room, file).await?;
    let upload = OneUpload { request, state, operations, caller, room, file };
    match method {
        // The HTTP layer turns HEAD into GET.
        Method::GET => upload.offset(found).await,
        Method::PATCH => upload.write(found, body).await,
        Method::DELETE => {
            check_version(request)?;
            operations.service().remove_upload(&room, file).await;
            Ok(reply(StatusCode::NO_CONTENT).finish())
        }
        other => {
            let message = format!("an upload has no method {other}; it has HEAD, PATCH, DELETE, OPTIONS");
            Err(HttpRefusal::with_status(ApiError::bad_request(message), 405))
        }
    }
}

/// The answer to an error. While the cluster cannot tell how far an upload is, it is 423: at any other error
/// clients begin from the first byte again.
fn locked(error: ApiError) -> HttpRefusal {
    let status = if error.kind.is_temporary() { 423 } else { error.kind.http_status() };
    HttpRefusal::with_status(error, status)
}

/// How far the upload is.
async fn find(
    operations: &Operations,
    caller: &Caller,
    room: RoomId,
    file: FileId,
) -> Result<UploadState, HttpRefusal> {
    match operations.service().upload(caller, room, file).await {
        Ok(Some(upload)) => Ok(upload),
        Ok(None) => {
            let message = "there is no such upload (any more): begin it again";
            Err(ApiError::new(ErrorKind::NotFound, message).into())
        }
        Err(error) => Err(locked(file_error(&error))),
    }
}

struct OneUpload<'a> {
    request: &'a HttpRequest,
    state: &'a HttpState,
    operations: &'a Operations,
    caller: Caller,
    room: RoomId,
    file: FileId,
}

impl OneUpload<'_> {
    async fn offset(self, found: UploadState) -> FileResponse {
        let upload = match found {
            UploadState::Arriving(upload) if upload.bytes < upload.about.bytes => upload,
            // All bytes are there, but the answer that said so was lost, or the node that should have given it.
            UploadState::Arriving(upload) => return self.complete(StatusCode::OK, &upload).await,
            UploadState::Complete(row) => {
                return Ok(self.done(StatusCode::OK, row.details.original.bytes, &row));
            }
        };
        Ok(reply(StatusCode::OK)
            .insert_header((header::CACHE_CONTROL, "no-store"))
            .insert_header(("Upload-Offset", upload.bytes))
            .insert_header(("Upload-Length", upload.about.bytes))
            .finish())
    }

    async fn write(self, found: UploadState, body: web::Payload) -> FileResponse {
        check_version(self.request)?;
        if !headers::declared_type(self.request).eq_ignore_ascii_case(OFFSET_TYPE) {
            let message = format!("a part of an upload has `Content-Type: {OFFSET_TYPE}`");
            return Err(HttpRefusal::with_status(ApiError::bad_request(message), 415));
        }
        let at = headers::number(self.request, "Upload-Offset")?;
        let upload = match found {
            UploadState::Arriving(upload) => upload,
            UploadState::Complete(_) => {
                let message = "the upload is complete: ask for its offset";
                return Err(HttpRefusal::with_status(ApiError::new(ErrorKind::Conflict, message), 409));
            }
        };
        if at != upload.bytes {
            let message = format!("the upload has {} bytes: go on from there, not from {at}", upload.bytes);
            return Err(HttpRefusal::with_status(ApiError::new(ErrorKind::Conflict, message), 409));
        }
        let left = upload.about.bytes - at;
        let mut writer = self.operations.service().continue_upload(&self.room, self.file, at);
        let silence = Duration::from_millis(self.state.config.get().http.request_ms);
        let (bytes, end) = match headers::text(self.request, "Upload-Checksum") {
            Some(checksum) => {
                let Ok(_place) = CHECKED_PLACES.try_acquire() else {
                    let message = "too many parts with a checksum arrive now: send it again in a moment";
                    return Err(locked(ApiError::new(ErrorKind::Overloaded, message)));
                };
                let limit = CHECKED_BYTES_MAX.min(usize::try_from(left).unwrap_or(usize::MAX));
                let body = checked(checksum, read_whole(body, limit, silence).await?)?;
                writer.write(&body).await.map_err(|error| file_error(&error.into()))?;
                (writer.flush().await.map_err(|error| file_error(&error.into()))?, BodyEnd::Whole)
            }
            None => write(body, writer, left, silence).await?,
        };
        if bytes == upload.about.bytes {
            return self.complete(StatusCode::NO_CONTENT, &upload).await;
        }
        if end == BodyEnd::Broken {
            let message = format!("nothing more came: the upload has {bytes} bytes, go on from there");
            return Err(HttpRefusal::with_status(ApiError::bad_request(message), 408));
        }
        Ok(reply(StatusCode::NO_CONTENT)
            .insert_header(("Upload-Offset", bytes))
            .insert_header(expiry(SystemTime::now()))
            .finish())
    }

    /// Stores the file. The client is told that its upload has ended only when the file can be sent.
    async fn complete(&self, status: StatusCode, upload: &UploadProgress) -> FileResponse {
        let row = self.operations.service().complete_upload(&self.caller, self.file, &upload.about).await;
        match row {
            Ok(row) => Ok(self.done(status, upload.about.bytes, &row)),
            Err(error) => Err(locked(file_error(&error))),
        }
    }

    fn done(&self, status: StatusCode, bytes: u64, row: &FileRow) -> HttpResponse {
        let mut response = reply(status);
        response
            .insert_header((header::CACHE_CONTROL, "no-store"))
            .insert_header(("Upload-Offset", bytes))
            .insert_header(("Upload-Length", bytes));
        if let Some(told) = headers::json(&uploaded(self.file, row)) {
            response.insert_header(("Madang-File", told));
        }
        response.finish()
    }
}

/// Compares a body with its checksum. Until then the upload does not grow.
fn checked(checksum: &str, body: Bytes) -> Result<Bytes, HttpRefusal> {
    let (algorithm, expected) = checksum.split_once(' ').unwrap_or((checksum, ""));
    let found = match algorithm {
        "sha1" => STANDARD.encode(Sha1::digest(&body)),
        "sha256" => STANDARD.encode(Sha256::digest(&body)),
        other => {
            let message = format!("the checksum `{other}` is not known: use sha1 or sha256");
            return Err(ApiError::bad_request(message).into());
        }
    };
    if found != expected.trim() {
        let message = "the part arrived damaged: its checksum differs. Send it again";
        // "Checksum Mismatch", which tus defines.
        return Err(HttpRefusal::with_status(ApiError::bad_request(message), 460));
    }
    Ok(body)
}

fn reply(status: StatusCode) -> HttpResponseBuilder {
    let mut response = HttpResponse::build(status);
    response.insert_header(("Tus-Resumable", VERSION));
    response
}

fn check_version(request: &HttpRequest) -> Result<(), HttpRefusal> {
    match headers::text(request, "Tus-Resumable") {
        Some(VERSION) => Ok(()),
        _ => {
            let message = format!("this server speaks tus {VERSION}: send `Tus-Resumable: {VERSION}`");
            Err(HttpRefusal::with_status(ApiError::bad_request(message), 412))
        }
    }
}

/// When an upload is removed if nothing is added to it.
fn expiry(now: SystemTime) -> (&'static str, String) {
    let at = now.duration_since(UNIX_EPOCH).unwrap_or_default() + EXPIRES_AFTER;
    ("Upload-Expires", httpdate::fmt_http_date(UNIX_EPOCH + at))
}
