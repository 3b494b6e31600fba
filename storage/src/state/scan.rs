//! Bounded scans over a range of keys.

use std::ops::ControlFlow;

use madang_model::{StorageError, record};
use rocksdb::{DBRawIterator, ReadOptions};

use super::key::prefix_end;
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
}

/// The direction of a scan.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Direction {
    /// From the first key of the range.
    Ascending,
    /// From the last key of the range.
    Descending,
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

/// Scans `rows`, which must have been created with the options of [`bounded`] and the same range.
pub(super) fn walk(
    rows: &mut DBRawIterator<'_>,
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
    while let Some((key, value)) = rows.item() {
        match (filter(key), direction) {
            (KeyChoice::Visit, _) => {}
            (KeyChoice::SkipPrefix(bytes), Direction::Ascending) => {
                let end = prefix_end(key.get(..bytes).unwrap_or(key));
                if end.is_empty() {
                    break;
                }
                rows.seek(end);
                continue;
            }
            (KeyChoice::Skip | KeyChoice::SkipPrefix(_), _) => {
                step(rows, direction);
                continue;
            }
        }
        let payload = record::open(value, &|| format!("row under {key:02x?}"))?;
        bytes = bytes.saturating_add(payload.len());
        if items > 0 && (items >= limit.items || bytes > limit.bytes) {
            return Ok(ScanEnd::Limit);
        }
        items += 1;
        if visit(key, payload).is_break() {
            return Ok(ScanEnd::Stopped);
        }
        step(rows, direction);
    }
    rows.status().map_err(|error| failure("scan the state", &error))?;
    Ok(ScanEnd::Exhausted)
}

fn step(rows: &mut DBRawIterator<'_>, direction: Direction) {
    match direction {
        Direction::Ascending => rows.next(),
        Direction::Descending => rows.prev(),
    }
}
