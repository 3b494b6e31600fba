//! The team's logo: `PUT /v1/community/logo` takes it from an admin, and `GET` shows it to anybody.

use std::time::Duration;

use actix_web::http::header;
use actix_web::{HttpRequest, HttpResponse, web};
use madang_protocol::operation::BotAccess;
use madang_protocol::{ApiError, ErrorKind};

use super::download::POLICY;
use super::pictures::{FOR_GOOD, declared_bytes, not_set};
use super::upload_body::read_whole;
use super::{answer, operations, session};
use crate::http::PlainRoute;
use crate::http::state::HttpState;
use crate::operations::file_error;

pub(super) async fn set(
    request: HttpRequest,
    body: web::Payload,
    state: web::Data<HttpState>,
) -> HttpResponse {
    answer(async {
        let (caller, operations) =
            (session(&state, &request, PlainRoute::SetLogo, BotAccess::Never).await?, operations(&state)?);
        let bytes = declared_bytes(&request)?;
        operations.begin_logo(&caller, bytes).await?;
        let silence = Duration::from_millis(state.config.get().http.request_ms);
        let file = read_whole(body, usize::try_from(bytes).unwrap_or(usize::MAX), silence).await?;
        let settings = operations.service().set_logo(&caller, file).await.map_err(|error| not_set(&error))?;
        Ok(HttpResponse::Ok().insert_header((header::CACHE_CONTROL, "no-store")).json(settings))
    })
    .await
}

/// Any `v` gets the current logo, but browsers may keep it only under its own id.
pub(super) async fn show(request: HttpRequest, state: web::Data<HttpState>) -> HttpResponse {
    answer(async {
        let service = operations(&state)?.service();
        let found =
            service.read_across_splits(|| service.team_logo()).await.map_err(|error| file_error(&error))?;
        let logo = found.ok_or_else(|| ApiError::new(ErrorKind::NotFound, "this team has no logo"))?;
        let is_its_own_path = request.query_string().strip_prefix("v=") == Some(logo.id.as_str());
        Ok(HttpResponse::Ok()
            .insert_header((header::CACHE_CONTROL, if is_its_own_path { FOR_GOOD } else { "no-cache" }))
            .insert_header((header::CONTENT_SECURITY_POLICY, POLICY))
            // A page of another node of this cluster may show it.
            .insert_header(("Cross-Origin-Resource-Policy", "cross-origin"))
            .content_type(logo.mime)
            .body(logo.bytes))
    })
    .await
}
