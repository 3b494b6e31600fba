//! Apple Push Notification service, over HTTP/2 with tokens.
//!
//! There is one connection and one token for the process: Apple blocks whoever makes a second token within 20 minutes.
//!
//! Apple has two environments, and each calls the devices of the other bad. A device does not say which is its own, so
//! the other is asked before a device is removed.

use std::sync::Once;
use std::time::{Duration, Instant};

use madang_service::notifications::{PushMessage, PushOutcome};
use madang_system::BackgroundApart;
use parking_lot::Mutex;
use reqwest::{Client, StatusCode, Url};
use serde::Deserialize;
use serde_json::{Value, json};

use super::answer::{ServiceAnswer, ask, later, refused};
use super::error::{PushError, read_file, service_url};
use super::payload::{closes, data, fit, hashed};
use super::token::{SigningFailed, TokenKey};
use super::{KEPT_SECONDS, now_seconds};
use crate::config::PushSettings;

/// The longest payload that Apple takes.
const PAYLOAD_BYTES_MAX: usize = 4_096;
/// Apple takes tokens that are up to an hour old.
const TOKEN_RENEWED_AFTER: Duration = Duration::from_secs(50 * 60);
/// How long Apple refuses everything after too many tokens. A token is at least so old when another one follows.
const TOKEN_PAUSE: Duration = Duration::from_secs(20 * 60);
/// How often an idle connection is checked. Apple wants it to stay open.
const PING_EVERY: Duration = Duration::from_secs(60);
const IDLE_MAX: Duration = Duration::from_secs(3_600);
/// The longest device token, in hexadecimal digits. Today's have 64.
const DEVICE_CHARS_MAX: usize = 200;
const PRODUCTION: &str = "api.push.apple.com";
const SANDBOX: &str = "api.sandbox.push.apple.com";

/// The way to iPhones.
pub(super) struct ApnsClient {
    http: BackgroundApart<Client>,
    service: Url,
    /// Apple's other environment, if `service` is one of Apple's.
    other: Option<Url>,
    other_was_named: Once,
    key: TokenKey,
    key_id: String,
    team_id: String,
    topic: String,
    token: Mutex<Option<(String, Instant)>>,
}

#[derive(Deserialize)]
struct ApnsFailure {
    reason: String,
    /// With the status 410: since when the device token is not valid, milliseconds since the epoch.
    timestamp: Option<u64>,
}

impl ApnsClient {
    /// `None`: there is no key in the settings.
    pub(super) fn new(push: &PushSettings) -> Result<Option<Self>, PushError> {
        if push.apns_key_file.as_os_str().is_empty() {
            return Ok(None);
        }
        for (setting, value) in [
            ("push.apns_key_id", &push.apns_key_id),
            ("push.apns_team_id", &push.apns_team_id),
            ("push.apns_topic", &push.apns_topic),
        ] {
            if value.is_empty() {
                let why = "it is missing: APNs needs it beside push.apns_key_file".to_owned();
                return Err(PushError::Setting { setting, why });
            }
        }
        let key = read_file("push.apns_key_file", &push.apns_key_file, TokenKey::es256_from_pem)?;
        let http = BackgroundApart::try_new(|| {
            crate::outgoing_http::http2_builder()
                .http2_keep_alive_interval(PING_EVERY)
                .http2_keep_alive_while_idle(true)
                .pool_idle_timeout(IDLE_MAX)
                .redirect(reqwest::redirect::Policy::none())
                .no_proxy()
                .build()
        })?;
        let service = service_url("push.apns_url", &push.apns_url)?;
        Ok(Some(Self {
            http,
            other: other_environment(&service),
            other_was_named: Once::new(),
            service,
            key,
            key_id: push.apns_key_id.clone(),
            team_id: push.apns_team_id.clone(),
            topic: push.apns_topic.clone(),
            token: Mutex::new(None),
        }))
    }

    pub(super) async fn send(&self, push: &PushMessage, device: &str) -> PushOutcome {
        if let Err(why) = check(device) {
            return refused(why);
        }
        match self.try_send(push, device).await {
            Ok(outcome) | Err(outcome) => outcome,
        }
    }

    async fn try_send(&self, push: &PushMessage, device: &str) -> Result<PushOutcome, PushOutcome> {
        let first = self.post(&self.service, push, device).await?;
        let Some(other) = self.other.as_ref().filter(|_| is_bad_device(&first)) else {
            return Ok(outcome(&first, push));
        };
        let second = self.post(other, push, device).await?;
        if second.status.is_success() {
            self.other_was_named.call_once(|| {
                tracing::warn!(%other, "a device belongs to Apple's other environment: if most do, set push.apns_url to it");
            });
        }
        Ok(if is_bad_device(&second) { PushOutcome::Gone } else { outcome(&second, push) })
    }

    async fn post(
        &self,
        service: &Url,
        push: &PushMessage,
        device: &str,
    ) -> Result<ServiceAnswer, PushOutcome> {
        let token = self.token(Instant::now()).map_err(|error| refused(error.to_string()))?;
        let mut url = service.clone();
        url.set_path(&format!("/3/device/{device}"));
        let request = self
            .http
            .get()
            .post(url)
            .bearer_auth(token)
            .header("apns-topic", &self.topic)
            .header("apns-push-type", "alert")
            .header("apns-priority", if closes(push) { 5 } else { 10 })
            .header("apns-expiration", expiration(push))
            .header("apns-collapse-id", hashed(device, &push.tag))
            .body(payload(push, device));
        let answer = ask(request).await?;
        if is_expired_token(&answer) {
            self.drop_token(Instant::now());
        }
        Ok(answer)
    }

    /// Apple takes the token for expired, as after a change of this machine's clock.
    fn drop_token(&self, now: Instant) {
        let mut token = self.token.lock();
        if token.as_ref().is_some_and(|(_, made)| now.saturating_duration_since(*made) >= TOKEN_PAUSE) {
            *token = None;
        }
    }

    /// The token of this process.
    fn token(&self, now: Instant) -> Result<String, SigningFailed> {
        let mut token = self.token.lock();
        let is_fresh = |made: &Instant| now.saturating_duration_since(*made) < TOKEN_RENEWED_AFTER;
        if let Some((text, _)) = token.as_ref().filter(|(_, made)| is_fresh(made)) {
            return Ok(text.clone());
        }
        let claims = json!({ "iss": self.team_id, "iat": now_seconds() });
        let text = self.key.sign(Some(&self.key_id), &claims)?;
        Ok(token.insert((text, now)).0.clone())
    }
}

/// Checks a device token. Errors: a sentence for the client.
pub(super) fn check(device: &str) -> Result<(), String> {
    let is_token =
        (1..=DEVICE_CHARS_MAX).contains(&device.len()) && device.bytes().all(|b| b.is_ascii_hexdigit());
    if is_token { Ok(()) } else { Err("token: not a device token of Apple in hexadecimal digits".to_owned()) }
}

/// Until when Apple keeps a push for a phone that is off, in seconds since the epoch; 0: not at all. It keeps one push for an
/// app, so one that only sets the badge would displace the alert of what is still unread.
fn expiration(push: &PushMessage) -> u64 {
    let may_displace = push.badge > 0 || push.has_other_unread;
    if closes(push) && may_displace { 0 } else { now_seconds() + KEPT_SECONDS }
}

fn payload(push: &PushMessage, device: &str) -> String {
    let group = hashed(device, push.room.as_deref().unwrap_or(&push.tag));
    fit(&push.text, PAYLOAD_BYTES_MAX, |title, body| {
        let mut payload = data(push);
        let (alert, badge) = (json!({ "title": title, "body": body }), push.badge);
        let shown = match push.change {
            None => {
                json!({ "alert": alert, "badge": badge, "sound": "default", "thread-id": group, "mutable-content": 1 })
            }
            // The badge is set in any case; the app is woken only now and then.
            Some(_) if closes(push) => json!({ "badge": badge, "content-available": 1 }),
            Some(_) => json!({
                "alert": alert,
                "badge": badge,
                "interruption-level": "passive",
                "thread-id": group,
                "mutable-content": 1,
            }),
        };
        if let Value::Object(fields) = &mut payload {
            fields.insert("aps".to_owned(), shown);
        }
        payload
    })
}

fn reason(answer: &ServiceAnswer) -> String {
    serde_json::from_str(&answer.text).map_or(String::new(), |failure: ApnsFailure| failure.reason)
}

/// Whether the app was installed again, and has got the same token.
fn has_subscribed_since(answer: &ServiceAnswer, push: &PushMessage) -> bool {
    let Ok(failure) = serde_json::from_str::<ApnsFailure>(&answer.text) else { return false };
    failure.timestamp.is_some_and(|gone_ms| gone_ms < push.subscribed_ms)
}

fn is_expired_token(answer: &ServiceAnswer) -> bool {
    answer.status == StatusCode::FORBIDDEN && reason(answer) == "ExpiredProviderToken"
}

fn is_bad_device(answer: &ServiceAnswer) -> bool {
    answer.status == StatusCode::BAD_REQUEST && reason(answer) == "BadDeviceToken"
}

fn other_environment(service: &Url) -> Option<Url> {
    let host = match service.host_str()? {
        PRODUCTION => SANDBOX,
        SANDBOX | "api.development.push.apple.com" => PRODUCTION,
        _ => return None,
    };
    let mut other = service.clone();
    other.set_host(Some(host)).ok()?;
    Some(other)
}

/// Source: Apple, "Handling notification responses from APNs".
fn outcome(answer: &ServiceAnswer, push: &PushMessage) -> PushOutcome {
    let reason = reason(answer);
    match (answer.status.as_u16(), reason.as_str()) {
        (410, _) if has_subscribed_since(answer, push) => answer.refused(),
        (410, _) => PushOutcome::Gone,
        (400, "BadDeviceToken") | (403, "BadEnvironmentKeyInToken" | "BadEnvironmentKeyIdInToken") => answer
            .device_denied(
                "that push.apns_url, the key and the app are of one environment, sandbox or production",
            ),
        (400, "DeviceTokenNotForTopic") => answer.device_denied("push.apns_topic"),
        (400, "BadTopic" | "TopicDisallowed") => answer.denied("push.apns_topic"),
        (429, "TooManyProviderTokenUpdates") => {
            later(Some(answer.retry_after.unwrap_or(TOKEN_PAUSE)), reason)
        }
        // It is about one device.
        (429, "TooManyRequests") => later(None, reason),
        (403, "ExpiredProviderToken") => answer.denied("the clock of this machine"),
        (403, _) => answer.denied("push.apns_key_file, push.apns_key_id and push.apns_team_id"),
        _ => answer.usual_outcome(),
    }
}

#[cfg(test)]
mod tests;
