//! Errors of certificate and key for clients.

use std::path::PathBuf;

use madang_link::pem::PemError;

/// Why TLS for clients cannot be set up.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TlsError {
    /// A file cannot be used.
    #[error("TLS with clients: {0}")]
    File(#[from] PemError),
    /// Both files are valid but do not belong together.
    #[error(
        "TLS with clients: the private key in {} does not belong to the certificate in {}; the certificate comes \
         first in its file, then the intermediate certificates",
        .key.display(), .certificate.display()
    )]
    Mismatch {
        /// `http.tls_certificate`.
        certificate: PathBuf,
        /// `http.tls_key`.
        key: PathBuf,
    },
    /// Clients would refuse a new certificate, and accept the one in force.
    #[error("TLS with clients: the certificate in {} {why}", .certificate.display())]
    Worse {
        /// `http.tls_certificate`.
        certificate: PathBuf,
        /// The end of the sentence.
        why: String,
    },
    /// A certificate that an authority has issued cannot be used.
    #[error("TLS with clients: the certificate of the cluster cannot be used: {0}")]
    Issued(String),
    /// The system provides no randomness for the ticket key.
    #[error("TLS with clients: {0}")]
    System(String),
}
