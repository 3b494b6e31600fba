//! The thresholds for hot rooms, which room actors apply. Part of the tunable settings of META.

use serde::{Deserialize, Serialize};

/// When a room becomes hot, and when it has cooled down.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct HeatLimits {
    /// Messages a second that make a room hot; 0: never.
    pub sends_per_s: u32,
    /// Pages of history read a second that make a room hot; 0: never.
    pub fetches_per_s: u32,
    /// Joins a second that make a room hot; 0: never.
    pub joins_per_s: u32,
    /// How long one of these rates must last, in milliseconds.
    pub hot_after_ms: u64,
    /// A hot room cools down while every rate is at most this percentage of its threshold.
    pub cool_percent: u16,
    /// How long that must last, in milliseconds.
    pub cool_after_ms: u64,
}

impl Default for HeatLimits {
    fn default() -> Self {
        Self {
            sends_per_s: 50,
            fetches_per_s: 200,
            joins_per_s: 20,
            hot_after_ms: 3_000,
            cool_percent: 50,
            cool_after_ms: 10_000,
        }
    }
}
