//! Reads the body of a request: it must arrive in time, keep to the size limit and be JSON. Gzip is unpacked.

use std::io::Read;
use std::time::Duration;

use actix_web::http::header;
use actix_web::{HttpRequest, web};
use bytes::Bytes;
use flate2::read::MultiGzDecoder;
use madang_protocol::{ApiError, ErrorKind, Operation};

use super::problem::HttpRefusal;
use super::state::HttpState;

/// The body of `commit` may be so long, however small frames are: it has a welcome for all devices of a room.
const COMMIT_BODY_BYTES: usize = 1024 * 1024;

/// The longest body of a request.
#[derive(Clone, Copy)]
struct BodyLimit {
    bytes: usize,
    /// Where the number comes from.
    source: &'static str,
}

impl BodyLimit {
    fn of(operation: Option<Operation>, state: &HttpState) -> Self {
        let bytes = state.config.get().limits.frame_bytes_max;
        if operation == Some(Operation::Commit) && bytes < COMMIT_BODY_BYTES {
            return Self { bytes: COMMIT_BODY_BYTES, source: "the limit for a commit" };
        }
        Self { bytes, source: "limits.frame_bytes_max" }
    }
}

/// Reads the whole body and checks its arrival time, length and media type.
pub(super) async fn read_body(
    http: &HttpRequest,
    body: web::Payload,
    state: &HttpState,
) -> Result<Bytes, HttpRefusal> {
    read_body_for(None, http, body, state).await
}

/// The same with the limit of an operation.
pub(super) async fn read_body_for(
    operation: Option<Operation>,
    http: &HttpRequest,
    body: web::Payload,
    state: &HttpState,
) -> Result<Bytes, HttpRefusal> {
    let bytes = read_up_to(BodyLimit::of(operation, state), http, body, state).await?;
    if !bytes.is_empty() && !is_json(http) {
        let error = ApiError::bad_request("a body is JSON: set `Content-Type: application/json`");
        return Err(HttpRefusal::with_status(error, 415));
    }
    Ok(bytes)
}

/// Reads a body of any media type.
pub(super) async fn read_any_body(
    http: &HttpRequest,
    body: web::Payload,
    state: &HttpState,
) -> Result<Bytes, HttpRefusal> {
    read_up_to(BodyLimit::of(None, state), http, body, state).await
}

async fn read_up_to(
    limit: BodyLimit,
    http: &HttpRequest,
    body: web::Payload,
    state: &HttpState,
) -> Result<Bytes, HttpRefusal> {
    let config = state.config.get();
    let declared = text(http, header::CONTENT_LENGTH).and_then(|text| text.parse::<usize>().ok());
    if declared.is_some_and(|length| length > limit.bytes) {
        return Err(too_large(limit));
    }
    let deadline = Duration::from_millis(config.http.request_ms);
    let bytes = match tokio::time::timeout(deadline, body.to_bytes_limited(limit.bytes)).await {
        Err(_) => {
            return Err(HttpRefusal::with_status(
                ApiError::bad_request("the body did not come in time"),
                408,
            ));
        }
        Ok(Err(_)) => return Err(too_large(limit)),
        Ok(Ok(Err(error))) => return Err(ApiError::bad_request(format!("the body: {error}")).into()),
        Ok(Ok(Ok(bytes))) => bytes,
    };
    match text(http, header::CONTENT_ENCODING).map(str::trim) {
        None | Some("") => Ok(bytes),
        Some(encoding) if encoding.eq_ignore_ascii_case("identity") => Ok(bytes),
        Some(encoding) if ["gzip", "x-gzip"].iter().any(|gzip| encoding.eq_ignore_ascii_case(gzip)) => {
            unpack(&bytes, limit)
        }
        Some(encoding) => {
            let message =
                format!("a body in the encoding `{encoding}` cannot be read: send it as it is, or as `gzip`");
            Err(HttpRefusal::with_status(ApiError::bad_request(message), 415))
        }
    }
}

/// Unpacks a gzip body. A small body can unpack to an enormous one, so reading stops once the limit is
/// exceeded.
fn unpack(packed: &[u8], limit: BodyLimit) -> Result<Bytes, HttpRefusal> {
    let mut unpacked = Vec::new();
    let most = u64::try_from(limit.bytes).unwrap_or(u64::MAX).saturating_add(1);
    match MultiGzDecoder::new(packed).take(most).read_to_end(&mut unpacked) {
        Ok(_) if unpacked.len() > limit.bytes => Err(too_large(limit)),
        Ok(_) => Ok(unpacked.into()),
        Err(error) => Err(ApiError::bad_request(format!("the body is not gzip: {error}")).into()),
    }
}

fn too_large(BodyLimit { bytes, source }: BodyLimit) -> HttpRefusal {
    let message = format!("the body is longer than {bytes} bytes ({source})");
    ApiError::new(ErrorKind::TooLarge, message).into()
}

fn is_json(http: &HttpRequest) -> bool {
    let essence = text(http, header::CONTENT_TYPE).and_then(|value| value.split(';').next());
    essence.unwrap_or_default().trim().eq_ignore_ascii_case("application/json")
}

fn text(http: &HttpRequest, name: header::HeaderName) -> Option<&str> {
    http.headers().get(name).and_then(|value| value.to_str().ok())
}
