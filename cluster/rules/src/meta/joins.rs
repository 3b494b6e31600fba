//! The rate limit for joins, which room actors apply. Part of the tunable settings of META.

use serde::{Deserialize, Serialize};

/// How fast users may join one room.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct JoinLimits {
    /// Joins a second, on average; 0: unlimited.
    pub per_s: u32,
    /// Joins at once, after a pause.
    pub burst: u32,
}

impl Default for JoinLimits {
    fn default() -> Self {
        Self { per_s: 200, burst: 50 }
    }
}
