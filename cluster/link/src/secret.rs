//! The secret that all nodes of a cluster share.

use std::fmt;

use bytes::Bytes;
use hmac::{Hmac, KeyInit, Mac};
use sha2::Sha256;

/// The shared secret, and during a change a second one that is accepted too. Never printed.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct ClusterSecret {
    used: Bytes,
    accepted: Option<Bytes>,
}

impl ClusterSecret {
    /// Takes the secret as the operator wrote it.
    pub fn new(secret: impl Into<Vec<u8>>) -> Self {
        Self { used: Bytes::from(secret.into()), accepted: None }
    }

    /// Adds a secret that others may use. An empty one is none.
    pub fn accepting(self, other: impl Into<Vec<u8>>) -> Self {
        Self { accepted: Some(Bytes::from(other.into())).filter(|other| !other.is_empty()), ..self }
    }

    /// Stands for "no secret"; only for nodes that listen on loopback.
    pub(super) fn none() -> Self {
        Self::default()
    }

    /// Whether there is no secret.
    pub fn is_empty(&self) -> bool {
        self.used.is_empty()
    }

    /// The secret in use, and then the accepted one, each by itself.
    pub fn each(&self) -> impl Iterator<Item = Self> + use<> {
        let both = std::iter::once(self.used.clone()).chain(self.accepted.clone());
        both.map(|used| Self { used, accepted: None })
    }

    /// The bytes of the secret in use.
    pub fn reveal(&self) -> &[u8] {
        &self.used
    }

    /// A key that only those can make who know both this secret and `key`.
    pub fn mixed_with(&self, key: &[u8; 32]) -> [u8; 32] {
        self.keyed(&[b"madang live key 1", key]).finalize().into_bytes().into()
    }

    /// A keyed hash (HMAC-SHA256) of `parts`, each with its length, so that two different lists never have
    /// the same input.
    pub(super) fn keyed(&self, parts: &[&[u8]]) -> Hmac<Sha256> {
        #[expect(clippy::expect_used, reason = "HMAC takes keys of every length (RFC 2104, section 3)")]
        let mut mac = Hmac::<Sha256>::new_from_slice(&self.used).expect("a key of any length");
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
