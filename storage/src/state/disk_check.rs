//! Reads the files of a state from the disk itself, to find bytes that have changed there. Rows that are in use are
//! served from memory and would hide that. RocksDB checks each block's checksum, and each row has one of its own.
//!
//! It reads the files that were there at its beginning, oldest first, and holds one open. A file that was merged into a new
//! one meanwhile is skipped: the merge has checked it.

use std::collections::VecDeque;

use madang_model::StorageError;

use super::scan::{self, KeyRange};
use super::store::StateStore;
use super::table_set::{TableFile, TableSet};

/// So many files RocksDB opens itself at a start. Source: RocksDB 11.8, `kInitialLoadLimit`.
const OPENED_AT_START: usize = 16;
/// A start reads no more for a longer history. The indexes and filters of so many files would fill the default cache.
const OPENED_AHEAD_MAX: usize = 64;
/// Those of a smaller file do not matter.
const OPENED_AHEAD_BYTES_MIN: u64 = 1 << 20;

impl StateStore {
    /// A key of each of the newest files that may not be open yet. The first ordinary read of such a file would put its whole
    /// index and filter into the block cache, about 3 % of its size.
    pub fn keys_to_open(&self) -> Vec<Vec<u8>> {
        let files = TableFile::all(self.db()).ok().filter(|files| files.len() > OPENED_AT_START);
        let large = files.into_iter().flatten().filter(|file| file.bytes >= OPENED_AHEAD_BYTES_MIN);
        large.rev().take(OPENED_AHEAD_MAX).map(|file| file.last_key).collect()
    }

    /// Opens the files that may have this key, and adds nothing to the block cache. Later reads report any error.
    pub fn open_files_at(&self, key: &[u8]) {
        let mut options = scan::bounded(&KeyRange { from: key.to_vec(), to: [key, &[0]].concat() });
        options.fill_cache(false);
        self.db().raw_iterator_opt(options).seek_to_first();
    }
}

/// How far a check is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CheckProgress {
    /// There is more, after so many bytes were read.
    More(u64),
    /// The last bytes were read, and none is damaged.
    Complete(u64),
}

/// A check of all files.
pub struct DiskCheck {
    state: StateStore,
    left: VecDeque<TableFile>,
    /// The first of `left`, the next key in it, and the offset of that key.
    open: Option<TableSet>,
    next: Vec<u8>,
    offset: u64,
    total_bytes: u64,
}

impl DiskCheck {
    pub(super) fn begin(state: &StateStore, position: &[u8]) -> Result<Self, StorageError> {
        let (first, last, next) = parse(position).unwrap_or((0, u64::MAX, &[]));
        let mut left = VecDeque::from(TableFile::all(state.db())?);
        left.retain(|file| file.number <= last);
        let total_bytes = left.iter().map(|file| file.bytes).sum();
        left.retain(|file| file.number >= first);
        let next =
            if left.front().is_some_and(|file| file.number == first) { next.to_vec() } else { Vec::new() };
        Ok(Self { state: state.clone(), left, open: None, next, offset: 0, total_bytes })
    }

    /// Where [`StateStore::check`] goes on, also in a later process. Shape: `first file u64 | last file u64 | next key`.
    pub fn position(&self) -> Vec<u8> {
        let files = self.left.front().into_iter().chain(self.left.back());
        files.flat_map(|file| file.number.to_be_bytes()).chain(self.next.iter().copied()).collect()
    }

    /// The bytes that are checked, and all bytes.
    pub fn progress(&self) -> (u64, u64) {
        (
            self.total_bytes - self.left.iter().map(|file| file.bytes).sum::<u64>() + self.offset,
            self.total_bytes,
        )
    }

    /// Reads on, for about so many bytes of the disk. Errors: `Corrupt`, if a file is damaged; `Io`.
    pub fn advance(&mut self, bytes: u64) -> Result<CheckProgress, StorageError> {
        let mut read = 0;
        while let Some(file) = self.left.front().cloned() {
            if read >= bytes {
                return Ok(CheckProgress::More(read));
            }
            match self.read(&file, bytes - read) {
                Ok(more) => read += more,
                Err(error) => {
                    let now = TableFile::all(self.state.db())?;
                    let is_live =
                        |file: &TableFile| now.binary_search_by_key(&file.number, |live| live.number).is_ok();
                    if is_live(&file) {
                        return self.state.noting(Err(error));
                    }
                    self.end_file();
                    self.left.retain(is_live);
                }
            }
        }
        Ok(CheckProgress::Complete(read))
    }

    fn read(&mut self, file: &TableFile, bytes: u64) -> Result<u64, StorageError> {
        let open = || TableSet::of_file(self.state.db().path(), file.number, file.bytes);
        let table = self.open.take().map_or_else(open, Ok)?;
        let before = table.offset_of(&self.next);
        let Some(next) = table.check(&self.next, before.saturating_add(bytes))? else {
            self.end_file();
            return Ok(file.bytes.saturating_sub(before));
        };
        (self.offset, self.next, self.open) = (table.offset_of(&next), next, Some(table));
        Ok(self.offset.saturating_sub(before))
    }

    fn end_file(&mut self) {
        self.left.pop_front();
        (self.offset, self.next) = (0, Vec::new());
    }
}

impl std::fmt::Debug for DiskCheck {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("DiskCheck").field("progress", &self.progress()).finish_non_exhaustive()
    }
}

fn parse(position: &[u8]) -> Option<(u64, u64, &[u8])> {
    let (first, rest) = position.split_first_chunk()?;
    let (last, next) = rest.split_first_chunk()?;
    Some((u64::from_be_bytes(*first), u64::from_be_bytes(*last), next))
}
