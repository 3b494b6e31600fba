//! Writes the index, and opens it: one writer that lasts, and one merge thread.
//!
//! A writer that fails once never works again. The next commit then begins with a new one; what waits for the
//! commit is still in memory.

use std::fs;
use std::io::{Error, ErrorKind};
use std::path::Path;
use std::time::Instant;

use tantivy::directory::MmapDirectory;
use tantivy::directory::error::{OpenDirectoryError, OpenReadError, OpenWriteError};
use tantivy::error::DataCorruption;
use tantivy::indexer::IndexWriterOptions;
use tantivy::{Index, IndexWriter, TantivyError};

use crate::error::SearchError;
use crate::merge_policy::TieredMerges;
use crate::options::IndexOptions;
use crate::pending::PendingChanges;
use crate::positions::{self, ShardPositions};
use crate::purge::Purge;
use crate::replaced::ReplacedMessages;
use crate::schema::{INDEX_VERSION, IndexFields};
use crate::segment::SegmentView;
use crate::segment_writer::write_segments;

/// The index on the disk.
pub(crate) struct CommittedIndex {
    index: Index,
    fields: IndexFields,
    writer_bytes: usize,
    writer: Option<IndexWriter>,
    purge: Purge,
}

/// An index, how far it was fed, and what a search sees.
type OpenedIndex = (CommittedIndex, ShardPositions, Vec<SegmentView>);

impl CommittedIndex {
    /// Opens the index in `folder`. If it is lost, damaged or of another version, starts an empty one.
    pub(crate) fn open(
        folder: &Path,
        options: &IndexOptions,
        now: Instant,
    ) -> Result<OpenedIndex, SearchError> {
        let current = format!("messages-{INDEX_VERSION}");
        for entry in fs::read_dir(folder)? {
            let entry = entry?;
            let name = entry.file_name();
            if name.to_string_lossy().starts_with("messages-") && name != *current {
                tracing::info!(folder = %entry.path().display(), "removing a search index of another version");
                fs::remove_dir_all(entry.path())?;
            }
        }
        let path = folder.join(current);
        match Self::open_checked(&path, options, now) {
            Err(error) if !is_refused(&error) => {
                tracing::warn!(folder = %path.display(), %error, "the search index is damaged; starting an empty one");
                fs::remove_dir_all(&path)?;
                Ok(Self::open_checked(&path, options, now)?)
            }
            opened => Ok(opened?),
        }
    }

    fn open_checked(path: &Path, options: &IndexOptions, now: Instant) -> tantivy::Result<OpenedIndex> {
        fs::create_dir_all(path)?;
        let (fields, builder) = IndexFields::new();
        let index = builder.open_or_create(MmapDirectory::open(path)?)?;
        if let Some(file) = index.validate_checksum()?.into_iter().next() {
            return Err(DataCorruption::new(file, "wrong checksum".to_owned()).into());
        }
        let metas = index.load_metas()?;
        let positions = match &metas.payload {
            Some(text) => positions::read(text),
            None => metas.segments.is_empty().then(ShardPositions::new),
        };
        let no_positions = || DataCorruption::comment_only("no positions of the shards");
        let positions = positions.ok_or_else(no_positions)?;
        let mut purge = Purge::new(options.purge_after);
        if metas.segments.iter().any(|segment| segment.num_deleted_docs() > 0) {
            purge.hurry(now);
        }
        let mut committed = Self { index, fields, writer_bytes: options.writer_bytes, writer: None, purge };
        committed.writer = Some(committed.new_writer()?);
        let segments = committed.segments(&[])?;
        Ok((committed, positions, segments))
    }

    fn new_writer(&self) -> tantivy::Result<IndexWriter> {
        // It gets whole segments, so its own thread for documents stays idle.
        let options = IndexWriterOptions::builder().num_worker_threads(1).num_merge_threads(1).build();
        let writer = self.index.writer_with_options(options)?;
        writer.set_merge_policy(Box::new(TieredMerges));
        Ok(writer)
    }

    /// The writer, which is put back only after it worked.
    fn take_writer(&mut self) -> tantivy::Result<IndexWriter> {
        self.writer.take().map_or_else(|| self.new_writer(), Ok)
    }

    /// Writes all changes and positions, or nothing.
    pub(crate) fn commit(&mut self, pending: &PendingChanges, now: Instant) -> tantivy::Result<()> {
        let mut writer = self.take_writer()?;
        let written = write_segments(&self.index, self.fields, pending.newest_first(), self.writer_bytes)?;
        let deletes = !pending.forgotten().is_empty() || !pending.replaced().is_empty();
        if deletes {
            writer.delete_query(Box::new(ReplacedMessages::new(&self.fields, pending, &written)))?;
        }
        written.into_iter().try_for_each(|segment| writer.add_segment(segment))?;
        let mut prepared = writer.prepare_commit()?;
        prepared.set_payload(&positions::write(pending.positions()));
        prepared.commit()?;
        self.writer = Some(writer);
        if deletes {
            self.purge.deleted(pending.since().unwrap_or(now));
        }
        Ok(())
    }

    /// Removes deleted words from the disk when it is time.
    pub(crate) fn purge(&mut self, now: Instant) -> tantivy::Result<()> {
        match &mut self.writer {
            Some(writer) => self.purge.tick(writer, now),
            None => Ok(()),
        }
    }

    /// Removes files that belong to no segment.
    pub(crate) fn remove_leftovers(&mut self) -> tantivy::Result<()> {
        let writer = self.take_writer()?;
        writer.garbage_collect_files().wait()?;
        self.writer = Some(writer);
        Ok(())
    }

    /// What a search sees; `before` is what it saw until now.
    pub(crate) fn segments(&self, before: &[SegmentView]) -> tantivy::Result<Vec<SegmentView>> {
        SegmentView::open_all(&self.index, self.fields, before)
    }
}

/// Whether the system refused to read or write. An index with any other error is damaged.
fn is_refused(error: &TantivyError) -> bool {
    let error = match error {
        TantivyError::LockFailure(..) => return true,
        TantivyError::IoError(error)
        | TantivyError::OpenDirectoryError(OpenDirectoryError::IoError { io_error: error, .. })
        | TantivyError::OpenReadError(OpenReadError::IoError { io_error: error, .. })
        | TantivyError::OpenWriteError(OpenWriteError::IoError { io_error: error, .. }) => error,
        _ => return false,
    };
    is_of_system(error)
}

fn is_of_system(error: &Error) -> bool {
    error.raw_os_error().is_some() && error.kind() != ErrorKind::NotFound
}
