//! Bounded scans over a range of keys.

use std::cmp::Ordering;
use std::ops::ControlFlow;

use madang_model::{StorageError, record};
use rocksdb::{DBRawIterator, ReadOptions};

use super::key::prefix_end;
use super::waiting::RowChange;
use crate::rocks::failure;

/// Keys from `from` up to but not including `to`; an empty `to` means up to the last key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KeyRange {
    /// First key, inclusive.
    pub from: Vec<u8>,
    /// End, exclusive.
    pub to: Vec<u8>,
}

impl KeyRange {
    /// All keys that start with `prefix`.
    pub fn prefix(prefix: &[u8]) -> Self {
        Self { from: prefix.to_vec(), to: prefix_end(prefix) }
    }

    pub fn contains(&self, key: &[u8]) -> bool {
        self.from.as_slice() <= key && (self.to.is_empty() || key < self.to.as_slice())
    }

    /// The keys that are in both. If there are none, the result does not contain its own `from`.
    #[must_use]
    pub fn within(&self, other: &Self) -> Self {
        let to = [&self.to, &other.to].into_iter().filter(|to| !to.is_empty()).min();
        Self { from: (&self.from).max(&other.from).clone(), to: to.cloned().unwrap_or_default() }
    }
}

/// The direction of a scan.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Direction {
    /// From the first key of the range.
    Ascending,
    /// From the last key of the range.
    Descending,
}

impl Direction {
    /// `Less` if a scan meets `one` before `other`.
    pub(super) fn order(self, one: &[u8], other: &[u8]) -> Ordering {
        match self {
            Self::Ascending => one.cmp(other),
            Self::Descending => other.cmp(one),
        }
    }
}

/// When a scan stops. It visits at least one row if there is one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ScanLimit {
    /// The most rows.
    pub items: usize,
    /// The most bytes of payloads.
    pub bytes: usize,
}

impl ScanLimit {
    /// No limit. For exports, never for a client's request.
    pub const NONE: Self = Self { items: usize::MAX, bytes: usize::MAX };
}

/// Why a scan ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ScanEnd {
    /// The range has no more rows.
    Exhausted,
    /// The limit was reached and there is at least one more row.
    Limit,
    /// The visitor stopped it.
    Stopped,
}

/// Called for each row with key and payload.
pub type RowVisitor<'a> = dyn FnMut(&[u8], &[u8]) -> ControlFlow<()> + 'a;

/// What a scan does with a row, judged by its key. Rows that it skips do not count towards its limit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum KeyChoice {
    /// Passes it to the visitor.
    Visit,
    /// Skips it.
    Skip,
    /// Skips all rows whose keys begin with the same so many bytes: by one seek, if the scan ascends.
    SkipPrefix(usize),
}

/// Chooses the rows of a scan.
pub type KeyFilter<'a> = dyn Fn(&[u8]) -> KeyChoice + 'a;

/// Read options that limit a scan to the range, so that neither seeks nor read-ahead of RocksDB leave it.
pub(super) fn bounded(range: &KeyRange) -> ReadOptions {
    let mut options = ReadOptions::default();
    options.set_iterate_lower_bound(range.from.as_slice());
    if !range.to.is_empty() {
        options.set_iterate_upper_bound(range.to.as_slice());
    }
    options
}

/// Scans `rows` with the `waiting` changes on top. The iterator must have the options of [`bounded`]. The changes must be
/// in the order of the scan, and chosen by `filter` already.
pub(super) fn walk(
    (rows, waiting): (&mut DBRawIterator<'_>, &[RowChange]),
    direction: Direction,
    limit: ScanLimit,
    filter: &KeyFilter<'_>,
    visit: &mut RowVisitor<'_>,
) -> Result<ScanEnd, StorageError> {
    match direction {
        Direction::Ascending => rows.seek_to_first(),
        Direction::Descending => rows.seek_to_last(),
    }
    let (mut items, mut bytes) = (0_usize, 0_usize);
    let mut take = |key: &[u8], payload: &[u8]| {
        bytes = bytes.saturating_add(payload.len());
        if items > 0 && (items >= limit.items || bytes > limit.bytes) {
            return Some(ScanEnd::Limit);
        }
        items += 1;
        visit(key, payload).is_break().then_some(ScanEnd::Stopped)
    };
    let mut waiting = waiting.iter().peekable();
    loop {
        skip(rows, direction, filter)?;
        let stored = rows.item();
        let is_next = |key: &[u8]| stored.is_none_or(|(stored, _)| direction.order(key, stored).is_le());
        let (end, passes_stored) = match (waiting.next_if(|(key, _)| is_next(key)), stored) {
            (Some((key, payload)), _) => (
                payload.as_ref().and_then(|payload| take(key, payload)),
                stored.is_some_and(|(stored, _)| stored == key.as_slice()),
            ),
            (None, Some((key, value))) => {
                (take(key, record::open(value, &|| format!("row under {key:02x?}"))?), true)
            }
            (None, None) => return Ok(ScanEnd::Exhausted),
        };
        if let Some(end) = end {
            return Ok(end);
        }
        if passes_stored {
            step(rows, direction);
        }
    }
}

/// Moves on to the next row that `filter` chooses, or to the end.
fn skip(
    rows: &mut DBRawIterator<'_>,
    direction: Direction,
    filter: &KeyFilter<'_>,
) -> Result<(), StorageError> {
    while let Some(key) = rows.key() {
        let end = match (filter(key), direction) {
            (KeyChoice::Visit, _) => return Ok(()),
            (KeyChoice::SkipPrefix(bytes), Direction::Ascending) => {
                prefix_end(key.get(..bytes).unwrap_or(key))
            }
            (KeyChoice::Skip | KeyChoice::SkipPrefix(_), _) => Vec::new(),
        };
        if end.is_empty() { step(rows, direction) } else { rows.seek(end) }
    }
    rows.status().map_err(|error| failure("scan the state", &error))
}

fn step(rows: &mut DBRawIterator<'_>, direction: Direction) {
    match direction {
        Direction::Ascending => rows.next(),
        Direction::Descending => rows.prev(),
    }
}
