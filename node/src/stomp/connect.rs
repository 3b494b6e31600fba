//! Reads the CONNECT frame, and writes its answer.

use madang_protocol::{ApiError, ErrorKind};

use super::frame::{ClientFrame, ServerFrame, StompVersion};
use super::session_object::SessionOpened;

/// How often the server sends at least something, if the client wants that, and how often it wants to hear something. A
/// hidden tab of a browser may send once a minute.
pub(super) const HEART_BEATS_MS: (u64, u64) = (10_000, 60_000);

/// What a client says when it connects.
pub(super) struct ConnectRequest {
    /// What both sides speak.
    pub(super) version: StompVersion,
    /// How often the client wants to hear something; 0: it does not ask for it.
    pub(super) heart_beat_ms: u64,
    pub(super) identity: ConnectIdentity,
}

/// Who connects.
pub(super) enum ConnectIdentity {
    Token(String),
    Password { user: String, password: String },
}

impl ConnectRequest {
    /// `subprotocol`: what the WebSocket handshake has settled.
    pub(super) fn parse(frame: &ClientFrame, subprotocol: Option<&str>) -> Result<Self, ApiError> {
        let version =
            StompVersion::negotiated(frame.header("accept-version"), subprotocol).ok_or_else(|| {
                let what = "this server speaks STOMP 1.0, 1.1 and 1.2: name one of them in `accept-version`";
                ApiError::bad_request(what)
            })?;
        let heart_beat_ms = heart_beat_ms(frame.header("heart-beat")).ok_or_else(|| {
            ApiError::bad_request("`heart-beat` is two numbers of milliseconds, such as 10000,10000")
        })?;
        Ok(Self { version, heart_beat_ms, identity: ConnectIdentity::parse(frame)? })
    }
}

impl ConnectIdentity {
    fn parse(frame: &ClientFrame) -> Result<Self, ApiError> {
        let word = |name| frame.header(name).map(str::trim).filter(|word| !word.is_empty());
        let bearer = word("authorization").map(without_scheme);
        // Spaces are a part of a password.
        match (bearer, word("login"), frame.header("passcode").filter(|passcode| !passcode.is_empty())) {
            (Some(token), ..) | (None, None, Some(token)) => Ok(Self::Token(token.trim().to_owned())),
            (None, Some(user), Some(password)) => {
                Ok(Self::Password { user: user.to_owned(), password: password.to_owned() })
            }
            _ => {
                let what = "CONNECT needs `login` and `passcode`, or a token: `authorization:Bearer …`";
                Err(ApiError::new(ErrorKind::Unauthenticated, what))
            }
        }
    }
}

/// The token in the header `authorization`. Its scheme is optional, and in any case as in HTTP (RFC 9110, 11.1).
fn without_scheme(header: &str) -> &str {
    match header.split_once(char::is_whitespace) {
        Some((scheme, token)) if scheme.eq_ignore_ascii_case("bearer") => token,
        _ => header,
    }
}

pub(super) fn connected_frame(
    version: StompVersion,
    SessionOpened { user, session, .. }: &SessionOpened,
) -> String {
    let (sends, wants) = HEART_BEATS_MS;
    ServerFrame::new(version, "CONNECTED")
        .header("version", version.name())
        .header("heart-beat", &format!("{sends},{wants}"))
        .header("server", concat!("madang/", env!("CARGO_PKG_VERSION")))
        .header("session", session)
        .header("user-name", user)
        .end()
}

fn heart_beat_ms(header: Option<&str>) -> Option<u64> {
    let (sends, wants) = header.unwrap_or("0,0").split_once(',')?;
    sends.trim().parse::<u64>().ok()?;
    wants.trim().parse().ok()
}
