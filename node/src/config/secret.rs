//! A setting whose value is never shown.

use std::fmt;

/// A secret text. Only [`SecretText::reveal`] returns it; neither logs nor `madang config print` show it.
#[derive(Clone, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[serde(transparent)]
pub struct SecretText(String);

impl SecretText {
    /// Whether there is a secret. A blank text is none.
    pub fn is_set(&self) -> bool {
        !madang_text::trim(&self.0).is_empty()
    }

    /// The text itself.
    pub fn reveal(&self) -> &str {
        &self.0
    }
}

impl From<&str> for SecretText {
    fn from(text: &str) -> Self {
        Self(text.to_owned())
    }
}

impl fmt::Debug for SecretText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if self.is_set() { "SecretText(set)" } else { "SecretText(not set)" })
    }
}
