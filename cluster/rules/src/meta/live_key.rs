//! A secret of the running cluster, which is in no backup.

use serde::{Deserialize, Serialize};

use super::{ClusterKey, MetaRow};

/// The secret behind everything that lets somebody in. A cluster that begins with a backup makes its own.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LiveKey {
    /// Random bytes.
    pub key: ClusterKey,
    /// Until when signatures count that were made without it, milliseconds since the epoch.
    pub older_until_ms: u64,
}

impl MetaRow {
    /// The row as a backup has it.
    #[must_use]
    pub fn without_live_key(self) -> Self {
        Self { live_key: None, ..self }
    }
}
