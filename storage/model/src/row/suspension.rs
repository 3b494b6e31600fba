//! Suspended users: the decision in the staff shard, and the copy in the user's own shard.

use serde::{Deserialize, Serialize};

use super::{Row, Until, is_zero};
use crate::id::UserId;

/// A suspension, kept in the staff shard. The row is deleted when the user is restored.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SuspensionRow {
    /// Who decided it.
    pub by: UserId,
    /// When, milliseconds since the epoch.
    pub at_ms: u64,
    /// When it ends.
    pub until: Until,
    /// The reason, shown to the user; may be empty.
    pub reason: String,
}

impl Row for SuspensionRow {}

/// The copy in the user's shard, where logins are checked. The row stays after the suspension ends, so that
/// outdated updates are recognized.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SuspendedRow {
    /// When it ends; [`Until::OVER`]: not suspended.
    pub until: Until,
    /// The reason, shown to the user; may be empty.
    pub reason: String,
    /// Grows with every action of the staff; updates with an older version are dropped.
    pub version: u64,
    /// When it began, milliseconds since the epoch; 0: for good, not suspended, or unknown.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub at_ms: u64,
}

impl Row for SuspendedRow {}
