//! The keys of the certificate and of the account at the authority.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use madang_rules::meta::{CertificateOrder, ClusterKey};
use rustls_pki_types::PrivatePkcs8KeyDer;
use sha2::{Digest, Sha256};

use crate::derived_key::DerivedKey;

/// What the keys are derived for. Another text gives another key: another account, or a certificate that fits no longer.
const ACCOUNT: &[u8] = b"madang acme account v1";
const CERTIFICATE: &[u8] = b"madang client certificate v1";

/// Both keys, in the form in which libraries take them.
pub(super) struct AcmeKeys {
    account: Vec<u8>,
    certificate: Vec<u8>,
}

impl AcmeKeys {
    /// Each `order` has another key for its certificate: authorities refuse one that was revoked for good. Releases
    /// before format 6 note no order. See [`DerivedKey::of`] for `None`.
    pub(super) fn derive(secret: &ClusterKey, order: Option<&CertificateOrder>) -> Option<Self> {
        let number = order.map(|order| order.number.to_be_bytes());
        let certificate = [CERTIFICATE, number.as_ref().map_or(&[], |number| number.as_slice())].concat();
        let key = |purpose: &[u8]| {
            let document = DerivedKey::of(secret, purpose)?.pair.to_pkcs8v1().ok()?;
            Some(document.as_ref().to_vec())
        };
        Some(Self { account: key(ACCOUNT)?, certificate: key(&certificate)? })
    }

    /// The key that signs what the authority is asked.
    pub(super) fn account(&self) -> PrivatePkcs8KeyDer<'static> {
        self.account.clone().into()
    }

    /// The private key of the certificate.
    pub(super) fn certificate(&self) -> PrivatePkcs8KeyDer<'static> {
        self.certificate.clone().into()
    }
}

/// What identifies the account in answers to the authority: the thumbprint of its key (RFC 7638).
pub(super) fn account_thumbprint(secret: &ClusterKey) -> Option<String> {
    let public = DerivedKey::of(secret, ACCOUNT)?.public;
    let (x, y) = public.get(1..)?.split_at_checked(32)?;
    let [x, y] = [x, y].map(|half| URL_SAFE_NO_PAD.encode(half));
    // The members in this order, without spaces.
    let key = format!(r#"{{"crv":"P-256","kty":"EC","x":"{x}","y":"{y}"}}"#);
    Some(URL_SAFE_NO_PAD.encode(Sha256::digest(key)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_node_derives_the_same_keys_also_after_an_upgrade() {
        let secret = ClusterKey::new([1; 32]);
        assert_eq!(account_thumbprint(&secret).unwrap(), GOLDEN);
        assert_ne!(account_thumbprint(&ClusterKey::new([2; 32])).unwrap(), GOLDEN);
        let (first, second) =
            (AcmeKeys::derive(&secret, None).unwrap(), AcmeKeys::derive(&secret, None).unwrap());
        assert_eq!(first.certificate(), second.certificate());
        assert_ne!(first.certificate(), first.account());
    }

    #[test]
    fn each_order_has_a_key_of_its_own_and_the_same_account() {
        let keys = |number: Option<u64>| {
            let order =
                number.map(|number| CertificateOrder { directory: String::new(), number, requests: 0 });
            AcmeKeys::derive(&ClusterKey::new([1; 32]), order.as_ref()).unwrap()
        };
        assert_eq!(keys(Some(1)).certificate(), keys(Some(1)).certificate());
        for other in [None, Some(2)] {
            assert_ne!(keys(other).certificate(), keys(Some(1)).certificate());
            assert_eq!(keys(other).account(), keys(Some(1)).account());
        }
    }

    /// The account is lost if this changes, and certificates no longer fit their key.
    const GOLDEN: &str = "GgZucTawh0re07NwKRxng_qS__iscjRgPlysTb86WGs";
}
