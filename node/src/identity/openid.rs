//! The login at an OpenID Connect provider: authorization code flow with PKCE (RFC 7636).
//!
//! 1. [`OpenIdLogin::begin`]: the browser goes to the provider, and keeps state, nonce and verifier in a sealed cookie.
//! 2. [`OpenIdLogin::finish`]: it comes back, perhaps to another node. The node exchanges the code for an ID token,
//!    checks it, and seals for whom the provider vouches.
//! 3. [`OpenIdLogin::vouched`]: the page asks for a session with that.
//!
//! For the fresh proof of an existing session, [`OpenIdLogin::begin_again`] and [`OpenIdLogin::vouched_again`] take the
//! places of the first and the last step.
//!
//! No address is ever taken from a request, so nobody can be sent elsewhere.

mod provider;
#[cfg(test)]
mod tests;

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use futures_util::FutureExt;
use madang_rules::meta::ClusterKey;
use madang_service::service::VouchedIdentity;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use sha2::{Digest, Sha256};
use tokio::sync::{Semaphore, SemaphorePermit};

use super::jwt::{CLOCK_SKEW_MS, Claims, JwtError, TokenRules, UncheckedToken, shortened, text};
use super::key_source::KeySource;
use super::sealed::Seal;
use super::tokens::{IdentityError, IdentitySettingsError};
use super::{http, names};
use crate::config::Openid;
use provider::{IssuedTokens, Provider, UserInfo};

/// How long somebody may take to log in at the provider.
const LOGIN_MS: u64 = 10 * 60_000;
/// How long the page may take to ask for the session.
const SESSION_MS: u64 = 2 * 60_000;
/// Steps of logins that wait for an answer of the provider.
const UNDER_WAY_MAX: usize = 64;
/// The path at which a login begins.
pub const LOGIN_PATH: &str = "/v1/openid/login";
/// The path to which the provider sends browsers back.
pub const CALLBACK_PATH: &str = "/v1/openid/callback";

/// Tells the key that all nodes of the cluster share; it has none while it is formed.
/// The first seals, and all open.
pub type SharedKey = Arc<dyn Fn() -> Vec<ClusterKey> + Send + Sync>;

/// Why a login failed. The page has words for each.
#[derive(Debug, thiserror::Error)]
pub enum LoginError {
    /// The user did not want to, or may not.
    #[error("the provider refused the login: {0}")]
    Denied(String),
    /// It took too long, began in another browser, or another login began since.
    #[error("this login is not under way (any more)")]
    Outdated,
    /// The provider cannot be reached, or gives no usable answer.
    #[error("the provider cannot be asked: {0}")]
    Unreachable(String),
    /// What the provider said does not hold.
    #[error("the provider's answer is not valid: {0}")]
    Invalid(String),
    /// The provider knows no such code, or no more. Anybody can bring one.
    #[error("the provider does not take the code: {0}")]
    Code(String),
}

impl LoginError {
    /// The word for the page.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Denied(_) => "denied",
            Self::Outdated => "outdated",
            Self::Unreachable(_) => "unreachable",
            Self::Invalid(_) | Self::Code(_) => "invalid",
        }
    }
}

/// Where the browser goes next, and what it keeps.
#[derive(Debug)]
pub struct LoginStep {
    /// The address.
    pub location: String,
    /// The value of the cookie.
    pub cookie: String,
}

/// What the provider adds to the address to which it sends the browser back.
#[derive(Debug, Default, Deserialize)]
pub struct CallbackQuery {
    code: Option<String>,
    state: Option<String>,
    /// The provider's own address (RFC 9207).
    iss: Option<String>,
    error: Option<String>,
    error_description: Option<String>,
}

/// What a login is for.
#[derive(Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
enum LoginPurpose {
    #[default]
    NewSession,
    FreshProof,
}

/// A login under way.
#[derive(Serialize, Deserialize)]
struct PendingLogin {
    state: String,
    nonce: String,
    verifier: String,
    #[serde(default)]
    purpose: LoginPurpose,
    until_ms: u64,
}

/// For whom the provider vouches.
#[derive(Serialize, Deserialize)]
struct VouchedUser {
    subject: String,
    user_name: Option<String>,
    display_name: Option<String>,
    #[serde(default)]
    purpose: LoginPurpose,
    until_ms: u64,
}

/// Logs people in at the provider that the settings name.
pub struct OpenIdLogin {
    settings: Openid,
    provider: Arc<Provider>,
    keys: KeySource,
    shared_key: SharedKey,
    under_way: Semaphore,
    failures: AtomicU64,
}

impl OpenIdLogin {
    /// Reads the secret. `None`: the settings name no provider.
    pub fn new(settings: &Openid, shared_key: SharedKey) -> Result<Option<Self>, IdentitySettingsError> {
        if settings.issuer.is_empty() {
            return Ok(None);
        }
        let client = http::client()?;
        let secret = secret(&settings.client_secret_file)?;
        let settings =
            Openid { address: settings.address.trim_end_matches('/').to_owned(), ..settings.clone() };
        let provider = Arc::new(Provider::new(client.clone(), &settings, secret));
        let asked = Arc::clone(&provider);
        let keys = KeySource::fetched(
            client,
            Arc::new(move || {
                let provider = Arc::clone(&asked);
                async move { Ok(provider.configuration().await?.jwks_uri.clone()) }.boxed()
            }),
        );
        let under_way = Semaphore::new(UNDER_WAY_MAX);
        Ok(Some(Self { settings, provider, keys, shared_key, under_way, failures: AtomicU64::new(0) }))
    }

    /// The provider's name.
    pub fn label(&self) -> &str {
        self.settings.label.trim()
    }

    /// The origin of the chat page.
    pub fn address(&self) -> &str {
        &self.settings.address
    }

    /// Logins that failed because of the provider or of the settings for it, since the start.
    pub fn failures(&self) -> u64 {
        self.failures.load(Ordering::Relaxed)
    }

    /// Begins a login.
    pub async fn begin(&self, now_ms: u64) -> Result<LoginStep, LoginError> {
        self.begin_for(LoginPurpose::NewSession, now_ms).await
    }

    /// Begins a login in which the provider asks who the user is, even if it still knows the browser.
    pub async fn begin_again(&self, now_ms: u64) -> Result<LoginStep, LoginError> {
        self.begin_for(LoginPurpose::FreshProof, now_ms).await
    }

    async fn begin_for(&self, purpose: LoginPurpose, now_ms: u64) -> Result<LoginStep, LoginError> {
        let more: &[(&str, &str)] = match purpose {
            LoginPurpose::NewSession => &[],
            LoginPurpose::FreshProof => &[("prompt", "login"), ("max_age", "0")],
        };
        let random = || URL_SAFE_NO_PAD.encode(rand::random::<[u8; 32]>());
        let (state, nonce, verifier) = (random(), random(), random());
        let challenge = URL_SAFE_NO_PAD.encode(Sha256::digest(&verifier));
        // The provider is asked for its configuration if that is not known yet.
        let turn = self.turn()?;
        let location = self
            .provider
            .login_url(&state, &nonce, &challenge, more)
            .await
            .inspect_err(|error| self.note(error))?;
        drop(turn);
        let until_ms = now_ms.saturating_add(LOGIN_MS);
        let cookie = self.seal(PENDING)?.seal(&PendingLogin { state, nonce, verifier, purpose, until_ms });
        Ok(LoginStep { location, cookie: cookie.ok_or(LoginError::Outdated)? })
    }

    /// The browser is back from the provider. Answers the new value of the cookie.
    pub async fn finish(
        &self,
        cookie: &str,
        query: CallbackQuery,
        now_ms: u64,
    ) -> Result<String, LoginError> {
        let pending: PendingLogin = self.open(PENDING, cookie)?;
        if query.state.as_ref() != Some(&pending.state) || now_ms >= pending.until_ms {
            return Err(LoginError::Outdated);
        }
        if query.iss.is_some_and(|issuer| issuer != self.settings.issuer) {
            return Err(LoginError::Invalid("another provider answered".to_owned()));
        }
        if let Some(error) = query.error {
            return Err(LoginError::Denied(shortened(&query.error_description.unwrap_or(error))));
        }
        let code = query.code.ok_or_else(|| LoginError::Invalid("it sent no code".to_owned()))?;
        let _turn = self.turn()?;
        let user = self.vouch(&code, &pending, now_ms).await.inspect_err(|error| self.note(error))?;
        self.seal(VOUCHED)?
            .seal(&user)
            .ok_or_else(|| LoginError::Invalid("its names are too long".to_owned()))
    }

    /// For whom the provider vouched.
    pub fn vouched(&self, cookie: &str, now_ms: u64) -> Result<VouchedIdentity, LoginError> {
        self.vouched_for(LoginPurpose::NewSession, cookie, now_ms)
    }

    /// The same after [`Self::begin_again`].
    pub fn vouched_again(&self, cookie: &str, now_ms: u64) -> Result<VouchedIdentity, LoginError> {
        self.vouched_for(LoginPurpose::FreshProof, cookie, now_ms)
    }

    fn vouched_for(
        &self,
        purpose: LoginPurpose,
        cookie: &str,
        now_ms: u64,
    ) -> Result<VouchedIdentity, LoginError> {
        let user: VouchedUser = self.open(VOUCHED, cookie)?;
        if now_ms >= user.until_ms || user.purpose != purpose {
            return Err(LoginError::Outdated);
        }
        let VouchedUser { subject, user_name, display_name, .. } = user;
        Ok(VouchedIdentity {
            id: VouchedIdentity::id_of(&self.settings.issuer, &subject),
            subject: Some(subject),
            user_name,
            display_name,
        })
    }

    async fn vouch(
        &self,
        code: &str,
        pending: &PendingLogin,
        now_ms: u64,
    ) -> Result<VouchedUser, LoginError> {
        let issued = self.provider.exchange(code, &pending.verifier).await?;
        let claims = self.keys.verify(&UncheckedToken::parse(&issued.id_token)?).await?;
        let client = &self.settings.client_id;
        let (issuer, required) = (self.settings.issuer.clone(), self.settings.required_claims.clone());
        claims.check(&TokenRules { issuer, audience: client.clone(), claims: required }, now_ms)?;
        claims.check_login(client, &pending.nonce)?;
        // A provider that names no time is believed.
        let earliest_ms = pending.until_ms.saturating_sub(LOGIN_MS + CLOCK_SKEW_MS);
        if pending.purpose == LoginPurpose::FreshProof
            && claims.authenticated_ms().is_some_and(|at_ms| at_ms < earliest_ms)
        {
            return Err(LoginError::Denied("it has not asked the user again (auth_time)".to_owned()));
        }
        let first = &self.settings.user_name_claim;
        // Many providers tell the names only when asked for them.
        let has_names = claims.text(first).is_some() && claims.text("name").is_some();
        let told = if has_names { Map::new() } else { self.told_of(&claims, &issued).await? };
        let claim = |name: &str| claims.text(name).or_else(|| text(&told, name));
        Ok(VouchedUser {
            user_name: names::user_name(claim, first),
            display_name: names::display_name(claim),
            subject: claims.sub.unwrap_or_default(),
            purpose: pending.purpose,
            until_ms: now_ms.saturating_add(SESSION_MS),
        })
    }

    /// What the provider tells of the user; nothing if it does not. Only a new account needs it, and can do without.
    async fn told_of(
        &self,
        claims: &Claims,
        issued: &IssuedTokens,
    ) -> Result<Map<String, Value>, LoginError> {
        match self.user_info(issued).await {
            Ok(Some(told)) if text(&told, "sub") != claims.sub => {
                Err(LoginError::Invalid("it told the names of somebody else".to_owned()))
            }
            Ok(told) => Ok(told.unwrap_or_default()),
            Err(error) => {
                tracing::warn!(%error, "the OpenID provider does not tell a user's names; the login goes on without");
                Ok(Map::new())
            }
        }
    }

    async fn user_info(&self, issued: &IssuedTokens) -> Result<Option<Map<String, Value>>, LoginError> {
        match self.provider.user_info(issued).await? {
            None => Ok(None),
            Some(UserInfo::Plain(told)) => Ok(Some(told)),
            Some(UserInfo::Signed(token)) => {
                let mut told = self.keys.verify(&UncheckedToken::parse(&token)?).await?;
                told.others.insert("sub".to_owned(), told.sub.into());
                Ok(Some(told.others))
            }
        }
    }

    /// Counts and logs a failure, unless the user may be its cause.
    fn note(&self, error: &LoginError) {
        if matches!(error, LoginError::Unreachable(_) | LoginError::Invalid(_)) {
            self.failures.fetch_add(1, Ordering::Relaxed);
            tracing::warn!(%error, issuer = self.settings.issuer, "the OpenID provider, or a setting for it, does not work");
        }
    }

    fn turn(&self) -> Result<SemaphorePermit<'_>, LoginError> {
        self.under_way.try_acquire().map_err(|_| LoginError::Unreachable("it is busy".to_owned()))
    }

    fn open<T: serde::de::DeserializeOwned>(
        &self,
        purpose: &'static str,
        cookie: &str,
    ) -> Result<T, LoginError> {
        (self.shared_key)()
            .iter()
            .find_map(|key| Seal::new(key.reveal(), purpose)?.open(cookie))
            .ok_or(LoginError::Outdated)
    }

    fn seal(&self, purpose: &'static str) -> Result<Seal, LoginError> {
        let unready = || LoginError::Unreachable("this node is not part of a cluster yet".to_owned());
        let key = (self.shared_key)().into_iter().next().ok_or_else(unready)?;
        Seal::new(key.reveal(), purpose).ok_or_else(unready)
    }
}

const PENDING: &str = "madang openid login 1";
const VOUCHED: &str = "madang openid user 1";

fn secret(file: &Path) -> Result<Option<String>, IdentitySettingsError> {
    if file.as_os_str().is_empty() {
        return Ok(None);
    }
    let secret = madang_text::read_value(file, 64 * 1024);
    let wrong = |error| IdentitySettingsError::File { setting: "openid.client_secret_file", error };
    secret.map(Some).map_err(wrong)
}

impl From<http::ProviderError> for LoginError {
    fn from(error: http::ProviderError) -> Self {
        Self::Unreachable(error.to_string())
    }
}

impl From<JwtError> for LoginError {
    fn from(error: JwtError) -> Self {
        match error {
            JwtError::NotAdmitted(_) => Self::Denied(error.to_string()),
            _ => Self::Invalid(error.to_string()),
        }
    }
}

impl From<IdentityError> for LoginError {
    fn from(error: IdentityError) -> Self {
        match error {
            IdentityError::Refused(error) => error.into(),
            IdentityError::Unavailable { why, .. } => Self::Unreachable(why),
        }
    }
}
