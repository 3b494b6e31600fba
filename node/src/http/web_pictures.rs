//! Pictures of web pages, as small copies, so that clients need no other hosts. `web_preview` gives their addresses.

use actix_web::http::header;
use actix_web::{HttpRequest, HttpResponse, web};
use madang_protocol::{ApiError, ErrorKind};
use madang_service::auth::WebPictureAddress;
use serde::Deserialize;

use super::problem;
use super::problem::HttpRefusal;
use super::state::HttpState;

/// How long a browser keeps a picture. Its address is valid as long.
const CACHING: &str = "private, max-age=86400";
/// Nothing may run, whatever the bytes are taken for.
const POLICY: &str = "default-src 'none'; sandbox";
/// When to ask again if too many other pictures are being fetched.
const RETRY_AFTER_MS: u64 = 1_000;

/// The fields of an address.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct PictureQuery {
    url: String,
    until: u64,
    sign: String,
}

/// Registers the path of the pictures.
pub(super) fn routes(config: &mut web::ServiceConfig) {
    let others = |request: HttpRequest| async move { problem::method_not_allowed(&request, "GET, HEAD") };
    let resource = web::resource("/v1/web-pictures").default_service(web::to(others));
    config.service(resource.route(web::get().to(picture)));
}

async fn picture(request: HttpRequest, state: web::Data<HttpState>) -> HttpResponse {
    find(&request, &state).await.unwrap_or_else(HttpRefusal::answer)
}

async fn find(request: &HttpRequest, state: &HttpState) -> Result<HttpResponse, HttpRefusal> {
    let missing = || ApiError::new(ErrorKind::NotFound, "there is no such picture");
    let asked: PictureQuery = serde_urlencoded::from_str(request.query_string())
        .map_err(|error| ApiError::bad_request(error.to_string()))?;
    let operations = state.files.as_ref().ok_or_else(missing)?;
    let previews = operations.web_previews().ok_or_else(missing)?;
    let address = WebPictureAddress { url: asked.url, until_day: asked.until, signature: asked.sign };
    if !operations.service().is_web_picture(&address) {
        let why = "this address of a picture is not valid (any more): get a new one by `web_preview`";
        return Err(ApiError::new(ErrorKind::Unauthenticated, why).into());
    }
    let found = previews.picture(&address.url).await.map_err(|error| {
        ApiError::new(ErrorKind::Overloaded, error.to_string()).retry_after_ms(RETRY_AFTER_MS)
    })?;
    let picture = found.ok_or_else(missing)?;
    Ok(HttpResponse::Ok()
        .insert_header((header::CACHE_CONTROL, CACHING))
        .insert_header((header::CONTENT_SECURITY_POLICY, POLICY))
        // A page of another node of this cluster may show it.
        .insert_header(("Cross-Origin-Resource-Policy", "cross-origin"))
        .content_type(picture.mime)
        .body(picture.bytes.clone()))
}
