//! Who calls an operation.

use std::sync::Arc;

use madang_model::id::{Cid, SessionId, UserId};
use madang_model::row::{BotScope, BotScopes};
use madang_rules::command::{AccountOp, RoomOp};
use serde::{Deserialize, Serialize};

use crate::error::ServiceError;

/// The authenticated user and device that make a request. It is sent between nodes with a forwarded operation.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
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
    /// Set if a server key runs an ordinary operation as `user`. Then `session` and `scopes` are those of the key.
    pub key: Option<Arc<ActingKey>>,
    /// When another issuer made the token, milliseconds since the epoch.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token_issued_ms: Option<u64>,
}

/// A server key that acts as a user, or as the owner of a room.
#[derive(Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ActingKey {
    /// The key's name.
    pub name: String,
    /// Whether that user is a bot.
    pub is_for_bot: bool,
    /// Whether it stands as the owner of the request's room, whoever has made that. The node that runs the request decides.
    #[serde(skip)]
    pub is_owning: bool,
}

impl Caller {
    /// Whether the token is the code of a watch link. Then `session` has the bytes of the link's id.
    pub fn is_guest(&self) -> bool {
        self.user.is_guest()
    }

    /// Whether the token is a server key that acts in its own name.
    pub fn is_server(&self) -> bool {
        self.user.is_server()
    }

    /// Whether the token is a server key, in whichever name it acts.
    pub fn is_key(&self) -> bool {
        self.key.is_some() || self.is_server()
    }

    /// Whether the user is a bot, by its own token or by a server key.
    pub(crate) fn is_bot(&self) -> bool {
        match &self.key {
            Some(key) => key.is_for_bot,
            None => self.scopes.is_some() && !self.is_server(),
        }
    }

    /// The command by which this caller runs an operation on a room.
    pub(crate) fn command(&self, op: RoomOp) -> RoomOp {
        match &self.key {
            Some(key) if key.is_owning => RoomOp::ByOwningKey { key: key.name.clone(), op: Box::new(op) },
            Some(key) => RoomOp::ByKey { key: key.name.clone(), op: Box::new(op) },
            None => op,
        }
    }

    /// The command by which this caller changes a way into the own account.
    pub(crate) fn own_change(&self, op: AccountOp) -> AccountOp {
        AccountOp::Guarded { session: Some(self.session), op: Box::new(op) }
    }

    /// The form in which a room stores a `cid` of this caller.
    pub(crate) fn stored_cid(&self, cid: &Cid) -> Cid {
        if self.key.is_some() && !self.is_server() { cid.of_key() } else { cid.clone() }
    }

    /// Refuses a server key, or a bot's token, that lacks the scope. People need none. A key that runs an ordinary operation
    /// needs its own counterpart of a bot's scope.
    pub fn check_scope(&self, needed: BotScope) -> Result<(), ServiceError> {
        let needed = if self.key.is_some() { needed.for_keys() } else { needed };
        match self.scopes {
            Some(scopes) if !scopes.has(needed) && self.is_key() => Err(ServiceError::KeyLacksScope(needed)),
            Some(scopes) if !scopes.has(needed) => Err(ServiceError::LacksScope(needed)),
            _ => Ok(()),
        }
    }
}
