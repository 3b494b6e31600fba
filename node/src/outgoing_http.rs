//! Where every HTTP client of the node begins, and what all of them read in answers.
//!
//! A client cannot be built with the system's authorities if the system has none. A node must start there all the same:
//! it then trusts nobody, and only calls by https fail.

use std::sync::LazyLock;
use std::time::{Duration, SystemTime};

use reqwest::header::{HeaderMap, RETRY_AFTER};
use reqwest::{Client, ClientBuilder};

/// Firewalls and authorities (RFC 8555, section 6.1) refuse requests without one.
const USER_AGENT: &str = concat!("madang/", env!("CARGO_PKG_VERSION"));

/// The shortest pause after a status that asks the sender to slow down.
pub(crate) const THROTTLED_FOR: Duration = Duration::from_secs(1);

static HAS_AUTHORITIES: LazyLock<bool> = LazyLock::new(|| Client::builder().build().is_ok());

/// A client that trusts the system's authorities.
pub(crate) fn builder() -> ClientBuilder {
    let builder = Client::builder().user_agent(USER_AGENT);
    if *HAS_AUTHORITIES { builder } else { builder.tls_certs_only([]) }
}

/// The same for a thread without a runtime.
pub(crate) fn blocking_builder() -> reqwest::blocking::ClientBuilder {
    let builder = reqwest::blocking::Client::builder().user_agent(USER_AGENT);
    if *HAS_AUTHORITIES { builder } else { builder.tls_certs_only([]) }
}

/// Says in the log if no call by https can work.
pub(crate) fn warn_without_authorities() {
    if !*HAS_AUTHORITIES {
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
