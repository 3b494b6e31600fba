//! How many rows the store has read and written. Unlike times, these counts do not depend on the machine.

use std::cell::Cell;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;

use super::row_cache::table_of;
use super::scan::{KeyChoice, KeyFilter, KeyRange, RowVisitor};

/// The counts since the store was opened.
#[derive(Debug, Default)]
pub struct RowCounts {
    /// By table. It is nested because only short arrays have a default.
    read: [[AtomicU64; 16]; 16],
    cached: AtomicU64,
    written: AtomicU64,
    cache_bytes: AtomicU64,
}

impl RowCounts {
    /// Keys that were looked up, scans, and the rows that scans visited or skipped. Deleted rows that RocksDB steps
    /// over do not count.
    pub fn read(&self) -> u64 {
        (0..=u8::MAX).map(|table| self.read_of(table)).sum()
    }

    /// The same for one table.
    pub fn read_of(&self, table: u8) -> u64 {
        self.read.as_flattened().get(usize::from(table)).map_or(0, |read| read.load(Relaxed))
    }

    /// The part of [`Self::read`] that the row cache has served.
    pub fn cached(&self) -> u64 {
        self.cached.load(Relaxed)
    }

    /// The estimated memory of the row cache now.
    pub fn cache_bytes(&self) -> u64 {
        self.cache_bytes.load(Relaxed)
    }

    /// Puts and deletes. The deletion of a range counts as one.
    pub fn written(&self) -> u64 {
        self.written.load(Relaxed)
    }

    pub(super) fn add_read(&self, first_key: &[u8], rows: usize) {
        if let Some(read) = self.read.as_flattened().get(table_of(first_key).map_or(0, usize::from)) {
            read.fetch_add(rows as u64, Relaxed);
        }
    }

    pub(super) fn add_cached(&self, first_key: &[u8], rows: usize) {
        self.add_read(first_key, rows);
        self.cached.fetch_add(rows as u64, Relaxed);
    }

    pub(super) fn set_cache_bytes(&self, bytes: usize) {
        self.cache_bytes.store(bytes as u64, Relaxed);
    }

    pub(super) fn add_written(&self, rows: usize) {
        self.written.fetch_add(rows as u64, Relaxed);
    }

    /// Runs `scan` with `filter` and `visit`, and adds its rows at the end, because all threads share the counter.
    pub(super) fn of_scan<T>(
        &self,
        range: &KeyRange,
        filter: &KeyFilter<'_>,
        visit: &mut RowVisitor<'_>,
        scan: impl FnOnce(&KeyFilter<'_>, &mut RowVisitor<'_>) -> T,
    ) -> T {
        let rows = Cell::new(1_usize);
        let counting_filter = |key: &[u8]| {
            let choice = filter(key);
            rows.set(rows.get() + usize::from(choice != KeyChoice::Visit));
            choice
        };
        let mut counting_visit = |key: &[u8], payload: &[u8]| {
            rows.set(rows.get() + 1);
            visit(key, payload)
        };
        let result = scan(&counting_filter, &mut counting_visit);
        self.add_read(&range.from, rows.get());
        result
    }
}
