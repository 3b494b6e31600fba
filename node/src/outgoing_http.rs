//! Where every HTTP client of the node begins, and what all of them read in answers.
//!
//! All clients share the system's certificate authorities, which take milliseconds to read. A node must also start on a
//! system that has none: it then trusts nobody, and only requests by https fail.

use std::sync::Arc;
use std::time::{Duration, SystemTime};

use parking_lot::Mutex;
use reqwest::header::{HeaderMap, RETRY_AFTER};
use reqwest::{Certificate, Client, ClientBuilder};
use rustls::ClientConfig;
use rustls::crypto::aws_lc_rs;
use rustls_platform_verifier::Verifier;

/// Firewalls and authorities (RFC 8555, section 6.1) refuse requests without one.
const USER_AGENT: &str = concat!("madang/", env!("CARGO_PKG_VERSION"));

/// The shortest pause after a status that asks the sender to slow down.
pub(crate) const THROTTLED_FOR: Duration = Duration::from_secs(1);

/// `None` until a client needs it.
static VERIFIER: Mutex<Option<Arc<Verifier>>> = Mutex::new(None);

const ANY_HTTP: &[&str] = &["h2", "http/1.1"];

/// A client that trusts the system's authorities.
pub(crate) fn builder() -> ClientBuilder {
    builder_for(ANY_HTTP)
}

/// The same for a server that is known to speak HTTP/2.
pub(crate) fn http2_builder() -> ClientBuilder {
    builder_for(&["h2"]).http2_prior_knowledge()
}

/// A client that trusts only these authorities.
pub(crate) fn builder_trusting(authorities: Vec<Certificate>) -> ClientBuilder {
    Client::builder().user_agent(USER_AGENT).tls_certs_only(authorities)
}

/// As [`builder`], for a thread without a runtime.
pub(crate) fn blocking_builder() -> reqwest::blocking::ClientBuilder {
    let builder = reqwest::blocking::Client::builder().user_agent(USER_AGENT).tls_certs_only([]);
    if let Some(tls) = tls(ANY_HTTP) { builder.tls_backend_preconfigured(tls) } else { builder }
}

/// The next client reads the system's authorities again, so that a changed setting can name a server with a new one.
pub(crate) fn forget_authorities() {
    *VERIFIER.lock() = None;
}

/// Says in the log if no request by https can work.
pub(crate) fn warn_without_authorities() {
    if tls(ANY_HTTP).is_none() {
        tracing::warn!(
            "this machine has no CA certificates, so every request to an https address fails: install \
             ca-certificates or set SSL_CERT_FILE, then restart the node"
        );
    }
}

/// `Retry-After` (RFC 9110, section 10.2.3): seconds or a date.
pub(crate) fn retry_after(headers: &HeaderMap, now: SystemTime) -> Option<Duration> {
    let value = headers.get(RETRY_AFTER)?.to_str().ok()?.trim();
    Some(match value.parse() {
        Ok(seconds) => Duration::from_secs(seconds),
        Err(_) => httpdate::parse_http_date(value).ok()?.duration_since(now).unwrap_or_default(),
    })
}

fn builder_for(protocols: &[&str]) -> ClientBuilder {
    let builder = builder_trusting(Vec::new());
    if let Some(tls) = tls(protocols) { builder.tls_backend_preconfigured(tls) } else { builder }
}

/// What reqwest would make for each client anew; `None` if the system has no authorities.
fn tls(protocols: &[&str]) -> Option<ClientConfig> {
    let (provider, mut shared) = (Arc::new(aws_lc_rs::default_provider()), VERIFIER.lock());
    if shared.is_none() {
        *shared = Verifier::new(Arc::clone(&provider)).ok().map(Arc::new);
    }
    let versions =
        ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions().ok()?;
    let mut tls =
        versions.dangerous().with_custom_certificate_verifier(shared.clone()?).with_no_client_auth();
    tls.alpn_protocols = protocols.iter().map(|protocol| protocol.as_bytes().to_vec()).collect();
    Some(tls)
}
