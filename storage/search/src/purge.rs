//! Removes the words of deleted and edited messages from the disk.
//!
//! A deletion only hides a document. Its words go when its segment is merged, which may never happen by itself.
//! So each segment with deletions is written anew some time after the first of them. Nobody knows how long
//! those from before a start have waited, so they go soon after it.

use std::pin::Pin;
use std::task::{Context, Poll, Waker};
use std::time::{Duration, Instant};

use tantivy::index::SegmentMeta;
use tantivy::{FutureResult, IndexWriter};

/// The wait after a start, and after a merge that failed, such as on a full disk.
const RETRY_AFTER: Duration = Duration::from_secs(60);

/// When to write which segments anew.
pub(crate) struct Purge {
    after: Duration,
    due: Option<Instant>,
    merges: Vec<FutureResult<Option<SegmentMeta>>>,
}

impl Purge {
    pub(crate) fn new(after: Duration) -> Self {
        Self { after, due: None, merges: Vec::new() }
    }

    /// A commit deleted documents, which were removed at `since` or later.
    pub(crate) fn deleted(&mut self, since: Instant) {
        self.due.get_or_insert(since + self.after);
    }

    /// Deleted documents are overdue, or may be.
    pub(crate) fn hurry(&mut self, now: Instant) {
        let soon = now + RETRY_AFTER.min(self.after);
        self.due = Some(self.due.map_or(soon, |due| due.min(soon)));
    }

    /// Starts what is due. The merges run on the thread of the writer.
    pub(crate) fn tick(&mut self, writer: &mut IndexWriter, now: Instant) -> tantivy::Result<()> {
        let mut has_failed = false;
        self.merges.retain_mut(|merge| match Pin::new(merge).poll(&mut Context::from_waker(Waker::noop())) {
            Poll::Pending => true,
            Poll::Ready(merged) => {
                // Also if the segment was merged with others meanwhile. The next look finds nothing to do then.
                has_failed |= merged.is_err();
                false
            }
        });
        if has_failed {
            self.hurry(now);
        }
        if !self.merges.is_empty() || self.due.is_none_or(|due| now < due) {
            return Ok(());
        }
        for segment in writer.index().searchable_segment_metas()? {
            if segment.num_deleted_docs() > 0 {
                self.merges.push(writer.merge(&[segment.id()]));
            }
        }
        self.due = None;
        Ok(())
    }
}
