//! The codes of a second factor: those of an authenticator app (RFC 6238), and recovery codes.

use madang_model::id::UserId;
use madang_model::row::{AuthenticatorKey, RecoveryHash, SecondFactorRow};
use madang_protocol::accounts::second_factor::AuthenticatorSetup;
use madang_rules::command::CodeProof;
use qrcode::{Color, QrCode};
use sha2::{Digest, Sha256};
use totp_rs::Builder;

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

/// What an app needs to make codes. It lists them under `issuer` and the user's name.
pub(crate) fn setup(
    key: &AuthenticatorKey,
    issuer: &str,
    user: &UserId,
) -> Result<AuthenticatorSetup, String> {
    // In the URI a colon ends the issuer.
    let issuer: String = issuer.replace(':', " ").chars().take(ISSUER_CHARS_MAX).collect();
    let totp = builder(key).with_issuer(Some(issuer)).with_account_name(user.as_str()).build_noncompliant();
    let uri = totp.to_url().map_err(|error| error.to_string())?;
    let code = QrCode::new(&uri).map_err(|error| error.to_string())?;
    let text =
        |row: &[Color]| row.iter().map(|it| if *it == Color::Dark { '1' } else { '0' }).collect::<String>();
    let qr = code.to_colors().chunks(code.width()).map(text).collect();
    Ok(AuthenticatorSetup { secret: totp.secret().to_base32(), uri, qr })
}

/// What a typed code is for this factor at this time.
pub(crate) fn proof(factor: &SecondFactorRow, user: &UserId, typed: &str, now_ms: u64) -> CodeProof {
    let code = plain(typed);
    if code.len() != usize::from(DIGITS) {
        return CodeProof::Recovery(recovery_hash(user, &code));
    }
    let step = builder(&factor.key).build_noncompliant().check(&code, now_ms / 1_000);
    step.map_or(CodeProof::Wrong, |step| CodeProof::App { id: factor.id, step })
}

/// What is stored of a recovery code. It has 79 random bits, so a fast hash is enough.
pub(crate) fn recovery_hash(user: &UserId, code: &str) -> RecoveryHash {
    RecoveryHash(Sha256::digest(format!("{user} {}", plain(code))).into())
}

/// Without the spaces and dashes that group a code, and in lower case.
fn plain(typed: &str) -> String {
    typed.chars().filter(|it| !it.is_whitespace() && *it != '-').map(|it| it.to_ascii_lowercase()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The key of the test vectors in RFC 6238.
    const KEY: AuthenticatorKey = AuthenticatorKey(*b"12345678901234567890");

    fn minji() -> UserId {
        UserId::parse("minji").unwrap()
    }

    fn proof_at(typed: &str, now_s: u64) -> CodeProof {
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
            assert_eq!(proof_at(" 081 804", now_s), CodeProof::App { id: 7, step });
        }
        for now_s in [first_s - 31, first_s + 60] {
            assert_eq!(proof_at("081804", now_s), CodeProof::Wrong);
        }
        assert_eq!(proof_at("가나", first_s), CodeProof::Wrong);
    }

    #[test]
    fn a_recovery_code_may_be_typed_in_capitals_and_without_dashes() {
        let stored = recovery_hash(&minji(), "abcd-efgh-jkmn-2345");
        assert_eq!(proof_at("ABCD EFGHJKMN2345\n", 0), CodeProof::Recovery(stored));
    }

    #[test]
    fn any_name_of_a_team_gives_a_uri_and_a_square_code() {
        let made = setup(&KEY, "a:b&c", &minji()).unwrap();
        assert_eq!(made.secret, "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ");
        assert_eq!(
            made.uri,
            format!("otpauth://totp/a%20b%26c:minji?secret={}&issuer=a%20b%26c", made.secret)
        );
        let qr = setup(&KEY, &"😀".repeat(64), &minji()).unwrap().qr;
        assert!(qr[0].starts_with("11111110") && qr.iter().all(|row| row.len() == qr.len()));
    }
}
