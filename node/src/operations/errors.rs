//! Translates errors of the service to errors of the client protocol. Internal errors are logged here, and
//! nowhere else.

use madang_protocol::accounts::ClientLimits;
use madang_protocol::{ApiError, ErrorKind, ErrorReason, Operation};
use madang_rules::command::Refusal;
use madang_service::service::ServiceError;

use crate::identity::IdentityError;

/// How long a client should wait before it tries an overloaded or unavailable node again, in milliseconds.
const RETRY_AFTER_MS: u64 = 500;

/// The error that the client of `operation` gets.
pub(crate) fn api_error(operation: Operation, error: &ServiceError) -> ApiError {
    let kind = match error {
        ServiceError::WithReason { error, reason } => {
            return api_error(operation, error).with_reason(*reason);
        }
        ServiceError::BadRequest { .. } => ErrorKind::BadRequest,
        ServiceError::Unauthenticated(_) | ServiceError::SessionDisplaced | ServiceError::SessionWiped(_) => {
            ErrorKind::Unauthenticated
        }
        ServiceError::SignUpClosed(_) => ErrorKind::SignUpClosed,
        ServiceError::Refused(refusal) | ServiceError::RefusedBecause { refusal, .. } => refused(refusal),
        ServiceError::LacksScope(_) | ServiceError::KeyLacksScope(_) => ErrorKind::Forbidden,
        ServiceError::WrongCode | ServiceError::NotACode => ErrorKind::WrongCode,
        ServiceError::ReauthenticationRequired => ErrorKind::ReauthenticationRequired,
        ServiceError::SecondFactorRequired => ErrorKind::SecondFactorRequired,
        ServiceError::ContentRefused(_) => ErrorKind::ContentRefused,
        ServiceError::NoUser(_) | ServiceError::NoRoom(_) | ServiceError::NoSession(_) => ErrorKind::NotFound,
        ServiceError::TooLarge { .. }
        | ServiceError::TooManyRooms { .. }
        | ServiceError::LongRoomList { .. }
        | ServiceError::TooManyInvitations { .. } => ErrorKind::TooLarge,
        ServiceError::RateLimited { .. }
        | ServiceError::TooManyMails { .. }
        | ServiceError::TooManyPasswords { .. } => ErrorKind::RateLimited,
        ServiceError::Overloaded => ErrorKind::Overloaded,
        ServiceError::Unavailable(_) => ErrorKind::Unavailable,
        ServiceError::Timeout => ErrorKind::Timeout,
        ServiceError::Internal(_) => ErrorKind::Internal,
    };
    let message = match error {
        ServiceError::Internal(why) => {
            tracing::error!(operation = operation.name(), why, "an operation failed");
            "the node failed to do this; it was logged".to_owned()
        }
        other => other.to_string(),
    };
    let api_error = explained(ApiError::new(kind, message), error);
    match error {
        ServiceError::RateLimited { retry_after_ms }
        | ServiceError::TooManyMails { retry_after_ms }
        | ServiceError::TooManyPasswords { retry_after_ms } => api_error.retry_after_ms(*retry_after_ms),
        ServiceError::Refused(
            Refusal::Muted { retry_after_ms: Some(wait_ms) }
            | Refusal::Banned { retry_after_ms: Some(wait_ms) }
            | Refusal::Suspended { retry_after_ms: Some(wait_ms), .. }
            | Refusal::TooManyCodes { retry_after_ms: wait_ms }
            | Refusal::TurnTaken { retry_after_ms: wait_ms }
            | Refusal::SlowMode { retry_after_ms: wait_ms },
        ) => api_error.retry_after_ms(*wait_ms),
        // Spread, since many clients get it at once.
        ServiceError::Overloaded => {
            api_error.retry_after_ms(rand::random_range(RETRY_AFTER_MS..4 * RETRY_AFTER_MS))
        }
        ServiceError::Unavailable(_) | ServiceError::Timeout => api_error.retry_after_ms(RETRY_AFTER_MS),
        ServiceError::Refused(Refusal::WrongOffset { length }) => {
            ApiError { length: Some(*length), ..api_error }
        }
        _ => api_error,
    }
}

/// Adds the reason and the details, from which a client makes its own sentence.
fn explained(plain: ApiError, error: &ServiceError) -> ApiError {
    match error {
        ServiceError::Refused(refusal) | ServiceError::RefusedBecause { refusal, .. } => {
            let plain = ApiError { reason: reason_of(refusal), ..plain };
            match refusal {
                Refusal::RoomFull { max } | Refusal::TooMany { max, .. } | Refusal::ListFull { max } => {
                    plain.with_limit(*max)
                }
                Refusal::Suspended { reason, .. } if !reason.is_empty() => plain.with_note(reason),
                _ => plain,
            }
        }
        ServiceError::SessionDisplaced => plain.with_reason(ErrorReason::TooManySessions),
        ServiceError::SessionWiped(_) => plain.with_reason(ErrorReason::Wiped),
        ServiceError::TooManyPasswords { .. } => plain.with_reason(ErrorReason::TooManyAttempts),
        ServiceError::TooManyMails { .. } => plain.with_reason(ErrorReason::TooManyMails),
        ServiceError::NoUser(user) => plain.with_reason(ErrorReason::NoUser).with_user(user.as_str()),
        ServiceError::NoRoom(_) => plain.with_reason(ErrorReason::NoRoom),
        ServiceError::TooLarge { limit, .. } => plain.with_limit(*limit),
        ServiceError::TooManyRooms { user, limit } => {
            plain.with_reason(ErrorReason::TooManyRooms).with_user(user.as_str()).with_limit(*limit)
        }
        ServiceError::TooManyInvitations { user, limit } => {
            plain.with_reason(ErrorReason::TooManyInvitations).with_user(user.as_str()).with_limit(*limit)
        }
        _ => plain,
    }
}

/// The reason of a refusal that a person can meet, and that its kind alone does not explain.
fn reason_of(refusal: &Refusal) -> Option<ErrorReason> {
    Some(match refusal {
        Refusal::NoUser => ErrorReason::NoUser,
        Refusal::NoRoom => ErrorReason::NoRoom,
        Refusal::NoMessage => ErrorReason::NoMessage,
        Refusal::NoFile => ErrorReason::NoFile,
        Refusal::NotMember => ErrorReason::NotMember,
        Refusal::InviteOnly => ErrorReason::InviteOnly,
        Refusal::DirectRoom => ErrorReason::DirectRoom,
        Refusal::OwnerLeaves => ErrorReason::OwnerLeaves,
        Refusal::RoomFull { .. } => ErrorReason::RoomFull,
        Refusal::NicknameTaken => ErrorReason::NicknameTaken,
        Refusal::TooMany { .. } | Refusal::ListFull { .. } => ErrorReason::TooMany,
        Refusal::PasswordChanged => ErrorReason::PasswordChanged,
        Refusal::TooManyCodes { .. } => ErrorReason::TooManyAttempts,
        Refusal::HasSecondFactor => ErrorReason::HasSecondFactor,
        Refusal::NoSecondFactor => ErrorReason::NoSecondFactor,
        Refusal::PollEnded => ErrorReason::PollEnded,
        Refusal::NoButton => ErrorReason::NoButton,
        Refusal::StillWriting => ErrorReason::StillWriting,
        Refusal::Private => ErrorReason::Private,
        Refusal::BlockedByYou => ErrorReason::BlockedByYou,
        Refusal::NotAsked => ErrorReason::NotAsked,
        Refusal::Yourself => ErrorReason::Yourself,
        Refusal::NotStaff => ErrorReason::NotStaff,
        Refusal::OfStaff => ErrorReason::OfStaff,
        Refusal::ReportTaken => ErrorReason::ReportTaken,
        Refusal::ReportNotTaken => ErrorReason::ReportNotTaken,
        Refusal::ReportClosed => ErrorReason::ReportClosed,
        _ => return None,
    })
}

/// The error for somebody for whom no issuer vouches.
pub(super) fn of_issuer(error: IdentityError) -> ApiError {
    let message = error.to_string();
    match error {
        IdentityError::Refused(_) => ApiError::new(ErrorKind::Unauthenticated, message),
        IdentityError::Unavailable { retry_after_ms, .. } => {
            ApiError::new(ErrorKind::Unavailable, message).retry_after_ms(retry_after_ms)
        }
    }
}

/// The same for an operation that sends a message. If it is rate limited, the error names the limits.
pub(super) fn of_message(operation: Operation, error: &ServiceError, limits: &ClientLimits) -> ApiError {
    let api_error = api_error(operation, error);
    let ServiceError::RateLimited { retry_after_ms } = error else { return api_error };
    let ClientLimits { sends_per_second, sends_burst, room_sends_per_second, .. } = limits;
    let all = match room_sends_per_second {
        0 => String::new(),
        all => format!(", and all its members together {all} (limits.room_sends_per_second)"),
    };
    let message = format!(
        "too many messages: to one room a user may send {sends_per_second} a second \
         (limits.sends_per_second), {sends_burst} at once after a pause{all}; wait {retry_after_ms} ms"
    );
    ApiError { message, ..api_error }
}

fn refused(refusal: &Refusal) -> ErrorKind {
    match refusal {
        Refusal::NoRoom | Refusal::NoUser => ErrorKind::NotFound,
        Refusal::NotMember | Refusal::Forbidden | Refusal::InviteOnly => ErrorKind::Forbidden,
        Refusal::UserExists => ErrorKind::AlreadyExists,
        Refusal::SwitchedOff => ErrorKind::SwitchedOff,
        Refusal::CidConflict => ErrorKind::CidConflict,
        Refusal::OutOfOrder => ErrorKind::OutOfOrder,
        Refusal::NoMessage | Refusal::NoFile | Refusal::NoWebhook => ErrorKind::NotFound,
        Refusal::MessageGone => ErrorKind::Gone,
        Refusal::TooMany { .. } => ErrorKind::TooLarge,
        Refusal::NoThread | Refusal::OtherContent => ErrorKind::BadRequest,
        Refusal::NoPoll | Refusal::NoAnswer { .. } | Refusal::OneAnswer => ErrorKind::BadRequest,
        Refusal::PollEnded | Refusal::PollFixed | Refusal::SectionsChanged => ErrorKind::Conflict,
        Refusal::NoButton | Refusal::NotLive => ErrorKind::BadRequest,
        Refusal::StillWriting | Refusal::OwnerFixed => ErrorKind::Conflict,
        Refusal::WrongOffset { .. } => ErrorKind::WrongOffset,
        Refusal::LiveEnded => ErrorKind::LiveEnded,
        Refusal::Muted { .. } => ErrorKind::Muted,
        Refusal::Banned { .. } => ErrorKind::Banned,
        Refusal::SlowMode { .. } => ErrorKind::SlowMode,
        Refusal::Archived => ErrorKind::Archived,
        Refusal::LinkExpired
        | Refusal::InvitationUnknown
        | Refusal::InvitationExpired
        | Refusal::InvitationUsedUp => ErrorKind::LinkExpired,
        Refusal::FeatureOff => ErrorKind::FeatureOff,
        Refusal::Frozen => ErrorKind::Frozen,
        Refusal::NotOpen => ErrorKind::Conflict,
        Refusal::NicknameTaken => ErrorKind::AlreadyExists,
        Refusal::DirectRoom
        | Refusal::OwnerLeaves
        | Refusal::RoomFull { .. }
        | Refusal::RoomExists
        | Refusal::PasswordChanged => ErrorKind::Conflict,
        Refusal::CodeRequired => ErrorKind::CodeRequired,
        Refusal::TooManyCodes { .. } => ErrorKind::RateLimited,
        Refusal::HasSecondFactor | Refusal::NoSecondFactor => ErrorKind::Conflict,
        Refusal::TokenOutdated => ErrorKind::Unauthenticated,
        Refusal::Private | Refusal::NotStaff => ErrorKind::Forbidden,
        Refusal::OfStaff => ErrorKind::Conflict,
        Refusal::Suspended { .. } => ErrorKind::Suspended,
        Refusal::NoReport => ErrorKind::NotFound,
        Refusal::ListFull { .. } => ErrorKind::TooLarge,
        Refusal::Yourself => ErrorKind::BadRequest,
        Refusal::NotAsked
        | Refusal::BlockedByYou
        | Refusal::ReportTaken
        | Refusal::ReportNotTaken
        | Refusal::ReportClosed => ErrorKind::Conflict,
        Refusal::StaleEpoch => ErrorKind::StaleEpoch,
        Refusal::CommitNeeded => ErrorKind::CommitNeeded,
        Refusal::SecretRoom => ErrorKind::SecretRoom,
        Refusal::NoDevice => ErrorKind::NoDevice,
        Refusal::NotSecret => ErrorKind::Conflict,
        Refusal::TurnTaken { .. } => ErrorKind::RateLimited,
        Refusal::BadSecret { .. } => ErrorKind::BadRequest,
        Refusal::OtherShard => ErrorKind::Unavailable,
        Refusal::AlreadyFormed | Refusal::WrongGroup | Refusal::OtherIdentity | Refusal::Meta(_) => {
            ErrorKind::Internal
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn temporary_errors_say_when_to_come_back() {
        for error in [ServiceError::Overloaded, ServiceError::Unavailable("x".into()), ServiceError::Timeout]
        {
            let error = api_error(Operation::Send, &error);
            assert!(error.kind.is_temporary() && error.retry_after_ms.is_some(), "{error}");
        }
    }

    #[test]
    fn the_turn_of_another_device_is_waited_for_like_a_rate_limit() {
        let error = api_error(Operation::ClaimKeyPackages, &Refusal::TurnTaken { retry_after_ms: 7 }.into());
        assert_eq!((error.kind, error.retry_after_ms), (ErrorKind::RateLimited, Some(7)));
    }

    #[test]
    fn a_client_gets_what_it_needs_for_a_sentence_of_its_own() {
        let check = |error: ServiceError, expected: &str| {
            let error = serde_json::to_value(api_error(Operation::Send, &error)).unwrap();
            let told = ["name", "reason", "limit", "note", "retry_after_ms"].map(|field| &error[field]);
            assert_eq!(serde_json::to_string(&told).unwrap(), expected);
        };
        check(Refusal::RoomFull { max: 3 }.into(), r#"["conflict","room_full",3,null,null]"#);
        check(
            Refusal::Suspended { reason: "spam".into(), retry_after_ms: Some(7) }.into(),
            r#"["suspended",null,null,"spam",7]"#,
        );
        check(
            ServiceError::TooLarge { what: "a file", limit: 9 }.with_reason(ErrorReason::FileTooLarge),
            r#"["too_large","file_too_large",9,null,null]"#,
        );
    }

    #[test]
    fn the_cause_of_a_bug_stays_in_the_log() {
        let error = api_error(Operation::Send, &ServiceError::Internal("row 7 is corrupt".into()));
        assert_eq!(error.kind, ErrorKind::Internal);
        assert!(!error.message.contains("row 7"), "{error}");
    }

    #[test]
    fn what_nobody_may_see_is_not_told_from_what_is_not_there() {
        let hidden = api_error(Operation::Room, &ServiceError::Refused(Refusal::NoRoom));
        assert_eq!(hidden.kind, ErrorKind::NotFound);
    }
}
