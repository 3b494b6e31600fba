//! The secret that all nodes of a cluster share.

use std::fmt;

use hmac::{Hmac, KeyInit, Mac};
use sha2::Sha256;

/// The shared secret. Never printed.
#[derive(Clone, PartialEq, Eq)]
pub struct ClusterSecret(Vec<u8>);

impl ClusterSecret {
    /// Takes the secret as the operator wrote it.
    pub fn new(secret: impl Into<Vec<u8>>) -> Self {
        Self(secret.into())
    }

    /// Stands for "no secret"; only for nodes that listen on loopback.
    pub(super) fn none() -> Self {
        Self(Vec::new())
    }

    /// Whether there is no secret.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// A key that only those can make who know both this secret and `key`.
    pub fn mixed_with(&self, key: &[u8; 32]) -> [u8; 32] {
        self.keyed(&[b"madang live key 1", key]).finalize().into_bytes().into()
    }

    /// A keyed hash (HMAC-SHA256) of `parts`, each with its length, so that two different lists never have
    /// the same input.
    pub(super) fn keyed(&self, parts: &[&[u8]]) -> Hmac<Sha256> {
        #[expect(clippy::expect_used, reason = "HMAC takes keys of every length (RFC 2104, section 3)")]
        let mut mac = Hmac::<Sha256>::new_from_slice(&self.0).expect("a key of any length");
        for part in parts {
            mac.update(&(part.len() as u64).to_be_bytes());
            mac.update(part);
        }
        mac
    }
}

impl fmt::Debug for ClusterSecret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if self.is_empty() { "Secret(none)" } else { "Secret(…)" })
    }
}
