//! Proves knowledge of the secret without revealing it (HMAC-SHA256 challenge-response).

use hmac::Mac;

use crate::secret::ClusterSecret;

/// The side that proves: a proof is valid for one role only.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ProofRole {
    Caller,
    Listener,
}

impl ProofRole {
    fn label(self) -> &'static [u8] {
        match self {
            Self::Caller => b"madang link v1 caller",
            Self::Listener => b"madang link v1 listener",
        }
    }
}

/// The input of both proofs. It must be the same bytes on both sides, or the proofs do not match.
#[derive(Debug, Clone, Copy)]
pub(super) struct Transcript<'a> {
    /// The caller's hello, as sent.
    pub(super) caller: &'a [u8],
    /// The listener's hello, as sent.
    pub(super) listener: &'a [u8],
    /// Key material of the TLS session (RFC 5705); empty without TLS.
    pub(super) binding: &'a [u8],
}

impl Transcript<'_> {
    pub(super) fn prove(&self, secret: &ClusterSecret, role: ProofRole) -> [u8; 32] {
        self.keyed(secret, role).finalize().into_bytes().into()
    }

    /// Checks a proof in constant time.
    pub(super) fn proves(&self, secret: &ClusterSecret, role: ProofRole, proof: &[u8; 32]) -> bool {
        self.keyed(secret, role).verify_slice(proof).is_ok()
    }

    fn keyed(
        &self,
        secret: &ClusterSecret,
        role: ProofRole,
    ) -> impl Mac<OutputSize = hmac::digest::consts::U32> {
        secret.keyed(&[role.label(), self.caller, self.listener, self.binding])
    }
}
