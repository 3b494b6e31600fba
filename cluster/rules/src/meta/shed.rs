//! The thresholds for load shedding, which each node applies to the rooms that it delivers. Part of the
//! tunable settings of META.

use serde::{Deserialize, Serialize};

/// The thresholds of the shedding levels, in deliveries a second: messages a second times listeners, of one
/// room on one node. On a busy node they hold from a tenth on. 0: that level is never used.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ShedLimits {
    /// Typing notifications are dropped.
    pub typing: u32,
    /// Members do not receive each other's presence.
    pub presence: u32,
    /// Members do not receive each other's read positions.
    pub receipts: u32,
    /// Reactions, joins and leaves are not pushed.
    pub reactions: u32,
    /// Pushes are coalesced; on a busy node for a tenth of a second at least.
    pub coalesced: u32,
    /// Only the end of the log is pushed; clients read the events by pages.
    pub heads: u32,
    /// How long the load must exceed a threshold before the level is applied, in milliseconds.
    pub step_up_ms: u64,
    /// A level is lifted while the load is at most this percentage of its threshold.
    pub cool_percent: u16,
    /// How long that must last, in milliseconds.
    pub step_down_ms: u64,
    /// The most pages a second that a node serves of one room to clients that catch up. Clients that read
    /// after a head are spread over enough time to stay below it.
    pub pages_per_s: u32,
}

impl Default for ShedLimits {
    fn default() -> Self {
        Self {
            typing: 20_000,
            presence: 30_000,
            receipts: 50_000,
            reactions: 100_000,
            coalesced: 200_000,
            heads: 10_000_000,
            step_up_ms: 500,
            cool_percent: 70,
            step_down_ms: 5_000,
            pages_per_s: 1_000,
        }
    }
}
