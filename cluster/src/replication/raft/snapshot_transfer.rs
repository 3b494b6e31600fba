//! Transfers a group's rows to a node that is too far behind for the log. The rows are sent in parts of
//! limited size and at a limited rate. The receiver writes them under a new generation, and switches to it
//! when all have arrived. Rows to which it does not switch are deleted.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use madang_model::disk_space::DiskState;
use openraft::storage::Snapshot;
use serde::{Deserialize, Serialize};
use tokio::sync::{Mutex, mpsc};
use tokio::time::Instant;

use super::entry::{decode, encode};
use super::group::{RaftGroup, unavailable};
use super::group_state::{GroupState, StoredRow};
use super::snapshot::SnapshotRows;
use super::types::{SnapshotMeta, Vote};
use crate::error::ClusterError;

/// The most bytes of rows in one part; one row always fits.
const PART_BYTES_MAX: usize = 256 * 1024;
/// How many parts are read ahead of sending.
const PARTS_AHEAD_MAX: usize = 2;
/// After so long without a part, the sender has given up. At the slowest pace a part takes seconds.
pub(super) const ABANDONED_AFTER: Duration = Duration::from_mins(5);

/// A message of the sender.
#[derive(Serialize, Deserialize)]
pub(super) enum SnapshotPart {
    /// The next rows of transfer `id`. Part 0 begins the transfer.
    #[serde(rename = "1")]
    Rows { id: u64, number: u64, rows: Vec<(Bytes, Bytes)> },
    /// All `parts` were sent. `meta` is the snapshot's label from before the rows were read, so the rows may
    /// be newer.
    #[serde(rename = "2")]
    End { id: u64, parts: u64, vote: Vote, meta: SnapshotMeta },
}

/// The incoming transfer, if any.
#[derive(Default)]
pub(super) struct Receiving(Mutex<Option<IncomingSnapshot>>);

struct IncomingSnapshot {
    id: u64,
    generation: u32,
    /// The number of the next part.
    next: u64,
    last_part_at: Instant,
}

/// Reads all rows of a group as of one moment, in parts.
pub(super) fn read_parts(state: Arc<GroupState>) -> mpsc::Receiver<io::Result<Vec<(Bytes, Bytes)>>> {
    let (parts, receiver) = madang_system::blocking_channel(PARTS_AHEAD_MAX);
    madang_system::blocking(move || {
        let (mut part, mut bytes) = (Vec::new(), 0);
        let read = state.export(&mut |(key, value): StoredRow| {
            bytes += key.len() + value.len();
            part.push((Bytes::from(key), Bytes::from(value)));
            if bytes < PART_BYTES_MAX {
                return true;
            }
            bytes = 0;
            // If the receiver is dropped, the sender has given up.
            parts.send(Ok(std::mem::take(&mut part)))
        });
        let last = read.map(|()| part).map_err(io::Error::other);
        parts.send(last);
    });
    receiver
}

impl RaftGroup {
    /// Handles a part. Parts must arrive in order; any other part is refused, and the sender starts again.
    pub(super) async fn take(&self, request: &[u8]) -> Result<Bytes, ClusterError> {
        let part = decode("a part of a copy", request).map_err(unavailable)?;
        let mut receiving = self.receiving.0.lock().await;
        match part {
            SnapshotPart::Rows { id, number, rows } => {
                if number == 0 {
                    let generation = self.begin().await?;
                    *receiving =
                        Some(IncomingSnapshot { id, generation, next: 0, last_part_at: Instant::now() });
                }
                // META is small, and without it the node would not hear that it may give shards away.
                if self.state().shard().is_some() && self.state().store().disk().state() == DiskState::Full {
                    return Err(unavailable("this node's disk is too full for a copy"));
                }
                let incoming = receiving.as_mut().filter(|incoming| incoming.id == id);
                let incoming =
                    incoming.filter(|incoming| incoming.next == number).ok_or_else(out_of_order)?;
                let (state, generation) = (Arc::clone(self.state()), incoming.generation);
                off_thread(move || state.stage(generation, rows)).await?;
                incoming.next += 1;
                incoming.last_part_at = Instant::now();
                Ok(Bytes::new())
            }
            SnapshotPart::End { id, parts, vote, meta: _ } => {
                let incoming = receiving.take_if(|incoming| incoming.id == id && incoming.next == parts);
                let generation = incoming.ok_or_else(out_of_order)?.generation;
                let answer = match self.label(generation, &vote) {
                    Ok(meta) => {
                        let snapshot = Snapshot { meta, snapshot: SnapshotRows::Staged(generation) };
                        // After an error the switch may still be under way, so the rows stay.
                        Ok(self.raft.install_full_snapshot(vote, snapshot).await.map_err(unavailable)?)
                    }
                    Err(error) => Err(error),
                };
                // Consensus ignores a copy that brings nothing new, and one of an earlier leader.
                self.drop_staged().await;
                encode(&answer?).map_err(unavailable)
            }
        }
    }

    /// Deletes the rows of a transfer whose sender has given up.
    pub(crate) async fn drop_abandoned_copy(&self, now: Instant) {
        let Ok(mut receiving) = self.receiving.0.try_lock() else { return };
        if receiving.take_if(|incoming| now >= incoming.last_part_at + ABANDONED_AFTER).is_some() {
            self.drop_staged().await;
        }
    }

    async fn drop_staged(&self) {
        let state = Arc::clone(self.state());
        // It logs its errors.
        let _ = madang_system::blocking(move || state.drop_staged()).await;
    }

    /// The exact log position of the received rows. Consensus must get this one: with an earlier position the
    /// replica would lack the log after it, and the next transfer might look outdated.
    fn label(&self, generation: u32, vote: &Vote) -> Result<SnapshotMeta, ClusterError> {
        let unfit = || unavailable("a copy does not fit its sender");
        let (last_log_id, last_membership) = self.state().staged(generation)?.ok_or_else(unfit)?.into_parts();
        // A sender that lost leadership while it read the rows may have sent entries of the next leader.
        let fits = last_log_id.is_some_and(|last| last.leader_id <= vote.leader_id);
        fits.then_some(SnapshotMeta { last_log_id, last_membership }).ok_or_else(unfit)
    }

    async fn begin(&self) -> Result<u32, ClusterError> {
        let state = Arc::clone(self.state());
        off_thread(move || state.begin_stage()).await
    }
}

async fn off_thread<T: Send + 'static>(
    job: impl FnOnce() -> Result<T, madang_model::StorageError> + Send + 'static,
) -> Result<T, ClusterError> {
    Ok(madang_system::blocking(job).await.map_err(unavailable)??)
}

fn out_of_order() -> ClusterError {
    ClusterError::Unavailable { why: "this part of a copy does not follow the last one".to_owned() }
}
