//! The errors of operations, split by what the client can do.

use madang_actors::runtime::error::ActorError;
use madang_cluster::ClusterError;
use madang_model::StorageError;
use madang_model::id::{RoomId, SessionId, UserId};
use madang_model::row::BotScope;
use madang_protocol::ErrorReason;
use madang_rules::command::Refusal;

use crate::auth::PasswordError;

/// Why an operation failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ServiceError {
    /// A field is invalid.
    #[error("{what}")]
    BadRequest {
        /// The field and the reason.
        what: String,
    },
    /// No valid token, or a wrong user name or password.
    #[error("{0}")]
    Unauthenticated(&'static str),
    /// The token's session has ended, because its user logged in too often elsewhere.
    #[error(
        "this device was logged out, because the account had too many sessions (`limits.sessions_per_user_max`) and this \
         one was unused longest: log in again"
    )]
    SessionDisplaced,
    /// The token's session has ended, and its device is to delete its data.
    #[error("{0}")]
    SessionWiped(&'static str),
    /// The settings let nobody sign up, or only people with an invitation.
    #[error("{0}")]
    SignUpClosed(&'static str),
    /// A state machine or a permission check refused the operation.
    #[error(transparent)]
    Refused(#[from] Refusal),
    /// The same, where the refusal's own words would mislead.
    #[error("{why}")]
    RefusedBecause {
        /// Which kind it is.
        refusal: Refusal,
        /// The cause, and what to do.
        why: &'static str,
    },
    /// Another error, with a cause that clients tell their users.
    #[error("{error}")]
    WithReason {
        /// The error.
        error: Box<Self>,
        /// Its cause.
        reason: ErrorReason,
    },
    /// The code of a second factor is wrong or used.
    #[error("the code is wrong, or was used before: enter the next one that the app shows")]
    WrongCode,
    /// What was typed as a code cannot be one.
    #[error("that is no code: enter the six digits that the app shows, or a whole recovery code")]
    NotACode,
    /// The operation needs a fresh proof that the session is used by its owner.
    #[error(
        "this gives or takes a way into an account, and your login is too long ago (`auth.reauthenticate_after_ms`): call \
         `reauthenticate` with your password, or log in again, or get a new token from your issuer. Then repeat the request"
    )]
    ReauthenticationRequired,
    /// A known device has sent too many wrong passwords in a row.
    #[error("too many wrong passwords came from this device: wait {retry_after_ms} ms")]
    TooManyPasswords {
        /// How long until its next password is looked at.
        retry_after_ms: u64,
    },
    /// The server demands a second factor of the caller, who has none.
    #[error("this server demands a second factor: set one up with `begin_second_factor`, over HTTP")]
    SecondFactorRequired,
    /// The token of a bot may not do this.
    #[error("this token lacks the scope `{}`: the bot's owner can make one that has it", .0.name())]
    LacksScope(BotScope),
    /// The server key may not do this.
    #[error("this key lacks the scope `{}`: the operator can make one that has it", .0.name())]
    KeyLacksScope(BotScope),
    /// The content filter refuses the text, for this reason.
    #[error("{0}")]
    ContentRefused(String),
    /// There is no such user.
    #[error("there is no user {0}")]
    NoUser(UserId),
    /// There is no such room, or the user may not see it.
    #[error("there is no room {0}")]
    NoRoom(RoomId),
    /// The user has no such session.
    #[error("there is no session {0}")]
    NoSession(SessionId),
    /// Something is over its limit.
    #[error("{what} is over the limit of {limit}")]
    TooLarge {
        /// What is too large.
        what: &'static str,
        /// How large it may be.
        limit: u64,
    },
    /// A user is in as many rooms as allowed.
    #[error(
        "the list of rooms of {user} is at its limit of {limit} (`limits.rooms_per_user_max`): that user must leave one, or one must be archived"
    )]
    TooManyRooms {
        /// The user.
        user: UserId,
        /// In how many rooms a user may be.
        limit: u64,
    },
    /// A bot of the product asks for something that needs all its rooms at once, and has too many.
    #[error(
        "this bot is in more than {limit} rooms (`limits.rooms_per_user_max`), too many to listen to or to read at once: \
         take its events by `set_my_webhook`, and ask over HTTP for one room at a time"
    )]
    LongRoomList {
        /// In how many rooms it may be for that.
        limit: usize,
    },
    /// A user has as many open invitations as allowed.
    #[error(
        "the list of invitations of {user} is at its limit of {limit} (`limits.invitations_per_user_max`): that user must answer one"
    )]
    TooManyInvitations {
        /// The user.
        user: UserId,
        /// How many invitations a user may have.
        limit: u64,
    },
    /// The rate limit is reached.
    #[error("too many at a time: wait {retry_after_ms} ms")]
    RateLimited {
        /// After how long to try again.
        retry_after_ms: u64,
    },
    /// The rate limit of mails is reached.
    #[error(
        "too many mails to this address or for this user (`mail.per_address_per_hour`): wait {retry_after_ms} ms"
    )]
    TooManyMails {
        /// After how long to try again.
        retry_after_ms: u64,
    },
    /// A queue is full. Nothing was done.
    #[error("the node is overloaded; nothing was done")]
    Overloaded,
    /// The node cannot serve the request now.
    #[error("not available: {0}")]
    Unavailable(String),
    /// There was no answer in time. The operation may or may not have been executed.
    #[error("no answer in time: it may or may not have happened")]
    Timeout,
    /// A bug, or corrupt data on disk.
    #[error("internal error: {0}")]
    Internal(String),
}

impl ServiceError {
    /// The same error with a cause for clients. Only for errors that no caller matches on.
    #[must_use]
    pub fn with_reason(self, reason: ErrorReason) -> Self {
        Self::WithReason { error: Box::new(self), reason }
    }

    /// The actor that had the request is gone: it is being restarted, or the node stops.
    pub(crate) fn lost() -> Self {
        Self::Timeout
    }

    /// An operation cannot do without a shard that is unavailable.
    pub(crate) fn unreadable(shard: madang_model::id::ShardId) -> Self {
        Self::Unavailable(format!("shard {shard} cannot be read now"))
    }
}

impl From<ClusterError> for ServiceError {
    fn from(error: ClusterError) -> Self {
        match error {
            ClusterError::Overloaded { .. } => Self::Overloaded,
            ClusterError::Timeout { .. } | ClusterError::Lost { .. } | ClusterError::Interrupted { .. } => {
                Self::Timeout
            }
            ClusterError::Storage(error) => error.into(),
            ClusterError::Unavailable { why } => Self::Unavailable(why),
            ClusterError::NotLeader { .. } | ClusterError::Link(_) => Self::Unavailable(error.to_string()),
            ClusterError::Misfit(why) => Self::Internal(why),
        }
    }
}

impl From<ActorError> for ServiceError {
    fn from(error: ActorError) -> Self {
        match error {
            ActorError::RateLimited { retry_after_ms } => Self::RateLimited { retry_after_ms },
            ActorError::Overloaded { .. } => Self::Overloaded,
            ActorError::Restarted => Self::Timeout,
            ActorError::Cluster(error) => error.into(),
        }
    }
}

impl From<PasswordError> for ServiceError {
    fn from(error: PasswordError) -> Self {
        match error {
            PasswordError::Overloaded => Self::Overloaded,
            PasswordError::Broken(why) => Self::Internal(why),
        }
    }
}

impl From<StorageError> for ServiceError {
    fn from(error: StorageError) -> Self {
        match error {
            StorageError::Overloaded { .. } => Self::Overloaded,
            StorageError::Io { .. }
            | StorageError::Panicked
            | StorageError::Full { .. }
            | StorageError::Fenced { .. }
            | StorageError::Closed => {
                Self::Unavailable("the node's disk failed, or the node is stopping".to_owned())
            }
            error => Self::Internal(error.to_string()),
        }
    }
}
