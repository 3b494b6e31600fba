//! Users who log in elsewhere: tokens of a product that has accounts of its own ([`DeviceTokens`]), and the login at an
//! OpenID Connect provider ([`OpenIdLogin`]).
//!
//! This part finds out for whom an issuer vouches. Which user that is, the service decides. Reading order: `jwt`
//! (checks a token; pure), `keys` (reads keys), `key_cache` (when they are fetched again; pure), `key_source`,
//! `names`, `tokens`, then `openid`. The issuers are named by operators, so their addresses may be private; each answer has a
//! time limit and a size limit.

#[doc(hidden)]
pub mod fuzz;
mod http;
mod jwt;
mod key_cache;
mod key_source;
mod keys;
mod names;
mod openid;
mod sealed;
#[cfg(test)]
mod tests;
mod tokens;

use std::error::Error;
use std::ops::Deref;
use std::sync::Arc;

use madang_service::replaceable::{Replaceable, SettingsDigest};

use crate::config::Config;

pub use http::ProviderError;
pub use jwt::JwtError;
pub use keys::KeysError;
pub use openid::{CALLBACK_PATH, CallbackQuery, LOGIN_PATH, LoginError, LoginStep, OpenIdLogin, SharedKey};
pub(crate) use sealed::Seal;
pub use tokens::{DeviceTokens, IdentityError, IdentitySettingsError};

/// The issuers that the cluster's settings name now. Clones share them.
#[derive(Clone)]
pub struct Issuers(Arc<Replaceable<IssuerSet>>);

impl Issuers {
    /// Reads the files with keys and secrets.
    pub fn new(config: &Config, shared_key: SharedKey) -> Result<Self, IdentitySettingsError> {
        Ok(Self(Arc::new(Replaceable::new(IssuerSet::new(config, shared_key)?))))
    }

    /// Uses other settings from now on.
    pub(crate) fn replace(
        &self,
        digest: SettingsDigest,
        config: &Config,
        shared_key: SharedKey,
    ) -> Result<(), Box<dyn Error>> {
        Ok(self.0.replace(digest, IssuerSet::new(config, shared_key)?)?)
    }
}

impl Deref for Issuers {
    type Target = IssuerSet;

    fn deref(&self) -> &IssuerSet {
        &self.0
    }
}

/// The issuers of one state of the settings.
pub struct IssuerSet {
    /// Checks the tokens of a product with accounts of its own.
    pub tokens: Option<Arc<DeviceTokens>>,
    /// Logs people in on the chat page.
    pub openid: Option<Arc<OpenIdLogin>>,
    /// Their names, each once.
    names: Arc<[String]>,
}

impl IssuerSet {
    fn new(config: &Config, shared_key: SharedKey) -> Result<Self, IdentitySettingsError> {
        let tokens = DeviceTokens::new(&config.jwt)?.map(Arc::new);
        let openid = OpenIdLogin::new(&config.openid, shared_key)?.map(Arc::new);
        let mut names = vec![config.jwt.issuer.clone(), config.openid.issuer.clone()];
        names.dedup();
        Ok(Self { tokens, openid, names: names.into_iter().filter(|name| !name.is_empty()).collect() })
    }

    /// Whether this issuer is configured, or is the one that [`Self::only_one`] returns.
    pub fn has(&self, issuer: &str) -> bool {
        self.only_one() == Some(issuer) || self.names.iter().any(|name| name == issuer)
    }

    /// The issuer that is meant if nobody names one: empty without any, `None` with two.
    pub fn only_one(&self) -> Option<&str> {
        match &*self.names {
            [] => Some(""),
            [only] => Some(only.as_str()),
            _ => None,
        }
    }
}
