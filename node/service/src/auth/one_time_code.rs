//! The codes of a second factor: those of an authenticator app (RFC 6238), and recovery codes.

use madang_model::id::UserId;
use madang_model::row::{AuthenticatorKey, RecoveryHash, SecondFactorRow};
use madang_protocol::accounts::second_factor::AuthenticatorSetup;
use madang_rules::command::CodeProof;
use madang_text::unicode;
use qrcode::{Color, QrCode};
use sha2::{Digest, Sha256};
use totp_rs::Builder;

use super::random_password::is_like_recovery_code;

/// The digits of an app's code.
const DIGITS: u8 = 6;
/// For how long an app shows a code.
const STEP_S: u64 = 30;
/// So many steps before and after the current one are accepted too.
const SKEW_STEPS: u16 = 1;
/// The characters of a server's name that an app shows. A longer name would make the QR code too dense.
const ISSUER_CHARS_MAX: usize = 24;

fn builder(key: &AuthenticatorKey) -> Builder {
    Builder::new().with_digits(DIGITS).with_step_duration(STEP_S).with_skew(SKEW_STEPS).with_secret(key.0)
}

/// What an app needs to make codes. It lists them under `issuer`, the user's name, and the host of `public_url` if that
/// is not empty: an app may replace an entry that has the same label.
pub(crate) fn setup(
    key: &AuthenticatorKey,
    issuer: &str,
    user: &UserId,
    public_url: &str,
) -> Result<AuthenticatorSetup, String> {
    // In the URI a colon ends the issuer.
    let issuer: String = issuer.replace(':', " ").chars().take(ISSUER_CHARS_MAX).collect();
    let host = public_url.split('/').nth(2).unwrap_or_default().replace(':', ".");
    let account = if host.is_empty() { user.to_string() } else { format!("{user}@{host}") };
    let totp =
        builder(key).with_issuer(Some(issuer)).with_account_name(account.as_str()).build_noncompliant();
    let uri = totp.to_url().map_err(|error| error.to_string())?;
    let code = QrCode::new(&uri).map_err(|error| error.to_string())?;
    let text =
        |row: &[Color]| row.iter().map(|it| if *it == Color::Dark { '1' } else { '0' }).collect::<String>();
    let qr = code.to_colors().chunks(code.width()).map(text).collect();
    Ok(AuthenticatorSetup { secret: totp.secret().to_base32(), uri, qr })
}

/// What a typed code is for this factor at this time. `None`: it has not the shape of a code, and so is no guess.
pub(crate) fn proof(factor: &SecondFactorRow, user: &UserId, typed: &str, now_ms: u64) -> Option<CodeProof> {
    let code = unicode::code(typed);
    if code.len() != usize::from(DIGITS) || !code.bytes().all(|digit| digit.is_ascii_digit()) {
        return is_like_recovery_code(&code).then(|| CodeProof::Recovery(recovery_hash(user, &code)));
    }
    let step = builder(&factor.key).build_noncompliant().check(&code, now_ms / 1_000);
    Some(step.map_or(CodeProof::Wrong, |step| CodeProof::App { id: factor.id, step }))
}

/// What is stored of a recovery code. It is long and random, so a fast hash is enough.
pub(crate) fn recovery_hash(user: &UserId, code: &str) -> RecoveryHash {
    RecoveryHash(Sha256::digest(format!("{user} {}", unicode::code(code))).into())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The key of the test vectors in RFC 6238.
    const KEY: AuthenticatorKey = AuthenticatorKey(*b"12345678901234567890");

    fn minji() -> UserId {
        UserId::parse("minji").unwrap()
    }

    fn proof_at(typed: &str, now_s: u64) -> Option<CodeProof> {
        let recovery = Vec::new();
        let factor = SecondFactorRow {
            id: 7,
            key: KEY,
            begun_by: None,
            used_step: 0,
            recovery,
            wrong: 0,
            wrong_ms: 0,
        };
        proof(&factor, &minji(), typed, now_s * 1_000)
    }

    #[test]
    fn a_code_of_the_rfc_is_accepted_in_its_step_and_the_two_next_to_it() {
        let (step, first_s) = (37_037_036, 1_111_111_080);
        for now_s in [first_s - 30, first_s, first_s + 59] {
            assert_eq!(proof_at(" 081 804", now_s), Some(CodeProof::App { id: 7, step }));
        }
        for now_s in [first_s - 31, first_s + 60] {
            assert_eq!(proof_at("081804", now_s), Some(CodeProof::Wrong));
        }
    }

    #[test]
    fn a_code_is_the_same_from_any_keyboard_and_other_texts_are_no_guess() {
        let now_s = 1_111_111_080;
        for typed in ["０８１\u{3000}８０４", "٠٨١٨٠٤", "۰۸۱۸۰۴", "०८१८०४", "\u{202a}081–804\u{202c}\u{200e}"]
        {
            assert_eq!(proof_at(typed, now_s), Some(CodeProof::App { id: 7, step: 37_037_036 }), "{typed}");
        }
        for typed in ["가나", "08180", "o81804", "correct horse"] {
            assert_eq!(proof_at(typed, now_s), None, "{typed}");
        }
    }

    #[test]
    fn the_label_has_the_host_of_the_server() {
        let uri = setup(&KEY, "madang", &minji(), "https://chat.example.org:8443/team").unwrap().uri;
        assert!(uri.starts_with("otpauth://totp/madang:minji%40chat.example.org.8443?"), "{uri}");
    }

    #[test]
    fn a_recovery_code_may_be_typed_in_capitals_and_without_dashes() {
        let stored = recovery_hash(&minji(), "abcd-efgh-jkmn-2345");
        assert_eq!(proof_at("ABCD EFGHJKMN2345\n", 0), Some(CodeProof::Recovery(stored)));
    }

    #[test]
    fn any_name_of_a_team_gives_a_uri_and_a_square_code() {
        let made = setup(&KEY, "a:b&c", &minji(), "").unwrap();
        assert_eq!(made.secret, "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ");
        assert_eq!(
            made.uri,
            format!("otpauth://totp/a%20b%26c:minji?secret={}&issuer=a%20b%26c", made.secret)
        );
        let qr = setup(&KEY, &"😀".repeat(64), &minji(), "").unwrap().qr;
        assert!(qr[0].starts_with("11111110") && qr.iter().all(|row| row.len() == qr.len()));
    }
}
