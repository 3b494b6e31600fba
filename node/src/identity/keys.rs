//! The keys that check signatures, read from a JWK set (RFC 7517) or from PEM.

use jsonwebtoken::jwk::{Jwk, KeyAlgorithm, PublicKeyUse};
use jsonwebtoken::{Algorithm, AlgorithmFamily, DecodingKey};
use serde::Deserialize;
use serde_json::Value;

/// The shortest secret of HS256 (RFC 7518, section 3.2).
const SECRET_BYTES_MIN: usize = 32;
const PEM_BEGIN: &str = "-----BEGIN ";

/// Why there are no keys in a text.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum KeysError {
    /// Neither a JWK set nor PEM.
    #[error("it is neither a JWK set nor public keys in PEM")]
    Unreadable,
    /// No key can check signatures.
    #[error("it has no public key for RS256, ES256 or EdDSA")]
    Empty,
    /// The secret could be guessed.
    #[error(
        "a secret needs at least {SECRET_BYTES_MIN} bytes, this one has {0}: `openssl rand -hex 32` makes one"
    )]
    ShortSecret(usize),
}

/// A key, and what it may check. The key decides about the algorithm, never the token: otherwise a public key could
/// be used as a secret.
#[derive(Debug, Clone)]
pub(super) struct VerifyingKey {
    id: Option<String>,
    pub(super) key: DecodingKey,
    algorithms: Vec<Algorithm>,
}

impl VerifyingKey {
    /// A secret that the issuer shares with this node.
    pub(super) fn secret(secret: &str) -> Result<Self, KeysError> {
        if secret.len() < SECRET_BYTES_MIN {
            return Err(KeysError::ShortSecret(secret.len()));
        }
        let key = DecodingKey::from_secret(secret.as_bytes()).map_err(|_| KeysError::ShortSecret(0))?;
        Ok(Self::new(None, key))
    }

    fn new(id: Option<String>, key: DecodingKey) -> Self {
        let algorithms = key.family().algorithms().to_vec();
        Self { id, key, algorithms }
    }

    /// Whether the key may have signed such a token.
    pub(super) fn fits(&self, id: Option<&str>, algorithm: Algorithm) -> bool {
        let is_named = match (&self.id, id) {
            (Some(own), Some(id)) => own == id,
            _ => true,
        };
        is_named && self.algorithms.contains(&algorithm)
    }

    /// What it may check.
    pub(super) fn algorithms(&self) -> &[Algorithm] {
        &self.algorithms
    }

    /// Whether the key has this id, or none.
    pub(super) fn is_called(&self, id: &str) -> bool {
        self.id.as_ref().is_none_or(|own| own == id)
    }
}

/// Reads a file: a JWK set, or one or more public keys in PEM.
pub(super) fn read(text: &str) -> Result<Vec<VerifyingKey>, KeysError> {
    if !text.contains(PEM_BEGIN) {
        return read_set(text.as_bytes());
    }
    let blocks = text.split(PEM_BEGIN).skip(1).map(|block| format!("{PEM_BEGIN}{block}"));
    let keys = blocks.filter_map(|block| {
        let block = block.as_bytes();
        let key = DecodingKey::from_rsa_pem(block).or_else(|_| DecodingKey::from_ec_pem(block));
        Some(VerifyingKey::new(None, key.or_else(|_| DecodingKey::from_ed_pem(block)).ok()?))
    });
    some(keys.collect())
}

/// Reads a JWK set. Leaves out keys that are for something else, and secrets: whoever can read the set would know them.
pub(super) fn read_set(bytes: &[u8]) -> Result<Vec<VerifyingKey>, KeysError> {
    #[derive(Deserialize)]
    struct KeySet {
        keys: Vec<Value>,
    }
    let set: KeySet = serde_json::from_slice(bytes).map_err(|_| KeysError::Unreadable)?;
    some(set.keys.into_iter().filter_map(|key| from_jwk(&serde_json::from_value(key).ok()?)).collect())
}

fn some(keys: Vec<VerifyingKey>) -> Result<Vec<VerifyingKey>, KeysError> {
    if keys.is_empty() { Err(KeysError::Empty) } else { Ok(keys) }
}

fn from_jwk(jwk: &Jwk) -> Option<VerifyingKey> {
    if !matches!(jwk.common.public_key_use, None | Some(PublicKeyUse::Signature)) {
        return None;
    }
    let key = DecodingKey::from_jwk(jwk).ok().filter(|key| key.family() != AlgorithmFamily::Hmac)?;
    let mut key = VerifyingKey::new(jwk.common.key_id.clone(), key);
    // The library does not know the newer name of EdDSA (RFC 9864).
    let is_renamed =
        |named| named == KeyAlgorithm::UNKNOWN_ALGORITHM && key.key.family() == AlgorithmFamily::Ed;
    if let Some(named) = jwk.common.key_algorithm.filter(|named| !is_renamed(*named)) {
        key.algorithms.retain(|algorithm| KeyAlgorithm::from(*algorithm) == named);
    }
    (!key.algorithms.is_empty()).then_some(key)
}
