//! The HTTP client with which the authority is asked.

use std::path::Path;
use std::pin::Pin;
use std::time::Duration;

use bytes::Bytes;
use http_body_util::Limited;
use instant_acme::{BodyWrapper, BytesResponse, Error, HttpClient};
use reqwest::{Body, Certificate, Client};

use super::order::AcmeError;
use crate::error_cause::cause;

/// The time limit of a request.
const TIMEOUT: Duration = Duration::from_secs(30);
/// The longest answer. A certificate with its chain has a few kilobytes.
const ANSWER_BYTES_MAX: usize = 256 * 1024;

pub(super) struct AcmeHttp(Client);

impl AcmeHttp {
    /// `trusted`: the root certificates of an authority of one's own (PEM); empty: those of the system.
    pub(super) fn new(trusted: &Path) -> Result<Self, AcmeError> {
        let builder = Client::builder().timeout(TIMEOUT);
        if trusted.as_os_str().is_empty() {
            return Ok(Self(builder.build()?));
        }
        let chain = madang_link::pem::certificates(trusted)?;
        let roots: Result<Vec<Certificate>, _> = chain.iter().map(|der| Certificate::from_der(der)).collect();
        Ok(Self(builder.tls_certs_only(roots?).build()?))
    }
}

impl HttpClient for AcmeHttp {
    fn request(
        &self,
        request: http::Request<BodyWrapper<Bytes>>,
    ) -> Pin<Box<dyn Future<Output = Result<BytesResponse, Error>> + Send>> {
        let client = self.0.clone();
        Box::pin(async move {
            let failed = |error: reqwest::Error| Error::Other(cause(&error).into());
            let request = reqwest::Request::try_from(request.map(Body::wrap)).map_err(failed)?;
            let response = http::Response::<Body>::from(client.execute(request).await.map_err(failed)?);
            Ok(BytesResponse::from(response.map(|body| Limited::new(body, ANSWER_BYTES_MAX))))
        })
    }
}
