//! An issuer of JSON Web Tokens, with keys of its own.

use std::time::{SystemTime, UNIX_EPOCH};

use jsonwebtoken::jwk::Jwk;
use jsonwebtoken::{Algorithm, DecodingKey, EncodingKey, Header, encode};
use rcgen::{KeyPair, PKCS_ECDSA_P256_SHA256, PKCS_ED25519, PKCS_RSA_SHA256, RsaKeySize};
use serde_json::{Value, json};

pub const ISSUER: &str = "https://shop.example";
pub const AUDIENCE: &str = "madang";
/// The secret of the issuers for HS256.
pub const SECRET: &str = "a shared secret of more than 32 bytes";

/// One key of the issuer.
pub struct Issuer {
    algorithm: Algorithm,
    key: EncodingKey,
    /// The public key in PEM; empty for a secret.
    pub pem: String,
    pub key_id: Option<String>,
}

impl Issuer {
    /// With a new key, or the secret.
    pub fn new(algorithm: Algorithm) -> Self {
        let pair = match algorithm {
            Algorithm::HS256 => return Self::with_secret(SECRET.as_bytes()),
            Algorithm::RS256 => KeyPair::generate_rsa_for(&PKCS_RSA_SHA256, RsaKeySize::_2048),
            Algorithm::ES256 => KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256),
            Algorithm::EdDSA => KeyPair::generate_for(&PKCS_ED25519),
            other => panic!("no test signs with {other:?}"),
        }
        .unwrap();
        let private = pair.serialize_pem();
        let key = match algorithm {
            Algorithm::RS256 => EncodingKey::from_rsa_pem(private.as_bytes()),
            Algorithm::ES256 => EncodingKey::from_ec_pem(private.as_bytes()),
            _ => EncodingKey::from_ed_pem(private.as_bytes()),
        };
        Self { algorithm, key: key.unwrap(), pem: pair.public_key_pem(), key_id: None }
    }

    pub fn with_secret(secret: &[u8]) -> Self {
        let key = EncodingKey::from_secret(secret).unwrap();
        Self { algorithm: Algorithm::HS256, key, pem: String::new(), key_id: None }
    }

    /// With a key that has an id.
    pub fn with_id(algorithm: Algorithm, id: &str) -> Self {
        Self { key_id: Some(id.to_owned()), ..Self::new(algorithm) }
    }

    pub fn sign(&self, claims: &Value) -> String {
        let header = Header { kid: self.key_id.clone(), ..Header::new(self.algorithm) };
        encode(&header, claims, &self.key).unwrap()
    }

    /// A token that is valid for ten minutes.
    pub fn token(&self, subject: &str) -> String {
        self.sign(&claims(subject))
    }

    /// The set of keys that the issuer publishes.
    pub fn key_set(keys: &[&Self]) -> String {
        let jwk = |issuer: &&Self| {
            let pem = issuer.pem.as_bytes();
            let key = match issuer.algorithm {
                Algorithm::RS256 => DecodingKey::from_rsa_pem(pem),
                Algorithm::ES256 => DecodingKey::from_ec_pem(pem),
                _ => DecodingKey::from_ed_pem(pem),
            };
            let mut jwk = Jwk::from_decoding_key(&key.unwrap(), Some(issuer.algorithm)).unwrap();
            jwk.common.key_id.clone_from(&issuer.key_id);
            serde_json::to_value(jwk).unwrap()
        };
        json!({ "keys": keys.iter().map(jwk).collect::<Vec<_>>() }).to_string()
    }
}

/// What a good token says.
pub fn claims(subject: &str) -> Value {
    let now = now_s();
    json!({ "iss": ISSUER, "aud": AUDIENCE, "sub": subject, "iat": now, "exp": now + 600 })
}

/// The same with other claims; null takes one away.
pub fn claims_with(subject: &str, others: Value) -> Value {
    let mut all = claims(subject);
    for (name, value) in others.as_object().unwrap() {
        match value {
            Value::Null => drop(all.as_object_mut().unwrap().remove(name)),
            value => all[name] = value.clone(),
        }
    }
    all
}

/// Seconds since the epoch.
pub fn now_s() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs()
}
