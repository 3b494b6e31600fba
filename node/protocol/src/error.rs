//! The error table of the protocol, shared by all transports, and its two JSON forms.

use std::fmt;

use serde::ser::{SerializeMap, Serializer};
use serde::{Deserialize, Serialize};

use crate::ErrorReason;

macro_rules! errors {
    ($( $(#[doc = $doc:literal])* $kind:ident = $code:literal, $name:literal, $http:literal, $temporary:literal; )*) => {
        /// The kind of an error. It tells the client what it can do about it.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
        pub enum ErrorKind {
            $( $(#[doc = $doc])* $kind, )*
        }

        impl ErrorKind {
            /// All kinds, ordered by code.
            pub const ALL: &'static [Self] = &[$( Self::$kind, )*];

            /// The numeric code.
            pub const fn code(self) -> u16 {
                match self { $( Self::$kind => $code, )* }
            }

            /// The name.
            pub const fn name(self) -> &'static str {
                match self { $( Self::$kind => $name, )* }
            }

            /// The HTTP status.
            pub const fn http_status(self) -> u16 {
                match self { $( Self::$kind => $http, )* }
            }

            /// Whether the same request may succeed later.
            pub const fn is_temporary(self) -> bool {
                match self { $( Self::$kind => $temporary, )* }
            }

            /// What it means, for the API reference.
            pub const fn doc(self) -> &'static str {
                match self { $( Self::$kind => concat!($($doc),*), )* }
            }
        }
    };
}

errors! {
    /// The request is malformed. The message says which field is wrong.
    BadRequest = 1000, "bad_request", 400, false;
    /// The token is missing or invalid, or the user name or password is wrong.
    Unauthenticated = 1001, "unauthenticated", 401, false;
    /// The caller is not allowed to do this.
    Forbidden = 1002, "forbidden", 403, false;
    /// Something that the request refers to does not exist, or the caller may not see it.
    NotFound = 1003, "not_found", 404, false;
    /// The user name is taken.
    AlreadyExists = 1004, "already_exists", 409, false;
    /// This cid was used for another message.
    CidConflict = 1005, "cid_conflict", 409, false;
    /// The send that `after` refers to is not in the log.
    OutOfOrder = 1006, "out_of_order", 409, true;
    /// A limit is exceeded. The message says which.
    TooLarge = 1007, "too_large", 413, false;
    /// Too many requests: wait `retry_after_ms`.
    RateLimited = 1008, "rate_limited", 429, true;
    /// A queue is full; nothing was done.
    Overloaded = 1009, "overloaded", 503, true;
    /// There is no quorum, the node is stopping, or its disk has failed. Nothing is known to be lost.
    Unavailable = 1010, "unavailable", 503, true;
    /// The request timed out. It may or may not have taken effect.
    Timeout = 1011, "timeout", 504, true;
    /// The server has a bug. The error was logged.
    Internal = 1012, "internal", 500, false;
    /// The current state of the room or account does not allow it.
    Conflict = 1013, "conflict", 409, false;
    /// The account is suspended by the staff. `retry_after_ms` says when a temporary suspension ends.
    Suspended = 1014, "suspended", 403, false;
    /// Nobody can sign up here, or only people with an invitation; the message says which.
    SignUpClosed = 1015, "sign_up_closed", 403, false;
    /// The account has a second factor: repeat the request with `code`.
    CodeRequired = 1016, "code_required", 403, false;
    /// The code of the second factor is wrong, or was used before.
    WrongCode = 1017, "wrong_code", 403, false;
    /// The server demands a second factor of this account: set one up with `begin_second_factor`.
    SecondFactorRequired = 1018, "second_factor_required", 403, false;
    /// This gives or takes a way into an account, and the login is too long ago: call `reauthenticate`, and repeat it.
    ReauthenticationRequired = 1019, "reauthentication_required", 403, false;
    /// The message was deleted.
    Gone = 1020, "gone", 410, false;
    /// The member is muted in this room. `retry_after_ms` says when a temporary mute ends.
    Muted = 1030, "muted", 403, false;
    /// The user is banned from this room. `retry_after_ms` says when a temporary ban ends.
    Banned = 1031, "banned", 403, false;
    /// The room is in slow mode: wait `retry_after_ms`.
    SlowMode = 1032, "slow_mode", 429, true;
    /// The room is archived: it can be read but not changed.
    Archived = 1033, "archived", 409, false;
    /// The link is invalid or has expired.
    LinkExpired = 1034, "link_expired", 410, false;
    /// This feature is turned off in the room.
    FeatureOff = 1035, "feature_off", 409, false;
    /// The room is frozen: only its moderators take part.
    Frozen = 1036, "frozen", 403, false;
    /// The content filter refused the text.
    ContentRefused = 1040, "content_refused", 422, false;
    /// The feature is turned off in the room or in the whole cluster, or the room is too large for it.
    SwitchedOff = 1060, "switched_off", 409, false;
    /// The part does not continue the text that the server has. Send again from the error's `length`.
    WrongOffset = 1070, "wrong_offset", 409, false;
    /// The live message has ended.
    LiveEnded = 1071, "live_ended", 409, false;
    /// The secret room has a newer commit. Read its log, then commit or encrypt again.
    StaleEpoch = 1080, "stale_epoch", 409, false;
    /// The group of the secret room must change first. Read `secret_room`, and commit.
    CommitNeeded = 1081, "commit_needed", 409, false;
    /// A secret room does not take this, because it is not encrypted.
    SecretRoom = 1082, "secret_room", 409, false;
    /// The session is no device that the secret room knows. Publish key packages, and allow a moment for them to arrive.
    NoDevice = 1083, "no_device", 409, false;
}

/// An error as a client receives it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ApiError {
    /// The kind of error.
    pub kind: ErrorKind,
    /// Details for people.
    pub message: String,
    /// How long to wait before trying again, if waiting helps.
    pub retry_after_ms: Option<u64>,
    /// With `wrong_offset`: the bytes that the live message has.
    pub length: Option<u64>,
    /// The cause, if the kind has several.
    pub reason: Option<ErrorReason>,
    /// Boxed, since every result has room for its error.
    pub details: Option<Box<ErrorDetails>>,
}

/// The values that a client needs to explain an error in its own words.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ErrorDetails {
    /// The field of the request that is wrong.
    pub field: Option<String>,
    /// The limit that is reached.
    pub limit: Option<u64>,
    /// The user whom it is about.
    pub user: Option<String>,
    /// What the staff, or the operator's content hook, gave as the reason.
    pub note: Option<String>,
}

/// The field that a message begins with, as in ``field `title`: …``. All checks of requests name it that way.
fn named_field(message: &str) -> Option<&str> {
    Some(message.strip_prefix("field `")?.split_once('`')?.0)
}

impl ApiError {
    /// An error without a waiting time.
    pub fn new(kind: ErrorKind, message: impl Into<String>) -> Self {
        let message: String = message.into();
        let details = named_field(&message)
            .map(|field| Box::new(ErrorDetails { field: Some(field.to_owned()), ..ErrorDetails::default() }));
        Self { kind, message, retry_after_ms: None, length: None, reason: None, details }
    }

    /// A malformed command.
    pub fn bad_request(message: impl Into<String>) -> Self {
        Self::new(ErrorKind::BadRequest, message)
    }

    /// The same error with a waiting time.
    #[must_use]
    pub fn retry_after_ms(mut self, wait_ms: u64) -> Self {
        self.retry_after_ms = Some(wait_ms);
        self
    }

    /// The same error with a reason.
    #[must_use]
    pub fn with_reason(mut self, reason: ErrorReason) -> Self {
        self.reason = Some(reason);
        self
    }

    /// The same error with the limit that is reached.
    #[must_use]
    pub fn with_limit(mut self, limit: u64) -> Self {
        self.details.get_or_insert_default().limit = Some(limit);
        self
    }

    /// The same error with the user whom it is about.
    #[must_use]
    pub fn with_user(mut self, user: &str) -> Self {
        self.details.get_or_insert_default().user = Some(user.to_owned());
        self
    }

    /// The same error with the words of whoever refused.
    #[must_use]
    pub fn with_note(mut self, note: &str) -> Self {
        self.details.get_or_insert_default().note = Some(note.to_owned());
        self
    }
}

impl fmt::Display for ApiError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.kind.name(), self.message)
    }
}

impl std::error::Error for ApiError {}

/// The WebSocket form: {code, name, message, temporary, retry_after_ms?, length?, reason?}, and the details.
impl Serialize for ApiError {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        let mut map = to.serialize_map(None)?;
        map.serialize_entry("code", &self.kind.code())?;
        map.serialize_entry("name", self.kind.name())?;
        map.serialize_entry("message", &self.message)?;
        map.serialize_entry("temporary", &self.kind.is_temporary())?;
        if let Some(wait_ms) = self.retry_after_ms {
            map.serialize_entry("retry_after_ms", &wait_ms)?;
        }
        if let Some(length) = self.length {
            map.serialize_entry("length", &length)?;
        }
        if let Some(reason) = self.reason {
            map.serialize_entry("reason", reason.name())?;
        }
        if let Some(ErrorDetails { field, limit, user, note }) = self.details.as_deref() {
            if let Some(limit) = limit {
                map.serialize_entry("limit", limit)?;
            }
            for (name, text) in [("field", field), ("user", user), ("note", note)] {
                if let Some(text) = text {
                    map.serialize_entry(name, text)?;
                }
            }
        }
        map.end()
    }
}

/// The HTTP form, `application/problem+json` (RFC 9457).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, utoipa::ToSchema)]
pub struct Problem {
    /// `urn:madang:error:` and the name.
    pub r#type: String,
    /// The error's name in the error table.
    pub title: &'static str,
    /// The HTTP status.
    pub status: u16,
    /// Details for people.
    pub detail: String,
    /// The error's code in the error table.
    pub code: u16,
    /// Whether the same request may succeed later.
    pub temporary: bool,
    /// How long to wait before trying again, if waiting helps.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub retry_after_ms: Option<u64>,
    /// With `wrong_offset`: the bytes that the live message has. Send again from there.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub length: Option<u64>,
    /// The cause, if the error has several. `CommandError` lists them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<&'static str>,
    /// The field of the request that is wrong.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub field: Option<String>,
    /// The limit that is reached.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub limit: Option<u64>,
    /// The user whom it is about.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
    /// What the staff, or the operator's content hook, gave as the reason.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
}

impl From<ApiError> for Problem {
    fn from(error: ApiError) -> Self {
        let name = error.kind.name();
        let ErrorDetails { field, limit, user, note } = error.details.map(|boxed| *boxed).unwrap_or_default();
        Self {
            r#type: format!("urn:madang:error:{name}"),
            title: name,
            status: error.kind.http_status(),
            detail: error.message,
            code: error.kind.code(),
            temporary: error.kind.is_temporary(),
            retry_after_ms: error.retry_after_ms,
            length: error.length,
            reason: error.reason.map(ErrorReason::name),
            field,
            limit,
            user,
            note,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_over_websocket_has_the_shape_of_the_protocol() {
        let error = ApiError::new(ErrorKind::NotFound, "there is no room 01K");
        assert_eq!(
            serde_json::to_string(&error).unwrap(),
            r#"{"code":1003,"name":"not_found","message":"there is no room 01K","temporary":false}"#
        );
        let error = ApiError::new(ErrorKind::RateLimited, "slower").retry_after_ms(250);
        assert_eq!(
            serde_json::to_string(&error).unwrap(),
            r#"{"code":1008,"name":"rate_limited","message":"slower","temporary":true,"retry_after_ms":250}"#
        );
    }

    #[test]
    fn a_wrong_offset_has_the_length_in_both_forms() {
        let error = ApiError { length: Some(0), ..ApiError::new(ErrorKind::WrongOffset, "a gap") };
        assert_eq!(serde_json::to_value(&error).unwrap()["length"], 0);
        assert_eq!(serde_json::to_value(Problem::from(error)).unwrap()["length"], 0);
    }

    #[test]
    fn reason_and_details_are_the_same_in_both_forms() {
        let error = ApiError::bad_request("field `title`: `x` is wrong")
            .with_reason(ErrorReason::RoomFull)
            .with_limit(3)
            .with_user("jun")
            .with_note("spam");
        let over_websocket = serde_json::to_value(&error).unwrap();
        let over_http = serde_json::to_value(Problem::from(error)).unwrap();
        for form in [over_websocket, over_http] {
            assert_eq!(
                serde_json::json!([form["reason"], form["field"], form["limit"], form["user"], form["note"]]),
                serde_json::json!(["room_full", "title", 3, "jun", "spam"])
            );
        }
    }

    #[test]
    fn an_error_over_http_is_a_problem() {
        let problem = Problem::from(ApiError::new(ErrorKind::CidConflict, "other text"));
        assert_eq!(
            serde_json::to_value(&problem).unwrap(),
            serde_json::json!({
                "type": "urn:madang:error:cid_conflict", "title": "cid_conflict", "status": 409,
                "detail": "other text", "code": 1005, "temporary": false,
            })
        );
    }
}
