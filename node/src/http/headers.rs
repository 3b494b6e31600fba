//! Security headers of all responses, and the cross-origin rules.

use std::sync::Arc;

use actix_cors::Cors;
use actix_web::http::{Method, header};
use actix_web::middleware::DefaultHeaders;

use crate::client::WebOrigin;
use crate::config::Http;
use crate::edge::Origins;

/// How long a browser may cache a preflight response.
const PREFLIGHT_SECONDS: usize = 600;
/// The headers of resumable uploads, in requests and answers.
const TUS_HEADERS: [&str; 12] = [
    "Tus-Resumable",
    "Tus-Version",
    "Tus-Extension",
    "Tus-Max-Size",
    "Tus-Checksum-Algorithm",
    "Upload-Length",
    "Upload-Offset",
    "Upload-Metadata",
    "Upload-Checksum",
    "Upload-Expires",
    "X-HTTP-Method-Override",
    "Madang-File",
];

/// Security headers, each of which rules out a class of attacks.
pub(super) fn security(http: &Http) -> DefaultHeaders {
    let headers = DefaultHeaders::new()
        .add((header::X_CONTENT_TYPE_OPTIONS, "nosniff"))
        .add((header::X_FRAME_OPTIONS, "DENY"))
        .add((header::REFERRER_POLICY, "no-referrer"))
        .add(("Cross-Origin-Opener-Policy", "same-origin"))
        .add(("Cross-Origin-Resource-Policy", "same-origin"));
    // HSTS has no effect over plain HTTP (RFC 6797, section 7.2).
    match http.tls_hsts_seconds {
        seconds if http.has_tls() && seconds > 0 => {
            headers.add((header::STRICT_TRANSPORT_SECURITY, format!("max-age={seconds}")))
        }
        _ => headers,
    }
}

/// Lets pages from `http.allowed_origins` and from the cluster's other nodes use the API: a page goes on at
/// another node when its own goes away. Credentials are not allowed: tokens are sent explicitly.
pub(super) fn cors(http: &Http, peers: Option<Arc<dyn Origins>>) -> Cors {
    let allowed = http.allowed_origins.clone();
    let is_node = move |page: &WebOrigin| peers.as_ref().is_some_and(|peers| peers.has(page));
    Cors::default()
        .allowed_origin_fn(move |origin, _| {
            let page = origin.to_str().ok().and_then(WebOrigin::of_page);
            page.is_some_and(|page| allowed.contains(&page) || is_node(&page))
        })
        .allowed_methods([
            Method::GET,
            Method::HEAD,
            Method::POST,
            Method::PUT,
            Method::PATCH,
            Method::DELETE,
        ])
        .allowed_headers([header::AUTHORIZATION, header::CONTENT_TYPE, header::RANGE])
        .allowed_headers(["Last-Event-ID", "Idempotency-Key"])
        .allowed_headers(TUS_HEADERS)
        .expose_headers([header::RETRY_AFTER, header::LOCATION])
        .expose_headers(TUS_HEADERS)
        .max_age(PREFLIGHT_SECONDS)
}
