//! Whether a request comes from a web page.

use actix_web::http::header::{self, HeaderMap};

/// Who sends a request, as far as its headers tell.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RequestSource {
    /// A web page: the request has an `Origin`.
    Page,
    /// Anything else.
    Program,
}

impl RequestSource {
    /// The source of a request, or of the handshake of a WebSocket.
    pub fn of(headers: &HeaderMap) -> Self {
        if headers.contains_key(header::ORIGIN) { Self::Page } else { Self::Program }
    }
}
