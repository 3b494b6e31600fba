//! Requests to issuers. Their addresses are from the settings, so they may be private. Each answer has a time limit
//! and a size limit.

use std::time::Duration;

use reqwest::redirect::Policy;
use reqwest::{Client, RequestBuilder, StatusCode};

use crate::answer_body::{self, AnswerBody};
use crate::error_cause::cause;

/// How long an issuer may take for an answer.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(5);
/// The longest answer. Key sets and configurations have a few kilobytes.
const ANSWER_BYTES_MAX: usize = 256 * 1024;
const REDIRECTS_MAX: usize = 3;

/// Why an issuer gave no answer.
#[derive(Debug, thiserror::Error)]
pub enum ProviderError {
    /// No connection, or no answer in time.
    #[error("there was no answer: {0}")]
    NoAnswer(String),
    /// An error.
    #[error("the answer was {0}")]
    Status(StatusCode),
    /// More than is read.
    #[error("the answer has more than {ANSWER_BYTES_MAX} bytes")]
    TooLarge,
    /// Not what was asked for.
    #[error("{0}")]
    Content(String),
}

impl From<reqwest::Error> for ProviderError {
    fn from(error: reqwest::Error) -> Self {
        let why =
            if error.is_timeout() { format!("it took more than {ANSWER_TIMEOUT:?}") } else { cause(&error) };
        Self::NoAnswer(why)
    }
}

/// A client for issuers. Errors: TLS cannot be set up.
pub(super) fn client() -> Result<Client, reqwest::Error> {
    crate::outgoing_http::builder().redirect(Policy::limited(REDIRECTS_MAX)).timeout(ANSWER_TIMEOUT).build()
}

/// The body of a good answer.
pub(super) async fn body(request: RequestBuilder) -> Result<Vec<u8>, ProviderError> {
    let (status, body) = any_body(request).await?;
    if status.is_success() { Ok(body) } else { Err(ProviderError::Status(status)) }
}

/// Status and body of any answer.
pub(super) async fn any_body(request: RequestBuilder) -> Result<(StatusCode, Vec<u8>), ProviderError> {
    let response = request.send().await?;
    let status = response.status();
    match answer_body::read(response, ANSWER_BYTES_MAX).await? {
        AnswerBody::Whole(body) => Ok((status, body)),
        AnswerBody::Beginning(_) => Err(ProviderError::TooLarge),
    }
}
