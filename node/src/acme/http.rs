//! The HTTP client with which the authority is asked.

use std::path::Path;
use std::pin::Pin;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use bytes::Bytes;
use http_body_util::Limited;
use instant_acme::{BodyWrapper, BytesResponse, Error, HttpClient};
use parking_lot::Mutex;
use reqwest::{Body, Certificate, Client};
use serde_json::Value;

use super::order::AcmeError;
use crate::answer_body::{self, AnswerBody};
use crate::error_cause::cause;
use crate::outgoing_http;

/// The time limit of a request.
const TIMEOUT: Duration = Duration::from_secs(30);
/// The longest answer. A certificate with its chain has a few kilobytes.
const ANSWER_BYTES_MAX: usize = 256 * 1024;

#[derive(Clone)]
pub(super) struct AcmeHttp {
    client: Client,
    /// What the last answer that refused a request said in `Retry-After`. instant-acme does not pass it on.
    wanted_pause: Arc<Mutex<Option<Duration>>>,
}

impl AcmeHttp {
    /// `trusted`: the root certificates of an authority of one's own (PEM); empty: those of the system.
    pub(super) fn new(trusted: &Path) -> Result<Self, AcmeError> {
        let builder = if trusted.as_os_str().is_empty() {
            outgoing_http::builder()
        } else {
            let chain = madang_link::pem::certificates(trusted)?;
            let roots = chain.iter().map(|der| Certificate::from_der(der));
            outgoing_http::builder_trusting(roots.collect::<Result<_, _>>()?)
        };
        Ok(Self { client: builder.timeout(TIMEOUT).build()?, wanted_pause: Arc::default() })
    }

    /// The JSON at an address that needs no account, and when to ask again.
    pub(super) async fn get(&self, address: &str) -> Result<(Value, Option<Duration>), AcmeError> {
        let response = self.client.get(address).send().await?.error_for_status()?;
        let again_after = outgoing_http::retry_after(response.headers(), SystemTime::now());
        let (AnswerBody::Whole(body) | AnswerBody::Beginning(body)) =
            answer_body::read(response, ANSWER_BYTES_MAX).await?;
        let answer = serde_json::from_slice(&body).map_err(|error| AcmeError::Answer(error.to_string()))?;
        Ok((answer, again_after))
    }

    /// How long the authority wants to be left alone, if it has said so since the last call.
    pub(super) fn take_wanted_pause(&self) -> Option<Duration> {
        self.wanted_pause.lock().take()
    }
}

impl HttpClient for AcmeHttp {
    fn request(
        &self,
        request: http::Request<BodyWrapper<Bytes>>,
    ) -> Pin<Box<dyn Future<Output = Result<BytesResponse, Error>> + Send>> {
        let Self { client, wanted_pause } = self.clone();
        Box::pin(async move {
            let failed = |error: reqwest::Error| Error::Other(cause(&error).into());
            let request = reqwest::Request::try_from(request.map(Body::wrap)).map_err(failed)?;
            let response = http::Response::<Body>::from(client.execute(request).await.map_err(failed)?);
            if !response.status().is_success() {
                *wanted_pause.lock() = outgoing_http::retry_after(response.headers(), SystemTime::now());
            }
            Ok(BytesResponse::from(response.map(|body| Limited::new(body, ANSWER_BYTES_MAX))))
        })
    }
}
