//! Hands the body of a request to an upload, part by part. What has arrived counts, also if the line breaks.

use std::time::Duration;

use actix_web::web;
use bytes::{Bytes, BytesMut};
use futures_util::StreamExt;
use madang_protocol::{ApiError, ErrorKind};
use madang_service::files::UploadWriter;
use tokio::time::{Instant, timeout_at};

use crate::http::problem::HttpRefusal;
use crate::operations::file_error;

/// How a body ended.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum BodyEnd {
    /// As the client wanted.
    Whole,
    /// The line broke, or nothing came for too long.
    Broken,
}

/// Writes the body, of at most `bytes_max` bytes. Answers how much the upload has then. `silence` limits how
/// long nothing may come, not the whole time.
pub(super) async fn write(
    mut body: web::Payload,
    mut to: UploadWriter,
    bytes_max: u64,
    silence: Duration,
) -> Result<(u64, BodyEnd), HttpRefusal> {
    let (mut left, mut end) = (bytes_max, BodyEnd::Whole);
    loop {
        let Ok(next) = tokio::time::timeout(silence, body.next()).await else {
            end = BodyEnd::Broken;
            break;
        };
        match next {
            None => break,
            Some(Err(_)) => {
                end = BodyEnd::Broken;
                break;
            }
            Some(Ok(bytes)) => {
                left = left.checked_sub(bytes.len() as u64).ok_or_else(|| {
                    ApiError::new(ErrorKind::TooLarge, "the body is longer than the upload was said to be")
                })?;
                to.write(&bytes).await.map_err(|error| file_error(&error.into()))?;
            }
        }
    }
    Ok((to.flush().await.map_err(|error| file_error(&error.into()))?, end))
}

/// The refusal of a body that ended after `arrived` of `bytes` bytes.
pub(super) fn broken_off(arrived: u64, bytes: u64) -> HttpRefusal {
    let message = format!("the body ended after {arrived} of {bytes} bytes: send it again");
    HttpRefusal::with_status(ApiError::bad_request(message), 408)
}

/// How long a body may take that is read whole: it holds memory and one of a few places meanwhile.
const WHOLE_WITHIN: Duration = Duration::from_secs(300);

/// Reads a body of at most `bytes_max` bytes whole. `silence` limits how long nothing may come.
pub(super) async fn read_whole(
    mut body: web::Payload,
    bytes_max: usize,
    silence: Duration,
) -> Result<Bytes, HttpRefusal> {
    let mut whole = BytesMut::new();
    let end = Instant::now() + WHOLE_WITHIN;
    while let Ok(next) = timeout_at(end.min(Instant::now() + silence), body.next()).await {
        match next {
            None => return Ok(whole.freeze()),
            Some(Err(_)) => break,
            Some(Ok(bytes)) if whole.len() + bytes.len() > bytes_max => {
                let message = format!("a part with a checksum has at most {bytes_max} bytes here");
                return Err(ApiError::new(ErrorKind::TooLarge, message).into());
            }
            Some(Ok(bytes)) => whole.extend_from_slice(&bytes),
        }
    }
    let message = "the part did not arrive in time: send it again, or a smaller one";
    Err(HttpRefusal::with_status(ApiError::bad_request(message), 408))
}
