//! A webhook that gets notifications for all other kinds of devices. Shape: Standard Webhooks 1.0.

use aws_lc_rs::hmac;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use madang_service::notifications::{PushMessage, PushOutcome};
use madang_service::service::responses::SECRET_PREFIX;
use reqwest::{Client, Url};
use serde::Serialize;

use super::answer::ask;
use super::connections::ClientPool;
use super::error::{PushError, read_file, service_url};
use super::now_seconds;
use super::payload::{PushData, fit, hashed, language};
use crate::config::PushSettings;
use crate::webhooks::signing::signed;

/// The longest body.
const BODY_BYTES_MAX: usize = 16 * 1024;
/// The sizes of a secret that the standard allows.
const SECRET_BYTES: std::ops::RangeInclusive<usize> = 24..=64;

/// The way to the webhook.
pub(super) struct PushWebhook {
    http: ClientPool<Client>,
    url: Url,
    secret: hmac::Key,
}

impl PushWebhook {
    /// `None`: there is no webhook in the settings.
    pub(super) fn new(push: &PushSettings) -> Result<Option<Self>, PushError> {
        if push.webhook_url.is_empty() {
            return Ok(None);
        }
        if push.webhook_secret_file.as_os_str().is_empty() {
            let why = "it is missing: the webhook recognises this server by it".to_owned();
            return Err(PushError::Setting { setting: "push.webhook_secret_file", why });
        }
        let secret = read_file("push.webhook_secret_file", &push.webhook_secret_file, secret)?;
        let url = service_url("push.webhook_url", &push.webhook_url)?;
        let http = ClientPool::direct(push.concurrency_max)?;
        Ok(Some(Self { http, url, secret: hmac::Key::new(hmac::HMAC_SHA256, &secret) }))
    }

    pub(super) async fn send(&self, push: &PushMessage, address: &str) -> PushOutcome {
        let body = body(push, address);
        // The id stays the same when this is repeated, time and signature are new.
        let (id, now) = (hashed(address, &push.id), now_seconds());
        let http = self.http.take();
        let request = signed(http.post(self.url.clone()), &self.secret, (&id, now), body);
        match ask(request).await {
            Ok(answer) if matches!(answer.status.as_u16(), 401 | 403) => {
                answer.denied("push.webhook_url and push.webhook_secret_file")
            }
            // The receiver works, and does not take this address or this text.
            Ok(answer) if matches!(answer.status.as_u16(), 400 | 413 | 422) => {
                answer.device_denied("the receiver at push.webhook_url")
            }
            Ok(answer) => answer.standard_outcome(),
            Err(outcome) => outcome,
        }
    }
}

/// Reads the secret: `whsec_` and 24 to 64 bytes in base64.
fn secret(text: &str) -> Result<Vec<u8>, String> {
    let encoded = text.strip_prefix(SECRET_PREFIX);
    let secret = encoded.and_then(|encoded| STANDARD.decode(encoded).ok());
    secret.filter(|secret| SECRET_BYTES.contains(&secret.len())).ok_or_else(|| {
        "not `whsec_` and 24 to 64 bytes in base64 (`echo whsec_$(openssl rand -base64 32)` makes one)"
            .to_owned()
    })
}

#[derive(Serialize)]
struct PushWebhookData<'a> {
    #[serde(flatten)]
    common: PushData<'a>,
    address: &'a str,
    tag: &'a str,
    title: &'a str,
    body: &'a str,
    language: &'static str,
    at_ms: u64,
}

fn body(push: &PushMessage, address: &str) -> String {
    fit(&push.text, BODY_BYTES_MAX, |title, body| {
        let (common, language) = (PushData::of(push), language(push.text.language));
        let data =
            PushWebhookData { common, address, tag: &push.tag, title, body, language, at_ms: push.at_ms };
        // Texts and numbers can always be written.
        let data = serde_json::to_string(&data).unwrap_or_default();
        [r#"{"data":"#, &data, r#","type":"notification"}"#].concat()
    })
}

#[cfg(test)]
mod tests;
