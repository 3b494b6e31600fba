//! The index of a node: what is committed, and what waits for a commit.

use std::collections::BTreeSet;
use std::fs::{self, File, TryLockError};
use std::path::Path;
use std::sync::Arc;
use std::time::Instant;

use parking_lot::{Mutex, RwLock};

use crate::check::{IndexCheck, IndexCheckStep};
use crate::commit::CommittedIndex;
use crate::damage::{guarded, is_damage};
use crate::error::SearchError;
use crate::mentions::MentionedUsers;
use crate::message::{IndexChange, IndexPosition};
use crate::options::IndexOptions;
use crate::pending::{PendingChanges, PreparedChange};
use crate::purge::IndexPurgeStep;
use crate::query::{NewestHits, SearchHost, SearchPage, SearchQuery, SearchRequest};
use crate::scan;
use crate::segment::SegmentView;

/// The full-text index of the messages of a node.
///
/// All calls block: on the disk, or for the milliseconds of a search. One thread feeds, any number search.
pub struct SearchIndex {
    options: IndexOptions,
    committed: Mutex<CommittedIndex>,
    view: RwLock<IndexView>,
    check: Mutex<IndexCheck>,
    damage: Mutex<Option<SearchError>>,
    /// Locks the folder as long as it is open.
    _lock: File,
}

/// What a search sees.
#[derive(Default)]
struct IndexView {
    segments: Arc<Vec<SegmentView>>,
    pending: PendingChanges,
}

impl SearchIndex {
    /// Opens the index in a folder of its own. It reads only what describes the segments: see [`Self::check`].
    ///
    /// An index that is lost, cannot be opened or is of another version starts empty: it has no positions, and the caller
    /// feeds every shard from its beginning.
    ///
    /// # Errors
    /// [`SearchError::InUse`], or [`SearchError::Disk`] if the folder cannot be read or written.
    pub fn open(folder: &Path, options: IndexOptions, now: Instant) -> Result<Self, SearchError> {
        fs::create_dir_all(folder)?;
        let lock = File::create(folder.join("lock"))?;
        lock.try_lock().map_err(|error| match error {
            TryLockError::WouldBlock => SearchError::InUse { path: folder.to_owned() },
            TryLockError::Error(error) => error.into(),
        })?;
        let (committed, positions, segments) = CommittedIndex::open(folder, &options, now)?;
        let view = IndexView { segments: Arc::new(segments), pending: PendingChanges::new(positions) };
        let (check, damage) = (Mutex::new(IndexCheck::open(&committed.folder)), Mutex::default());
        Ok(Self {
            options,
            check,
            damage,
            committed: Mutex::new(committed),
            view: RwLock::new(view),
            _lock: lock,
        })
    }

    /// How far a shard was fed; `None` if the index holds nothing of it.
    pub fn position(&self, shard: u16) -> Option<IndexPosition> {
        self.view.read().pending.positions().get(&shard).copied()
    }

    /// The shards of which the index holds something.
    pub fn shards(&self) -> Vec<u16> {
        self.view.read().pending.positions().keys().copied().collect()
    }

    /// Takes the next changes of a shard and the position behind them. They are found at once. If too many
    /// changes wait, commits these first.
    ///
    /// # Errors
    /// [`SearchError::Disk`] if that commit fails: none of `changes` was taken, and the same call may be made
    /// again.
    pub fn apply(
        &self,
        shard: u16,
        position: IndexPosition,
        changes: Vec<IndexChange>,
        now: Instant,
    ) -> Result<(), SearchError> {
        let changes = changes.into_iter().map(|change| PreparedChange::new(shard, change)).collect();
        let mut committed = self.committed.lock();
        if self.view.read().pending.is_full(&self.options) {
            self.commit_pending(&mut committed, now)?;
        }
        self.view.write().pending.take(shard, position, changes, now);
        Ok(())
    }

    /// Removes the position of a shard, and all messages of the rooms that it has now, whichever shard they came with.
    ///
    /// # Errors
    /// [`SearchError::Disk`]: its committed messages are found until a later commit works.
    pub fn forget_shard(
        &self,
        shard: u16,
        has_room: impl Fn([u8; 16]) -> bool,
        now: Instant,
    ) -> Result<(), SearchError> {
        let mut committed = self.committed.lock();
        let mut rooms: BTreeSet<_> = self
            .view
            .read()
            .pending
            .newest_first()
            .map(|(hit, _)| hit.room)
            .filter(|room| has_room(*room))
            .collect();
        for segment in self.segments().iter() {
            rooms.extend(
                self.unless_damaged(|| guarded(|| segment.rooms()))?
                    .into_iter()
                    .filter(|room| has_room(*room)),
            );
        }
        self.view.write().pending.forget_shard(shard, rooms, now);
        self.commit_pending(&mut committed, now)
    }

    /// Does what is due: commits, merges, and purges deleted words from the disk. To be called about once a second.
    ///
    /// # Errors
    /// [`SearchError::Disk`]: nothing is lost, and a later call tries again.
    /// [`SearchError::Damaged`], whichever call has found the damage.
    pub fn tick(&self, now: Instant) -> Result<IndexPurgeStep, SearchError> {
        let mut committed = self.committed.lock();
        self.unless_damaged(|| {
            self.segments().iter().filter(|it| it.is_suspect()).try_for_each(SegmentView::check)
        })?;
        if self.view.read().pending.is_due(&self.options, now) {
            self.commit_pending(&mut committed, now)?;
        }
        // Searches get the merged segments, so that the old ones leave the disk.
        let segments = Arc::new(self.unless_damaged(|| committed.segments(&self.segments(), now, now))?);
        self.view.write().segments = Arc::clone(&segments);
        self.unless_damaged(|| committed.merge_next(&segments, now))?;
        Ok(committed.purge.report(&segments, now))
    }

    /// Compares the next bytes of the index with their checksums. It goes on where it was, also after a restart.
    ///
    /// # Errors
    /// [`SearchError::Damaged`] or [`SearchError::Disk`].
    pub fn check(&self, bytes_max: u64) -> Result<IndexCheckStep, SearchError> {
        let mut check = self.check.lock();
        self.unless_damaged(|| check.step(&self.segments(), bytes_max))
    }

    /// Throws a damaged index away. It then has no positions, and the caller feeds every shard from its beginning.
    ///
    /// # Errors
    /// [`SearchError::Disk`]: it is still damaged.
    pub fn clear(&self, now: Instant) -> Result<(), SearchError> {
        let (mut committed, mut check) = (self.committed.lock(), self.check.lock());
        *self.view.write() = IndexView::default();
        committed.clear(&self.options, now)?;
        *check = IndexCheck::open(&committed.folder);
        *self.damage.lock() = None;
        Ok(())
    }

    /// Removes what commits and merges have left that found no space. Otherwise that waits for a commit that works.
    ///
    /// # Errors
    /// [`SearchError::Disk`].
    pub fn remove_leftovers(&self) -> Result<(), SearchError> {
        Ok(self.committed.lock().remove_leftovers()?)
    }

    /// Commits all that waits, such as before the process ends.
    ///
    /// # Errors
    /// [`SearchError::Disk`]: nothing is lost, and a later call tries again.
    pub fn commit(&self, now: Instant) -> Result<(), SearchError> {
        self.commit_pending(&mut self.committed.lock(), now)
    }

    /// Finds the newest messages that match, and where to go on, however long that takes.
    ///
    /// # Errors
    /// The limits of a query by name, [`SearchError::Disk`] or [`SearchError::Damaged`].
    pub fn search(&self, query: &SearchQuery) -> Result<SearchPage, SearchError> {
        self.search_for(&(), query)
    }

    /// The same within the time of a host.
    ///
    /// # Errors
    /// Those of [`Self::search`].
    pub fn search_for(&self, host: &dyn SearchHost, query: &SearchQuery) -> Result<SearchPage, SearchError> {
        let Some(request) = SearchRequest::new(query, host)? else { return Ok(SearchPage::default()) };
        let mut newest = NewestHits::new(query.limit);
        let mut mentioned = query.lists_mentioned.then(MentionedUsers::default);
        let (segments, replaced) = self.unless_damaged(|| {
            let view = self.view.read();
            view.pending.search(&request, &mut newest);
            if let Some(mentioned) = &mut mentioned {
                view.pending.mentioned(&request, mentioned);
            }
            Ok((Arc::clone(&view.segments), Arc::clone(view.pending.replaced())))
        })?;
        scan::search(&segments, &request, &replaced, &mut newest, mentioned.as_mut())?;
        let mentioned = mentioned.unwrap_or_default().into_list();
        Ok(SearchPage { mentioned, steps: request.steps.get(), ..newest.into_page() })
    }

    #[cfg(test)]
    pub(crate) fn is_merging(&self) -> bool {
        self.committed.lock().merge.is_some()
    }

    fn commit_pending(&self, committed: &mut CommittedIndex, now: Instant) -> Result<(), SearchError> {
        let view = self.view.read();
        let Some(since) = view.pending.since() else { return Ok(()) };
        let written = self.unless_damaged(|| {
            committed.commit(&view.pending)?;
            committed.segments(&view.segments, since, now)
        });
        drop(view);
        let mut view = self.view.write();
        view.segments = Arc::new(written.inspect_err(|_| view.pending.not_committed(now))?);
        view.pending.committed();
        drop(view);
        // The commit has worked. The next tick reports what fails here.
        let _ = self.unless_damaged(|| committed.merge_next(&self.segments(), now));
        Ok(())
    }

    fn segments(&self) -> Arc<Vec<SegmentView>> {
        Arc::clone(&self.view.read().segments)
    }

    /// Also remembers the damage that `work` finds.
    fn unless_damaged<T>(&self, work: impl FnOnce() -> tantivy::Result<T>) -> Result<T, SearchError> {
        let known = self.damage.lock().clone();
        known.map_or(Ok(()), Err)?;
        work().map_err(|error| match is_damage(&error) {
            true => self.damage.lock().insert(SearchError::Damaged { what: error.to_string() }).clone(),
            false => error.into(),
        })
    }
}
