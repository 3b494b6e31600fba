//! Where the bucket is, and the key to it.

use std::fmt;

use url::{Host, Url};

/// Where the bucket is, and the key to it.
#[derive(Clone, PartialEq, Eq)]
pub struct BucketOptions {
    /// The address of the store, without the bucket.
    pub endpoint: String,
    /// The name of the bucket.
    pub bucket: String,
    /// Whether requests name the bucket before the host, and not in the path.
    pub bucket_in_host: bool,
    /// Whether uploads carry their SHA-256 also to other stores than AWS.
    pub checksums: bool,
    /// The region for which requests are signed.
    pub region: String,
    /// The public part of the key.
    pub access_key: String,
    /// Its secret part.
    pub secret_key: String,
    /// The folder of the cluster in the bucket.
    pub folder: String,
}

impl BucketOptions {
    /// What is wrong with the address of a store: a sentence that goes on after its name.
    pub fn endpoint_error(endpoint: &str) -> Option<String> {
        let Ok(url) = Url::parse(endpoint) else {
            return Some("is no address, such as https://s3.example.org".to_owned());
        };
        if !matches!(url.scheme(), "http" | "https") || url.host().is_none() {
            return Some("must begin with https:// or http:// and name a host".to_owned());
        }
        let has_more = url.path() != "/" || url.query().is_some() || url.fragment().is_some();
        if has_more || !url.username().is_empty() || url.password().is_some() {
            return Some("must be the scheme, the host and the port only: the bucket and the key are settings of their own".to_owned());
        }
        None
    }

    /// The address to which requests go. Errors: a sentence.
    pub(crate) fn address(&self) -> Result<String, String> {
        let endpoint = self.endpoint.trim_end_matches('/');
        if !self.bucket_in_host {
            return Ok(endpoint.to_owned());
        }
        let named = Url::parse(endpoint).ok().and_then(|mut url| {
            let host = format!("{}.{}", self.bucket, url.domain()?);
            url.set_host(Some(&host)).ok()?;
            Some(url.origin().ascii_serialization())
        });
        named.ok_or_else(|| {
            format!(
                "the bucket {} cannot stand before the host of {endpoint}: that needs a host name",
                self.bucket
            )
        })
    }

    /// Buckets with Object Lock demand a checksum with each upload. AWS always takes one, but some stores refuse it.
    pub(crate) fn sends_checksums(&self) -> bool {
        let is_aws = |host: &str| host.trim_end_matches(".cn").ends_with(".amazonaws.com");
        self.checksums || Url::parse(&self.endpoint).is_ok_and(|url| url.domain().is_some_and(is_aws))
    }

    /// Whether files would cross a network unencrypted.
    pub fn is_exposed(endpoint: &str) -> bool {
        let Ok(url) = Url::parse(endpoint) else { return false };
        let is_here = match url.host() {
            Some(Host::Ipv4(address)) => address.is_loopback(),
            Some(Host::Ipv6(address)) => address.is_loopback(),
            Some(Host::Domain(name)) => name == "localhost",
            None => false,
        };
        url.scheme() == "http" && !is_here
    }
}

impl fmt::Debug for BucketOptions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut options = f.debug_struct("BucketOptions");
        options.field("endpoint", &self.endpoint).field("bucket", &self.bucket).finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_is_scheme_host_and_port() {
        for good in ["https://s3.eu-central-1.amazonaws.com", "http://127.0.0.1:8333", "http://[::1]:9000/"] {
            assert_eq!(BucketOptions::endpoint_error(good), None, "{good}");
        }
        for (wrong, said) in [
            ("s3.example.org", "no address"),
            ("s3://files", "must begin with https://"),
            ("https://s3.example.org/files", "the bucket and the key are settings"),
            ("https://key:word@s3.example.org", "the bucket and the key are settings"),
        ] {
            let error = BucketOptions::endpoint_error(wrong).unwrap();
            assert!(error.contains(said), "{wrong}: {error}");
        }
    }

    #[test]
    fn files_may_stay_unencrypted_on_this_machine_only() {
        for (endpoint, exposed) in [
            ("http://127.7.7.7:1", false),
            ("http://localhost:9000", false),
            ("http://[::1]:1", false),
            ("https://s3.example.org", false),
            ("http://10.0.0.1:9000", true),
            ("http://minio:9000", true),
        ] {
            assert_eq!(BucketOptions::is_exposed(endpoint), exposed, "{endpoint}");
        }
    }
}
