//! Normalises methods and paths, so that different spellings of the same request find the same route.

use std::borrow::Cow;

use actix_web::dev::{ServiceRequest, Url};
use actix_web::http::Method;
use actix_web::http::uri::{PathAndQuery, Uri};

/// Prefixes below which a path means the same with and without a slash at its end. Pages keep the slash: their
/// links are relative to it.
const WITHOUT_FOLDERS: [&str; 3] = ["/v1/", "/livez/", "/readyz/"];
/// A path that has no other spelling, since proxies close it by this one.
pub(crate) const METRICS: &str = "/metrics";
/// A page below `/v1/` that keeps its slash.
const DOCS: &str = "/v1/docs/";

/// Turns HEAD into GET and removes redundant slashes. The HTTP layer of actix remembers that the method was
/// HEAD and leaves out the body.
pub(crate) fn normalise(request: &mut ServiceRequest) {
    if request.method() == Method::HEAD {
        request.head_mut().method = Method::GET;
    }
    let Cow::Owned(path) = normal_path(request.path()) else { return };
    let mut parts = request.uri().clone().into_parts();
    let query = request.uri().query().map_or_else(String::new, |query| format!("?{query}"));
    let Ok(path) = PathAndQuery::try_from(path + &query) else { return };
    parts.path_and_query = Some(path);
    if let Ok(uri) = Uri::from_parts(parts) {
        *request.match_info_mut().get_mut() = Url::new(uri.clone());
        request.head_mut().uri = uri;
    }
}

/// Removes double slashes, and the slash at the end where it makes no difference. Borrows a path that needs no
/// change.
pub(crate) fn normal_path(path: &str) -> Cow<'_, str> {
    if !path.ends_with('/') && !path.contains("//") {
        return Cow::Borrowed(path);
    }
    let mut merged = String::with_capacity(path.len());
    for c in path.chars() {
        if c != '/' || !merged.ends_with('/') {
            merged.push(c);
        }
    }
    let has_no_folders = WITHOUT_FOLDERS.iter().any(|start| merged.starts_with(start));
    if has_no_folders && !merged.starts_with(DOCS) && merged.ends_with('/') {
        merged.pop();
    }
    if merged == path || merged == METRICS { Cow::Borrowed(path) } else { Cow::Owned(merged) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn slashes_that_say_nothing_are_taken_away() {
        for (path, expected) in [
            ("/v1/rooms/", "/v1/rooms"),
            ("//v1//rooms///", "/v1/rooms"),
            ("/livez/", "/livez"),
            ("//", "/"),
            ("//v1/docs//", "/v1/docs/"),
            ("//cluster", "/cluster"),
        ] {
            assert_eq!(normal_path(path), expected, "{path}");
        }
        for path in
            ["/", "/v1/rooms", "/v1/docs/", "/v1/docs", "/cluster/", "", "*", "/metrics/", "//metrics"]
        {
            assert!(matches!(normal_path(path), Cow::Borrowed(_)), "{path}");
        }
    }
}
