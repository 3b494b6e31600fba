//! Accounts whose users log in elsewhere: which user an identity is, and the way back. From format 4 on.

use serde::{Deserialize, Serialize};

use super::Row;
use crate::id::{IdentityId, SessionId, UserId};

/// The user name that an identity has, or will have: the account is created after this row.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct IdentityRow {
    /// The user name.
    pub user: UserId,
}

impl Row for IdentityRow {
    const NAME: &'static str = "identity row";
}

/// To whom an account belongs, in the user's shard. It stays when the account is deleted.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountIdentityRow {
    /// The identity.
    pub identity: IdentityId,
    /// The sessions that ended last, oldest first, and when, in milliseconds since the epoch: a token that was issued
    /// before does not open them again.
    pub ended: Vec<(SessionId, u64)>,
}

impl Row for AccountIdentityRow {
    const NAME: &'static str = "account identity row";
}
