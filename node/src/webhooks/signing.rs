//! Signs requests by Standard Webhooks 1.0 (<https://www.standardwebhooks.com>).

use aws_lc_rs::hmac;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use madang_model::row::SigningSecret;
use reqwest::RequestBuilder;
use reqwest::header::CONTENT_TYPE;

/// What secrets begin with.
pub(crate) const SECRET_PREFIX: &str = "whsec_";

/// The secret as receivers get it.
pub(crate) fn secret_text(secret: &SigningSecret) -> String {
    format!("{SECRET_PREFIX}{}", STANDARD.encode(secret.0))
}

/// Adds a JSON body and its signature. `id` stays the same when a request is repeated, time and signature are new.
pub(crate) fn signed(
    request: RequestBuilder,
    key: &hmac::Key,
    (id, now_seconds): (&str, u64),
    body: String,
) -> RequestBuilder {
    let signature = hmac::sign(key, format!("{id}.{now_seconds}.{body}").as_bytes());
    request
        .header(CONTENT_TYPE, "application/json")
        .header("webhook-id", id)
        .header("webhook-timestamp", now_seconds)
        .header("webhook-signature", format!("v1,{}", STANDARD.encode(signature)))
        .body(body)
}
