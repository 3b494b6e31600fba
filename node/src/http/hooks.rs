//! `POST /v1/hooks/{code}`: programs post messages into a room. The answer is `ok`, which some of them insist on;
//! so what was left out of a message is named in a header.

use std::time::Instant;

use actix_web::http::header;
use actix_web::{HttpRequest, HttpResponse, web};
use madang_model::id::LinkCode;
use madang_protocol::{ApiError, ErrorKind, Operation};
use madang_service::service::WebhookMessage;

use super::body::read_any_body;
use super::handle::idempotency_key;
use super::problem;
use super::problem::HttpRefusal;
use super::state::HttpState;
use crate::client::RequestSource;
use crate::dispatch::ClientCaller;
use crate::webhooks::payload::{self, PostedBody};

/// Registers the path.
pub(super) fn routes(config: &mut web::ServiceConfig) {
    let others = |request: HttpRequest| async move { problem::method_not_allowed(&request, "POST") };
    let resource = web::resource("/v1/hooks/{code}").default_service(web::to(others));
    config.service(resource.route(web::post().to(post)));
}

async fn post(
    request: HttpRequest,
    code: web::Path<String>,
    body: web::Payload,
    state: web::Data<HttpState>,
) -> HttpResponse {
    let started = Instant::now();
    let response = match take(&request, &code, body, &state).await {
        Ok(left_out) => {
            let mut response = HttpResponse::Ok();
            if !left_out.is_empty() {
                response.insert_header(("madang-left-out", left_out.join(", ")));
            }
            response
                .insert_header((header::CACHE_CONTROL, "no-store"))
                .content_type("text/plain; charset=utf-8")
                .body("ok")
        }
        Err(refusal) => refusal.answer(),
    };
    state.metrics.http.observe("post_by_webhook", response.status().as_u16(), started.elapsed());
    response
}

/// Posts the message, and returns what was left out of it.
async fn take(
    request: &HttpRequest,
    code: &str,
    body: web::Payload,
    state: &HttpState,
) -> Result<Vec<String>, HttpRefusal> {
    let wrong =
        || ApiError::new(ErrorKind::NotFound, "this is not the whole URL of a webhook: copy it again");
    let code = LinkCode::parse(code).map_err(|_| wrong())?;
    let operations = state.files.as_ref().ok_or_else(wrong)?;
    let (remote, source) =
        (state.trusted_proxies.client(request.head()), RequestSource::of(request.headers()));
    let _permit = state
        .admit(Operation::Send, &ClientCaller { token: None, remote, source, as_user: None }, request)
        .await?;
    let webhook = operations.webhook_of(&code).await?;
    let body = read_any_body(request, body, state).await?;
    let PostedBody { message, left_out } = payload::read(&body).map_err(ApiError::bad_request)?;
    operations.webhook_turn(&webhook).await.map_err(refused)?;
    let message = WebhookMessage { key: idempotency_key(request), ..message };
    operations.post_by_webhook(&code, message).await.map(|_| left_out).map_err(refused)
}

/// Programs drop a message after 429, and try again after 503.
fn refused(error: ApiError) -> HttpRefusal {
    match error.kind {
        ErrorKind::RateLimited => HttpRefusal::with_status(error, 503),
        _ => error.into(),
    }
}
