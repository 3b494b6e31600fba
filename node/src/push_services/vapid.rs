//! Who sends: VAPID (RFC 8292). The cluster has one key, since a browser's subscription is bound to it. Every node
//! derives it from the secret in META.

use std::collections::HashMap;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use madang_rules::meta::ClusterKey;
use parking_lot::Mutex;
use reqwest::Url;
use serde_json::json;

use super::token::{SigningFailed, TokenKey};
use crate::derived_key::DerivedKey;

/// What the key is derived for. Another text gives another key, and ends all subscriptions.
const PURPOSE: &[u8] = b"madang web push key v1";
/// How long a token is valid: 24 hours at most.
const VALID_SECONDS: u64 = 12 * 3_600;
/// A token is signed anew so long before it ends.
const RENEWED_BEFORE_SECONDS: u64 = 6 * 3_600;
/// The most push services whose tokens are kept. There are few, but users choose them.
const SERVICES_MAX: usize = 256;

/// The cluster's key for web push.
pub(super) struct VapidKey {
    key: TokenKey,
    /// For browsers that subscribe, base64url.
    pub(super) public: String,
}

impl VapidKey {
    /// Derives it; see [`DerivedKey::of`] for `None`.
    pub(super) fn derive(secret: &ClusterKey) -> Option<Self> {
        let DerivedKey { pair, public } = DerivedKey::of(secret, PURPOSE)?;
        Some(Self {
            key: TokenKey::es256(pair.to_pkcs8v1().ok()?.as_ref()),
            public: URL_SAFE_NO_PAD.encode(public),
        })
    }
}

/// Signed tokens, one for each push service.
#[derive(Default)]
pub(super) struct VapidTokens(Mutex<HashMap<String, SignedToken>>);

struct SignedToken {
    text: String,
    contact: String,
    ends: u64,
}

impl VapidTokens {
    /// The header `Authorization` for a push service. `now`: seconds since the epoch.
    pub(super) fn authorization(
        &self,
        key: &VapidKey,
        contact: &str,
        endpoint: &Url,
        now: u64,
    ) -> Result<String, SigningFailed> {
        // With the port, unless it is that of the scheme.
        let service = endpoint.origin().ascii_serialization();
        let mut tokens = self.0.lock();
        let is_fresh =
            |token: &&SignedToken| (now + RENEWED_BEFORE_SECONDS..=now + VALID_SECONDS).contains(&token.ends);
        if let Some(token) = tokens.get(&service).filter(is_fresh).filter(|token| token.contact == contact) {
            return Ok(header(&token.text, key));
        }
        let ends = now + VALID_SECONDS;
        let text = key.key.sign(None, &json!({ "aud": service, "exp": ends, "sub": contact }))?;
        if tokens.len() >= SERVICES_MAX {
            tokens.clear();
        }
        let authorization = header(&text, key);
        tokens.insert(service, SignedToken { text, contact: contact.to_owned(), ends });
        Ok(authorization)
    }
}

fn header(token: &str, key: &VapidKey) -> String {
    format!("vapid t={token}, k={}", key.public)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_node_derives_the_same_key_also_after_an_upgrade() {
        let public = |byte| VapidKey::derive(&ClusterKey::new([byte; 32])).unwrap().public;
        assert_eq!(public(1), GOLDEN);
        assert_ne!(public(1), public(2));
    }

    /// Subscriptions end if this changes.
    const GOLDEN: &str =
        "BI3KzPvRFaCRwwoRC8KT4rZkZGfJoqfy4yYKHiVuMOUAd8IrZDOuMEbImEg06G6GxoDDn-kW2RlOhRoNVTphXSA";

    #[test]
    fn a_token_is_signed_once_for_each_service_until_half_its_time_is_over() {
        let (key, tokens) = (VapidKey::derive(&ClusterKey::new([1; 32])).unwrap(), VapidTokens::default());
        let at = |address: &str, now| {
            tokens.authorization(&key, "mailto:a@b.example", &address.parse().unwrap(), now).unwrap()
        };
        let first = at("https://push.example/one", 1_000_000);
        assert_eq!(at("https://push.example/two", 1_000_000 + 21_600), first);
        assert_ne!(at("https://push.example:8443/one", 1_000_000), first);
        let next = at("https://push.example/one", 1_000_000 + 21_601);
        assert_ne!(next, first);
        // The clock went back: the token would be valid for too long.
        assert_ne!(at("https://push.example/one", 1_000_000), next);
        let (before, service) =
            (at("https://push.example/", 1_000_000), "https://push.example/".parse().unwrap());
        assert_ne!(tokens.authorization(&key, "mailto:c@d.example", &service, 1_000_000).unwrap(), before);
    }

    #[test]
    fn tokens_of_few_services_are_kept() {
        let (key, tokens) = (VapidKey::derive(&ClusterKey::new([1; 32])).unwrap(), VapidTokens::default());
        for port in 1..=2 * SERVICES_MAX {
            let endpoint = format!("https://push.example:{port}/").parse().unwrap();
            tokens.authorization(&key, "mailto:a@b.example", &endpoint, 0).unwrap();
            assert!(tokens.0.lock().len() <= SERVICES_MAX);
        }
    }
}
