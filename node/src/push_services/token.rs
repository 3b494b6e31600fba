//! Signs JSON Web Tokens (RFC 7519) with which the node proves to push services who it is.

use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::rsa::KeyPair as RsaKeyPair;
use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, RSA_PKCS1_SHA256};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use rustls_pki_types::PrivatePkcs8KeyDer;
use rustls_pki_types::pem::PemObject;
use serde_json::{Value, json};

/// A signature failed, which only happens inside the library.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the token for the push service cannot be signed")]
pub(super) struct SigningFailed;

/// A private key for tokens.
pub(super) enum TokenKey {
    /// ES256: ECDSA with P-256.
    Es256(EcdsaKeyPair),
    /// RS256: RSA with PKCS #1.
    Rs256(RsaKeyPair),
}

impl TokenKey {
    /// Reads a key for ES256 from PEM.
    pub(super) fn es256_from_pem(text: &str) -> Result<Self, String> {
        let der = pkcs8(text)?;
        let key = EcdsaKeyPair::from_pkcs8(&ECDSA_P256_SHA256_FIXED_SIGNING, der.secret_pkcs8_der());
        key.map(Self::Es256).map_err(|error| format!("the private key is not one of P-256: {error}"))
    }

    /// Reads a key for RS256 from PEM.
    pub(super) fn rs256_from_pem(text: &str) -> Result<Self, String> {
        let key = RsaKeyPair::from_pkcs8(pkcs8(text)?.secret_pkcs8_der());
        key.map(Self::Rs256).map_err(|error| format!("the private key is not one of RSA: {error}"))
    }

    /// Signs a token with these claims. `key_id`: which of the owner's keys this is.
    pub(super) fn sign(&self, key_id: Option<&str>, claims: &Value) -> Result<String, SigningFailed> {
        let mut header = json!({ "typ": "JWT", "alg": self.algorithm() });
        if let (Some(key_id), Some(fields)) = (key_id, header.as_object_mut()) {
            fields.insert("kid".to_owned(), key_id.into());
        }
        let encode = |part: &Value| URL_SAFE_NO_PAD.encode(part.to_string());
        let signed = format!("{}.{}", encode(&header), encode(claims));
        let signature = self.signature(signed.as_bytes())?;
        Ok(format!("{signed}.{}", URL_SAFE_NO_PAD.encode(signature)))
    }

    fn algorithm(&self) -> &'static str {
        match self {
            Self::Es256(_) => "ES256",
            Self::Rs256(_) => "RS256",
        }
    }

    fn signature(&self, bytes: &[u8]) -> Result<Vec<u8>, SigningFailed> {
        let random = SystemRandom::new();
        match self {
            Self::Es256(key) => {
                let signature = key.sign(&random, bytes).map_err(|_| SigningFailed)?;
                Ok(signature.as_ref().to_vec())
            }
            Self::Rs256(key) => {
                let mut signature = vec![0; key.public_modulus_len()];
                key.sign(&RSA_PKCS1_SHA256, &random, bytes, &mut signature).map_err(|_| SigningFailed)?;
                Ok(signature)
            }
        }
    }
}

fn pkcs8(text: &str) -> Result<PrivatePkcs8KeyDer<'static>, String> {
    PrivatePkcs8KeyDer::from_pem_slice(text.as_bytes())
        .map_err(|error| format!("there is no private key (PEM, PKCS #8): {error}"))
}
