//! Requests and responses of the links with which a user chooses a new password, and of the mail address to which they
//! are sent.

use std::fmt;

use madang_model::id::UserId;
use serde::{Deserialize, Deserializer, Serialize, de};
use utoipa::ToSchema;

use crate::fields::{Check, DeviceName, Password, Secret};
use crate::people::notifications::Language;

/// The longest mail address (RFC 5321, section 4.5.3.1.3).
const ADDRESS_BYTES_MAX: usize = 254;

/// A mail address in ASCII, without a name, a comment or quotes. Not shown by `Debug`.
#[derive(Clone, PartialEq, Eq)]
pub struct MailAddress(String);

impl MailAddress {
    /// The text.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl fmt::Debug for MailAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("…")
    }
}

impl<'de> Deserialize<'de> for MailAddress {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let text = String::deserialize(from)?.trim().to_owned();
        let is_atom = |atom: &str| {
            !atom.is_empty() && atom.chars().all(|c| c.is_ascii_graphic() && !"()<>[]:;@\\,\"".contains(c))
        };
        let is_address = text
            .split_once('@')
            .is_some_and(|(mailbox, domain)| mailbox.split('.').chain(domain.split('.')).all(is_atom));
        if is_address && text.len() <= ADDRESS_BYTES_MAX {
            return Ok(Self(text));
        }
        Err(de::Error::custom(
            "one address of up to 254 ASCII characters is wanted, such as minji@example.org",
        ))
    }
}

/// Creates a reset link.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct CreateResetLink {
    /// The user who chooses a password with it; the caller if absent.
    #[schema(value_type = Option<String>)]
    pub user: Option<UserId>,
}

/// A new reset link.
#[derive(Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct NewResetLink {
    /// The secret code, which only this response shows. The chat page opens it at `/#reset/` followed by the code.
    pub link: String,
    /// When it expires.
    pub expires_ms: u64,
}

impl fmt::Debug for NewResetLink {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("NewResetLink(hidden)")
    }
}

/// The code of a reset link, or of a link that confirms a mail address.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ByAccountLink {
    /// The secret code.
    #[schema(value_type = String)]
    pub link: Secret,
}

/// A reset link that is valid.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct CheckedResetLink {
    /// The user whose password it sets.
    #[schema(value_type = String)]
    pub user: UserId,
    /// Whether `reset_password` needs a `code`.
    pub second_factor: bool,
}

/// Sets a password with a reset link, and logs in.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ResetPassword {
    /// The secret code of the link.
    #[schema(value_type = String)]
    pub link: Secret,
    /// The new password, 8 to 256 bytes.
    #[schema(value_type = String, format = Password)]
    pub password: Password,
    /// A code of the authenticator app, or a recovery code, if the account has a second factor.
    #[schema(value_type = Option<String>)]
    pub code: Option<Secret>,
    /// A name for this device.
    #[schema(value_type = Option<String>, max_length = 64)]
    pub device: Option<DeviceName>,
}

/// Asks for a reset link by mail.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RequestReset {
    /// The confirmed address of the account, in upper or lower case.
    #[schema(value_type = String, max_length = 254)]
    pub address: MailAddress,
    /// The language of the mail; English if absent.
    pub language: Option<Language>,
}

/// Sets the caller's mail address.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SetMail {
    /// The address, in ASCII.
    #[schema(value_type = String, max_length = 254)]
    pub address: MailAddress,
    /// The caller's password, as confirmation.
    #[schema(value_type = String, format = Password)]
    pub password: Secret,
    /// The language of the mail; English if absent.
    pub language: Option<Language>,
}

/// The caller's mail address.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, ToSchema)]
pub struct MyMail {
    /// The address; absent if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub address: Option<String>,
    /// Whether it is confirmed. Only then does it get reset links.
    pub confirmed: bool,
    /// The address that replaces the confirmed one as soon as it is confirmed itself.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pending: Option<String>,
}

/// Sends a test mail.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct TestMail {
    /// The recipient, in ASCII.
    #[schema(value_type = String, max_length = 254)]
    pub address: MailAddress,
}

/// What became of a test mail.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct MailTested {
    /// Whether the SMTP server has accepted it.
    pub accepted: bool,
    /// The reply of that server, or why there is none.
    pub reply: String,
}

impl Check for TestMail {}
impl Check for CreateResetLink {}
impl Check for ByAccountLink {}
impl Check for ResetPassword {}
impl Check for RequestReset {}
impl Check for SetMail {}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn an_address_is_one_mailbox_and_nothing_else() {
        let read = |text: &str| serde_json::from_value::<MailAddress>(json!(text));
        assert_eq!(read(" Min.ji+chat@example.org\n").unwrap().as_str(), "Min.ji+chat@example.org");
        let long = format!("{}@example.org", "a".repeat(ADDRESS_BYTES_MAX));
        for wrong in [
            "",
            "minji",
            "@example.org",
            "a@b@c",
            "a..b@c",
            "a@b,c@d",
            "Minji <a@b>",
            "a@b\r\nBcc: c",
            "a\0@b",
            "민지@example.org",
            long.as_str(),
        ] {
            assert!(read(wrong).is_err(), "{wrong:?}");
        }
    }
}
