//! An HTTP client for addresses that users choose, such as the push service of their browser. It connects to
//! public addresses only, so that nobody reaches the network behind the node through it.
//!
//! Each way to an address is checked: a number in the URL by [`PublicHttp::check`] and again at each redirect, a
//! name after it is resolved, and the connection goes to exactly the addresses that were checked. Proxies are not
//! used, since these would resolve names themselves. Hosts in `safety.private_hosts` may be private, and may be
//! reached without TLS; an entry with a port opens only that port.

mod address;
mod resolver;

use std::sync::Arc;
use std::time::Duration;

use reqwest::redirect::Policy;
use reqwest::{Client, Method, RequestBuilder, Url};
use url::Host;

use address::AllowedHosts;
pub(crate) use address::{is_public, private_host};
use resolver::PublicResolver;

/// How long idle connections are kept.
const IDLE_MAX: Duration = Duration::from_secs(30);
/// The most idle connections to one host. With fewer than there are requests at the same time, a service without HTTP/2
/// costs a new connection for many of them.
const IDLE_PER_HOST_MAX: usize = 64;

/// Why an address that a user chose is not called.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum AddressError {
    /// It is no URL, or not one of HTTP.
    #[error("this is not an https address, nor one of http whose host and port are in safety.private_hosts")]
    NotHttps,
    /// A host inside a network.
    #[error("{host} is not a public address, and safety.private_hosts does not open this port of it")]
    NotPublic {
        /// The host as the URL names it.
        host: String,
    },
}

/// The client. Cheap to clone.
#[derive(Debug, Clone)]
pub struct PublicHttp {
    client: Client,
    hosts: Arc<AllowedHosts>,
}

impl PublicHttp {
    /// `private_hosts`: entries of `safety.private_hosts`. `timeout`: for a whole request, redirects and the
    /// answer's body included. Errors: TLS cannot be set up.
    pub fn new(
        private_hosts: &[String],
        timeout: Duration,
        redirects_max: usize,
    ) -> Result<Self, reqwest::Error> {
        let hosts = Arc::new(AllowedHosts::new(private_hosts));
        let client = crate::outgoing_http::builder()
            .dns_resolver(PublicResolver(Arc::clone(&hosts)))
            .redirect(checked_redirects(Arc::clone(&hosts), redirects_max))
            .no_proxy()
            .timeout(timeout)
            .pool_idle_timeout(IDLE_MAX)
            .pool_max_idle_per_host(IDLE_PER_HOST_MAX)
            .build()?;
        Ok(Self { client, hosts })
    }

    /// Checks an address as far as that is possible without connecting.
    pub fn check(&self, address: &str) -> Result<Url, AddressError> {
        let url = Url::parse(address).map_err(|_| AddressError::NotHttps)?;
        check(&self.hosts, &url)?;
        Ok(url)
    }

    /// Begins a request.
    pub fn request(&self, method: Method, address: &str) -> Result<RequestBuilder, AddressError> {
        Ok(self.client.request(method, self.check(address)?))
    }
}

/// The address error behind a failed request, if it is one.
pub fn address_error(error: &reqwest::Error) -> Option<&AddressError> {
    let mut cause: Option<&(dyn std::error::Error + 'static)> = Some(error);
    while let Some(error) = cause {
        if let Some(found) = error.downcast_ref() {
            return Some(found);
        }
        cause = error.source();
    }
    None
}

fn checked_redirects(hosts: Arc<AllowedHosts>, redirects_max: usize) -> Policy {
    Policy::custom(move |attempt| {
        // The first one in the list is the request itself.
        if attempt.previous().len() > redirects_max {
            return attempt.stop();
        }
        match check(&hosts, attempt.url()) {
            Ok(()) => attempt.follow(),
            Err(error) => attempt.error(error),
        }
    })
}

/// Checks scheme, host and port. Names are checked when they are resolved.
fn check(hosts: &AllowedHosts, url: &Url) -> Result<(), AddressError> {
    let host = url.host().ok_or(AddressError::NotHttps)?.to_owned();
    let is_open = hosts.is_open(&host, url.port_or_known_default());
    if url.scheme() != "https" && !(url.scheme() == "http" && is_open) {
        return Err(AddressError::NotHttps);
    }
    let is_allowed = is_open
        || match &host {
            Host::Ipv4(ip) => is_public((*ip).into()),
            Host::Ipv6(ip) => is_public((*ip).into()),
            // The resolver lets a name in the settings lead anywhere, so its other ports end here.
            Host::Domain(name) => !hosts.is_name(name),
        };
    if is_allowed { Ok(()) } else { Err(AddressError::NotPublic { host: host.to_string() }) }
}

#[cfg(test)]
mod tests;
