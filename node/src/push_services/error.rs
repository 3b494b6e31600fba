//! Why push services cannot be used with these settings.

use std::path::{Path, PathBuf};

use madang_text::read_value;

/// Far more than any key or account needs.
const FILE_BYTES_MAX: u64 = 64 * 1024;

/// A wrong setting for push services.
#[derive(Debug, thiserror::Error)]
pub enum PushError {
    /// The value of a setting.
    #[error("{setting}: {why}")]
    Setting {
        /// The setting.
        setting: &'static str,
        /// What is wrong, and what to do.
        why: String,
    },
    /// A file that a setting names.
    #[error("{setting} {}: {why}", .file.display())]
    File {
        /// The setting.
        setting: &'static str,
        /// The file.
        file: PathBuf,
        /// What is wrong with it.
        why: String,
    },
    /// TLS cannot be set up.
    #[error("the HTTP client for push services: {0}")]
    Http(#[from] reqwest::Error),
}

/// Reads a file that a setting names, and makes something of its text.
pub(super) fn read_file<T>(
    setting: &'static str,
    file: &Path,
    parse: impl FnOnce(&str) -> Result<T, String>,
) -> Result<T, PushError> {
    let wrong = |why| PushError::File { setting, file: file.to_owned(), why };
    let text = read_value(file, FILE_BYTES_MAX).map_err(|error| wrong(error.why.to_string()))?;
    parse(&text).map_err(wrong)
}

/// Checks the address of a service in the settings.
pub(super) fn service_url(setting: &'static str, address: &str) -> Result<reqwest::Url, PushError> {
    crate::config::address::url(address).map_err(|why| PushError::Setting { setting, why })
}
