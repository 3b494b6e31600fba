//! Encrypts messages so that only the browser can read them (RFC 8291, with one record of RFC 8188).

use aws_lc_rs::aead::{AES_128_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use aws_lc_rs::agreement::{ECDH_P256, ParsedPublicKey, PrivateKey, UnparsedPublicKey, agree};
use aws_lc_rs::error::Unspecified;
use aws_lc_rs::hkdf::{HKDF_SHA256, Salt};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;

/// The size of records in the header. It must be above that of the only one.
const RECORD_BYTES: u32 = 4_096;
const AES_KEY_BYTES: usize = 16;
/// The byte behind the text of the last record.
const LAST_RECORD: u8 = 2;

/// The keys of a browser's subscription.
pub(super) struct SubscriptionKeys {
    /// An uncompressed point of P-256.
    public: Vec<u8>,
    auth: [u8; 16],
}

impl SubscriptionKeys {
    /// Reads both from base64url. Errors: a sentence for the client.
    pub(super) fn parse(p256dh: &str, auth: &str) -> Result<Self, String> {
        let decode = |text: &str| URL_SAFE_NO_PAD.decode(text.trim_end_matches('=')).unwrap_or_default();
        let (public, auth) = (decode(p256dh), decode(auth));
        let is_point = ParsedPublicKey::try_from(UnparsedPublicKey::new(&ECDH_P256, &public)).is_ok();
        if public.first() != Some(&4) || !is_point {
            return Err("p256dh: not a public key of P-256 in base64url".to_owned());
        }
        let auth = auth.try_into().map_err(|_| "auth: not 16 bytes in base64url".to_owned())?;
        Ok(Self { public, auth })
    }
}

/// Encrypts a text of less than 4 kB. Errors: only inside the library.
pub(super) fn encrypt(text: &[u8], to: &SubscriptionKeys) -> Result<Vec<u8>, Unspecified> {
    encrypt_with(text, to, &PrivateKey::generate(&ECDH_P256)?, rand::random())
}

/// `sender` and `salt` are random, and used once.
fn encrypt_with(
    text: &[u8],
    to: &SubscriptionKeys,
    sender: &PrivateKey,
    salt: [u8; 16],
) -> Result<Vec<u8>, Unspecified> {
    let public = sender.compute_public_key()?;
    let shared = agree(sender, UnparsedPublicKey::new(&ECDH_P256, &to.public), Unspecified, |shared| {
        derive(&to.auth, shared, &[b"WebPush: info\0", &to.public, public.as_ref()])
    })?;
    let key = derive(&salt, &shared, &[b"Content-Encoding: aes128gcm\0"])?;
    let nonce = derive(&salt, &shared, &[b"Content-Encoding: nonce\0"])?;
    let key = UnboundKey::new(&AES_128_GCM, key.get(..AES_KEY_BYTES).ok_or(Unspecified)?)?;
    let nonce = Nonce::try_assume_unique_for_key(nonce.get(..NONCE_LEN).ok_or(Unspecified)?)?;

    let mut record = [text, &[LAST_RECORD]].concat();
    LessSafeKey::new(key).seal_in_place_append_tag(nonce, Aad::empty(), &mut record)?;
    let key_bytes = u8::try_from(public.as_ref().len()).map_err(|_| Unspecified)?;
    Ok([&salt, &RECORD_BYTES.to_be_bytes()[..], &[key_bytes], public.as_ref(), &record].concat())
}

/// HKDF (RFC 5869). Shorter keys are the beginning of this one.
fn derive(salt: &[u8], secret: &[u8], info: &[&[u8]]) -> Result<[u8; 32], Unspecified> {
    let mut key = [0; 32];
    Salt::new(HKDF_SHA256, salt).extract(secret).expand(info, HKDF_SHA256)?.fill(&mut key)?;
    Ok(key)
}

#[cfg(test)]
mod tests {
    use madang_test_support::push_service::{Browser, decode};
    use proptest::prelude::*;

    use super::*;

    // The example of RFC 8291, section 5 and appendix A.
    const TEXT: &[u8] = b"When I grow up, I want to be a watermelon";
    const BROWSER_PRIVATE: &str = "q1dXpw3UpT5VOmu_cf_v6ih07Aems3njxI-JWgLcM94";
    const BROWSER_PUBLIC: &str =
        "BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4";
    const AUTH: &str = "BTBZMqHH6r4Tts7J_aSIgg";
    const SENDER_PRIVATE: &str = "yfWPiYE-n46HLnH0KqZOF1fJJU3MYrct3AELtAQ-oRw";
    const SALT: &str = "DGv6ra1nlYgDCS1FRnbzlw";
    const MESSAGE: &str = "DGv6ra1nlYgDCS1FRnbzlwAAEABBBP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27mlmlMoZIIgDll6e3vCYLocIn\
                           mYWAmS6TlzAC8wEqKK6PBru3jl7A_yl95bQpu6cVPTpK4Mqgkf1CXztLVBSt2Ks3oZwbuwXPXLWyouBWLVWGNWQex\
                           SgSxsj_Qulcy4a-fN";

    #[test]
    fn the_example_of_the_rfc_gives_the_same_bytes() {
        let to = SubscriptionKeys::parse(BROWSER_PUBLIC, AUTH).unwrap();
        let sender = PrivateKey::from_private_key(&ECDH_P256, &decode(SENDER_PRIVATE)).unwrap();
        let message = encrypt_with(TEXT, &to, &sender, decode(SALT).try_into().unwrap()).unwrap();
        assert_eq!(URL_SAFE_NO_PAD.encode(&message), MESSAGE);
        assert_eq!(Browser::with_keys(BROWSER_PRIVATE, AUTH).decrypt(&message), TEXT);
    }

    #[test]
    fn each_message_has_keys_of_its_own() {
        let browser = Browser::new();
        let to = SubscriptionKeys::parse(&browser.p256dh(), &browser.auth()).unwrap();
        let (one, other) = (encrypt(TEXT, &to).unwrap(), encrypt(TEXT, &to).unwrap());
        assert_ne!(one[..16], other[..16], "the salt");
        assert_ne!(one[21..86], other[21..86], "the sender's key");
        assert_eq!(browser.decrypt(&one), browser.decrypt(&other));
    }

    #[test]
    fn a_subscription_has_a_point_of_the_curve_and_16_bytes() {
        assert!(SubscriptionKeys::parse(&format!("{BROWSER_PUBLIC}="), &format!("{AUTH}==")).is_ok());
        let elsewhere = URL_SAFE_NO_PAD.encode([&[4][..], &[7; 64]].concat());
        for (p256dh, auth) in
            [("", AUTH), (&elsewhere, AUTH), (&BROWSER_PUBLIC[1..], AUTH), (BROWSER_PUBLIC, "aaaa")]
        {
            assert!(SubscriptionKeys::parse(p256dh, auth).is_err(), "{p256dh} {auth}");
        }
    }

    proptest! {
        #[test]
        fn any_keys_are_refused_or_encrypted_to(p256dh in "[A-Za-z0-9_=+/-]{0,90}", auth in "[A-Za-z0-9_=-]{20,24}") {
            if let Ok(to) = SubscriptionKeys::parse(&p256dh, &auth) {
                prop_assert!(encrypt(TEXT, &to).is_ok());
            }
        }

        #[test]
        fn the_browser_reads_any_text(text in proptest::collection::vec(any::<u8>(), 0..3_000)) {
            let browser = Browser::new();
            let to = SubscriptionKeys::parse(&browser.p256dh(), &browser.auth()).unwrap();
            prop_assert_eq!(browser.decrypt(&encrypt(&text, &to).unwrap()), text);
        }
    }
}
