//! Where the keys of an issuer come from: the settings, or an address from which they are fetched and kept.

use std::sync::Arc;
use std::time::Instant;

use futures_util::future::BoxFuture;
use parking_lot::Mutex;
use reqwest::Client;

use super::http::{self, ProviderError};
use super::jwt::{Claims, JwtError, UncheckedToken};
use super::key_cache::{KeyCache, MissingKey};
use super::keys::{self, VerifyingKey};
use super::tokens::IdentityError;

/// The keys of an issuer.
#[derive(Clone)]
pub(super) enum KeySource {
    /// From a file.
    Fixed(Arc<Vec<VerifyingKey>>),
    /// Fetched.
    Fetched(Arc<FetchedKeys>),
}

/// Answers where the keys are. An OpenID provider tells it.
pub(super) type KeysUrl = Arc<dyn Fn() -> BoxFuture<'static, Result<String, ProviderError>> + Send + Sync>;

/// Keys that an issuer publishes (RFC 7517).
pub(super) struct FetchedKeys {
    http: Client,
    url: KeysUrl,
    cache: Mutex<KeyCache>,
    /// Held during a fetch: all who need one wait for the same.
    fetching: tokio::sync::Mutex<()>,
    began: Instant,
}

impl KeySource {
    pub(super) fn fetched(http: Client, url: KeysUrl) -> Self {
        let (cache, fetching) = (Mutex::default(), tokio::sync::Mutex::default());
        Self::Fetched(Arc::new(FetchedKeys { http, url, cache, fetching, began: Instant::now() }))
    }

    /// Checks the signature of a token. Waits only if the keys have to be fetched.
    pub(super) async fn verify(&self, token: &UncheckedToken<'_>) -> Result<Claims, IdentityError> {
        let fetched = match self {
            Self::Fixed(keys) => return Ok(token.verify(keys)?),
            Self::Fetched(fetched) => fetched,
        };
        fetched.replace_too_old(token.key_id()).await;
        let (keys, seen) = fetched.cache.lock().now();
        let verified = token.verify(&keys);
        let may_be_new = match &verified {
            Err(JwtError::UnknownKey(_)) => true,
            // Without an id it may be signed with another key than those that were tried.
            Err(JwtError::Signature | JwtError::TooManyKeys | JwtError::NoKeyFor { .. }) => {
                token.key_id().is_empty() || keys.is_empty()
            }
            _ => false,
        };
        if may_be_new {
            return Ok(token.verify(&fetched.newer(token.key_id(), seen).await?)?);
        }
        fetched.refresh_old();
        Ok(verified?)
    }
}

impl FetchedKeys {
    /// The keys after a fetch, if one may help. `seen`: how many fetches there were when the caller looked.
    async fn newer(self: &Arc<Self>, id: &str, seen: u64) -> Result<Arc<Vec<VerifyingKey>>, IdentityError> {
        self.cache.lock().ask(id);
        let _turn = self.fetching.lock().await;
        let decided = self.cache.lock().decide(id, seen, self.now_ms());
        if decided == MissingKey::Fetch {
            self.fetch().await;
        }
        let decided = self.cache.lock().decide(id, seen, self.now_ms());
        match decided {
            MissingKey::Failed { why, retry_after_ms } => {
                let why = format!("the keys of the issuer of this token cannot be fetched: {why}");
                Err(IdentityError::Unavailable { why, retry_after_ms })
            }
            MissingKey::Later { retry_after_ms } => {
                let why =
                    "the token was signed with a key that is new or wrong: the keys are fetched again soon";
                Err(IdentityError::Unavailable { why: why.to_owned(), retry_after_ms })
            }
            MissingKey::Look | MissingKey::Fetch => Ok(self.cache.lock().now().0),
        }
    }

    /// Waits for a fetch if no token has come for long: the issuer may have withdrawn a key meanwhile.
    async fn replace_too_old(&self, id: &str) {
        if !self.cache.lock().is_too_old(self.now_ms()) {
            return;
        }
        self.cache.lock().ask(id);
        let _turn = self.fetching.lock().await;
        if self.cache.lock().is_too_old(self.now_ms()) {
            self.fetch().await;
        }
    }

    /// Fetches old keys in the background. Nobody waits for it.
    pub(super) fn refresh_old(self: &Arc<Self>) {
        if !self.cache.lock().is_old(self.now_ms()) {
            return;
        }
        let this = Arc::clone(self);
        tokio::spawn(async move {
            // Somebody fetches them already.
            let Ok(_turn) = this.fetching.try_lock() else { return };
            if this.cache.lock().is_old(this.now_ms()) {
                this.fetch().await;
            }
        });
    }

    async fn fetch(&self) {
        let result = self.download().await.map_err(|error| error.to_string());
        if let Err(why) = &result {
            tracing::warn!(why, "the keys of an issuer of tokens cannot be fetched; older ones stay");
        }
        let now_ms = self.now_ms();
        self.cache.lock().fetched(result, now_ms);
    }

    async fn download(&self) -> Result<Vec<VerifyingKey>, ProviderError> {
        let url = (self.url)().await?;
        let set = http::body(self.http.get(url)).await?;
        keys::read_set(&set).map_err(|error| ProviderError::Content(error.to_string()))
    }

    fn now_ms(&self) -> u64 {
        u64::try_from(self.began.elapsed().as_millis()).unwrap_or(u64::MAX)
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use futures_util::FutureExt;
    use jsonwebtoken::Algorithm;
    use madang_test_support::issuer::Issuer;
    use madang_test_support::push_service::PushService;

    use super::*;

    #[tokio::test]
    async fn a_key_that_was_withdrawn_while_no_token_came_lets_nobody_in() {
        let (old, new) = (Issuer::with_id(Algorithm::ES256, "old"), Issuer::with_id(Algorithm::ES256, "new"));
        let published = Issuer::key_set(&[&new]);
        let issuer = PushService::start(move |_| (200, Vec::new(), published.clone())).await;
        let url = issuer.url("/keys");
        let mut cache = KeyCache::default();
        cache.fetched(Ok(keys::read_set(Issuer::key_set(&[&old]).as_bytes()).unwrap()), 0);
        let source = KeySource::Fetched(Arc::new(FetchedKeys {
            http: http::client().unwrap(),
            url: Arc::new(move || std::future::ready(Ok(url.clone())).boxed()),
            cache: Mutex::new(cache),
            fetching: tokio::sync::Mutex::default(),
            began: Instant::now().checked_sub(Duration::from_secs(11 * 60)).unwrap(),
        }));
        let (withdrawn, valid) = (old.token("7"), new.token("7"));
        let refused = source.verify(&UncheckedToken::parse(&withdrawn).unwrap()).await;
        assert!(matches!(refused, Err(IdentityError::Refused(JwtError::UnknownKey(_)))));
        assert!(source.verify(&UncheckedToken::parse(&valid).unwrap()).await.is_ok());
    }
}
