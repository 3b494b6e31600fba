//! Consensus with openraft, which is used in this folder only. A [`group::RaftGroup`] is one raft group: it
//! accepts batches of commands, returns their outcomes and writes rows to the state store.
//!
//! Reading order: `types.rs`, `runtime.rs` (timers of its tasks), `entry.rs` (encoding of entries),
//! `row_layout.rs` and `split_rows.rs` (where rows are, also after a split),
//! `group_state.rs` (a group's rows) with `activity_cache.rs`, `change_journal.rs` and `room_journal.rs`,
//! `log.rs` (openraft's log on our log store),
//! `state_machine.rs` (applies entries), `applied.rs` (the applied position), `feed_source.rs` (publishes
//! events), `snapshot.rs`, `row_ranges.rs`, `staged_rows.rs` and `snapshot_transfer.rs` (receiving all rows),
//! `snapshot_export.rs`, `snapshot_line.rs`, `snapshot_sender.rs` and `running_transfers.rs` (sending
//! them), `wire.rs`, `network.rs` and `append_stream.rs` (requests to other nodes), `election_hold.rs` (on slow disks),
//! `group.rs` (the group as a whole), `group_status.rs` (leader,
//! members, progress), `lease.rs` (reads without asking the followers), `early_election.rs` (after a closed link),
//! `quiescence.rs` (while nothing happens), `membership_change.rs`, `full_disk.rs`, `restored.rs` (begins with rows from a backup),
//! `stopped.rs` (reads a replica of a node that does not run).

mod activity_cache;
#[cfg(test)]
mod activity_cache_tests;
mod append_stream;
mod applied;
mod change_journal;
mod early_election;
#[cfg(test)]
mod early_election_tests;
mod election_hold;
mod entry;
mod entry_cache;
mod feed_source;
#[cfg(test)]
mod frozen_tests;
mod full_disk;
mod group;
mod group_state;
mod group_status;
#[cfg(test)]
mod leadership_transfer_tests;
mod lease;
#[cfg(test)]
mod lease_tests;
mod log;
mod membership_change;
#[cfg(test)]
mod membership_change_tests;
mod network;
#[cfg(test)]
mod network_tests;
mod quiescence;
#[cfg(test)]
mod quiescence_tests;
mod restored;
mod room_journal;
mod row_layout;
mod row_ranges;
mod running_transfers;
mod runtime;
mod snapshot;
mod snapshot_export;
mod snapshot_line;
mod snapshot_sender;
#[cfg(test)]
mod snapshot_sender_tests;
mod snapshot_transfer;
#[cfg(test)]
mod snapshot_transfer_tests;
mod split_rows;
#[cfg(test)]
mod split_rows_tests;
mod staged_rows;
mod state_machine;
#[cfg(test)]
mod state_machine_tests;
mod stopped;
#[cfg(test)]
mod stopped_tests;
#[cfg(test)]
mod test_network;
mod types;
mod wire;

pub(super) use append_stream::{EXTRA_AFTER, EXTRA_MAX};
pub(crate) use applied::AppliedWatch;
pub(crate) use change_journal::ChangeJournal;
pub(crate) use group::{GroupParts, RaftGroup};
pub(crate) use group_state::GroupState;
pub(crate) use group_status::GroupProgress;
pub(crate) use membership_change::MembershipChange;
pub(crate) use network::{PeerTransport, RaftAnswer as TransportAnswer, RaftCall, TransportError};
pub(crate) use restored::RestoredGroup;
pub(crate) use room_journal::RoomJournal;
pub(crate) use row_layout::{KeyPrefix, RowLayout, SharedRows, choose_within};
pub(crate) use snapshot_line::SnapshotLine;
pub(crate) use split_rows::ShardSeed;
pub(crate) use stopped::StoppedReplica;
