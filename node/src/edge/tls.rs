//! TLS for clients: the certificate in force and the handshake of new connections.
//!
//! TLS 1.3 and 1.2 are enabled. Rustls supports only forward-secret, authenticated cipher suites of 1.2 (ECDHE
//! with AES-GCM or ChaCha20), and many phones and runtimes from before 2020 support nothing newer. ALPN offers
//! only `http/1.1`, since WebSockets begin there. There are no client certificates, no early data (it can be
//! replayed) and no renegotiation (rustls has none).
//!
//! Sessions are resumed by tickets that the clients keep, encrypted with a key of this process. So many clients
//! that reconnect at once cost few signatures and no memory. Tickets from before a certificate change are not
//! accepted, so clients see the new certificate.

mod accept;
mod certificate;
mod error;
mod meters;

use std::fmt;
use std::ops::Range;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use parking_lot::RwLock;
use rustls_pki_types::{CertificateDer, PrivatePkcs8KeyDer, UnixTime};
use tokio::sync::Semaphore;
use tokio_rustls::TlsAcceptor;

pub(crate) use certificate::Validity;
pub use error::TlsError;
pub use meters::TlsMeters;

use certificate::{Certificate, is_for_host};
use meters::TlsCounters;

/// The certificate and limits for handshakes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TlsOptions {
    /// Where the certificate comes from.
    pub certificate: CertificateSource,
    /// The most handshakes at the same time; further ones wait.
    pub handshakes_max: usize,
    /// The time limit from the accepted connection to the end of the handshake, waiting included.
    pub handshake_timeout: Duration,
}

/// Where the certificate for clients comes from.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CertificateSource {
    /// Files, which [`Tls::reload`] reads again.
    Files {
        /// The certificate, followed by its intermediate certificates (PEM).
        certificate: PathBuf,
        /// Its private key (PEM).
        key: PathBuf,
    },
    /// An authority issues it while the node runs, for these names; see [`Tls::use_issued`]. Until then there is one
    /// that nobody trusts.
    Issued {
        /// The host names.
        names: Vec<String>,
    },
}

/// TLS for clients, shared by all workers of a node.
pub struct Tls {
    options: TlsOptions,
    current: RwLock<Current>,
    places: Semaphore,
    counters: TlsCounters,
}

/// The certificate for new connections.
struct Current {
    acceptor: TlsAcceptor,
    valid: Validity,
    /// The first of its chain.
    own: Option<CertificateDer<'static>>,
}

impl Tls {
    /// Reads both files. An expired certificate is accepted: the errors that clients show are
    /// clearer than a node that does not start.
    ///
    /// # Errors
    /// Which file cannot be used, and why.
    pub fn load(options: TlsOptions) -> Result<Arc<Self>, TlsError> {
        let current = Current::read(&options)?;
        current.log(&options);
        Ok(Arc::new(Self {
            places: Semaphore::new(options.handshakes_max.clamp(1, Semaphore::MAX_PERMITS)),
            current: RwLock::new(current),
            counters: TlsCounters::default(),
            options,
        }))
    }

    /// Reads both files again, if there are any. New connections use the new certificate; open ones are not affected.
    ///
    /// # Errors
    /// As [`load`](Self::load). Also if the old certificate is valid now, and the new one is not, or lacks one of these
    /// `hosts` that the old one has. The old one stays in force.
    pub fn reload(&self, hosts: &[String]) -> Result<(), TlsError> {
        let CertificateSource::Files { certificate, .. } = &self.options.certificate else { return Ok(()) };
        let new = Current::read(&self.options)?;
        let mut current = self.current.write();
        if let Some(why) = current.refusal_of(&new, hosts) {
            return Err(TlsError::Worse { certificate: certificate.clone(), why });
        }
        new.log(&self.options);
        *current = new;
        Ok(())
    }

    /// Uses a certificate that an authority has issued: with its chain (PEM), and its private key.
    ///
    /// # Errors
    /// It cannot be used; the old one stays in force.
    pub fn use_issued(&self, chain: &str, key: PrivatePkcs8KeyDer<'static>) -> Result<(), TlsError> {
        let certificate = Certificate::issued(chain, key)?;
        tracing::info!("the certificate for clients is valid until {}", certificate.validity().until());
        let current = Current::new(certificate)?;
        *self.current.write() = current;
        Ok(())
    }

    /// Checks what [`use_issued`](Self::use_issued) would be given.
    ///
    /// # Errors
    /// It cannot be used.
    pub fn check_issued(chain: &str, key: PrivatePkcs8KeyDer<'static>) -> Result<(), TlsError> {
        Certificate::issued(chain, key).map(drop)
    }

    /// When the certificate in force is valid, in seconds since 1970.
    pub fn valid(&self) -> Range<u64> {
        self.validity().seconds()
    }

    pub(crate) fn validity(&self) -> Validity {
        self.current.read().valid
    }

    /// Says for [`meters`](Self::meters) how many orders of a certificate have failed in a row.
    pub fn set_failed_orders(&self, orders: u64) {
        self.counters.failed_orders.store(orders, Ordering::Relaxed);
    }

    /// The counters since the start.
    pub fn meters(&self) -> TlsMeters {
        self.counters.read(self.valid())
    }

    fn acceptor(&self) -> TlsAcceptor {
        self.current.read().acceptor.clone()
    }
}

impl Current {
    fn read(options: &TlsOptions) -> Result<Self, TlsError> {
        let (certificate, key) = match &options.certificate {
            CertificateSource::Files { certificate, key } => (certificate, key),
            CertificateSource::Issued { names } => return Self::new(Certificate::untrusted(names)?),
        };
        Self::new(Certificate::read(certificate, key)?)
    }

    fn log(&self, options: &TlsOptions) {
        if let CertificateSource::Files { certificate, .. } = &options.certificate {
            let file = certificate.display();
            tracing::info!(%file, "the certificate for clients is valid until {}", self.valid.until());
        }
    }

    /// Why clients that accept this certificate would refuse the `new` one, as the end of a sentence.
    fn refusal_of(&self, new: &Self, hosts: &[String]) -> Option<String> {
        let now = UnixTime::now().as_secs();
        if !self.valid.seconds().contains(&now) {
            return None;
        }
        if !new.valid.seconds().contains(&now) {
            return new.valid.concern(now);
        }
        let names =
            |current: &Self, host: &str| current.own.as_ref().is_some_and(|own| is_for_host(own, host));
        let lost = hosts.iter().find(|host| names(self, host) && !names(new, host))?;
        Some(format!("is not for `{lost}`, which the settings name as this server's address"))
    }

    fn new(certificate: Certificate) -> Result<Self, TlsError> {
        let (valid, own) = (certificate.validity(), certificate.own());
        Ok(Self { acceptor: TlsAcceptor::from(Arc::new(certificate.into_config()?)), valid, own })
    }
}

impl fmt::Debug for Tls {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Tls").field("options", &self.options).finish_non_exhaustive()
    }
}
