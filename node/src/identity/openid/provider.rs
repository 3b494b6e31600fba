//! What the provider offers, and the requests to it.

use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use reqwest::header::CONTENT_TYPE;
use reqwest::{Client, StatusCode, Url};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

use super::{CALLBACK_PATH, LoginError};
use crate::config::Openid;
use crate::identity::ProviderError;
use crate::identity::http::{any_body, body};
use crate::identity::jwt::{is_jwt, shortened};

/// How long the configuration is used before it is fetched again.
const CONFIGURATION_MAX_AGE: Duration = Duration::from_secs(3_600);
/// How long an old one stays in use after a fetch that failed.
const RETRY_AFTER: Duration = Duration::from_secs(60);

/// What the provider says of itself (OpenID Connect Discovery, section 3).
#[derive(Debug, Deserialize)]
pub(super) struct ProviderConfiguration {
    issuer: String,
    authorization_endpoint: String,
    token_endpoint: String,
    pub(super) jwks_uri: String,
    userinfo_endpoint: Option<String>,
    #[serde(default)]
    token_endpoint_auth_methods_supported: Vec<String>,
}

/// What the provider gives for a code.
#[derive(Deserialize)]
pub(super) struct IssuedTokens {
    pub(super) id_token: String,
    access_token: Option<String>,
}

/// What the provider tells of a user (OpenID Connect Core, section 5.3.2).
pub(super) enum UserInfo {
    Plain(Map<String, Value>),
    /// A JSON Web Token.
    Signed(String),
}

/// The provider.
pub(super) struct Provider {
    http: Client,
    settings: Openid,
    secret: Option<String>,
    /// The configuration, and when it is fetched again.
    known: Mutex<Option<(Arc<ProviderConfiguration>, Instant)>>,
}

impl Provider {
    pub(super) fn new(http: Client, settings: &Openid, secret: Option<String>) -> Self {
        Self { http, settings: settings.clone(), secret, known: Mutex::default() }
    }

    /// The configuration. An old one stays in use while the provider does not answer.
    pub(super) async fn configuration(&self) -> Result<Arc<ProviderConfiguration>, ProviderError> {
        let known = self.known.lock().clone();
        if let Some((known, until)) = &known
            && Instant::now() < *until
        {
            return Ok(Arc::clone(known));
        }
        let (found, fresh_for) = match (self.discover().await, known) {
            (Ok(found), _) => (Arc::new(found), CONFIGURATION_MAX_AGE),
            (Err(error), Some((known, _))) => {
                tracing::warn!(%error, "the OpenID provider does not tell its configuration; the last one stays");
                (known, RETRY_AFTER)
            }
            (Err(error), None) => return Err(error),
        };
        *self.known.lock() = Some((Arc::clone(&found), Instant::now() + fresh_for));
        Ok(found)
    }

    async fn discover(&self) -> Result<ProviderConfiguration, ProviderError> {
        let issuer = &self.settings.issuer;
        let url = format!("{}/.well-known/openid-configuration", issuer.trim_end_matches('/'));
        let found: ProviderConfiguration = json(&body(self.http.get(url)).await?)?;
        if found.issuer != *issuer {
            // Entra ID does so at `common` and `organizations`, which stand for all tenants.
            let advice = match found.issuer.contains("{tenantid}") {
                true => {
                    "set openid.issuer to that address with the id of your tenant in place of `{tenantid}`"
                }
                false => "set openid.issuer to that",
            };
            let why = format!("it calls itself `{}`: {advice}", shortened(&found.issuer));
            return Err(ProviderError::Content(why));
        }
        Ok(found)
    }

    /// The address of the provider's log-in page.
    pub(super) async fn login_url(
        &self,
        state: &str,
        nonce: &str,
        challenge: &str,
        more: &[(&str, &str)],
    ) -> Result<String, LoginError> {
        let configuration = self.configuration().await?;
        let mut url = Url::parse(&configuration.authorization_endpoint)
            .ok()
            .filter(|url| matches!(url.scheme(), "http" | "https"))
            .ok_or_else(|| LoginError::Invalid("its log-in page has no address".to_owned()))?;
        let scopes = ["openid"].into_iter().chain(self.settings.scopes.iter().map(String::as_str));
        let mut asked: Vec<&str> = scopes.collect();
        asked.dedup();
        url.query_pairs_mut()
            .append_pair("response_type", "code")
            .append_pair("client_id", &self.settings.client_id)
            .append_pair("redirect_uri", &self.redirect_uri())
            .append_pair("scope", &asked.join(" "))
            .append_pair("state", state)
            .append_pair("nonce", nonce)
            .append_pair("code_challenge", challenge)
            .append_pair("code_challenge_method", "S256")
            .extend_pairs(more);
        Ok(url.into())
    }

    /// Exchanges the code for tokens.
    pub(super) async fn exchange(&self, code: &str, verifier: &str) -> Result<IssuedTokens, LoginError> {
        #[derive(Deserialize, Default)]
        struct Refusal {
            error: Option<String>,
            error_description: Option<String>,
        }
        let configuration = self.configuration().await?;
        let methods = &configuration.token_endpoint_auth_methods_supported;
        let is_offered = |method: &str| methods.iter().any(|offered| offered == method);
        // Every provider takes the secret in the header, unless it says otherwise (RFC 6749, section 2.3.1).
        let in_body = !is_offered("client_secret_basic") && is_offered("client_secret_post");
        let (id, redirect_uri) = (&self.settings.client_id, self.redirect_uri());
        let mut form = form_urlencoded::Serializer::new(String::new());
        form.append_pair("grant_type", "authorization_code")
            .append_pair("code", code)
            .append_pair("redirect_uri", &redirect_uri)
            .append_pair("code_verifier", verifier);
        let mut request = self.http.post(&configuration.token_endpoint);
        match &self.secret {
            Some(secret) if !in_body => {
                let encoded =
                    |text: &str| form_urlencoded::byte_serialize(text.as_bytes()).collect::<String>();
                request = request.basic_auth(encoded(id), Some(encoded(secret)));
            }
            secret => {
                form.append_pair("client_id", id);
                if let Some(secret) = secret {
                    form.append_pair("client_secret", secret);
                }
            }
        }
        let request = request.header(CONTENT_TYPE, "application/x-www-form-urlencoded").body(form.finish());
        let (status, answer) = any_body(request).await?;
        if status.is_success() {
            return Ok(json(&answer)?);
        }
        let refusal: Refusal = serde_json::from_slice(&answer).unwrap_or_default();
        let is_about_client = status == StatusCode::UNAUTHORIZED
            || matches!(refusal.error.as_deref(), Some("invalid_client" | "unauthorized_client"));
        let why =
            shortened(&refusal.error_description.or(refusal.error).unwrap_or_else(|| status.to_string()));
        Err(if is_about_client {
            LoginError::Invalid(format!(
                "it does not take openid.client_id with openid.client_secret_file: {why}"
            ))
        } else if status.is_client_error() {
            LoginError::Code(why)
        } else {
            LoginError::Unreachable(why)
        })
    }

    /// What the provider tells of the user. `None`: it has nothing to tell.
    pub(super) async fn user_info(&self, issued: &IssuedTokens) -> Result<Option<UserInfo>, ProviderError> {
        let configuration = self.configuration().await?;
        let (Some(url), Some(token)) = (&configuration.userinfo_endpoint, &issued.access_token) else {
            return Ok(None);
        };
        let answer = body(self.http.get(url).bearer_auth(token)).await?;
        match str::from_utf8(&answer).map(str::trim) {
            Ok(text) if is_jwt(text) => Ok(Some(UserInfo::Signed(text.to_owned()))),
            _ => json(&answer).map(UserInfo::Plain).map(Some),
        }
    }

    fn redirect_uri(&self) -> String {
        format!("{}{CALLBACK_PATH}", self.settings.address)
    }
}

fn json<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, ProviderError> {
    serde_json::from_slice(bytes).map_err(|error| {
        ProviderError::Content(format!("the answer is not what OpenID Connect asks for: {error}"))
    })
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicUsize, Ordering};

    use madang_test_support::push_service::PushService as Server;

    use super::*;

    #[tokio::test]
    async fn an_old_configuration_stays_in_use_and_not_every_login_asks_for_a_new_one() {
        let asked = Arc::new(AtomicUsize::new(0));
        let counted = Arc::clone(&asked);
        let server = Server::start(move |_| {
            counted.fetch_add(1, Ordering::Relaxed);
            (500, Vec::new(), String::new())
        })
        .await;
        let settings = Openid { issuer: server.url(""), ..Openid::default() };
        let provider = Provider::new(Client::new(), &settings, None);
        provider.configuration().await.unwrap_err();
        let old = serde_json::json!({
            "issuer": "", "authorization_endpoint": "", "token_endpoint": "", "jwks_uri": "old",
        });
        let old = Arc::new(serde_json::from_value(old).unwrap());
        *provider.known.lock() = Some((old, Instant::now()));
        for _ in 0..3 {
            assert_eq!(provider.configuration().await.unwrap().jwks_uri, "old");
        }
        assert_eq!(asked.load(Ordering::Relaxed), 2);
    }
}
