//! A secret that every node of the cluster knows.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::command::serde_id;

/// A random secret that META keeps for all nodes. Whoever needs a key that all nodes share derives it from one, with a
/// name of its own. It never changes, and is never shown. [`MetaRow::key`](super::MetaRow::key) is in backups: what lets
/// somebody in derives from the [`LiveKey`](super::LiveKey).
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ClusterKey(#[serde(with = "serde_id")] [u8; 32]);

impl ClusterKey {
    /// The key with these random bytes.
    pub fn new(bytes: [u8; 32]) -> Self {
        Self(bytes)
    }

    /// The bytes themselves.
    pub fn reveal(&self) -> &[u8; 32] {
        &self.0
    }
}

impl fmt::Debug for ClusterKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("ClusterKey(set)")
    }
}
