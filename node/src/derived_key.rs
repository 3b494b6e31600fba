//! Keys that all nodes have without storing or sending them: each derives them from the secret in META.

use aws_lc_rs::agreement::{ECDH_P256, PrivateKey};
use aws_lc_rs::hmac;
use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair};
use madang_rules::meta::ClusterKey;

/// A key pair of P-256.
pub(crate) struct DerivedKey {
    pub(crate) pair: EcdsaKeyPair,
    /// The public key as an uncompressed point: 4, then x and y.
    pub(crate) public: Vec<u8>,
}

impl DerivedKey {
    /// Derives the key for a purpose; another text gives another key. `None` never happens: about one secret in four
    /// billion is no key of P-256, so there are more tries.
    pub(crate) fn of(secret: &ClusterKey, purpose: &[u8]) -> Option<Self> {
        let secret = hmac::Key::new(hmac::HMAC_SHA256, secret.reveal());
        (0..=u8::MAX).find_map(|attempt| {
            let mut text = hmac::Context::with_key(&secret);
            text.update(purpose);
            text.update(&[attempt]);
            Self::from_private(text.sign().as_ref())
        })
    }

    fn from_private(private: &[u8]) -> Option<Self> {
        let public = PrivateKey::from_private_key(&ECDH_P256, private).ok()?.compute_public_key().ok()?;
        let public = public.as_ref().to_vec();
        let pair =
            EcdsaKeyPair::from_private_key_and_public_key(&ECDSA_P256_SHA256_FIXED_SIGNING, private, &public);
        Some(Self { pair: pair.ok()?, public })
    }
}
