//! Giving one's password again, and asking whether a new one is weak.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::fields::{Check, Secret};

/// The longest text that is checked, in bytes. It is more than any password or name may have.
const CHECKED_BYTES_MAX: usize = 1_024;
const _: () = assert!(
    CHECKED_BYTES_MAX > crate::fields::PASSWORD_BYTES_MAX,
    "a password that is too long must be checked too"
);

/// Proves that the owner of the account is using this session.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Reauthenticate {
    /// The password.
    #[schema(value_type = String, format = Password)]
    pub password: Secret,
    /// If the account has a second factor: a code of the app, or a recovery code.
    #[schema(value_type = Option<String>, format = Password)]
    pub code: Option<Secret>,
}

/// Asks whether a password is easy to guess.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct CheckPassword {
    /// The password.
    #[schema(value_type = String, format = Password)]
    pub password: Secret,
    /// The login name of its account, which need not exist.
    pub user: Option<String>,
    /// The display name of that account.
    pub display_name: Option<String>,
}

/// What is wrong with a password.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
pub struct CheckedPassword {
    /// Absent if the password is good enough.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub weakness: Option<PasswordWeakness>,
}

/// Why a password is easy to guess.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum PasswordWeakness {
    /// It has fewer than 8 characters.
    Short,
    /// It is one of the most common passwords, a repetition, or a run such as `abcdefgh`.
    Common,
    /// It is little more than the name of the account, the team or the product.
    Name,
}

impl Check for Reauthenticate {}

impl Check for CheckPassword {
    fn check(&self) -> Result<(), String> {
        let texts = [Some(self.password.expose()), self.user.as_deref(), self.display_name.as_deref()];
        if texts.into_iter().flatten().any(|text| text.len() > CHECKED_BYTES_MAX) {
            return Err(format!(
                "`password`, `user` and `display_name` have at most {CHECKED_BYTES_MAX} bytes each"
            ));
        }
        Ok(())
    }
}
