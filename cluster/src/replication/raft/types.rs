//! openraft's type parameters. Addresses are stored in META only. So a node's raft record is empty, and all
//! addresses may change at a restart.

use std::fmt;
use std::ops::Deref;
use std::sync::{Arc, OnceLock};

use bytes::Bytes;
use madang_rules::command::{CommandBatch, Outcome};
use openraft::EmptyNode;
use serde::{Deserialize, Serialize};

use super::runtime::AlignedRuntime;

openraft::declare_raft_types!(
    /// The types of every group.
    pub(crate) TypeConfig:
        D = EntryBatch,
        R = Outcomes,
        NodeId = u64,
        Node = EmptyNode,
        AsyncRuntime = AlignedRuntime,
);

/// The batch of one entry. It is encoded as the batch alone.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(transparent)]
pub(crate) struct EntryBatch {
    batch: CommandBatch,
    /// The bytes of the whole entry, once they are known. All clones of the entry share them.
    #[serde(skip)]
    pub(super) entry_bytes: Arc<OnceLock<Bytes>>,
}

impl From<CommandBatch> for EntryBatch {
    fn from(batch: CommandBatch) -> Self {
        Self { batch, entry_bytes: Arc::default() }
    }
}

impl Deref for EntryBatch {
    type Target = CommandBatch;

    fn deref(&self) -> &CommandBatch {
        &self.batch
    }
}

impl fmt::Display for EntryBatch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.batch, f)
    }
}

/// The outcomes of a batch, one per command, in order.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Outcomes(pub(crate) Vec<Outcome>);

impl fmt::Display for Outcomes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} outcomes", self.0.len())
    }
}

pub(crate) type GroupEntry = openraft::alias::EntryOf<TypeConfig>;
pub(crate) type LogId = openraft::alias::LogIdOf<TypeConfig>;
pub(crate) type Vote = openraft::alias::VoteOf<TypeConfig>;
pub(crate) type StoredMembership = openraft::alias::StoredMembershipOf<TypeConfig>;
pub(crate) type SnapshotMeta = openraft::alias::SnapshotMetaOf<TypeConfig>;
