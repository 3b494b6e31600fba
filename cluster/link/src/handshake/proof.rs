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

/// Lets a link outlive the secret of its handshake. Whenever the secrets of one side change, it proves them on the link. So
/// removing a secret ends only the links of those who know no other.
#[derive(Debug)]
pub(crate) struct LinkProof {
    /// A hash of the handshake, so that a proof is valid on no other connection.
    connection: [u8; 32],
    role: ProofRole,
    /// A secret that the peer knows.
    theirs: ClusterSecret,
    /// What this side has proven last.
    ours: ClusterSecret,
}

impl LinkProof {
    /// `role`: of this side.
    pub(super) fn new(transcript: &Transcript<'_>, secret: &ClusterSecret, role: ProofRole) -> Self {
        let connection = transcript.prove(&ClusterSecret::none(), ProofRole::Caller);
        let proven = ClusterSecret::new(secret.reveal());
        Self { connection, role, theirs: proven.clone(), ours: proven }
    }

    /// Gives `send` the proofs of `secret`, unless it has taken them before.
    pub(crate) fn renew(&mut self, secret: &ClusterSecret, send: impl FnOnce(Vec<u8>) -> bool) {
        if self.ours != *secret
            && send(secret.each().flat_map(|one| self.transcript().prove(&one, self.role)).collect())
        {
            self.ours = secret.clone();
        }
    }

    /// Whether the peer knows one of these secrets. `proofs`: what it has sent last.
    pub(crate) fn holds(&mut self, secret: &ClusterSecret, proofs: &[u8]) -> bool {
        let role = if self.role == ProofRole::Caller { ProofRole::Listener } else { ProofRole::Caller };
        let is_proven = |one: &ClusterSecret| {
            [proofs.first_chunk(), proofs.last_chunk()]
                .into_iter()
                .flatten()
                .any(|proof| self.transcript().proves(one, role, proof))
        };
        let Some(known) = secret.each().find(|one| *one == self.theirs || is_proven(one)) else {
            return false;
        };
        self.theirs = known;
        true
    }

    /// No handshake has such hellos.
    fn transcript(&self) -> Transcript<'_> {
        Transcript { caller: b"", listener: b"", binding: &self.connection }
    }
}
