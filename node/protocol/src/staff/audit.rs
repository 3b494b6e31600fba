//! The request for the audit log.

use madang_model::id::UserId;
use serde::Deserialize;
use utoipa::ToSchema;

use crate::fields::{Check, PageLimit};

/// Asks for a page of the audit log. With a filter a page can be short or empty, and still have a `next`.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct AuditPage {
    /// Only the actions of people, or only those of server keys.
    pub by: Option<AuditActor>,
    /// Only the entries that have this user as `by` or as `user`. A key's entry for a new room does not name the
    /// members, and one for a deleted message does not name the author.
    #[schema(value_type = Option<String>)]
    pub user: Option<UserId>,
    /// Entries on the page, 1 to 200; 50 if absent.
    #[schema(value_type = Option<u32>, minimum = 1, maximum = 200)]
    pub limit: Option<PageLimit<200>>,
    /// `next` of the previous page.
    #[serde(default, deserialize_with = "crate::json::unless_empty")]
    pub next: Option<String>,
}

/// Who has acted: operators, the staff and the moderators of rooms (`staff`), or server keys (`keys`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum AuditActor {
    /// Operators, the staff and the moderators of rooms.
    Staff,
    /// Server keys.
    Keys,
}

impl Check for AuditPage {}
