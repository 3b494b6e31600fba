//! How much room the disk of a node has. Nodes tell each other, so the order of fields and the numbers never change.

use serde::{Deserialize, Serialize};

/// The disk that holds a node's data folder.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DiskSpace {
    /// What may still be written.
    pub free_bytes: u64,
    /// The size of the disk.
    pub total_bytes: u64,
    /// What that means, by the settings of its node.
    pub state: DiskState,
}

/// What the free space of a disk allows.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum DiskState {
    /// Everything.
    #[default]
    #[serde(rename = "1")]
    Enough,
    /// Everything, but an operator should make room.
    #[serde(rename = "2")]
    Low,
    /// Nothing that makes data grow.
    #[serde(rename = "3")]
    Full,
}
