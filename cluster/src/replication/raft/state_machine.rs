//! Implements openraft's state machine. It applies committed batches with the pure state machines, and writes
//! their rows, the applied position and the membership in one atomic batch. Then it sends the answers, and
//! last it publishes the events.
//!
//! Invariant: rows and applied position are always written together, so a replay after a crash starts exactly
//! where the state ends.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures_util::{Stream, TryStreamExt};
use madang_model::StorageError;
use madang_rules::command::{CommandBatch, Op};
use madang_rules::command_scope::{COUNTERS_KEY, ShardCounters};
use madang_rules::event::ShardEvent;
use madang_rules::fault_switch::FaultSwitch;
use madang_rules::rows::{Base, RowSet};
use madang_rules::split::SplitOp;
use madang_rules::{meta, shard};
use madang_storage::passes_with_space;
use openraft::entry::RaftPayload;
use openraft::storage::{ApplyResponder, EntryResponder, RaftStateMachine};
use openraft::vote::RaftLeaderId;
use openraft::{EntryPayload, OptionalSend};

use super::applied::{AppliedPosition, AppliedWatch};
use super::feed_source::FeedSource;
use super::group_state::{Applied, AppliedSplit, GroupState};
use super::snapshot::{ExportBuilder, SnapshotRows};
use super::types::{LogId, Outcomes, SnapshotMeta, StoredMembership, TypeConfig};
use crate::replication::known_shards::KnownShards;

/// Rows are written when they reach this many bytes, also in the middle of a long replay.
const WRITE_BYTES_MAX: usize = 1 << 20;
/// After so many commands a backlog leaves the thread to other tasks. Heartbeats run on the same threads, of which a node with
/// one core has one, and peers cut the links of a node that is silent.
pub(super) const COMMANDS_PER_TURN: usize = 512;
/// How long rows wait for which the disk had no space.
const WRITE_AGAIN_AFTER: Duration = Duration::from_millis(100);

/// One group's state machine.
pub(crate) struct GroupMachine {
    state: Arc<GroupState>,
    feed_source: FeedSource,
    shown: AppliedWatch,
    applied: Option<LogId>,
    membership: StoredMembership,
    counters: ShardCounters,
    shards: KnownShards,
    fault: FaultSwitch,
}

/// Answers and events that wait for the next write.
#[derive(Default)]
struct PendingWrite {
    answers: Vec<(ApplyResponder<TypeConfig>, Outcomes)>,
    events: Vec<ShardEvent>,
    splits: Vec<AppliedSplit>,
}

impl GroupMachine {
    pub(crate) fn open(
        state: Arc<GroupState>,
        feed_source: FeedSource,
        shown: AppliedWatch,
        shards: KnownShards,
        fault_switch: FaultSwitch,
    ) -> Result<Self, StorageError> {
        Self::load(state, feed_source, shown, shards, fault_switch).inspect(|machine| machine.shown.finish())
    }

    fn load(
        state: Arc<GroupState>,
        mut voice: FeedSource,
        shown: AppliedWatch,
        shards: KnownShards,
        fault_switch: FaultSwitch,
    ) -> Result<Self, StorageError> {
        let (applied, membership) = state.applied()?.map_or_else(Default::default, Applied::into_parts);
        voice.on_members(&membership, &mut Vec::new());
        voice.history.begin_at(applied.as_ref().map_or(0, |log_id| log_id.index + 1));
        let counters = state.load(COUNTERS_KEY)?.unwrap_or_default();
        tell_splits(&shards, &counters);
        state.sums.lock().restart(applied.as_ref().map_or(0, |log_id| log_id.index + 1));
        let machine = Self {
            state,
            feed_source: voice,
            shown,
            applied,
            membership,
            counters,
            shards,
            fault: fault_switch,
        };
        machine.show();
        Ok(machine)
    }

    /// Whether the node knows of every split that the rows have behind them.
    fn knows_its_splits(&self) -> bool {
        let known = self.shards.now();
        self.counters.held.is_none_or(|held| known.with_shards(held.shards).shards() <= known.shards())
    }

    /// Publishes the applied position.
    fn show(&self) {
        if let Some(log_id) = &self.applied {
            self.shown.publish(AppliedPosition {
                entries: log_id.index + 1,
                term: log_id.committed_leader_id().term,
            });
        }
    }

    fn run(
        &mut self,
        rows: &mut RowSet<'_>,
        waiting: &mut PendingWrite,
        batch: &CommandBatch,
    ) -> Result<Outcomes, StorageError> {
        let mut outcomes = Vec::with_capacity(batch.commands.len());
        for command in batch.commands.iter() {
            let held = self.counters.held;
            outcomes.push(match self.state.shard() {
                None => meta::apply(rows, command)?,
                Some(_) => shard::apply(rows, &mut self.counters, &mut waiting.events, command)?,
            });
            if let Op::Split(op) = &command.op
                && self.counters.held != held
            {
                tell_splits(&self.shards, &self.counters);
                waiting.splits.push((*op, self.first_rows(op, rows)?));
            }
        }
        Ok(Outcomes(outcomes))
    }

    /// The rows of its own with which a new shard begins. It has the members of this one, and its log begins behind these
    /// rows, before any term: so a replica that lacks them gets a snapshot.
    fn first_rows(&self, op: &SplitOp, rows: &RowSet<'_>) -> Result<Vec<(Bytes, Bytes)>, StorageError> {
        let log_id = Some(LogId::new(openraft::alias::LeaderIdOf::<TypeConfig>::new(0, 0), 1));
        let membership = StoredMembership::new(log_id, self.membership.membership().clone());
        let applied = GroupState::applied_row(&Applied::new(log_id, membership))?;
        let first = op.first_rows(rows, &self.counters)?.into_iter();
        let first =
            first.map(|((table, key), value)| ([&[table], key.as_slice()].concat().into(), value.into()));
        Ok(first.chain([applied]).collect())
    }

    /// Has the store write the rows that wait in memory, if they are enough. Waits while the disk has no space.
    async fn make_room(&self) -> Result<(), StorageError> {
        while self.state.store().has_enough_waiting() {
            let store = self.state.store().clone();
            match madang_system::blocking(move || store.write_waiting()).await {
                Ok(Err(error)) if passes_with_space(&error) => tokio::time::sleep(WRITE_AGAIN_AFTER).await,
                Ok(written) => return written,
                Err(_) => return Err(StorageError::Closed),
            }
        }
        Ok(())
    }

    /// Writes the rows, sends the answers, then publishes the events. The order matters: nothing may be
    /// reported before it is in the state.
    async fn write(&self, rows: RowSet<'_>, waiting: &mut PendingWrite) -> Result<(), StorageError> {
        debug_assert!(
            self.knows_its_splits(),
            "invariant: a node learns of a split before it sees data from after it"
        );
        self.make_room().await?;
        let applied = Applied::new(self.applied, self.membership.clone());
        self.state.write(
            rows.into_writes(),
            &applied,
            &self.counters,
            &std::mem::take(&mut waiting.splits),
        )?;
        self.show();
        for (responder, outcomes) in waiting.answers.drain(..) {
            responder.send(outcomes);
        }
        let events = std::mem::take(&mut waiting.events);
        if let Some(shard) = self.state.shard() {
            self.feed_source.publish(shard, events);
        }
        self.shown.finish();
        Ok(())
    }
}

/// Tells the node of the splits that rows with these counters have behind them, before anybody can see the rows.
fn tell_splits(shards: &KnownShards, counters: &ShardCounters) {
    shards.raise(counters.held.map_or(0, |held| held.shards));
}

impl RaftStateMachine<TypeConfig> for GroupMachine {
    type SnapshotData = SnapshotRows;
    type SnapshotBuilder = ExportBuilder;

    async fn applied_state(&mut self) -> Result<(Option<LogId>, StoredMembership), io::Error> {
        Ok((self.applied, self.membership.clone()))
    }

    async fn apply<Strm>(&mut self, mut entries: Strm) -> Result<(), io::Error>
    where
        Strm: Stream<Item = Result<EntryResponder<TypeConfig>, io::Error>> + Unpin + OptionalSend,
    {
        let known = Arc::clone(&self.state);
        let base: &dyn Base = known.as_ref();
        let mut rows = RowSet::new(base).with(self.fault);
        let (mut waiting, mut commands) = (PendingWrite::default(), 0);
        while let Some((entry, responder)) = entries.try_next().await? {
            let log_id = entry.log_id;
            // An installed snapshot may be newer than its label; entries that it already contains are
            // skipped.
            if self.applied.as_ref().is_some_and(|applied| applied.index >= log_id.index) {
                continue;
            }
            if commands >= COMMANDS_PER_TURN || rows.bytes() >= WRITE_BYTES_MAX {
                let full = std::mem::replace(&mut rows, RowSet::new(base).with(self.fault));
                self.write(full, &mut waiting).await.map_err(io::Error::other)?;
                commands = 0;
                tokio::task::yield_now().await;
            }
            if let Some(membership) = entry.payload.get_membership() {
                self.membership = StoredMembership::new(Some(log_id), membership);
                self.feed_source.on_members(&self.membership, &mut waiting.events);
            }
            debug_assert!(
                self.applied.is_none_or(|applied| applied.index + 1 == log_id.index),
                "invariant: entries are applied in order, without a gap"
            );
            self.applied = Some(log_id);
            let earlier = waiting.events.len();
            let outcomes = match &entry.payload {
                EntryPayload::Normal(batch) => {
                    self.run(&mut rows, &mut waiting, batch).map_err(io::Error::other)?
                }
                EntryPayload::Blank | EntryPayload::Membership(_) => Outcomes::default(),
            };
            commands += outcomes.0.len();
            self.state.sums.lock().add(log_id.index + 1, rows.take_digest());
            let events = waiting.events.get(earlier..).unwrap_or_default();
            self.feed_source.history.record(log_id.index + 1, events);
            self.feed_source.drop_streamed(log_id.index, &mut waiting.events, earlier);
            if let Some(responder) = responder {
                waiting.answers.push((responder, outcomes));
            }
        }
        self.write(rows, &mut waiting).await.map_err(io::Error::other)
    }

    async fn get_snapshot_builder(&mut self) -> Self::SnapshotBuilder {
        ExportBuilder::new(Arc::clone(&self.state))
    }

    async fn install_snapshot(
        &mut self,
        label: &SnapshotMeta,
        export: SnapshotRows,
    ) -> Result<(), io::Error> {
        let SnapshotRows::Staged(generation) = export else {
            return Err(io::Error::other("rows of this node are not installed on it"));
        };
        let counters = self.state.load_staged(generation, COUNTERS_KEY).map_err(io::Error::other)?;
        tell_splits(&self.shards, &counters.unwrap_or_default());
        let state = Arc::clone(&self.state);
        let switched = madang_system::blocking(move || state.switch(generation)).await;
        switched.map_err(io::Error::other)?.map_err(io::Error::other)?;
        let (voice, shown) = (self.feed_source.clone(), self.shown.clone());
        *self = Self::load(Arc::clone(&self.state), voice, shown, self.shards.clone(), self.fault)
            .map_err(io::Error::other)?;
        let is_removed = self.state.copy().is_none();
        debug_assert!(
            is_removed || label.last_log_id.is_none() || label.last_log_id == self.applied,
            "invariant: an installed snapshot has the rows of exactly its position"
        );
        tracing::info!(shard = ?self.state.shard().map(|shard| shard.0), "a snapshot of another node is installed");
        // Listeners missed all events between the old and the new rows.
        if let Some(shard) = self.state.shard() {
            self.feed_source.publish(shard, vec![ShardEvent::Skipped]);
        }
        self.shown.finish();
        Ok(())
    }

    async fn get_current_snapshot(
        &mut self,
    ) -> Result<Option<openraft::alias::SnapshotOf<TypeConfig, SnapshotRows>>, io::Error> {
        ExportBuilder::new(Arc::clone(&self.state)).durable()
    }
}
