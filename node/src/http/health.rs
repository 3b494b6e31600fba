//! `/livez`, `/readyz` and `/metrics`.

use actix_web::http::header::{self, Accept, Header, Quality};
use actix_web::{HttpRequest, HttpResponse, guard, web};
use madang_protocol::{ApiError, ErrorKind};
use serde_json::json;

use super::problem;
use super::state::HttpState;
use crate::edge::normal_path::METRICS;
use crate::telemetry::{Finding, Ready};

/// The media types of the text formats for metrics.
const OPENMETRICS: &str = "application/openmetrics-text; version=1.0.0; charset=utf-8";
const PROMETHEUS_TEXT: &str = "text/plain; version=0.0.4; charset=utf-8";

/// How long a load balancer should wait before it asks again.
const ASK_AGAIN_MS: u64 = 1_000;

pub(super) fn routes(config: &mut web::ServiceConfig) {
    // Routes are found after `%6d` was read as `m`.
    let as_written = guard::fn_guard(|request| request.head().uri.path() == METRICS);
    config
        .service(web::resource("/livez").route(web::get().to(livez)))
        .service(web::resource("/readyz").route(web::get().to(readyz)))
        .service(web::resource(METRICS).guard(as_written).route(web::get().to(metrics)));
}

/// Reports only that the process answers, so that no orchestrator kills a node for lack of a quorum.
async fn livez() -> HttpResponse {
    HttpResponse::Ok().insert_header((header::CACHE_CONTROL, "no-store")).json(json!({ "status": "alive" }))
}

/// Whether the node is ready for clients. Short for load balancers; `?verbose` lists every shard for people.
/// `?replicas` is for rolling updates.
async fn readyz(request: HttpRequest, state: web::Data<HttpState>) -> HttpResponse {
    let has =
        |flag: &str| form_urlencoded::parse(request.query_string().as_bytes()).any(|(name, _)| name == flag);
    let ready = if has("replicas") { state.readiness.with_replicas() } else { state.readiness.get() };
    if has("verbose") {
        return verbose(&ready, &state.readiness.findings());
    }
    if ready == Ready::Ready {
        return HttpResponse::Ok()
            .insert_header((header::CACHE_CONTROL, "no-store"))
            .json(json!({ "status": "ready" }));
    }
    problem::answer(ApiError::new(ErrorKind::Unavailable, ready.to_string()).retry_after_ms(ASK_AGAIN_MS))
}

/// A line for the node, one for each shard, and one for the slowest shard.
fn verbose(ready: &Ready, findings: &[Finding]) -> HttpResponse {
    let mut text = format!("{ready}\n");
    for finding in findings {
        text.push_str(&format!("{finding}\n"));
    }
    let took = |finding: &Finding| finding.took.as_ref().ok().map(|took| (*took, finding.shard));
    if let Some((took, shard)) = findings.iter().filter_map(took).max() {
        text.push_str(&format!("slowest: shard {shard}, {} ms\n", took.as_millis()));
    }
    let mut response =
        if *ready == Ready::Ready { HttpResponse::Ok() } else { HttpResponse::ServiceUnavailable() };
    response
        .insert_header((header::CACHE_CONTROL, "no-store"))
        .content_type("text/plain; charset=utf-8")
        .body(text)
}

/// Exports the metrics. OpenMetrics is only sent to clients that ask for it; the older format works everywhere.
async fn metrics(request: HttpRequest, state: web::Data<HttpState>) -> HttpResponse {
    let (text, kind) = if wants_openmetrics(&request) {
        (state.metrics.encode(), OPENMETRICS)
    } else {
        (state.metrics.encode_as_prometheus_text(), PROMETHEUS_TEXT)
    };
    match text {
        Ok(text) => HttpResponse::Ok()
            .insert_header((header::CACHE_CONTROL, "no-store"))
            .insert_header((header::VARY, "accept"))
            .content_type(kind)
            .body(text),
        Err(error) => {
            tracing::error!(%error, "metrics could not be written");
            problem::answer(ApiError::new(ErrorKind::Internal, "metrics could not be written"))
        }
    }
}

/// Whether the client accepts OpenMetrics, and prefers it at least as much as the older format.
fn wants_openmetrics(request: &HttpRequest) -> bool {
    let accept = Accept::parse(request).unwrap_or_else(|_| Accept::star());
    let wanted = |essence: &str| {
        let named = accept.iter().filter(|range| range.item.essence_str() == essence);
        named.map(|range| range.quality).max().unwrap_or(Quality::ZERO)
    };
    let openmetrics = wanted("application/openmetrics-text");
    openmetrics > Quality::ZERO && openmetrics >= wanted("text/plain")
}
