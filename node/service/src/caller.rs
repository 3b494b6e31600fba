//! Who calls an operation.

use madang_model::id::{SessionId, UserId};
use madang_model::row::{BotScope, BotScopes};

use crate::error::ServiceError;

/// The authenticated user and device that make a request.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Caller {
    /// The user.
    pub user: UserId,
    /// The session whose token was used.
    pub session: SessionId,
    /// What the token may do, if it is a bot's or a server key. The node checks what an operation always needs, the
    /// service what depends on the request.
    pub scopes: Option<BotScopes>,
    /// When the token expires, milliseconds since the epoch. `None`: it is valid as long as the session exists.
    pub token_until_ms: Option<u64>,
}

impl Caller {
    /// Whether the token is a server key.
    pub fn is_server(&self) -> bool {
        self.user.is_server()
    }

    /// Refuses a server key, or a bot's token, that lacks the scope. People need none.
    pub fn check_scope(&self, needed: BotScope) -> Result<(), ServiceError> {
        match self.scopes {
            Some(scopes) if !scopes.has(needed) && self.is_server() => {
                Err(ServiceError::KeyLacksScope(needed))
            }
            Some(scopes) if !scopes.has(needed) => Err(ServiceError::LacksScope(needed)),
            _ => Ok(()),
        }
    }
}
