//! The index of a node: what is committed, and what waits for a commit.

use std::fs::{self, File, TryLockError};
use std::path::Path;
use std::sync::Arc;
use std::time::Instant;

use parking_lot::{Mutex, RwLock};

use crate::commit::CommittedIndex;
use crate::error::SearchError;
use crate::mentions::MentionedUsers;
use crate::message::{IndexChange, IndexPosition};
use crate::options::IndexOptions;
use crate::pending::{PendingChanges, PreparedChange};
use crate::query::{NewestHits, SearchPage, SearchQuery, SearchRequest};
use crate::segment::SegmentView;

/// The full-text index of the messages of a node.
///
/// All calls block: on the disk, or for the milliseconds of a search. One thread feeds, any number search.
pub struct SearchIndex {
    options: IndexOptions,
    committed: Mutex<CommittedIndex>,
    view: RwLock<IndexView>,
    /// Locks the folder as long as it is open.
    _lock: File,
}

/// What a search sees.
struct IndexView {
    segments: Arc<Vec<SegmentView>>,
    pending: PendingChanges,
}

impl SearchIndex {
    /// Opens the index in a folder of its own. It reads the whole index once to find damage.
    ///
    /// An index that is lost, damaged or of another version starts empty: it has no positions, and the caller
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
        Ok(Self { options, committed: Mutex::new(committed), view: RwLock::new(view), _lock: lock })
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
        let rooms = {
            let view = self.view.read();
            let waiting = view.pending.newest_first().map(|(hit, _)| hit.room);
            view.segments
                .iter()
                .flat_map(SegmentView::rooms)
                .chain(waiting)
                .filter(|room| has_room(*room))
                .collect()
        };
        self.view.write().pending.forget_shard(shard, rooms, now);
        self.commit_pending(&mut committed, now)
    }

    /// Does what is due: commits, and removes deleted words from the disk. To be called about once a second.
    ///
    /// # Errors
    /// [`SearchError::Disk`]: nothing is lost, and a later call tries again.
    pub fn tick(&self, now: Instant) -> Result<(), SearchError> {
        let mut committed = self.committed.lock();
        if self.view.read().pending.is_due(&self.options, now) {
            return self.commit_pending(&mut committed, now);
        }
        committed.purge(now)?;
        self.show_segments(&committed)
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

    /// Finds the newest messages that match, and where to go on.
    ///
    /// # Errors
    /// The limits of a query by name, or [`SearchError::Disk`].
    pub fn search(&self, query: &SearchQuery) -> Result<SearchPage, SearchError> {
        let Some(request) = SearchRequest::new(query)? else { return Ok(SearchPage::default()) };
        let mut newest = NewestHits::new(query.limit);
        let (segments, replaced) = {
            let view = self.view.read();
            view.pending.search(&request, &mut newest);
            (Arc::clone(&view.segments), Arc::clone(view.pending.replaced()))
        };
        for segment in segments.iter() {
            segment.search(&request, &replaced, &mut newest)?;
        }
        Ok(newest.into_page())
    }

    /// The users that are mentioned in some rooms, at most [`crate::MENTIONED_MAX`]. The message of one may be gone.
    ///
    /// # Errors
    /// [`SearchError::Disk`].
    pub fn mentioned(&self, mut rooms: Vec<[u8; 16]>) -> Result<Vec<String>, SearchError> {
        rooms.sort_unstable();
        let mut mentioned = MentionedUsers::default();
        let segments = {
            let view = self.view.read();
            view.pending.mentioned(&rooms, &mut mentioned);
            Arc::clone(&view.segments)
        };
        for segment in segments.iter() {
            segment.mentioned(&rooms, &mut mentioned)?;
        }
        Ok(mentioned.into_list())
    }

    fn commit_pending(&self, committed: &mut CommittedIndex, now: Instant) -> Result<(), SearchError> {
        let view = self.view.read();
        if view.pending.since().is_none() {
            return Ok(());
        }
        let written = committed.commit(&view.pending, now).and_then(|()| committed.segments(&view.segments));
        drop(view);
        let mut view = self.view.write();
        match written {
            Ok(segments) => {
                view.segments = Arc::new(segments);
                view.pending.committed();
                Ok(())
            }
            Err(error) => {
                view.pending.not_committed(now);
                Err(error.into())
            }
        }
    }

    /// Lets searches see merged segments, so that the old ones leave the disk.
    fn show_segments(&self, committed: &CommittedIndex) -> Result<(), SearchError> {
        let before = Arc::clone(&self.view.read().segments);
        let segments = committed.segments(&before)?;
        self.view.write().segments = Arc::new(segments);
        Ok(())
    }
}
