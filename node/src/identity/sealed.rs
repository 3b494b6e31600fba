//! Values that a browser keeps for the cluster: it can neither read nor change them. Every node can open them, since
//! the way back from a provider may lead to another one.

use aws_lc_rs::aead::{AES_256_GCM, Aad, NONCE_LEN, Nonce, RandomizedNonceKey};
use aws_lc_rs::hmac;
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use serde::Serialize;
use serde::de::DeserializeOwned;

/// Browsers keep cookies of up to 4,096 bytes.
const SEALED_BYTES_MAX: usize = 4_000;

/// Seals values for one purpose, with a key that is made from the cluster's.
pub(crate) struct Seal {
    key: RandomizedNonceKey,
    purpose: &'static str,
}

impl Seal {
    pub(crate) fn new(cluster_key: &[u8; 32], purpose: &'static str) -> Option<Self> {
        let own = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, cluster_key), purpose.as_bytes());
        Some(Self { key: RandomizedNonceKey::new(&AES_256_GCM, own.as_ref()).ok()?, purpose })
    }

    /// The value as a text for a cookie. `None`: it is too long.
    pub(super) fn seal(&self, value: &impl Serialize) -> Option<String> {
        let sealed = URL_SAFE_NO_PAD.encode(self.seal_bytes(value)?);
        (sealed.len() <= SEALED_BYTES_MAX).then_some(sealed)
    }

    /// The value behind a text. `None`: this cluster did not seal it for this purpose.
    pub(super) fn open<T: DeserializeOwned>(&self, sealed: &str) -> Option<T> {
        self.open_bytes(&URL_SAFE_NO_PAD.decode(sealed).ok()?)
    }

    /// The value as bytes of any length.
    pub(crate) fn seal_bytes(&self, value: &impl Serialize) -> Option<Vec<u8>> {
        let mut bytes = serde_json::to_vec(value).ok()?;
        let nonce = self.key.seal_in_place_append_tag(Aad::from(self.purpose), &mut bytes).ok()?;
        Some([nonce.as_ref().as_slice(), &bytes].concat())
    }

    /// The value behind such bytes.
    pub(crate) fn open_bytes<T: DeserializeOwned>(&self, bytes: &[u8]) -> Option<T> {
        let (nonce, rest) = bytes.split_at_checked(NONCE_LEN)?;
        let (nonce, mut rest) = (Nonce::try_assume_unique_for_key(nonce).ok()?, rest.to_vec());
        let value = self.key.open_in_place(nonce, Aad::from(self.purpose), &mut rest).ok()?;
        serde_json::from_slice(value).ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_same_cluster_opens_a_value_and_only_for_its_purpose() {
        let seal = |key, purpose| Seal::new(&[key; 32], purpose).unwrap();
        let sealed = seal(1, "a").seal(&"words").unwrap();
        assert_eq!(seal(1, "a").open::<String>(&sealed).unwrap(), "words");
        assert_ne!(seal(1, "a").seal(&"words").unwrap(), sealed);
        let changed = format!("{}{}", if sealed.starts_with('A') { 'B' } else { 'A' }, &sealed[1..]);
        for (other, text) in [(seal(2, "a"), &sealed), (seal(1, "b"), &sealed), (seal(1, "a"), &changed)] {
            assert_eq!(other.open::<String>(text), None);
        }
        assert_eq!(seal(1, "a").open::<String>("short"), None);
        assert_eq!(seal(1, "a").seal(&"x".repeat(4_000)), None);
    }
}
