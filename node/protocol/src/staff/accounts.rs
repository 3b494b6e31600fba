//! Requests and responses of accounts, as the staff sees them.

use madang_model::id::{SessionId, UserId};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::StaffRole;
use super::suspension::Suspension;
use crate::accounts::SessionInfo;
use crate::fields::{Check, PageLimit, Search};

/// Asks for a page of accounts.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct FindAccounts {
    /// The first characters of a user id or of a word in a display name; all accounts if absent.
    #[schema(value_type = Option<String>, max_length = 64)]
    #[serde(default, deserialize_with = "crate::json::unless_empty")]
    pub search: Option<Search>,
    /// Accounts on the page, 1 to 200; 50 if absent.
    #[schema(value_type = Option<u32>, minimum = 1, maximum = 200)]
    pub limit: Option<PageLimit<200>>,
    /// `next` of the previous page.
    #[serde(default, deserialize_with = "crate::json::unless_empty")]
    pub next: Option<String>,
}

/// An account, as the staff sees it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Account {
    /// The user.
    #[schema(value_type = String)]
    pub user: UserId,
    /// The name shown to other users.
    pub display_name: String,
    /// When the account was created.
    pub created_ms: u64,
    /// The number of sessions.
    pub devices: u32,
    /// The role in the staff, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub role: Option<StaffRole>,
    /// The current suspension, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub suspended: Option<Suspension>,
    /// Present and true if the user logs in by single sign-on, with another issuer's tokens or by OpenID Connect.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub logs_in_elsewhere: bool,
}

/// A page of accounts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Accounts {
    /// The accounts.
    pub accounts: Vec<Account>,
    /// Where the next page starts, if there is one.
    pub next: Option<String>,
    /// Present and true while a shard has no majority or this node is cut off: the response may be outdated.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub stale: bool,
    /// Present and true while a shard cannot be read at all: its accounts are missing. Then `stale` is true too.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub partial: bool,
}

/// An account with its sessions.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct AccountWithSessions {
    /// What lists show.
    #[serde(flatten)]
    pub account: Account,
    /// The number of rooms that the user is in.
    pub rooms: u32,
    /// The sessions, oldest first.
    pub sessions: Vec<SessionInfo>,
    /// Whether the account has a second factor.
    pub second_factor: bool,
}

/// Ends a session of another user.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct EndSession {
    /// The user.
    #[schema(value_type = String)]
    pub user: UserId,
    /// The session.
    #[schema(value_type = String)]
    pub session: SessionId,
}

/// A generated password.
#[derive(Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct RenewedPassword {
    /// The password. It is shown only in this response.
    pub password: String,
}

impl std::fmt::Debug for RenewedPassword {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("RenewedPassword(hidden)")
    }
}

impl Check for FindAccounts {}
impl Check for EndSession {}
