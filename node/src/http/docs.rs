//! `/v1/openapi.json`, and `/v1/docs`, a page to try the API out. All files are in the binary; nothing is
//! loaded from other hosts.

use std::sync::{Arc, LazyLock};

use actix_web::http::header::{self, AcceptEncoding, Encoding};
use actix_web::{HttpMessage, HttpRequest, HttpResponse, HttpResponseBuilder, web};
use bytes::Bytes;
use utoipa_swagger_ui::Config;

use super::{openapi, problem};
use crate::web::gzip::gzipped;

/// Content security policy of the docs page, which has inline styles and draws its icons from data URLs.
const DOCS_CSP: &str = "default-src 'self'; script-src 'self'; style-src 'self' 'unsafe-inline'; \
                        img-src 'self' data:; object-src 'none'; base-uri 'none'; frame-ancestors 'none'";

static DOCUMENT: LazyLock<Bytes> = LazyLock::new(|| Bytes::from(openapi::document().to_string()));

static SWAGGER: LazyLock<Arc<Config<'static>>> = LazyLock::new(|| {
    let config = Config::from("/v1/openapi.json").try_it_out_enabled(true).validator_url("none");
    Arc::new(config)
});

pub(super) fn routes(config: &mut web::ServiceConfig) {
    let document = web::resource("/v1/openapi.json").route(web::get().to(openapi_json));
    let page = web::resource("/v1/docs/{file:.*}").route(web::get().to(swagger_file));
    config.service(document).service(web::resource("/v1/docs").route(web::get().to(to_docs))).service(page);
}

async fn openapi_json(request: HttpRequest) -> HttpResponse {
    respond(&request, HttpResponse::Ok().content_type("application/json"), ("openapi.json", DOCUMENT.clone()))
        .await
}

async fn to_docs() -> HttpResponse {
    HttpResponse::PermanentRedirect().insert_header((header::LOCATION, "/v1/docs/")).finish()
}

async fn swagger_file(request: HttpRequest, name: web::Path<String>) -> HttpResponse {
    match utoipa_swagger_ui::serve(&name, SWAGGER.clone()) {
        Ok(Some(file)) => {
            let mut response = HttpResponse::Ok();
            response
                .insert_header((header::CONTENT_SECURITY_POLICY, DOCS_CSP))
                .content_type(file.content_type);
            respond(&request, &mut response, (&format!("docs/{name}"), Bytes::from_owner(file.bytes))).await
        }
        Ok(None) => problem::not_found(request).await,
        Err(error) => {
            tracing::error!(%error, "the API docs page could not be written");
            HttpResponse::InternalServerError().finish()
        }
    }
}

/// Sends a file, as gzip if the client prefers that.
async fn respond(
    request: &HttpRequest,
    response: &mut HttpResponseBuilder,
    (name, plain): (&str, Bytes),
) -> HttpResponse {
    response
        .insert_header((header::CACHE_CONTROL, "no-cache"))
        .insert_header((header::VARY, "accept-encoding"));
    let offered = [Encoding::identity(), Encoding::gzip()];
    let chosen =
        request.get_header::<AcceptEncoding>().and_then(|accepted| accepted.negotiate(offered.iter()));
    if chosen == Some(Encoding::gzip())
        && let Some(packed) = gzipped(name, plain.clone()).await
    {
        return response.insert_header((header::CONTENT_ENCODING, "gzip")).body(packed);
    }
    response.body(plain)
}
