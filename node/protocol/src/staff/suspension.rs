//! Requests and responses of suspensions.

use madang_model::id::UserId;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::fields::{Check, DurationMs, PageLimit, Reason};

/// Suspends a user in the whole cluster.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Suspend {
    /// The user.
    #[schema(value_type = String)]
    pub user: UserId,
    /// How long the suspension lasts. If absent, until `restore`.
    #[schema(value_type = Option<u64>, minimum = 1)]
    pub for_ms: Option<DurationMs>,
    /// The reason, shown to the user.
    #[schema(value_type = Option<String>, max_length = 200)]
    pub reason: Option<Reason>,
}

/// Asks for a page of suspended users.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SuspensionsPage {
    /// Users on the page, 1 to 200; 100 if absent.
    #[schema(value_type = Option<u32>, minimum = 1, maximum = 200)]
    pub limit: Option<PageLimit<200>>,
    /// `next` of the previous page.
    #[serde(default, deserialize_with = "crate::json::unless_empty")]
    pub next: Option<String>,
}

/// A suspended user.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Suspension {
    /// The user.
    #[schema(value_type = String)]
    pub user: UserId,
    /// The member of the staff who suspended them.
    #[schema(value_type = String)]
    pub by: UserId,
    /// When the suspension began.
    pub at_ms: u64,
    /// When it ends; 2^53−1: never.
    pub until_ms: u64,
    /// The reason; may be empty.
    pub reason: String,
}

/// A page of suspended users, ordered by user id.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Suspensions {
    /// The users.
    pub suspensions: Vec<Suspension>,
    /// Where the next page starts, if there is one.
    pub next: Option<String>,
}

impl Check for Suspend {}
impl Check for SuspensionsPage {}
