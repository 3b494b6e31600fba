//! Tokens of a product that has accounts of its own. Its users chat with them, without a second password.

use std::path::Path;
use std::sync::Arc;

use futures_util::FutureExt;
use futures_util::future::ready;
use madang_service::service::{DeviceToken, VouchedIdentity};
use madang_text::TextError;

use super::jwt::{CLOCK_SKEW_MS, Claims, JwtError, TokenRules, UncheckedToken, is_jwt};
use super::key_source::KeySource;
use super::keys::{self, KeysError, VerifyingKey};
use super::{http, names};
use crate::config::Jwt;

/// Far more than the keys of an issuer need.
const FILE_BYTES_MAX: u64 = 256 * 1024;

/// Why nobody is vouched for.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum IdentityError {
    /// The token is refused.
    #[error(transparent)]
    Refused(#[from] JwtError),
    /// The issuer cannot be asked now.
    #[error("{why}")]
    Unavailable {
        /// The reason.
        why: String,
        /// After how long to try again.
        retry_after_ms: u64,
    },
}

/// Why the settings of an issuer cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum IdentitySettingsError {
    /// The file cannot be read.
    #[error("{setting} {error}")]
    File {
        /// The setting that names the file.
        setting: &'static str,
        /// What is wrong.
        error: TextError,
    },
    /// There are no keys in the file.
    #[error("{setting} {file}: {error}")]
    Keys {
        /// The setting that names the file.
        setting: &'static str,
        /// The file.
        file: String,
        /// What is wrong.
        error: KeysError,
    },
    /// The HTTP client cannot be created.
    #[error("the HTTP client for issuers of tokens: {0}")]
    Http(#[from] reqwest::Error),
}

/// Checks tokens of the issuer that the settings name.
pub struct DeviceTokens {
    rules: TokenRules,
    keys: KeySource,
    user_name_claim: String,
    device_claim: String,
}

impl DeviceTokens {
    /// Reads the keys, if they are in a file. `None`: the settings name no issuer.
    pub fn new(settings: &Jwt) -> Result<Option<Self>, IdentitySettingsError> {
        if settings.issuer.is_empty() {
            return Ok(None);
        }
        Ok(Some(Self {
            rules: TokenRules {
                issuer: settings.issuer.clone(),
                audience: settings.audience.clone(),
                claims: settings.required_claims.clone(),
            },
            keys: key_source(settings)?,
            user_name_claim: settings.user_name_claim.clone(),
            device_claim: settings.device_claim.clone(),
        }))
    }

    /// Begins to fetch the keys, so that the first token need not wait for them. Needs a tokio runtime.
    pub fn fetch_keys(&self) {
        if let KeySource::Fetched(keys) = &self.keys {
            keys.refresh_old();
        }
    }

    /// Whether a text is a token of this kind, and none of this server.
    pub fn takes(text: &str) -> bool {
        is_jwt(text)
    }

    /// Checks a token. `now_ms`: the cluster's time.
    pub async fn check(&self, text: &str, now_ms: u64) -> Result<DeviceToken, IdentityError> {
        let claims = self.keys.verify(&UncheckedToken::parse(text)?).await?;
        claims.check(&self.rules, now_ms)?;
        Ok(DeviceToken {
            device: claims.text(&self.device_claim).unwrap_or_default(),
            issued_ms: claims.issued_ms()?,
            // As long as it would be accepted again.
            until_ms: claims.until_ms()?.saturating_add(CLOCK_SKEW_MS),
            identity: identity(&self.rules.issuer, &claims, &self.user_name_claim)?,
        })
    }
}

fn key_source(settings: &Jwt) -> Result<KeySource, IdentitySettingsError> {
    let is_set = |path: &Path| !path.as_os_str().is_empty();
    let (setting, path) = match (is_set(&settings.secret_file), is_set(&settings.keys_file)) {
        (true, _) => ("jwt.secret_file", &settings.secret_file),
        (_, true) => ("jwt.keys_file", &settings.keys_file),
        _ => {
            let url = settings.keys_url.clone();
            let url = Arc::new(move || ready(Ok(url.clone())).boxed());
            return Ok(KeySource::fetched(http::client()?, url));
        }
    };
    let text = madang_text::read_value(path, FILE_BYTES_MAX);
    let text = text.map_err(|error| IdentitySettingsError::File { setting, error })?;
    let keys = match setting {
        "jwt.secret_file" => VerifyingKey::secret(&text).map(|key| vec![key]),
        _ => keys::read(&text),
    };
    let wrong = |error| IdentitySettingsError::Keys { setting, file: path.display().to_string(), error };
    Ok(KeySource::Fixed(Arc::new(keys.map_err(wrong)?)))
}

/// For whom the claims vouch.
pub(super) fn identity(
    issuer: &str,
    claims: &Claims,
    user_name_claim: &str,
) -> Result<VouchedIdentity, JwtError> {
    let subject = claims.sub.as_deref().ok_or(JwtError::Missing("sub"))?;
    Ok(VouchedIdentity {
        id: VouchedIdentity::id_of(issuer, subject),
        subject: Some(subject.to_owned()),
        user_name: names::user_name(|name| claims.text(name), user_name_claim),
        display_name: names::display_name(|name| claims.text(name)),
    })
}
