//! Uploads by tus 1.0.0 (<https://tus.io/protocols/resumable-upload>), with its extensions creation,
//! termination, checksum and expiration. Any node continues an upload that another one began.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use actix_web::http::{Method, StatusCode, header};
use actix_web::{HttpRequest, HttpResponse, HttpResponseBuilder, web};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use madang_model::id::{FileId, RoomId};
use madang_protocol::operation::BotAccess;
use madang_protocol::{ApiError, ErrorKind};
use madang_service::files::{CompleteUpload, UploadProgress};
use madang_service::service::caller::Caller;
use madang_service::service::{NewUpload, UploadState};
use sha1::Sha1;
use sha2::{Digest, Sha256};
use tokio::sync::Semaphore;

use super::upload_body::{BodyEnd, read_whole, write};
use super::{FileResponse, answer, headers, operations, room, room_and_file, session};
use crate::http::PlainRoute;
use crate::http::problem::{self, HttpRefusal};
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

/// The address at which uploads are created.
pub(super) async fn all_uploads(
    request: HttpRequest,
    path: web::Path<String>,
    state: web::Data<HttpState>,
) -> HttpResponse {
    let work = begin(&request, &path, &state);
    by_tus(&request, &state, "POST, OPTIONS", work).await
}

/// The address of an upload.
pub(super) async fn one_upload(
    request: HttpRequest,
    path: web::Path<(String, String)>,
    body: web::Payload,
    state: web::Data<HttpState>,
) -> HttpResponse {
    let work = go_on(&request, &path, body, &state);
    by_tus(&request, &state, "HEAD, PATCH, DELETE, OPTIONS", work).await
}

/// Does `work` if the request has one of these methods and our version. Every answer names the version.
async fn by_tus(
    request: &HttpRequest,
    state: &HttpState,
    methods: &str,
    work: impl Future<Output = FileResponse>,
) -> HttpResponse {
    let method = method(request);
    // People ask for the offset with tools that know nothing of tus.
    let fits = |version: Option<&str>| version.map_or(method == Method::HEAD, |version| version == VERSION);
    let response = if method == Method::OPTIONS {
        describe(state)
    } else if !methods.split(", ").any(|name| name == method.as_str()) {
        let message = format!("{} has no method {method}; it has {methods}", request.path());
        headers::added(problem::with_status(ApiError::bad_request(message), 405), "allow", methods)
    } else if !fits(headers::text(request, "Tus-Resumable")) {
        let message = format!("this server speaks tus {VERSION}: send `Tus-Resumable: {VERSION}`");
        headers::added(problem::with_status(ApiError::bad_request(message), 412), "tus-version", VERSION)
    } else {
        answer(work).await
    };
    headers::added(response, "tus-resumable", VERSION)
}

/// Clients that cannot send a method name it in a header.
fn method(request: &HttpRequest) -> Method {
    let named = headers::text(request, "X-HTTP-Method-Override").and_then(|name| name.parse().ok());
    match named.unwrap_or_else(|| request.method().clone()) {
        // The HTTP layer turns HEAD into GET.
        Method::GET => Method::HEAD,
        method => method,
    }
}

/// What this server can do, for clients that ask before they begin.
fn describe(state: &HttpState) -> HttpResponse {
    let bytes_max = state.files.as_ref().map_or(0, |operations| operations.service().file_bytes_max());
    HttpResponse::NoContent()
        .insert_header(("Tus-Version", VERSION))
        .insert_header(("Tus-Extension", "creation,termination,checksum,expiration"))
        .insert_header(("Tus-Checksum-Algorithm", "sha1,sha256"))
        .insert_header(("Tus-Max-Size", bytes_max))
        .finish()
}

async fn begin(request: &HttpRequest, path: &str, state: &HttpState) -> FileResponse {
    let (caller, room) =
        (session(state, request, PlainRoute::BeginUpload, BotAccess::Send).await?, room(path)?);
    let bytes = headers::number(request, "Upload-Length")?;
    let metadata = headers::text(request, "Upload-Metadata").unwrap_or_default().to_owned();
    let entries = headers::metadata(&metadata)?;
    // The names that tus-js-client and Uppy use.
    let value = |names: [&str; 2]| {
        let found = names.iter().find_map(|name| entries.iter().find(|(key, _)| key == name));
        found.map(|(_, value)| value.clone()).unwrap_or_default()
    };
    let (name, declared_type) = (value(["filename", "name"]), value(["filetype", "type"]));
    let operations = operations(state)?;
    let file =
        operations.begin_upload(&caller, NewUpload { room, bytes, name, declared_type, metadata }).await?;
    let response = match bytes {
        // No `PATCH` follows.
        0 => {
            let found = find(operations, &caller, room, file).await?;
            OneUpload { request, state, operations, caller, room, file }
                .offset(StatusCode::CREATED, found)
                .await?
        }
        _ => expiring(HttpResponse::Created().finish(), SystemTime::now()),
    };
    Ok(headers::added(response, "location", &format!("/v1/rooms/{room}/uploads/{file}")))
}

async fn go_on(
    request: &HttpRequest,
    path: &(String, String),
    body: web::Payload,
    state: &HttpState,
) -> FileResponse {
    let (method, (room, file)) = (method(request), room_and_file(path)?);
    let route = match method {
        Method::PATCH => PlainRoute::ContinueUpload,
        Method::DELETE => PlainRoute::RemoveUpload,
        _ => PlainRoute::UploadOffset,
    };
    let caller = session(state, request, route, BotAccess::Send).await.map_err(locked)?;
    let operations = operations(state)?;
    let found = find(operations, &caller, room, file).await?;
    let upload = OneUpload { request, state, operations, caller, room, file };
    match (method, found) {
        (Method::PATCH, UploadState::Arriving(found)) => {
            let refused = |refusal: HttpRefusal| {
                // It stays for at least so long.
                expiring(refusal.answer(), UNIX_EPOCH + Duration::from_millis(found.about.at_ms))
            };
            Ok(upload.write(&found, body).await.unwrap_or_else(refused))
        }
        (Method::PATCH, UploadState::Complete(found)) => {
            // Some clients send a part also for an empty file.
            let has_bytes = headers::number(request, "Content-Length").is_ok_and(|bytes| bytes > 0);
            if has_bytes || upload.start_of_part()? != found.details.original.bytes {
                return Err(conflict("the upload is complete: ask for its offset".to_owned()));
            }
            upload.offset(StatusCode::NO_CONTENT, UploadState::Complete(found)).await
        }
        (Method::DELETE, _) => {
            operations.service().remove_upload(&room, file).await;
            Ok(HttpResponse::NoContent().finish())
        }
        (_, found) => {
            let metadata = metadata(&found);
            Ok(headers::added(upload.offset(StatusCode::OK, found).await?, "upload-metadata", &metadata))
        }
    }
}

/// `Upload-Metadata` as the client wrote it. A complete file has only its name and type.
fn metadata(found: &UploadState) -> String {
    let (name, mime) = match found {
        UploadState::Arriving(upload) if !upload.about.metadata.is_empty() => {
            return upload.about.metadata.clone();
        }
        UploadState::Arriving(upload) => (&upload.about.name, &upload.about.declared_type),
        UploadState::Complete(upload) => (&upload.details.name, &upload.details.mime),
    };
    let entries = [("filename", name), ("filetype", mime)].into_iter().filter(|(_, value)| !value.is_empty());
    entries.map(|(key, value)| format!("{key} {}", STANDARD.encode(value))).collect::<Vec<_>>().join(",")
}

fn conflict(message: String) -> HttpRefusal {
    HttpRefusal::with_status(ApiError::new(ErrorKind::Conflict, message), 409)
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
    async fn offset(&self, status: StatusCode, found: UploadState) -> FileResponse {
        match found {
            UploadState::Arriving(upload) if upload.bytes < upload.about.bytes => {
                Ok(progress(status, upload.bytes, upload.about.bytes).finish())
            }
            // All bytes are there, but the answer that said so was lost, or the node that should have given it.
            UploadState::Arriving(upload) => self.complete(status, &upload).await,
            UploadState::Complete(upload) => Ok(self.done(status, upload.details.original.bytes, &upload)),
        }
    }

    /// Where the body of a `PATCH` belongs.
    fn start_of_part(&self) -> Result<u64, HttpRefusal> {
        if !headers::declared_type(self.request).eq_ignore_ascii_case(OFFSET_TYPE) {
            let message = format!("a part of an upload has `Content-Type: {OFFSET_TYPE}`");
            return Err(HttpRefusal::with_status(ApiError::bad_request(message), 415));
        }
        Ok(headers::number(self.request, "Upload-Offset")?)
    }

    async fn write(&self, upload: &UploadProgress, body: web::Payload) -> FileResponse {
        let at = self.start_of_part()?;
        if at != upload.bytes {
            return Err(conflict(format!(
                "the upload has {} bytes: go on from there, not from {at}",
                upload.bytes
            )));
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
            return self.complete(StatusCode::NO_CONTENT, upload).await;
        }
        if end == BodyEnd::Broken {
            let message = format!("nothing more came: the upload has {bytes} bytes, go on from there");
            return Err(HttpRefusal::with_status(ApiError::bad_request(message), 408));
        }
        Ok(expiring(progress(StatusCode::NO_CONTENT, bytes, upload.about.bytes).finish(), SystemTime::now()))
    }

    /// Stores the file. The client is told that its upload has ended only when the file can be sent.
    async fn complete(&self, status: StatusCode, upload: &UploadProgress) -> FileResponse {
        match self.operations.service().complete_upload(&self.caller, self.file, &upload.about).await {
            Ok(complete) => Ok(self.done(status, upload.about.bytes, &complete)),
            Err(error) => Err(locked(file_error(&error))),
        }
    }

    fn done(&self, status: StatusCode, bytes: u64, upload: &CompleteUpload) -> HttpResponse {
        let mut response = progress(status, bytes, bytes);
        if let Some(told) = headers::json(&uploaded(self.file, upload)) {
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

/// An answer that says how far an upload is.
fn progress(status: StatusCode, bytes: u64, length: u64) -> HttpResponseBuilder {
    let mut response = HttpResponse::build(status);
    response
        .insert_header((header::CACHE_CONTROL, "no-store"))
        .insert_header(("Upload-Offset", bytes))
        .insert_header(("Upload-Length", length));
    response
}

/// Says when an upload is removed if nothing is added to it after `changed`.
fn expiring(response: HttpResponse, changed: SystemTime) -> HttpResponse {
    let at = changed.duration_since(UNIX_EPOCH).unwrap_or_default() + EXPIRES_AFTER;
    headers::added(response, "upload-expires", &httpdate::fmt_http_date(UNIX_EPOCH + at))
}
