//! The keys for the JSON Web Tokens (RFC 7519) with which the node proves to push services who it is.

use jsonwebtoken::{Algorithm, EncodingKey, Header};
use rustls_pki_types::PrivatePkcs8KeyDer;
use rustls_pki_types::pem::PemObject;
use serde_json::Value;

/// A signature failed, which only happens inside the library.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the token for the push service cannot be signed")]
pub(super) struct SigningFailed;

/// A private key for tokens.
pub(super) struct TokenKey {
    algorithm: Algorithm,
    key: EncodingKey,
}

impl TokenKey {
    /// A key for ES256, from PKCS #8.
    pub(super) fn es256(der: &[u8]) -> Self {
        Self { algorithm: Algorithm::ES256, key: EncodingKey::from_ec_der(der) }
    }

    /// Reads a key for ES256 from PEM.
    pub(super) fn es256_from_pem(text: &str) -> Result<Self, String> {
        let key = Self::es256(pkcs8(text)?.secret_pkcs8_der());
        key.tried().map_err(|error| format!("the private key is not one of P-256: {error}"))
    }

    /// Reads a key for RS256 from PEM.
    pub(super) fn rs256_from_pem(text: &str) -> Result<Self, String> {
        pkcs8(text)?;
        let key =
            EncodingKey::from_rsa_pem(text.as_bytes()).map(|key| Self { algorithm: Algorithm::RS256, key });
        key.and_then(Self::tried).map_err(|error| format!("the private key is not one of RSA: {error}"))
    }

    /// The library looks into a key only when it signs, and a wrong one must stop the node's start.
    fn tried(self) -> jsonwebtoken::errors::Result<Self> {
        jsonwebtoken::encode(&Header::new(self.algorithm), &Value::Null, &self.key).map(|_| self)
    }

    /// Signs a token with these claims. `key_id`: which of the owner's keys this is.
    pub(super) fn sign(&self, key_id: Option<&str>, claims: &Value) -> Result<String, SigningFailed> {
        let header = Header { kid: key_id.map(str::to_owned), ..Header::new(self.algorithm) };
        jsonwebtoken::encode(&header, claims, &self.key).map_err(|_| SigningFailed)
    }
}

fn pkcs8(text: &str) -> Result<PrivatePkcs8KeyDer<'static>, String> {
    PrivatePkcs8KeyDer::from_pem_slice(text.as_bytes())
        .map_err(|error| format!("there is no private key (PEM, PKCS #8): {error}"))
}
