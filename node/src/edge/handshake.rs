//! Checks an upgrade request before the 101 response (RFC 6455, section 4.2). The app's middleware does not run
//! for upgrades, so path, method and `Origin` are checked here too.

use actix_http::header::{self, HeaderMap, HeaderName};
use actix_http::{Method, RequestHead, Version, ws};
use bytes::Bytes;

use super::config::EdgeConfig;
use super::handler::WebSocketProtocol;
use super::normal_path::normal_path;
use super::refusal::ConnectionRefusal;
use crate::client::WebOrigin;

/// The paths of WebSockets, what is spoken there, and the subprotocols that say so, the best one first.
const PATHS: [(&str, WebSocketProtocol, &[&str]); 2] = [
    ("/v1/ws", WebSocketProtocol::Madang, &["madang.v1+json"]),
    ("/v1/stomp", WebSocketProtocol::Stomp { subprotocol: None }, &["v12.stomp", "v11.stomp", "v10.stomp"]),
];

/// The paths of WebSockets.
pub(super) fn paths() -> impl Iterator<Item = &'static str> {
    PATHS.iter().map(|(path, ..)| *path)
}

/// The length of a 16-byte key in base64.
const KEY_BYTES: usize = 24;

/// An upgrade request that passed all checks.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Accepted {
    accept: [u8; 28],
    subprotocol: Option<&'static str>,
    /// What the connection speaks.
    pub(super) protocol: WebSocketProtocol,
}

impl Accepted {
    /// Checks the whole request.
    pub(super) fn check(head: &RequestHead, config: &EdgeConfig) -> Result<Self, ConnectionRefusal> {
        let path = normal_path(head.uri.path());
        let Some((_, protocol, subprotocols)) = PATHS.iter().find(|(known, ..)| path == *known) else {
            return Err(ConnectionRefusal::NotFound);
        };
        if head.method != Method::GET {
            return Err(ConnectionRefusal::Method);
        }
        let headers = head.headers();
        if head.version < Version::HTTP_11 || !has_token(headers, header::UPGRADE, "websocket") {
            return Err(ConnectionRefusal::NotUpgraded);
        }
        if !has_token(headers, header::CONNECTION, "upgrade") {
            return Err(ConnectionRefusal::NotUpgraded);
        }
        if headers.get(header::SEC_WEBSOCKET_VERSION).map(|value| value.as_bytes()) != Some(b"13") {
            return Err(ConnectionRefusal::Version);
        }
        check_origin(headers, config)?;
        let subprotocol = choose_subprotocol(headers, subprotocols)?;
        let key = headers.get(header::SEC_WEBSOCKET_KEY).map(|value| value.as_bytes());
        let key = key
            .filter(|key| is_key(key))
            .ok_or(ConnectionRefusal::BadRequest("sec-websocket-key is not a key"))?;
        let protocol = match protocol {
            WebSocketProtocol::Madang => WebSocketProtocol::Madang,
            WebSocketProtocol::Stomp { .. } => WebSocketProtocol::Stomp { subprotocol },
        };
        Ok(Self { accept: ws::hash_key(key), subprotocol, protocol })
    }

    /// The 101 response.
    pub(super) fn to_http(&self) -> Bytes {
        let mut head = b"HTTP/1.1 101 Switching Protocols\r\nupgrade: websocket\r\nconnection: Upgrade\r\n\
            sec-websocket-accept: "
            .to_vec();
        head.extend_from_slice(&self.accept);
        if let Some(subprotocol) = self.subprotocol {
            head.extend_from_slice(b"\r\nsec-websocket-protocol: ");
            head.extend_from_slice(subprotocol.as_bytes());
        }
        head.extend_from_slice(b"\r\n\r\n");
        head.into()
    }
}

fn tokens(headers: &HeaderMap, name: HeaderName) -> impl Iterator<Item = &str> {
    headers
        .get_all(name)
        .filter_map(|value| value.to_str().ok())
        .flat_map(|value| value.split(','))
        .map(str::trim)
}

fn has_token(headers: &HeaderMap, name: HeaderName, token: &str) -> bool {
    tokens(headers, name).any(|other| other.eq_ignore_ascii_case(token))
}

fn is_key(key: &[u8]) -> bool {
    let base64 = |byte: &u8| byte.is_ascii_alphanumeric() || matches!(byte, b'+' | b'/');
    key.len() == KEY_BYTES && key.strip_suffix(b"==").is_some_and(|digits| digits.iter().all(base64))
}

fn choose_subprotocol(
    headers: &HeaderMap,
    known: &[&'static str],
) -> Result<Option<&'static str>, ConnectionRefusal> {
    if !headers.contains_key(header::SEC_WEBSOCKET_PROTOCOL) {
        return Ok(None);
    }
    // Subprotocol names are case-sensitive (RFC 6455, section 4.1, item 10).
    let is_offered =
        |name: &&'static str| tokens(headers, header::SEC_WEBSOCKET_PROTOCOL).any(|offered| offered == *name);
    let chosen = known.iter().copied().find(is_offered);
    let none = "none of the offered subprotocols is spoken here: madang.v1+json at /v1/ws, v12.stomp, v11.stomp and \
                v10.stomp at /v1/stomp";
    chosen.map(Some).ok_or(ConnectionRefusal::BadRequest(none))
}

/// Checks the `Origin` header. Browsers always send the page's origin. Other clients can leave it out or forge
/// it, so this only protects users of browsers from pages of other sites.
fn check_origin(headers: &HeaderMap, config: &EdgeConfig) -> Result<(), ConnectionRefusal> {
    let Some(origin) = headers.get(header::ORIGIN) else { return Ok(()) };
    let page = origin.to_str().ok().and_then(WebOrigin::of_page).ok_or(ConnectionRefusal::Origin)?;
    let host = headers.get(header::HOST).and_then(|host| host.to_str().ok());
    let is_own = host.and_then(|host| page.with_authority(host)).is_some_and(|own| own == page);
    if is_own || config.allows(&page) { Ok(()) } else { Err(ConnectionRefusal::Origin) }
}

#[cfg(test)]
mod tests {
    use actix_http::header::HeaderValue;
    use actix_http::test::TestRequest;

    use super::*;
    use crate::edge::Origins;

    const GOOD: &[(&str, &str)] = &[
        ("host", "chat.example:8080"),
        ("connection", "keep-alive, Upgrade"),
        ("upgrade", "WebSocket"),
        ("sec-websocket-version", "13"),
        ("sec-websocket-key", "dGhlIHNhbXBsZSBub25jZQ=="),
    ];

    /// The address list of a cluster with one other node.
    #[derive(Debug)]
    struct Peer;

    impl Origins for Peer {
        fn has(&self, origin: &WebOrigin) -> bool {
            *origin == "http://peer.example:7300"
        }
    }

    fn check(uri: &str, changes: &[(&'static str, &str)]) -> Result<Accepted, ConnectionRefusal> {
        let mut request = TestRequest::with_uri(uri).finish();
        let headers = &mut request.head_mut().headers;
        headers.clear();
        for (name, value) in GOOD.iter().chain(changes) {
            let name = HeaderName::from_bytes(name.as_bytes()).unwrap();
            headers.remove(&name);
            if !value.is_empty() {
                headers.append(name, HeaderValue::from_str(value).unwrap());
            }
        }
        let config = EdgeConfig {
            allowed_origins: vec!["https://App.example:443".parse().unwrap()],
            peer_origins: Some(std::sync::Arc::new(Peer)),
            ..EdgeConfig::default()
        };
        Accepted::check(request.head(), &config)
    }

    #[test]
    fn the_key_is_answered_as_in_the_rfc() {
        let answer = check("/v1/ws?x=1", &[]).unwrap().to_http();
        let answer = std::str::from_utf8(&answer).unwrap();
        assert!(answer.contains("sec-websocket-accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n"), "{answer}");
        assert!(!answer.contains("sec-websocket-protocol"));
        assert!(answer.ends_with("\r\n\r\n"));
    }

    #[test]
    fn slashes_that_say_nothing_change_nothing() {
        for path in ["/v1/ws/", "//v1/ws", "/v1//ws?x=1"] {
            assert!(check(path, &[]).is_ok(), "{path}");
        }
    }

    #[test]
    fn what_is_not_a_handshake_is_refused() {
        for (uri, change, refusal) in [
            ("/", ("host", "x"), ConnectionRefusal::NotFound),
            ("/v1/ws/x", ("host", "x"), ConnectionRefusal::NotFound),
            ("/v1/ws", ("sec-websocket-version", "8"), ConnectionRefusal::Version),
            ("/v1/ws", ("sec-websocket-version", ""), ConnectionRefusal::Version),
            ("/v1/ws", ("connection", "close"), ConnectionRefusal::NotUpgraded),
            ("/v1/ws", ("upgrade", "h2c"), ConnectionRefusal::NotUpgraded),
        ] {
            assert_eq!(check(uri, &[change]), Err(refusal), "{uri} {change:?}");
        }
        for change in [
            ("sec-websocket-key", ""),
            ("sec-websocket-key", "short"),
            ("sec-websocket-key", "dGhlIHNhbXBsZSBub25jZ?=="),
        ] {
            assert!(
                matches!(check("/v1/ws", &[change]), Err(ConnectionRefusal::BadRequest(_))),
                "{change:?}"
            );
        }
    }

    #[test]
    fn our_subprotocol_is_chosen_if_any_is_offered() {
        let chosen = |offer| check("/v1/ws", &[("sec-websocket-protocol", offer)]);
        let answer = chosen("other, madang.v1+json").unwrap().to_http();
        let answer = std::str::from_utf8(&answer).unwrap();
        assert!(answer.contains("\r\nsec-websocket-protocol: madang.v1+json\r\n"), "{answer}");
        assert!(matches!(chosen("other"), Err(ConnectionRefusal::BadRequest(_))));
        assert!(matches!(chosen("MADANG.V1+JSON"), Err(ConnectionRefusal::BadRequest(_))));
    }

    #[test]
    fn the_newest_stomp_that_is_offered_is_chosen() {
        let chosen = |offer| {
            let accepted = check("/v1/stomp", &[("sec-websocket-protocol", offer)])?;
            assert_eq!(accepted.protocol, WebSocketProtocol::Stomp { subprotocol: accepted.subprotocol });
            Ok::<_, ConnectionRefusal>(accepted.subprotocol)
        };
        assert_eq!(chosen("v10.stomp, v11.stomp"), Ok(Some("v11.stomp")));
        assert_eq!(chosen("v12.stomp"), Ok(Some("v12.stomp")));
        assert_eq!(chosen(""), Ok(None));
        assert!(matches!(chosen("madang.v1+json"), Err(ConnectionRefusal::BadRequest(_))));
    }

    #[test]
    fn only_our_own_the_listed_and_the_other_nodes_origins_are_let_in() {
        for origin in [
            "http://chat.example:8080",
            "https://CHAT.example:8080",
            "https://app.example",
            "https://app.example:443",
            "http://peer.example:7300",
        ] {
            assert!(check("/v1/ws", &[("origin", origin)]).is_ok(), "{origin}");
        }
        assert!(check("/v1/ws", &[("host", "chat.example"), ("origin", "https://chat.example:443")]).is_ok());
        for origin in [
            "http://chat.example",
            "http://chat.example:8081",
            "https://evil.example",
            "https://app.example.evil.example",
            "file://chat.example:8080",
            "null",
        ] {
            assert_eq!(check("/v1/ws", &[("origin", origin)]), Err(ConnectionRefusal::Origin), "{origin}");
        }
    }
}
