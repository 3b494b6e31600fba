//! Signed addresses of pictures on other sites, which the nodes fetch for the page.
//!
//! Every node of the cluster can check a signature, since they share a key. Whoever has no signed address of a picture
//! cannot make a node fetch it.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use hmac::{Hmac, KeyInit, Mac};
use sha2::Sha256;

const DAY_MS: u64 = 24 * 3_600_000;
/// Keeps these signatures apart from others with the same key.
const PURPOSE: &[u8] = b"madang web picture 1";

/// The signed address of a picture on another site.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WebPictureAddress {
    /// Where the picture is.
    pub url: String,
    /// Until when the address is valid, in days since the epoch.
    pub until_day: u64,
    /// The signature, in base64url.
    pub signature: String,
}

impl WebPictureAddress {
    /// An address that is valid for one to two days. It stays the same for a day, so that browsers can cache the
    /// picture.
    pub fn sign(key: &[u8; 32], url: String, now_ms: u64) -> Self {
        let until_day = now_ms / DAY_MS + 2;
        let signature = signature(key, &url, until_day).finalize().into_bytes();
        Self { url, until_day, signature: URL_SAFE_NO_PAD.encode(signature) }
    }

    /// Whether a node with this key signed the address and it is still valid.
    pub fn is_valid(&self, key: &[u8; 32], now_ms: u64) -> bool {
        let given = URL_SAFE_NO_PAD.decode(&self.signature).unwrap_or_default();
        let is_signed = signature(key, &self.url, self.until_day).verify_slice(&given).is_ok();
        is_signed && now_ms < self.until_day.saturating_mul(DAY_MS)
    }
}

fn signature(key: &[u8; 32], url: &str, until_day: u64) -> Hmac<Sha256> {
    #[expect(clippy::expect_used, reason = "HMAC takes keys of every length (RFC 2104, section 3)")]
    let mut hmac = Hmac::<Sha256>::new_from_slice(key).expect("a key of any length");
    for part in [PURPOSE, &until_day.to_be_bytes(), url.as_bytes()] {
        hmac.update(part);
    }
    hmac
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_opens_one_picture_for_a_day_or_two() {
        let url = || "https://example.org/a.png".to_owned();
        let (key, now_ms) = ([5; 32], 100 * DAY_MS + 7);
        let address = WebPictureAddress::sign(&key, url(), now_ms);
        assert_eq!(address, WebPictureAddress::sign(&key, url(), 101 * DAY_MS - 1));
        assert!(address.is_valid(&key, now_ms + DAY_MS));
        assert!(!address.is_valid(&key, now_ms + 2 * DAY_MS), "it is over");
        assert!(!address.is_valid(&[6; 32], now_ms), "the cluster is another one");
        let other = WebPictureAddress { url: "https://example.org/b.png".to_owned(), ..address.clone() };
        assert!(!other.is_valid(&key, now_ms));
        let longer = WebPictureAddress { until_day: 1_000, ..address.clone() };
        assert!(!longer.is_valid(&key, now_ms));
        let unsigned = WebPictureAddress { signature: String::new(), ..address };
        assert!(!unsigned.is_valid(&key, now_ms));
    }
}
