//! Feeds the index with one shard: first what it missed, from the logs, then what the feed brings.

use std::ops::Range;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use madang_cluster::{ClusterError, Job, ShardReader};
use madang_model::id::{RoomId, ShardId};
use madang_model::row::EventBody;
use madang_rules::event::{RoomEvent, ShardEvent};
use madang_rules::slots::SlotMap;
use madang_search::{IndexCatchUp, IndexChange, IndexPosition, SearchError};

use super::SearchShared;
use super::documents::{IndexStep, current, step};
use super::in_step::FollowState;
use super::inheritance::{inherit, position};
use super::share::{SpareIndex, is_indexed_by};
use crate::shard_follower::{GatheredFeed, MissedPages, ShardFollower};
use crate::splits;
use crate::work_times::{PendingWork, WorkTimes};

/// How long after a failure, or while the shard is not on this node, until the next try.
const AGAIN_AFTER: Duration = Duration::from_secs(2);
/// The same for a shard that has just been split off, whose searches rely on its feed coming soon.
const NEW_AGAIN_AFTER: Duration = Duration::from_millis(50);
/// Events are gathered for so long, so that a busy shard costs few calls …
const GATHERED_FOR: Duration = Duration::from_millis(100);
/// … or until there are so many.
const GATHERED_MAX: usize = 1_000;
/// On a full disk the index takes so much text, such as the last messages before. An index that is far behind would take
/// the space that the log needs.
const ON_FULL_DISK_BYTES_MAX: usize = 1 << 20;

/// Why a shard cannot be followed for now.
#[derive(Debug, thiserror::Error)]
enum FollowError {
    #[error(transparent)]
    Cluster(#[from] ClusterError),
    #[error(transparent)]
    Index(#[from] SearchError),
}

/// The node's map when positions were last handed on to new shards, and the map by which the index is fed since.
#[derive(Debug, Default)]
pub(super) struct FedShards(Option<(SlotMap, SlotMap)>);

/// How far the index is with a shard.
#[derive(Debug, Clone, Copy, Default)]
struct IndexedPlace {
    pos: u64,
    catch_up: Option<IndexCatchUp>,
}

#[derive(Default)]
struct EventsToIndex {
    events: Vec<Arc<RoomEvent>>,
    /// The newest position in the feed, which may be that of an event in no room; 0: none.
    newest_pos: u64,
}

impl GatheredFeed for EventsToIndex {
    fn add(&mut self, event: &ShardEvent) {
        match event {
            ShardEvent::Room(event) => {
                self.events.push(Arc::clone(event));
                self.newest_pos = event.row.pos;
            }
            ShardEvent::UserRoom { pos, .. } => self.newest_pos = *pos,
            ShardEvent::Sections { row, .. } => self.newest_pos = row.pos,
            _ => {}
        }
    }

    fn gathers_for(&self, _shards: u16) -> Option<Duration> {
        (self.events.len() < GATHERED_MAX).then_some(GATHERED_FOR)
    }
}

/// Takes back what the follower has said of itself, also after a panic.
struct UndoneOnDrop<F: FnMut()>(F);

impl<F: FnMut()> Drop for UndoneOnDrop<F> {
    fn drop(&mut self) {
        (self.0)();
    }
}

/// Since when the index has lacked events of a shard. It lasts through failures and gaps, until the index has caught up.
struct IndexLag<'t> {
    times: &'t WorkTimes,
    work: Option<PendingWork<'t>>,
}

impl IndexLag<'_> {
    fn begin(&mut self, now_ms: u64) {
        if self.work.is_none() {
            self.work = Some(self.times.add(now_ms));
        }
    }

    fn end(&mut self) {
        self.work = None;
    }
}

/// Runs until the node stops: then it follows no shard any more, and nobody else uses the search.
pub(super) async fn run(search: Weak<SearchShared>, shard: ShardId) {
    let mut spare = SpareIndex::default();
    let Some(Ok(mut changes)) = search.upgrade().map(|shared| shared.cluster.changes(shard)) else { return };
    let Some(times) = search.upgrade().map(|shared| Arc::clone(&shared.work)) else { return };
    let mut lag = IndexLag { times: &times, work: None };
    loop {
        let Some(shared) = search.upgrade() else { return };
        let has_work = shared.follow_or_forget(shard, &mut spare, &mut lag).await.unwrap_or_else(|error| {
            tracing::debug!(%shard, %error, "the search index follows a shard later");
            true
        });
        let pause = if shared.is_in_step(shard) { NEW_AGAIN_AFTER } else { AGAIN_AFTER };
        drop(shared);
        changes.next_look(pause, has_work).await;
    }
}

impl SearchShared {
    /// Returns false if the shard is left to other nodes.
    async fn follow_or_forget(
        &self,
        shard: ShardId,
        spare: &mut SpareIndex,
        lag: &mut IndexLag<'_>,
    ) -> Result<bool, FollowError> {
        let mut clearing = {
            let mut fed = self.feeding.lock().await;
            self.inherit(&mut fed).await?;
            self.clearing.subscribe()
        };
        // A replica that is not open or does not vote yet may soon be needed.
        let holders = splits::holders(&self.cluster.meta().borrow(), shard);
        let is_placed = self.cluster.holds(shard) || holders.contains(&self.cluster.node_id());
        if is_placed && !self.cluster.votes(shard) {
            lag.end();
            return Ok(true);
        }
        if self.indexes(shard, spare) {
            tokio::select! {
                followed = self.follow(shard, spare, lag) => followed?,
                _ = clearing.changed() => self.in_step.lock().set(shard, FollowState::Behind),
            }
            return Ok(true);
        }
        drop(clearing);
        lag.end();
        self.forget(shard).await.map(|()| false)
    }

    /// Gives new shards the positions of their parents, before these move on. Returns the map by which the index is fed.
    async fn inherit(&self, fed: &mut FedShards) -> Result<SlotMap, FollowError> {
        let known = self.cluster.slots();
        if let Some((_, slots)) = fed.0.filter(|(before, _)| *before == known) {
            return Ok(slots);
        }
        let stored =
            self.index.shards().into_iter().filter_map(|shard| Some((shard, self.index.position(shard)?)));
        let (slots, inherited) = inherit(known, &stored.collect());
        for (shard, position) in inherited {
            self.on_index(move |index| index.apply(shard, position, Vec::new(), Instant::now())).await?;
        }
        fed.0 = Some((known, slots));
        Ok(slots)
    }

    /// Whether this node's index has the shard, or is to have it.
    fn indexes(&self, shard: ShardId, spare: &mut SpareIndex) -> bool {
        if !self.cluster.votes(shard) {
            return false;
        }
        let holders = splits::holders(&self.cluster.meta().borrow(), shard);
        let is_needed = is_indexed_by(self.cluster.node_id(), &holders);
        let known = self.index.position(shard.0).map(|position| position.place);
        spare.goes_on(is_needed, known, Instant::now())
    }

    /// Other nodes answer for the shard now.
    async fn forget(&self, shard: ShardId) -> Result<(), FollowError> {
        self.in_step.lock().set(shard, FollowState::Behind);
        if self.index.position(shard.0).is_some() {
            let mut fed = self.feeding.lock().await;
            let slots = self.inherit(&mut fed).await?;
            let has_room = move |room| slots.of_room(&RoomId(room)) == shard;
            self.on_index(move |index| index.forget_shard(shard.0, has_room, Instant::now())).await?;
        }
        Ok(())
    }

    /// Follows the shard as long as this node indexes it.
    async fn follow(
        &self,
        shard: ShardId,
        spare: &mut SpareIndex,
        lag: &mut IndexLag<'_>,
    ) -> Result<(), FollowError> {
        lag.begin(self.cluster.now_ms());
        let mut follower = ShardFollower::subscribe(&self.cluster, shard)?;
        self.read_missed(shard).await?;
        let pos = self.place(shard).pos;
        self.in_step.lock().set(shard, FollowState::InStep { pos, confirmed_at: None });
        let _in_step = UndoneOnDrop(|| self.in_step.lock().set(shard, FollowState::Behind));
        while self.indexes(shard, spare) {
            let next = follower.next_events(AGAIN_AFTER, spare.will_end() || lag.work.is_some()).await;
            let Some(EventsToIndex { events, newest_pos }) = next else { break };
            if let Some(last) = events.last() {
                lag.begin(self.cluster.now_ms());
                self.take(shard, &events, last.row.pos).await?;
            }
            self.in_step.lock().advance(shard, newest_pos);
            // After so many, more may wait in the feed.
            if events.len() < GATHERED_MAX {
                lag.end();
            }
        }
        Ok(())
    }

    /// Takes new events of the shard.
    async fn take(&self, shard: ShardId, events: &[Arc<RoomEvent>], pos: u64) -> Result<(), FollowError> {
        let reader = self.cluster.reader_now(shard)?;
        let changes = changes(&reader, events.iter().map(Arc::as_ref)).await?;
        let place = IndexedPlace { pos, catch_up: None };
        if !events.iter().any(|event| removes_range(event)) {
            return self.apply(shard, place, changes).await;
        }
        let known = self.place(shard);
        self.apply(shard, known, changes).await?;
        self.remove_ranges(shard, events, known).await?;
        self.apply(shard, place, Vec::new()).await
    }

    /// Removes many messages of deleted rooms, and those that have expired.
    async fn remove_ranges(
        &self,
        shard: ShardId,
        events: &[Arc<RoomEvent>],
        known: IndexedPlace,
    ) -> Result<(), FollowError> {
        for event in events {
            if let IndexStep::RemoveRange(seqs) = step(event) {
                self.remove_range(shard, (event.room, seqs), known).await?;
            }
        }
        Ok(())
    }

    /// Removes messages of a room, some at a time: it may have had millions.
    async fn remove_range(
        &self,
        shard: ShardId,
        (room, seqs): (RoomId, Range<u64>),
        known: IndexedPlace,
    ) -> Result<(), FollowError> {
        for from in seqs.clone().step_by(GATHERED_MAX) {
            let some = from..seqs.end.min(from + GATHERED_MAX as u64);
            let removed = some.map(|seq| IndexChange::Removed { room: room.0, seq });
            self.apply(shard, known, removed.collect()).await?;
        }
        Ok(())
    }

    /// Leaves out the rooms that a split has taken away: their shard reads these changes from its logs.
    async fn apply(
        &self,
        shard: ShardId,
        place: IndexedPlace,
        mut changes: Vec<IndexChange>,
    ) -> Result<(), FollowError> {
        self.wait_for_space(&changes).await;
        let mut fed = self.feeding.lock().await;
        let slots = self.inherit(&mut fed).await?;
        changes.retain(|change| slots.of_room(&RoomId(change.room())) == shard);
        let count = changes.len() as u64;
        let position = IndexPosition { catch_up: place.catch_up, ..position(slots, place.pos) };
        self.on_index(move |index| index.apply(shard.0, position, changes, Instant::now())).await?;
        self.counters.indexed.fetch_add(count, Ordering::Relaxed);
        Ok(())
    }

    async fn wait_for_space(&self, changes: &[IndexChange]) {
        if !self.is_disk_full() {
            return self.bytes_on_full_disk.store(0, Ordering::Relaxed);
        }
        let text_bytes = |change: &IndexChange| match change {
            IndexChange::Added(message) | IndexChange::Edited(message) => message.text.len(),
            IndexChange::Removed { .. } => 0,
        };
        let bytes = changes.iter().map(text_bytes).sum();
        let offered = self.bytes_on_full_disk.fetch_add(bytes, Ordering::Relaxed) + bytes;
        while bytes > 0 && offered > ON_FULL_DISK_BYTES_MAX && self.is_disk_full() {
            tokio::time::sleep(AGAIN_AFTER).await;
        }
    }

    /// Reads from the logs what came behind the index's position.
    async fn read_missed(&self, shard: ShardId) -> Result<(), FollowError> {
        self.counters.behind.fetch_add(1, Ordering::Relaxed);
        let _behind = UndoneOnDrop(|| _ = self.counters.behind.fetch_sub(1, Ordering::Relaxed));
        let reader = self.cluster.reader_now(shard)?;
        if let Some(begun) = self.place(shard).catch_up {
            self.read_up_to(shard, &reader, begun.goal).await?;
        }
        let newest = reader.log_ends(Vec::new()).await?.pos;
        if newest > self.place(shard).pos {
            self.read_up_to(shard, &reader, newest).await?;
        }
        Ok(())
    }

    /// The position moves only once all rooms are read. Until then the index keeps the last page beside it.
    async fn read_up_to(&self, shard: ShardId, reader: &ShardReader, goal: u64) -> Result<(), FollowError> {
        let (run, mut place) = (self.cluster.jobs().start(Job::IndexBuild), self.place(shard));
        let known = place.pos;
        let first_builds = u64::from(known == 0);
        self.counters.first_builds.fetch_add(first_builds, Ordering::Relaxed);
        let _built =
            UndoneOnDrop(|| _ = self.counters.first_builds.fetch_sub(first_builds, Ordering::Relaxed));
        // Newer events come with the feed or the next round, and would be in the index twice.
        let wanted = known + 1..=goal;
        let (mut missed, mut events) = (MissedPages::after(reader, known), 0);
        if let Some(begun) = place.catch_up {
            missed.resume(RoomId(begun.room), begun.seq);
            events = begun.events;
        }
        while let Some(page) = missed.next_page().await? {
            let Some(first) = page.events.first() else { continue };
            let new: Vec<_> =
                page.events.iter().filter(|event| wanted.contains(&event.row.pos)).cloned().collect();
            self.remove_ranges(shard, &new, place).await?;
            if new.iter().any(|event| event.row.body == EventBody::RoomDeleted) {
                missed.skip_room();
                continue;
            }
            // What has expired since then, and perhaps also the notice of it, is not in the log any more.
            if !page.more && first.row.pos > known && known > 0 {
                self.remove_range(shard, (first.room, 1..first.seq), place).await?;
            }
            let changes = changes(&reader.uncached(), new.iter().map(Arc::as_ref)).await?;
            events += new.len() as u64;
            place.catch_up = Some(IndexCatchUp { goal, room: first.room.0, seq: first.seq, events });
            self.apply(shard, place, changes).await?;
            run.progress(events, goal.saturating_sub(known));
            let bytes: usize = page.events.iter().map(|event| event.approx_bytes()).sum();
            run.pace(bytes as u64, self.budgets.build_bytes_per_second).await;
        }
        self.apply(shard, IndexedPlace { pos: goal, catch_up: None }, Vec::new()).await
    }

    fn place(&self, shard: ShardId) -> IndexedPlace {
        let position = self.index.position(shard.0);
        position.map(|at| IndexedPlace { pos: at.place, catch_up: at.catch_up }).unwrap_or_default()
    }
}

fn removes_range(event: &RoomEvent) -> bool {
    // The step of a message would copy its text.
    !matches!(event.row.body, EventBody::Message { .. }) && matches!(step(event), IndexStep::RemoveRange(_))
}

/// What these events mean for the index.
async fn changes(
    reader: &ShardReader,
    events: impl Iterator<Item = &RoomEvent>,
) -> Result<Vec<IndexChange>, ClusterError> {
    let mut changes = Vec::new();
    for event in events {
        match step(event) {
            IndexStep::Take(change) => changes.push(change),
            IndexStep::Reread(seq) => {
                changes.extend(reader.event(&event.room, seq).await?.map(|event| current(&event)));
            }
            IndexStep::RemoveRange(_) | IndexStep::Nothing => {}
        }
    }
    Ok(changes)
}
