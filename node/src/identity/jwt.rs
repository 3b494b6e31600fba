//! Checks a JSON Web Token (RFC 7519): its signature, then whether it is from the right issuer, for this chat and valid
//! now. Pure: the time is a parameter, since all nodes of a cluster go by one clock.
//!
//! The library checks signatures. The claims are checked here, because it lets tokens pass that lack one.

use std::collections::BTreeSet;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use jsonwebtoken::{Algorithm, crypto};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

use super::keys::VerifyingKey;

/// Longer tokens are refused unread.
const TOKEN_BYTES_MAX: usize = 16 * 1024;
/// The most keys with which one signature is checked. Only keys or tokens without an id need more than one check.
const KEYS_TRIED_MAX: usize = 100;
/// The most that errors and logs show of what a stranger wrote.
const SHOWN_CHARS_MAX: usize = 200;
/// By how much the clock of an issuer may differ.
pub(super) const CLOCK_SKEW_MS: u64 = 60_000;
/// Google's issuer, and the other way in which its tokens may write it.
const GOOGLE: (&str, &str) = ("https://accounts.google.com", "accounts.google.com");

/// Why a token is refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum JwtError {
    /// Not a JWT, or damaged.
    #[error("this is not a JSON Web Token")]
    Malformed,
    /// Signed in a way that is not accepted, or not at all.
    #[error("the token is signed by `{0}`: use HS256, RS256, ES256 or EdDSA")]
    Algorithm(String),
    /// Signed in a way that the keys here are not for.
    #[error("the token is signed by `{used}`, but this server has keys of its issuer only for {known}")]
    NoKeyFor {
        /// The algorithm of the token.
        used: String,
        /// Those of the keys, as a list.
        known: String,
    },
    /// No key has this id.
    #[error("the token was signed with the key `{0}`, which its issuer does not name (any more)")]
    UnknownKey(String),
    /// No key fits the signature.
    #[error("the signature of the token is wrong")]
    Signature,
    /// More keys could fit than are tried.
    #[error(
        "the token is not signed with one of the first {KEYS_TRIED_MAX} keys of its issuer, and no more are tried: \
         give the keys ids, and name the key in the token's `kid`"
    )]
    TooManyKeys,
    /// The claims are no JSON, or one has another type.
    #[error("the claims of the token cannot be read: {0}")]
    Claims(String),
    /// A claim is missing.
    #[error("the token needs the claim `{0}`")]
    Missing(&'static str),
    /// Somebody else issued it.
    #[error("the token is from another issuer than `{0}`")]
    Issuer(String),
    /// It is for another service.
    #[error("the token is not for the audience `{0}`")]
    Audience(String),
    /// It was valid until lately.
    #[error("the token has expired: get a new one")]
    Expired,
    /// It is valid later.
    #[error("the token is not valid yet: compare the clocks of its issuer and of this server")]
    NotYetValid,
    /// The settings require another value of this claim.
    #[error(
        "this account may not use the chat: the claim `{0}` of its token has none of the required values"
    )]
    NotAdmitted(String),
    /// It answers another login.
    #[error("the token belongs to another login")]
    Nonce,
}

/// A token whose signature was not checked.
pub(super) struct UncheckedToken<'a> {
    algorithm: Algorithm,
    key_id: Option<String>,
    message: &'a str,
    payload: &'a str,
    signature: &'a str,
}

#[derive(Deserialize)]
struct JwtHeader {
    alg: String,
    kid: Option<String>,
    /// Names of extensions that must be understood. None is.
    crit: Option<Value>,
}

/// What a token says. Its signature is right.
#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
pub(super) struct Claims {
    iss: Option<String>,
    pub(super) sub: Option<String>,
    aud: Option<Value>,
    azp: Option<String>,
    exp: Option<f64>,
    nbf: Option<f64>,
    iat: Option<f64>,
    nonce: Option<String>,
    /// All others.
    #[serde(flatten)]
    pub(super) others: Map<String, Value>,
}

/// What tokens must say.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct TokenRules {
    pub(super) issuer: String,
    pub(super) audience: String,
    /// Each as `claim=value`. Of the values of one claim, one is enough.
    pub(super) claims: Vec<String>,
}

/// Whether a text looks like a JSON Web Token: an object and two more parts. The tokens of this server do not.
pub(super) fn is_jwt(text: &str) -> bool {
    text.starts_with("ey") && text.bytes().filter(|byte| *byte == b'.').count() == 2
}

impl<'a> UncheckedToken<'a> {
    pub(super) fn parse(text: &'a str) -> Result<Self, JwtError> {
        if text.len() > TOKEN_BYTES_MAX {
            return Err(JwtError::Malformed);
        }
        let (message, signature) = text.rsplit_once('.').ok_or(JwtError::Malformed)?;
        let (header, payload) = message.split_once('.').ok_or(JwtError::Malformed)?;
        let JwtHeader { alg, kid: key_id, crit } = decode(header)?;
        let algorithm = match alg.as_str() {
            // The newer name (RFC 9864).
            "Ed25519" => Ok(Algorithm::EdDSA),
            other => other.parse(),
        };
        let algorithm = algorithm.map_err(|_| JwtError::Algorithm(shortened(&alg)))?;
        if crit.is_some() {
            return Err(JwtError::Malformed);
        }
        Ok(Self { algorithm, key_id, message, payload, signature })
    }

    /// The id of the key; empty if the token names none.
    pub(super) fn key_id(&self) -> &str {
        self.key_id.as_deref().unwrap_or_default()
    }

    /// Checks the signature with the keys that fit.
    pub(super) fn verify(&self, keys: &[VerifyingKey]) -> Result<Claims, JwtError> {
        let id = self.key_id.as_deref();
        if id.is_some_and(|id| !keys.iter().any(|key| key.is_called(id))) {
            return Err(JwtError::UnknownKey(shortened(self.key_id())));
        }
        let mut fitting = keys.iter().filter(|key| key.fits(id, self.algorithm)).peekable();
        if fitting.peek().is_none() {
            let named = keys.iter().filter(|key| id.is_none_or(|id| key.is_called(id)));
            let known: BTreeSet<String> =
                named.flat_map(VerifyingKey::algorithms).map(|algorithm| format!("{algorithm:?}")).collect();
            let known = Vec::from_iter(known).join(", ");
            return Err(JwtError::NoKeyFor { used: format!("{:?}", self.algorithm), known });
        }
        let is_signed = |key: &VerifyingKey| {
            crypto::verify(self.signature, self.message.as_bytes(), &key.key, self.algorithm).unwrap_or(false)
        };
        if !fitting.by_ref().take(KEYS_TRIED_MAX).any(is_signed) {
            return Err(if fitting.peek().is_some() { JwtError::TooManyKeys } else { JwtError::Signature });
        }
        let claims = serde_json::from_slice(&bytes(self.payload)?);
        claims.map_err(|error| JwtError::Claims(shortened(&error.to_string())))
    }
}

impl Claims {
    /// Checks for whom the token is, from whom, and when. All these claims must be there.
    pub(super) fn check(&self, rules: &TokenRules, now_ms: u64) -> Result<(), JwtError> {
        let TokenRules { issuer, audience, claims } = rules;
        let said = self.iss.as_deref().ok_or(JwtError::Missing("iss"))?;
        if said != issuer && (issuer.as_str(), said) != GOOGLE {
            return Err(JwtError::Issuer(issuer.clone()));
        }
        let is_ours = match self.aud.as_ref().ok_or(JwtError::Missing("aud"))? {
            Value::String(one) => one == audience,
            Value::Array(all) => all.iter().any(|one| one == audience.as_str()),
            _ => false,
        };
        if !is_ours {
            return Err(JwtError::Audience(audience.clone()));
        }
        if self.sub.as_ref().is_none_or(String::is_empty) {
            return Err(JwtError::Missing("sub"));
        }
        if self.until_ms()?.saturating_add(CLOCK_SKEW_MS) <= now_ms {
            return Err(JwtError::Expired);
        }
        let from_ms = self.issued_ms()?.max(self.nbf.map(millis).unwrap_or_default());
        if from_ms > now_ms.saturating_add(CLOCK_SKEW_MS) {
            return Err(JwtError::NotYetValid);
        }
        let required = || {
            claims
                .iter()
                .filter_map(|text| text.split_once('='))
                .map(|(name, value)| (name.trim(), value.trim()))
        };
        let is_met = |name: &str| required().any(|(other, value)| other == name && self.says(name, value));
        required()
            .find(|(name, _)| !is_met(name))
            .map_or(Ok(()), |(name, _)| Err(JwtError::NotAdmitted(name.to_owned())))
    }

    /// Whether the claim has the value, alone or in a list.
    fn says(&self, name: &str, value: &str) -> bool {
        let is = |found: &Value, value: &str| match found {
            Value::String(text) => text == value,
            Value::Bool(_) | Value::Number(_) => {
                serde_json::from_str::<Value>(value).is_ok_and(|wanted| wanted == *found)
            }
            _ => false,
        };
        match (name, self.others.get(name)) {
            ("sub", _) => self.sub.as_deref() == Some(value),
            ("azp", _) => self.azp.as_deref() == Some(value),
            // At many providers people enter any address.
            ("email", found) => {
                found.and_then(Value::as_str).is_some_and(|email| email.eq_ignore_ascii_case(value))
                    && self.says("email_verified", "true")
            }
            (_, Some(Value::Array(all))) => all.iter().any(|one| is(one, value)),
            (_, found) => found.is_some_and(|found| is(found, value)),
        }
    }

    /// Checks what an ID token says of the login that it answers (OpenID Connect Core, section 3.1.3.7).
    pub(super) fn check_login(&self, client: &str, nonce: &str) -> Result<(), JwtError> {
        if self.azp.as_ref().is_some_and(|azp| azp != client) {
            return Err(JwtError::Audience(client.to_owned()));
        }
        if self.nonce.as_deref() == Some(nonce) { Ok(()) } else { Err(JwtError::Nonce) }
    }

    /// When the token expires, milliseconds since the epoch.
    pub(super) fn until_ms(&self) -> Result<u64, JwtError> {
        self.exp.map(millis).ok_or(JwtError::Missing("exp"))
    }

    /// When it was issued, milliseconds since the epoch.
    pub(super) fn issued_ms(&self) -> Result<u64, JwtError> {
        self.iat.map(millis).ok_or(JwtError::Missing("iat"))
    }

    /// When the provider last asked the user who they are, if it says so.
    pub(super) fn authenticated_ms(&self) -> Option<u64> {
        self.others.get("auth_time").and_then(Value::as_f64).map(millis)
    }

    /// A claim that is a text, or a number, which some issuers use.
    pub(super) fn text(&self, name: &str) -> Option<String> {
        text(&self.others, name).or_else(|| self.sub.clone().filter(|_| name == "sub"))
    }
}

/// A text or number in a JSON object; nothing if it is blank.
pub(super) fn text(object: &Map<String, Value>, name: &str) -> Option<String> {
    let found = match object.get(name)? {
        Value::String(text) => text.trim().to_owned(),
        Value::Number(number) => number.to_string(),
        _ => return None,
    };
    (!found.is_empty()).then_some(found)
}

/// Seconds since the epoch, with or without a fraction, in milliseconds.
#[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "`as` stops at the ends of u64")]
fn millis(seconds: f64) -> u64 {
    (seconds * 1_000.0) as u64
}

fn decode<T: DeserializeOwned>(part: &str) -> Result<T, JwtError> {
    serde_json::from_slice(&bytes(part)?).map_err(|_| JwtError::Malformed)
}

fn bytes(part: &str) -> Result<Vec<u8>, JwtError> {
    URL_SAFE_NO_PAD.decode(part.trim_end_matches('=')).map_err(|_| JwtError::Malformed)
}

/// The beginning of what a stranger wrote, in one line, for errors and logs.
pub(super) fn shortened(text: &str) -> String {
    text.chars().filter(|c| !c.is_control()).take(SHOWN_CHARS_MAX).collect()
}
