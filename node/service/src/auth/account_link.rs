//! The code of a reset link, or of a link that confirms a mail address: the user in base64url, then 128 random bits as 26
//! characters. Opaque to clients. Only the secret's SHA-256 is stored.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use madang_model::id::{LinkSecret, UserId};
use sha2::{Digest, Sha256};

const SECRET_CHARS: usize = 26;

/// The code of such a link. The secret is not shown by `Debug`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AccountLinkCode {
    /// Whose link it is.
    pub user: UserId,
    secret: LinkSecret,
}

impl AccountLinkCode {
    /// Creates a code with a random secret.
    pub fn new(user: UserId) -> Self {
        Self { user, secret: LinkSecret(rand::random()) }
    }

    /// Parses what a client sent.
    pub fn parse(text: &str) -> Option<Self> {
        let text = text.trim();
        let (user, secret) = text.split_at_checked(text.len().checked_sub(SECRET_CHARS)?)?;
        let user = String::from_utf8(URL_SAFE_NO_PAD.decode(user).ok()?).ok()?;
        Some(Self { user: UserId::parse(&user).ok()?, secret: LinkSecret::parse(secret).ok()? })
    }

    /// The code as text, secret included.
    pub fn reveal(&self) -> String {
        format!("{}{}", URL_SAFE_NO_PAD.encode(self.user.as_str()), self.secret.reveal())
    }

    /// The SHA-256 of the secret, which is what is stored.
    pub fn hash(&self) -> [u8; 32] {
        Sha256::digest(self.secret.0).into()
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn a_code_comes_back_from_its_text_and_shows_in_no_log() {
        let code = AccountLinkCode::new(UserId::parse("min.ji").unwrap());
        assert!(!format!("{code:?}").contains(&code.secret.reveal()));
        assert_eq!(AccountLinkCode::parse(&code.reveal()), Some(code));
    }

    proptest! {
        #[test]
        fn no_text_makes_the_reader_fail(text in ".{0,100}") {
            let _ = AccountLinkCode::parse(&text);
        }
    }
}
