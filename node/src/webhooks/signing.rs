//! Signs requests by Standard Webhooks 1.0 (<https://www.standardwebhooks.com>).

use aws_lc_rs::hmac;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use reqwest::RequestBuilder;
use reqwest::header::CONTENT_TYPE;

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
