//! Serves the embedded files: compressed, with an `ETag` and a strict content security policy.
//!
//! No file is compressed twice. `make page` writes Brotli beside the files of the chat page. Browsers accept that
//! only with https or on localhost, so the node makes gzip at a file's first request, and keeps it.

use std::borrow::Cow;

use actix_web::http::header::{self, AcceptEncoding, ETag, Encoding, EntityTag, HeaderValue, IfNoneMatch};
use actix_web::web::Bytes;
use actix_web::{HttpMessage, HttpRequest, HttpResponse, web};
use rust_embed::{EmbeddedFile, RustEmbed};

use super::gzip::gzipped;
use crate::client::WebOrigin;
use crate::http::not_found;
use crate::http::state::HttpState;

/// The page as users get it: few files, which `make page` writes from the sources.
#[derive(RustEmbed)]
#[folder = "web/dist/"]
struct Bundle;

/// The sources of the page. Debug builds serve them from disk, so the page can be edited live.
#[cfg(debug_assertions)]
#[derive(RustEmbed)]
#[folder = "web/"]
struct PageSources;

/// Files in this folder are named by their content: another version has another name.
const NAMED_BY_CONTENT: &str = "page/";

/// The file that names the installed page.
const MANIFEST: &str = "manifest.webmanifest";

/// The script that defines `<madang-chat>` in a product's page.
const ELEMENT: &str = "embed.js";
/// What that element shows: the only page that may be framed. It has no login, and reads none of the browser.
const FRAME: &str = "embed.html";

/// The most addresses in the policy, since proxies limit the size of headers. A page skips the gateways beyond them.
const POLICY_NODES_MAX: usize = 64;
/// The same for the origins that may frame the element, besides the one that asks. nginx takes 4 KB of headers.
const POLICY_ORIGINS_BYTES_MAX: usize = 2_000;
/// Scripts and styles may only come from the node itself. [`policy`] adds the other nodes.
const CSP: &str = "default-src 'self'; script-src 'self'; style-src 'self'; object-src 'none'; base-uri 'none'; \
                   form-action 'self'";

/// Registers `/`, `/cluster`, `/staff`, `/embed` and every path that no other service has taken.
pub(crate) fn routes(config: &mut web::ServiceConfig) {
    config
        .service(web::resource("/{file:.*}").route(web::get().to(file)).default_service(web::to(not_found)));
}

async fn file(request: HttpRequest, path: web::Path<String>, state: web::Data<HttpState>) -> HttpResponse {
    let path = match path.as_str() {
        "" => "index.html",
        "cluster" => "cluster.html",
        "staff" => "staff.html",
        "embed" => FRAME,
        path => path,
    };
    // A page of another release may ask for files that this node lacks. It asks again elsewhere.
    let Some(file) = find(path) else { return not_found(request).await };
    if path == MANIFEST
        && let Some(operations) = &state.files
        && let Some(named) = named_manifest(&file.data, &operations.service().community().team_name)
    {
        let mut response = HttpResponse::Ok();
        response.insert_header((header::CACHE_CONTROL, "no-cache")).content_type(file.metadata.mimetype());
        return response.body(named);
    }
    let policy = match path {
        // Browsers ignore `X-Frame-Options` beside `frame-ancestors`. It stays, in case a proxy drops the policy.
        FRAME => {
            let referer = request.headers().get(header::REFERER).and_then(|referer| referer.to_str().ok());
            let ancestors = ancestors(&state.config.get().http.allowed_origins, referer);
            with_frame_script(&policy(&(state.nodes)(), &ancestors))
        }
        // A closed button loads few bytes, and the policy of a script has no effect.
        ELEMENT => "frame-ancestors 'none'".to_owned(),
        _ => policy(&(state.nodes)(), &[]),
    };
    let mut response = answer(&request, path, &file, &policy).await;
    if path == ELEMENT {
        let everybody = HeaderValue::from_static("cross-origin");
        response.headers_mut().insert(header::CROSS_ORIGIN_RESOURCE_POLICY, everybody);
    } else if path == FRAME {
        response.headers_mut().append(header::VARY, HeaderValue::from_static("referer"));
    }
    response
}

/// Who may be around the frame: the page that asks, if it is allowed, and the first of the list. That page may itself be
/// in a frame, which no header tells. A page that hides its address may be any of the list.
fn ancestors(allowed: &[WebOrigin], referer: Option<&str>) -> Vec<WebOrigin> {
    let Some(referer) = referer else { return allowed.to_vec() };
    let mut bytes = 0;
    let named = allowed.iter().filter(|origin| {
        bytes += origin.as_str().len() + 1;
        let rest = referer.strip_prefix(origin.as_str());
        bytes <= POLICY_ORIGINS_BYTES_MAX || rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    });
    named.cloned().collect()
}

/// The frame's first script stands in its page, and `make page` writes its hash.
fn with_frame_script(policy: &str) -> String {
    let hash = find("embed.hash").map(|file| file.data).unwrap_or_default();
    policy.replacen("script-src", &format!("script-src {}", String::from_utf8_lossy(&hash)), 1)
}

/// The manifest with the team's name in every language; `None`: the team has no name.
fn named_manifest(manifest: &[u8], team_name: &str) -> Option<String> {
    if team_name.is_empty() {
        return None;
    }
    let mut fields: serde_json::Map<String, serde_json::Value> = serde_json::from_slice(manifest).ok()?;
    for name in ["name", "short_name"] {
        fields.insert(name.to_owned(), team_name.into());
        fields.remove(&format!("{name}_localized"));
    }
    serde_json::to_string(&fields).ok()
}

/// With `MADANG_BUNDLE` in the environment debug builds serve the bundle too. The element always runs from it.
fn find(path: &str) -> Option<EmbeddedFile> {
    #[cfg(debug_assertions)]
    if std::env::var_os("MADANG_BUNDLE").is_none()
        && !path.starts_with("embed")
        && !path.starts_with(NAMED_BY_CONTENT)
    {
        return PageSources::get(path);
    }
    Bundle::get(path)
}

/// Other files keep their name, so browsers revalidate them each time: an upgraded node's page shows at once.
fn caching(path: &str) -> &'static str {
    if path.starts_with(NAMED_BY_CONTENT) { "public, max-age=31536000, immutable" } else { "no-cache" }
}

async fn answer(request: &HttpRequest, path: &str, file: &EmbeddedFile, policy: &str) -> HttpResponse {
    // A weak tag, because the bytes sent depend on the encoding.
    let tag = EntityTag::new_weak(hex(&file.metadata.sha256_hash()));
    let fresh = match request.get_header::<IfNoneMatch>() {
        Some(IfNoneMatch::Any) => true,
        Some(IfNoneMatch::Items(tags)) => tags.iter().any(|known| known.weak_eq(&tag)),
        None => false,
    };
    let mut response = if fresh { HttpResponse::NotModified() } else { HttpResponse::Ok() };
    response.insert_header(ETag(tag)).insert_header((header::CONTENT_SECURITY_POLICY, policy));
    response
        .insert_header((header::CACHE_CONTROL, caching(path)))
        .insert_header((header::VARY, "accept-encoding"));
    if fresh {
        return response.finish();
    }
    let kind = file.metadata.mimetype();
    let charset = if kind.starts_with("text/") { "; charset=utf-8" } else { "" };
    response.content_type(format!("{kind}{charset}"));
    match compressed(request.get_header(), path, file).await {
        Some((encoding, body)) => response.insert_header((header::CONTENT_ENCODING, encoding)).body(body),
        None => response.body(bytes_of(file)),
    }
}

/// The file in the encoding that the client prefers, with its name; `None`: it is sent as it is.
async fn compressed(
    accepted: Option<AcceptEncoding>,
    path: &str,
    file: &EmbeddedFile,
) -> Option<(&'static str, Bytes)> {
    if file.metadata.mimetype() == "image/png" {
        return None;
    }
    let brotli = find(&format!("{path}.br"));
    let mut offered = vec![Encoding::identity(), Encoding::gzip()];
    if brotli.is_some() {
        offered.push(Encoding::brotli());
    }
    let chosen = accepted?.negotiate(offered.iter())?;
    if chosen == Encoding::brotli() {
        Some(("br", bytes_of(&brotli?)))
    } else if chosen == Encoding::gzip() {
        Some(("gzip", gzipped(&hex(&file.metadata.sha256_hash()), bytes_of(file)).await?))
    } else {
        None
    }
}

fn bytes_of(file: &EmbeddedFile) -> Bytes {
    match &file.data {
        Cow::Borrowed(embedded) => Bytes::from_static(embedded),
        Cow::Owned(read) => Bytes::copy_from_slice(read),
    }
}

/// The policy of the page. If its own node goes away, it uses the others: it opens WebSockets to them, sends
/// them files, and shows files that they serve. Only `ancestors` may frame it.
fn policy(nodes: &[String], ancestors: &[WebOrigin]) -> String {
    let plain = |c: char| c.is_ascii_alphanumeric() || ".-_:/[]".contains(c);
    let nodes: Vec<&str> = nodes
        .iter()
        .map(String::as_str)
        .filter(|url| url.chars().all(plain))
        .take(POLICY_NODES_MAX)
        .collect();
    let files = nodes.iter().fold(String::new(), |files, url| files + " " + url);
    let sockets = nodes.iter().filter_map(|url| url.strip_prefix("http"));
    let sockets = sockets.fold(String::new(), |sockets, rest| sockets + " ws" + rest);
    let ancestors: Vec<&str> =
        ancestors.iter().map(WebOrigin::as_str).filter(|url| url.chars().all(plain)).collect();
    let ancestors = if ancestors.is_empty() { "'none'".to_owned() } else { ancestors.join(" ") };
    format!(
        "{CSP}; frame-ancestors {ancestors}; img-src 'self' data: blob:{files}; media-src 'self' blob:{files}; \
         connect-src 'self'{files}{sockets}"
    )
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().take(16).map(|byte| format!("{byte:02x}")).collect()
}
