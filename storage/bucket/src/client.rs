//! The HTTP client for the store, whose timeout counts only silence.
//!
//! The read timeout of reqwest includes the time in which the request is being sent, so on a slow line no part of an
//! upload could ever succeed. Large requests therefore use a client without it, and their progress is watched here.

use std::io;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::BoxFuture;
use futures_util::{FutureExt, StreamExt, stream};
use http_body_util::BodyExt;
use object_store::ClientOptions;
use object_store::client::{
    HttpClient, HttpConnector, HttpError, HttpErrorKind, HttpRequest, HttpResponse, HttpService,
    ReqwestConnector,
};
use tokio::sync::Notify;

/// How long the store may take to accept a connection.
const CONNECTED_WITHIN: Duration = Duration::from_secs(3);
/// For how long the store may neither take nor send any bytes.
pub const SILENCE_MAX: Duration = Duration::from_secs(30);
/// A larger request is handed to its connection in pieces of this size.
const PIECE_BYTES: usize = 64 * 1024;

#[derive(Debug, Clone)]
pub(crate) struct StoreClient {
    usual: HttpClient,
    for_uploads: reqwest::Client,
}

impl StoreClient {
    /// Errors: TLS cannot be set up.
    pub(crate) fn new(endpoint: &str) -> Result<Self, Box<dyn std::error::Error>> {
        // Without TLS it must also work on a machine that has no certificates.
        let is_plain = endpoint.starts_with("http://");
        let options = ClientOptions::new()
            .with_allow_http(is_plain)
            .with_no_system_certificates(is_plain)
            .with_connect_timeout(CONNECTED_WITHIN)
            .with_read_timeout(SILENCE_MAX)
            // A large file to a slow client takes hours.
            .with_timeout_disabled();
        let builder = reqwest::Client::builder()
            .user_agent(concat!("madang/", env!("CARGO_PKG_VERSION")))
            .http1_only()
            .connect_timeout(CONNECTED_WITHIN);
        let builder = if is_plain { builder.tls_certs_only([]) } else { builder.https_only(true) };
        Ok(Self { usual: ReqwestConnector::default().connect(&options)?, for_uploads: builder.build()? })
    }

    async fn upload(&self, request: HttpRequest) -> Result<HttpResponse, HttpError> {
        let (mut head, body) = request.into_parts();
        let (mut rest, progress) = (body.collect().await?.to_bytes(), Arc::new(Notify::new()));
        head.headers.insert(http::header::CONTENT_LENGTH, rest.len().into());
        let pieces = std::iter::from_fn(move || {
            (!rest.is_empty()).then(|| rest.split_to(rest.len().min(PIECE_BYTES)))
        });
        // The connection asks for the next piece when it has room for it.
        let taken = Arc::clone(&progress);
        let pieces = stream::iter(pieces).map(move |piece| {
            taken.notify_one();
            io::Result::Ok(piece)
        });
        let request = self.for_uploads.request(head.method, head.uri.to_string()).headers(head.headers);
        let exchange = async {
            let response = request.body(reqwest::Body::wrap_stream(pieces)).send().await?;
            let (head, body) = http::Response::<reqwest::Body>::from(response).into_parts();
            reqwest::Result::Ok(HttpResponse::from_parts(head, body.collect().await?.to_bytes().into()))
        };
        unless_silent(exchange, &progress).await?.map_err(|error| {
            let kind = if error.is_connect() { HttpErrorKind::Connect } else { HttpErrorKind::Interrupted };
            HttpError::new(kind, error.without_url())
        })
    }
}

impl HttpConnector for StoreClient {
    fn connect(&self, _: &ClientOptions) -> object_store::Result<HttpClient> {
        Ok(HttpClient::new(self.clone()))
    }
}

impl HttpService for StoreClient {
    fn call<'s: 'f, 'f>(&'s self, request: HttpRequest) -> BoxFuture<'f, Result<HttpResponse, HttpError>> {
        if request.method() == http::Method::PUT && request.body().content_length() > PIECE_BYTES {
            self.upload(request).boxed()
        } else {
            self.usual.execute(request).boxed()
        }
    }
}

async fn unless_silent<T>(exchange: impl Future<Output = T>, progress: &Notify) -> Result<T, HttpError> {
    let mut exchange = pin!(exchange);
    loop {
        tokio::select! {
            biased;
            result = &mut exchange => return Ok(result),
            () = progress.notified() => {}
            () = tokio::time::sleep(SILENCE_MAX) => {
                let why = format!("the store has been silent for {SILENCE_MAX:?}");
                return Err(HttpError::new(HttpErrorKind::Timeout, io::Error::other(why)));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn an_upload_may_take_any_time_while_it_makes_progress() {
        for (each_piece, succeeds) in [(SILENCE_MAX / 2, true), (SILENCE_MAX * 2, false)] {
            let progress = Notify::new();
            let exchange = async {
                for _ in 0..80 {
                    tokio::time::sleep(each_piece).await;
                    progress.notify_one();
                }
            };
            assert_eq!(unless_silent(exchange, &progress).await.is_ok(), succeeds);
        }
    }
}
